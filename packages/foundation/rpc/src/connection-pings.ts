/**
 * Closes connections whose client has vanished. A connection with open calls is pinged every interval, an idle one less
 * and less often. A ping queues after the data already sent, so a client gets extra time to download that first.
 */
import type { Http2Session } from 'node:http2'

/** Intervals between two pings of an idle connection, at most. */
const PAUSE_MAX = 16
/** The slowest link that is waited for, and the most data that socket buffers and proxies are assumed to hold. */
const BYTES_PER_MS_MIN = 8
const BUFFERED_BYTES_MAX = 16 * 1024 * 1024

interface PingState {
  isAnswered: boolean
  /** Since the last ping or, while that is unanswered, since the last byte from the client. */
  intervals: number
  pause: number
  bytesRead: number
  /** Bytes written before the last answered ping, which the client has therefore received. */
  bytesDelivered: number
}

export class ConnectionPings {
  readonly #intervalMs: number
  readonly #isBusy: (session: Http2Session) => boolean
  readonly #connections = new Map<Http2Session, PingState>()
  #timer: NodeJS.Timeout | undefined

  constructor(intervalMs: number, isBusy: (session: Http2Session) => boolean) {
    this.#intervalMs = intervalMs
    this.#isBusy = isBusy
  }

  watch(session: Http2Session): void {
    this.#connections.set(session, { isAnswered: true, intervals: 0, pause: 1, bytesRead: 0, bytesDelivered: 0 })
    this.#timer ??= setInterval(() => {
      for (const [one, state] of this.#connections) if (!one.destroyed) this.#check(one, state)
    }, this.#intervalMs).unref()
  }

  forget(session: Http2Session): void {
    this.#connections.delete(session)
    if (this.#connections.size > 0) return
    clearInterval(this.#timer)
    this.#timer = undefined
  }

  #check(session: Http2Session, state: PingState): void {
    const { bytesRead, bytesWritten } = session.socket
    const hasReceived = bytesRead !== state.bytesRead
    state.bytesRead = bytesRead
    state.intervals++
    if (!state.isAnswered) {
      const downloadMs = Math.min(bytesWritten - state.bytesDelivered, BUFFERED_BYTES_MAX) / BYTES_PER_MS_MIN
      if (hasReceived) state.intervals = 0
      else if (state.intervals * this.#intervalMs > downloadMs) session.destroy()
      return
    }
    const isBusy = this.#isBusy(session)
    if (state.intervals < state.pause && !isBusy) return
    state.intervals = 0
    state.pause = isBusy ? 1 : Math.min(PAUSE_MAX, 2 * state.pause)
    state.isAnswered = false
    session.ping(() => {
      state.isAnswered = true
      state.bytesDelivered = bytesWritten
    })
  }
}
