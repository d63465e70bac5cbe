/** A level 2 replica between two resets: its replicated state, the queries that wait at it, and what its leader admits. */
import { type Clock, KvError } from '@base-kv/base/internal'
import { v1 } from '@base-kv/protocol/internal'
import type { RangeReader, RangeWriter, ServiceRecords } from '@base-kv/range/internal'
import { Blocked } from '@base-kv/server/internal'
import { keyBytes, type PairMeta } from '@base-kv/storage/internal'
import type { Timer } from './expiry/expiry-queue.ts'
import { MONOTONIC_TTL_MAX_MS, type QuorumClock } from './expiry/quorum-clock.ts'
import { firstKey, KvCommand, locked, outside } from './kv-commands.ts'
import type { LockQueues } from './locks/lock-queues.ts'
import { holds, type Span, successor, toKey, toSpan } from './spans.ts'
import { applyCommand } from './state/apply-command.ts'
import { describeMeta, type Lifetime, lifetimeOf, readEntry, toKeyAt } from './state/entry.ts'
import { KvState } from './state/kv-state.ts'
import { preparedPart, refuseTxn } from './txn/txn-apply.ts'
import { amendIntent, type Decision, decodeDecision, decodeIntent, encodeIntent, type TxnId } from './txn/txn-table.ts'
import { bothBranches, decodeTxn, type Txn, writtenKeys } from './txn/txn.ts'
import { WriterPriority } from './txn/writer-priority.ts'
import { type Answer, Waiters } from './waiters.ts'
import { ReplicaPolls, type ReplicaPollsDeps } from './watch/replica-polls.ts'

/** What a replica needs from its node. Nothing here affects the outcome of a logged command. */
export interface KvReplicaDeps extends ReplicaPollsDeps {
  readonly clock: Clock
  /** The wall clock that most nodes agree on. Default: `clock`. */
  readonly clusterClock?: Clock
  readonly lockQueues?: LockQueues
  opened(replica: KvReplica, isFromSnapshot: boolean): void
  closed(replica: KvReplica): void
  lifetimeChanged(replica: KvReplica, key: string, revision: number, lifetime: Lifetime | null): void
  /** The time until a key's TTL ends; negative if it is overdue. */
  remainingMs?(replica: KvReplica, key: string, revision: number, lifetime: Lifetime): number
  locksReleased(): void
  committed(decision: Decision): void
  isCoordinating(id: TxnId): boolean
  quorumClock(replica: KvReplica): QuorumClock | undefined
  /** The encoded answer to `KvQuery.counterAges`. */
  counterAges?(replica: KvReplica): Uint8Array | undefined
}

const READ_TIMEOUT_MS = 2_000
/** For this long a waiting read holds back new intents in its span, which could otherwise starve it. */
const READ_PRIORITY_MS = 500
/** After this time a proposed prepare is assumed to be lost. */
const PREPARING_MS = 200
/** Small commands can have large replies. Apply depends on this bound, so changing it needs a new range level. */
const ENTRY_REPLY_BYTES_MAX = 32 * 1024 * 1024

/** The part of `ExpiryScan` that reads use. */
interface ReplicaExpiry {
  learned(isStale: boolean): Promise<void> | null
  timerOf(key: string, revision: number, lifetime: Lifetime): Timer
}

interface BlockedRead {
  readonly span: Span
  readonly sinceMs: number
  read(): Answer
}

export class KvReplica {
  readonly state: KvState
  /** Its reads do not count as load. */
  readonly reader: RangeReader
  readonly span: Span
  readonly polls: ReplicaPolls
  isClosed = false
  /** Dates the replica's writes. The node sets it when the replica opens; reads in progress use it after the close. */
  expiry: ReplicaExpiry | null = null
  readonly #deps: KvReplicaDeps | undefined
  readonly #reads: Waiters<BlockedRead>
  readonly #writers: WriterPriority
  #replyBytes = 0
  #releases = 0
  /** Keys of prepares that are proposed but not applied. Without it, each release would log every waiting prepare again. */
  readonly #preparing = new Set<string>()
  #preparingUntilMs = 0

  /** @throws KvError Corrupt */
  constructor(reader: RangeReader, records: ServiceRecords, deps: KvReplicaDeps | undefined) {
    this.reader = reader
    this.span = toSpan(reader.boundary)
    this.#deps = deps
    this.#reads = new Waiters(deps?.timers)
    this.polls = new ReplicaPolls(this, deps)
    this.state = new KvState(records, {
      span: this.span,
      floor: () => reader.floor ?? 0,
      level: () => reader.level ?? 2,
      lifetimeChanged: (key, revision, lifetime) => deps?.lifetimeChanged(this, key, revision, lifetime),
      recorded: (event) => this.polls.recorded(event),
      written: (key, exists) => deps?.lockQueues?.written(key, exists),
    })
    this.#writers = new WriterPriority(this.state.txns, () => deps?.clock.monotonicMs() ?? 0)
  }

