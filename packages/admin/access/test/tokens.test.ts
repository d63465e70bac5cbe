/** JSON Web Tokens, on a clock that the tests move. */
import { createHmac, generateKeyPairSync } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, test } from '@jest/globals'
import { silentLog } from '@base-kv/base'
import { until } from '@base-kv/test-kit'
import { checkKeyFiles, parsePolicy, TokenVerifier } from '../src/index.ts'
import { encode, ISSUER, serveKeys, signingKey } from './issuer.ts'

const [first, second] = [signingKey('first'), signingKey('second')]
const cleanUps = []
afterEach(() => cleanUps.splice(0).forEach((cleanUp) => cleanUp()))

const issuersWith = (keys) =>
  parsePolicy(JSON.stringify({ users: {}, issuers: { i: { issuer: ISSUER, audience: 'base-kv', ...keys } } }), 'f')
    .identities.issuers

function open(keys, deps = {}) {
  const [startMs, due] = [Date.now(), new Set()]
  let nowMs = 0
  const after = (delayMs, run) => {
    const timer = { atMs: nowMs + delayMs, run }
    due.add(timer)
    return () => due.delete(timer)
  }
  const clock = { monotonicMs: () => nowMs, wallMs: () => startMs + nowMs }
  const verifier = new TokenVerifier({ clock, timers: { after }, log: silentLog, directory: '', ...deps })
  verifier.setIssuers(issuersWith(keys))
  cleanUps.push(() => verifier.stop())
  const advance = (ms) => {
    nowMs += ms
    for (const timer of [...due]) if (timer.atMs <= nowMs && due.delete(timer)) timer.run()
  }
  const judge = async (token) => {
    const result = await verifier.verify(token)
    return result instanceof Error ? `${result.code}: ${result.message}` : result.name
  }
  return { verifier, advance, judge }
}

async function serve(...keys) {
  const server = await serveKeys(...keys)
  cleanUps.push(server.close)
  return server
}

test('a faulty token is refused with its reason', async () => {
  const { judge } = open({ jwksUrl: (await serve(first)).url })
  expect(await judge(first.token({ aud: ['other', 'base-kv'] }))).toBe('shop')
  const [header, claims, signature] = first.token().split('.')
  const keyAsSecret = `${encode({ alg: 'HS256' })}.${claims}`
  const nowSeconds = Math.floor(Date.now() / 1_000)
  for (const [token, reason] of [
    ['a.b.c', 'not a well-formed'],
    [`${header}.${encode(null)}.${signature}`, 'not a well-formed'],
    [`${encode({ alg: 'none' })}.${claims}.`, 'algorithm "none"'],
    [`${keyAsSecret}.${createHmac('sha256', first.pem).update(keyAsSecret).digest('base64url')}`, 'algorithm "HS256"'],
    [`${header}.${first.token({ sub: 'admin' }).split('.')[1]}.${signature}`, 'wrong signature'],
    [`${header}.${claims}.`, 'wrong signature'],
    [second.token({}, { kid: 'first', jwk: second.jwk }), 'wrong signature'],
    [first.token({ iss: 'https://other.example.com' }), 'issuer "https://other.example.com"'],
    [first.token({ aud: 'other' }), 'another audience'],
    [first.token({ aud: undefined }), 'another audience'],
    [first.token({ exp: undefined }), 'no expiry'],
    [first.token({ exp: nowSeconds - 1 }), 'expired at'],
    [first.token({ exp: Date.now() }), 'in milliseconds'],
    [first.token({ exp: -1e300 }), 'expired at'],
    [first.token({ nbf: nowSeconds + 600 }), 'not valid yet'],
    [first.token({ sub: 7 }), 'no name'],
    [first.token({}, { crit: ['x'], x: 1 }), 'is not valid'],
    [first.token({ padding: 'x'.repeat(20_000) }), 'longer than'],
  ])
    expect(await judge(token)).toMatch(new RegExp(`^Unauthenticated: the token .*${reason}`))
})

test('a new key is fetched on demand, and many unknown ones cause one request', async () => {
  const server = await serve(first)
  const { judge, advance } = open({ jwksUrl: server.url })
  await judge(first.token())
  server.keys = [first, second]
  advance(1_000)
  const unknown = Array.from({ length: 50 }, (_, at) => first.token({}, { kid: `k${at}` }))
  const [fresh, ...others] = await Promise.all([second.token(), ...unknown].map(judge))
  expect(fresh).toBe('shop')
  expect(others.filter((one) => !one.startsWith('Unauthenticated: the token is not signed by a known key'))).toEqual([])
  expect(server.requests).toBe(2)
})

test('known keys outlast an outage of the JWKS server, also across a restart', async () => {
  const [server, saved] = [await serve(first), new Map()]
  const savedKeys = { read: async (url) => saved.get(url), write: async (url, text) => void saved.set(url, text) }
  const { judge, advance } = open({ jwksUrl: server.url }, { savedKeys })
  await judge(first.token())
  server.isDown = true
  advance(30 * 60_000)
  expect(await judge(second.token())).toMatch(/^TryLater: .* keys cannot be loaded/)
  expect(await judge(first.token({ sub: 'later' }))).toBe('later')
  expect(await open({ jwksUrl: server.url }, { savedKeys }).judge(first.token())).toBe('shop')
  expect(await open({ jwksUrl: server.url }).judge(first.token())).toMatch(/^TryLater/)
})

