/** Access and token files as editors and people write them. */
import { expect, test } from '@jest/globals'
import { parsePolicy, parseToken, yamlWarnings } from '../src/index.ts'

const savedAs = (encoding: BufferEncoding, text: string): string => Buffer.from(text, encoding).toString()
const grantsOf = (yaml: string) => parsePolicy(yaml, 'f').byCertificate.get('c')?.grants
const READER = 'users:\n  u:\n    certificates: c\n    grants:\n    - role: read\n      store: kv.store # für uns\n'
const prefixed = `${READER}      prefix: küche/\n`

test('other encodings are refused, unless only a comment is affected', () => {
  expect(() => grantsOf(savedAs('latin1', prefixed))).toThrow('f:7: is not UTF-8')
  expect(() => grantsOf(savedAs('utf16le', `\ufeff${prefixed}`))).toThrow('f is not UTF-8')
  expect(grantsOf(savedAs('latin1', READER))).toHaveLength(1)
})

test.each([`\ufeff${prefixed}`, prefixed.replaceAll('\n', '\r\n'), prefixed.replace('uns\n', 'uns\r')])(
  'the prefix in %j is kept',
  (yaml) => expect(String(grantsOf(yaml)?.[0]?.prefix)).toBe('küche/'),
)

test('a key whose entries are commented out grants nothing', () => {
  expect(grantsOf('users:\n  u:\n    certificates: c\n    tokens:\n    grants:\n      # - role: admin\n')).toEqual([])
  for (const yaml of ['users:\n  # u: {}\n', 'users:\n  u:\n    # certificates: c\n'])
    expect(parsePolicy(yaml, 'f').byCertificate.size).toBe(0)
  expect(() => grantsOf(`${READER}      prefix:\n        # a/\n`)).toThrow('prefix must be a non-empty')
})

test.each([
  ['certificates: n1, n2', ['f:1: "n1, n2" is one item']],
  ['publish:\n  - a,b', ['f:2: "a,b" is one item']],
  ['publish:\n  a\n  b', ['f:2: several lines']],
  ['publish:\n  - a\n    - b', ['f:2: several lines']],
  ['prefix: a/\u00a0', ['invisible character']],
  ['certificates: ["Doe, Jo", n2]\npassword: $scrypt$ln=15,r=8', []],
])('the warnings for %j', (yaml, warnings) => {
  expect(yamlWarnings(yaml, 'f')).toEqual(warnings.map((text) => expect.stringContaining(text)))
})

test.each(['\ufefft0k\r\n', 'Bearer t0k\n', 'authorization: bearer  t0k'])('%j holds a token', (text) => {
  expect(parseToken(text, 'f')).toBe('t0k')
})

test.each([
  [savedAs('utf16le', '\ufefft0k\r\n'), /^f is not UTF-8 text$/],
  [savedAs('utf16le', 't0k'), /^f is not UTF-8 text$/],
  ['t0k\nt1k', /^f has more than one line$/],
  ['token: t0k', /^f does not hold a token$/],
  ['\n', /^f is empty$/],
])('%j is refused without being quoted', (text, message) => expect(() => parseToken(text, 'f')).toThrow(message))

test('a claim that looks like a pattern gets a warning', () => {
  const issuers = 'issuers: {k: {issuer: i, audience: a, keysFile: keys.json}}'
  const users = 'users: {u: {jwt: {issuer: k, claims: {sub: [app, "system:serviceaccount:ns:*"]}}}}'
  expect(parsePolicy(`${issuers}\n${users}`, 'f').identities?.warnings).toEqual([
    expect.stringMatching(/^f: users\.u\.jwt.*sub.*ns:\*" matches only this exact text/),
  ])
})
