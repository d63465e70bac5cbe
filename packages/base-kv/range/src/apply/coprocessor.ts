/**
 * The contract between a range and the service that runs on it. A range replicates commands that it does not understand;
 * the coprocessor gives them their meaning. base-kv knows nothing of any service beyond this file. Each replica has a
 * coprocessor of its own, and all calls come one at a time, in the order told here.
 *
 * A command or query is a `kind` (1 to 127, the service's own numbering; 128 and up are the range's) and a body. Bodies
 * are views on network or log buffers: copy what you keep.
 *
 * **State.** The pairs inside the boundary are the state, and only `mutate` changes it, on every replica in the order of
 * the log. It may use nothing but its arguments: no clock, no chance, no memory of its own that is not derived from the
 * pairs. Who leads is nobody's business there, so it is not told. A retry of a command that was applied is answered by the
 * range and does not come here.
 *
 * **Memory beside the state** (indexes, caches, counters) is built in `reset` and kept current by commit hooks. `reset`
 * comes whenever the pairs become others than by `mutate`:
 *   - open: a replica begins here, at a start of the process, as the right half of a split, or newly made;
 *   - snapshot: a snapshot has taken the place of all pairs; also the first one of a replica that began without data;
 *   - split: the part right of the cut is gone (the right half opens a coprocessor of its own);
 *   - merge: the pairs of the range behind have joined;
 *   - upgrade: the feature level has risen; the pairs are unchanged.
 * It is synchronous, and nothing else is called meanwhile. What takes longer goes on in the background, from a read
 * view; until it is done queries may answer TryLater. After another `reset`, or `close`, what it finds is of no use.
 *
 * **Commit hooks.** `mutate` hands a hook to `state.afterCommit` for what is to happen once the command counts. Hooks run
 * once the whole entry is applied and visible, in the order in which they were handed over, before any caller of that
 * entry has its answer and before the next query or command: memory that they keep is never behind the pairs. A hook
 * changes no state: the writer ends the process when it is used outside `mutate`. The hooks of a command that was
 * refused do not run.
 *   - On each replica the hooks of an entry run once a life of the process at most. Entries that were applied but not on
 *     disk yet when the process was killed are applied again at the next start, and their hooks run again: what they do
 *     outside must bear repetition. Entries whose effect was on disk are never applied again.
 *   - They run on every replica that applies the entry. One that gets it inside a snapshot has `reset` instead, and so has
 *     one whose process was killed between the two: a hook is no place for what must happen.
 *   - `isLeader`: this replica leads just now, as far as it knows. Usually one replica runs an entry's hooks with it; while
 *     leadership moves none may, or two. It is there for side effects that should happen about once (a message sent, a
 *     clean-up proposed), and must not find its way into anything that `mutate` reads.
 *
 * **Fact.** A few bytes (limits.factBytesMax) that the service wants known wherever the range is known, such as what its
 * keys have in common: part of this replica's descriptor. `publish` replaces it, from `reset`, from a hook, or later;
 * it costs nothing while it does not change. `reset` takes the old one back.
 *
 * **Load.** Every access through a reader or writer handed out here counts towards the split hints (load-window.ts), unless the
 * query or command is background work.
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
  /** Feature level of the range; absent means 1. */
  readonly level?: number
  /** New revisions must be above this number; absent means 0. */
  readonly floor?: number
  get(key: Key): Uint8Array | undefined
  /** Like `get`, with the pair's metadata. Present from level 2 on. */
  getStored?(key: Key): StoredValue | undefined
  /** A consistent picture for scans; the caller closes it. */
  readView(): RangeView
  /**
   * Declares that the client's request needs all of `span`, whichever keys this query reads. Load splits avoid dividing the spans
   * of most requests. Without effect in a background query.
   */
  needs?(span: Boundary): void
  /** Counts a background query as one request after all: it waited for changes in `span`, and returns `bytes` of them. */
  notified?(span: Boundary, bytes: number): void
}

/** For the time of one `mutate`. */
export interface RangeWriter {
  readonly boundary: Boundary
  /** Feature level of the range; absent means 1. */
  readonly level?: number
  /** New revisions must be above this number; absent means 0. */
  readonly floor?: number
  get(key: Key): Uint8Array | undefined
  /** Like `get`, with the pair's metadata. Present from level 2 on. */
  getStored?(key: Key): StoredValue | undefined
  /** `meta` requires level 2. */
  put(key: Key, value: Uint8Array, meta?: PairMeta): void
  /**
   * For what changes with nearly every command. The object is the service's own, to be changed on and put again, until the range
   * makes bytes of it: whenever somebody reads the pair, and sooner or later anyway.
   */
  putLate(key: Key, value: LateValue): void
  /** What `putLate` was given for the key, while it is no bytes yet: never count on it, the replicas differ here. */
  late(key: Key): LateValue | undefined
  delete(key: Key): void
  /** Like `RangeReader.needs`, for a command that names keys which it does not access. */
  needs?(span: Boundary): void
  /** Only if the command is not refused. */
  afterCommit(hook: CommitHook): void
}

