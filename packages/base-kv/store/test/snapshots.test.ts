import { randomUUID } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import { describe, expect } from '@jest/globals'
import {
  type Boundary,
  KvError,
  logIndex,
  parseRangeId,
  type RangeId,
  rangeId,
  replicaId,
  storeId,
  term,
} from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { initialConfig } from '@base-kv/raft'
import { encodeState, firstState } from '@base-kv/range'
import {
  compactPast,
  converged,
  eagerCompaction,
  entriesOf,
  fill,
  getAt,
  put,
  sleep,
  startStores,
  type StoreCluster,
  type StoreClusterOptions,
  type StoreNode,
  test,
} from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { defaultSnapshotPace } from '../src/snapshot/snapshot-pace.ts'

function atSixthChunk(c: StoreCluster, run: () => void): void {
  let chunks = 0
  c.onChunk = () => void (++chunks === 6 && run())
}

describe('snapshots', () => {
  test('a follower behind the compacted log catches up while writes continue', async () => {
    const c = await startStores(3, eagerCompaction)
    await converged(c)
    const late = c.follower(await c.leader())
    await late.stop()
    await fill(c, 100, 'a')
    await compactPast(c, late)
    await late.start()
    let writing = true
    const writes = (async () => {
      for (let i = 0; writing; i++) await put(c, `during-${i}`, 'v')
    })()
    await until('a snapshot', () => installs(late).some((index) => index > 1))
    writing = false
    await writes
    await converged(c)
  })

  test('all replicas keep the log for a stopped follower, so it needs no snapshot from a new leader', async () => {
    const c = await startStores(3, {
      ...eagerCompaction,
      compaction: { ...eagerCompaction.compaction, patienceMs: 60_000 },
    })
    const leader = await c.leader()
    const away = c.follower(leader)
    const next = c.others(leader, away)[0]!
    await away.stop()
    await fill(c, 400, 'missed')
    await converged(c)
    leader.range.admin.transferLeader(next.id)
    await until('the other one leads', () => next.range.isLeader)
    await fill(c, 40, 'more')
    const pulls = c.pulls
    await away.start()
    await converged(c)
    expect(c.pulls).toBe(pulls)
  })

  test('an interrupted pull keeps the old state, and resumes after the durable part', async () => {
    const c = await startStores(3, withGrace)
    await put(c, 'old', '1')
    await converged(c)
    const late = await leftBehind(c)
    let chunks = 0
    const broken: number[] = []
    c.onChunk = () => {
      // Late in the first pull, and early in the second.
      if (++chunks !== 9 && chunks !== 12) return
      broken.push(chunks)
      throw new KvError('OutcomeUnknown', 'the stream broke')
    }
    await late.start()
    await until('it breaks', () => broken.length > 0)
    expect(await getAt(late, 'old', 'stale')).toBe('1')
    expect(await getAt(late, 'large-0', 'stale')).toBeUndefined()
    await converged(c)
    expect(broken).toEqual([9, 12])
    expect(resumes(late).slice(-3)).toEqual([false, true, true])
    // Each resumed pull repeats the header and the lost chunk. The first header and the last chunk have no pairs.
    const whole = chunks - 2 - 2 - 2
    expect(await chunksOfAll(c)).toBe(whole)
    expect((await c.leader()).range.driver.snapshots.outgoing.count).toBe(0)
  })

  test('a pull resumes from the same view after a partition, despite new writes', async () => {
    const c = await startStores(3, withGrace)
    const late = await leftBehind(c)
    const leader = await c.leader()
    atSixthChunk(c, () => c.partition(leader, late))
    await late.start()
    await until('the pull fails', () => late.logged('could not pull a snapshot'))
    const { applied } = leader.range.describe()
    await fill(c, 40, 'meanwhile')
    c.heal()
    await converged(c)
    expect(resumes(late)).toContain(true)
    expect(installs(late).find((index) => index > 1)).toBeLessThanOrEqual(applied)
  })

  test('a receiver keeps to its own rate limit', async () => {
    const c = await startStores(3, withGrace)
    const late = await leftBehind(c)
    const bytesPerSecondMax = 8 * 1024 * 1024
    late.options = { snapshotPace: { ...defaultSnapshotPace, bytesPerSecondMax } }
    const sinceMs = performance.now()
    await late.start()
    await until('a snapshot', () => installs(late).some((index) => index > 1))
    // The limit has been applied to all chunks but the last.
    expect(performance.now() - sinceMs).toBeGreaterThan((1_000 * 13 * 260 * 1024) / bytesPerSecondMax)
    await converged(c)
  })

  test('a corrupt chunk is refused and fetched again', async () => {
    const c = await startStores(3, withGrace)
    const late = await leftBehind(c)
    let chunks = 0
    c.onChunk = ({ chunk }) => {
      if (++chunks === 5) chunk.pairs = flipped(chunk.pairs)
    }
    await late.start()
    await converged(c)
    expect(late.lines.find(({ message }) => message === 'could not pull a snapshot')?.fields.error).toContain(
      'checksum',
    )
    expect(resumes(late).slice(-2)).toEqual([false, true])
  })

  test('after the sender crashes, the pull restarts from the next leader', async () => {
    const c = await startStores(3, withGrace)
    const late = await leftBehind(c)
    const leader = await c.leader()
    c.onChunk = ({ from, count }) => {
      if (from === leader && count === 5) leader.crash()
    }
    await late.start()
    await leader.ended()
    await until('a snapshot', () => installs(late).some((index) => index > 1))
    await converged(c)
    expect(resumes(late).at(-1)).toBe(false)
  })

  test('the view of an interrupted transfer is released when the receiver has restarted and caught up', async () => {
    const c = await startStores(3, withGrace)
    const late = await leftBehind(c)
    const sender = await c.leader()
    // The short grace period has let the log be compacted; it must not also expire the view.
    Object.assign(sender.store.options.range.compaction, { patienceMs: 600_000 })
    atSixthChunk(c, () => c.isolate(late))
    await late.start()
    await until('the view is idle', () => sender.range.driver.snapshots.outgoing.idleSinceMs !== null)
    await late.stop()
    c.heal()
    await late.start()
    await converged(c)
    await until('the view is released', () => sender.range.driver.snapshots.outgoing.count === 0)
    expect(sender.range.driver.snapshots.outgoing.oldestIndex).toBeNull()
  })

  test('a pull restarts if its view has been released', async () => {
    const c = await startStores(3, withGrace)
    const late = await leftBehind(c)
    const leader = await c.leader()
    atSixthChunk(c, () => c.partition(leader, late))
    await late.start()
    await until(
      'it idles',
      () => late.logged('could not pull a snapshot') && leader.range.driver.snapshots.outgoing.idleSinceMs !== null,
    )
    const { applied } = leader.range.describe()
    await fill(c, 40, 'meanwhile')
    leader.range.driver.snapshots.outgoing.dropIdle()
    c.heal()
    await converged(c)
    expect(resumes(late)).toContain(true)
    // It asked to resume, and received a new snapshot.
    expect(installs(late).find((index) => index > 1)).toBeGreaterThan(applied)
  })

  test('a snapshot atomically replaces older replicas inside its boundary, and keeps newer ones', async () => {
    // The planted replicas overlap the real range.
    const c = await startStores(3, { ...withGrace, mayDiverge: true })
    await put(c, 'k', 'v')
    await converged(c)
    const leader = await c.leader()
    const late = c.follower(leader)
    const { id } = leader.range
    // Leftovers of ranges that were split off and merged again while this store was down.
    const older = rangeId(parseRangeId(id)!.epoch, 77n)
    const newer = rangeId(parseRangeId(id)!.epoch, 78n)
    await plantReplica(late, older, { boundary: { start: Buffer.from('b'), end: Buffer.from('d') }, high: 0 })
    await plantReplica(late, newer, { boundary: { start: Buffer.from('e'), end: Buffer.from('f') }, high: 9 })
    await late.stop()
    await leader.range.admin.split(Buffer.from('x'))
    await leaveBehind(c, late)
    await late.start()
    expect(late.store.range(older)).toBeDefined()
    await until('a snapshot replaces it', () => late.logged('a snapshot replaces older ranges'))
    await until('it has caught up', () => late.store.range(id)!.applied === leader.range.describe().lastIndex)
    expect(isDeepStrictEqual(await entriesOf(late, id), await entriesOf(leader, id))).toBe(true)
    expect([late.store.range(older), late.storage.data.has(older), late.storage.log.tombstone(older)]).toEqual([
      undefined,
      false,
      1,
    ])
    expect(late.store.range(newer)?.boundary?.start).toEqual(Buffer.from('e'))
    expect(late.store.rangeOf(Buffer.from('c'))).toBe(late.store.range(id))
    await late.stop()
    await late.start()
    expect(late.store.range(older)).toBeUndefined()
    expect(late.store.range(newer)).toBeDefined()
  })

  test('a stalled sender blocks neither a stop nor a restart', async () => {
    const c = await startStores(3, eagerCompaction)
    await converged(c)
    const late = c.follower(await c.leader())
    await late.stop()
    await fill(c, 100, 'a')
    await compactPast(c, late)
    let silent = true
    let asked = false
    c.onChunk = () => {
      asked = true
      return silent ? new Promise(() => {}) : undefined
    }
    await late.start()
    await until('it pulls', () => asked)
    await late.stop()
    silent = false
    await late.start()
    await converged(c)
  })

  test('an abandoned pull releases its read view and lets the log be compacted', async () => {
    const c = await startStores(1, eagerCompaction)
    const [node] = c.nodes as [StoreNode]
    await fill(c, 40, 'a')
    const { range } = node
    const stream = range.driver.snapshots.send({ indexMin: range.describe().applied, resume: null })
    // A stream holds nothing before its first read.
    expect(range.driver.snapshots.outgoing.count).toBe(0)
    await stream.next()
    expect(range.driver.snapshots.outgoing.count).toBe(1)
    const held = range.describe().applied
    await fill(c, 100, 'b')
    expect(range.describe().snapshotIndex).toBeLessThanOrEqual(held)
    await stream.return(undefined)
    await until('the view is released', () => range.driver.snapshots.outgoing.count === 0)
    await until('the log is compacted', () => range.describe().snapshotIndex > held)

    // A stream that the sender aborts must not look complete.
    const aborted = range.driver.snapshots.send({ indexMin: range.describe().applied, resume: null })
    await aborted.next()
    const stopped = node.stop()
    await expect(
      (async () => {
        for await (const part of aborted) void part
      })(),
    ).rejects.toMatchObject({ code: 'TryLater' })
    await stopped
  })

  test('read views are limited; an idle one is evicted, an active one is not', async () => {
    const c = await startStores(1, withGrace)
    const [node] = c.nodes as [StoreNode]
    await put(c, 'k', 'v')
    const { range } = node
    const request = v1.PullSnapshotRequest.decode(
      v1.PullSnapshotRequest.encode({ replica: range.self.replica, indexMin: 1 }).finish(),
    )
    const pull = () => node.store.sendSnapshot(request, range.id)[Symbol.asyncIterator]()
    const streams = [pull(), pull(), pull(), pull()]
    for (const stream of streams) await stream.next()
    expect(pull).toThrow('already')
    await streams[0]!.return?.()
    expect(range.driver.snapshots.outgoing.count).toBe(4)
    const fifth = pull()
    await fifth.next()
    expect([range.driver.snapshots.outgoing.count, range.driver.snapshots.outgoing.idleSinceMs]).toEqual([4, null])
    for (const stream of [...streams, fifth]) await stream.return?.()
  })
})

