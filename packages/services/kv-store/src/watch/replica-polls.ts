/** The watch polls at one replica, and what its leader learns from them. */
import { type Clock, KvError, type Timers } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { RangeReader } from '@base-kv/range'
import { Blocked, idleAnswers } from '@base-kv/server'
import { KvCommand, outside } from '../kv-commands.ts'
import { clip, holds, type Span, toBoundary, toKey, toMark, toSpan } from '../spans.ts'
import { type Answer, Waiters } from '../waiters.ts'
import { Backpressure } from './backpressure.ts'
import { type DropFeed, FeedAdmission } from './feed-admission.ts'
import { historyLimits } from './history-limits.ts'
import type { HistoryEvent } from './history.ts'
import { IntentWaits } from './intent-waits.ts'
import { hasEvents, Poll, type PolledRange, type PollResult } from './poll.ts'

const POLL_TIMEOUT_MS = 5_000
/** A leader is swept every second. After a longer gap, another replica may have led. */
const LEADERSHIP_GAP_MS = 2_500

export interface PolledReplica extends PolledRange {
  whenUnlocked(span: Span, read: () => Answer): Answer
}

export interface ReplicaPollsDeps {
  readonly clock: Clock
  readonly timers: Timers
  readonly epoch: string
  readonly isStopped: boolean
  /** Makes the gateway retry parked writes. */
  locksReleased(): void
}

/** What a replica knows of its watchers during one period as the leader. */
interface Leadership {
  readonly feeds: FeedAdmission
  readonly writes: Backpressure
  /** When it last acted as the leader. */
  nowMs: number
}

export class ReplicaPolls {
  readonly #replica: PolledReplica
  readonly #deps: ReplicaPollsDeps
  readonly #waiting: Waiters<Poll>
  readonly #intentWaits: IntentWaits
  /** Recorded by the entry that is being applied. */
  #events: HistoryEvent[] = []
  #leadership: Leadership | null = null

  constructor(replica: PolledReplica, deps: ReplicaPollsDeps) {
    this.#replica = replica
    this.#deps = deps
    this.#waiting = new Waiters(deps.timers)
    this.#intentWaits = new IntentWaits(replica, deps.timers)
  }

  /** Whether `wake` must run after the current entry. */
  get hasEvents(): boolean {
    return this.#events.length > 0
  }

  recorded(event: HistoryEvent): void {
    this.#events.push(event)
  }

