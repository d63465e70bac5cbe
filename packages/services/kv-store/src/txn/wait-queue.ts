/**
 * The commands that wait for locked keys at a range's leader: one queue per key, ordered by when each command, or its
 * transaction, began. It is not replicated, and affects only when the leader proposes a command.
 *
 * Every command waits for conflicting locks, including those of prepares that are proposed but not applied. Only a prepare also
 * waits for older waiters: any other command takes no lock, so it cannot delay them.
 */
import { type Clock, limits, type Timers } from '@base-kv/base'
import { Queued } from '@base-kv/server'
import { firstIndex, holds, type Span, spanId } from '../spans.ts'
import { StalledLocks } from './stalled-locks.ts'
import type { TxnId, TxnTable } from './txn-table.ts'
import { bothBranches, type Claim, claimOf, type Txn } from './txn.ts'

export interface CommandClaim extends Claim {
  /** The attempt that will lock the keys, if the command is a prepare. */
  readonly locker?: TxnId
  /** About the size of its intent. */
  readonly bytes?: number
}

export const prepareClaim = (locker: TxnId, txn: Txn): CommandClaim => ({
  ...claimOf(txn),
  locker,
  bytes: bothBranches(txn).reduce((sum, { key, value }) => sum + key.length + (value?.length ?? 0), 0),
})

export interface WaitQueueDeps {
  readonly clock: Clock
  readonly timers: Timers
  readonly txns: TxnTable
}

export const LOCKED = 'a key is locked by a transaction in progress'

/** How often the queue looks for lost prepares and stalled locks, which no event announces. */
const REVIEW_MS = 100
/** After this time a proposed prepare is assumed to be lost. If it is not, apply refuses the commands that conflict. */
const PROPOSED_MS = 200
/** Stands for a key when a prepare waits for room for its intent. No key is empty. */
const FULL_TABLE = ''
const SMALL_INTENT_BYTES = 16 * 1024
/** A larger intent waits for this much room, so that even the largest leaves some to small ones. */
const LARGE_INTENT_ROOM_BYTES = limits.requestBytesMax + 512 * 1024

interface Waiter {
  readonly claim: CommandClaim
  readonly body: Uint8Array
  readonly sinceMs: number
  /** Breaks ties. */
  readonly serial: number
  /** Whether one of its keys has a stalled lock. */
  isStalled: boolean
  resume(): void
}

type Age = Pick<Waiter, 'sinceMs' | 'serial'>

/** A waiter in the queue of one key. */
interface Place {
  readonly waiter: Waiter
  readonly isWrite: boolean
}

interface WaitingScan {
  readonly span: Span
  readonly sinceMs: number
}

const NEWEST: Age = { sinceMs: Number.POSITIVE_INFINITY, serial: 0 }
const byAge = (a: Age, b: Age): number => a.sinceMs - b.sinceMs || a.serial - b.serial

export class WaitQueue {
  readonly #deps: WaitQueueDeps
  readonly #stalled: StalledLocks
  readonly #waiters = new Set<Waiter>()
  /** By key, oldest first. */
  readonly #queues = new Map<string, Place[]>()
  /** Those that will lock spans. */
  readonly #spanWaiters = new Set<Waiter>()
  readonly #scans = new Set<WaitingScan>()
  /** The keys of prepares that are proposed but not applied. */
  readonly #proposed = new Map<string, { readonly isWrite: boolean; readonly atMs: number }>()
  readonly #proposedSpans = new Map<string, Span & { readonly atMs: number }>()
  #proposedBytes = 0
  /** The keys whose waiters the next pass examines. */
  readonly #changed = new Set<string>()
  #examinesAll = false
  #isPassScheduled = false
  #awaitsRoom = false
  /** The command that is being resumed. */
  #granted: Uint8Array | null = null
  #serial = 0
  #reviewedMs = Number.NEGATIVE_INFINITY
  #cancelReview: (() => void) | null = null
  #isClosed = false

  constructor(deps: WaitQueueDeps) {
    this.#deps = deps
    this.#stalled = new StalledLocks(deps.txns)
  }

  get hasWaiters(): boolean {
    return this.#waiters.size > 0
  }

  /** If true, `admit` refuses nothing. */
  get isClear(): boolean {
    const { txns } = this.#deps
    return !txns.hasLocks && !txns.isFull && !this.hasProposed && this.#waiters.size + this.#scans.size === 0
  }

