/** A replica restarts on an older copy of its disk: from a backup, or because the disk lost synced writes. */
import { expect } from '@jest/globals'
import { put, startStores, type StoreNode, test } from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'

test('a follower receives the lost entries again, and counts for the quorum', async () => {
  const c = await startStores(3)
  await put(c, 'a', '1')
  const leader = await c.leader()
  const back = c.follower(leader)

  await back.stop()
  const image = back.disk.save()
  await back.start()
  for (const key of 'bcdef') await put(c, key, '1')
  await until('it has all', () => back.range.applied === leader.range.applied)
  await back.stop()
  back.disk.restore(image)
  await back.start()
  await until('it has all again', () => back.range.applied === leader.range.applied)
  // Its acknowledgements count.
  await c.others(leader, back)[0]!.stop()
  await put(c, 'g', '1')
  expect(leader.range.isLeader).toBe(true)
})

test('the history of a restored majority is never mixed with that of the third replica', async () => {
  const c = await startStores(3, { mayDiverge: true })
  const older = c.nodes.slice(0, 2)
  const all = async (work: (node: StoreNode) => Promise<unknown>) => void (await Promise.all(c.nodes.map(work)))
  await put(c, 'a', '1')
  await all((node) => node.stop())
  const images = older.map((node) => node.disk.save())
  // Each start has a leader of a later term: histories can be told apart only by the terms at an index.
  let lastIndex = 0
  for (const key of 'bcdefg') {
    await all((node) => node.start())
    await put(c, key, '1')
    lastIndex = (await c.leader()).range.applied
    await until('the third has it', () => c.nodes[2]!.range.applied >= lastIndex)
    await all((node) => node.stop())
  }
  for (const [at, node] of older.entries()) node.disk.restore(images[at]!)
  for (const node of older) await node.start()
  // Their log ends where the third's is five terms ahead, so a repeated election does not make the terms equal.
  while ((await c.leader()).range.applied < lastIndex - 1) await put(c, 'x', '1')
  await c.nodes[2]!.start()
  // A replica whose history conflicts with that of the leader is marked as corrupt.
  await until('the conflict is detected', () => c.nodes.some((node) => node.described?.damage))
})
