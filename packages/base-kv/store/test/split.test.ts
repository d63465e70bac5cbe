import { describe, expect } from '@jest/globals'
import { rangeIdFromBytes } from '@base-kv/base'
import { KvCoprocessor } from '@base-kv/kv-store'
import { MessageType } from '@base-kv/raft'
import {
  bytes,
  converged,
  ids,
  KeyLoad,
  put,
  retry,
  splitAt,
  startKeys,
  startStores,
  type StoreClusterOptions,
  type StoreNode,
  test,
} from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { letters, putLetters, starve } from './reshaping.ts'

/** One key in each range that the tests create. */
const LOADED = 'adhmquy'.split('')

describe('a split', () => {
  test('produces two ranges with the same leader, which serve at once', async () => {
    const c = await startStores(3)
    await putLetters(c)
    const left = await c.leaderOf('a')
    const right = await splitAt(c, 'm')
    expect((await c.leaderOf('z')).range.id).toBe(right)
    await put(c, 'z', '2')
    await put(c, 'l', '2')
    expect(await converged(c)).toEqual(letters.map((key) => `${key}=${key === 'z' || key === 'l' ? 2 : 1}`))
    expect((await c.leaderOf('z')).node).toBe(left.node)
    for (const node of c.nodes) {
      expect(startKeys(node)).toEqual(['', 'm'])
      expect([node.rangeAt('a')!.ver, node.rangeAt('z')!.ver]).toEqual([
        { high: 1, low: 0 },
        { high: 1, low: 0 },
      ])
    }
  })

  test('survives a crash of all stores', async () => {
    const c = await startStores(3)
    await putLetters(c)
    await splitAt(c, 'm')
    await splitAt(c, 't')
    for (const node of c.nodes) node.crash()
    for (const node of c.nodes) await node.start()
    await put(c, 'm', '2')
    expect(await converged(c)).toEqual(letters.map((key) => `${key}=${key === 'm' ? 2 : 1}`))
  })

  test('works on a single store', async () => {
    const c = await startStores(1)
    await put(c, 'a', '1')
    await put(c, 'z', '1')
    await splitAt(c, 'm')
    await put(c, 'z', '2')
    expect(await converged(c)).toEqual(['a=1', 'z=2'])
  })
})

