import { expect } from '@jest/globals'
import { bytes, converged, ids, startKeys, startStores, test, voters } from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit/internal'

test('the aliases on Range reach its admin and driver', async () => {
  const c = await startStores(3)
  await converged(c)
  const { node, range } = await c.leaderOf('')
  const next = c.follower(node)
  expect(range.replicaCheck).toBe(range.driver.check)
  expect(range.snapshotsOut).toBe(range.driver.snapshots.outgoing)
  expect(range.isPulling).toBe(false)
  const stream = range.sendSnapshot({ indexMin: range.applied, resume: null })
  expect((await stream.next()).value).toHaveProperty('snapshot')
  await stream.return(undefined)
  await range.nextTurn()
  await range.changeReplicas({ voters: ids([node, next]), learners: [] })
  expect(voters(node)).toEqual(ids([node, next]).sort())
  await range.split(bytes('m'))
  expect(startKeys(node)).toEqual(['', 'm'])
  range.transferLeader(next.id)
  await until('the transfer ends', () => next.rangeAt('a')?.isLeader)
})
