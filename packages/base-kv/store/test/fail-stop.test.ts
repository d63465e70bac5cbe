/** A failed read and an unexpected exception stop the process, so that no replica continues from a half-done change. */
import { describe, expect, test as plainTest } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { MessageType } from '@base-kv/raft'
import {
  converged,
  get,
  getAt,
  ids,
  put,
  putAt,
  Simulation,
  sleep,
  startStores,
  type StoreNode,
  test,
} from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'

describe('a failed read', () => {
  test('of the log stops a follower that replays it, and loses no write', async () => {
    const c = await startStores(3, { storage: { flushAgeMs: 10_000 } })
    const leader = await c.leader()
    const [other, follower] = c.others(leader) as [StoreNode, StoreNode]
    for (let i = 0; i < 5; i++) await put(c, `k${i}`, 'v')
    await converged(c)
    follower.crash()
    other.crash()
    // The append with the next write is the first message that raises its commit index.
    c.filter = ({ to, message }) => to !== follower || message.type !== MessageType.append
    await follower.start()
    const write = putAt(leader, 'important', 'yes')
    follower.disk.failOnce('entries')
    c.filter = () => true
    await follower.ended()
    expect(follower.poison?.message).toContain('reading database log')
    await follower.start()
    await other.start()
    if ((await write) === null) expect(await get(c, 'important')).toBe('yes')
    expect(await get(c, 'k4')).toBe('v')
  })

  test('of the data stops a leader, so that a healthy voter serves the key', async () => {
    const c = await startStores(3, { storage: { flushAgeMs: 5 } })
    await put(c, 'key', 'value')
    await sleep(1_000)
    const leader = await c.leader()
    leader.disk.failOnce('get')
    await expect(getAt(leader, 'absent')).rejects.toThrow()
    expect(leader.poison?.message).toContain('reading database data')
    expect(await get(c, 'key')).toBe('value')
  })
})

describe('an unexpected exception stops the process, although the caller catches it', () => {
  const bug = new TypeError('a bug')
  const throwing = (thrown: unknown) => (): never => {
    throw thrown
  }

  /** As an RPC handler, the caller turns any exception into a response. */
  const runCatching = (call: (leader: StoreNode, follower: StoreNode) => unknown) =>
    new Simulation(1).run(async () => {
      const c = await startStores(3)
      const leader = await c.leader()
      await converged(c)
      await leader.run(async () => call(leader, c.follower(leader))).catch(() => {})
      await sleep(10)
    })

  const message = (leader: StoreNode, follower: StoreNode) =>
    ({
      range: leader.range.id,
      type: MessageType.wake,
      from: follower.range.self,
      to: leader.range.self,
      entries: [],
    }) as never

  plainTest.each([bug, new KvError('StorageFailed', 'an I/O error')])(
    'in a message from a peer: %s',
    async (thrown) => {
      const run = runCatching((leader, follower) => {
        const { step } = leader.range.driver
        leader.range.driver.step = throwing(thrown)
        try {
          leader.store.handleFrame([message(leader, follower)])
        } finally {
          leader.range.driver.step = step
        }
      })
      await expect(run).rejects.toBe(thrown)
    },
  )

  plainTest.each<[string, (leader: StoreNode, follower: StoreNode) => unknown]>([
    ['a restart of a peer', ({ store }, { id }) => store.peerUp(id)],
    ['a lost connection', ({ store }, { id }) => store.peerDown(id)],
    ['a transfer', ({ range }, { id }) => range.admin.transferLeader(id)],
    ['a hand-over', ({ range }) => range.admin.handOver()],
    [
      'a membership change',
      (leader, follower) => leader.range.admin.changeReplicas({ voters: ids([leader, follower]), learners: [] }),
    ],
    ['a recovery', ({ store, range }) => store.recover(range.id)],
  ])('in %s', async (_, call) => {
    const run = runCatching((leader, follower) => {
      const { clock } = leader.machine.process!
      const { monotonicMs } = clock
      // Every change of a replica reads the clock.
      clock.monotonicMs = () => ((clock.monotonicMs = monotonicMs), throwing(bug)())
      return call(leader, follower)
    })
    await expect(run).rejects.toBe(bug)
  })
})

test('a replica that is removed while it installs a snapshot does not read its former log', async () => {
  const c = await startStores(3, {
    compaction: { logBytesSoft: 1_024, logEntriesSoft: 5, patienceMs: 0 },
    storage: { flushAgeMs: 5 },
  })
  const late = c.follower(await c.leader())
  await late.stop()
  for (let i = 0; i < 40; i++) await put(c, `k${i}`, 'v')
  await sleep(1_000)
  await late.start()
  late.disk.slow(50)
  const { id } = late.range
  await until('the log is ahead of the applied state', () => late.storage.log.snapshot(id).index > late.range.applied)
  expect(late.range.admin.commitReshapes().areApplying).toBe(true)
  expect(late.range.driver.merge.frozenFor).toBeNull()
})