describe('a split is refused', () => {
  test('at a key that leaves one half empty or is outside the range', async () => {
    const c = await startStores(3)
    await splitAt(c, 'm')
    const { range } = await c.leaderOf('a')
    const right = (await c.leaderOf('m')).range
    const refused = async (which: typeof range, key: Uint8Array, what: RegExp) => {
      await expect(which.admin.split(key)).rejects.toMatchObject({
        code: 'BadRequest',
        message: expect.stringMatching(what),
      })
    }
    await refused(range, bytes(''), /empty/)
    await refused(range, bytes('m'), /outside/)
    await refused(range, bytes('z'), /outside/)
    await refused(right, bytes('m'), /left half would be empty/)
    await refused(right, bytes('a'), /outside/)
    await refused(range, Buffer.alloc(16 * 1024 + 1, 'a'), /limit/)
    expect(startKeys(c.nodes[0]!)).toEqual(['', 'm'])
    expect(range.ver).toEqual({ high: 1, low: 0 })
  })

  test('for an old version, and while another split is in progress', async () => {
    const c = await startStores(3)
    const { range } = await c.leaderOf('a')
    const ver = range.ver
    await expect(range.admin.split(bytes('m'), { high: 0, low: 7 })).rejects.toMatchObject({ code: 'BadVersion' })
    // The first split blocks the second, and then changes the version.
    const [first, second] = await Promise.allSettled([
      range.admin.split(bytes('m'), ver),
      range.admin.split(bytes('c'), ver),
    ])
    expect(first).toMatchObject({ status: 'fulfilled' })
    expect(second).toMatchObject({ reason: { code: 'TryLater' } })
    await expect(range.admin.split(bytes('c'), ver)).rejects.toMatchObject({
      code: 'BadVersion',
      message: expect.stringContaining('1-0'),
    })
    await put(c, 'a', '1')
    expect(await converged(c)).toEqual(['a=1'])
    expect(startKeys(c.nodes[0]!)).toEqual(['', 'm'])
  })

  test('on a follower, and while the members change', async () => {
    const c = await startStores(3)
    const { node, range } = await c.leaderOf('a')
    const follower = c.follower(node).rangeAt('a')!
    await expect(follower.admin.split(bytes('m'))).rejects.toMatchObject({ code: 'TryLater' })
    const learner = await c.addKnown()
    let held = true
    c.filter = ({ to }) => !(held && to === learner)
    const changed = range.admin.changeReplicas({ voters: ids(c.nodes), learners: [] })
    await until('the learner is in', () => range.members.length === 4)
    await expect(range.admin.split(bytes('m'))).rejects.toMatchObject({ code: 'TryLater' })
    held = false
    await changed
    await splitAt(c, 'm')
    expect(await converged(c)).toEqual([])
  })

  test('if the service moves the key onto the boundary', async () => {
    const makeCoprocessor: StoreClusterOptions['makeCoprocessor'] = (node) => {
      const kv = new KvCoprocessor({ valueBytesMax: 1024 }, node.kv)
      // Keys with the same first letter stay together.
      kv.toSplitKey = (key) => key.subarray(0, 1)
      return kv
    }
    const c = await startStores(3, { makeCoprocessor })
    await splitAt(c, 'melon')
    expect(startKeys(c.nodes[0]!)).toEqual(['', 'm'])
    const { range } = await c.leaderOf('z')
    await expect(range.admin.split(bytes('mouse'))).rejects.toMatchObject({ code: 'BadRequest' })
  })
})

describe('under load', () => {
  test('splits keep reads and writes linearizable', async () => {
    const c = await startStores(3)
    const load = new KeyLoad(c, LOADED)
    for (const key of ['m', 't', 'g', 'p', 'c', 'x']) {
      const before = load.writes
      await splitAt(c, key)
      await until('the load progresses', () => load.writes > before + 15)
    }
    await load.stop()
    expect(load.unknown).toBe(0)
    expect(startKeys(c.nodes[0]!)).toEqual(['', 'c', 'g', 'm', 'p', 't', 'x'])
    await converged(c)
  })

  test('while leaders move', async () => {
    const c = await startStores(3)
    const load = new KeyLoad(c, LOADED)
    for (const [i, key] of ['m', 'g', 't', 'd', 'p'].entries()) {
      await splitAt(c, key)
      const moved = letters[(i * 7) % 26]!
      const { node, range } = await c.leaderOf(moved)
      // The next split races with the transfer.
      await retry('the transfer starts', async () => range.admin.transferLeader(c.follower(node).id))
    }
    await load.stop()
    await converged(c)
  })

  test('of two concurrent splits of a range, one succeeds and the other is refused', async () => {
    const c = await startStores(3)
    const load = new KeyLoad(c, LOADED)
    for (const [a, b] of [
      ['m', 'n'],
      ['c', 'e'],
      ['t', 'w'],
    ] as const) {
      const { range } = await c.leaderOf(a)
      const { ver } = range
      const results = await Promise.allSettled([range.admin.split(bytes(a), ver), range.admin.split(bytes(b), ver)])
      expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected'])
    }
    await load.stop()
    await converged(c)
    expect(startKeys(c.nodes[0]!)).toEqual(['', 'c', 'm', 't'])
  })

  test('64 in a row', async () => {
    const c = await startStores(3)
    const name = (i: number) => `key${String(i).padStart(3, '0')}`
    await Promise.all(Array.from({ length: 65 }, (_, i) => put(c, name(i), String(i))))
    const load = new KeyLoad(c, ['key010x', 'key040x'], 30)
    for (let i = 1; i < 65; i++) await splitAt(c, name((i * 29) % 65))
    await load.stop()
    expect((await converged(c)).filter((pair) => !pair.includes('x='))).toEqual(
      Array.from({ length: 65 }, (_, i) => `${name(i)}=${i}`),
    )
    expect(startKeys(c.nodes[0]!)).toHaveLength(65)
  })
})

