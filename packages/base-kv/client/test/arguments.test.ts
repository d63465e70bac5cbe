/** Calls as a JavaScript caller may write them. Each is rejected before anything is sent. */
import { expect, jest, test } from '@jest/globals'
import { openClient } from '../src/internal.ts'
import { realDeps } from '../src/options.ts'

const endpoints = ['127.0.0.1:1']

test.each<[string, unknown[], RegExp]>([
  ['put', ['k', ['a', 'b']], /value must be a string or a Uint8Array, got Array/],
  ['put', ['k', new Float32Array([1.5])], /got Float32Array/],
  ['put', ['k', new ArrayBuffer(2)], /got ArrayBuffer/],
  ['put', ['k', { length: 2 }], /got Object/],
  ['put', ['k'], /got undefined/],
  ['put', [1, 'v'], /key must be/],
  ['put', ['\ud800', 'v'], /unpaired surrogate/],
  ['put', ['k', [1, 256]], /got Array/],
  ['put', ['k', 'v', { ttl: 5000 }], /unknown call option "ttl"/],
  ['put', ['k', 'v', { Lease: {} }], /unknown call option "Lease"/],
  ['put', ['k', 'v', { TTL: 5000 }], /unknown call option "TTL"/],
  ['tryLock', ['k', { ttl: 5000 }], /unknown field "ttl"/],
  ['lease', [{ timeout: 5000 }], /unknown field "timeout"/],
  ['deleteRange', [{ prefix: 'a', id: 7 }], /unknown field "id"/],
  ['deleteRange', [{ start: null, end: 'a' }], /start must be/],
  ['delete', [[1, 2]], /got Array/],
  ['put', ['k', 'v', { NX: true }], /"NX"/],
  ['put', ['k', 'v', { EX: 30 }], /"EX"/],
  ['put', ['k', 'v', 'EX', 30], /"EX"/],
  ['put', ['k', 'v', { ttlSeconds: 30 }], /"ttlSeconds"/],
  ['put', ['k', 'v', { expiresIn: '1h' }], /"expiresIn"/],
  ['put', ['k', 'v', { revision: 0 }], /"revision"/],
  ['put', ['k', 'v', { ifNotExists: true }], /"ifNotExists"/],
  ['put', ['k', 'v', { overwrite: false }], /"overwrite"/],
  ['put', ['k', 'v', { ttlMs: '5000' }], /ttlMs must be a number/],
  ['compareAndSet', ['k', { expect: null, value: 'v' }, { ttl: 30 }], /"ttl"/],
  ['compareAndSet', ['k', { expect: null, value: 'v', px: 30 }], /"px"/],
  ['compareAndSet', ['k', { expect: null, value: 'v', ttlMs: 5000 }, { ttlMs: 6000 }], /both/],
  ['batch', [[{ put: { key: 'a', value: 'v', ttl: 5000 } }]], /"ttl"/],
  ['batch', [[{ put: { key: 'a', value: 'v' }, ttlMs: 5000 }]], /"ttlMs"/],
  ['batch', [[{ put: { key: 'a', value: 'v', nx: true } }]], /"nx"/],
  ['batch', [[{ delete: { key: 'a', prefix: true } }]], /"prefix"/],
  ['txn', [{ gets: ['a'] }, { checks: [] }], /"checks"/],
  ['txn', [{ writes: [{ put: { key: 'a' } }] }], /has no value/],
  ['delete', ['a', 'b'], /one key/],
  ['put', ['k', 'v', { lock: {} }], /"lock"/],
  ['put', ['k', 'v', { prevKv: true }], /"prevKv"/],
  ['deleteRange', [{ prefix: 'a' }, { limit: 0 }], /"limit"/],
  ['scan', [{ sortOrder: 'descend' }], /"sortOrder"/],
  ['scan', [{ count: 1 }], /"count"/],
  ['delete', ['s/', { prefix: true }], /"prefix"/],
  ['delete', ['k', { revision: 7 }], /"revision"/],
  ['get', ['s/', { prefix: true }], /"prefix"/],
  ['getEntry', ['k', { revision: 7 }], /"revision"/],
  ['scan', [{ prefix: 'a' }, { limit: 2 }], /"limit"/],
  ['count', [{}, { prefix: 'a' }], /"prefix"/],
  ['deleteRange', [{ prefix: 'a' }, { limit: 2 }], /"limit"/],
  ['deleteRange', [{ prefix: 'a' }, { dryRun: true }], /"dryRun"/],
  ['renew', [{ key: 'k', revision: 2 }, { ttl: 5000 }], /"ttl"/],
  ['increment', ['k', '1'], /delta must be a number/],
  ['increment', ['k', { ttlMs: 5000 }], /delta must be a number/],
  ['increment', ['k', 0.5], /invalid delta/],
  ['increment', ['k', 1, { lease: {} }], /"lease"/],
  ['transact', [{ gets: ['a'] }], /must be a function/],
  ['lock', ['k', { waitMs: '1s' }], /invalid waitMs/],
  ['tryLock', ['k', { waitMs: 1000 }], /unknown field "waitMs"/],
  ['tryLock', ['k', { timeoutMs: '5s' }], /timeoutMs must be a number/],
  ['get', ['k', { consistency: 'toString' }], /consistency/],
  ['delete', [['a', 'b']], /got Array/],
  ['compareAndSet', ['k', 'old'], /must be an object/],
  ['compareAndSet', ['k', { value: 'v' }], /expect must be/],
  ['batch', [''], /must be an array/],
  ['batch', [[{ type: 'put', key: 'k', value: 'v' }]], /exactly one of put, delete and increment/],
  ['batch', [[{ put: { key: 'a', value: 'v' }, delete: { key: 'b' } }]], /exactly one of put, delete and increment/],
  ['scan', ['prefix'], /must be an object, got string/],
  ['scan', [Buffer.from('prefix')], /must be an object, got Uint8Array/],
  ['scan', [{ gte: 'a' }], /unknown scan range field "gte"/],
  ['scan', [{ prefx: 'a' }], /unknown scan range field "prefx"/],
  ['scan', [{ strat: 'a' }], /unknown scan range field "strat"/],
  ['scan', [{ startKey: 'a' }], /unknown scan range field "startKey"/],
  ['scan', [{ prefix: 7 }], /prefix must be/],
  ['scan', [{ reverse: 'false' }], /reverse must be a boolean/],
  ['split', [{ key: ['m'] }], /got Array/],
  ['split', [{ key: 'm', rangeId: 1 }], /range ID must be a string/],
  ['transfer', [{ to: 'n1' }], /range ID must be a string/],
  ['changeReplicas', [{ voters: ['n1'] }], /range ID must be a string/],
  ['merge', [{ leftId: '1_0' }], /range ID must be a string/],
  ['merge', [{ rightId: '1_0' }], /range ID must be a string/],
])('%s %j', async (method, args, message) => {
  const openChannel = jest.fn<typeof realDeps.openChannel>()
  using client = openClient({ endpoints }, { ...realDeps, openChannel })
  const result = Reflect.apply(Reflect.get(client, method), client, args) as AsyncIterator<unknown>
  const error = { code: 'BadRequest', message: expect.stringMatching(message) }
  await expect(method === 'scan' ? result.next() : result).rejects.toMatchObject(error)
  expect(openChannel).not.toHaveBeenCalled()
})

test.each<[unknown, string]>([
  [undefined, 'endpoints must be an array'],
  [{ endpoints: '127.0.0.1:1' }, 'endpoints must be an array'],
  [{ endpoints, store: 'inbox.store' }, 'unknown client option "store"'],
  [{ endpoints, store_name: 'inbox.store' }, 'unknown client option "store_name"'],
  [{ endpoints, tsl: { ca: 'PEM' } }, 'unknown client option "tsl"'],
  [{ endpoints, TLS: true }, 'unknown client option "TLS"'],
  [{ endpoints, timeoutMs: '5s' }, 'timeoutMs is'],
  [{ endpoints, timeoutMs: '0' }, 'timeoutMs is 0'],
])('openClient(%j)', (options, message) => {
  expect(() => openClient(options as never)).toThrow(message)
})
