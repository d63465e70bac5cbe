/**
 * The waiters for locks in the ranges that this node leads. When a lock's key is deleted, only the waiter with the lowest
 * ticket is notified. The queues are not replicated: waiters keep their tickets and poll again, which rebuilds the queue at a
 * new leader. A wrong queue can affect only the order of holders, because a transaction acquires the lock.
 *
 * A poll shows only that the serving node was alive when it began, and nothing about the client. So when a waiter ignores an
 * offer, all that may be waiting for it must rejoin. Each keeps its place for `ABSENT_MAX_MS`, and the dead ones then lose
 * theirs together.
 *
 * An instance with `turnPolicy` orders the turns of transactions at hot keys.
 * A waiter for a turn may name a span. It is queued at the span's first key, and ordered by ticket with all waiters in the span.
 */
import { type Clock, KvError, limits, type Timers } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { RangeReader } from '@base-kv/range'
import { idleAnswers } from '@base-kv/server'
import { keyBytes } from '@base-kv/storage'
import { EMPTY, outside } from '../kv-commands.ts'
import { firstIndex, holds, joinOverlapping, overlaps, type Span, successor, toKey } from '../spans.ts'
import type { Answer } from '../waiters.ts'
import type { QueuePolicy, TurnRole, WaitTerms } from './queue-policies.ts'

const POLL_TIMEOUT_MS = 2_000
/** A waiter loses its place if it takes this long to poll again, or to acquire a lock that it was offered. */
const ABSENT_MAX_MS = 1_000
/** A queue that is older than this no longer waits for tickets from an earlier leader. */
const SETTLE_MAX_MS = 1_000
const TICK_MS = 100
/** Each commit is compared with every waiter for a span. Further ones wait at the first key of their span only. */
const SPAN_WAITERS_MAX = 1_024

export interface LockQueuesDeps {
  readonly clock: Clock
  readonly timers: Timers
  leads(key: string): boolean
}

/** A waiter's span is the key of its queue, or the part of the requested span that lies in the range. */
interface Waiter extends Span {
  readonly id: string
  readonly ticket: number
  readonly role: TurnRole
  /** Where the requested span continues in another range. */
  readonly rest: Uint8Array | null
  /** An earlier waiter of another queue whose span overlaps this one's. It is kept to avoid a search at every tick. */
  blocker?: Waiter | undefined
  /** The waiter has been the `blocker` of another. */
  isBlocker: boolean
  /** When its poll began or, without one, was answered. */
  sinceMs: number
  poll: { resolve(reply: Uint8Array): void; reject(error: KvError): void } | null
  isOffered: boolean
  /** Added to the time for which an offer lasts. */
  readonly holdMs: number
  /** Its next answer tells it to rejoin. */
  mustRejoin: boolean
}

interface Queue {
  readonly createdMs: number
  /** Sorted by ticket. */
  waiters: Waiter[]
  readonly byId: Map<string, Waiter>
  isHeld: boolean
  settledMs: number
}

export class LockQueues {
  readonly #policy: QueuePolicy
  readonly #deps: LockQueuesDeps
  readonly #queues = new Map<string, Queue>()
  /** The waiters for more than one key. */
  readonly #spanWaiters = new Set<Waiter>()
  #clockTicket = 0
  #size = 0
  #cancelTick: (() => void) | null = null

  constructor(policy: QueuePolicy, deps: LockQueuesDeps) {
    this.#policy = policy
    this.#deps = deps
  }

  /** Waiters in all queues. */
  get size(): number {
    return this.#size
  }

