/**
 * The response side of a multiplexed stream. Batches responses into bounded frames and applies backpressure to a slow
 * reader.
 */
import { formatSize, KvError, limits } from '@base-kv/base'
import type { BidiStream } from '@base-kv/rpc'
import type { PausableStream, AdmissionControl } from './admission-control.ts'
import type { ReadConsumer } from './read-admission.ts'

/** Target frame size. Adding one maximum-size response still fits the default gRPC client limit. */
const FRAME_BYTES = 256 * 1024
/** Estimated encoding overhead per response. */
const ANSWER_BYTES = 64
/** Unread bytes at which the stream's remaining reads wait. */
const READ_AHEAD_BYTES = 2 * 1024 * 1024
/** Waiting reads are refused when the client has made no room for this long. */
const STALL_TIMEOUT_MS = 1000

export class Answers<T> implements PausableStream {
  readonly #stream: BidiStream
  readonly #encode: (answers: T[]) => Uint8Array
  #waiting: T[] = []
  #bytes = 0
  #open = 0
  // Open operations that admission control no longer counts.
  #uncounted = 0
  // Bytes written since the stream last drained.
  #unreadBytes = 0
  // No more requests will be read.
  #ended = false
  #sendScheduled = false
  #draining = false
  // Paused by admission control.
  #isPaused = false
  readonly #admission: AdmissionControl | null

  /** @param admission null for a peer stream, which is never paused */
  constructor(stream: BidiStream, encode: (answers: T[]) => Uint8Array, admission: AdmissionControl | null = null) {
    this.#stream = stream
    this.#encode = encode
    this.#admission = admission
    admission?.join(this)
    const endWhenAnswered = () => {
      this.#ended = true
      if (this.#open === 0 && !this.#sendScheduled) this.#end()
    }
    stream.onEnd = endWhenAnswered
    // On shutdown, stop reading. The final OK status tells the sender that unanswered operations were not processed.
    stream.onShutdown = () => {
      stream.pause()
      endWhenAnswered()
    }
  }

  /** Counts a received operation. Returns false over the limit; the caller must then `answer` with a rejection. */
  begin(): boolean {
    this.#open++
    this.#admission?.began(this)
    return this.#open <= limits.pipelineInFlightMax
  }

  /** Returns an error to send instead of a read result if too much is unread. Small reads can have large results. */
  refusal(): KvError | null {
    if (this.#unreadBytes + this.#bytes < limits.unreadBytesMax) return null
    return new KvError('TryLater', `${formatSize(limits.unreadBytesMax)} of responses are unread`, {
      hint: 'read pending responses first, or reduce concurrency',
    })
  }

  /** Queues a response whose payload has the given size. */
  answer(answer: T, bytes: number): void {
    this.#open--
    if (this.#uncounted > 0) this.#uncounted--
    else this.#admission?.answered()
    if (this.#bytes > 0 && this.#bytes + bytes > FRAME_BYTES) this.#send()
    this.#waiting.push(answer)
    this.#bytes += bytes + ANSWER_BYTES
    if (this.#sendScheduled) return
    this.#sendScheduled = true
    queueMicrotask(this.#sendLast)
  }

  /** Paces this stream's reads by what its client has taken. */
  consumer(call: ReadConsumer = {}): ReadConsumer {
    return {
      stallTimeoutMs: STALL_TIMEOUT_MS,
      hasRoomFor: (bytes) => this.#unreadBytes + this.#bytes < READ_AHEAD_BYTES && (call.hasRoomFor?.(bytes) ?? true),
      get cancelled() {
        return call.cancelled ?? false
      },
    }
  }

  hold(): void {
    this.#isPaused = true
    this.#stream.pause()
  }

  release(): void {
    this.#isPaused = false
    this.#readOn()
  }

  /** Removes the closed stream from admission control. */
  gone(): void {
    this.#admission?.leave(this)
  }

  readonly #sendLast = (): void => {
    this.#sendScheduled = false
    this.#send()
    if (this.#ended && this.#open === 0) this.#end()
  }

  #send(): void {
    if (this.#waiting.length === 0) return
    const frame = this.#encode(this.#waiting)
    this.#waiting = []
    this.#bytes = 0
    const hasRoom = this.#stream.write(frame)
    this.#unreadBytes = hasRoom ? 0 : this.#unreadBytes + frame.length
    if (this.#unreadBytes >= READ_AHEAD_BYTES) this.#uncount()
    if (hasRoom || this.#draining) return
    // Stop reading requests until the responses drain.
    this.#draining = true
    this.#stream.pause()
    void this.#stream.drained().then(() => {
      this.#draining = false
      this.#unreadBytes = 0
      this.#readOn()
    })
  }

  /** The open reads now wait for their own client, and must not make the node stop reading the other streams. */
  #uncount(): void {
    for (; this.#uncounted < this.#open; this.#uncounted++) this.#admission?.answered()
  }

  #readOn(): void {
    if (!this.#ended && !this.#draining && !this.#isPaused) this.#stream.resume()
  }

  #end(): void {
    this.gone()
    this.#stream.end()
  }
}
