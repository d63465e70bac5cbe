/**
 * Decides whether the publishers of one subscriber must wait: only while it lags and makes progress. The subscriber has a
 * credit of time, which runs out unless it completes deliveries, so neither a stall nor a trickle can block publishers.
 */
import type { Backpressure, Hold } from '../publishing/backpressure.ts'
import type { LivePacket } from '../packets/packet.ts'

/** The largest credit, and the largest debt. */
const CREDIT_MAX_MS = 1_000
/** Earned by each completed delivery, so progress means 20 messages a second. */
const DELIVERY_MS = 50

export interface SubscriberPaceDeps {
  readonly backpressure: Backpressure
  /** Whether so many messages wait for the subscriber that it could soon lose some. */
  isLagging(): boolean
  /** Whether the subscriber has acknowledged all that it was sent. */
  isIdle(): boolean
}

export class SubscriberPace {
  readonly #deps: SubscriberPaceDeps
  readonly #holds = new Set<Hold>()
  /** When the credit runs out. */
  #untilMs = performance.now() + CREDIT_MAX_MS
  #timer: NodeJS.Timeout | undefined

  constructor(deps: SubscriberPaceDeps) {
    this.#deps = deps
  }

  /** Call it before a live message above QoS 0 is handled. */
  arrived(packet: LivePacket): void {
    const { backpressure, isLagging, isIdle } = this.#deps
    if (!isLagging()) {
      if (isIdle()) this.#untilMs = performance.now() + CREDIT_MAX_MS
    } else if (performance.now() < this.#untilMs) {
      backpressure.hold(packet, this.#holds)
      this.#review()
    }
  }

  completed(): void {
    this.credit(DELIVERY_MS)
  }

  /** @param ms time that must not count against the subscriber, such as a wait for the cluster */
  credit(ms: number): void {
    const nowMs = performance.now()
    this.#untilMs = Math.min(Math.max(this.#untilMs, nowMs - CREDIT_MAX_MS) + ms, nowMs + CREDIT_MAX_MS)
    this.#review()
  }

  release(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    this.#deps.backpressure.release(this.#holds)
  }

  #review(): void {
    if (this.#holds.size === 0) return
    const leftMs = this.#untilMs - performance.now()
    if (leftMs <= 0 || !this.#deps.isLagging()) return this.release()
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined
      this.#review()
    }, Math.ceil(leftMs))
  }
}