  /** The keys that have a queue. */
  get keys(): readonly string[] {
    return [...this.#queues.keys()]
  }

  hasWaiters(key: string): boolean {
    return (this.#queues.get(key)?.waiters.length ?? 0) > 0
  }

  /** The first of these keys that has a waiter with one of `roles` ahead of `ticket`. Ticket 0 comes last. */
  earlierWaiterAt(
    keys: readonly string[],
    ticket: number,
    roles: readonly TurnRole[] = ['reads', 'unknown'],
  ): string | undefined {
    if (this.#size === 0) return undefined
    const isAhead = (waiter: Waiter): boolean => waiter.ticket < (ticket || Infinity) && roles.includes(waiter.role)
    const spans = [...this.#spanWaiters].filter(isAhead)
    return keys.find((key) => this.#queues.get(key)?.waiters.some(isAhead) || spans.some((span) => holds(span, key)))
  }

  /** @throws KvError BadVersion, TryLater */
  poll({ span, reader }: { readonly span: Span; readonly reader: RangeReader }, request: v1.LockPoll): Answer {
    const key = toKey(request.key)
    if (!holds(span, key)) throw outside()
    if (request.leave) return this.#leave(key, request.waiter)
    const queue = this.#queueOf(key)
    queue.isHeld = this.#policy.isHeld(reader, key)
    const known = queue.byId.get(request.waiter)
    const waiter = known ?? this.#join(queue, request, span)
    this.#answer(waiter, false)
    waiter.isOffered = false
    waiter.sinceMs = this.#deps.clock.monotonicMs()
    const answer = new Promise<Uint8Array>((resolve, reject) => (waiter.poll = { resolve, reject }))
    idleAnswers.add(answer)
    this.#offer(queue)
    // The waiter needs its ticket before this leader can fail, and must queue for the rest of its span meanwhile.
    if (request.ticket === 0 || waiter.mustRejoin || (!known && waiter.rest)) this.#answer(waiter, false)
    return answer
  }

  /** Called while an entry is applied. */
  written(key: string, exists: boolean): void {
    const queue = this.#queues.size > 0 ? this.#queues.get(key) : undefined
    if (!queue) return
    queue.isHeld = exists
    // If another client took the lock first, this waiter returns with its ticket.
    if (exists)
      this.#remove(
        queue,
        queue.waiters.find(({ isOffered }) => isOffered),
      )
    else this.#offer(queue)
  }

  /** Ends all polls, so that they go to another leader. */
  clear(): void {
    for (const [key, queue] of this.#queues) this.#drop(key, queue)
    this.#cancelTick?.()
    this.#cancelTick = null
  }

  #queueOf(key: string): Queue {
    const createdMs = this.#deps.clock.monotonicMs()
    const queue = this.#queues.getOrInsertComputed(key, () => ({
      createdMs,
      waiters: [],
      byId: new Map(),
      isHeld: true,
      settledMs: 0,
    }))
    this.#cancelTick ??= this.#deps.timers.after(TICK_MS, () => this.#tick())
    return queue
  }

  #join(queue: Queue, request: v1.LockPoll, range: Span): Waiter {
    const former = queue.waiters[firstIndex(queue.waiters, (other) => other.ticket >= request.ticket)]
    const isReplaced = former?.ticket === request.ticket && !former.poll
    if (isReplaced) this.#remove(queue, former)
    if (this.#size >= limits.pendingReadsMax) throw new KvError('TryLater', 'too many clients are waiting for locks')
    const { clock } = this.#deps
    const nowMs = clock.monotonicMs()
    // The wall clock orders new waiters after those that are still on their way from an earlier leader. Turns in different
    // queues are compared, so callers that arrive in the same millisecond need different tickets.
    this.#clockTicket = Math.max(this.#clockTicket + 1, Math.floor(clock.wallMs()) * 1000)
    const ticket = request.ticket || Math.max((queue.waiters.at(-1)?.ticket ?? 0) + 1, this.#clockTicket)
    if (request.ticket > 0) queue.settledMs = Math.min(nowMs + this.#policy.settleMs, queue.createdMs + SETTLE_MAX_MS)
    const terms = this.#policy.termsOf(request)
    const waiter = {
      ...this.#placeOf(toKey(request.key), terms, range),
      id: request.waiter,
      ticket,
      holdMs: terms.holdMs,
      sinceMs: nowMs,
      poll: null,
      isOffered: false,
      mustRejoin: false,
      isBlocker: isReplaced && former.isBlocker,
    }
    // A waiter that has reconnected goes before its own abandoned entry, if a node still polls for that.
    queue.waiters.splice(
      firstIndex(queue.waiters, (other) => other.ticket >= ticket),
      0,
      waiter,
    )
    queue.byId.set(waiter.id, waiter)
    if (waiter.end !== successor(waiter.start)) this.#spanWaiters.add(waiter)
    this.#size++
    return waiter
  }

  #placeOf(
    start: string,
    { span, onlyWrites }: WaitTerms,
    range: Span,
  ): Pick<Waiter, 'start' | 'end' | 'role' | 'rest'> {
    if (!span || this.#spanWaiters.size >= SPAN_WAITERS_MAX)
      return { start, end: successor(start), role: onlyWrites ? 'onlyWrites' : 'unknown', rest: null }
    const { end } = span
    const rest = end > range.end ? keyBytes(range.end) : null
    return { start, end: rest ? range.end : end, role: 'reads', rest }
  }

  /** Whether an earlier waiter of another queue overlaps this one. */
  #isBlocked(waiter: Waiter): boolean {
    let { blocker } = waiter
    if (blocker && this.#queues.get(blocker.start)?.byId.has(blocker.id)) return true
    blocker = undefined
    const others = [...this.#spanWaiters]
    if (this.#spanWaiters.has(waiter))
      for (const { waiters } of this.#queues.values()) if (waiters[0]) others.push(waiters[0])
    // The latest of them is likely to leave last.
    for (const other of others)
      if (other.ticket < waiter.ticket && other.ticket > (blocker?.ticket ?? 0) && overlaps(other, waiter))
        blocker = other
    waiter.blocker = blocker
    if (blocker) blocker.isBlocker = true
    return blocker !== undefined
  }

  #leave(key: string, id: string): Uint8Array {
    const queue = this.#queues.get(key)
    if (!queue) return EMPTY
    const waiter = queue.byId.get(id)
    this.#remove(queue, waiter)
    for (const one of waiter?.isBlocker ? this.#queues.values() : [queue]) this.#offer(one)
    return EMPTY
  }

  #remove(queue: Queue, waiter: Waiter | undefined): void {
    if (!waiter) return
    this.#answer(waiter, false)
    queue.waiters.splice(queue.waiters.indexOf(waiter), 1)
    queue.byId.delete(waiter.id)
    this.#spanWaiters.delete(waiter)
    this.#size--
  }

  /** Waiters that only write do not conflict with each other, so those at the head of the queue share one turn. */
  #offer({ isHeld, settledMs, waiters }: Queue): void {
    if (isHeld || this.#deps.clock.monotonicMs() < settledMs) return
    const isShared = waiters[0]?.role === 'onlyWrites'
    for (const waiter of waiters) {
      if (waiter !== waiters[0] && !(isShared && waiter.role === 'onlyWrites')) return
      if (!waiter.poll || waiter.mustRejoin) continue
      if (this.#isBlocked(waiter)) return
      waiter.isOffered = true
      this.#answer(waiter, true)
    }
  }

  #answer(waiter: Waiter, isNext: boolean): void {
    if (!waiter.poll) return
    const { ticket, rest, mustRejoin } = waiter
    waiter.poll.resolve(v1.LockPollReply.encode({ ticket, isNext, rest, mustRejoin }).finish())
    waiter.poll = null
    waiter.mustRejoin = false
    waiter.sinceMs = this.#deps.clock.monotonicMs()
  }

  /** The queues that share a key with one of these waiters, directly or through a chain of waiters for spans. */
  #queuesLinkedTo(waiters: readonly Waiter[]): Queue[] {
    if (waiters.length === 0) return []
    const chains = joinOverlapping([...waiters, ...this.#spanWaiters])
    const chainAt = (key: string): Span | undefined => chains[firstIndex(chains, ({ end }) => end > key)]
    const linked = new Set(waiters.map(({ start }) => chainAt(start)))
    return [...this.#queues].flatMap(([key, queue]) => {
      const chain = chainAt(key)
      return chain && linked.has(chain) && holds(chain, key) ? queue : []
    })
  }

  #requireRejoin({ waiters }: Queue): void {
    for (const waiter of waiters) {
      waiter.mustRejoin = true
      this.#answer(waiter, false)
    }
  }

  #drop(key: string, { waiters }: Queue): void {
    for (const { poll } of waiters) poll?.reject(new KvError('TryLater', 'the range of the lock has a new leader'))
    for (const waiter of waiters) this.#spanWaiters.delete(waiter)
    this.#size -= waiters.length
    this.#queues.delete(key)
  }

  #tick(): void {
    const nowMs = this.#deps.clock.monotonicMs()
    const ignoring: Waiter[] = []
    for (const [key, queue] of this.#queues) {
      if (queue.waiters.length === 0 || !this.#deps.leads(key)) {
        this.#drop(key, queue)
        continue
      }
      const late = queue.waiters.filter(
        ({ poll, sinceMs, isOffered, holdMs }) =>
          nowMs - sinceMs >= (poll ? POLL_TIMEOUT_MS : ABSENT_MAX_MS + (isOffered ? holdMs : 0)),
      )
      for (const waiter of late) {
        if (waiter.poll) this.#answer(waiter, false)
        else this.#remove(queue, waiter)
      }
      ignoring.push(...late.filter(({ isOffered }) => isOffered))
    }
    for (const queue of this.#queuesLinkedTo(ignoring)) this.#requireRejoin(queue)
    for (const queue of this.#queues.values()) this.#offer(queue)
    this.#cancelTick = this.#queues.size > 0 ? this.#deps.timers.after(TICK_MS, () => this.#tick()) : null
  }
}
