import { expect } from '@jest/globals'
import type { v1 } from '@base-kv/protocol'
import { converged, put, startStores, type StoreNode, test } from '@base-kv/sim/stores'

test('a leader that is low on space does not hand over to a voter with slow links to most nodes', async () => {
  let gossiped: v1.StoreDescriptor.$Properties[] = []
  const c = await startStores(3, { wrapDeps: () => ({ gossipedStores: () => gossiped }) })
  await put(c, 'key', 'value')
  await converged(c)
  const leader = await c.leader()
  const [poor, sound] = c.others(leader) as [StoreNode, StoreNode]
  leader.disk.fill('low')
  const successors = () => leader.store.successors(leader.range)
  expect(successors()).toHaveLength(2)
  gossiped = [{ id: leader.id }, { id: sound.id }, { id: poor.id, slowLinks: [leader.id, sound.id] }]
  expect(successors()).toEqual([sound.id])
})