describe('a lagging store', () => {
  test.each(['log', 'snapshot'])('ends with both halves, by %s', async (way) => {
    const c = await startStores(
      3,
      way === 'log'
        ? {}
        : // A range compacts its flushed entries only while it is active.
          { compaction: { logEntriesSoft: 20, logBytesSoft: 1, patienceMs: 1 }, storage: { flushAgeMs: 5 } },
    )
    const leader = await c.leader()
    const away = c.follower(leader)
    await putLetters(c)
    await converged(c)
    const { lastIndex } = away.range.describe()
    await away.stop()
    await splitAt(c, 'm')
    await splitAt(c, 't')
    await putLetters(c, '2')
    if (way === 'snapshot') {
      await until('the logs are compacted past the splits', async () => {
        await putLetters(c, '2')
        return leader.store
          .describe()
          .ranges.every(({ id, snapshotIndex }) => snapshotIndex > (id === away.range.id ? lastIndex + 2 : 1))
      })
    }
    const pulls = c.pulls
    await away.start()

    expect(await converged(c)).toEqual(letters.map((key) => `${key}=2`))
    expect(startKeys(away)).toEqual(['', 'm', 't'])
    if (way === 'snapshot') expect(c.pulls).toBeGreaterThan(pulls)
  })

  test('keeps a right half that it received by snapshot before it applied the split', async () => {
    const c = await startStores(3)
    await putLetters(c)
    const { node: leader, range: left } = await c.leaderOf('a')
    const late = c.follower(leader)
    const { ver } = left
    c.filter = starve(late, left.id)
    const right = await splitAt(c, 'm')
    await put(c, 'z', '2')
    await until('it has installed a snapshot of the right half', () => late.store.range(right)?.boundary)
    expect(late.rangeAt('z')!.id).toBe(right)
    expect(late.rangeAt('a')!.id).toBe(left.id)
    expect(late.store.range(left.id)!.ver).toEqual(ver)
    await put(c, 'y', '2')
    c.filter = () => true
    expect(await converged(c)).toEqual(letters.map((key) => `${key}=${key === 'z' || key === 'y' ? 2 : 1}`))
  })

  test('abandons a snapshot of the right half when it applies the split', async () => {
    const c = await startStores(3)
    await putLetters(c)
    const { node: leader, range: left } = await c.leaderOf('a')
    const late = c.follower(leader)
    const gate = Promise.withResolvers<void>()
    c.onChunk = ({ to }) => (to === late ? gate.promise : undefined)
    c.filter = starve(late, left.id)
    const right = await splitAt(c, 'm')
    await until('it fetches the right half', () => late.store.range(right)?.driver.snapshots.isPulling)
    c.filter = () => true
    // The stream is still stalled, so the half must come from the split.
    await until('the right half is there', () => late.store.range(right)?.boundary, 1_000)
    expect(late.logged('split')).toBe(true)
    gate.resolve()
    await put(c, 'z', '2')
    expect(await converged(c)).toEqual(letters.map((key) => `${key}=${key === 'z' ? 2 : 1}`))
    await until(
      'the abandoned view is released',
      () => leader.store.range(right)!.driver.snapshots.outgoing.count === 0,
    )
  })

  test('keeps a vote that it cast in the right half before it applied the split', async () => {
    const c = await startStores(3)
    const { node: leader, range: left } = await c.leaderOf('a')
    const [voter, other] = c.others(leader) as [StoreNode, StoreNode]
    // `voter` receives only vote requests, so it gets no snapshot. The election needs its vote.
    let hasVoted = false
    const votes = new Set<number>([MessageType.preVote, MessageType.vote])
    c.filter = ({ from, to, message }) => {
      const isLeft = rangeIdFromBytes(message.range) === left.id
      if (from === voter && !isLeft && message.type === MessageType.voteResponse) hasVoted = true
      if (to === other) return isLeft || hasVoted
      return to !== voter || (!isLeft && votes.has(message.type))
    }
    const right = await splitAt(c, 'm')
    await until('it holds the right half without data', () => voter.store.range(right))
    const uninitialised = voter.store.range(right)!
    await until('it has voted', () => hasVoted)
    expect(uninitialised.boundary).toBeNull()
    const { term } = uninitialised.describe()
    expect(term).toBeGreaterThan(1)
    voter.crash()
    await voter.start()
    expect(voter.store.range(right)!.describe().term).toBeGreaterThanOrEqual(term)
    await other.stop()
    c.filter = () => true
    await put(c, 'z', '1')
    await other.start()
    expect(await converged(c)).toEqual(['z=1'])
    expect(voter.store.range(right)!.describe().term).toBeGreaterThanOrEqual(term)
  })

  test('does not recreate a right half from which it was removed before it applied the split', async () => {
    const c = await startStores(3)
    await putLetters(c)
    const { node: leader, range: left } = await c.leaderOf('a')
    const late = c.follower(leader)
    c.filter = starve(late, left.id)
    const right = await splitAt(c, 'm')
    await until('it has installed a snapshot of the right half', () => late.store.range(right)?.boundary)
    const stay = ids(c.others(late))
    await (await c.leaderOf('z')).range.admin.changeReplicas({ voters: stay, learners: [] })
    await until('it is gone there', () => !late.store.range(right) && late.storage.log.tombstone(right))
    c.filter = () => true
    await until('it applies the split', () => late.store.range(left.id)!.ver.high === 1)
    expect(late.store.range(right)).toBeUndefined()
    expect(startKeys(late)).toEqual([''])
    await put(c, 'z', '2')
    // It can rejoin as a new replica.
    await (await c.leaderOf('z')).range.admin.changeReplicas({ voters: ids(c.nodes), learners: [] })
    expect(await converged(c)).toEqual(letters.map((key) => `${key}=${key === 'z' ? 2 : 1}`))
  })
})

