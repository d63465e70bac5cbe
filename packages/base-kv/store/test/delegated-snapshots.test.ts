/** Snapshots that a replica other than the leader sends. */
import { describe, expect } from '@jest/globals'
import { KvError, rangeIdFromBytes } from '@base-kv/base'
import { MessageType } from '@base-kv/raft'
import {
  bytes,
  changeReplicas,
  converged,
  eagerCompaction,
  fill,
  ids,
  lead,
  mergeAt,
  put,
  sleep,
  splitAt,
  type StoreNode,
  test,
} from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { CHUNKS, CHUNK_BYTES, MIB, type Setup, start } from './delegating-stores.ts'

describe('the source', () => {
  test.each<[string, Setup, string]>([
    ['the least busy replica', { cpu: { a: 0.9, b: 0.6, c: 0.3 } }, 'c>d'],
    ['the other follower, if that is less busy', { cpu: { a: 0.9, b: 0.3, c: 0.6 } }, 'b>d'],
    ['the leader, if its followers are busier', { cpu: { a: 0.2, b: 0.9, c: 0.9 } }, 'a>d'],
    ['in the zone of the receiver, however busy', { cpu: { c: 0.9 }, zones: { c: 'two', d: 'two' } }, 'c>d'],
    ['a busy leader, if only it is in that zone', { cpu: { a: 0.9 }, zones: { a: 'two', d: 'two' } }, 'a>d'],
    ['the least busy replica in that zone', { cpu: { b: 0.9, c: 0.1 }, zones: { c: 'two' } }, 'a>d'],
    ['a follower there that is about as busy as the leader', { cpu: { b: 0.6, c: 0.1 }, zones: { c: 'two' } }, 'b>d'],
    ['the least busy replica, if none is in that zone', { cpu: { c: 0.1 }, zones: { d: 'two' } }, 'c>d'],
    ['not a drained node in that zone', { leaving: { c: 'pauses' }, zones: { c: 'two', d: 'two' } }, 'b>d'],
    ['not a drained node', { cpu: { a: 0.9, c: 0.1 }, leaving: { c: 'pauses' } }, 'b>d'],
    ['not a node with a slow link to the receiver', { cpu: { a: 0.9, c: 0.1 }, slowLinks: { c: 'd' } }, 'b>d'],
    ['not a node to which the receiver has a slow link', { cpu: { a: 0.9, c: 0.1 }, slowLinks: { d: 'c' } }, 'b>d'],
    ['a node whose slow link leads elsewhere', { cpu: { a: 0.9, c: 0.1 }, slowLinks: { c: 'e' } }, 'c>d'],
    ['a decommissioned node', { cpu: { a: 0.9, c: 0.1 }, leaving: { c: 'forGood' } }, 'c>d'],
  ])('is %s', async (_what, setup, expected) => {
    const { copies, moveTo } = await start(setup)
    await moveTo('abd')
    expect(copies).toEqual([expected])
  })

  test('is not a follower that applies its log late', async () => {
    const { copies, moveTo } = await start({ cpu: { a: 0.9, b: 0.6, c: 0.1 }, applyingLate: 'c' })
    await moveTo('abd')
    expect(copies).toEqual(['b>d'])
  })

  test('is the leader while the replicas differ', async () => {
    const { c, copies, moveTo, nodes } = await start({ cpu: { a: 0.9, c: 0.1 }, options: { mayDiverge: true } })
    const [leader, damaged] = nodes('ac') as [StoreNode, StoreNode]
    await changeReplicas(c, nodes('ac'))
    const data = damaged.storage.data.range(damaged.range.id)
    data.delete('user', bytes('large-1'))
    data.setApplied(data.record.applied)
    await leader.run(async () => leader.range.driver.check.begin())
    await until('the check has found the difference', () => leader.range.replicasDiffer)
    await moveTo('aef')
    expect(copies.toSorted()).toEqual(['a>e', 'a>f'])
  })

  test('knows at once that the receiver was added, although it gets no further entry', async () => {
    const raft = { heartbeatIntervalMs: 1_000, electionTimeoutMs: 5_000 }
    const { c, copies, moveTo } = await start({ cpu: { a: 0.9, b: 0.3 }, options: { raft, compaction: {} } })
    const pulls = c.pulls
    for (const voters of ['abd', 'abe', 'abf', 'abc']) await moveTo(voters)
    expect([copies, c.pulls - pulls]).toEqual([['b>d', 'b>e', 'b>f', 'b>c'], 4])
  })

  test('is not a follower that lags', async () => {
    const { c, copies, moveTo } = await start({ cpu: { a: 0.9, b: 0.6, c: 0.1 } })
    c.filter = ({ to, message }) => to.name !== 'c' || message.type !== MessageType.append
    await put(c, 'missed', 'v')
    await sleep(5_000)
    await moveTo('abd')
    expect(copies).toEqual(['b>d'])
  })

  test('sends no state from before the entry that added the receiver', async () => {
    const { c, copies, moveTo } = await start({ cpu: { a: 0.9, b: 0.6, c: 0.1 }, options: { compaction: {} } })
    c.filter = ({ to, message }) => to.name !== 'c' || message.type !== MessageType.append
    await moveTo('abd')
    expect(copies).not.toContain('c>d')
  })

  test("sends no state from before the leader's term", async () => {
    const { c, copies, nodes } = await start({
      cpu: { a: 0.1, b: 0.9 },
      options: { compaction: eagerCompaction.compaction },
    })
    const [source, leader, late] = nodes('abc') as [StoreNode, StoreNode, StoreNode]
    const { id } = late.range
    c.filter = ({ to }) => to !== late
    await until('the log is compacted', async () => {
      await fill(c, 20, 'missed')
      return leader.range.describe().snapshotIndex > late.storage.log.lastIndex(id)
    })
    await converged(c, [source, leader])
    const earlierTermEnd = leader.range.describe().lastIndex
    // The source appends the first entry of the new term, but does not learn that it is committed.
    const hasAppended = () => source.storage.log.lastIndex(id) > earlierTermEnd
    c.filter = ({ to }) => (to === source ? !hasAppended() : to !== late || hasAppended())
    await lead(c, '', leader)
    await until('a copy has begun', () => copies.length > 0)
    expect([source.range.applied, copies]).toEqual([earlierTermEnd, ['b>c']])
  })
})

