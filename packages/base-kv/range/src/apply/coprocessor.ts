/**
 * The interface between a range and its service's state machine. The range replicates opaque commands, and the
 * coprocessor interprets them. Each replica has its own coprocessor, and calls never overlap.
 *
 * A command or query is a `kind` (1 to 127; higher kinds belong to the range) and a body. Bodies are views on network
 * or log buffers, so copy what you keep.
 *
 * **State.** The pairs inside the boundary are the state. Only `mutate` changes them, on every replica in log order. It
 * must be deterministic: no clock, randomness, leadership or memory that is not derived from the pairs. The range
 * deduplicates retries before they reach it.
 *
 * **Derived memory** (indexes, caches, counters) is built in `reset` and updated by commit hooks. `reset` is called on:
 *
 * - open: the replica starts, at process start, as a split's right half or when it is created;
 * - snapshot: a snapshot has replaced all pairs, including the first one of an empty replica;
 * - split: the right half's keys are gone, and that half opens its own coprocessor;
 * - merge: the right neighbour's pairs were added;
 * - upgrade: the feature level has risen, and the pairs are unchanged.
 *
 * `reset` is synchronous. Longer work continues in the background from a read view, and queries may return TryLater
 * meanwhile. The next `reset` or `close` invalidates that work.
 *
 * **Commit hooks.** `mutate` registers them with `state.afterCommit`. They run in order once the whole entry is
 * applied, before any response and any later query or command, so derived memory is never stale. The hooks of a
 * rejected command do not run, and a hook that uses the writer crashes the process.
 *
 * - Hooks run at most once per entry and process. After a crash, unflushed entries are replayed and their hooks run
 *   again, so side effects must be idempotent. Flushed entries are never replayed.
 * - Hooks may not run at all: for entries received in a snapshot, or around a crash, `reset` comes instead. Do not rely
 *   on a hook for work that must happen.
 * - `isLeader` is the replica's current belief. During a leadership change it can be true on no replica or on two. Use
 *   it for side effects that should happen about once, and never let it affect what `mutate` reads.
 *
 * **Fact.** A few bytes (limits.factBytesMax) that the service publishes in the replica's descriptor, such as what the
 * range's keys have in common. `publish` replaces it at any time and is free if it is unchanged. `reset` clears it.
 *
 * **Slow reads.** A get blocks the event loop while it waits for the disk. Commands avoid that with `rehearse`, and queries with
 * `whenLoaded`. Scans never block it.
 *
 * **Load.** Every access through a reader or writer counts towards the split hints (load-window.ts), unless the query
 * or command is background work.
 */
import type { Boundary, KvError, LogIndex } from '@base-kv/base'
import type { Key, LateValue, PairMeta, RangeView, StoredValue } from '@base-kv/storage'

/**
 * Replicated records of the service beside the pairs, from level 2 on. They are flushed with the pairs and travel in
 * snapshots. Only `mutate`, `divide`, `absorb` and `recovered` may change them, and the service bounds their size.
 */
export interface ServiceRecords {
  get(name: string): Uint8Array | undefined
  put(name: string, value: Uint8Array): void
  putLate(name: string, value: LateValue): void
  delete(name: string): void
}

export interface RangeReader {
  readonly boundary: Boundary
  /** Feature level of the range. */
  readonly level: number
  /** New revisions must be above this number. */
  readonly floor: number
  get(key: Key): Uint8Array | undefined
  /**
   * Like `get`, with the pair's metadata. Present from level 2 on.
   * @param mayOmitValue saves the read of a large value. Replicas differ in which values they omit, so the caller must not use it.
   */
  getStored?(key: Key, mayOmitValue?: boolean): StoredValue | undefined
  /**
   * Whether the store's gets have recently waited for the disk. Absent in the reader that `reset` gets.
   */
  readonly areReadsSlow?: boolean
  /** See the function `whenLoaded`. Absent in a reader that never waits. */
  whenLoaded?<T>(keys: readonly Key[], read: () => T | Promise<T>): T | Promise<T>
  /** A consistent view for scans; the caller closes it. With `span`, it is cheaper, and valid only for the pairs in that. */
  readView(span?: Boundary): RangeView
  /**
   * Declares that the client's request needs all of `span`, whichever keys this query reads. Load splits avoid dividing the spans
   * of most requests. Without effect in a background query.
   */
  needs?(span: Boundary): void
  /** Counts a background query as one request after all: it waited for changes in `span`, and returns `bytes` of them. */
  notified?(span: Boundary, bytes: number): void
}

