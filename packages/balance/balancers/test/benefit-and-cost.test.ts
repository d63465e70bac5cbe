/** Default splits and merges are made when their benefit covers their cost, and `why` shows both. */
import { describe, expect, test } from '@jest/globals'
import type { RangeId } from '@base-kv/base'
import { CALL_LOAD, constantHistory, loadStatistics, type SplitHint } from '@base-kv/landscape'
import type { View } from '@base-kv/runtime/internal'
import { type BalancerHarness, ModelCluster, modelLoad } from '@base-kv/test-kit'
import { balancer, modelReads } from './default-balancers.ts'

const MIB = 1_048_576
const bytes = (text: string) => new TextEncoder().encode(text)
const splitAt = (key: string) => ({ command: { kind: 'split', key: bytes(key) }, rule: 'benefit' })
const [HALF, THIRD] = [splitAt('000000half'), splitAt('000000a-third')]
const gainsTooLittle = { status: 'ok', rule: 'relief' }

interface Setup {
  readonly stores?: number
  readonly ranges?: number
  /** Of each range. */
  readonly reads?: number
  readonly writes?: number
  readonly mib?: number
  /** The writes in a log entry, which grow with the requests in flight. */
  readonly ioDensity?: number
  /** Of the first stores; the others are idle. */
  readonly cpu?: readonly number[]
  /** The plain gRPC calls per second that each of the first stores receives. */
  readonly calls?: readonly number[]
  /** The read confirmations per second of each leader. */
  readonly checks?: number
}

/** The ranges are on the first three stores, led in rotation. Their load has lasted for hours. */
function cluster({
  stores = 3,
  ranges = 1,
  reads = 0,
  writes = 0,
  mib = 1,
  ioDensity = 128,
  cpu = [],
  calls = [],
  checks = 0,
}: Setup) {
  const model = new ModelCluster(stores)
  model.addRanges(ranges, (i) => [0, 1, 2].map((n) => ((i + n) % 3) + 1).slice(0, stores))
  for (const range of model.ranges) {
    const byCost: SplitHint = {
      ...modelLoad(0, `${range.start || '000000'}half`),
      type: 'cost_split',
      thirdKey: bytes(`${range.start || '000000'}a-third`),
    }
    const hints = [modelReads(reads, 'm'), modelLoad(writes, 'm', { ioDensity })].filter(({ load }) => load.rate)
    const statistics = loadStatistics(constantHistory(reads, writes))
    Object.assign(range, { size: mib * MIB, hints: [...hints, byCost], statistics })
  }
  for (const [at, usage] of cpu.entries()) model.stores.get(at + 1)!.cpu = usage
  for (const [at, rate] of calls.entries()) model.stores.get(at + 1)!.callLoad = CALL_LOAD.grpc * rate
  for (const { leader } of model.ranges) model.stores.get(leader)!.readChecks = checks
  return model
}

function first(evaluator: BalancerHarness<unknown>, model: ModelCluster) {
  const { moves, findings } = evaluator.look(model)
  return moves[0] ?? findings!.get('1_1' as RangeId)!
}

