/** A restart takes the commit and applied indexes back, so even a leader's applied state can be out of date. */
import { expect } from '@jest/globals'
import { MessageType } from '@base-kv/raft'
import {
  changeReplicas,
  converged,
  ids,
  lead,
  mergeAt,
  put,
  sleep,
  splitAt,
  startStores,
  type StoreNode,
  test,
} from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'

const PULL_FAILED = 'could not pull a snapshot'

/** Restarts a node without its unflushed data, which includes the write that `stall` holds. */
async function crash(node: StoreNode, stall: Disposable): Promise<void> {
  node.crash()
  stall[Symbol.dispose]()
  await node.start()
}

test('the leader reaches a voter that was added after its last durable commit index', async () => {
  const c = await startStores(1)
  const [first, second] = [c.nodes[0]!, await c.add().start()]
  await first.storage.data.flushNow()
  using stall = first.disk.hold('data')
  await changeReplicas(c, [first, second])
  // The second store cannot win the election, so the first one's commit index counts.
  c.filter = ({ from, message }) => from !== second || message.type !== MessageType.preVote
  await crash(first, stall)
  await put(c, 'a', '1')
})

test('the right half survives when the left one tries to remove the only voter before it has flushed the split', async () => {
  const c = await startStores(1)
  const [voter, learners] = [c.nodes[0]!, [await c.add().start(), await c.add().start()]]
  await changeReplicas(c, [voter], learners)
  await put(c, 'z', '1')
  await converged(c)
  await voter.storage.data.flushNow()
  using stall = voter.disk.hold('data')
  await splitAt(c, 'm')
  const left = voter.rangeAt('a')!
  const promotion = left.admin.changeReplicas({ voters: ids(c.nodes), learners: [] })
  await put(c, 'a', '1')
  // Promoted learners could remove the old voter, which would delete its replica without replaying the split.
  expect(await Promise.race([promotion, sleep(1_000).then(() => 'waiting')])).toBe('waiting')
  expect(left.describe().config.voters).toEqual([voter.id])
  await crash(voter, stall)
  await put(c, 'y', '2')
  expect(await converged(c)).toEqual(['a=1', 'y=2', 'z=1'])
})

test('a leader sends no snapshot that contains a split which it has not flushed', async () => {
  const c = await startStores(1)
  const [voter, learner] = [c.nodes[0]!, await c.addKnown()]
  c.isolate(learner)
  await changeReplicas(c, [voter], [learner])
  await voter.storage.data.flushNow()
  {
    using _stall = voter.disk.hold('data')
    await splitAt(c, 'm')
    c.heal()
    await until('the pull has ended', () => learner.logged(PULL_FAILED) || learner.rangeAt('a'))
    expect(learner.rangeAt('a')?.boundary).toBeUndefined()
  }
  await until('the learner has both halves', () => learner.rangeAt('a') && learner.rangeAt('z'))
})

test('a new member gets no snapshot from before a merge that it could not replay', async () => {
  const storage = { flushBytesSoft: 1_000, flushBytesMax: 4_000 }
  const c = await startStores(3, { storage, leaderSendsSnapshots: true })
  const voters = [...c.nodes]
  await splitAt(c, 'm')
  await put(c, 'z', '1')
  await until('all have flushed the split', () =>
    voters.every((node) => (node.rangeAt('z')?.describe().flushed ?? 0) > 1),
  )
  const [fast, slow, joiner] = [voters[0]!, voters[1]!, await c.addKnown()]
  for (const key of ['a', 'z']) await lead(c, key, fast)
  {
    // With its write buffer full, the slow store logs entries but does not apply them.
    using _stall = slow.disk.hold('data')
    await put(c, 'a', 'x'.repeat(5_000))
    await mergeAt(c, 'm')
    c.isolate(joiner)
    await (await c.leaderOf('a')).range.admin.changeReplicas({ voters: ids(voters), learners: [joiner.id] })
    await lead(c, 'a', slow)
    c.heal()
    await until('the pull has ended', () => joiner.logged(PULL_FAILED) || joiner.logged('is corrupt'))
  }
  await until('the new member is done', () => joiner.rangeAt('z') ?? joiner.logged('is corrupt'))
  expect(joiner.lines.filter(({ level }) => level === 'error')).toEqual([])
})
