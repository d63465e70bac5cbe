/** Calls that do not match the declared types but have one clear meaning. Each must work, with a warning. */
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { v1 } from '@base-kv/protocol'
import type { SnapshotClient } from '../src/internal.ts'
import { readSettings } from '../src/options.ts'
import { callRequest } from '../src/keys/request.ts'
import { collect, open, startCluster, textOf } from './opened.ts'

const endpoints = ['127.0.0.1:1']
let warnings: string[]

// A problem is reported once per process, so no two tests in this file may expect the same warning.
beforeEach(() => {
  warnings = []
  jest.spyOn(process, 'emitWarning').mockImplementation((message) => void warnings.push(String(message)))
})
afterEach(() => void jest.restoreAllMocks())

async function openWithKeys(): Promise<SnapshotClient> {
  const client = open({ endpoints: (await startCluster(1)).endpoints })
  for (const key of ['a', 'b', 'c']) await client.put(key, key)
  return client
}

const call = (client: SnapshotClient, method: string, args: unknown[]): unknown =>
  Reflect.apply(Reflect.get(client, method), client, args)

test.each([
  'timeoutMs',
  'unreachablePatienceMs',
  'connectTimeoutMs',
  'stuckMs',
  'attemptTimeoutMs',
  'valueBytesMax',
  'inFlightMax',
])('the client option %s may be a numeric string', (name) => {
  expect(readSettings({ endpoints, [name]: '5000' })).toHaveProperty(name, 5000)
  expect(readSettings({ endpoints, [name]: '600' })).toHaveProperty(name, 600)
  expect(warnings).toEqual([expect.stringContaining(`client option ${name} is a string`)])
})

test.each<[object, string]>([
  [{ timeout: 100 }, 'ignoring the unknown client option "timeout"; did you mean "timeoutMs"?'],
  [{ logs: true }, '"logs"'],
  [{ password: 'secret' }, '"password"'],
  [{ store: 'kv.store' }, '"store"'],
  [{ Store: { get() {} } }, '"Store"'],
  [{ TLS: false }, '"TLS"'],
  [{ als: {} }, '"als"'],
  [{ tokens: ['secret'] }, '"tokens"'],
  [{ token: '' }, 'token is empty'],
])('the client option %j is ignored', (extra, warning) => {
  expect(readSettings({ endpoints, ...extra })).toEqual(readSettings({ endpoints }))
  readSettings({ endpoints, ...extra })
  expect(warnings).toEqual([expect.stringContaining(warning)])
  expect(warnings.join()).not.toContain('secret')
})

test('a number passed to renew is ignored, with a warning that shows how to change the TTL', async () => {
  const client = await openWithKeys()
  await Promise.allSettled([call(client, 'renew', [{ key: 'a', revision: 1 }, 60_000])])
  expect(warnings).toEqual([expect.stringContaining('{ ttlMs: 60_000 }')])
})

test.each<[string, unknown[], string, string]>([
  ['put', ['a', 'x', { timeout: 5000 }], 'x', 'call option "timeout"'],
  ['put', ['a', 'x', { timeoutMs: '20000' }], 'x', 'timeoutMs is a string'],
  ['put', ['a', 'x', { timeoutMs: Number.NaN }], 'x', 'not a number'],
  ['put', ['a', 'x', { sync: true }], 'x', '"sync"'],
  ['put', ['a', 'x', { signal: 'SIGTERM' }], 'x', 'not an AbortSignal'],
  ['put', ['a', 'x', 7], 'x', 'not an object'],
  ['put', ['a', [104, 105]], 'hi', 'value is of type Array'],
  ['put', ['a', Int8Array.of(104, 105)], 'hi', 'value is of type Int8Array'],
  ['put', [Uint8ClampedArray.of(97), 'x'], 'x', 'key is of type Uint8ClampedArray'],
  ['put', ['a', 'cut \ud83d'], 'cut \ufffd', 'unpaired surrogate'],
  ['compareAndSet', ['a', { expect: 'a', value: 'x' }, { ttl: 0 }], 'x', '"ttl"'],
  ['put', ['a', 'x', { NX: false }], 'x', '"NX"'],
  ['get', ['a', { ttlMs: 5000 }], 'a', '"ttlMs"'],
  ['get', ['a', { consistancy: 'stale' }], 'a', '"consistancy"'],
])('%s %j', async (method, args, stored, warning) => {
  const client = await openWithKeys()
  await call(client, method, args)
  await call(client, method, args)
  expect(textOf(await client.get('a'))).toBe(stored)
  expect(warnings).toEqual([expect.stringContaining(warning)])
})

test.each<[object, string, string]>([
  [{ start: 'b', id: 7 }, 'bc', '"id"'],
  [{ prefix: 'b', timeoutMs: 100 }, 'b', '"timeoutMs"'],
  [{ start: null, end: 'c' }, 'ab', 'start is null'],
  [{ start: [98] }, 'bc', 'start is of type Array'],
  [{ end: Uint8Array.of(98).buffer }, 'a', 'end is of type ArrayBuffer'],
  [{ reverse: 0 }, 'abc', 'reverse is not a boolean'],
  [{ keysOnly: 'true' }, 'abc', 'keysOnly is not a boolean'],
])('scan %j', async (range, keys, warning) => {
  const found = await collect((await openWithKeys()).scan(range))
  expect(found.map(({ key }) => textOf(key)).join('')).toBe(keys)
  expect(warnings).toEqual([expect.stringContaining(warning)])
})

test('an endpoint may be a plain URL, as in the CLI', () => {
  expect(readSettings({ endpoints: ['http://127.0.0.1:1/'] }).endpoints).toEqual(endpoints)
})

test('a numeric string is a timeout for scans and administration too', async () => {
  const client = await openWithKeys()
  const options = { timeoutMs: '20000' } as never
  expect(await collect(client.scan({}, options))).toHaveLength(3)
  expect((await client.describe(options)).ranges).toHaveLength(1)
})

test('correct calls and absent values cause no warning', async () => {
  const client = await openWithKeys()
  readSettings({ endpoints, other: undefined, token: null } as never)
  await client.put('a', 'x', { ttlMs: null, lease: null, other: undefined } as never)
  await client.batch([{ put: { key: 'b', value: 'x', ttlMs: undefined } }] as never)
  await client.get('a', { timeoutMs: 20_000, consistency: 'stale', signal: new AbortController().signal })
  expect(await client.count({ start: 'b' })).toBe(2)
  const { body } = callRequest({ key: Uint8Array.of(1), kind: 1, write: false } as never)
  expect(v1.CallRequest.decode(body).body).toHaveLength(0)
  expect(warnings).toEqual([])
})

// Last, because it uses up the warnings of this file.
test('the number of warnings is bounded', () => {
  readSettings({ endpoints, ...Object.fromEntries(Array.from({ length: 1000 }, (_, i) => [`option${i}`, i])) })
  expect(warnings.length).toBeGreaterThan(0)
  expect(warnings.length).toBeLessThanOrEqual(100)
})
