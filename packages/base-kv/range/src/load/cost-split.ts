/**
 * Finds the split key that halves the cost of a range's commands and queries and separates the keys of the fewest requests.
 * It samples the requests of each load window twice: by cost, and by number.
 */
import { compareKeys, limits, type Random, sameBytes } from '@base-kv/base'
import { HINT_WINDOW_MS, noLoad, type SplitHint } from '@base-kv/landscape'
import { type Key, keyBytes } from '@base-kv/storage'
import type { RequestUsage } from './request-usage.ts'
import { WeightedSample } from './weighted-sample.ts'

/** Sampling starts after this cost in a window, so ranges far below the split limit pay nothing for it. */
const UNSAMPLED_COST = 1_000
/** A key other than the median must leave this share of the cost on each side. */
const LIGHTER_SHARE_MIN = 0.25
const CANDIDATES_MAX = 64
/** The sample of one window misses the median by about 4% of the load, so up to this many windows are pooled. */
const POOLED_WINDOWS_MAX = 8
/** The pool is dropped if its median divides the latest window differently by this share, because the load has then moved. */
const MOVED_SHARE = 0.12
/** How far the key for a third may be from that share, and how many more requests it may separate than the best key. */
const THIRD_TOLERANCE = 0.05

interface Sampled {
  readonly isCommand: boolean
  /** The smallest and largest key accessed, each of which stands for half of the cost; empty if there are none. */
  readonly ends: readonly Uint8Array[]
  /** Whether the request would need both halves of a split at the key. */
  spans(key: Uint8Array): boolean
}

interface Samples {
  readonly byCost: WeightedSample<Sampled>
  readonly byNumber: WeightedSample<Sampled>
}

interface Candidate {
  readonly key: Uint8Array
  readonly lighterShare: number
  readonly spanShare: number
  readonly commandSpanShare: number
}

export interface CostSplitDeps {
  readonly random: Random
  /** A valid split key near `key`, or null if there is none. */
  align(key: Uint8Array): Uint8Array | null
}

export class CostSplit {
  readonly #deps: CostSplitDeps
  #window = 0
  #cost = 0
  #samples: Samples | null = null
  #hint: SplitHint | null = null
  /** The sorted keys that were sampled by cost in each of the last windows, and their common median. */
  #pool: { readonly windows: readonly Uint8Array[][]; readonly median: Uint8Array; readonly share: number } | null =
    null

  constructor(deps: CostSplitDeps) {
    this.#deps = deps
  }

