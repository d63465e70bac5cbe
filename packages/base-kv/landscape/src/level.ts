/**
 * Feature levels gate replicated behaviour, so that nodes of two releases can run together. A range uses the commands
 * and formats of a level only after all its members have enabled that level. See docs/upgrade.md.
 */

/** The level that every release supports. */
export const FIRST_LEVEL = 1
/** The highest level that this release supports. */
export const LATEST_LEVEL = 5

/** The level from which each feature is available. A released row never changes, because replicas would diverge. */
export const featureLevels = {
  /** kv.store: get, put, delete, compare-and-set, scan, and batches within one range. */
  keys: 1,

  /** A service keeps replicated records of its own beside a range's keys. */
  serviceRecords: 2,
  /** Keys have revisions, and a range has a floor below which it issues none. */
  revisions: 2,
  /** A batch may span ranges, so a range can split at any key. */
  crossRangeBatches: 2,
  /** The default balancers merge ranges. */
  defaultMerges: 2,
  /** kv.store: transactions, TTLs, leases and locks. */
  transactions: 2,
  /** kv.store: watches. */
  watch: 2,
  /** inbox.store: batched delivery and exactly-once QoS 2. */
  batchedDelivery: 2,

  /** kv.store: the increment command. */
  increment: 3,
  /** kv.store: a range at its limit of watch feeds refuses a new one instead of evicting another. */
  noFeedEviction: 3,
  /** retain.store: versions give concurrent retained messages a single order. */
  orderedRetained: 3,

  /** kv.store: transactions can check spans, increment and take turns. */
  extendedTransactions: 4,
  /** kv.store: a renewal can change the TTL. */
  renewWithTtl: 4,
  /** An HTTP idempotency key belongs to a user instead of a client certificate. */
  idempotencyKeysPerUser: 4,
  /** inbox.store: a queued message no longer expires once its delivery has begun. */
  noExpiryInDelivery: 4,

  /** inbox.store: a queue can hold a backlog beyond `queueMax`, and a cursor marks its messages as sent. */
  backlogs: 5,
  /** A replica other than the leader can send a snapshot. */
  delegatedSnapshots: 5,
  /** The requests that a merge adds to a deduplication table do not evict those that it had. */
  mergeKeepsRequests: 5,
} as const

/** The level of a range or store. Nodes that predate levels report none, which protobuf decodes as 0. */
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
