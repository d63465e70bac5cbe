import { afterEach, expect, test } from '@jest/globals'
import { storeId } from '@base-kv/base'
import { landscapeOf, type StoreDescriptor } from '@base-kv/landscape'
import type { AdminServer } from '../src/index.ts'
import { startTestServer, store } from './test-server.ts'

const other = { ...store, id: storeId('710dc192-4641-4b31-bde1-a36329b33273'), node: 'n2' }
const RANGES = '/store/ranges?store_name=kv.store&store_id='

let server: AdminServer | undefined
afterEach(() => server?.close())

async function get(path: string, second: StoreDescriptor = other) {
  const landscapes = () => new Map([['kv.store', landscapeOf([store, second])]])
  server = await startTestServer({ overrides: { landscapes } })
  const { body } = await server.call({ method: 'GET', path, body: Buffer.alloc(0) })
  return JSON.parse(Buffer.from(body).toString()) as unknown
}

test.each(['n2', '710dc192', other.id])('store_id accepts %s', async (name) => {
  expect(await get(RANGES + name)).toEqual([])
})

test.each(['n3', '7'])('store_id %s is unknown, and the hint lists the nodes', async (name) => {
  expect(await get(RANGES + name)).toMatchObject({
    status: 404,
    detail: `Store server not found: ${name}`,
    hint: 'live stores: n1 (00000000), n2 (710dc192)',
  })
})

test('a name that two nodes share is refused', async () => {
  expect(await get(`${RANGES}n1`, { ...other, node: 'n1' })).toMatchObject({
    status: 400,
    hint: expect.stringContaining(other.id),
  })
})

test('the landscape names each node, but keeps a configured attribute of the same name', async () => {
  const configured = { ...other, attributes: { 'node.name': 'mine' } }
  expect(await get('/store/landscape?store_name=kv.store', configured)).toMatchObject([
    { attributes: { 'node.name': 'n1', zone: 'west' } },
    { attributes: { 'node.name': 'mine' } },
  ])
})