describe('a crash', () => {
  /** Crashes a store at a failed disk write after the split starts. @returns whether it restarted with both halves */
  async function crashAt(who: 'leader' | 'follower', writes: number): Promise<boolean> {
    const c = await startStores(3)
    await putLetters(c)
    const { node: leader, range: left } = await c.leaderOf('a')
    const victim = who === 'leader' ? leader : c.follower(leader)
    victim.disk.failAfter(writes)
    // The response may be lost with the leader.
    left.admin.split(bytes('m')).catch(() => {})
    const load = new KeyLoad(c, ['a', 'z'])
    await victim.ended()
    await victim.start()
    const had = victim.store.describe().ranges.length === 2
    for (const { damage } of victim.store.describe().ranges) expect(damage).toBe('')
    // If the split was never committed, it is done now.
    await splitAt(c, 'm')
    await load.stop()
    const pairs = await converged(c)
    expect(pairs.map((pair) => pair[0])).toEqual(letters)
    expect(
      pairs.filter((pair) => !pair.startsWith('a') && !pair.startsWith('z')).every((pair) => pair.endsWith('=1')),
    ).toBe(true)
    for (const node of c.nodes) node.crash()
    return had
  }

  test.each(['leader', 'follower'] as const)('of the %s at any disk write leaves the split atomic', async (who) => {
    // The crash moves one write later each time, until it falls after the flush of the split.
    const outcomes: boolean[] = []
    while (outcomes.length < 8 || !outcomes.includes(true)) outcomes.push(await crashAt(who, outcomes.length))
    expect(outcomes).toContain(false)
  })
})