describe('a split', () => {
  const mix = { reads: 2_500, writes: 2_500 }
  const saturated = [1, 0.6, 0.6]
  const thirds = [2_000, 2_000, 2_000]

  test.each<[string, Setup, object]>([
    ['gives each of three nodes a third of the reads', { reads: 5_000 }, THIRD],
    ['does so on a saturated leader too', { reads: 5_000, cpu: saturated }, THIRD],
    ['is not made for writes that every node applies anyway', { writes: 5_000 }, gainsTooLittle],
    ['spreads a mix while the leader has idle time', mix, THIRD],
    ['would cost a saturated leader more than it saves', { ...mix, cpu: saturated }, gainsTooLittle],
    ['needs a node with room', { reads: 5_000, cpu: [1, 0.9, 0.9] }, gainsTooLittle],
    ['hands half of a saturated triple to an idle one', { ...mix, stores: 6, cpu: [1, 1, 1] }, HALF],
    ['does not with few requests in flight', { ...mix, stores: 6, cpu: saturated, ioDensity: 32 }, gainsTooLittle],
    ['hands a third to each of two idle triples', { writes: 5_000, stores: 9, cpu: saturated }, THIRD],
    ['is not made where moving whole ranges does as well', { writes: 5_000, stores: 6, ranges: 6 }, gainsTooLittle],
    ['leaves whole the plain calls that every node receives', { reads: 6_000, calls: thirds }, gainsTooLittle],
    ['does so for a mix too', { reads: 3_000, writes: 3_000, calls: thirds }, gainsTooLittle],
    ['does so if the leader receives them all', { reads: 6_000, calls: [6_000] }, gainsTooLittle],
    ['does so if a follower receives them all', { reads: 6_000, calls: [0, 6_000] }, gainsTooLittle],
    ['spreads the reads of the library beside a few plain calls', { reads: 6_000, calls: [100, 100, 100] }, THIRD],
    ['spreads the reads of 256 clients that wait for each answer', { reads: 100_000, checks: 480 }, THIRD],
    ['leaves whole those of 16 such clients', { reads: 47_000, checks: 3_560 }, gainsTooLittle],
    ['fills no new nodes with their writes', { writes: 16_000, ioDensity: 12, stores: 6 }, gainsTooLittle],
    ['is not made on a single node', { reads: 5_000, stores: 1 }, { status: 'ok', rule: 'leaderLoad' }],
    ['is not weighed under light load', { reads: 900 }, { status: 'ok', rule: 'maxLoadPerRange' }],
    ['is weighed if light load saturates a small node', { reads: 900, cpu: saturated }, THIRD],
  ])('%s', (_name, setup, expected) => {
    expect(first(balancer('range-split'), cluster(setup))).toMatchObject(expected)
  })

  test('that is not made says what prevents the gain', () => {
    const reasonOf = (setup: Setup): string => first(balancer('range-split'), cluster(setup)).reason
    expect(reasonOf({ reads: 6_000, calls: thirds })).toContain('67% of its work for requests on receiving plain gRPC')
    expect(reasonOf({ reads: 47_000, checks: 3_560 })).toContain('more requests in flight')
  })

  test('by a rule that is set ignores the calls', () => {
    const model = cluster({ reads: 6_000, calls: thirds })
    expect(first(balancer('range-split', { maxLoadPerRange: 1_000 }), model)).toHaveProperty('command')
  })

  test('by a rule that is set is made whatever it gains', () => {
    const made = first(balancer('range-split', { maxLoadPerRange: 1_000 }), cluster({ writes: 5_000, cpu: saturated }))
    expect(made).toMatchObject({ command: { kind: 'split' }, rule: 'maxLoadPerRange' })
    expect(made.reason).toContain('serves 5,000 keys/s and splits above 1,000 keys/s (with maxLoadPerRange set')
  })

  /** The first whole second at which writes that began at second 0 cause a split. */
  function secondsUntilSplit(mib: number): number {
    const model = cluster({ writes: 5_000, stores: 6, mib, cpu: saturated })
    for (let seconds = 1; ; seconds++) {
      const writes = [15, 120, 900, 7_200, 57_600].map((scale) => 5_000 * (1 - Math.exp(-seconds / scale)))
      model.range(1).statistics = loadStatistics({ reads: [], writes })
      const { measured, limit, ...rest } = first(balancer('range-split'), model)
      expect(rest).toMatchObject({
        rule: 'benefit',
        reason: expect.stringMatching(/serves 5,000 keys\/s.* by about \d+%; .* to justify a split and copying .* MiB/),
        figures: { parts: 2, benefit: measured, cost: limit, loadBefore: expect.any(Number) },
      })
      expect(measured! >= limit!).toBe('command' in rest)
      if ('command' in rest) return seconds
    }
  }

  test('waits until its benefit covers its cost, which includes the copies that follow', () => {
    const [small, large] = [secondsUntilSplit(1), secondsUntilSplit(60)]
    expect(small).toBeGreaterThan(20)
    expect(small).toBeLessThan(35)
    // Both times are whole seconds, so "twice as long" can be one second short.
    expect(large).toBeGreaterThanOrEqual(2 * small - 1)
  })

  test('is made at the time that its reason announced', () => {
    const model = cluster({ writes: 5_000, stores: 6, cpu: saturated })
    model.range(1).statistics = loadStatistics({ reads: [], writes: [1_500, 200, 30, 3, 0] })
    expect(first(balancer('range-split'), model).reason).toContain(
      `has lasted about 5 s, and must last ${secondsUntilSplit(1)} s`,
    )
  })

  test('does not wait for a range that has more members than the others', () => {
    const model = cluster({ reads: 5_000, stores: 6, ranges: 2 })
    Object.assign(model.range(2), { voters: [...model.range(2).voters, 4, 5], hints: [] })
    expect(first(balancer('range-split'), model)).toHaveProperty('command')
  })

  test('is not made just because a new leader has not measured its CPU usage yet', () => {
    expect(first(balancer('range-split'), cluster({ ...mix, cpu: [0.4, 1, 0.4] }))).toMatchObject(gainsTooLittle)
  })

  test('is not made for load that has just ended', () => {
    const model = cluster({ reads: 5_000 })
    model.range(1).hints[0] = modelReads(5_000, 'm', { writes: 5_000 })
    expect(first(balancer('range-split'), model)).toMatchObject({ status: 'waiting', rule: 'recentLoad' })
  })
})