export interface Committed {
  /** Of the entry; rises from hook to hook, but for those of one entry. */
  readonly index: LogIndex
  readonly isLeader: boolean
}

/** What it throws ends the process. */
export type CommitHook = (committed: Committed) => void

export type ResetOccasion = 'open' | 'snapshot' | 'split' | 'merge' | 'upgrade'

/** What a coprocessor may use until the next `reset` or `close`. */
export interface ResetRange {
  readonly occasion: ResetOccasion
  /** Not counted as load. */
  readonly state: RangeReader
  /** Absent at level 1. */
  readonly records?: ServiceRecords | undefined
  /** At most limits.factBytesMax (asserted). Without effect after the next `reset` or `close`. */
  publish(fact: Uint8Array): void
}

export interface Coprocessor {
  /**
   * The range has this boundary now, and pairs that did not come by `mutate`. Before anything else is called.
   * @throws KvError Corrupt from `range.state`: the replica is replaced by the next command or query that comes to it
   */
  reset?(boundary: Boundary, range: ResetRange): void
  /** Refuses, before anything is replicated, what can never be applied: malformed, over a limit. Runs on the leader. */
  check(kind: number, body: Uint8Array, level?: number): KvError | null
  /**
   * The command with what this node's settings say wherever its caller left it open. Runs on the leader, right behind `check`. What
   * it returns is replicated: nodes whose settings differ still apply the same.
   */
  complete?(kind: number, body: Uint8Array, level?: number): Uint8Array
  /**
   * Bytes that the command makes every replica write beside its own, roughly: it may put one message into a thousand queues.
   * Entries are kept small by it. Runs on the leader, right behind `complete`, of what that returned; absent: none.
   */
  weight?(kind: number, body: Uint8Array): number
  /**
   * Whether the command only removes data, or is needed to remove it. The leader accepts such commands while its disk is
   * low. Called after `check` has passed; absent means false.
   */
  freesSpace?(kind: number, body: Uint8Array): boolean
  /**
   * Applies one command. Runs on every replica, in log order, with the same result: it may use nothing but its arguments.
   * A returned error is an answer like any other; it must come before the first put (asserted). What it does not know was
   * written by a later release: throw `unknownCommand`.
   */
  mutate(kind: number, body: Uint8Array, state: RangeWriter): Uint8Array | KvError
  /**
   * Answers one query from a state that the range has found fresh enough. It may take its time: what `state` hands out after the
   * range was split or merged is an error, BadVersion, and the query is asked anew. @throws KvError
   */
  query(kind: number, body: Uint8Array, state: RangeReader): Uint8Array | Promise<Uint8Array>
  /**
   * The key at which a range over `boundary` may be cut when somebody asks for `key`, which lies inside: what must stay
   * together lies on one side of it. null: at none. An answer that is not inside, or is the first key, counts as null.
   * Leader only; the answer is replicated, not the question.
   */
  toSplitKey(key: Uint8Array, boundary: Boundary): Uint8Array | null
  /**
   * Keys of what is so much in demand that it is worth a range of its own, however little else is accessed. Leader only; each is
   * aligned by `toSplitKey`.
   */
  readonly inDemand?: readonly Uint8Array[]
  /**
   * Whether the sender of such a command wants all that it writes in one range, and would be refused if it were not. Then the
   * range says of no key between what was written together lately that it could be cut there. Absent: of no command.
   */
  isAtomic?(kind: number): boolean
  /** Whether locks are held until a command of this kind is applied, so that it must not be delayed for batching. */
  isUrgent?(kind: number): boolean
  /** Whether followers and learners answer linearizable queries of this kind. The answer must depend only on the applied state. */
  isFollowerQuery?(kind: number): boolean
  /** Whether queries of this kind are left out of the load statistics, as long polls must be. */
  isBackground?(kind: number): boolean
  /** The same for a command, such as one that removes expired data or is only a heartbeat. */
  isBackgroundCommand?(kind: number, body: Uint8Array): boolean
  /** What a query of this kind costs in addition to a plain request and its reads, in gets of a small value. Absent: 0. */
  extraCost?(kind: number): number
  /** Within a split: moves what its records say about keys from `key` on to `right`. `reset` follows. */
  divide?(key: Uint8Array, right: ServiceRecords): void
  /** Within a merge: takes over the records of the right range, which are read-only. `reset` follows. */
  absorb?(right: ServiceRecords): void
  /** The range was recovered from quorum loss, so acknowledged writes may be missing. */
  recovered?(): void
  /** This replica has ended, or its process is about to. Nothing is called any more. Not without a `reset` before. */
  close?(): void
}
