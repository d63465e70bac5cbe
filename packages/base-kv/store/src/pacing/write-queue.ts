/**
 * Holds writes back until they have been paid for with time, and their range has room. Writes of about the same size wait in
 * one line, and the lines share the time equally. A small write therefore never waits for large ones, and large ones never
 * starve. Within a line the ranges alternate, so that a range does not wait for the backlog of another.
 */
import { type Clock, KvError, limits, type Timers } from '@base-kv/base/internal'

const TICK_MS = 10
/** Unused time that later writes may spend. */
const BURST_MS = 50
/** A write that finds its line empty may borrow this much, so that an occasional one does not wait for a tick. */
const OVERDRAFT_MS = 10
/** However slow the store is, a write at the head of its line ends its wait before the caller's deadline. */
const COST_MAX_MS = 1_000
/** A range without a backlog may fill the queue to this multiple of its size, so that another's flood does not shut it out. */
const NO_BACKLOG_ROOM = 1.5

/** Raft sends a follower no more at once. Further writes would wait in the range instead, in front of the small ones. */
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

interface Line {
  /** Sorted by round. Each range has at most one write in a round. */
  writes: (QueuedWrite & { readonly untilMs: number; round: number })[]
  /** The round of each range's newest write. */
  readonly rounds: Map<QueuedRange | undefined, number>
  /** The highest round that has been admitted. A range without room stays at the head with an earlier one. */
  admittedRound: number
  creditMs: number
}

/** Up to 256 bytes, up to 1 KiB, up to 4 KiB, and so on. */
const sizeClassOf = (bytes: number): number => Math.ceil(Math.log2(Math.max(1, bytes / 256)) / 2)

/** @param admittedBytes what its range has been given since it last counted its unanswered writes */
const hasRoom = ({ bytes, range }: QueuedWrite, admittedBytes = 0): boolean =>
  bytes <= SMALL_BYTES || !range || range.driver.unanswered.bytes + admittedBytes < WINDOW_BYTES

export class WriteQueue {
  /** It also applies to the writes that are waiting. */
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
    const line = this.#lines.get(sizeClass) ?? { writes: [], rounds: new Map(), admittedRound: 0, creditMs: 0 }
    const [head] = line.writes
    if (!head && hasRoom(write) && this.#costMs(write) <= this.#spareMs + OVERDRAFT_MS) {
      this.#spareMs -= this.#costMs(write)
      return false
    }
    const current = Math.max(head?.round ?? 0, line.admittedRound)
    const round = Math.max(current, (line.rounds.get(write.range) ?? 0) + 1)
    // Every line may have one write. A flood of large writes would otherwise get the small ones refused.
    if (head && this.#bytes + write.bytes > this.#bytesMax(write) * (round === current ? NO_BACKLOG_ROOM : 1)) {
      const refusal = hasRoom(write) ? this.pace.refusal : TOO_FAST
      if (refusal) write.proceed(refusal)
      return refusal !== null
    }
    const at = line.writes.findLastIndex((other) => other.round <= round) + 1
    line.writes.splice(at, 0, { ...write, untilMs: nowMs + write.timeoutMs, round })
    line.rounds.set(write.range, round)
    this.#lines.set(sizeClass, line)
    this.#bytes += write.bytes
    this.#cancelTick ??= this.#timers.after(TICK_MS, this.#tick)
    return true
  }

  /** Refuses the writes that wait. */
  close(why: KvError): void {
    this.#cancelTick?.()
    const writes = [...this.#lines.values()].flatMap((line) => line.writes)
    this.#lines.clear()
    for (const write of writes) write.proceed(why)
  }

  #bytesMax({ queueBytesMax = Infinity }: QueuedWrite): number {
    return Math.min(limits.pendingBytesMax, this.pace.bytesPerSecond < Infinity ? queueBytesMax : Infinity)
  }

  #costMs({ bytes }: QueuedWrite): number {
    return Math.min(COST_MAX_MS, (1_000 * bytes) / this.pace.bytesPerSecond)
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
    /** The bytes that this tick admits to each range. */
    const admitted = new Map<QueuedRange | undefined, number>()
    for (const [sizeClass, line] of this.#lines) {
      this.#spareMs -= shareMs
      line.creditMs = Math.min(COST_MAX_MS, line.creditMs + shareMs)
      let isPaid = true
      // A refused write passes its round on. Otherwise a range whose writes time out would fall further and further back.
      const returnedRounds = new Map<QueuedRange | undefined, number>()
      line.writes = line.writes.filter((write) => {
        const returned = returnedRounds.get(write.range) ?? 0
        write.round -= returned
        const admittedBytes = admitted.get(write.range) ?? 0
        const fits = hasRoom(write, admittedBytes)
        let refusal: KvError | null = null
        // The gateway forwards a write whose range has another leader now.
        if (write.range?.isLeader !== false) {
          // A range without room must not hold up the others.
          if (fits) isPaid &&= this.#costMs(write) <= line.creditMs
          if (fits && isPaid) {
            line.creditMs -= this.#costMs(write)
            line.admittedRound = Math.max(line.admittedRound, write.round)
          } else if (nowMs < write.untilMs) return true
          else refusal = fits ? this.pace.refusal : TOO_FAST
        }
        if (refusal) returnedRounds.set(write.range, returned + 1)
        else admitted.set(write.range, admittedBytes + write.bytes)
        ended.push([write, refusal])
        this.#bytes -= write.bytes
        return false
      })
      for (const [range, count] of returnedRounds) line.rounds.set(range, (line.rounds.get(range) ?? count) - count)
      if (returnedRounds.size > 0) line.writes.sort((one, other) => one.round - other.round)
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