  /**
   * Runs on the leader for every valid command.
   * @returns why the command should not be logged now
   */
  admit(kind: number, body: Uint8Array): KvError | null {
    const { state, span } = this.#replica
    const isRegistration = kind === KvCommand.registerFeed
    if (!isRegistration && !this.#leadership && state.feeds.size === 0) return null
    const { feeds, writes, nowMs } = this.#lead()
    if (!isRegistration) return writes.admit(kind, body, nowMs)
    const request = v1.WatchFeed.decode(body)
    const watched = toSpan(request.watched)
    const [part] = clip([watched], span)
    if (!part || !holds(part, toKey(request.key))) return outside()
    const refusal = feeds.admit(watched, request.holder, nowMs)
    if (!refusal && request.opens) writes.expect(request.holder, part, nowMs)
    return refusal
  }

  /** Runs before each command is applied. It does not affect the outcome. */
  applying(kind: number, body: Uint8Array): void {
    const leadership = this.#leadership
    if (kind === KvCommand.registerFeed) leadership?.feeds.applying(toSpan(v1.WatchFeed.decode(body).watched))
    else leadership?.writes.applying(kind, body)
  }

  /** Runs every second on the leader. */
  sweep(drop: DropFeed): void {
    const { feeds, writes, nowMs } = this.#lead()
    feeds.sweep(drop, nowMs)
    writes.sweep(nowMs)
    // Writes to a range without watches then skip all of this.
    if (feeds.isEmpty) this.#leadership = null
  }

  /** @param query the reader of this query, which is notified when a watcher that has caught up gets events */
  poll(request: v1.WatchPoll, query?: RangeReader): Answer {
    if (this.#deps.isStopped) throw new KvError('TryLater', 'the node is stopping')
    if (request.report) return this.#report(request)
    const poll = new Poll(request, this.#replica, this.#deps.epoch, query)
    if (request.fence) return this.#intentWaits.after(poll.span, () => poll.undelivered())
    const { writes, nowMs } = this.#note(request)
    // While writers wait for the watchers, one page per round trip would limit their throughput.
    const read = (): PollResult =>
      request.slowest > 0 && writes.isHolding(nowMs) ? poll.readPages(historyLimits.windowBytes) : poll.read()
    if (!request.wait) return this.#catchUp(poll, read)
    const result = read()
    if (!poll.mayWait || !result.complete || hasEvents(result)) return poll.answer(result)
    writes.quiet(request.holder, poll.from, nowMs)
    return this.#waiting.wait(poll, POLL_TIMEOUT_MS, () => poll.answer(poll.read(this.#replica.state.counter)))
  }

  /** Runs after each entry that has recorded events or released intents. */
  wake(): void {
    this.#intentWaits.wake()
    const events = this.#events
    const [first] = events
    if (!first) return
    this.#events = []
    if (this.#leadership && this.#deps.clock.monotonicMs() - this.#leadership.nowMs > LEADERSHIP_GAP_MS)
      this.#leadership = null
    this.#leadership?.writes.recorded(events)
    this.#waiting.wake(
      ({ span }) => events.some(({ key }) => holds(span, key)),
      (poll) => poll.answer(poll.read(first.position - 1)),
    )
  }

  fail(error: KvError): void {
    this.#waiting.fail(error)
    this.#intentWaits.fail(error)
  }

  /** A watcher that is catching up must see every acknowledged transaction. */
  #catchUp(poll: Poll, read: () => PollResult): Answer {
    let hasRead = false
    const respond = (): Answer => {
      hasRead = true
      return poll.answer(read())
    }
    // Only initial keys need a moment without locks, for which they hold back new transactions as a scan does.
    const answer = poll.scans
      ? this.#replica.whenUnlocked(poll.span, respond)
      : this.#intentWaits.after(poll.span, respond)
    if (hasRead || !(answer instanceof Promise)) return answer
    // A transaction that waits for an unavailable range must not hold back the changes of other keys.
    const pending = answer.catch((thrown: unknown) => {
      const result = thrown instanceof Blocked ? poll.read() : null
      if (!result || !hasEvents(result)) throw thrown
      return poll.answer({ parts: result.parts, complete: false })
    })
    idleAnswers.add(pending)
    return pending
  }

  #report(request: v1.WatchPoll): Uint8Array {
    const { span } = this.#replica
    if (!holds(span, toMark(request.marks[0]).start)) throw outside()
    this.#note(request)
    return v1.WatchPolled.encode({ boundary: toBoundary(span) }).finish()
  }

  #note({ watched: wire, holder, slowest, released }: v1.WatchPoll): Leadership {
    const leadership = this.#lead()
    const { feeds, writes, nowMs } = leadership
    const watched = toSpan(wire)
    const [part] = clip([watched], this.#replica.span)
    if (released) feeds.released(watched, holder, nowMs)
    else feeds.seen(watched, holder, nowMs)
    if (part && slowest > 0) writes.report(holder, { ...part, counter: slowest }, nowMs)
    else writes.forget(holder, nowMs)
    return leadership
  }

  #lead(): Leadership {
    const nowMs = this.#deps.clock.monotonicMs()
    if (!this.#leadership || nowMs - this.#leadership.nowMs > LEADERSHIP_GAP_MS) {
      const feeds = new FeedAdmission(this.#replica, nowMs)
      const writes = new Backpressure(nowMs, {
        range: this.#replica,
        willRecord: (key) => feeds.willRecord(key),
        retryParked: () => this.#deps.locksReleased(),
      })
      this.#leadership = { feeds, writes, nowMs }
    }
    this.#leadership.nowMs = nowMs
    return this.#leadership
  }
}
