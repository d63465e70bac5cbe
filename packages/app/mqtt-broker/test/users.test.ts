import { expect, test } from '@jest/globals'
import { PasswordChecks, WAITING_MAX } from '../src/password-checks.ts'
import { DECOY_HASH, hashPassword, isPasswordHash, verifyPassword } from '../src/password-hash.ts'
import { TopicSet } from '../src/topic-set.ts'
import { parseUsers, usersWarnings, withoutUser, withUser } from '../src/users-file.ts'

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

  const misjudged = filters.flatMap((denial, d) => {
    const set = new TopicSet(['#', '$s/#'], names, [denial])
    const overlaps = (f: number) => [...matched[f]!].some((topic) => matched[d]!.has(topic))
    return [
      ...topics.filter((topic) => set.hasTopic(topic) === matched[d]!.has(topic)),
      ...filters.filter((filter, f) => set.deniesPartOf(filter) !== overlaps(f)),
    ].map((one) => `${denial} ${one}`)
  })
  expect(misjudged).toEqual([])
})

test('a name that is no plain level cannot escape a denial', () => {
  const set = new TopicSet(['#'], { user: 'a/b', clientId: '' }, ['users/%u/secret'])
  expect(['users/a/b/secret', 'other'].filter((topic) => set.hasTopic(topic))).toEqual(['other'])
})

test('a new denial takes something away only if it overlaps a permission', () => {
  const before = new TopicSet(['a/#'], names, ['a/x/#'])
  const keepsAll = (denial: string) => new TopicSet(['a/#'], names, [denial]).includes(before)
  expect(['a/x/y', 'b/#', 'a/y', '+/x'].filter(keepsAll)).toEqual(['a/x/y', 'b/#'])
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
  [Buffer.from('\ufeffusers: {}', 'utf16le').toString(), 'is not UTF-8'],
  [Buffer.from('anonymous:\n  publish: [küche/#]', 'latin1').toString(), 'f:2: is not UTF-8'],
  ['anonymous:\n  publish:\n    - #', 'must be a non-empty string'],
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
  expect(byName.get('007')).toMatchObject({ passwordHash, publish: ['#'], subscribe: ['b'], clientIds: null })
  expect(() => withUser(text, 'f', { name: 'c', passwordHash, publish: ['a#'] })).toThrow('users.c.publish[0]')
})

const user = (name: string, ...lines: string[]): string =>
  [`  ${name}`, `password: ${DECOY_HASH}`, ...lines].join('\n    ') + '\n'

test('commenting out every entry of a key never widens access', () => {
  const blank = user('a:', 'publish:', '  # - x', 'clientIds:', '  # - tv')
  const yaml = `users:\n${blank}anonymous:\n  # subscribe: [x]\n`
  const users = parseUsers(yaml, 'f')
  expect(users.byName.get('a')).toMatchObject({ publish: [], clientIds: [] })
  expect([users.mayUse(users.byName.get('a')!, 'any'), users.anonymous]).toEqual([false, null])
  expect(usersWarnings(yaml, 'f')).toEqual([expect.stringContaining('users.a.clientIds is empty')])

  const edited = withUser(yaml, 'f', { name: 'a', passwordHash: DECOY_HASH, publish: ['y'] })
  expect(parseUsers(edited, 'f').byName.get('a')).toMatchObject({ publish: ['y'], clientIds: [] })
  expect(edited.match(/# .*/g)).toEqual(['# - x', '# - tv', '# subscribe: [x]'])
  const first = withUser('users:\n  # old: {}\n', 'f', { name: 'b', passwordHash: DECOY_HASH })
  expect([[...parseUsers(first, 'f').byName.keys()], first.includes('# old')]).toEqual([['b'], true])
})

test('an edit keeps CRLF line ends, and refuses to rewrite bytes that are not UTF-8', () => {
  const change = { name: 'b', passwordHash: DECOY_HASH }
  const edited = withUser(`\ufeffusers:\n${user('a:')}`.replaceAll('\n', '\r\n'), 'f', change)
  expect([parseUsers(edited, 'f').byName.size, /[^\r]\n/.test(edited)]).toEqual([2, false])
  const latin = Buffer.from(`# Küche\nusers:\n${user('a:')}`, 'latin1').toString()
  expect(parseUsers(latin, 'f').byName.size).toBe(1)
  expect(() => withUser(latin, 'f', change)).toThrow('not UTF-8')
})

test('removing a user keeps the others', () => {
  const text = withoutUser(`# ours\nusers:\n${user('007:')}${user('b:', 'publish: [x]')}`, 'f', '007')
  expect(text).toBe(`# ours\nusers:\n${user('b:', 'publish: [x]')}`)
  expect(() => withoutUser(text, 'f', '007')).toThrow('has no user "007"')
  expect(parseUsers(withoutUser(text, 'f', 'b'), 'f').byName.size).toBe(0)
})

test('an edit never changes another user through an anchor', () => {
  const yaml = `users:\n${user('a: &same')}  b: *same\n`
  expect(() => withUser(yaml, 'f', { name: 'a', passwordHash: DECOY_HASH, publish: ['#'] })).toThrow('has an anchor')
  expect(() => withoutUser(yaml, 'f', 'a')).toThrow('has an anchor')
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
