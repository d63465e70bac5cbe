/**
 * One Watch call on the node that serves it. It long-polls each range of its span, and holds no state but its cursor:
 * while the client does not read, it does not poll, and the backlog stays in the ranges' history.
 */
import { type Clock, KvError, type Timers, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { ReplyStream } from '@base-kv/rpc'
import { keyBytes } from '@base-kv/storage'
import { type Caller, retryLater, sleep } from '../caller.ts'
import { KvCommand } from '../kv-commands.ts'
import { clip, type Mark, markToWire, setMark, type Span, toBoundary, toMark, toSpan } from '../spans.ts'
import { type Cursor, encodeCursor, UNSCANNED } from './cursor.ts'

export interface WatchOptions {
  readonly watched: Span
  readonly cursor: Cursor | null
  readonly initial: boolean
  readonly keepMs: number
}

export interface WatchStreamDeps {
  readonly caller: Caller
  readonly clock: Clock
  readonly timers: Timers
  readonly stream: ReplyStream
  poll(key: string, request: v1.WatchPoll.$Properties): Promise<v1.WatchPolled>
  onEnd(): void
}

const UNREAD_BYTES_MAX = 512 * 1024
const PROGRESS_INTERVAL_MS = 4_000
const REFRESH_INTERVAL_MAX_MS = 300_000
const REFRESH_RETRY_MS = 1_000
const RETRY_PAUSE_MS = 100
/** After this the call fails, so that the client can try another node. */
const RETRY_TIMEOUT_MS = 8_000

const sharedPages = new WeakMap<v1.WatchEvent.$Properties[], Uint8Array>()

export class WatchStream {
  readonly #options: WatchOptions
  readonly #deps: WatchStreamDeps
  #epoch = ''
  #marks: readonly Mark[] = []
  /** The polling loops, whose spans tile the watched span. A loop that is not listed ends. */
  readonly #loops = new Set<{ span: Span; isCurrent: boolean }>()
  #caughtUp = false
  #sentMs = Number.NEGATIVE_INFINITY
  #unreadBytes = 0
  #drained: Promise<void> | null = null
  #cancelRefresh: (() => void) | null = null
  #isClosed = false

  constructor(options: WatchOptions, deps: WatchStreamDeps) {
    this.#options = options
    this.#deps = deps
  }

  start(): void {
    this.#open().catch((thrown: unknown) => this.close(toKvError(thrown)))
  }

  close(error?: KvError): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#loops.clear()
    this.#cancelRefresh?.()
    this.#deps.onEnd()
    if (error) this.#deps.stream.fail(error)
  }

  async #open(): Promise<void> {
    const { watched, cursor, initial } = this.#options
    if (cursor) {
      this.#epoch = cursor.epoch
      this.#marks = cursor.marks
    } else {
      const registered = await this.#register()
      this.#marks = initial ? [{ ...watched, counter: UNSCANNED }] : registered
    }
    this.#follow(watched)
  }

  /** Registers or refreshes the feed in each range. @returns the ranges' counters */
  async #register(): Promise<Mark[]> {
    const { watched, keepMs } = this.#options
    const marks: Mark[] = []
    for (let { start } = watched; start < watched.end && !this.#isClosed;) {
      const key = keyBytes(start)
      const body = v1.WatchFeed.encode({ watched: toBoundary(watched), keepMs, key }).finish()
      const reply = await this.#retrying(() => this.#deps.caller.write(key, KvCommand.registerFeed, body))
      const mark = { ...toMark(v1.SpanCounter.decode(reply)), start }
      marks.push(mark)
      start = mark.end
    }
    this.#refreshIn(Math.min(keepMs / 3, REFRESH_INTERVAL_MAX_MS))
    return marks
  }

  #refreshIn(delayMs: number): void {
    if (this.#isClosed) return
    this.#cancelRefresh = this.#deps.timers.after(delayMs, () => {
      this.#register().catch((thrown: unknown) => {
        retryLater(thrown)
        this.#refreshIn(REFRESH_RETRY_MS)
      })
    })
  }

  #follow(span: Span): void {
    if (!this.#isClosed) this.#pollLoop(span).catch((thrown: unknown) => this.close(toKvError(thrown)))
  }

  async #pollLoop(span: Span): Promise<void> {
    const { watched } = this.#options
    const loop = { span, isCurrent: false }
    this.#loops.add(loop)
    while (this.#loops.has(loop)) {
      const { start, end } = loop.span
      const marks = clip(this.#marks, loop.span).map(markToWire)
      const request = { watched: toBoundary(watched), marks, epoch: this.#epoch, wait: loop.isCurrent }
      let reply: v1.WatchPolled | null = await this.#retrying(() => this.#deps.poll(start, request))
      if (!this.#loops.has(loop)) return
      const [range = loop.span] = clip([toSpan(reply.boundary)], watched)
      if (range.end < end) {
        loop.span = { start, end: range.end }
        this.#follow({ start: range.end, end })
      }
      // A reply for which the client has no room is dropped and read again later.
      if (this.#unreadBytes < UNREAD_BYTES_MAX) {
        loop.isCurrent ||= reply.complete
        this.#deliver(reply)
      }
      reply = null
      if (range.start < start || range.end > end) {
        // Ranges have merged: start over, to get one loop per range again.
        this.#loops.clear()
        this.#follow(watched)
      }
      if (this.#drained) await this.#drained
    }
  }

  #deliver({ parts, epoch }: v1.WatchPolled): void {
    this.#epoch = epoch
    // A resumed watch refreshes its feed only now that a range has accepted the cursor.
    if (!this.#cancelRefresh) this.#refreshIn(0)
    // The first page has no events, so that a client has a cursor before it has consumed anything.
    if (this.#sentMs === Number.NEGATIVE_INFINITY) this.#send([], null)
    for (const part of parts) {
      const mark = toMark(part.mark)
      this.#marks = setMark(this.#marks, mark)
      if (part.events?.length) this.#send(part.events, mark)
    }
    const catchesUp = !this.#caughtUp && [...this.#loops].every(({ isCurrent }) => isCurrent)
    this.#caughtUp ||= catchesUp
    if (catchesUp || this.#deps.clock.monotonicMs() - this.#sentMs >= PROGRESS_INTERVAL_MS) this.#send([], null)
  }

  #send(events: v1.WatchEvent.$Properties[], span: Span | null): void {
    const { stream, clock } = this.#deps
    // With a single mark, the page is the same for all caught-up watchers that shared the poll.
    const isShared = span !== null && this.#caughtUp && this.#marks.length === 1
    let page = isShared ? sharedPages.get(events) : undefined
    if (!page) {
      const cursor = encodeCursor({ epoch: this.#epoch, marks: this.#marks }, span)
      page = v1.WatchPage.encode({ events, cursor, caughtUp: this.#caughtUp }).finish()
      if (isShared) sharedPages.set(events, page)
    }
    this.#sentMs = clock.monotonicMs()
    if (stream.write(page)) return
    this.#unreadBytes += page.length
    this.#drained ??= stream.drained().then(() => {
      this.#drained = null
      this.#unreadBytes = 0
    })
  }

  /** For idempotent requests. */
  async #retrying<T>(attempt: () => Promise<T>): Promise<T> {
    const { clock, timers } = this.#deps
    for (let giveUpMs: number | undefined; ; await sleep(timers, RETRY_PAUSE_MS)) {
      try {
        return await attempt()
      } catch (thrown) {
        const error = toKvError(thrown)
        if (!error.retry && error.code !== 'OutcomeUnknown' && error.code !== 'Corrupt') throw error
        giveUpMs ??= clock.monotonicMs() + RETRY_TIMEOUT_MS
        if (this.#isClosed || clock.monotonicMs() >= giveUpMs) throw interrupted(error.message)
      }
    }
  }
}

export const interrupted = (why: string) =>
  new KvError('TryLater', `the watch was interrupted: ${why}`, { hint: 'watch again with the last cursor' })
