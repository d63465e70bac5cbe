/** A membership change tells a new member that has died from one that is silent because its group hibernates. */
import { expect } from '@jest/globals'
import {
  changeReplicas,
  converged,
  ids,
  put,
  sleep,
  startStores,
  type StoreNode,
  test,
  voters,
} from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'

/** How long a change waits for a new member that does not respond. */
const SILENT_MAX_MS = 15_000

const silenceOf = (member: StoreNode, leader: StoreNode): number | undefined =>
  leader.range.describe().progress.find(({ store }) => store === member.id)?.silentMs

test('a new member that crashes during its snapshot blocks other changes for only 15 seconds', async () => {
  const c = await startStores(3)
  const before = [...c.nodes]
  const leader = await c.leader()
  const fresh = await c.addKnown()
  c.onChunk = () => new Promise(() => {})
  const adding = leader.run(() => leader.range.admin.changeReplicas({ voters: ids(c.nodes), learners: [] }))
  await until('the new member pulls a snapshot', () => c.pulls > 0)
  fresh.crash()
  const crashedMs = c.clock.monotonicMs()
  const shrunk = [leader, c.follower(leader)]
  const shrink = () => leader.run(() => leader.range.admin.changeReplicas({ voters: ids(shrunk), learners: [] }))
  await expect(shrink()).rejects.toMatchObject({ code: 'TryLater' })
  expect(leader.range.describe().config.learners).toEqual([fresh.id])

  await expect(adding).rejects.toMatchObject({ code: 'TryLater', message: expect.stringContaining('is unreachable') })
  expect(c.clock.monotonicMs() - crashedMs).toBeLessThan(SILENT_MAX_MS + 1_000)
  await converged(c, before)
  expect(leader.range.describe().config.learners).toEqual([])
  await shrink()
  expect(voters(leader)).toEqual(ids(shrunk).sort())
})

test('a learner replaces a lost voter after their group has hibernated for over 15 seconds', async () => {
  const c = await startStores(4)
  const learner = c.nodes[3]!
  await changeReplicas(c, c.others(learner), [learner])
  await put(c, 'k', 'v')
  const leader = await c.leader()
  const lost = c.others(leader, learner)[0]!
  lost.crash()
  await until('the group hibernates', () => c.running.every(({ store }) => store.awakeCount === 0))
  await sleep(2 * SILENT_MAX_MS)
  expect(silenceOf(learner, leader)).toBeGreaterThan(SILENT_MAX_MS)

  // One attempt: a retry would find the group awake.
  await leader.run(() => leader.range.admin.changeReplicas({ voters: ids(c.running), learners: [] }))
  expect(voters(leader)).toEqual(ids(c.running).sort())
  expect(await converged(c)).toEqual(['k=v'])
})
