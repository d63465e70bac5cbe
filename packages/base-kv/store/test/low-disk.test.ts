import { expect } from '@jest/globals'
import { KvCommand } from '@base-kv/kv-store'
import { v1 } from '@base-kv/protocol'
import { converged, get, ids, propose, put, putAt, startEmptyStores, startStores, test } from '@base-kv/sim/stores'

test('a low disk accepts deletes, but no command that also writes', async () => {
  const c = await startStores(1)
  for (const key of ['a', 'b', 'c']) await put(c, key, 'v')
  const leader = await c.leader()
  leader.disk.fill('low')
  const del = (key: string) => ({ key: Buffer.from(key) })
  const send = async (kind: number, body: Uint8Array) => (await propose(leader, kind, body)).error?.code
  const batch = (ops: object[]) => send(KvCommand.batch, v1.BatchRequest.encode({ ops }).finish())
  expect(await putAt(leader, 'd', 'v')).toMatchObject({ code: 'NoSpace' })
  expect(await send(KvCommand.delete, v1.DeleteRequest.encode(del('a')).finish())).toBeUndefined()
  expect(await batch([{ delete: del('b') }])).toBeUndefined()
  expect(await batch([{ delete: del('c') }, { put: { ...del('d'), value: Buffer.from('v') } }])).toBe('NoSpace')
  expect(await Promise.all(['a', 'b', 'c'].map((key) => get(c, key)))).toEqual([undefined, undefined, 'v'])
})

test('stores that are low on disk from the start all receive the first range', async () => {
  const c = await startEmptyStores(3)
  for (const node of c.nodes) node.disk.fill('low')
  await c.nodes[0]!.store.bootstrap(ids(c.nodes))
  await converged(c)
  expect(c.nodes.map(({ storage, range }) => storage.space.low && storage.data.has(range.id))).toEqual([
    true,
    true,
    true,
  ])
})
