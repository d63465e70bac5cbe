/**
 * The answering side of a stream that carries many operations: answers of one turn share a frame, frames stay small
 * enough for any reader, and a reader that is slow is not sent to without end.
 */
import { KvError, limits } from '@base-kv/base'
import type { BidiStream } from '@base-kv/rpc'
import type { Held, Intake } from './intake.ts'

/** Bytes after which a frame is not made longer. A largest answer on top still fits in what clients take. */
const FRAME_BYTES = 256 * 1024
/** What an answer takes beside its bytes. */
const ANSWER_BYTES = 64

export class Answers<T> implements Held {
  readonly #stream: BidiStream
  readonly #encode: (answers: T[]) => Uint8Array
  #waiting: T[] = []
  #bytes = 0
  #open = 0
  // Sent since the reader had taken everything.
  #unreadBytes = 0
  // Nothing more is read.
  #ended = false
  #sendAsked = false
  #draining = false
  // The node has enough to do.
  #isHeld = false
  readonly #intake: Intake | null

  /** @param intake of a stream whose operations count as the node's clients' */
  constructor(stream: BidiStream, encode: (answers: T[]) => Uint8Array, intake: Intake | null = null) {
    this.#stream = stream
    this.#encode = encode
    this.#intake = intake
    intake?.join(this)
    const endWhenAnswered = () => {
      this.#ended = true
      if (this.#open === 0 && !this.#sendAsked) this.#end()
    }
    stream.onEnd = endWhenAnswered
    // What was not read by then has not been looked at: the OK at the end tells the other side so.
    stream.onShutdown = () => {
      stream.pause()
      endWhenAnswered()
    }
  }

  /** One more operation was read. False: too many wait already; it is to be answered all the same, at once. */
  begin(): boolean {
    this.#open++
    this.#intake?.began(this)
    return this.#open <= limits.pipelineInFlightMax
  }

  /** What a read is told instead of its answer when the reader leaves too much lying: small questions have large answers. */
  refusal(): KvError | null {
    if (this.#unreadBytes + this.#bytes < limits.unreadBytesMax) return null
    return new KvError('TryLater', `${limits.unreadBytesMax} bytes of responses are unread`, {
      hint: 'read pending responses first, or reduce concurrency',
    })
  }

  /** @param bytes of the reply in it */
  answer(answer: T, bytes: number): void {
    this.#open--
    this.#intake?.answered()
    if (this.#bytes > 0 && this.#bytes + bytes > FRAME_BYTES) this.#send()
    this.#waiting.push(answer)
    this.#bytes += bytes + ANSWER_BYTES
    if (this.#sendAsked) return
    this.#sendAsked = true
    queueMicrotask(this.#sendLast)
  }

  hold(): void {
    this.#isHeld = true
    this.#stream.pause()
  }

  release(): void {
    this.#isHeld = false
    this.#readOn()
  }

  /** Nothing comes of this stream any more. */
  gone(): void {
    this.#intake?.leave(this)
  }

  readonly #sendLast = (): void => {
    this.#sendAsked = false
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
    if (hasRoom || this.#draining) return
    // Nothing more is read until the reader has taken what is there.
    this.#draining = true
    this.#stream.pause()
    void this.#stream.drained().then(() => {
      this.#draining = false
      this.#unreadBytes = 0
      this.#readOn()
    })
  }

  #readOn(): void {
    if (!this.#ended && !this.#draining && !this.#isHeld) this.#stream.resume()
  }

  #end(): void {
    this.gone()
    this.#stream.end()
  }
}
