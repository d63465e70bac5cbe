/** The cost that a replica reports for its requests, and the split key that it derives from it. */
import { describe, expect, test } from '@jest/globals'
import { compareKeys } from '@base-kv/base'
import type { SplitHint } from '@base-kv/landscape'
import { type Key, keyText, type RangeData } from '@base-kv/storage'
import { seededRandom } from '@base-kv/test-kit'
import type { RangeReader, RangeWriter } from '../src/apply/coprocessor.ts'
import { RequestUsage } from '../src/load/request-usage.ts'
import { CoprocessorHost } from '../src/apply/coprocessor-host.ts'
import { WeightedSample } from '../src/load/weighted-sample.ts'

const EMPTY = new Uint8Array(0)
const SMALL = new Uint8Array(100)
const [FOREGROUND, BACKGROUND] = [1, 2]
const key = (i: number) => `k/${String(i).padStart(10, '0')}`

/** A replica in which every key has a small value. */
function replica(seed = 1) {
  let nowMs = 0
  let mutate: (state: RangeWriter) => unknown = () => null
  let query: (state: RangeReader) => unknown = () => null
  const data = { get: () => SMALL, put() {} } as unknown as RangeData
  const random = seededRandom(seed)
  const host = new CoprocessorHost(
    {
      check: () => null,
      mutate: (_, __, state) => (mutate(state), EMPTY),
      query: (_, __, state) => (query(state), EMPTY),
      toSplitKey: (at) => at,
      isBackground: (kind) => kind === BACKGROUND,
      isBackgroundCommand: (kind) => kind === BACKGROUND,
    },
    { level: () => 1, floor: () => 0, boundary: () => ({ start: null, end: null }), data: () => data },
    { clock: { monotonicMs: () => nowMs, wallMs: () => 0 }, random, changed() {} },
  )
  host.reset('open')
  return {
    host,
    below: (bound: number) => random.below(bound),
    put(keys: readonly Key[], value = SMALL, kind = FOREGROUND) {
      mutate = (state) => keys.forEach((one) => state.put(one, value))
      const begun = host.beginEntry()
      host.mutate(kind, EMPTY)
      host.endEntry(begun)
    },
    query(run: typeof query, kind = FOREGROUND) {
      query = run
      void host.query(kind, EMPTY)
    },
    get(...keys: Key[]) {
      this.query((state) => keys.forEach((one) => state.get(one)))
    },
    /** Runs `work` so many times in each second, and returns the hints by type. */
    run(seconds: number, times: number, work: (second: number) => void) {
      for (let second = 0; second < seconds; second++, nowMs += 1_000) for (let i = 0; i < times; i++) work(second)
      return Object.fromEntries(host.hints().map((hint) => [hint.type, hint]))
    },
  }
}

const costOf = (hint: SplitHint | undefined) => hint!.load.rate! * hint!.load.costPerKey!
const placeOf = (hint: SplitHint | undefined) => Number(keyText(hint!.splitKey!).slice(2))

describe('cost', () => {
  test('of a small get is 1; a batch costs less per key than puts, and bytes count', () => {
    const one = replica()
    const costPerKey = (work: () => void) => Object.values(one.run(20, 10, work))[0]!.load.costPerKey
    expect(costPerKey(() => one.get(key(1)))).toBeCloseTo(1, 1)
    expect(costPerKey(() => one.put([key(1)]))).toBeCloseTo(1.16, 1)
    for (const [keys, bytes, expected] of [
      [100, 100, 0.76],
      [1, 32_768, 61.65],
    ] as const) {
      const other = replica()
      const batch = Array.from({ length: keys }, (_, i) => key(i))
      const { kv_io_mutation: hint } = other.run(5, 1, () => other.put(batch, new Uint8Array(bytes)))
      expect(hint!.load).toMatchObject({ rate: keys, costPerKey: expect.closeTo(expected, 1) })
    }
  })

  test('does not jump when a few large writes follow many small ones', () => {
    const one = replica()
    const before = costOf(one.run(15, 1_000, () => one.put([key(1)])).kv_io_mutation)
    expect(costOf(one.run(5, 1, () => one.put([key(1)], new Uint8Array(100_000))).kv_io_mutation)).toBeLessThan(before)
  })

  test('of a burst of large writes among steady small ones is not sustained', () => {
    const one = replica()
    const large = new Uint8Array(100_000)
    const { load } = one.run(10, 100, (second) => one.put([key(1)], second === 8 ? large : SMALL)).kv_io_mutation!
    expect(load.costPerKey).toBeGreaterThan(30)
    expect(load.sustainedCostPerKey).toBeCloseTo(1.16, 1)
  })

  test('of queries that read no key is reported at a rate of 1', () => {
    const one = replica()
    const { kv_io_query: hint } = one.run(10, 1_000, () => one.get())
    expect(hint!.load).toMatchObject({ rate: 1, sustainedRate: 1, reads: 0, ioLatencyNanos: 0 })
    expect(costOf(hint)).toBeCloseTo(400)
    expect(hint!.load.cost).toBeCloseTo(2_000)
    expect(one.run(5, 0, () => {})).toEqual({})
  })
})

