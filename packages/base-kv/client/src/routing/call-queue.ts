/**
 * Limits a client's concurrent calls of one kind. Further calls wait in the order of their arrival, until their deadline.
 *
 * Under lasting overload, the first call in such a queue is always about to expire. Starting it would waste the cluster's
 * work and leave its outcome unknown, and no call would ever succeed. The queue therefore refuses a call that has less time
 * left than recent calls have needed.
 */
import { KvError, limits } from '@base-kv/base'
import { notStarted, onAbort } from '../abort.ts'
import { Alarm, type Wheel } from './wheel.ts'

/** A call starts only if it has this many times the duration of recent calls left. */
const TIME_MARGIN = 1.5
const NO_SAMPLES = [0, 0] as const

export interface CallQueueOptions {
  /** The calls in the plural, for error messages. */
  readonly noun: string
  readonly countMax: number
  /** A further call starts while the running ones have fewer bytes. */
  readonly bytesMax?: number
  /** The calls keep their room beyond their deadline, so their duration says nothing about the next one. */
  readonly isLongLived?: boolean
  readonly hint?: string
}

export interface CallQueueDeps {
  readonly wheel: Wheel
  nowMs(): number
}

export interface WaitingCall {
  readonly bytes: number
  readonly deadlineMs: number
  /** The call has room now, and must `release` it. */
  start(): void
  fail(error: KvError): void
}

/** A link of the queue. The alarm is the call's deadline. */
class Place extends Alarm {
  previous: Place | undefined = undefined
  next: Place | undefined = undefined
  isQueued = true
  readonly call: WaitingCall
  readonly #expired: (place: Place) => void

  constructor(call: WaitingCall, expired: (place: Place) => void) {
    super()
    this.call = call
    this.#expired = expired
  }

  override ring(): void {
    this.#expired(this)
  }
}

export class CallQueue {
  readonly #options: CallQueueOptions
  readonly #bytesMax: number
  readonly #deps: CallQueueDeps
  #runningCount = 0
  #runningBytes = 0
  #first: Place | undefined
  #last: Place | undefined
  #waitingCount = 0
  #waitingBytes = 0
  /**
   * The durations of the two latest sampled calls since the queue was last empty. Sampled calls do not overlap, so an outage or
   * one slow call lengthens only one of them.
   */
  #samplesMs: readonly [number, number] = NO_SAMPLES
  /** When the latest sampled call ended. */
  #sampledMs = Number.NEGATIVE_INFINITY
  #isStartScheduled = false

  constructor(options: CallQueueOptions, deps: CallQueueDeps) {
    this.#options = options
    this.#bytesMax = options.bytesMax ?? Infinity
    this.#deps = deps
  }

  /** Whether no call is running or waiting. */
  get isEmpty(): boolean {
    return this.#runningCount === 0 && this.#first === undefined
  }

  /** Takes room if the call need not wait. The caller must then `release` it. */
  tryEnter(bytes: number): boolean {
    if (this.#first !== undefined || this.#isFull) return false
    this.#take(bytes)
    return true
  }

  /**
   * Queues a call that `tryEnter` has turned down, and later calls its `start` or `fail`. A full queue fails it at once.
   * @returns a function that leaves the queue, and does nothing once the call has left it
   */
  wait(call: WaitingCall): () => void {
    if (this.#waitingCount >= limits.clientWaitingMax || this.#waitingBytes >= limits.clientWaitingBytesMax) {
      call.fail(this.#overloaded('and its queue is full'))
      return () => {}
    }
    const place = new Place(call, this.#refuse)
    place.previous = this.#last
    if (this.#last) this.#last.next = place
    else this.#first = place
    this.#last = place
    this.#waitingCount++
    this.#waitingBytes += call.bytes
    const nowMs = this.#deps.nowMs()
    this.#deps.wheel.set(place, call.deadlineMs - nowMs, nowMs)
    return () => this.#remove(place)
  }

  /** @param startMs when the call got its room */
  release(bytes: number, startMs: number): void {
    this.#runningCount--
    this.#runningBytes -= bytes
    if (this.#first === undefined) return
    if (!this.#options.isLongLived && startMs >= this.#sampledMs) {
      this.#sampledMs = this.#deps.nowMs()
      this.#samplesMs = [this.#samplesMs[1], this.#sampledMs - startMs]
    }
    if (this.#isStartScheduled) return
    this.#isStartScheduled = true
    // The caller may be iterating over the calls of a connection, which a new call would change.
    queueMicrotask(() => this.#startWaiting())
  }

  /**
   * Waits for room for a call without bytes.
   * @returns a function that releases the room, and may be called repeatedly
   * @throws KvError TryLater, or Cancelled if the signal aborts first
   */
  enter(timeoutMs: number, signal?: AbortSignal): Promise<() => void> {
    if (signal?.aborted) return Promise.reject(notStarted(signal))
    if (this.tryEnter(0)) return Promise.resolve(this.#releaseOnce())
    const { promise, resolve, reject } = Promise.withResolvers<() => void>()
    const start = (): void => resolve(this.#releaseOnce())
    const leave = this.wait({ bytes: 0, deadlineMs: this.#deps.nowMs() + timeoutMs, start, fail: reject })
    const cancel = (): void => {
      leave()
      reject(notStarted(signal as AbortSignal))
    }
    return promise.finally(onAbort(signal, cancel))
  }

  /** Fails the waiting calls. */
  fail(error: KvError): void {
    while (this.#first) {
      const { call } = this.#first
      this.#remove(this.#first)
      call.fail(error)
    }
  }

  get #isFull(): boolean {
    return this.#runningCount >= this.#options.countMax || this.#runningBytes >= this.#bytesMax
  }

  #take(bytes: number): void {
    this.#runningCount++
    this.#runningBytes += bytes
  }

  #releaseOnce(): () => void {
    const startMs = this.#deps.nowMs()
    let isHeld = true
    return () => {
      if (isHeld) this.release(0, startMs)
      isHeld = false
    }
  }

  #startWaiting(): void {
    this.#isStartScheduled = false
    const earliestEndMs = this.#deps.nowMs() + TIME_MARGIN * Math.min(...this.#samplesMs)
    for (let place = this.#first; place && !this.#isFull; place = this.#first) {
      if (place.call.deadlineMs <= earliestEndMs) {
        this.#refuse(place)
        continue
      }
      this.#remove(place)
      this.#take(place.call.bytes)
      place.call.start()
    }
  }

  readonly #refuse = (place: Place): void => {
    this.#remove(place)
    place.call.fail(this.#overloaded('so the call could not start in time'))
  }

  #remove(place: Place): void {
    if (!place.isQueued) return
    place.isQueued = false
    const { previous, next } = place
    if (previous) previous.next = next
    else this.#first = next
    if (next) next.previous = previous
    else this.#last = previous
    place.previous = place.next = undefined
    this.#waitingCount--
    this.#waitingBytes -= place.call.bytes
    this.#deps.wheel.cancel(place)
    if (this.#first === undefined) this.#samplesMs = NO_SAMPLES
  }

  #overloaded(consequence: string): KvError {
    const { noun, hint = 'make fewer calls at once or increase the timeout, and check base-kv status' } = this.#options
    return new KvError('TryLater', `the client is overloaded with ${noun}, ${consequence}`, { hint })
  }
}