describe('a move to three new stores', () => {
  test('takes one copy from a follower, and the others from the new replica', async () => {
    const { c, copies, script, moveTo, nodes } = await start({ cpu: { a: 0.9, b: 0.6, c: 0.3, d: 1 } })
    script.onChunk = () => sleep(200)
    await moveTo('def')
    expect([copies[0], ...copies.slice(1).toSorted()]).toEqual(['c>d', 'd>e', 'd>f'])
    await converged(c, nodes('def'))
    for (const node of nodes('ef'))
      expect(node.storage.data.range(node.range.id).provenance).toEqual(expect.arrayContaining(ids(nodes('cd'))))
  })

  test('does not wait until the first new replica applies its log promptly', async () => {
    const { copies, moveTo } = await start({ cpu: { a: 0.9, b: 0.6, c: 0.3 }, applyingLate: 'd' })
    await moveTo('def')
    expect(copies.toSorted()).toEqual(['c>d', 'd>e', 'd>f'])
  })

  test('is urgent at every sender while a voter is down', async () => {
    const { copies, script, moveTo, nodes } = await start({ cpu: { a: 0.9 } })
    await nodes('c')[0]!.stop()
    await sleep(1_000)
    const urgent: boolean[] = []
    script.onChunk = ({ chunk, count }) => (count === CHUNKS && urgent.push(chunk.urgent), sleep(200))
    await moveTo('def')
    expect(copies.toSorted()).toEqual(['b>d', 'd>e', 'd>f'])
    expect(urgent).toEqual([true, true, true])
  })
})