describe('background work', () => {
  test('is not load, and does not dilute the IO density', () => {
    const one = replica()
    const background = () => {
      one.put([key(1)], SMALL, BACKGROUND)
      one.query((state) => state.get(key(1)), BACKGROUND)
    }
    expect(one.run(5, 1_000, background)).toEqual({})
    const hints = one.run(5, 1, () => (background(), one.put([key(1), key(2), key(3), key(4)])))
    expect(hints.kv_io_mutation!.load).toMatchObject({ rate: 4, ioDensity: 4 })
  })

  test('cannot read on after a merge', () => {
    const one = replica()
    let reader: RangeReader | undefined
    one.query((state) => (reader = state), BACKGROUND)
    one.host.reset('merge')
    expect(() => reader!.boundary).toThrow(expect.objectContaining({ code: 'BadVersion' }))
  })
})

describe.each([1, 2, 3, 4, 5])('the split key with seed %d', (seed) => {
  test('halves the cost of reads and writes together, not their keys', () => {
    const one = replica(seed)
    const large = new Uint8Array(161_000)
    // Of a cost of 400, gets spread 100 over 0 to 1,000, and a put 300 over 1,000 to 4,000.
    const { cost_split: hint } = one.run(10, 50, () => {
      for (let i = 0; i < 100; i++) one.get(key(one.below(1_000)))
      one.put([key(1_000 + one.below(3_000))], large)
    })
    expect(Math.abs(placeOf(hint) - 2_000)).toBeLessThan(700)
    expect(hint!.load).toMatchObject({ rate: 0, spanShare: 0, commandSpanShare: 0 })
    expect(hint!.load.splitShare).toBeGreaterThan(0.3)
    expect(one.host.hints(false).map(({ type }) => type)).toEqual(['kv_io_mutation', 'kv_io_query'])
  })

  test('lies between groups of keys that are read together', () => {
    const one = replica(seed)
    const { cost_split: hint } = one.run(10, 1_000, () => {
      const group = 100 * one.below(3)
      one.get(key(group), key(group + 50))
    })
    expect([100, 200]).toContain(placeOf(hint))
    expect(hint!.load.spanShare).toBe(0)
  })

  test('is reported with the share of requests, and of the cost of commands, that span it', () => {
    const one = replica(seed)
    const { cost_split: hint } = one.run(10, 300, () => {
      for (let i = 0; i < 3; i++) one.get(key(0), key(1_000))
      one.put([key(0), key(1_000)], new Uint8Array(1_000))
      one.get(key(one.below(1_000)))
    })
    expect(Math.abs(hint!.load.spanShare! - 0.8)).toBeLessThan(0.15)
    expect(Math.abs(hint!.load.commandSpanShare! - 0.48)).toBeLessThan(0.15)
  })

  test('does not divide one hot key or ascending keys', () => {
    const one = replica(seed)
    expect(one.run(10, 1_000, () => one.get(key(7))).cost_split).toMatchObject({ splitKey: null, load: { keys: 1 } })
    let next = 100
    expect(one.run(10, 1_000, () => one.put([key(next++)])).cost_split!.load.splitShare).toBe(0)
  })
})

test('a request keeps its smallest and largest key, whether they are text or bytes', () => {
  const random = seededRandom(1)
  for (let round = 0; round < 200; round++) {
    const keys = Array.from({ length: 4 }, () =>
      Buffer.from(Array.from({ length: 1 + random.below(2) }, () => 126 + random.below(4))),
    )
    const usage = new RequestUsage()
    for (const one of keys) usage.touched(random.below(2) ? one : keyText(one))
    const sorted = keys.sort(compareKeys).map(keyText)
    expect([keyText(usage.first!), keyText(usage.last!)]).toEqual([sorted[0], sorted[3]])
  }
})

test('a sample stays bounded, and holds one heavy item in proportion to its weight', () => {
  const sample = new WeightedSample<string>(seededRandom(1))
  for (let i = 0; i < 100_000; i++) if (sample.draws(1)) sample.keep('light')
  if (sample.draws(100_000)) sample.keep('heavy')
  expect(sample.items.length).toBeGreaterThanOrEqual(128)
  expect(sample.items.length).toBeLessThan(256)
  expect(Math.abs(sample.items.filter((item) => item === 'heavy').length / sample.items.length - 0.5)).toBeLessThan(
    0.15,
  )
})