  get wallMs(): number {
    return Math.floor(this.#deps?.clock.wallMs() ?? 0)
  }

  /** The metadata fields of a GetReply or KeyValue. */
  describe(key: Uint8Array, meta: PairMeta): Omit<v1.GetReply.$Properties, 'value'> {
    return describeMeta(
      meta,
      (lifetime) =>
        this.#deps?.remainingMs?.(this, toKey(key), meta.revision, lifetime) ?? lifetime.deadlineMs - this.wallMs,
    )
  }

  /**
   * Resolves when the voters have told what `describe` needs: the ages of the writes and, for a long TTL, the time.
   * null if there is nothing to wait for.
   */
  timeFor(metas: readonly PairMeta[], isStale: boolean): Promise<unknown> | null {
    const ttlMs = metas.reduce((longest, meta) => Math.max(longest, lifetimeOf(meta)?.ttlMs ?? 0), 0)
    const ages = ttlMs > 0 && this.expiry?.learned(isStale)
    const time = ttlMs > MONOTONIC_TTL_MAX_MS && this.#deps?.quorumClock(this)?.sampled(isStale)
    return ages || time ? Promise.all([ages, time]) : null
  }

  /** Refuses a valid command that should not be logged now. Apply checks locks and boundaries again. */
  admit(kind: number, body: Uint8Array): KvError | null {
    const refusal = this.#refuse(kind, body)
    if (refusal instanceof Blocked) this.#writers.reserveLocked(kind, body)
    return refusal
  }

  #refuse(kind: number, body: Uint8Array): KvError | null {
    const { txns } = this.state
    switch (kind) {
      case KvCommand.put:
      case KvCommand.delete:
      case KvCommand.compareAndSet:
      case KvCommand.increment: {
        const key = txns.hasLocks && firstKey(body)
        if (key && !(key instanceof KvError) && txns.blocksWrite(toKey(key))) return locked()
        return this.#awaitClock(kind === KvCommand.increment && incrementTtlMs(body) > MONOTONIC_TTL_MAX_MS)
      }
      case KvCommand.batch:
      case KvCommand.txn: {
        const { txn, home } = decodeTxn(kind, body)
        return refuseTxn(this.state, this.span, txn, home) ?? this.#awaitClock(hasLongTtl(txn))
      }
      case KvCommand.prepare: {
        const txn = preparedPart(decodeIntent(body).txn, this.span)
        return txns.isFull || txns.blocks(txn) || this.#shouldYield(txn) ? locked() : this.#awaitClock(hasLongTtl(txn))
      }
      case KvCommand.renew:
        // The TTL is not known before apply.
        return this.#awaitClock(true)
      case KvCommand.abort:
        return this.#deps?.isCoordinating(decodeDecision(body).id)
          ? new KvError('TryLater', 'the transaction is still running')
          : null
      default:
        return null
    }
  }

