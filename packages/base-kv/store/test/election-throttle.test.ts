import { describe, expect, test } from '@jest/globals'
import { storeId } from '@base-kv/base'
import type { Range } from '@base-kv/range'
import { ElectionThrottle } from '../src/scheduler/election-throttle.ts'

const stores = [1, 2, 3].map((n) => storeId(`00000000-0000-4000-8000-00000000000${n}`))

/** A replica with a due election that takes `tookMs` on the round's clock. */
class Candidate {
  readonly id: string
  readonly members = stores.map((store) => ({ store }))
  readonly driver = this
  isElectionDue = true
  begun = 0
  beganMs = Number.NEGATIVE_INFINITY
  tookMs: number

  constructor(at: number, tookMs: number) {
    this.id = `1_${100_000 + at}`
    this.tookMs = tookMs
  }

  get isElecting(): boolean {
    return nowMs - this.beganMs < this.tookMs
  }

  tick(mayCampaign = true): void {
    if (!mayCampaign || !this.isElectionDue) return
    this.begun++
    this.beganMs = nowMs
  }
}

let nowMs = 0
const candidates = (count: number, tookMs = 0): Candidate[] =>
  Array.from({ length: count }, (_, at) => new Candidate(at, tookMs))

/** One tick of the store. @returns how many elections began */
function round(turns: ElectionThrottle, ranges: readonly Candidate[]): number {
  nowMs += 50
  const before = sum(ranges)
  for (const range of ranges) turns.tick(range as unknown as Range)
  turns.endRound(nowMs)
  return sum(ranges) - before
}
const sum = (ranges: readonly Candidate[]): number => ranges.reduce((all, { begun }) => all + begun, 0)

describe('the election throttle', () => {
  test('a few ranges are never delayed', () => {
    const turns = new ElectionThrottle(stores[0]!)
    const ranges = candidates(30)
    for (let i = 1; i <= 5; i++) expect(round(turns, ranges)).toBe(30)
  })

  test('of thousands of elections only some run at once, and the next start as they end', () => {
    const turns = new ElectionThrottle(stores[0]!)
    const ranges = candidates(5_000, 120)
    expect([1, 2, 3, 4, 5, 6, 7].map(() => round(turns, ranges))).toEqual([96, 0, 0, 96, 0, 0, 96])
  })

  test('elections that cannot finish lose their slots, so none starves', () => {
    const turns = new ElectionThrottle(stores[0]!)
    const ranges = candidates(2_000, Infinity)
    expect([1, 2, 3, 4, 5].map(() => round(turns, ranges))).toEqual([96, 0, 0, 0, 96])
    for (let i = 0; i < 200; i++) round(turns, ranges)
    for (const { begun } of ranges) expect(begun).toBeGreaterThan(0)
  })

  test('replicas that are removed or no longer due free their slots', () => {
    const turns = new ElectionThrottle(stores[0]!)
    const ranges = candidates(1_000)
    round(turns, ranges)
    for (const range of ranges.slice(30)) range.isElectionDue = false
    expect(round(turns, ranges)).toBe(30)
    for (const range of ranges.slice(0, 10)) {
      turns.tick(range as unknown as Range)
      turns.remove(range as unknown as Range)
    }
    expect(round(turns, ranges.slice(10))).toBe(20)
  })

  test('three stores mostly start elections for different ranges', () => {
    const ranges = candidates(3_000)
    const begun = ranges.map(() => [0, 0, 0])
    for (const [at, store] of stores.entries()) {
      const turns = new ElectionThrottle(store)
      for (const range of ranges) range.begun = 0
      for (let i = 0; i < 100; i++) round(turns, ranges)
      for (const [i, range] of ranges.entries()) (begun[i] as number[])[at] = range.begun
    }
    for (const counts of begun) {
      const [most, next] = [...counts].sort((a, b) => b - a) as [number, number]
      expect(most).toBeGreaterThan(next)
    }
  })
})
