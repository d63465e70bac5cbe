/** A request reaches the store and key that it names, or is rejected with nothing changed. */
import { afterAll, beforeEach, expect, test } from '@jest/globals'
import type { SnapshotClient } from '@base-kv/client/internal'
import { landscapeOf } from '@base-kv/landscape'
import { endpoints } from '../src/endpoints.ts'
import { argumentsOf } from '../src/request-arguments.ts'
import { startTestServer, store } from './test-server.ts'

let calls: object[] = []
const client = (service: string) =>
  ({
    split: async () => (calls.push({ service }), { left: { id: '1_0' }, rightId: '1_1' }),
    changeReplicas: async (change: object) => (calls.push(change), { id: '1_0' }),
  }) as unknown as SnapshotClient
const landscapes = () => new Map(['kv.store', 'retain.store'].map((name) => [name, landscapeOf([store])]))
const server = await startTestServer({ overrides: { client, landscapes } })
afterAll(() => server.close())
beforeEach(() => void (calls = []))

async function put(path: string, headers = {}, body: string | Buffer = '{"key":"m"}') {
  const response = await fetch(`http://${server.address}/store/range/${path}`, { method: 'PUT', headers, body })
  return { status: response.status, headers: Object.fromEntries(response.headers), json: await response.json() }
}

test.each<[string, object, string]>([
  ['', {}, 'kv.store'],
  ['', { 'x-service': 'proxy', 'x-request-id': '1' }, 'kv.store'],
  ['', { store_name: 'retain.store' }, 'retain.store'],
  ['', { 'Store-Name': 'retain.store' }, 'retain.store'],
  ['?store-name=retain.store', {}, 'retain.store'],
  ['?store_name=retain.store', { store_name: 'retain.store', 'store-name': 'retain.store' }, 'retain.store'],
])('split%s with headers %j goes to %s, and says so', async (query, headers, service) => {
  expect(await put(`split${query}`, { ...headers, 'req-id': 'r1' })).toMatchObject({
    status: 200,
    headers: { 'store-name': service, store_name: service, 'req-id': 'r1', req_id: 'r1' },
    json: { storeName: service },
  })
  expect(calls).toEqual([{ service }])
})

test.each(['store', 'service', 'storeName', 'stor_name', 'store_nmae', 'x-store-name', 'store.name'])(
  'the misspelled name %s is rejected',
  async (name) => {
    const rejected = { status: 400, json: { hint: expect.stringMatching(/did you mean store.name/) } }
    expect(await put(`split?${name}=retain.store`)).toMatchObject(rejected)
    expect(await put('split', { [name]: 'retain.store' })).toMatchObject(rejected)
    expect(calls).toEqual([])
  },
)

test.each<[string, object, string | Buffer | undefined, RegExp]>([
  ['split?store_name=kv.store', { store_name: 'retain.store' }, undefined, /conflicting values/],
  ['split', { store_name: 'kv.store', 'store-name': 'retain.store' }, undefined, /conflicting values/],
  ['split?pretend=true', {}, undefined, /unknown query parameter/],
  ['split', {}, '{"key":1}', /"key" must be string/],
  ['split', {}, '{"kye":"m"}', /unknown field "kye"/],
  ['split', {}, '{"key":null}', /missing field "key"/],
  ['split', {}, '[]', /not a JSON object/],
  ['split', {}, '', /empty/],
  ['split', {}, Buffer.from('{"key":"\xff"}', 'latin1'), /invalid UTF-8/],
  ['replicas', {}, '{"range":"1_0","voters":" , "}', /"voters"/],
])('%s with headers %j and body %s is rejected', async (path, headers, body, detail) => {
  const json = { code: 'BadRequest', detail: expect.stringMatching(detail) }
  expect(await put(path, headers, body)).toMatchObject({ status: 400, json })
  expect(calls).toEqual([])
})

test('a list may be a comma-separated string, and a null field is absent', async () => {
  await put('replicas', {}, '{"range":"1_0","voters":"n1, n2,","learners":null}')
  expect(calls).toEqual([{ rangeId: '1_0', voters: ['n1', 'n2'], learners: [] }])
})

test('a key is UTF-8 in a header and in the query', () => {
  const route = endpoints.find(({ path }) => path === '/store/routes')!
  const key = 'küche/灯'
  expect(argumentsOf({ headers: { key: Buffer.from(key).toString('latin1') } }, route)).toEqual({ key })
  expect(argumentsOf({ url: `/?key=${encodeURIComponent(key)}&_=1`, headers: {} }, route)).toEqual({ key })
  expect(() => argumentsOf({ headers: { key: '\xff' } }, route)).toThrow('not valid UTF-8')
  expect(() => argumentsOf({ url: '/?key=%FF', headers: {} }, route)).toThrow('not valid UTF-8')
})
