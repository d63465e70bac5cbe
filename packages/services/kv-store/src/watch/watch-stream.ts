/**
 * One Watch call on the node that serves it. It long-polls each range of its span independently, and buffers no
 * backlog: while the client does not read, it does not poll, and the changes stay in the ranges' history.
 */
import { type Clock, type KvError, sleep, type Timers, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { ReplyStream } from '@base-kv/rpc'
import { clip, type Mark, markToWire, overlaps, type Span, toMark, toSpan } from '../spans.ts'
import { BoundaryRounds } from './boundary-rounds.ts'
import { type Cursor, encodeCursor, UNSCANNED } from './cursor.ts'
import type { Holder } from './holder.ts'
import { PageWriter } from './page-writer.ts'
import { type Delivery, lowestIn, Progress, without } from './progress.ts'
import { interrupted, type RangeCalls, RETRY_PAUSE_MS, RETRY_TIMEOUT_MS, retryable } from './range-calls.ts'
import { Registration } from './registration.ts'
import type { UndecidedBudget } from './undecided.ts'

export interface WatchOptions {
  readonly watched: Span
  readonly cursor: Cursor | null
  readonly initial: boolean
  readonly boundaries: boolean
  readonly keepMs: number
}

export interface WatchStreamDeps {
  readonly ranges: RangeCalls
  readonly holder: Holder
  readonly budget: UndecidedBudget
  readonly clock: Clock
  readonly timers: Timers
  readonly stream: ReplyStream
  onEnd(error: KvError | undefined): void
}

/** The polling of one range. */
interface Loop {
  span: Span
  /** Whether the initial keys and the backlog have been delivered. */
  isCurrent: boolean
  /** While initial keys are outstanding, polls for them alternate with polls for changes. */
  scansNext: boolean
  failingSinceMs: number | null
  /** The position last reported to the holder. */
  position: Mark | null
  /** The rest of a reply, kept only while the client keeps up. */
  unsent: v1.WatchPolled.Part.$Properties[]
}

const PROGRESS_INTERVAL_MS = 4_000
/** A range that fails for this long is reported to the client. */
const INTERRUPTED_AFTER_MS = 1_000
/** Replaces `RETRY_TIMEOUT_MS` while other ranges of the watch are answering. */
const PARTIAL_RETRY_TIMEOUT_MS = 60_000

const sharedPages = new WeakMap<v1.WatchEvent.$Properties[], Uint8Array>()
/** The same for watches with boundaries, whose pages have a further field. */
const sharedBoundaryPages: typeof sharedPages = new WeakMap()

export class WatchStream {
  readonly #options: WatchOptions
  readonly #deps: WatchStreamDeps
  readonly #progress: Progress
  readonly #registration: Registration
  readonly #writer: PageWriter
  /** Null unless the client asked for boundaries. */
  readonly #rounds: BoundaryRounds | null
  /** Their spans tile the watched span. A loop that is not listed ends. */
  readonly #loops = new Set<Loop>()
  readonly #unanswered = new Set<Loop>()
  readonly #interruptions = new Map<Loop, string>()
  /** Loops that wait for the others to begin. */
  readonly #beginning: (() => void)[] = []
  /** The ranges' counters when a new watch was registered. */
  #registered: readonly Mark[] = []
  #caughtUp = false
  #sent: { readonly atMs: number; readonly isInterrupted: boolean; readonly connecting: boolean } | null = null
  #isClosed = false

  constructor(options: WatchOptions, deps: WatchStreamDeps) {
    const { watched, cursor, keepMs } = options
    this.#options = options
    this.#deps = deps
    this.#progress = new Progress(cursor ?? { epoch: '', marks: [{ ...watched, counter: UNSCANNED }] })
    this.#registration = new Registration({ watched, keepMs, holder: deps.holder.id }, deps)
    this.#writer = new PageWriter({
      ...deps,
      onSlow: () => {
        for (const loop of this.#loops) {
          loop.unsent = []
          this.#track(loop)
          deps.holder.reportChange(loop.span)
        }
      },
      onStalled: () => {
        for (const { span } of this.#loops) deps.holder.report(span)
      },
    })
    this.#rounds = options.boundaries
      ? new BoundaryRounds(watched, {
          ...deps,
          progress: this.#progress,
          onBoundary: (boundary) => this.#send(null, boundary),
          onInterruption: () => this.#writer.hasRoom && this.#sendProgress(),
          onError: (error) => this.close(error),
        })
      : null
  }

  start(): void {
    this.#open().catch((thrown: unknown) => this.close(toKvError(thrown)))
  }

  close(error?: KvError): void {
    if (this.#isClosed) return
    this.#isClosed = true
    const spans = [...this.#loops].map(({ span }) => span)
    for (const loop of this.#loops) this.#end(loop)
    this.#registration.close()
    this.#rounds?.close()
    this.#writer.close()
    this.#deps.holder.leave(spans, error !== undefined && error.retry && error.reason !== 'tooManyFeeds')
    this.#deps.onEnd(error)
    if (error) this.#deps.stream.fail(error)
  }

  async #open(): Promise<void> {
    const { watched, cursor, initial } = this.#options
    if (!cursor) {
      this.#registered = await this.#registration.register()
      if (!initial) this.#progress.marks = this.#registered
    }
    for (const span of this.#deps.ranges.divide(watched)) this.#follow(span)
  }

  #follow(span: Span): void {
    if (this.#isClosed) return
    const loop: Loop = { span, isCurrent: false, scansNext: false, failingSinceMs: null, position: null, unsent: [] }
    this.#loops.add(loop)
    this.#unanswered.add(loop)
    this.#run(loop).catch((thrown: unknown) => this.#loops.has(loop) && this.close(toKvError(thrown)))
  }

  #end(loop: Loop): void {
    this.#loops.delete(loop)
    this.#unanswered.delete(loop)
    this.#interruptions.delete(loop)
    this.#track(loop)
  }

  #track(loop: Loop): void {
    const isAwaited = this.#loops.has(loop) && this.#writer.keepsUp
    const position = isAwaited
      ? (lowestIn(this.#progress.marks, loop.span) ?? lowestIn(this.#registered, loop.span))
      : null
    this.#deps.holder.move(loop.position, position)
    loop.position = position
  }

  async #run(loop: Loop): Promise<void> {
    this.#track(loop)
    while (this.#loops.has(loop)) {
      if (loop.unsent.length > 0) this.#sendChanges(loop, loop.unsent)
      else await this.#poll(loop)
      this.#track(loop)
      if (loop.failingSinceMs !== null) await sleep(this.#deps.timers, RETRY_PAUSE_MS)
      else if (!this.#mayDeliver && this.#progress.hasBegunIn(loop.span))
        await new Promise<void>((resolve) => this.#beginning.push(resolve))
      // Also yields when there is nothing to wait for, so that watches that shared a reply have all moved before one polls.
      await this.#writer.drained
    }
  }

  /** The first page tells the client that every later change will be delivered, in all ranges. */
  get #mayDeliver(): boolean {
    return this.#sent !== null || this.#options.cursor !== null || this.#progress.hasBegunIn(this.#options.watched)
  }

  async #poll(loop: Loop): Promise<void> {
    const progress = this.#progress
    const polled = loop.span
    const [scan] = loop.scansNext ? clip(progress.unscanned, polled) : []
    loop.scansNext = !scan
    const marks = scan ? [{ ...scan, counter: UNSCANNED }] : clip(progress.marks, polled)
    const request = {
      marks: marks.map(markToWire),
      epoch: progress.epoch,
      wait: loop.isCurrent,
      immediate: loop.failingSinceMs !== null,
    }
    const reply = await this.#deps.holder.poll((scan ?? polled).start, polled, request).catch(retryable)
    if (!this.#loops.has(loop)) return
    if (reply instanceof Error) return this.#failed(loop, reply)
    loop.failingSinceMs = null
    this.#unanswered.delete(loop)
    this.#interruptions.delete(loop)
    const [range = polled] = clip([toSpan(reply.boundary)], this.#options.watched)
    const hasGrown = range.start < polled.start || range.end > polled.end
    if (range.start !== polled.start || range.end !== polled.end) this.#resize(loop, range)
    if (hasGrown) loop.isCurrent = false
    // A reply for which the client has no room is dropped and read again later.
    if (!this.#writer.hasRoom) return
    this.#deliver(loop, reply, scan !== undefined, polled, reply.complete && !hasGrown)
  }

  /** After a split or merge, restores one loop per range. */
  #resize(loop: Loop, range: Span): void {
    const replaced = [...this.#loops].filter(({ span }) => overlaps(span, range))
    const rest = replaced.flatMap(({ span }) => without([span], range))
    for (const other of replaced) if (other !== loop) this.#end(other)
    loop.span = range
    for (const span of rest) this.#follow(span)
  }

  #failed(loop: Loop, error: KvError): void {
    const nowMs = this.#deps.clock.monotonicMs()
    const failingMs = nowMs - (loop.failingSinceMs ??= nowMs)
    // The span may include a healthy range that has split off.
    const [own, ...others] = this.#deps.ranges.divide(loop.span)
    if (own) loop.span = own
    for (const span of others) this.#follow(span)
    if (failingMs >= INTERRUPTED_AFTER_MS) this.#interruptions.set(loop, error.message)
    const isPartial = this.#sent !== null && this.#interruptions.size < this.#loops.size
    if (failingMs >= (isPartial ? PARTIAL_RETRY_TIMEOUT_MS : RETRY_TIMEOUT_MS)) throw interrupted(error.message)
    if (this.#sent && this.#writer.hasRoom) this.#sendProgress()
  }

  #deliver(loop: Loop, { parts, epoch }: v1.WatchPolled, isScan: boolean, polled: Span, isComplete: boolean): void {
    const progress = this.#progress
    progress.epoch = epoch
    // A resumed watch refreshes its feed only now that a range has accepted the cursor.
    this.#registration.resume()
    // A page of initial keys is the last part of a reply.
    const last = parts.at(-1)
    const [begins = loop.span] = clip([polled], loop.span)
    const scanned = last && (isScan || progress.begin(last, begins)) ? last : undefined
    if (!this.#mayDeliver) return
    // The first page has no events, so that a client has a cursor before it has consumed anything.
    if (!this.#sent) this.#send(null)
    for (const resume of this.#beginning.splice(0)) resume()
    if (!this.#sendChanges(loop, scanned ? parts.slice(0, -1) : parts)) return
    if (scanned) {
      this.#sendEvents(progress.scanned(scanned))
      // If the range has not changed, there is no history to read between two pages of initial keys.
      loop.scansNext = lowestIn(progress.marks, loop.span)?.counter === toMark(scanned.mark).counter
    }
    loop.isCurrent ||= isComplete && !progress.unscanned.some((mark) => overlaps(mark, loop.span))
    const catchesUp = !this.#caughtUp && [...this.#loops].every(({ isCurrent }) => isCurrent)
    this.#caughtUp ||= catchesUp
    if (!catchesUp) return this.#sendProgress()
    this.#send(null)
    this.#rounds?.start()
  }

  /** @returns whether the client had room for all of them */
  #sendChanges(loop: Loop, parts: v1.WatchPolled.Part.$Properties[]): boolean {
    loop.unsent = []
    for (const [index, part] of parts.entries()) {
      if (part.events?.length && !this.#writer.hasRoom) {
        if (this.#writer.keepsUp) loop.unsent = parts.slice(index)
        return false
      }
      this.#sendEvents(this.#progress.followed(part))
    }
    return true
  }

  #sendEvents(delivery: Delivery): void {
    if (delivery.events.length > 0) this.#send(delivery)
    this.#rounds?.delivered(delivery.events)
  }

  get #interruption(): string | null {
    const [first] = this.#interruptions.values()
    return first ?? this.#rounds?.interruption ?? null
  }

  /** Sends a page without events if the client has had none for a while, or the status has changed. */
  #sendProgress(): void {
    const sent = this.#sent
    const isDue =
      !sent ||
      this.#deps.clock.monotonicMs() - sent.atMs >= PROGRESS_INTERVAL_MS ||
      sent.isInterrupted !== (this.#interruption !== null) ||
      (sent.connecting && this.#unanswered.size === 0)
    if (isDue) this.#send(null)
  }

  #send(delivery: Delivery | null, boundary: v1.WatchBoundary.$Properties | null = null): void {
    const { events = [], span = null } = delivery ?? {}
    const interruption = this.#interruption
    const connecting = this.#unanswered.size > 0
    // With a single mark, the page is the same for all caught-up watchers that shared the poll.
    const isShared = span !== null && this.#caughtUp && this.#progress.marks.length === 1 && this.#loops.size === 1
    const shared = this.#rounds ? sharedBoundaryPages : sharedPages
    let page = isShared ? shared.get(events) : undefined
    if (!page) {
      const cursor = encodeCursor(this.#progress, span)
      const status = { ...(interruption && { interruption }), ...(connecting && { connecting }) }
      const boundaries = this.#rounds && { reportsBoundaries: true, boundary }
      page = v1.WatchPage.encode({ events, cursor, caughtUp: this.#caughtUp, ...status, ...boundaries }).finish()
      if (isShared) shared.set(events, page)
    }
    this.#sent = { atMs: this.#deps.clock.monotonicMs(), isInterrupted: interruption !== null, connecting }
    this.#writer.write(page)
  }
}