/**
 * Runs `read` once its gets of `keys` would not block the event loop: at once, unless the store's reads are slow. Entries may be
 * applied meanwhile, so `read` must take everything that it relies on from the state itself.
 * @throws KvError BadVersion after a reset
 */
export const whenLoaded = <T>(state: RangeReader, keys: readonly Key[], read: () => T | Promise<T>): T | Promise<T> =>
  state.whenLoaded ? state.whenLoaded(keys, read) : read()

/** Valid only during one `mutate`. */
export interface RangeWriter extends Pick<RangeReader, 'boundary' | 'level' | 'floor' | 'get' | 'getStored'> {
  /** `meta` requires level 2. */
  put(key: Key, value: Uint8Array, meta?: PairMeta): void
  /**
   * Stores a frequently changing value without encoding it. The service may modify the object and put it again. The
   * range encodes it when the pair is read or flushed.
   */
  putLate(key: Key, value: LateValue): void
  /** The key's `putLate` object, if it is not encoded yet. This differs between replicas, so use it only as a cache. */
  late(key: Key): LateValue | undefined
  delete(key: Key): void
  /** See `RangeData.unindex`. Its read is not load, but belongs in `rehearse`. */
  unindex(key: Key, stored?: StoredValue): void
  /** Deletes one of the `IdempotencyRecords`, if the range has it and its `keepUntilMs` is at most `nowMs`. */
  expireIdempotencyRecord(key: Uint8Array, nowMs: number): void
  /** Like `RangeReader.needs`, for a command that names keys which it does not access. */
  needs?(span: Boundary): void
  /** Registers a hook that runs only if the command is not refused. */
  afterCommit(hook: CommitHook): void
}

export interface Committed {
  /** The entry's index. It never decreases from hook to hook. */
  readonly index: LogIndex
  readonly isLeader: boolean
}

/** An exception crashes the process. */
export type CommitHook = (committed: Committed) => void

/** The range writes these records (idempotency-records.ts), and the service has them deleted when their time is up. */
export interface IdempotencyRecords {
  /** False if there are certainly none. */
  readonly mayExist: boolean
  /**
   * One page of the records after the key `after`, or from the first. Empty at the end.
   * @throws KvError
   */
  list(after: Uint8Array | null): Promise<readonly { readonly key: Uint8Array; readonly keepUntilMs: number }[]>
}

export type ResetOccasion = 'open' | 'snapshot' | 'split' | 'merge' | 'upgrade'

/** What a coprocessor may use until the next `reset` or `close`. */
export interface ResetRange {
  readonly occasion: ResetOccasion
  /** Reads the range's data. These reads do not count as load. */
  readonly state: RangeReader
  /** Absent at level 1. */
  readonly records?: ServiceRecords | undefined
  readonly idempotencyRecords: IdempotencyRecords
  /** At most limits.factBytesMax (asserted). Without effect after the next `reset` or `close`. */
  publish(fact: Uint8Array): void
}