test('a token in use ends when it expires, or loses its key or its issuer', async () => {
  const server = await serve(first, second)
  const { verifier, advance } = open({ jwksUrl: server.url })
  const ended = {}
  const brief = first.token({ exp: Math.floor(Date.now() / 1_000) + 60 })
  for (const [name, token] of Object.entries({ brief, second: second.token(), first: first.token() }))
    verifier.watch(await verifier.verify(token), ({ code }) => (ended[name] = code))
  advance(61_000)
  expect(ended).toEqual({ brief: 'Unauthenticated' })
  expect(await verifier.verify(brief)).toMatchObject({ reason: 'tokenExpired' })
  server.keys = [first]
  advance(5 * 60_000)
  await until('the removed key ends its token', () => (advance(1_000), ended.second))
  verifier.setIssuers(issuersWith({ jwksUrl: server.url }))
  advance(1_001)
  expect(ended.first).toBeUndefined()
  verifier.setIssuers([])
  advance(1_001)
  expect(ended.first).toBe('TryLater')
})

test('a key file holds PEM keys of any type or a JWKS, and is reloaded', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'base-kv-keys-'))
  cleanUps.push(() => rmSync(directory, { recursive: true }))
  const write = (text) => writeFileSync(join(directory, 'keys'), text)
  const keys = [signingKey('r', 'RS256'), signingKey(undefined, 'EdDSA'), signingKey('e'), first]
  write(keys.map(({ pem }) => pem).join(''))
  const { judge, advance } = open({ keysFile: 'keys' }, { directory })
  for (const key of keys) expect(await judge(key.token())).toBe('shop')
  write(`\ufeff${JSON.stringify({ keys: [{ kty: 'oct', k: 'c2VjcmV0' }, second.jwk] })}`)
  advance(2_000)
  expect(await judge(second.token())).toBe('shop')
  write('{"keys": []}')
  const check = () => checkKeyFiles(issuersWith({ keysFile: 'keys' }), directory)
  expect(await check()).toEqual([expect.stringContaining('has no public key')])
  write('{"error": "busy"}')
  await expect(check()).rejects.toThrow('neither a JWKS nor')
})

test('an emptied key set withdraws its last key within five minutes, also for a restart during an outage', async () => {
  const [server, saved] = [await serve(first), new Map()]
  const savedKeys = { read: async (url) => saved.get(url), write: async (url, text) => void saved.set(url, text) }
  const { verifier, advance } = open({ jwksUrl: server.url }, { savedKeys })
  const token = await verifier.verify(first.token())
  server.keys = []
  advance(5 * 60_000)
  await until('the key is gone', () => verifier.problemOf(token))
  server.isDown = true
  expect(await open({ jwksUrl: server.url }, { savedKeys }).judge(first.token())).toMatch(/not signed by a known key/)
})

test('a reload that is requested during a fetch fetches again', async () => {
  const server = await serve()
  const { verifier, advance } = open({ jwksUrl: server.url })
  // The key is withdrawn while the server writes its first response.
  server.keys = [
    {
      get jwk() {
        server.keys = []
        verifier.reloadKeys()
        return first.jwk
      },
    },
  ]
  const token = await verifier.verify(first.token())
  advance(1_000)
  await until('the key is gone', () => verifier.problemOf(token))
  expect(server.requests).toBe(2)
})

test.each([
  ['a PEM key on one line', first.pem.replaceAll('\n', ' '), true],
  ['a PEM key with escaped line breaks', JSON.stringify(first.pem), true],
  ['a JWK that lacks a member', JSON.stringify({ keys: [{ ...first.jwk, x: undefined }] }), true],
  ['a list of other things', '{"keys":[null,"first",{}]}', true],
  ['an empty set', '{"keys":[]}', false],
  [
    'a key on an unsupported curve',
    generateKeyPairSync('ec', { namedCurve: 'brainpoolP256r1' }).publicKey.export({ type: 'spki', format: 'pem' }),
    false,
  ],
  ['a key for encryption', JSON.stringify({ ...first.jwk, key_ops: ['encrypt'] }), false],
  ['a key of an unsupported type', '{"keys":[{"kty":"oct","k":"c2VjcmV0"}]}', false],
])('%s is reported, and withdraws the tokens only if it is well-formed', async (_, text, hasKeys) => {
  const directory = mkdtempSync(join(tmpdir(), 'base-kv-keys-'))
  cleanUps.push(() => rmSync(directory, { recursive: true }))
  writeFileSync(join(directory, 'keys'), first.pem)
  const { verifier, advance } = open({ keysFile: 'keys' }, { directory })
  expect(verifier.failures()).toEqual([])
  const token = await verifier.verify(first.token())
  writeFileSync(join(directory, 'keys'), text)
  advance(2_000)
  expect(await until('the report', () => verifier.failures()[0])).toMatchObject({
    name: 'i',
    hasKeys,
    outlastsRestart: false,
  })
  expect(verifier.problemOf(token) === undefined).toBe(hasKeys)
})

test('neither an empty key_ops nor a malformed neighbour disables a key', async () => {
  const server = await serve({ jwk: { kty: 'RSA' } }, { jwk: { ...first.jwk, key_ops: [] } })
  expect(await open({ jwksUrl: server.url }).judge(first.token())).toBe('shop')
})

test.each(['RS256', 'ES256', 'EdDSA'])('a %s key whose unset members are null is usable', async (alg) => {
  const key = signingKey('any', alg)
  const names = 'alg crv d dp dq e k key_ops n oth p q qi use x x5c y'.split(' ')
  const unset = Object.fromEntries(names.map((name) => [name, null]))
  const server = await serve({ jwk: { ...unset, ...key.jwk, kid: null } })
  expect(await open({ jwksUrl: server.url }).judge(key.token())).toBe('shop')
})