describe('a merge of ranges with load', () => {
  const busy = { ranges: 3, writes: 1_500, cpu: [1, 1, 1] }

  function afterTwoMinutes(model: ModelCluster, view: Partial<View> = {}, set = {}) {
    const merges = balancer('range-merge', set, { hasDefaultSplits: true, ...view })
    expect(merges.look(model).moves).toEqual([])
    model.nowMs += 120_000
    return first(merges, model)
  }

  test('is made when the boundary only costs CPU', () => {
    const merge = afterTwoMinutes(cluster(busy))
    expect(merge).toMatchObject({ command: { kind: 'merge' }, rule: 'benefit' })
    expect(merge.measured).toBeGreaterThan(merge.limit!)
  })

  test('is not made while the boundary spreads reads', () => {
    const kept = afterTwoMinutes(cluster({ ...busy, writes: 0, reads: 1_500 }))
    expect(kept).toMatchObject({
      status: 'ok',
      reason: expect.stringMatching(/would raise the busiest node's load by about \d+%/),
    })
  })

  test('is made if the reads come by plain calls', () => {
    const plain = { ranges: 3, reads: 6_000, calls: [6_000, 6_000, 6_000], checks: 1_150, cpu: [0.65, 0.65, 0.65] }
    expect(afterTwoMinutes(cluster(plain))).toHaveProperty('command')
  })

  test.each([
    [3, { command: { kind: 'merge' } }],
    [6, { status: 'ok', rule: 'maxSizeToMerge' }],
  ])('of large ranges on %i nodes, whose few clients use little CPU time', (stores, expected) => {
    const model = cluster({ ranges: 3, stores, writes: 3_000, ioDensity: 5, mib: 500, cpu: [0.4, 0.4, 0.4] })
    for (const store of model.stores.values()) store.diskBytes = 1e12
    expect(afterTwoMinutes(model)).toMatchObject(expected)
  })

  test('of large ranges with few clients waits for a fourth node that is down', () => {
    const model = cluster({ ranges: 3, stores: 4, writes: 3_000, ioDensity: 5, mib: 500, cpu: [0.4, 0.4, 0.4] })
    for (const store of model.stores.values()) store.diskBytes = 1e12
    const merges = balancer('range-merge', {}, { hasDefaultSplits: true })
    merges.look(model)
    model.kill(4)
    merges.look(model)
    model.nowMs += 120_000
    expect(first(merges, model)).toMatchObject({ status: 'ok', rule: 'maxSizeToMerge' })
  })

  test('does not undo a split for reads, although real leaders then confirm up to 2.3 times as often', () => {
    let splits = 0
    for (let checks = 200; checks < 4_000; checks += 100) {
      if (!('command' in first(balancer('range-split'), cluster({ reads: 90_000, checks })))) continue
      splits++
      expect(afterTwoMinutes(cluster({ ranges: 3, reads: 30_000, checks: 2.3 * checks }))).not.toHaveProperty('command')
    }
    expect(splits).toBeGreaterThan(10)
  })

  test('is not made if the range would be large, or a rule is set', () => {
    const hasLoad = { status: 'ok', rule: 'maxLoadToMerge' }
    const large = cluster({ ...busy, mib: 8_500 })
    for (const store of large.stores.values()) store.diskBytes = 1e12
    expect(afterTwoMinutes(large)).toMatchObject({ status: 'ok', limit: 16_384 * MIB })
    expect(afterTwoMinutes(cluster(busy), { hasDefaultSplits: false })).toMatchObject(hasLoad)
    expect(afterTwoMinutes(cluster(busy), {}, { coldForMs: 1_000 })).toMatchObject(hasLoad)
  })
})
