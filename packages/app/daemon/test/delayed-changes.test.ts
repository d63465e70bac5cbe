/** Changes of a range that cannot be logged at once. */
import { expect } from '@jest/globals'
import {
  currentSimulation,
  ids,
  lead,
  mergeAt,
  noBalancers,
  putAt,
  sleep,
  splitAt,
  startNodes,
  test,
} from '@base-kv/sim/nodes'
import { poll } from '@base-kv/test-kit'

const atOnce = <T>(what: string, probe: () => T | undefined) => poll(what, probe, { pauseMs: 1 })

test("a new leader adds a member again that its predecessor's change is still removing", async () => {
  const c = await startNodes(3, { settings: noBalancers, latencyMs: 5, isSteady: true })
  const { node: old, range } = await c.leaderOf('')
  const [staying, leaving] = c.others(old)
  const spare = await c.add().start()
  await sleep(3_000)
  // It lags, so the other one becomes the leader.
  c.partition(old, leaving!)
  void old.run(() => range.admin.changeReplicas({ voters: ids([old, staying!, spare]), learners: [] })).catch(() => {})
  await atOnce('the joint configuration is logged', () => range.describe().config.nextVoters.length > 0)
  await sleep(1)
  old.crash()
  const next = await atOnce('another node leads', () => c.running.find((node) => node.hasRange && node.range.isLeader))
  expect(next.range.describe().config.nextVoters).not.toEqual([])

  const target = ids([staying!, leaving!, spare])
  await next.run(() => next.range.admin.changeReplicas({ voters: target, learners: [] }))
  expect(next.range.describe().config.voters.toSorted()).toEqual(target.toSorted())
})

test('a merge does not spin while the queue of writes is too full to commit it', async () => {
  const c = await startNodes(3, { settings: noBalancers, isSteady: true, limits: { pendingCommandsMax: 2 } })
  await splitAt(c, 'm')
  const { node, range } = await c.leaderOf('a')
  await lead(c, 'm', node)
  const merged = mergeAt(c, 'm')
  await atOnce('the merge is prepared', () => range.describe().state === 'PreparedMerging')
  const { heap } = currentSimulation()
  const [untilMs, eventsBefore] = [heap.now + 200, heap.count]
  const write = async (): Promise<void> => {
    while (heap.now < untilMs) if (await putAt(node, 'a', 'x')) await sleep(1)
  }
  await Promise.all([write(), write()])
  expect(heap.count - eventsBefore).toBeLessThan(10_000)
  await merged
  expect(await c.ranges()).toHaveLength(1)
})
