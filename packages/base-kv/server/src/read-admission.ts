/**
 * Admits reads by bytes and time, before they run. A small request can have a large answer or wait for the disk, and one ReadIndex round releases
 * thousands of reads at once: running them all would stall the event loop past the election timeout and buffer answers
 * faster than clients take them.
 */
import { type Clock, KvError, limits, type Timers } from '@base-kv/base'
import { IdleAnswer, idleAnswers } from './deferrals.ts'

/** The event loop gets to do other work once queries have read this much, or have run for this long. */
const SLICE_BYTES = 2 * 1024 * 1024
const SLICE_MS = 50
/** Asynchronous queries of one kind, whose size is not known yet, that may be started and unfinished in one period. */
const UNFINISHED_MAX = 64
/** After this time a query no longer counts as unfinished: it may be a long poll. */
const UNFINISHED_PERIOD_MS = 100
/** The same while queries wait for a disk, whose queue would otherwise grow without bound. */
const DISK_PERIOD_MS = 2_000
const POLL_MS = 5
const WAITING_MAX = 64 * 1024
/** Beyond that there is a reserve for consumers with few waiting reads, so that large backlogs do not shut them out. */
const MODEST_RESERVE = 16 * 1024
const MODEST_MAX = 64
const WAIT_MS_MAX = 10_000

/** Where the answers of reads go: a call, or a stream of many operations. */
export interface ReadConsumer {
  hasRoomFor?(bytes: number): boolean
  /** Its waiting reads are refused when none could run for this long. Default 10 s. */
  readonly stallTimeoutMs?: number
  readonly cancelled?: boolean
}

export interface AdmittedRead {
  readonly store: string
  readonly kind: number
  /** Default: `deadline`, which for a unary call is the call itself. */
  readonly consumer?: ReadConsumer
  readonly deadline?: (ReadConsumer & { remainingMs(): number }) | null
}

interface Waiting {
  readonly read: AdmittedRead
  resume(error: KvError | null): void
}

interface Queue {
  readonly reads: Set<Waiting>
  movedAtMs: number
  /** One of its reads found no room at the consumer. */
  hasLackedRoom?: boolean
}

const INTERNAL: ReadConsumer = {}
const consumerOf = (read: AdmittedRead): ReadConsumer => read.consumer ?? read.deadline ?? INTERNAL
const kindOf = ({ store, kind }: AdmittedRead): string => `${store} ${kind}`
const overloaded = (): KvError =>
  new KvError('TryLater', 'too many large reads are waiting on this node', {
    hint: 'read pending responses first, or reduce concurrency',
  })

export class ReadAdmission {
  readonly #clock: Clock
  readonly #timers: Timers
  /** Served round-robin, so one client's backlog does not delay the others. */
  readonly #queues = new Map<ReadConsumer, Queue>()
  #waiting = 0
  /** A read that has waited is being started, and may ask for admission again. */
  #isResuming = false
  /** The used share of the slice. */
  #sliceUsed = 0
  #unfinished = new Map<string, number>()
  #unfinishedSinceMs = 0
  #periodMs = UNFINISHED_PERIOD_MS
  #cancelTimer: (() => void) | null = null

  constructor({ clock, timers }: { readonly clock: Clock; readonly timers: Timers }) {
    this.#clock = clock
    this.#timers = timers
  }

