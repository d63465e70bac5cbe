/**
 * What a range says of its load, for whoever decides about splits. Taken over one window of five seconds, of which the
 * last whole one counts; a range without load says nothing.
 */
export const HINT_WINDOW_MS = 5_000

/**
 * Load by the changes of state, and by the queries; and what the service itself finds worth a range of its own, such as a
 * filter that very many receivers want. The names are the reference system's.
 *
 * The leader of a busy range adds `cost_split`, whose key halves the cost of commands and queries together. Its rates are 0, because
 * the other hints already report that load.
 */
export type SplitHintType = 'kv_io_mutation' | 'kv_io_query' | 'fanout_split_hinter' | 'cost_split'

export interface SplitLoad {
  /**
   * Accesses of keys by one request, rounded up. A request is a log entry here, since its commands are applied in one go:
   * the more writers there are, the more commands ride in one entry, so this grows with the load. For queries: by one query.
   */
  readonly ioDensity: number
  /** Time of one access of a key; above some 30 µs it is the disk that is slow, and splitting would not help. */
  readonly ioLatencyNanos: number
  /** Time of one request, from its first access to its last. */
  readonly avgLatencyNanos: number
  /** Pairs read and written in the window, and the bytes of their keys and values. */
  readonly reads: number
  readonly writes: number
  readonly bytes: number
  /** Different keys among those looked at, at most 128: 1 is one hot key, which no split spreads. */
  readonly keys: number
  /** Key accesses per second, smoothed over recent windows. Older nodes omit this and the following fields. */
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
  /** Where the load is cut into halves, aligned as the service wants it; null when nowhere inside the range. */
  readonly splitKey: Uint8Array | null
}