/** The log and idle views are kept for a lagging follower during a short grace period. */
const withGrace: StoreClusterOptions = {
  leaderSendsSnapshots: true,
  ...eagerCompaction,
  compaction: { ...eagerCompaction.compaction, patienceMs: 1_500 },
}

/** A follower that was stopped, and now needs a snapshot of several chunks. */
async function leftBehind(c: StoreCluster): Promise<StoreNode> {
  await converged(c)
  const late = c.follower(await c.leader())
  await late.stop()
  await leaveBehind(c, late)
  return late
}

async function leaveBehind(c: StoreCluster, late: StoreNode): Promise<void> {
  // One chunk each.
  for (let i = 0; i < 14; i++) await put(c, `large-${i}`, 'x'.repeat(260 * 1024))
  // The leader keeps the log for a stopped follower until the grace period ends.
  await sleep(withGrace.compaction!.patienceMs!)
  await compactPast(c, late)
}

/** Whether each pull asked to resume. */
const resumes = (node: StoreNode) =>
  node.lines.filter(({ message }) => message === 'pulling a snapshot').map(({ fields }) => fields.resumes)

/** Writes a replica of a group that exists nowhere else. The store finds it at its next start. */
async function plantReplica(
  node: StoreNode,
  id: RangeId,
  { boundary, high }: { readonly boundary: Boundary; readonly high: number },
): Promise<void> {
  const config = initialConfig([node.id, storeId(randomUUID()), storeId(randomUUID())])
  const at = { index: logIndex(1), term: term(1) }
  await node.storage.createReplica(id, {
    replica: replicaId(1),
    hardState: { term: term(1), vote: null, commit: logIndex(1) },
    snapshot: { ...at, config },
    data: {
      boundary,
      applied: at,
      state: encodeState({ ...firstState(config), boundary, ver: { high, low: 0 }, confirmed: true }),
    },
  })
}

/** The indexes of the snapshots that it has installed; 1 is the initial one. */
const installs = (node: StoreNode) =>
  node.lines.filter(({ message }) => message === 'installed a snapshot').map(({ fields }) => Number(fields.index))

function flipped(bytes: Uint8Array): Uint8Array {
  const copy = Uint8Array.from(bytes)
  copy[copy.length >> 1]! ^= 1
  return copy
}

/** The number of data chunks in a complete snapshot of the leader. */
async function chunksOfAll(c: StoreCluster): Promise<number> {
  const { range } = await c.leader()
  let chunks = 0
  for await (const part of range.driver.snapshots.send({ indexMin: range.describe().applied, resume: null })) {
    if ('pairs' in part) chunks++
  }
  return chunks
}
