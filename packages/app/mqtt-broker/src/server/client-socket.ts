/** Writes to one client's stream, and closes it. */
import type { Duplex } from 'node:stream'
import { SlidingList } from '@base-kv/base'
import { Reason, reasonError } from '@base-kv/mqtt-engine'
import type { Encoded } from './packet-encoder.ts'
import type { WriteTurns } from './write-turns.ts'

/** How long a closed connection is still read. Closing a socket with unread bytes would discard the last packets sent. */
const LINGER_MS = 1_000
/** TLS and WebSocket copy what they are given, so a large payload is given to them in pieces. Each one shows progress too. */
const PIECE_BYTES = 32 * 1024

/**
 * A write fails once the client has closed its socket. Node.js would then destroy the stream, and with it the packets that
 * have arrived and are not yet read. The reading side reports the end after those.
 */
export function ignoreWriteErrors(stream: Duplex): void {
  const { _write: write, _writev: writev } = stream
  stream._write = (chunk, encoding, done) => write.call(stream, chunk, encoding, () => done())
  if (writev) stream._writev = (chunks, done) => writev.call(stream, chunks, () => done())
}

export interface ClientSocketDeps {
  readonly stream: Duplex
  readonly turns: WriteTurns
  /** How much longer the stream may stay full, once the drain timeout has passed. */
  graceMs(): number
  timedOut(error: Error): void
}

export class ClientSocket {
  readonly #stream: Duplex
  readonly #drainTimeoutMs: number
  readonly #deps: ClientSocketDeps
  /** What the stream has had no room for. It is written after the stream has drained. */
  readonly #pieces = new SlidingList<Uint8Array>()
  #whenDrained: (() => void)[] = []
  /** Runs while the stream is full. */
  #drainTimer: NodeJS.Timeout | undefined
  #isInGrace = false
  #isClosed = false

  constructor({ drainTimeoutMs }: { readonly drainTimeoutMs: number }, deps: ClientSocketDeps) {
    const { stream } = deps
    this.#stream = stream
    this.#drainTimeoutMs = drainTimeoutMs
    this.#deps = deps
    ignoreWriteErrors(stream)
    stream.on('drain', () => {
      if (this.#pieces.length === 0 || deps.turns.admit(stream.writableHighWaterMark)) this.#resume()
      else setImmediate(() => this.#resume())
    })
  }

  get isFull(): boolean {
    return this.#stream.writableNeedDrain || (this.#pieces.length > 0 && this.#stream.writable)
  }

  /** @param done called when the stream can take more, or is closed */
  write(encoded: Encoded, done?: () => void): void {
    if (!this.#stream.writable) return done && queueMicrotask(done)
    if (ArrayBuffer.isView(encoded)) this.#pieces.push(encoded)
    else {
      const [head, payload] = encoded
      this.#pieces.push(head)
      for (let at = 0; at < payload.length; at += PIECE_BYTES) this.#pieces.push(payload.subarray(at, at + PIECE_BYTES))
    }
    this.#writePieces()
    if (!this.isFull) return done && queueMicrotask(done)
    if (done) this.#whenDrained.push(done)
    if (!this.#drainTimer) this.#startDrainTimer()
  }

  refreshDrainTimeout(): void {
    if (this.#isInGrace) this.#startDrainTimer()
    else this.#drainTimer?.refresh()
  }

  close(): void {
    const stream = this.#stream
    this.#isClosed = true
    this.#drained()
    if (stream.destroyed) return this.#pieces.clear()
    const timer = setTimeout(() => stream.destroy(), LINGER_MS).unref()
    stream.once('close', () => {
      clearTimeout(timer)
      this.#pieces.clear()
    })
    stream.resume()
    this.#writePieces()
  }

  #startDrainTimer(graceMs = 0): void {
    clearTimeout(this.#drainTimer)
    this.#isInGrace = graceMs > 0
    this.#drainTimer = setTimeout(() => this.#timeOut(), graceMs || this.#drainTimeoutMs).unref()
  }

  #timeOut(): void {
    const graceMs = this.#isInGrace ? 0 : this.#deps.graceMs()
    if (graceMs > 0) this.#startDrainTimer(graceMs)
    else this.#deps.timedOut(reasonError(Reason.quotaExceeded, 'drain timeout'))
  }

  #resume(): void {
    this.#writePieces()
    if (this.isFull) this.refreshDrainTimeout()
    else this.#drained()
  }

  /** The writes of one tick share a system call. */
  #writePieces(): void {
    const stream = this.#stream
    for (let piece; stream.writable && !stream.writableNeedDrain && (piece = this.#pieces.shift());) {
      if (stream.writableCorked === 0) {
        stream.cork()
        process.nextTick(() => stream.uncork())
      }
      stream.write(piece)
    }
    if (this.#isClosed && this.#pieces.length === 0) stream.end()
  }

  #drained(): void {
    clearTimeout(this.#drainTimer)
    this.#drainTimer = undefined
    this.#isInGrace = false
    for (const done of this.#whenDrained.splice(0)) queueMicrotask(done)
  }
}
