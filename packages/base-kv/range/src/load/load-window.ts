/**
 * Measures the load on one range in five-second windows: counters, and a uniform sample of 128 accessed keys whose
 * median is the suggested split key.
 *
 * The sample is a reservoir with precomputed skips (Li, "Reservoir-Sampling Algorithms of Time Complexity
 * O(n(1+log(N/n)))", 1994), so an access that is not sampled costs three additions and a comparison. Only sampled
 * accesses are timed. There is no timer: the next request or query closes a window that has ended.
 *
 * After a split or merge, a window continues as if the range had always had its new boundary. Only the sample restarts.
 */
import { type Clock, compareKeys, limits, type Random } from '@base-kv/base'
import { HINT_WINDOW_MS, type SplitLoad } from '@base-kv/landscape'
import { type Key, keyBytes, keyText } from '@base-kv/storage'
import { summedLoad } from './load-parts.ts'
import { LoadTrend } from './load-trend.ts'

const SAMPLE_KEYS = 128
const NANOS = 1_000_000
const RANDOM_BOUND = 2 ** 32

/** A completed window. */
export interface WindowLoad {
  readonly load: SplitLoad
  /** The best split key; null if there is only one key, or a split would separate keys written atomically. */
  readonly middle: Uint8Array | null
}

export class LoadWindow {
  readonly #clock: Clock
  readonly #random: Random
  readonly #trend = new LoadTrend()
  readonly #costTrend = new LoadTrend()
  #second = 0
  #window = 0
  #last: WindowLoad | null = null
  #requests = 0
  #requestMs = 0
  #reads = 0
  #writes = 0
  #bytes = 0
  #accesses = 0
  #cost = 0
  /** Seconds in which requests accessed no key, such as empty scans. Each counts as one access, so that a rate carries their cost. */
  #keylessSeconds = 0
  #accessesBeforeSecond = 0
  #costBeforeSecond = 0
  // Number of the next access to be sampled.
  #nextDrawn = 1
  #keepProbability = 1
  /** As strings, which are far cheaper than typed arrays to copy, keep and sort. */
  #sample: string[] = []
  /** The sample of the last complete window. */
  #lastSample: readonly string[] = []
  #straddling = 0
  #timed = 0
  #timedMs = 0
  #drawnAtMs = 0

  readonly #isCut: (key: Uint8Array) => boolean

  /** @param isCut whether a split at the key would separate keys that are written atomically */
  constructor(clock: Clock, random: Random, isCut: (key: Uint8Array) => boolean = () => false) {
    this.#clock = clock
    this.#random = random
    this.#isCut = isCut
  }

  /** @returns the value to pass to `endRequest` */
  beginRequest(): number {
    const nowMs = this.#clock.monotonicMs()
    this.#advanceTo(nowMs)
    return nowMs
  }

  endRequest(sinceMs: number): void {
    this.#requests++
    this.#requestMs += this.#clock.monotonicMs() - sinceMs
  }

  /** Adds the cost of a command or query that has ended. */
  spent(cost: number): void {
    this.#cost += cost
  }

  /**
   * Before one pair is read.
   * @returns whether it is sampled; if so, call `accessed` after the access
   */
  reads(): boolean {
    this.#reads++
    return ++this.#accesses === this.#nextDrawn && this.#drawn()
  }

  /** How many bytes were read. */
  got(bytes: number): void {
    this.#bytes += bytes
  }

  /**
   * Call before writing a pair.
   * @returns whether it is sampled; if so, call `accessed` after the write
   */
  writes(bytes: number): boolean {
    this.#writes++
    this.#bytes += bytes
    return ++this.#accesses === this.#nextDrawn && this.#drawn()
  }

  /** For a sampled write that is not the first of its command. */
  writtenWith(first: Uint8Array, key: Uint8Array): void {
    const middle = this.#last?.middle
    if (middle && compareKeys(first, middle) < 0 !== compareKeys(key, middle) < 0) this.#straddling++
  }

  accessed(key: Key): void {
    this.#timed++
    this.#timedMs += this.#clock.monotonicMs() - this.#drawnAtMs
    this.#keep(key)
  }

