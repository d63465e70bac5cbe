/** A replica between two resets: its replicated state, the queries that wait at it, and what its leader admits. */
import { type Clock, KvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { type IdempotencyRecords, type RangeReader, type RangeWriter, type ServiceRecords } from '@base-kv/range'
import { Blocked } from '@base-kv/server'
import type { PairMeta } from '@base-kv/storage'
import { BlockedReads } from './blocked-reads.ts'
import type { Command, Leader } from './commands/command.ts'
import { commandOf, commands } from './commands/table.ts'
import type { Deadlines } from './expiry/deadlines.ts'
import type { Expirer } from './expiry/expirer.ts'
import { OverdueKeys } from './expiry/overdue-keys.ts'
import { MONOTONIC_TTL_MAX_MS, type QuorumClock } from './expiry/quorum-clock.ts'
import { WriteAges, type WriteAgesDeps } from './expiry/write-ages.ts'
import { IdempotencyWindow } from './idempotency-window.ts'
import { KvCommand, outside } from './kv-commands.ts'
import type { LockQueues } from './locks/lock-queues.ts'
import { holds, type Span, successor, toKey, toSpan } from './spans.ts'
import { describeMeta, expiryVersion, type Lifetime, lifetimeOf, readEntry, toKeyAt } from './state/entry.ts'
import { KvState } from './state/kv-state.ts'
import { DeferredCleanup } from './txn/deferred-cleanup.ts'
import { type Decision, decodeDecision, type TxnId } from './txn/txn-table.ts'
import { claimOf } from './txn/txn.ts'
import { WaitQueue } from './txn/wait-queue.ts'
import type { Answer } from './waiters.ts'
import { ReplicaPolls, type ReplicaPollsDeps } from './watch/replica-polls.ts'

/** What a replica needs from its node. Nothing here affects the outcome of a logged command. */
export interface KvReplicaDeps extends ReplicaPollsDeps, WriteAgesDeps {
  /** The wall clock that most nodes agree on. */
  readonly clusterClock: Clock
  readonly deadlines: Deadlines
  /** null until the node has started. */
  readonly expirer: Expirer | null
  readonly lockQueues: LockQueues
  readonly turnQueues: LockQueues
  opened(replica: KvReplica): void
  closed(replica: KvReplica): void
  committed(decision: Decision): void
  isCoordinating(id: TxnId): boolean
  quorumClock(replica: KvReplica): QuorumClock | undefined
}

/** Small commands can have large replies. Apply depends on this bound, so changing it needs a new range level. */
const ENTRY_REPLY_BYTES_MAX = 32 * 1024 * 1024

export class KvReplica {
  readonly state: KvState
  /** Its reads do not count as load. */
  readonly reader: RangeReader
  readonly span: Span
  readonly polls: ReplicaPolls
  readonly cleanup: DeferredCleanup
  readonly ages: WriteAges
  readonly overdue: OverdueKeys
  readonly idempotency: IdempotencyWindow
  isClosed = false
  readonly #deps: KvReplicaDeps
  readonly #leader: Leader
  readonly #queue: WaitQueue
  readonly #reads: BlockedReads
  #replyBytes = 0
  #releases = 0

  /** @throws KvError Corrupt */
  constructor(reader: RangeReader, records: ServiceRecords, keyed: IdempotencyRecords, deps: KvReplicaDeps) {
    this.reader = reader
    this.span = toSpan(reader.boundary)
    this.#deps = deps
    this.polls = new ReplicaPolls(this, deps)
    const voters = () => deps.quorumClock(this)
    this.idempotency = new IdempotencyWindow(this, { clock: deps.clock, timers: deps.timers, records: keyed, voters })
    this.state = new KvState(records, {
      span: this.span,
      floor: () => reader.floor,
      level: () => reader.level,
      ttlStarted: () => this.ages.checkpoint(),
      deletedUnread: (span) => deps.expirer?.suspect(span),
      recorded: (event) => this.polls.recorded(event),
      written: (key, exists) => deps.lockQueues.written(key, exists),
    })
    this.ages = new WriteAges(this, deps)
    this.overdue = new OverdueKeys(this, deps)
    const { txns } = this.state
    const queue = new WaitQueue({ clock: deps.clock, timers: deps.timers, txns })
    this.#queue = queue
    this.#reads = new BlockedReads(queue, deps.timers)
    txns.onRelease = (txn) => queue.hasWaiters && queue.changed(claimOf(txn))
    this.cleanup = new DeferredCleanup({
      clock: deps.clock,
      timers: deps.timers,
      txns,
      hasWaiters: () => queue.hasWaiters || this.#reads.hasWaiters,
      isObserved: (key) => this.state.feeds.watches(key) || deps.lockQueues.hasWaiters(key),
    })
    this.#leader = {
      span: this.span,
      level: () => reader.level,
      awaitClock: (isNeeded) => (isNeeded ? this.#awaitClock() : null),
      timeMs: (isByQuorum) => this.#timeMs(isByQuorum),
      hasLockWaiters: (key) => deps.lockQueues.hasWaiters(key),
      earlierTurnAt: (keys, ticket, roles) => deps.turnQueues.earlierWaiterAt(keys, ticket, roles),
      isCoordinating: (id) => deps.isCoordinating(id),
      proposingPrepare: (claim) => queue.proposing(claim),
    }
  }

  get wallMs(): number {
    return Math.floor(this.#deps.clock.wallMs())
  }

  /** The metadata fields of a GetReply or KeyValue. */
  describe(key: Uint8Array, meta: PairMeta): Omit<v1.GetReply.$Properties, 'value'> {
    return describeMeta(meta, (lifetime) => this.remainingMs(toKey(key), meta.revision, lifetime))
  }

  /** The time until a key's TTL ends; negative if it is overdue. */
  remainingMs(key: string, revision: number, lifetime: Lifetime): number {
    const timed = { ...lifetime, key, version: expiryVersion(revision, lifetime) }
    return this.#deps.deadlines.remainingMs(timed, this.ages.times, this.#deps.quorumClock(this))
  }

  /**
   * Resolves when the voters have told what `describe` needs: the ages of the writes and, for a long TTL, the time.
   * null if there is nothing to wait for.
   */
  timeFor(metas: readonly PairMeta[], isStale: boolean): Promise<unknown> | null {
    const ttlMs = metas.reduce((longest, meta) => Math.max(longest, lifetimeOf(meta)?.ttlMs ?? 0), 0)
    const ages = ttlMs > 0 && this.ages.learned(isStale)
    const time = ttlMs > MONOTONIC_TTL_MAX_MS && this.#deps.quorumClock(this)?.sampled(isStale)
    return ages || time ? Promise.all([ages, time]) : null
  }

  /** Refuses a valid command that should not be logged now. Apply checks locks and boundaries again. */
  admit(kind: number, body: Uint8Array): KvError | null {
    const command = commandOf(kind)
    return (
      command.admit(body, this.#leader) ??
      this.overdue.refusal(command, body) ??
      this.#refuseLocked(command, body) ??
      this.polls.admit(kind, body)
    )
  }

  /** A subclass of the coprocessor may have kinds of its own. */
  complete(kind: number, body: Uint8Array): Uint8Array {
    return commands.get(kind)?.complete(body, this.#leader) ?? body
  }

  mutate(kind: number, body: Uint8Array, pairs: RangeWriter): Uint8Array | KvError {
    const { state, span } = this
    this.polls.applying(kind, body)
    const command = commandOf(kind)
    const isPrepare = kind === KvCommand.prepare || kind === KvCommand.prepareLevel4 || kind === KvCommand.prepareLevel6
    const prepared = isPrepare && this.#queue.hasProposed && command.claim(body, span)
    if (prepared) this.#queue.prepared(prepared)
    if (this.#replyBytes > ENTRY_REPLY_BYTES_MAX) return new KvError('TryLater', 'too many large replies at once')
    const answer = command.apply(body, { state, pairs, span })
    if (answer instanceof KvError) return answer instanceof Blocked ? this.#metLock(command, body, answer) : answer
    this.#queue.applied()
    if (answer.length > 0 && this.#replyBytes === 0) pairs.afterCommit(() => (this.#replyBytes = 0))
    this.#replyBytes += answer.length
    if (this.polls.hasEvents || state.txns.releases !== this.#releases) pairs.afterCommit(this.#wake)
    const decision = kind === KvCommand.decide && state.txns.decision(decodeDecision(body).id)
    if (decision) pairs.afterCommit(({ isLeader }) => isLeader && this.#deps.committed(decision))
    return answer
  }

  /** Runs `read` once no transaction is about to write in `span`: it may already have committed elsewhere. */
  whenUnlocked(span: Span, read: () => Answer): Answer {
    if (!this.#isLocked(span)) return read()
    this.cleanup.blocked()
    return this.#reads.wait(span, read)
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
    const answer = (): Answer =>
      skipLocked ? read() : this.whenUnlocked({ start: first.key, end: successor(first.key) }, read)
    // A key that has a lease itself is no lease, and asking for that one could lead in a circle.
    const deleting = this.overdue.deleteKeys(
      leases.map(({ key }) => key),
      'withTtl',
    )
    return deleting ? deleting.then(() => (this.isClosed ? Promise.reject(outside()) : answer())) : answer()
  }

  close(): void {
    this.isClosed = true
    this.cleanup.flush()
    const error = new KvError('BadVersion', 'the range changed while the read was waiting', { hint: 'retry' })
    this.#queue.close()
    this.#reads.fail(error)
    this.polls.fail(error)
    this.#deps.closed(this)
  }

  readonly #wake = (): void => {
    this.polls.wake()
    if (this.#releases === this.state.txns.releases) return
    this.#releases = this.state.txns.releases
    this.#reads.wake((span) => !this.#isLocked(span))
  }

  #refuseLocked(command: Command, body: Uint8Array): KvError | null {
    const claim = this.#queue.isClear ? null : command.claim(body, this.span)
    const refusal = claim && this.#queue.admit(claim, body)
    if (refusal) this.cleanup.blocked()
    return refusal
  }

  /** A command was logged after a prepare that the leader did not know of, or had taken for lost. */
  #metLock(command: Command, body: Uint8Array, refusal: Blocked): KvError {
    this.cleanup.blocked()
    const claim = command.claim(body, this.span)
    return claim ? this.#queue.refusal(claim) : refusal
  }

  #isLocked(span: Span): boolean {
    const { txns } = this.state
    return span.end === successor(span.start) ? txns.blocksRead(span.start) : txns.blocksScan(span)
  }

  #awaitClock(): KvError | null {
    if (this.#deps.quorumClock(this)?.now()) return null
    return new Blocked('the leader is waiting for the time from a majority of voters')
  }

  #timeMs(isByQuorum: boolean): number {
    const deps = this.#deps
    const nowMs = isByQuorum ? deps.quorumClock(this)?.extrapolate()?.notPassedMs : deps.clusterClock.wallMs()
    return Math.max(1, Math.ceil(nowMs ?? 0))
  }
}
