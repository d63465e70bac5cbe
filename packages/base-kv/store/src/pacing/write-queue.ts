/**
 * Holds writes back until they have been paid for with time, and their range has room. Writes of about the same size wait in one line, and the lines
 * share the time equally. A small write therefore never waits for large ones, and large ones never starve.
 */
import { type Clock, KvError, limits, type Timers } from '@base-kv/base/internal'

const TICK_MS = 10
/** Unused time that later writes may spend. */
const BURST_MS = 50
/** A write that finds its line empty may borrow this much, so that an occasional one does not wait for a tick. */
const OVERDRAFT_MS = 10
/** However slow the store is, a write at the head of its line ends its wait before the caller's deadline. */
const COST_MAX_MS = 1_000

/** Raft sends a follower no more at once. Further writes would wait in the range instead, in front of the small ones. */
export const WINDOW_BYTES = limits.inflightAppendBytesMax

/** One shared instance, because an overloaded node cannot afford a stack trace per rejection. */
const TOO_FAST = new KvError('TryLater', 'writes arrive faster than the cluster can store them', {
  hint: 'retry with backoff, or keep fewer writes in flight',
})

export interface QueuedWrite {
  readonly bytes: number
  /** The rate that applies to this write when it arrives. */
  readonly bytesPerSecond: number
  /** The unanswered writes of its range, if it must wait while they fill the window. */
  readonly range?: { readonly bytes: number } | undefined
  /** It is refused if it has not been paid for within this time. */
  readonly timeoutMs: number
  /** Called once, and never from within `add`, unless the queue is full. */
  proceed(refusal: KvError | null): void
}

interface Line {
  writes: (QueuedWrite & { readonly untilMs: number })[]
  creditMs: number
}

const costMs = ({ bytes, bytesPerSecond }: QueuedWrite): number =>
  Math.min(COST_MAX_MS, (1_000 * bytes) / bytesPerSecond)

/** Up to 256 bytes, up to 1 KiB, up to 4 KiB, and so on. */
const sizeClassOf = (bytes: number): number => Math.ceil(Math.log2(Math.max(1, bytes / 256)) / 2)

export class WriteQueue {
  readonly #clock: Clock
  readonly #timers: Timers
  /** By size class. Invariant: none is empty. */
  readonly #lines = new Map<number, Line>()
  #bytes = 0
  /** Time that has passed and that no line has got yet. */
  #spareMs = BURST_MS
  #creditedMs = Number.NEGATIVE_INFINITY
  #cancelTick: (() => void) | null = null
  /** Number of writes that have had to wait. */
  delayed = 0

  constructor({ clock, timers }: { readonly clock: Clock; readonly timers: Timers }) {
    this.#clock = clock
    this.#timers = timers
  }

  get isEmpty(): boolean {
    return this.#lines.size === 0
  }

  /** @returns false, without calling `proceed`, if the write need not wait */
  add(write: QueuedWrite): boolean {
    const nowMs = this.#credit()
    const sizeClass = sizeClassOf(write.bytes)
    const line = this.#lines.get(sizeClass) ?? { writes: [], creditMs: 0 }
    const hasRoom = (write.range?.bytes ?? 0) < WINDOW_BYTES
    if (line.writes.length === 0 && hasRoom && costMs(write) <= this.#spareMs + OVERDRAFT_MS) {
      this.#spareMs -= costMs(write)
      return false
    }
    // Every line may have one write, or a flood of large writes would get the small ones refused.
    if (line.writes.length > 0 && this.#bytes + write.bytes > limits.pendingBytesMax) write.proceed(TOO_FAST)
    else {
      line.writes.push({ ...write, untilMs: nowMs + write.timeoutMs })
      this.#lines.set(sizeClass, line)
      this.#bytes += write.bytes
      this.delayed++
      this.#cancelTick ??= this.#timers.after(TICK_MS, this.#tick)
    }
    return true
  }

  /** Refuses the writes that wait. */
  close(why: KvError): void {
    this.#cancelTick?.()
    const writes = [...this.#lines.values()].flatMap((line) => line.writes)
    this.#lines.clear()
    for (const write of writes) write.proceed(why)
  }

  /** @returns the time */
  #credit(): number {
    const nowMs = this.#clock.monotonicMs()
    // A tick that comes late on a busy node must not cost the lines their time.
    const spareMaxMs = this.#lines.size > 0 ? COST_MAX_MS : BURST_MS
    this.#spareMs = Math.min(spareMaxMs, this.#spareMs + nowMs - this.#creditedMs)
    this.#creditedMs = nowMs
    return nowMs
  }

  readonly #tick = (): void => {
    const nowMs = this.#credit()
    const shareMs = Math.max(0, this.#spareMs) / this.#lines.size
    const ended: [QueuedWrite, KvError | null][] = []
    /** The bytes in each range, with those that this tick admits. */
    const windows = new Map<object | undefined, number>()
    for (const [sizeClass, line] of this.#lines) {
      this.#spareMs -= shareMs
      line.creditMs = Math.min(COST_MAX_MS, line.creditMs + shareMs)
      let isTurn = true
      line.writes = line.writes.filter((write) => {
        const windowBytes = write.range ? (windows.get(write.range) ?? write.range.bytes) : 0
        // A range without room must not hold up the others.
        if (windowBytes < WINDOW_BYTES) isTurn &&= costMs(write) <= line.creditMs
        const isAdmitted = isTurn && windowBytes < WINDOW_BYTES
        if (!isAdmitted && nowMs < write.untilMs) return true
        if (isAdmitted) {
          line.creditMs -= costMs(write)
          windows.set(write.range, windowBytes + write.bytes)
        }
        ended.push([write, isAdmitted ? null : TOO_FAST])
        this.#bytes -= write.bytes
        return false
      })
      if (line.writes.length > 0) continue
      this.#spareMs += line.creditMs
      this.#lines.delete(sizeClass)
    }
    // The lines have had their share, so what they returned is unused.
    this.#spareMs = Math.min(BURST_MS, this.#spareMs)
    this.#cancelTick = this.#lines.size > 0 ? this.#timers.after(TICK_MS, this.#tick) : null
    for (const [write, refusal] of ended) write.proceed(refusal)
  }
}
