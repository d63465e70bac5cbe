import { expect } from '@jest/globals'
import type { RangeId } from '@base-kv/base'
import { getAt, put, putAt, startStores, test, text } from '@base-kv/sim/stores'
import { unpackPairs } from '@base-kv/storage'
import type { StoreBackup } from '../src/index.ts'

async function keysOf(backup: StoreBackup, id: RangeId) {
  const keys = []
  for await (const { pairs, space } of backup.read(id))
    if (pairs && space === 0) keys.push(...unpackPairs(pairs).map(([key]) => text(key)))
  return keys
}

test('a hold delays writes and splits but not reads, and its view outlives the split', async () => {
  const c = await startStores(1)
  const node = c.nodes[0]!
  await put(c, 'a', '1')
  await put(c, 'z', '1')
  const backup = node.store.openBackup()
  await backup.hold(60_000)
  const delayed = Promise.all([putAt(node, 'b', '2'), node.range.admin.split(Buffer.from('m'))])
  expect(await getAt(node, 'b')).toBeUndefined()
  await expect(keysOf(backup, node.range.id)).rejects.toMatchObject({ code: 'NotFound' })
  await backup.confirm()
  expect((await delayed)[0]).toBeNull()
  expect(await keysOf(backup, node.range.id)).toEqual(['a', 'z'])
  await backup.close()
})

test('writes resume when a hold lapses, and the outdated view is not confirmed', async () => {
  const c = await startStores(1)
  await put(c, 'a', '1')
  const backup = c.nodes[0]!.store.openBackup()
  await backup.hold(20)
  await put(c, 'a', '2')
  await expect(backup.confirm()).rejects.toThrow('changed before its view was confirmed')
  await backup.close()
})

test('a partitioned leader cannot confirm its view', async () => {
  const c = await startStores(3)
  const leader = await c.leader()
  const backup = leader.store.openBackup()
  expect(await backup.hold(60_000)).toHaveLength(1)
  c.isolate(leader)
  await expect(backup.confirm()).rejects.toMatchObject({ code: 'TryLater' })
  await backup.close()
})

test('closing a backup fails a stream that is half read', async () => {
  const c = await startStores(1)
  const { store, range } = c.nodes[0]!
  await put(c, 'a', '1')
  const backup = store.openBackup()
  await backup.hold(60_000)
  await backup.confirm()
  const stream = backup.read(range.id)
  await stream.next()
  await stream.next()
  await backup.close()
  await expect(stream.next()).rejects.toThrow('aborted the backup')
})
