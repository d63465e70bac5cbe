/** A restart takes the commit and applied indexes back, so even a leader's applied state can be out of date. */
import { expect, test } from '@jest/globals'
import { KvCommand } from '@base-kv/kv-store'
import { v1 } from '@base-kv/protocol'
import { MessageType } from '@base-kv/raft'
import { until } from '@base-kv/test-kit'
import { propose, startServing, type TestNode } from './cluster.ts'
import { lead, leaderOf, mergeAt, put, rangeAt, splitAt, whole } from './many-ranges.ts'
import { MemoryDisks } from './memory-disks.ts'
import { change, ids } from './operator.ts'

const PULL_FAILED = 'could not pull a snapshot'

/** Restarts a node without its unflushed data, which includes the write that `stall` holds. */
async function crash(disks: MemoryDisks, node: TestNode, stall: Disposable): Promise<void> {
  disks.failAfter(node, 0)
  node.storage.data.flushNow().catch(() => {})
  stall[Symbol.dispose]()
  await disks.crash(node)
}

test('the leader reaches a voter that was added after its last durable commit index', async () => {
  const disks = new MemoryDisks()
  await using c = await startServing(1, { openStorage: disks.openStorage })
  const [first, second] = [c.nodes[0]!, await c.add().start()]
  await first.storage.data.flushNow()
  using stall = disks.stallData(first)
  await change(c, [first, second])
  // The second store cannot win the election, so the first one's commit index counts.
  c.passes = ({ from, message }) => from !== second || message.type !== MessageType.preVote
  await crash(disks, first, stall)
  await c.put('a', '1')
})

test('the right half survives when the left one tries to remove the only voter before it has flushed the split', async () => {
  const disks = new MemoryDisks()
  await using c = await startServing(1, { openStorage: disks.openStorage })
  const [voter, learners] = [c.nodes[0]!, [await c.add().start(), await c.add().start()]]
  await change(c, [voter], learners)
  await put(c, 'z', '1')
  await c.alike()
  await voter.storage.data.flushNow()
  using stall = disks.stallData(voter)
  await splitAt(c, 'm')
  const left = rangeAt(voter, 'a')!
  let isPromoted = false
  const promotion = left.admin.changeReplicas({ voters: ids(c.nodes), learners: [] })
  promotion.then(() => (isPromoted = true)).catch(() => {})
  for (let write = 0; write < 10; write++) await put(c, 'a', '1')
  c.isolate(voter)
  await crash(disks, voter, stall)
  if (isPromoted) {
    // The others now remove the old voter, which deletes its replica without replaying the split.
    const leader = await until('a new leader', () => learners.find((node) => rangeAt(node, 'a')?.isLeader))
    await rangeAt(leader, 'a')!.admin.changeReplicas({ voters: ids(learners), learners: [] })
  }
  c.heal()
  await put(c, 'y', '2')
  expect(await whole(c)).toEqual(['a=1', 'y=2', 'z=1'])
})

test('a leader sends no snapshot that contains a split which it has not flushed', async () => {
  const disks = new MemoryDisks()
  await using c = await startServing(1, { openStorage: disks.openStorage })
  const [voter, learner] = [c.nodes[0]!, await c.add().start()]
  c.isolate(learner)
  await change(c, [voter], [learner])
  await voter.storage.data.flushNow()
  {
    using _stall = disks.stallData(voter)
    await splitAt(c, 'm')
    c.heal()
    await until('the pull has ended', () => learner.logged(PULL_FAILED) || rangeAt(learner, 'a'))
    expect(rangeAt(learner, 'a')?.boundary).toBeUndefined()
  }
  await until('the learner has both halves', () => rangeAt(learner, 'a') && rangeAt(learner, 'z'))
})

test('a new member gets no snapshot from before a merge that it could not replay', async () => {
  const disks = new MemoryDisks()
  const storage = { flushBytesSoft: 1_000, flushBytesMax: 4_000 }
  await using c = await startServing(3, { openStorage: disks.openStorage, storage })
  const voters = [...c.nodes]
  await splitAt(c, 'm')
  await put(c, 'z', '1')
  await until('all have flushed the split', () =>
    voters.every((node) => (rangeAt(node, 'z')?.describe().flushed ?? 0) > 1),
  )
  const [fast, slow, joiner] = [voters[0]!, voters[1]!, await c.add().start()]
  for (const key of ['a', 'z']) await lead(c, key, fast)
  {
    // With its write buffer full, the slow store logs entries but does not apply them.
    using _stall = disks.stallData(slow)
    await put(c, 'a', 'x'.repeat(5_000))
    await mergeAt(c, 'm')
    c.isolate(joiner)
    await (await leaderOf(c, 'a')).range.admin.changeReplicas({ voters: ids(voters), learners: [joiner.id] })
    await lead(c, 'a', slow)
    c.heal()
    await until('the pull has ended', () => joiner.logged(PULL_FAILED) || joiner.logged('is corrupt'))
  }
  await until('the new member is done', () => rangeAt(joiner, 'z') ?? joiner.logged('is corrupt'))
  expect(joiner.lines.filter(({ level }) => level === 'error')).toEqual([])
})

test('a restarted leader does not report a missing upgrade before it has replayed its log', async () => {
  const disks = new MemoryDisks()
  await using c = await startServing(2, { openStorage: disks.openStorage })
  const leader = await c.leader()
  await leader.storage.data.flushNow()
  using stall = disks.stallData(leader)
  await leader.store.enableLevel(2)
  await until('the range is upgraded', () => leader.range.level === 2)
  c.passes = ({ to, message }) =>
    to !== leader || (message.type !== MessageType.preVote && message.type !== MessageType.appendResponse)
  await crash(disks, leader, stall)
  await until('it leads again', () => leader.range.isLeader)
  expect(leader.range.level).toBe(1)
  const dropFeed = async () => (await propose(leader, KvCommand.dropFeed, v1.WatchFeed.encode({}).finish())).error
  expect(await dropFeed()).toMatchObject({ code: 'TryLater' })
  c.passes = () => true
  await until('the command is accepted', async () => (await dropFeed()) === null)
})