  /** Counts one pair of a scanned page. Its time is part of the request's. */
  paged(key: Key, bytes: number): void {
    this.#reads++
    this.#bytes += bytes
    if (++this.#accesses === this.#nextDrawn) this.#keep(key)
  }

  /** The last complete window, or null if it had no load. */
  last(): WindowLoad | null {
    this.#advanceTo(this.#clock.monotonicMs())
    return this.#last
  }

  /** Keeps the load of the keys before `key`, judged by the samples, and moves the rest to `right`. */
  divide(key: Uint8Array, right: LoadWindow | null): void {
    this.#advanceTo(this.#clock.monotonicMs())
    const keys = [...this.#lastSample, ...this.#sample]
    const split = keyText(key)
    const share = keys.length === 0 ? 0.5 : keys.filter((one) => one < split).length / keys.length
    if (right) right.#continueFrom([[this, 1 - share]])
    this.#continueFrom([[this, share]])
  }

  /** Adds the load of a range that this one has absorbed. */
  absorb(other: LoadWindow): void {
    this.#continueFrom([this, other].map((window) => [window, 1]))
  }

  #continueFrom(parts: readonly (readonly [window: LoadWindow, share: number])[]): void {
    const nowMs = this.#clock.monotonicMs()
    for (const window of [this, ...parts.map(([one]) => one)]) window.#advanceTo(nowMs)
    const busy = parts.filter(([window, share]) => share > 0 && !window.#isIdle)
    if (busy.length === 0) return this.reset()
    const sum = (of: (window: LoadWindow) => number): number =>
      busy.reduce((total, [window, share]) => total + share * of(window), 0)
    const count = (of: (window: LoadWindow) => number): number => Math.ceil(sum(of))
    const loads = busy.flatMap(([window, share]) => (window.#last ? [[window.#last.load, share] as const] : []))
    this.#last = loads.length > 0 ? { load: summedLoad(loads), middle: null } : null
    this.#trend.continueFrom(busy.map(([window, share]) => [window.#trend, share]))
    this.#costTrend.continueFrom(busy.map(([window, share]) => [window.#costTrend, share]))
    this.#requests = count((window) => window.#requests)
    this.#requestMs = sum((window) => window.#requestMs)
    this.#reads = count((window) => window.#reads)
    this.#writes = count((window) => window.#writes)
    this.#bytes = count((window) => window.#bytes)
    this.#accesses = count((window) => window.#accesses)
    this.#cost = sum((window) => window.#cost)
    this.#keylessSeconds = sum((window) => window.#keylessSeconds)
    this.#accessesBeforeSecond = count((window) => window.#accessesBeforeSecond)
    this.#costBeforeSecond = sum((window) => window.#costBeforeSecond)
    this.#lastSample = []
    this.#beginSample()
  }

  get #isIdle(): boolean {
    return this.#last === null && this.#accesses === 0 && this.#cost === 0
  }

  /** Forgets all load, because the range's data has been replaced. */
  reset(): void {
    const nowMs = this.#clock.monotonicMs()
    this.#advanceTo(nowMs)
    this.#trend.reset(nowMs)
    this.#costTrend.reset(nowMs)
    this.#last = null
    this.#lastSample = []
    this.#begin()
  }

  #drawn(): boolean {
    this.#drawnAtMs = this.#clock.monotonicMs()
    return true
  }

  #keep(key: Key): void {
    // A long key is truncated. As a split key, the prefix differs only for keys that start with it.
    const copy = keyText(key.length > limits.hintKeyBytesMax ? keyBytes(key).subarray(0, limits.hintKeyBytesMax) : key)
    if (this.#sample.length < SAMPLE_KEYS) {
      this.#sample.push(copy)
      if (this.#sample.length < SAMPLE_KEYS) {
        this.#nextDrawn = this.#accesses + 1
        return
      }
    } else {
      this.#sample[this.#random.below(SAMPLE_KEYS)] = copy
    }
    this.#keepProbability *= Math.exp(Math.log(this.#uniform()) / SAMPLE_KEYS)
    const skipped = Math.floor(Math.log(this.#uniform()) / Math.log1p(-this.#keepProbability))
    this.#nextDrawn = this.#accesses + skipped + 1
  }

  /** A random number in (0, 1). */
  #uniform(): number {
    return (this.#random.below(RANDOM_BOUND) + 0.5) / RANDOM_BOUND
  }

  #advanceTo(nowMs: number): void {
    const second = Math.floor(nowMs / 1_000)
    if (second === this.#second) return
    if (this.#cost > this.#costBeforeSecond && this.#accesses === this.#accessesBeforeSecond) this.#keylessSeconds++
    this.#accessesBeforeSecond = this.#accesses
    this.#costBeforeSecond = this.#cost
    const accesses = this.#accesses + this.#keylessSeconds
    if (accesses > 0) this.#trend.endSecond(this.#second, accesses)
    if (this.#cost > 0) this.#costTrend.endSecond(this.#second, this.#cost)
    this.#second = second
    const window = Math.floor(nowMs / HINT_WINDOW_MS)
    if (window === this.#window) return
    this.#last = window === this.#window + 1 && accesses > 0 ? this.#sum() : null
    this.#lastSample = this.#last ? this.#sample : []
    if (this.#last === null) {
      this.#trend.reset()
      this.#costTrend.reset()
    }
    this.#window = window
    if (accesses > 0 || this.#requests > 0) this.#begin()
  }

  #begin(): void {
    this.#requests = 0
    this.#requestMs = 0
    this.#reads = 0
    this.#writes = 0
    this.#bytes = 0
    this.#accesses = 0
    this.#cost = 0
    this.#keylessSeconds = 0
    this.#accessesBeforeSecond = 0
    this.#costBeforeSecond = 0
    this.#beginSample()
  }

  #beginSample(): void {
    this.#nextDrawn = this.#accesses + 1
    this.#keepProbability = 1
    this.#sample = []
    this.#straddling = 0
    this.#timed = 0
    this.#timedMs = 0
  }

  #sum(): WindowLoad {
    const requests = Math.max(this.#requests, 1)
    const keys = this.#sample.sort()
    const { middle, different } = middleOf(keys, this.#isCut)
    const avgLatencyNanos = Math.round((this.#requestMs * NANOS) / requests)
    const trend = this.#trend.endWindow(this.#window)
    const cost = this.#costTrend.endWindow(this.#window)
    return {
      middle,
      load: {
        ioDensity: Math.ceil(this.#accesses / requests),
        ioLatencyNanos:
          this.#timed > 0
            ? Math.round((this.#timedMs * NANOS) / this.#timed)
            : Math.round((this.#requestMs * NANOS) / Math.max(1, this.#accesses)),
        avgLatencyNanos,
        reads: this.#reads,
        writes: this.#writes,
        bytes: this.#bytes,
        keys: different,
        ...trend,
        // Both rates are smoothed alike, so that their ratio fits `rate` also when the kind of requests has just changed.
        ...(cost.rate > 0 && { cost: this.#cost, costPerKey: cost.rate / trend.rate }),
        ...(cost.rate > 0 &&
          trend.sustainedRate > 0 && { sustainedCostPerKey: cost.sustainedRate / trend.sustainedRate }),
        ...(this.#straddling > 0 && { straddleShare: this.#straddling / Math.max(1, this.#timed) }),
        splitShare: lighterShare(keys, this.#last?.middle ?? null),
      },
    }
  }
}

/** The share of `keys` on the lighter side of `splitKey`. */
function lighterShare(keys: readonly string[], splitKey: Uint8Array | null): number {
  if (splitKey === null || keys.length === 0) return 0
  const split = keyText(splitKey)
  const left = keys.filter((key) => key < split).length
  return Math.min(left, keys.length - left) / keys.length
}

/**
 * The median of sorted keys, and the number of distinct keys. If a split at the median would separate keys that are
 * written atomically, returns the nearest key that does not and leaves a quarter of the keys on each side.
 */
function middleOf(
  keys: readonly string[],
  isCut: (key: Uint8Array) => boolean,
): { readonly middle: Uint8Array | null; readonly different: number } {
  const cuts = keys
    .map((key, before) => ({ key, off: Math.abs(2 * before - keys.length) }))
    .filter(({ key }, i) => i === 0 || keys[i - 1] !== key)
  const [best, ...others] = cuts.slice(1).sort((a, b) => a.off - b.off)
  const separates = (key: string): boolean => isCut(keyBytes(key))
  const fine =
    best && separates(best.key) ? others.find(({ key, off }) => 2 * off <= keys.length && !separates(key)) : best
  return { middle: fine ? Uint8Array.from(keyBytes(fine.key)) : null, different: cuts.length }
}
