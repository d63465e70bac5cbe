/** A range reports its load over the last complete window, for split decisions. An idle range reports nothing. */
export const HINT_WINDOW_MS = 5_000

/**
 * Load from commands, load from queries, and a service's own request for a split, such as for a high-fan-out filter.
 * The names are Apache BifroMQ's.
 *
 * The leader of a busy range adds `cost_split`, whose key halves the cost of commands and queries together. Its rates
 * are 0, because the other hints already report that load.
 */
export type SplitHintType = 'kv_io_mutation' | 'kv_io_query' | 'fanout_split_hinter' | 'cost_split'

export interface SplitLoad {
  /**
   * Key accesses per request, rounded up. A request is a query or a log entry, whose commands are applied together.
   * More writers batch more commands into an entry, so this grows with the load.
   */
  readonly ioDensity: number
  /** Time per key access. Above about 30 µs the disk is the bottleneck, and a split would not help. */
  readonly ioLatencyNanos: number
  /** Time of one request, from its first access to its last. */
  readonly avgLatencyNanos: number
  /** Pairs read and written in the window, and the bytes of their keys and values. */
  readonly reads: number
  readonly writes: number
  readonly bytes: number
  /** Distinct keys in the sample, at most 128. 1 means a single hot key, which no split can spread. */
  readonly keys: number
  /** Key accesses per second, smoothed over recent windows. */
  readonly rate?: number
  /** Key accesses per second that were reached in eight of the last ten seconds; 0 for a short burst. */
  readonly sustainedRate?: number
  /**
   * Share of this window's load on the lighter side of the previous window's split key, 0 to 0.5. It is near 0 when a
   * split would not divide future load, as with one hot key or ascending keys.
   */
  readonly splitShare?: number
  /** Share of the writes that this split key would separate from the first key of their command. Absent if 0. */
  readonly straddleShare?: number
  /**
   * Mean CPU cost of a key access on the reporting replica, where a get of a small value is 1. It weighs requests, keys, bytes
   * and writes, so a rate times this is the work that the range causes. Absent means 1.
   */
  readonly costPerKey?: number
  /** Total cost of the window. Unlike `costPerKey`, which belongs to `rate`, it is not smoothed. */
  readonly cost?: number
  /** `costPerKey` for `sustainedRate`, so that a burst of expensive or cheap requests does not change the sustained cost. */
  readonly sustainedCostPerKey?: number
  /** In `cost_split`: share of all requests that need keys on both sides of the split key. */
  readonly spanShare?: number
  /** In `cost_split`: share of the total cost that is in commands with keys on both sides of the split key. */
  readonly commandSpanShare?: number
}

export const noLoad: SplitLoad = {
  ioDensity: 0,
  ioLatencyNanos: 0,
  avgLatencyNanos: 0,
  reads: 0,
  writes: 0,
  bytes: 0,
  keys: 0,
}

export interface SplitHint {
  readonly type: SplitHintType
  readonly load: SplitLoad
  /** The key that halves the load, aligned as the service requires; null if none lies inside the range. */
  readonly splitKey: Uint8Array | null
  /** In `cost_split`: a key with a third of the cost before it, if one divides the requests as well as `splitKey` does. */
  readonly thirdKey?: Uint8Array
}
