import { describe, expect } from '@jest/globals'
import { parseRangeId, type RangeId, rangeId } from '@base-kv/base'
import type { RangeVersion } from '@base-kv/landscape'
import {
  converged,
  ids,
  KeyLoad,
  lead,
  mergeAt,
  put,
  splitAt,
  startKeys,
  startStores,
  type StoreCluster,
  test,
} from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { letters, putLetters } from './reshaping.ts'

/** Waits until no store has the range, in memory or on disk. */
const isGone = (c: StoreCluster, id: RangeId) =>
  until('nothing of the absorbed range is left', () =>
    c.running.every(
      ({ store, storage }) =>
        store.range(id) === undefined && !storage.data.has(id) && storage.log.tombstone(id) !== undefined,
    ),
  )

/** One key in each range that the tests create. */
const LOADED = 'adhmquy'.split('')

describe('a merge', () => {
  test('produces one range with the keys of both, which serves at once', async () => {
    const c = await startStores(3)
    await putLetters(c)
    const right = await splitAt(c, 'm')
    await put(c, 'a', '2')
    await put(c, 'z', '2')
    const left = (await c.leaderOf('a')).range.id
    expect(await mergeAt(c, 'm')).toEqual({ high: 2, low: 0 })
    await put(c, 'b', '3')
    await put(c, 'y', '3')
    const values: Record<string, number> = { a: 2, z: 2, b: 3, y: 3 }
    expect(await converged(c)).toEqual(letters.map((key) => `${key}=${values[key] ?? 1}`))
    for (const node of c.nodes) {
      expect(startKeys(node)).toEqual([''])
      expect(node.rangeAt('z')).toMatchObject({ id: left, ver: { high: 2, low: 0 } })
    }
    await isGone(c, right)
  })

  test('works on a single store', async () => {
    const c = await startStores(1)
    await put(c, 'a', '1')
    await put(c, 'z', '1')
    const right = await splitAt(c, 'm')
    await mergeAt(c, 'm')
    await put(c, 'z', '2')
    expect(await converged(c)).toEqual(['a=1', 'z=2'])
    await isGone(c, right)
  })

  test('works if different stores lead the ranges', async () => {
    const c = await startStores(3)
    await putLetters(c)
    await splitAt(c, 'm')
    const left = await c.leaderOf('a')
    await lead(c, 'm', c.others(left.node)[0]!)
    await mergeAt(c, 'm')
    expect((await c.leaderOf('m')).range.id).toBe(left.range.id)
    expect(await converged(c)).toEqual(letters.map((key) => `${key}=1`))
  })

  test('wakes hibernating ranges', async () => {
    const c = await startStores(3)
    await putLetters(c)
    await splitAt(c, 'm')
    await until('both hibernate', () => c.nodes.every(({ store }) => store.awakeCount === 0))
    await mergeAt(c, 'm')
    expect(await converged(c)).toEqual(letters.map((key) => `${key}=1`))
    await until('the merged range hibernates', () => c.nodes.every(({ store }) => store.awakeCount === 0))
  })

  test('survives a crash of all stores, and the range can be split and merged again', async () => {
    const c = await startStores(3)
    await putLetters(c)
    for (const key of ['m', 't']) await splitAt(c, key)
    await mergeAt(c, 't')
    for (const node of c.nodes) node.crash()
    for (const node of c.nodes) await node.start()
    await splitAt(c, 'p')
    await mergeAt(c, 'm')
    await mergeAt(c, 'p')
    expect(await converged(c)).toEqual(letters.map((key) => `${key}=1`))
    expect(startKeys(c.nodes[0]!)).toEqual([''])
  })
})

describe('a merge is refused', () => {
  test('for non-adjacent ranges, another epoch, the range itself, an old version or a follower', async () => {
    const c = await startStores(3)
    for (const key of ['g', 'm', 't']) await splitAt(c, key)
    const [a, g, m] = await Promise.all(['a', 'g', 'm'].map((key) => c.leaderOf(key)))
    const before = c.nodes.map((node) => node.store.describe().ranges.map(({ id, ver, state }) => [id, ver, state]))
    const store = (one: typeof a) => one!.node.store
    const other = rangeId((parseRangeId(g!.range.id)?.epoch ?? 0n) + 1n, 1n)
    const cases: [left: typeof a, right: RangeId, ver: RangeVersion | undefined, code: string][] = [
      [a, m!.range.id, undefined, 'BadRequest'],
      [g, a!.range.id, undefined, 'BadRequest'],
      [a, a!.range.id, undefined, 'BadRequest'],
      [a, other, undefined, 'BadRequest'],
      [a, rangeId(parseRangeId(g!.range.id)?.epoch ?? 0n, 1n), undefined, 'TryLater'],
      [a, g!.range.id, { high: 0, low: 7 }, 'BadVersion'],
    ]
    for (const [left, right, ver, code] of cases) {
      await expect(store(left).merge(left!.range, right, ver)).rejects.toMatchObject({ code })
    }
    const follower = c.others(a!.node)[0]!
    const replica = follower.rangeAt('a')!
    await expect(follower.store.merge(replica, g!.range.id)).rejects.toMatchObject({ code: 'TryLater' })
    expect(c.nodes.map((node) => node.store.describe().ranges.map(({ id, ver, state }) => [id, ver, state]))).toEqual(
      before,
    )
  })

  test('while the members of either range change or differ', async () => {
    const c = await startStores(3)
    await splitAt(c, 'm')
    const { node, range: left } = await c.leaderOf('a')
    const { range: right } = await c.leaderOf('z')
    const learner = await c.addKnown()
    let held = true
    c.filter = ({ to }) => !(held && to === learner)
    const voters = ids(c.nodes)
    for (const range of [left, right]) {
      const changed = range.admin.changeReplicas({ voters, learners: [] })
      changed.catch(() => {})
      await until('the learner is in', () => range.members.length === 4)
      await expect(node.store.merge(left, right.id)).rejects.toMatchObject({ code: 'TryLater' })
      held = false
      await changed
      held = range === left
      if (range === left) await expect(node.store.merge(left, right.id)).rejects.toMatchObject({ code: 'TryLater' })
    }
    await mergeAt(c, 'm')
    await until('the new member has merged too', () => startKeys(learner).length === 1)
  })
})

describe('under load', () => {
  test('splits and merges keep reads and writes linearizable', async () => {
    const c = await startStores(3)
    const load = new KeyLoad(c, LOADED)
    for (const key of ['m', 't', 'g', 'm', 'g', 'c']) {
      const before = load.writes
      await splitAt(c, key)
      await until('the load progresses', () => load.writes > before + 15)
      await mergeAt(c, key)
      await until('the load progresses', () => load.writes > before + 30)
    }
    await load.stop()
    expect(load.unknown).toBe(0)
    expect(startKeys(c.nodes[0]!)).toEqual([''])
    await converged(c)
  })
})