export interface Coprocessor {
  /**
   * Called first, and whenever the pairs change other than by `mutate`.
   * @throws KvError Corrupt from `range.state`; the next command or query then has the replica replaced
   */
  reset?(boundary: Boundary, range: ResetRange): void
  /** Rejects a malformed or oversized command on the leader, before it is proposed. */
  check(kind: number, body: Uint8Array, level?: number): KvError | null
  /**
   * Fills in defaults from this node's settings, on the leader after `check`. The result is replicated, so nodes with
   * different settings apply the same command.
   */
  complete?(kind: number, body: Uint8Array, level?: number): Uint8Array
  /**
   * For a write with an idempotency key, on the leader after `check`: the wall-clock time until which the range must remember it,
   * or a refusal. If it is absent or returns null, only the request table remembers the write.
   */
  keepUntilMs?(kind: number, body: Uint8Array): number | KvError | null
  /**
   * The key whose range remembers a write for which `keepUntilMs` has returned a time. It must be the same for all attempts of
   * the write, and deterministic. An error refuses the command, and is required if the key is outside the boundary.
   */
  homeKey?(kind: number, body: Uint8Array): Key | KvError
  /**
   * Estimated bytes that the command writes beyond its own size, as in a fan-out to many queues. It limits the size of
   * entries. Called on the leader with the result of `complete`; absent means 0.
   */
  weight?(kind: number, body: Uint8Array): number
  /**
   * About how much of the body consists of values of at least `valueBytesMin` that `mutate` puts without copying them. The log
   * and the data can then share their bytes on the disk. Called on every replica, and must not throw; absent means 0.
   */
  largeValueBytes?(body: Uint8Array, valueBytesMin: number): number
  /**
   * Whether the command only removes data, or is needed to remove it. The leader accepts such commands while its disk is
   * low. Called after `check` has passed; absent means false.
   */
  freesSpace?(kind: number, body: Uint8Array): boolean
  /**
   * Applies one command deterministically, on every replica in log order. A returned error is a normal response, but
   * must precede the first write (asserted). Throw `unknownCommand` for a kind from a later release.
   */
  mutate(kind: number, body: Uint8Array, state: RangeWriter): Uint8Array | KvError
  /** Whether commands of this kind may read pairs, and so are worth a `rehearse`. Absent means false. */
  mayRead?(kind: number): boolean
  /**
   * Gets from `state` the keys that `mutate` would, so that the range can load them first. `state` discards writes and hooks, and
   * shows keys as absent until they are loaded. This may run any number of times and may throw, but must change nothing else.
   * Absent if no command reads pairs.
   */
  rehearse?(kind: number, body: Uint8Array, state: RangeWriter): void
  /**
   * Answers a query once the range has established the requested consistency. It may be asynchronous: after a split or
   * merge, `state` throws BadVersion and the query is retried.
   * @throws KvError
   */
  query(kind: number, body: Uint8Array, state: RangeReader): Uint8Array | Promise<Uint8Array>
  /**
   * Adjusts a requested split `key` so that related keys stay in one range. Null, or a key not strictly inside
   * `boundary`, rejects the split. Called on the leader, which replicates the result.
   */
  toSplitKey(key: Uint8Array, boundary: Boundary): Uint8Array | null
  /** Hot keys that deserve their own range, whatever the other load. Leader only; each is adjusted by `toSplitKey`. */
  readonly inDemand?: readonly Uint8Array[]
  /**
   * Whether commands of this kind need all their writes in one range. Split hints then avoid keys that would separate
   * recent such writes. Absent means false.
   */
  isAtomic?(kind: number): boolean
  /** Whether locks are held until a command of this kind is applied, so that it must not be delayed for batching. */
  isUrgent?(kind: number): boolean
  /**
   * Whether the command only keeps something from expiring, so that write pacing must not delay it. Called before `check`.
   * Absent means false.
   */
  isRenewal?(kind: number, body: Uint8Array): boolean
  /**
   * Whether the command should wait for the range's next log entry instead of causing one. If so, the coprocessor must call
   * `propose` within a bounded time, unless it returns false for a later command, which takes the deferred ones with it.
   * Called on the leader with the result of `complete`; absent means false.
   */
  defer?(kind: number, body: Uint8Array, propose: () => void): boolean
  /** Whether followers and learners answer linearizable queries of this kind. The answer must depend only on the applied state. */
  isFollowerQuery?(kind: number): boolean
  /** Whether queries of this kind are left out of the load statistics, as long polls must be. */
  isBackground?(kind: number): boolean
  /** The same for a command, such as one that removes expired data or is only a heartbeat. */
  isBackgroundCommand?(kind: number, body: Uint8Array): boolean
  /** What a query of this kind costs in addition to a plain request and its reads, in gets of a small value. Absent: 0. */
  extraCost?(kind: number): number
  /** Within a split: moves its records for the keys from `key` on to `right`. `reset` follows. */
  divide?(key: Uint8Array, right: ServiceRecords): void
  /** Within a merge: takes over the records of the right range, which are read-only. `reset` follows. */
  absorb?(right: ServiceRecords): void
  /** The range was recovered from quorum loss, so acknowledged writes may be missing. */
  recovered?(): void
  /** The last call, when the replica closes. It is made only if `reset` was called. */
  close?(): void
}
