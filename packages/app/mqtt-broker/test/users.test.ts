import { expect, test } from '@jest/globals'
import { PasswordChecks, WAITING_MAX } from '../src/password-checks.ts'
import { DECOY_HASH, hashPassword, isPasswordHash, verifyPassword } from '../src/password-hash.ts'
import { TopicSet } from '../src/topic-set.ts'
import { parseUsers, withUser } from '../src/users-file.ts'

const names = { user: 'alice', clientId: 'phone' }
const bytes = (text: string) => Buffer.from(text)

test('a filter is allowed only if the permission matches every topic that it does', () => {
  const paths = (levels: string[], depth: number): string[] =>
    depth === 1
      ? levels
      : [...levels, ...levels.flatMap((one) => paths(levels, depth - 1).map((rest) => `${one}/${rest}`))]
  const filters = paths(['a', '$s', '', '+', '#'], 3).filter((filter) => !filter.includes('#/'))
  const topics = paths(['a', 'b', '$s', ''], 4)
  const sets = filters.map((filter) => new TopicSet([filter], names))
  const matched = sets.map((set) => new Set(topics.filter((topic) => set.hasTopic(topic))))
  const wrong = filters.flatMap((permission, p) =>
    filters.flatMap((filter, f) => {
      const isSubset = [...matched[f]!].every((topic) => matched[p]!.has(topic))
      // `+/#` matches the same topics as `#`, which is refused all the same.
      const mayDiffer = isSubset && permission === '+/#' && filter === '#'
      return mayDiffer || sets[p]!.hasFilter(filter) === isSubset ? [] : `${permission} ${filter}`
    }),
  )
  expect(wrong).toEqual([])
})

test('placeholders stand for one level, and a name cannot widen them', () => {
  const filters = ['users/%u/#', '%c/in']
  expect(['users/alice/x', 'phone/in', 'users/bob'].map((one) => new TopicSet(filters, names).hasTopic(one))).toEqual([
    true,
    true,
    false,
  ])
  for (const name of ['+', '#', 'a/b', '$SYS', '']) {
    const set = new TopicSet(filters, { user: name, clientId: name })
    expect(['users/x/y', 'users/a/b', 'users//y', 'x/in', '$SYS/in', '/in'].filter((one) => set.hasTopic(one))).toEqual(
      [],
    )
  }
})

test('listed client IDs are reserved', () => {
  const users = parseUsers(
    `users: { a: { password: '${DECOY_HASH}', clientIds: [a-*, tv] }, b: { password: '${DECOY_HASH}' } }`,
    'f',
  )
  const usable = (name: string) =>
    ['a-1', 'a-', 'tv', 'tv2', 'a'].filter((id) => users.mayUse(users.byName.get(name)!, id))
  expect(usable('a')).toEqual(['a-1', 'a-', 'tv'])
  expect(usable('b')).toEqual(['tv2', 'a'])
})

test.each([
  ['', 'f is empty'],
  ['- a', 'f must be a mapping'],
  ['alice:$7$101$c2FsdA==$aGFzaA==\n', 'Mosquitto password file'],
  [Buffer.from('users: {}', 'utf16le').toString(), 'is not UTF-8'],
  ['anonymous: { publish: ["a/${username}"] }', 'unknown placeholder'],
  ['user: {}', 'unknown key "user"'],
  ['users: [', 'f:1:'],
  ['users: { a: { password: hunter2 } }', /^f: users.a.password is not a password hash$/],
  [`users: { a: { password: '${DECOY_HASH.replace('ln=15', 'ln=30')}' } }`, 'is not a password hash'],
  ['anonymous: { subscibe: [a] }', 'unknown key "subscibe"'],
  ['anonymous: { publish: [a/#/b] }', 'anonymous.publish[0]'],
  ['anonymous:\n  publish: #', 'must be a non-empty string'],
  ['anonymous: { subscribe: [$share/g/a] }', 'names a shared subscription'],
  ['anonymous: { subscribe: [a/x%u] }', 'within a level'],
  ['anonymous: { clientIds: ["*"] }', 'a prefix followed by *'],
])('the users file %j is refused', (yaml, message) => expect(() => parseUsers(yaml, 'f')).toThrow(message))

test('adding a user keeps comments, other users and lists that are not named', async () => {
  const passwordHash = await hashPassword('x', 10)
  let text = withUser('# ours\n', 'f', { name: '007', passwordHash: DECOY_HASH, publish: ['#'], subscribe: ['a'] })
  for (const name of ['__proto__', 'a: b\n#']) text = withUser(text, 'f', { name, passwordHash })
  text = withUser(text, 'f', { name: '007', passwordHash, subscribe: ['b'] })
  expect(text).toContain('# ours')
  const { byName } = parseUsers(text, 'f')
  expect([...byName.keys()]).toEqual(['007', '__proto__', 'a: b\n#'])
  expect(byName.get('007')).toEqual({ passwordHash, publish: ['#'], subscribe: ['b'], clientIds: null })
  expect(() => withUser(text, 'f', { name: 'c', passwordHash, publish: ['a#'] })).toThrow('users.c.publish[0]')
})

test('hashes are salted and match only their password', async () => {
  const [one, other] = [await hashPassword('secret'), await hashPassword('secret')]
  expect([isPasswordHash(one), one === other]).toEqual([true, false])
  expect([await verifyPassword(bytes('secret'), one), await verifyPassword(bytes('secreT'), one)]).toEqual([
    true,
    false,
  ])
})

test('a flood of logins is bounded, skips closed connections and does not delay a known client', async () => {
  const gate = Promise.withResolvers<void>()
  let calls = 0
  const checks = new PasswordChecks(async (password, hash) => {
    calls++
    if (hash === 'flooded') await gate.promise
    return String(password) === 'right'
  })
  const check = (password: string, hash: string, isAbandoned = false) =>
    checks.check(bytes(password), hash, () => isAbandoned)
  expect(await check('right', 'known')).toBe('correct')
  const flood = Array.from({ length: 2 + WAITING_MAX }, (_, i) => check(`guess${i}`, 'flooded', i >= 10))
  expect([await check('right', 'other'), await check('right', 'known'), calls]).toEqual(['busy', 'correct', 3])
  // A wrong guess ends the shortcut, which would otherwise test guesses for free.
  expect([await check('guess', 'known'), await check('right', 'known')]).toEqual(['busy', 'busy'])
  gate.resolve()
  expect((await Promise.all(flood)).filter((result) => result === 'wrong')).toHaveLength(10)
  expect([await check('right', 'known'), calls]).toEqual(['correct', 12])
})
