import { expect, test } from '@jest/globals'
import { KvCommand } from '@base-kv/kv-store'
import { v1 } from '@base-kv/protocol'
import { propose, putAt, startServing } from './cluster.ts'

test('a low disk accepts deletes, but no command that also writes', async () => {
  await using cluster = await startServing(1)
  for (const key of ['a', 'b', 'c']) await cluster.put(key, 'v')
  const leader = await cluster.leader()
  leader.lowSpace = true
  const del = (key: string) => ({ key: Buffer.from(key) })
  const send = async (kind: number, body: Uint8Array) => (await propose(leader, kind, body)).error?.code
  const batch = (ops: object[]) => send(KvCommand.batch, v1.BatchRequest.encode({ ops }).finish())
  expect(await putAt(leader, 'd', 'v')).toMatchObject({ code: 'NoSpace' })
  expect(await send(KvCommand.delete, v1.DeleteRequest.encode(del('a')).finish())).toBeUndefined()
  expect(await batch([{ delete: del('b') }])).toBeUndefined()
  expect(await batch([{ delete: del('c') }, { put: { ...del('d'), value: Buffer.from('v') } }])).toBe('NoSpace')
  expect(await Promise.all(['a', 'b', 'c'].map((key) => cluster.get(key)))).toEqual([undefined, undefined, 'v'])
})

test('stores that are low on disk from the start all receive the first range', async () => {
  await using cluster = await startServing(3, { storage: { diskFreeBytesMin: Number.MAX_SAFE_INTEGER } })
  expect(cluster.nodes.map(({ storage, range }) => storage.space.low && storage.data.has(range.id))).toEqual([
    true,
    true,
    true,
  ])
})
