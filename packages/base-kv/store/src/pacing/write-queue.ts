/**
 * A token bucket whose tokens are milliseconds: a write costs its size divided by the allowed rate. It waits until that
 * much time has been credited, and its range's window of unanswered writes has room. Writes of about the same size wait
 * in one line, and the lines share the time equally. A small write therefore never waits for large ones, and large ones
 * never starve. Within a line the ranges alternate, so that a range does not wait for the backlog of another.
 */
import { type Clock, KvError, limits, type Timers } from '@base-kv/base'

const TICK_MS = 10
/** Unused time that later writes may spend. */
const BURST_MS = 50
/** A write that finds its line empty may borrow this much, so that an occasional one does not wait for a tick. */
const OVERDRAFT_MS = 10
/**
 * The most that one write costs. However slow the store is, the write at the head of a line thus proceeds before its
 * caller's deadline.
 */
const COST_MAX_MS = 1_000
/** A range without a backlog may fill the queue to this multiple of its size, so that another's flood does not shut it out. */
const NO_BACKLOG_ROOM = 1.5
/** The same for a range with a short backlog. It is less, because all backlogs are short if many ranges flood the queue. */
const SHORT_BACKLOG_ROOM = 1.25
/** A backlog is short while it takes about this share of the queue's size, or less. */
const SHORT_BACKLOG_SHARE = 1 / 64

/**
 * The unanswered bytes of a range at which large writes wait. Raft sends a follower no more at once, so further writes
 * would only queue in the range, in front of the small ones.
 */
export const WINDOW_BYTES = limits.inflightAppendBytesMax
/** Writes up to this size ignore the window. Admission control bounds their number. */
export const SMALL_BYTES = 1024

/** One shared instance, because an overloaded node cannot afford a stack trace per rejection. */
export const TOO_FAST = new KvError('TryLater', 'writes arrive faster than the cluster can store them', {
  hint: 'retry with backoff, or keep fewer writes in flight',
})

export interface Pace {
  readonly bytesPerSecond: number
  /** The error for a write that cannot wait for that rate any longer. Null lets such a write proceed. */
  readonly refusal: KvError | null
}

interface QueuedRange {
  readonly isLeader: boolean
  readonly driver: { readonly unanswered: { readonly bytes: number } }
}

export interface QueuedWrite {
  readonly bytes: number
  /** Absent for a part of a snapshot. */
  readonly range?: QueuedRange
  /** How long it may wait. */
  readonly timeoutMs: number
  /** Lowers the size of the queue from `limits.pendingBytesMax`, while its rate is limited. */
  readonly queueBytesMax?: number
  /** Called once, and never from within `add`, unless the queue is full. */
  proceed(refusal: KvError | null): void
}

/** The writes of one range in a line, oldest first. */
interface Backlog {
  writes: (QueuedWrite & { readonly untilMs: number })[]
  /** The line's count of admitted writes when it last admitted one of this range. The range with the lowest goes next. */
  lastAdmission: number
}

interface Line {
  /** An empty backlog stays, so that its range keeps its place. */
  readonly backlogs: Map<QueuedRange | undefined, Backlog>
  admissions: number
  creditMs: number
}

/** What one tick has decided so far. */
interface Decisions {
  readonly ended: [QueuedWrite, KvError | null][]
  readonly admittedBytes: Map<QueuedRange | undefined, number>
}

/** Up to 256 bytes, up to 1 KiB, up to 4 KiB, and so on. */
const sizeClassOf = (bytes: number): number => Math.ceil(Math.log2(Math.max(1, bytes / 256)) / 2)

/** @param admittedBytes what its range has been given since it last counted its unanswered writes */
const hasRoom = ({ bytes, range }: QueuedWrite, admittedBytes = 0): boolean =>
  bytes <= SMALL_BYTES || !range || range.driver.unanswered.bytes + admittedBytes < WINDOW_BYTES

const hasWrites = ({ writes }: Backlog): boolean => writes.length > 0

export class WriteQueue {
  /** A new pace also applies to the writes that are already waiting. */
  pace: Pace
  readonly #clock: Clock
  readonly #timers: Timers
  /** By size class. Invariant: none is empty. */
  readonly #lines = new Map<number, Line>()
  #bytes = 0
  /** Time that has passed and that no line has got yet. */
  #spareMs = BURST_MS
  #creditedMs = Number.NEGATIVE_INFINITY
  #cancelTick: (() => void) | null = null

