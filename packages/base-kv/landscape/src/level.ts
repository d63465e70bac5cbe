/**
 * Feature levels gate replicated behaviour, so that nodes of two releases can run together. A range uses the commands
 * and formats of a level only after all its members have enabled that level. See docs/upgrade.md.
 */

/** The level of every first range, and of stored data that names none. */
export const FIRST_LEVEL = 1
/** The lowest level at which a range serves. Its leader raises a range that is below it. */
export const SERVING_LEVEL = 5
/** The highest level that this release supports. */
export const LATEST_LEVEL = 6

/**
 * The level from which a logged entry is applied in a new way. A stored log can hold entries of any level, so a row never
 * changes: replicas would diverge. Only code that applies entries may import this table.
 */
export const replayLevels = {
  /** A service keeps replicated records of its own beside a range's keys. */
  serviceRecords: 2,
  /** Keys have revisions, and a range has a floor below which it issues none. */
  revisions: 2,

  /** kv.store: a range at its limit of watch feeds refuses a new one instead of evicting another. */
  noFeedEviction: 3,

  /** kv.store: transactions can check spans, increment and take turns. */
  extendedTransactions: 4,
  /** kv.store: a renewal can change the TTL. */
  renewWithTtl: 4,
  /** inbox.store: a queued message no longer expires once its delivery has begun. */
  noExpiryInDelivery: 4,

  /** inbox.store: a queue can hold a backlog beyond `queueMax`, and a cursor marks its messages as sent. */
  backlogs: 5,
  /** The requests that a merge adds to a deduplication table do not evict those that it had. */
  mergeKeepsRequests: 5,

  /** kv.store: a write with an idempotency key gets a record of its own. Its leader marks it in the log. */
  idempotencyRecords: 6,
  /** kv.store: the reply to a put has its revision, and the reply to a delete says whether it found the key. */
  writeResults: 6,
} as const

/** The level of a range or store. Protobuf decodes a missing one as 0. */
export const levelOf = (described: { readonly level?: number | null | undefined }): number =>
  described.level || FIRST_LEVEL

/** The highest level that the release of a store supports. */
export const supportedLevelOf = (store: { readonly supportedLevel?: number | null | undefined }): number =>
  store.supportedLevel || FIRST_LEVEL

/** The highest level among stores or ranges; `FIRST_LEVEL` if there are none. */
export const highestLevel = (described: readonly { readonly level?: number | null | undefined }[]): number =>
  described.reduce((highest, one) => Math.max(highest, levelOf(one)), FIRST_LEVEL)

/** The highest level that this release and all of these stores support. */
export const commonLevel = (stores: readonly { readonly supportedLevel?: number | null | undefined }[]): number =>
  stores.reduce((lowest, store) => Math.min(lowest, supportedLevelOf(store)), LATEST_LEVEL)