describe('while a follower sends', () => {
  const setup = { cpu: { a: 0.9, b: 0.6, c: 0.3 } }

  test('the leader keeps its log, and compacts it afterwards', async () => {
    const { c, copies, script, moveTo, nodes } = await start(setup)
    script.onChunk = async ({ count }) =>
      void (count < CHUNKS && (await fill(c, 40, `during${count}`), await sleep(300)))
    await moveTo('abd')
    expect(copies).toEqual(['c>d'])
    const { range } = nodes('a')[0]!
    const { lastIndex } = range.describe()
    await until(
      'the log is compacted',
      async () => (await put(c, 'more', 'v'), range.describe().snapshotIndex > lastIndex),
    )
  })

  test('a change of leader does not restart the copy', async () => {
    const { c, copies, script, nodes } = await start(setup)
    script.onChunk = async ({ count }) => {
      if (count === 3) await lead(c, '', nodes('b')[0]!)
      if (count < CHUNKS) await fill(c, 40, `during${count}`)
      await sleep(300)
    }
    await changeReplicas(c, nodes('abd'))
    expect(copies).toEqual(['c>d'])
  })

  test('the change waits for a copy that takes longer than its time limit', async () => {
    const options = { raft: { heartbeatIntervalMs: 2_000, electionTimeoutMs: 10_000 } }
    const { c, copies, script, moveTo } = await start({ ...setup, options })
    for (let i = CHUNKS; i < 40; i++) await put(c, `large-${i}`, `${i}`.padEnd(CHUNK_BYTES, 'x'))
    script.onChunk = ({ count }) => sleep(count > 2 ? 22_000 : 0)
    await moveTo('abd')
    expect(copies).toEqual(['c>d'])
  })

  test('the copy becomes urgent when a voter dies', async () => {
    const { script, moveTo, nodes } = await start(setup)
    const urgent: boolean[] = []
    script.onChunk = async ({ chunk, count }) => {
      if (count === 2 || count === CHUNKS) urgent.push(chunk.urgent)
      if (count === 2) await nodes('b')[0]!.stop()
      await sleep(300)
    }
    await moveTo('acd')
    expect(urgent).toEqual([false, true])
  })

  test('a broken connection resumes at the same follower, although another is less busy by then', async () => {
    const cpu = { ...setup.cpu }
    const { copies, script, moveTo } = await start({ cpu })
    script.onChunk = async ({ count }) => {
      if (count < 6 || copies.length > 1) return
      cpu.c = 1
      await sleep(2_000)
      throw new KvError('Unreachable', 'the connection broke')
    }
    await moveTo('abd')
    expect(copies).toEqual(['c>d', 'c>d+'])
  })

  test.each(['split', 'merge'])('the range can %s', async (change) => {
    const { c, copies, script, nodes } = await start({ ...setup, options: { compaction: eagerCompaction.compaction } })
    const [late] = nodes('b')
    if (change === 'merge') await splitAt(c, 'z')
    await converged(c, nodes('abc'))
    const { id } = late!.rangeAt('a')
    c.filter = ({ to, message }) => to !== late || message.range.length === 0 || rangeIdFromBytes(message.range) !== id
    await until('the log is compacted', async () => {
      await fill(c, 20, 'missed')
      return (await c.leaderOf('')).range.describe().snapshotIndex > late!.storage.log.lastIndex(id)
    })
    const changed = Promise.withResolvers<unknown>()
    script.onChunk = async ({ count }) => {
      if (count === 3 && copies.length === 1)
        changed.resolve(change === 'merge' ? mergeAt(c, 'z') : splitAt(c, 'large-5'))
      await sleep(300)
    }
    c.filter = () => true
    await changed.promise
    expect([copies[0], late!.range.driver.snapshots.isPulling]).toEqual(['c>b', true])
    await converged(c, nodes('abc'))
  })

  test('a follower that dies is replaced by another source', async () => {
    const { c, copies, script, moveTo, nodes } = await start(setup)
    script.onChunk = async ({ from, count }) => void (from.name === 'c' && count === 6 && (await from.stop()))
    await moveTo('abd')
    expect(copies).toEqual(['c>d', expect.stringMatching(/^[ab]>d$/)])
    await converged(c, nodes('abd'))
  })

  test.each(['breaks', 'hangs'])('the leader sends the copy if the link %s after each header', async (how) => {
    const { copies, script, moveTo } = await start(setup)
    script.onChunk = async ({ from, count }) => {
      if (from.name !== 'c' || count < (copies.length > 1 ? 2 : 6)) return
      if (how === 'breaks') throw new KvError('Unreachable', 'the connection broke')
      await sleep(100_000)
    }
    await moveTo('abd')
    expect(copies.at(-1)).toBe('a>d')
  })

  test.each([
    ['cannot be reached', 1],
    ['sends a corrupt chunk each time', 4],
  ])('the leader sends the copy if the follower %s', async (_what, failsAt) => {
    const { copies, script, moveTo } = await start(setup)
    script.onChunk = ({ from, chunk, count }) => {
      if (from.name !== 'c') return
      if (count === 1 && failsAt === 1) throw new KvError('Unreachable', 'the connection failed')
      if (count >= failsAt || (count > 1 && copies.length > 1)) Object.assign(chunk, { crc: chunk.crc ^ 1 })
    }
    await moveTo('abd')
    expect(copies.at(-1)).toBe('a>d')
    expect(copies.length).toBeLessThan(15)
  })
})

test('the copy of a small range is urgent before the log after it would be dropped', async () => {
  const { c, script, moveTo, nodes } = await start({ cpu: { a: 0.9 } })
  for (const node of nodes('abc')) await node.run(() => node.store.measure(10_000))
  const urgent: boolean[] = []
  script.onChunk = async ({ chunk, count }) => {
    if (count === 2 || count === CHUNKS) urgent.push(chunk.urgent)
    for (let i = 0; count === 2 && i < 20; i++) await put(c, 'overwritten', `${i}`.padEnd(MIB, 'x'))
    await sleep(1_000)
  }
  await moveTo('abd')
  expect(urgent).toEqual([false, true])
})