  constructor(pace: Pace, { clock, timers }: { readonly clock: Clock; readonly timers: Timers }) {
    this.pace = pace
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
    const isFirst = !this.#lines.has(sizeClass)
    if (isFirst && hasRoom(write) && this.#costMs(write) <= this.#spareMs + OVERDRAFT_MS) {
      this.#spareMs -= this.#costMs(write)
      return false
    }
    const line: Line = this.#lines.get(sizeClass) ?? { backlogs: new Map(), admissions: 0, creditMs: 0 }
    const backlog = line.backlogs.get(write.range) ?? { writes: [], lastAdmission: 0 }
    // Every line may have one write. A flood of large writes would otherwise get the small ones refused.
    if (!isFirst && this.#bytes + write.bytes > this.#bytesMax(write, backlog)) {
      const refusal = hasRoom(write) ? this.pace.refusal : TOO_FAST
      if (refusal) write.proceed(refusal)
      return refusal !== null
    }
    backlog.writes.push({ ...write, untilMs: nowMs + write.timeoutMs })
    line.backlogs.set(write.range, backlog)
    this.#lines.set(sizeClass, line)
    this.#bytes += write.bytes
    this.#cancelTick ??= this.#timers.after(TICK_MS, this.#tick)
    return true
  }

  /** Refuses the writes that wait. */
  close(why: KvError): void {
    this.#cancelTick?.()
    const backlogs = [...this.#lines.values()].flatMap((line) => [...line.backlogs.values()])
    this.#lines.clear()
    for (const write of backlogs.flatMap(({ writes }) => writes)) write.proceed(why)
  }

  #bytesMax({ bytes, queueBytesMax = Infinity }: QueuedWrite, { writes }: Backlog): number {
    const sizeBytes = Math.min(limits.pendingBytesMax, this.pace.bytesPerSecond < Infinity ? queueBytesMax : Infinity)
    if (writes.length === 0) return NO_BACKLOG_ROOM * sizeBytes
    return writes.length * bytes <= SHORT_BACKLOG_SHARE * sizeBytes ? SHORT_BACKLOG_ROOM * sizeBytes : sizeBytes
  }

  #costMs({ bytes }: QueuedWrite): number {
    return Math.min(COST_MAX_MS, (1_000 * bytes) / this.pace.bytesPerSecond)
  }

  /**
   * Adds the time since the last call to the spare time.
   * @returns the current monotonic time
   */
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
    const decisions: Decisions = { ended: [], admittedBytes: new Map() }
    for (const [sizeClass, line] of this.#lines) {
      this.#spareMs -= shareMs
      line.creditMs = Math.min(COST_MAX_MS, line.creditMs + shareMs)
      const backlogs = [...line.backlogs.values()].filter(hasWrites)
      this.#admitPaid(line, backlogs, decisions)
      for (const backlog of backlogs) this.#endOverdue(backlog, nowMs, decisions)
      if (backlogs.some(hasWrites)) continue
      this.#spareMs += line.creditMs
      this.#lines.delete(sizeClass)
    }
    // The lines have had their share, so what they returned is unused.
    this.#spareMs = Math.min(BURST_MS, this.#spareMs)
    this.#cancelTick = this.#lines.size > 0 ? this.#timers.after(TICK_MS, this.#tick) : null
    for (const [write, refusal] of decisions.ended) write.proceed(refusal)
  }

  /** Spends the line's credit on one write of each range at a time. */
  #admitPaid(line: Line, backlogs: readonly Backlog[], decisions: Decisions): void {
    const rotation = backlogs.toSorted((one, other) => one.lastAdmission - other.lastAdmission)
    for (const backlog of rotation) {
      const [write] = backlog.writes
      // A range without room must not hold up the others.
      if (!write || write.range?.isLeader === false || !hasRoom(write, decisions.admittedBytes.get(write.range)))
        continue
      if (this.#costMs(write) > line.creditMs) return
      line.creditMs -= this.#costMs(write)
      backlog.lastAdmission = ++line.admissions
      backlog.writes.shift()
      this.#end(write, null, decisions)
      rotation.push(backlog)
    }
  }

  #endOverdue(backlog: Backlog, nowMs: number, decisions: Decisions): void {
    backlog.writes = backlog.writes.filter((write) => {
      // The gateway forwards a write whose range has another leader now.
      const hasMoved = write.range?.isLeader === false
      if (!hasMoved && nowMs < write.untilMs) return true
      const refusal = hasRoom(write, decisions.admittedBytes.get(write.range)) ? this.pace.refusal : TOO_FAST
      this.#end(write, hasMoved ? null : refusal, decisions)
      return false
    })
  }

  #end(write: QueuedWrite, refusal: KvError | null, { ended, admittedBytes }: Decisions): void {
    if (!refusal) admittedBytes.set(write.range, (admittedBytes.get(write.range) ?? 0) + write.bytes)
    ended.push([write, refusal])
    this.#bytes -= write.bytes
  }
}
