/** Writes to one client's stream, and closes it. */
import type { Duplex } from 'node:stream'
import { Reason, reasonError } from '@base-kv/mqtt-engine/internal'

/** How long a closed connection is still read. Closing a socket with unread bytes would discard the last packets sent. */
const LINGER_MS = 1_000

/**
 * A write fails once the client has closed its socket. Node.js would then destroy the stream, and with it the packets that
 * have arrived and are not yet read. The reading side reports the end after those.
 */
export function ignoreWriteErrors(stream: Duplex): void {
  const { _write: write, _writev: writev } = stream
  stream._write = (chunk, encoding, done) => write.call(stream, chunk, encoding, () => done())
  if (writev) stream._writev = (chunks, done) => writev.call(stream, chunks, () => done())
}

export class ClientSocket {
  readonly #stream: Duplex
  readonly #drainTimeoutMs: number
  readonly #onTimeout: (error: Error) => void
  #whenDrained: (() => void)[] = []
  /** Runs while the stream is full. */
  #drainTimer: NodeJS.Timeout | undefined

  constructor(stream: Duplex, drainTimeoutMs: number, onTimeout: (error: Error) => void) {
    this.#stream = stream
    this.#drainTimeoutMs = drainTimeoutMs
    this.#onTimeout = onTimeout
    ignoreWriteErrors(stream)
    stream.on('drain', () => this.#drained())
  }

  get isFull(): boolean {
    return this.#stream.writableNeedDrain
  }

  /**
   * The writes of one tick share a system call.
   * @param done called when the stream can take more, or is closed
   */
  write(bytes: Buffer, done?: () => void): void {
    const stream = this.#stream
    if (stream.writableCorked === 0) {
      stream.cork()
      process.nextTick(() => stream.uncork())
    }
    if (!stream.writable || stream.write(bytes)) return done && queueMicrotask(done)
    if (done) this.#whenDrained.push(done)
    const timeOut = (): void => this.#onTimeout(reasonError(Reason.quotaExceeded, 'drain timeout'))
    this.#drainTimer ??= setTimeout(timeOut, this.#drainTimeoutMs).unref()
  }

  refreshDrainTimeout(): void {
    this.#drainTimer?.refresh()
  }

  close(): void {
    const stream = this.#stream
    this.#drained()
    if (stream.destroyed) return
    const timer = setTimeout(() => stream.destroy(), LINGER_MS).unref()
    stream.once('close', () => clearTimeout(timer)).resume()
    stream.end()
  }

  #drained(): void {
    clearTimeout(this.#drainTimer)
    this.#drainTimer = undefined
    for (const done of this.#whenDrained.splice(0)) queueMicrotask(done)
  }
}
