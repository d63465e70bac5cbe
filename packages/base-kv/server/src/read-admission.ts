/**
 * Admits reads by bytes, before they run. A small request can have a large answer, and one ReadIndex round releases
 * thousands of reads at once: running them all would stall the event loop past the election timeout and buffer answers
 * faster than clients take them.
 */
import { type Clock, KvError, limits, type Timers } from '@base-kv/base/internal'
import { IdleAnswer, idleAnswers } from './deferrals.ts'

/** Bytes read before the event loop gets to do other work. */
const SLICE_BYTES = 2 * 1024 * 1024
/** Asynchronous queries of one kind, whose size is not known yet, that may be started and unfinished in one period. */
const UNFINISHED_MAX = 64
/** After this time a query no longer counts as unfinished: it may be a long poll. */
const UNFINISHED_PERIOD_MS = 100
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
  #sliceBytes = 0
  #unfinished = new Map<string, number>()
  #unfinishedSinceMs = 0
  #cancelTimer: (() => void) | null = null

  constructor({ clock, timers }: { readonly clock: Clock; readonly timers: Timers }) {
    this.#clock = clock
    this.#timers = timers
  }

  admits(read: AdmittedRead): boolean {
    if (this.#sliceBytes >= SLICE_BYTES) return false
    if (this.#unfinished.size > 0 && (this.#unfinished.get(kindOf(read)) ?? 0) >= UNFINISHED_MAX) return false
    return consumerOf(read).hasRoomFor?.(limits.requestBytesMax) ?? true
  }

  /** Calls `resume` once: with null when the read may run, or with the reason why it will not. */
  wait(read: AdmittedRead, resume: Waiting['resume']): void {
    const consumer = consumerOf(read)
    const isModest = (this.#queues.get(consumer)?.reads.size ?? 0) < MODEST_MAX
    if (this.#waiting >= WAITING_MAX + (isModest ? MODEST_RESERVE : 0)) return resume(overloaded())
    const queue = this.#queues.get(consumer) ?? { reads: new Set(), movedAtMs: this.#clock.monotonicMs() }
    this.#queues.set(consumer, queue)
    queue.reads.add({ read, resume })
    this.#waiting++
    this.#schedule(0)
  }

  /** Accounts for a query that has just been run or started. */
  charge(read: AdmittedRead, answer: Uint8Array | Promise<Uint8Array>): void {
    if (!(answer instanceof Promise)) return this.#spend(answer.length)
    if (answer instanceof IdleAnswer || idleAnswers.has(answer)) return
    const unfinished = this.#unfinished
    const kind = kindOf(read)
    if (unfinished.size === 0) this.#unfinishedSinceMs = this.#clock.monotonicMs()
    unfinished.set(kind, (unfinished.get(kind) ?? 0) + 1)
    const finish = (bytes: number): void => {
      const left = (unfinished.get(kind) ?? 1) - 1
      if (left === 0) unfinished.delete(kind)
      else unfinished.set(kind, left)
      this.#spend(bytes)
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

  #spend(bytes: number): void {
    this.#sliceBytes += bytes
    // Renewed early, so that a steady flow of small reads never has to wait.
    if (this.#sliceBytes >= SLICE_BYTES / 2) this.#schedule(0)
  }

  #schedule(delayMs: number): void {
    this.#cancelTimer ??= this.#timers.after(delayMs, () => this.#nextSlice())
  }

  #nextSlice(): void {
    const nowMs = this.#clock.monotonicMs()
    this.#cancelTimer = null
    this.#sliceBytes = 0
    if (nowMs - this.#unfinishedSinceMs >= UNFINISHED_PERIOD_MS) this.#unfinished = new Map()
    const waitingBefore = this.#waiting
    for (const [consumer, queue] of [...this.#queues]) {
      if (this.#sliceBytes >= SLICE_BYTES) break
      this.#serve(consumer, queue, nowMs)
      this.#queues.delete(consumer)
      if (queue.reads.size > 0) this.#queues.set(consumer, queue)
    }
    if (this.#waiting > 0) this.#schedule(this.#waiting < waitingBefore ? 0 : POLL_MS)
  }

  #serve(consumer: ReadConsumer, queue: Queue, nowMs: number): void {
    for (const one of queue.reads) {
      const isAbandoned = consumer.cancelled === true || (one.read.deadline?.remainingMs() ?? 1) <= 0
      if (!isAbandoned && this.admits(one.read)) {
        queue.movedAtMs = nowMs
        this.#release(queue, one, null)
      } else if (isAbandoned || nowMs - queue.movedAtMs >= (consumer.stallTimeoutMs ?? WAIT_MS_MAX)) {
        this.#release(queue, one, overloaded())
      } else return
    }
  }

  #release(queue: Queue, one: Waiting, error: KvError | null): void {
    queue.reads.delete(one)
    this.#waiting--
    one.resume(error)
  }
}