  /** @param nowMs when the request began */
  add(usage: RequestUsage, isCommand: boolean, nowMs: number): void {
    this.#advanceTo(nowMs)
    if ((this.#cost += usage.cost) < UNSAMPLED_COST || !(usage.first ?? usage.scannedAt ?? usage.span)) return
    const { random } = this.#deps
    const { byCost, byNumber } = (this.#samples ??= {
      byCost: new WeightedSample(random),
      byNumber: new WeightedSample(random),
    })
    if (byCost.draws(usage.cost)) byCost.keep(sampled(usage, isCommand))
    if (byNumber.draws(1)) byNumber.keep(sampled(usage, isCommand))
  }

  /** The hint of the last complete window, or null if it had little load. */
  hint(nowMs: number): SplitHint | null {
    this.#advanceTo(nowMs)
    return this.#hint
  }

  /** Forgets all load, because the range's boundary has changed. */
  reset(): void {
    this.#cost = 0
    this.#samples = null
    this.#hint = null
    this.#pool = null
  }

  #advanceTo(nowMs: number): void {
    const window = Math.floor(nowMs / HINT_WINDOW_MS)
    if (window <= this.#window) return
    if (window === this.#window + 1 && this.#samples) this.#hint = this.#sum(this.#samples)
    else this.reset()
    this.#cost = 0
    this.#samples = null
    this.#window = window
  }

  /**
   * Adds the keys of a window to the pool.
   * @returns all its keys, sorted
   */
  #pooled(latest: Uint8Array[]): Uint8Array[] {
    const pool = this.#pool
    const isSteady = pool && Math.abs(countBefore(latest, pool.median) / latest.length - pool.share) < MOVED_SHARE
    const windows = [...(isSteady ? pool.windows : []), latest].slice(-POOLED_WINDOWS_MAX)
    const keys = windows.flat().sort(compareKeys)
    const median = keys[keys.length >> 1]
    this.#pool = median ? { windows, median, share: countBefore(keys, median) / keys.length } : null
    return keys
  }

  #sum({ byCost, byNumber }: Samples): SplitHint {
    const latest = byCost.items.flatMap((request) => request.ends).sort(compareKeys)
    const ends = this.#pooled(latest)
    const distinct = ends.filter((key, at) => at === 0 || !sameBytes(ends[at - 1] as Uint8Array, key))
    const candidates = this.#splitKeys(ends, distinct).map((key): Candidate => ({
      key,
      lighterShare: lighterShare(ends, key),
      spanShare: shareOf(byNumber.items, (request) => request.spans(key)),
      commandSpanShare: shareOf(byCost.items, (request) => request.isCommand && request.spans(key)),
    }))
    const best = this.#choose(candidates)
    const third = best && this.#third(candidates, best, ends)
    const previousKey = this.#hint?.splitKey
    return {
      type: 'cost_split',
      splitKey: best?.key ?? null,
      ...(third && { thirdKey: third }),
      load: {
        ...noLoad,
        rate: 0,
        keys: Math.min(distinct.length, 128),
        splitShare: previousKey ? lighterShare(latest, previousKey) : 0,
        spanShare: best?.spanShare ?? 0,
        commandSpanShare: best?.commandSpanShare ?? 0,
      },
    }
  }

  /** Valid split keys at the quantiles of the cost. A hot key can be split off on either side, so its successor counts too. */
  #splitKeys(ends: readonly Uint8Array[], distinct: readonly Uint8Array[]): Uint8Array[] {
    const from = Math.floor(ends.length * LIGHTER_SHARE_MIN)
    const step = Math.ceil((ends.length - 2 * from) / CANDIDATES_MAX)
    const keys = new Set<Uint8Array | undefined>()
    for (let at = from; at < ends.length - from; at += step) {
      const next = countBefore(distinct, ends[at] as Uint8Array)
      if (next > 0) keys.add(distinct[next])
      keys.add(distinct[next + 1])
    }
    return [...keys].flatMap((key) => (key && this.#deps.align(key)) ?? [])
  }

  #third(candidates: readonly Candidate[], best: Candidate, ends: readonly Uint8Array[]): Uint8Array | undefined {
    const errorOf = ({ key }: Candidate): number => Math.abs(countBefore(ends, key) / ends.length - 1 / 3)
    return candidates
      .filter((one) => errorOf(one) <= THIRD_TOLERANCE)
      .filter((one) => one.spanShare <= best.spanShare + THIRD_TOLERANCE)
      .filter((one) => one.commandSpanShare <= best.commandSpanShare + THIRD_TOLERANCE)
      .sort((a, b) => errorOf(a) - errorOf(b))[0]?.key
  }

  /** If no key is suitable, returns the most even one, whose values explain the rejection. */
  #choose(candidates: readonly Candidate[]): Candidate | undefined {
    const gain = (one: Candidate): number => one.lighterShare - Math.max(one.spanShare, one.commandSpanShare)
    const byEvenness = candidates.toSorted((a, b) => b.lighterShare - a.lighterShare)
    const suitable = byEvenness.filter((one) => one.lighterShare >= LIGHTER_SHARE_MIN)
    return suitable.sort((a, b) => gain(b) - gain(a))[0] ?? byEvenness[0]
  }
}

/** A long key is truncated. As a split key, the prefix differs only for keys that start with it. */
const copyOf = (key: Key): Uint8Array => new Uint8Array(keyBytes(key).subarray(0, limits.hintKeyBytesMax))

function sampled(usage: RequestUsage, isCommand: boolean): Sampled {
  const at = usage.first ?? usage.scannedAt
  const first = at === null ? null : copyOf(at)
  const last = usage.last === null || usage.last === usage.first ? first : copyOf(usage.last)
  const span = usage.span && {
    start: usage.span.start && copyOf(usage.span.start),
    end: usage.span.end && copyOf(usage.span.end),
  }
  return {
    isCommand,
    ends: first && last ? [first, last] : [],
    spans: (key) =>
      span
        ? (!span.start || compareKeys(span.start, key) < 0) && (!span.end || compareKeys(key, span.end) < 0)
        : first !== last && !!first && !!last && compareKeys(first, key) < 0 && compareKeys(key, last) <= 0,
  }
}

const shareOf = (requests: readonly Sampled[], holds: (request: Sampled) => boolean): number =>
  requests.filter(holds).length / Math.max(1, requests.length)

function lighterShare(sorted: readonly Uint8Array[], splitKey: Uint8Array): number {
  const left = countBefore(sorted, splitKey)
  return Math.min(left, sorted.length - left) / Math.max(1, sorted.length)
}

function countBefore(sorted: readonly Uint8Array[], key: Uint8Array): number {
  let low = 0
  for (let high = sorted.length; low < high;) {
    const middle = (low + high) >> 1
    if (compareKeys(sorted[middle] as Uint8Array, key) < 0) low = middle + 1
    else high = middle
  }
  return low
}
