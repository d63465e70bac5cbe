/** Writes the pages of a watch to its client, and judges whether the client keeps up. */
import type { Clock, Timers } from '@base-kv/base'
import type { ReplyStream } from '@base-kv/rpc'
import { BYTES_PER_CREDIT_MS, IDLE_CREDIT_RATE } from './wait-credit.ts'

export interface PageWriterDeps {
  readonly stream: ReplyStream
  readonly clock: Clock
  readonly timers: Timers
  /** `keepsUp` has become false. */
  onSlow(): void
  /** Called periodically while the client does not read. */
  onStalled(): void
}

const UNREAD_BYTES_MAX = 512 * 1024
/** A token bucket: waiting for the client spends credit, and a client without credit is slow. */
const CREDIT_MAX_MS = 1_500
const STALLED_INTERVAL_MS = 5_000

export class PageWriter {
  /** Set while the client has not taken what was written. */
  drained: Promise<void> | null = null
  /** Whether writers should wait for this client rather than overwrite its backlog. */
  keepsUp = true
  readonly #deps: PageWriterDeps
  #unreadBytes = 0
  #creditMs = CREDIT_MAX_MS
  #creditedAtMs: number
  #cancelTimer = (): void => {}

  constructor(deps: PageWriterDeps) {
    this.#deps = deps
    this.#creditedAtMs = deps.clock.monotonicMs()
  }

  get hasRoom(): boolean {
    return this.#unreadBytes < UNREAD_BYTES_MAX
  }

  write(page: Uint8Array): void {
    const { stream, timers } = this.#deps
    this.#credit(page.length)
    if (stream.write(page)) return
    this.#unreadBytes += page.length
    if (this.drained) return
    this.#cancelTimer = timers.after(this.#creditMs, () => {
      this.#whileStalled()
      if (!this.keepsUp) return
      this.keepsUp = false
      this.#deps.onSlow()
    })
    this.drained = stream.drained().then(() => {
      this.#cancelTimer()
      this.#credit(0)
      this.drained = null
      this.#unreadBytes = 0
    })
  }

  close(): void {
    this.#cancelTimer()
  }

  #credit(bytes: number): void {
    const nowMs = this.#deps.clock.monotonicMs()
    const byTimeMs = (nowMs - this.#creditedAtMs) * (this.drained ? -1 : IDLE_CREDIT_RATE)
    this.#creditedAtMs = nowMs
    this.#creditMs = Math.min(CREDIT_MAX_MS, Math.max(0, this.#creditMs + byTimeMs) + bytes / BYTES_PER_CREDIT_MS)
    this.keepsUp ||= this.#creditMs >= CREDIT_MAX_MS / 2
  }

  #whileStalled(): void {
    this.#cancelTimer = this.#deps.timers.after(STALLED_INTERVAL_MS, () => {
      this.#whileStalled()
      this.#deps.onStalled()
    })
  }
}