  /** Refuses a command that may have to wait. Its age, which can put it first, is known only when it joins. */
  admit(claim: CommandClaim, body: Uint8Array): Queued | null {
    if (body === this.#granted) return null
    const key = this.#blockedAt(claim, NEWEST)
    return key === null ? null : this.#refuse(claim, key)
  }

  /** The refusal of a command that met a lock when it was applied. */
  refusal(claim: CommandClaim): Queued {
    return this.#refuse(claim, this.#blockedAt(claim, NEWEST) ?? FULL_TABLE)
  }

  /** What a read of a locked span waits for. */
  obstacleOf(span: Span): unknown {
    this.#review()
    return this.#stalled.blocksScan(span) ? this.#stalled : span.start
  }

  /**
   * Holds back later prepares that write in `span`, which could otherwise starve a scan.
   * @returns ends that
   */
  holdSpan(span: Span): () => void {
    const scan = { span, sinceMs: this.#deps.clock.monotonicMs() }
    this.#scans.add(scan)
    return () => {
      this.#scans.delete(scan)
      this.#examineAll()
    }
  }

  /** The leader proposes a prepare. */
  proposing({ writes, reads, spans = [], bytes = 0 }: CommandClaim): void {
    const atMs = this.#deps.clock.monotonicMs()
    if (atMs - this.#reviewedMs >= REVIEW_MS) this.#dropLostPrepares(atMs)
    const shared = { isWrite: false, atMs }
    const exclusive = { isWrite: true, atMs }
    this.#proposedBytes = bytes + (this.hasProposed ? this.#proposedBytes : 0)
    for (const key of reads) this.#proposed.set(key, shared)
    for (const key of writes) this.#proposed.set(key, exclusive)
    for (const { start, end } of spans) this.#proposedSpans.set(spanId({ start, end }), { start, end, atMs })
  }

  get hasProposed(): boolean {
    return this.#proposed.size + this.#proposedSpans.size > 0
  }

  /** A prepare is applied, or refused. */
  prepared(claim: CommandClaim): void {
    this.#proposedBytes = Math.max(0, this.#proposedBytes - (claim.bytes ?? 0))
    for (const key of claim.writes) this.#proposed.delete(key)
    for (const key of claim.reads) this.#proposed.delete(key)
    for (const span of claim.spans ?? []) this.#proposedSpans.delete(spanId(span))
    this.changed(claim)
  }

  /** Something that kept the waiters for these keys from proceeding may be gone. */
  changed({ writes, reads, spans }: Claim): void {
    if (this.#waiters.size === 0) return
    if (spans?.length) return this.#examineAll()
    for (const key of [...writes, ...reads]) if (this.#queues.has(key)) this.#changed.add(key)
    if (this.#changed.size + this.#spanWaiters.size > 0) this.#schedulePass()
  }

  /** A command was applied, and may have made room for intents. */
  applied(): void {
    if (!this.#awaitsRoom || this.#deps.txns.isFull) return
    this.#awaitsRoom = false
    this.#examineAll()
  }

  /** Resumes all waiters in order. Their gateway finds the replica that now has their keys. */
  close(): void {
    this.#isClosed = true
    this.#cancelReview?.()
    this.#examineAll()
  }

  #refuse(claim: CommandClaim, key: string): Queued {
    this.#review()
    const obstacle = this.#stalled.has(key) ? this.#stalled : key
    return new Queued(LOCKED, obstacle, (body, sinceMs, resume) => {
      const waiter = { claim, body, sinceMs, serial: this.#serial++, isStalled: this.#isStalled(claim), resume }
      this.#join(waiter)
      return () => this.#leave(waiter)
    })
  }

  #join(waiter: Waiter): void {
    const { writes, reads } = waiter.claim
    const written = new Set(writes)
    for (const key of new Set([...writes, ...reads])) {
      const queue = this.#queues.getOrInsertComputed(key, () => [])
      const at = firstIndex(queue, (place) => byAge(place.waiter, waiter) > 0)
      queue.splice(at, 0, { waiter, isWrite: written.has(key) })
    }
    this.#waiters.add(waiter)
    if (waiter.claim.spans?.length) this.#spanWaiters.add(waiter)
    if (this.#mayProceed(waiter)) this.changed(waiter.claim)
    this.#scheduleReview()
  }

  #leave(waiter: Waiter): void {
    if (!this.#waiters.delete(waiter)) return
    this.#spanWaiters.delete(waiter)
    for (const key of new Set([...waiter.claim.writes, ...waiter.claim.reads])) {
      const queue = this.#queues.get(key) ?? []
      const at = firstIndex(queue, (place) => byAge(place.waiter, waiter) >= 0)
      queue.splice(at, 1)
      if (queue.length === 0) this.#queues.delete(key)
    }
    this.changed(waiter.claim)
  }

  #mayProceed(waiter: Waiter): boolean {
    return this.#isClosed || this.#blockedAt(waiter.claim, waiter) === null
  }

  /** A key for which a command of this age has to wait. */
  #blockedAt({ writes, reads, spans = [], locker, bytes = 0 }: CommandClaim, age: Age): string | null {
    const { txns } = this.#deps
    for (const key of writes)
      if (txns.blocksWrite(key) || this.#proposed.has(key) || this.#isInProposedSpan(key)) return key
    for (const key of reads) if (txns.blocksRead(key) || this.#proposed.get(key)?.isWrite) return key
    for (const span of spans) if (txns.blocksScan(span) || this.#hasProposedWrite(span)) return span.start
    if (!locker) return null
    // An older waiter may be waiting for a lock that the attempt already holds in this range.
    const holdsLocks = txns.intentsOf(locker).length > 0
    const lacksRoom = bytes > SMALL_INTENT_BYTES && txns.freeBytes - this.#proposedBytes < LARGE_INTENT_ROOM_BYTES
    if (txns.isFull || (lacksRoom && !holdsLocks)) {
      this.#awaitsRoom = true
      return FULL_TABLE
    }
    if (holdsLocks || this.#waiters.size + this.#scans.size === 0) return null
    for (const key of writes) if (this.#hasOlderWaiter(key, true, age) || this.#hasOlderScan(key, age)) return key
    for (const key of reads) if (this.#hasOlderWaiter(key, false, age)) return key
    return this.#olderSpanConflict(writes, spans, age)
  }

  #isInProposedSpan(key: string): boolean {
    for (const span of this.#proposedSpans.values()) if (holds(span, key)) return true
    return false
  }

  #hasProposedWrite(span: Span): boolean {
    for (const [key, { isWrite }] of this.#proposed) if (isWrite && holds(span, key)) return true
    return false
  }

  /** A key that the command writes in the span of an older waiter, or that such a waiter writes in one of `spans`. */
  #olderSpanConflict(writes: readonly string[], spans: readonly Span[], age: Age): string | null {
    const writtenIn = (some: readonly Span[], keys: readonly string[]): string | undefined =>
      keys.find((key) => some.some((span) => holds(span, key)))
    for (const waiter of spans.length > 0 ? this.#waiters : this.#spanWaiters) {
      if (waiter.isStalled || byAge(waiter, age) >= 0) continue
      const key = writtenIn(waiter.claim.spans ?? [], writes) ?? writtenIn(spans, waiter.claim.writes)
      if (key !== undefined) return key
    }
    return null
  }

  #hasOlderWaiter(key: string, isWrite: boolean, age: Age): boolean {
    for (const { waiter, isWrite: isWaiterWrite } of this.#queues.get(key) ?? []) {
      if (byAge(waiter, age) >= 0) break
      // A waiter that cannot expect to proceed leaves its free keys to others.
      if ((isWrite || isWaiterWrite) && (!waiter.isStalled || this.#deps.txns.blocksWrite(key))) return true
    }
    return false
  }

  #hasOlderScan(key: string, age: Age): boolean {
    for (const { span, sinceMs } of this.#scans) {
      if (sinceMs > age.sinceMs) break
      if (holds(span, key) && !this.#stalled.blocksScan(span)) return true
    }
    return false
  }

  #isStalled({ writes, reads, spans }: Claim): boolean {
    if (spans?.some((span) => this.#stalled.blocksScan(span))) return true
    return writes.some((key) => this.#stalled.has(key)) || reads.some((key) => this.#stalled.has(key))
  }

  #examineAll(): void {
    if (this.#waiters.size === 0) return
    this.#examinesAll = true
    this.#schedulePass()
  }

  /** Deferred, because the range may be in the middle of applying an entry. */
  #schedulePass(): void {
    if (this.#isPassScheduled) return
    this.#isPassScheduled = true
    queueMicrotask(() => this.#pass())
  }

  /** Resumes the waiters that can proceed. A resumed prepare is proposed at once, and so blocks those after it. */
  #pass(): void {
    const due = new Set(this.#examinesAll ? this.#waiters : this.#spanWaiters)
    for (const key of this.#changed) for (const { waiter } of this.#queues.get(key) ?? []) due.add(waiter)
    this.#changed.clear()
    this.#examinesAll = this.#isPassScheduled = false
    for (const waiter of [...due].sort(byAge)) {
      if (!this.#waiters.has(waiter) || !this.#mayProceed(waiter)) continue
      this.#leave(waiter)
      this.#granted = waiter.body
      waiter.resume()
      this.#granted = null
    }
  }

  #scheduleReview(): void {
    if (this.#isClosed || this.#waiters.size === 0) return
    this.#cancelReview ??= this.#deps.timers.after(REVIEW_MS, () => {
      this.#cancelReview = null
      this.#review()
      for (const waiter of this.#waiters) waiter.isStalled = this.#isStalled(waiter.claim)
      this.#examineAll()
      this.#scheduleReview()
    })
  }

  #review(): void {
    const nowMs = this.#deps.clock.monotonicMs()
    this.#stalled.observe(nowMs)
    if (nowMs - this.#reviewedMs >= REVIEW_MS) this.#dropLostPrepares(nowMs)
  }

  #dropLostPrepares(nowMs: number): void {
    this.#reviewedMs = nowMs
    const before = this.#proposed.size
    for (const [key, { atMs }] of this.#proposed) if (nowMs - atMs >= PROPOSED_MS) this.#proposed.delete(key)
    for (const [id, { atMs }] of this.#proposedSpans) if (nowMs - atMs >= PROPOSED_MS) this.#proposedSpans.delete(id)
    if (this.#proposed.size < before || before === 0) this.#proposedBytes = 0
  }
}