  admits(read: AdmittedRead): boolean {
    if (!this.#mayRun(read)) return false
    if (this.#waiting === 0 || this.#isResuming) return true
    // Otherwise a steady flow of new reads would take all the room, and the waiting ones would starve.
    const queue = this.#queues.get(consumerOf(read))
    const [first] = queue?.hasLackedRoom ? queue.reads : []
    return !first || !this.#mayRun(first.read)
  }

  #mayRun(read: AdmittedRead): boolean {
    if (this.#sliceUsed >= 1) return false
    if (this.#unfinished.size > 0 && (this.#unfinished.get(kindOf(read)) ?? 0) >= UNFINISHED_MAX) return false
    return consumerOf(read).hasRoomFor?.(limits.requestBytesMax) ?? true
  }

  /** Calls `resume` once: with null when the read may run, or with the reason why it will not. */
  wait(read: AdmittedRead, resume: Waiting['resume']): void {
    const consumer = consumerOf(read)
    const isModest = (this.#queues.get(consumer)?.reads.size ?? 0) < MODEST_MAX
    if (this.#waiting >= WAITING_MAX + (isModest ? MODEST_RESERVE : 0)) return resume(overloaded())
    const queue = this.#queues.getOrInsertComputed(consumer, () => ({
      reads: new Set(),
      movedAtMs: this.#clock.monotonicMs(),
    }))
    queue.reads.add({ read, resume })
    queue.hasLackedRoom ||= consumer.hasRoomFor?.(limits.requestBytesMax) === false
    this.#waiting++
    this.#schedule(0)
  }

  /**
   * Runs or starts an admitted query, and accounts for it.
   * @param areReadsSlow whether it waits for the disk, unless it answers at once
   * @throws what `query` throws
   */
  run(
    read: AdmittedRead,
    query: () => Uint8Array | Promise<Uint8Array>,
    areReadsSlow = false,
  ): Uint8Array | Promise<Uint8Array> {
    const startMs = this.#clock.monotonicMs()
    const answer = query()
    const isPending = answer instanceof Promise
    this.#spend((this.#clock.monotonicMs() - startMs) / SLICE_MS + (isPending ? 0 : answer.length / SLICE_BYTES))
    if (isPending) this.#track(read, answer, areReadsSlow)
    return answer
  }

  #track(read: AdmittedRead, answer: Promise<Uint8Array>, areReadsSlow: boolean): void {
    if (answer instanceof IdleAnswer || idleAnswers.has(answer)) return
    const unfinished = this.#unfinished
    const kind = kindOf(read)
    if (unfinished.size === 0) {
      this.#unfinishedSinceMs = this.#clock.monotonicMs()
      this.#periodMs = UNFINISHED_PERIOD_MS
    }
    if (areReadsSlow) this.#periodMs = DISK_PERIOD_MS
    unfinished.set(kind, (unfinished.get(kind) ?? 0) + 1)
    const finish = (bytes: number): void => {
      const left = (unfinished.get(kind) ?? 1) - 1
      if (left === 0) unfinished.delete(kind)
      else unfinished.set(kind, left)
      this.#spend(bytes / SLICE_BYTES)
      // The disk should not idle until the next slice, and the place should go to a read that has waited.
      if (areReadsSlow && left === UNFINISHED_MAX - 1) this.#serveNext(kind)
    }
    answer.then(
      ({ length }) => finish(length),
      () => finish(0),
    )
  }

  close(): void {
    this.#cancelTimer?.()
    this.#cancelTimer = null
    const error = new KvError('TryLater', 'this node is stopping')
    for (const queue of this.#queues.values()) for (const one of queue.reads) this.#release(queue, one, error)
    this.#queues.clear()
  }

  #spend(share: number): void {
    this.#sliceUsed += share
    // Renewed early, so that a steady flow of small reads never has to wait.
    if (this.#sliceUsed >= 1 / 2) this.#schedule(0)
  }

  #schedule(delayMs: number): void {
    this.#cancelTimer ??= this.#timers.after(delayMs, () => this.#nextSlice())
  }

  #nextSlice(): void {
    const nowMs = this.#clock.monotonicMs()
    this.#cancelTimer = null
    this.#sliceUsed = 0
    if (nowMs - this.#unfinishedSinceMs >= this.#periodMs) this.#unfinished = new Map()
    const waitingBefore = this.#waiting
    for (const [consumer, queue] of [...this.#queues]) {
      if (this.#sliceUsed >= 1) break
      if (this.#serve(consumer, queue, nowMs, Infinity)) this.#moveToEnd(consumer, queue)
    }
    if (this.#waiting > 0) this.#schedule(this.#waiting < waitingBefore ? 0 : POLL_MS)
  }

  #serveNext(kind: string): void {
    if (this.#sliceUsed >= 1) return
    for (const [consumer, queue] of this.#queues) {
      const [first] = queue.reads
      if (!first || kindOf(first.read) !== kind) continue
      if (this.#serve(consumer, queue, this.#clock.monotonicMs(), 1)) return this.#moveToEnd(consumer, queue)
    }
  }

  #moveToEnd(consumer: ReadConsumer, queue: Queue): void {
    this.#queues.delete(consumer)
    if (queue.reads.size > 0) this.#queues.set(consumer, queue)
  }

  /** @returns whether any read has left the queue */
  #serve(consumer: ReadConsumer, queue: Queue, nowMs: number, countMax: number): boolean {
    let count = 0
    for (const one of queue.reads) {
      const isAbandoned = consumer.cancelled === true || (one.read.deadline?.remainingMs() ?? 1) <= 0
      if (!isAbandoned && this.#mayRun(one.read)) {
        queue.movedAtMs = nowMs
        this.#release(queue, one, null)
      } else if (isAbandoned || nowMs - queue.movedAtMs >= (consumer.stallTimeoutMs ?? WAIT_MS_MAX)) {
        this.#release(queue, one, overloaded())
      } else break
      if (++count === countMax) break
    }
    return count > 0
  }

  #release(queue: Queue, one: Waiting, error: KvError | null): void {
    queue.reads.delete(one)
    this.#waiting--
    this.#isResuming = true
    try {
      one.resume(error)
    } finally {
      this.#isResuming = false
    }
  }
}