  /** Adds the leader's time, leaves the keys of later ranges out of a prepare, and fails a claim that would skip a lock's queue. */
  complete(kind: number, body: Uint8Array): Uint8Array {
    if (kind === KvCommand.prepare) {
      const { id, txn: rest } = decodeIntent(body)
      const txn = preparedPart(rest, this.span)
      for (const key of writtenKeys(txn)) this.#preparing.add(key)
      this.#preparingUntilMs = (this.#deps?.clock.monotonicMs() ?? 0) + PREPARING_MS
      const intent = { id, txn, nowMs: this.#timeMs(hasLongTtl(txn)) }
      return txn === rest ? amendIntent(body, intent) : encodeIntent(intent)
    }
    if (kind === KvCommand.renew) return this.#withTime(body, true)
    if (kind === KvCommand.increment) {
      const ttlMs = incrementTtlMs(body)
      return ttlMs > 0 ? this.#withTime(body, ttlMs > MONOTONIC_TTL_MAX_MS) : body
    }
    if (kind !== KvCommand.txn) return body
    const { txn, yieldsAt } = decodeTxn(kind, body)
    const mustFail = yieldsAt !== undefined && this.#deps?.lockQueues?.hasWaiters(yieldsAt)
    return this.#withTime(mustFail ? Buffer.concat([body, failingCheck(yieldsAt)]) : body, hasLongTtl(txn))
  }

  mutate(kind: number, body: Uint8Array, pairs: RangeWriter): Uint8Array | KvError {
    const { state, span } = this
    this.polls.applying(kind, body)
    if (kind === KvCommand.prepare) this.#preparing.clear()
    if (this.#replyBytes > ENTRY_REPLY_BYTES_MAX) return new KvError('TryLater', 'too many large replies at once')
    const answer = applyCommand({ state, pairs, span }, kind, body)
    if (!(answer instanceof KvError) && this.#writers.release(kind, body)) pairs.afterCommit(this.#retryParked)
    // An expire command skips locked keys instead of failing.
    if (answer instanceof Blocked || kind === KvCommand.expire) this.#writers.reserveLocked(kind, body)
    if (answer instanceof KvError) return answer
    if (answer.length > 0 && this.#replyBytes === 0) pairs.afterCommit(() => (this.#replyBytes = 0))
    this.#replyBytes += answer.length
    if (this.polls.hasEvents || state.txns.releases !== this.#releases) pairs.afterCommit(this.#wake)
    const decision = kind === KvCommand.decide && state.txns.decision(decodeDecision(body).id)
    if (decision) pairs.afterCommit(({ isLeader }) => isLeader && this.#deps?.committed(decision))
    return answer
  }

  /** Runs `read` once no transaction is about to write in `span`: it may already have committed elsewhere. */
  whenUnlocked(span: Span, read: () => Answer): Answer {
    if (!this.#isLocked(span)) return read()
    const sinceMs = this.#deps?.clock.monotonicMs() ?? 0
    return this.#reads.wait({ span, sinceMs, read }, READ_TIMEOUT_MS, () => Promise.reject(locked()))
  }

  /** @deprecated Use `polls.poll`. */
  poll(request: v1.WatchPoll): Answer {
    return this.polls.poll(request)
  }

  leaseStates({ keys, skipLocked }: v1.LeasePoll): Answer {
    const leases = keys.map(toKeyAt)
    const [first] = leases
    if (!first || !holds(this.span, first.key)) throw outside()
    const read = (): Uint8Array => {
      const ended: boolean[] = []
      for (const { key, revision } of leases) {
        const isLocked = this.state.txns.blocksRead(key)
        if (!holds(this.span, key) || (isLocked && !skipLocked)) break
        const entry = readEntry(this.reader, key)
        ended.push(!isLocked && (entry?.revision !== revision || !lifetimeOf(entry)?.ttlMs))
      }
      return v1.LeaseStates.encode({ ended }).finish()
    }
    return skipLocked ? read() : this.whenUnlocked({ start: first.key, end: successor(first.key) }, read)
  }

  close(): void {
    this.isClosed = true
    const error = new KvError('BadVersion', 'the range changed while the read was waiting', { hint: 'retry' })
    this.#reads.fail(error)
    this.polls.fail(error)
    this.#deps?.closed(this)
  }

  readonly #retryParked = (): void => this.#deps?.locksReleased()

  readonly #wake = (): void => {
    this.polls.wake()
    if (this.#releases === this.state.txns.releases) return
    this.#releases = this.state.txns.releases
    this.#reads.wake(
      ({ span }) => !this.#isLocked(span),
      ({ read }) => read(),
    )
    this.#deps?.locksReleased()
  }

  #isLocked(span: Span): boolean {
    const { txns } = this.state
    return span.end === successor(span.start) ? txns.blocksRead(span.start) : txns.blocksScan(span)
  }

  /** Whether a prepare should wait for a conflicting one in flight, or for a blocked read or write. */
  #shouldYield(txn: Txn): boolean {
    const nowMs = this.#deps?.clock.monotonicMs() ?? 0
    const keys = writtenKeys(txn)
    if (nowMs >= this.#preparingUntilMs) this.#preparing.clear()
    if (keys.some((key) => this.#preparing.has(key)) || this.#writers.holdsBack(txn)) return true
    const recentMs = nowMs - READ_PRIORITY_MS
    return this.#reads.some(({ span, sinceMs }) => sinceMs > recentMs && keys.some((key) => holds(span, key)))
  }

  #awaitClock(isNeeded: boolean): KvError | null {
    if (!isNeeded || !this.#deps || this.#deps.quorumClock(this)?.now()) return null
    return new Blocked('the leader is waiting for the time from a majority of voters')
  }

  /** The last occurrence of a protobuf field wins, so a client cannot supply the time. */
  #withTime(body: Uint8Array, isByQuorum: boolean): Uint8Array {
    return Buffer.concat([body, v1.LeaderTime.encode({ nowMs: this.#timeMs(isByQuorum) }).finish()])
  }

  #timeMs(isByQuorum: boolean): number {
    const deps = this.#deps
    const clock = deps?.clusterClock ?? deps?.clock
    const nowMs = isByQuorum ? deps?.quorumClock(this)?.extrapolate()?.notPassedMs : clock?.wallMs()
    return Math.max(1, Math.ceil(nowMs ?? 0))
  }
}

/** No revision is below 0. A replica of any release evaluates this check, so the queue itself need not be replicated. */
const failingCheck = (key: string): Uint8Array =>
  v1.TxnRequest.encode({ checks: [{ key: keyBytes(key), relation: v1.TxnCheck.Relation.LT, revision: 0 }] }).finish()

const incrementTtlMs = (body: Uint8Array): number => v1.IncrementRequest.decode(body).ttlMs ?? 0

const hasLongTtl = (txn: Txn): boolean => bothBranches(txn).some(({ ttlMs }) => (ttlMs ?? 0) > MONOTONIC_TTL_MAX_MS)
