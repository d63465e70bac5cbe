/** One direction of one connection: it delivers in order, and holds its messages while its link cannot carry them. */
import type { Way } from '@base-kv/rpc'
import type { Prng } from '../prng.ts'
import type { World } from '../stores/world.ts'
import { CongestionWindow } from './congestion-window.ts'

/** The retransmission delay of a lost segment. */
const RESENT_MS = 200

/** The machines at both ends. Null for the connection of a client, which has no lasting faults. */
export type Link = readonly [from: number, to: number] | null

export class Cable implements Way {
  readonly #world: World
  readonly #prng: Prng
  readonly #link: Link
  readonly #arrive: (run: () => void) => void
  readonly #inFlight: { readonly deliver: () => void; readonly bytes: number; readonly sentMs: number }[] = []
  readonly #window = new CongestionWindow()
  #isMoving = false
  /** When the link had carried the messages that have arrived. */
  #carriedMs = 0

  constructor(link: Link, deps: { readonly world: World; readonly prng: Prng; arrive(run: () => void): void }) {
    this.#world = deps.world
    this.#prng = deps.prng
    this.#link = link
    this.#arrive = (run) => deps.arrive(run)
  }

  carry(deliver: () => void, bytes = 0): void {
    const { network, heap, machines } = this.#world
    const writtenMs = (this.#link && machines[this.#link[0]]?.blockedUntilMs) ?? heap.now
    const { slowStart, delayMs = 0 } = (this.#link && network.degradationOf(...this.#link)) ?? {}
    const sentMs = slowStart ? this.#window.send(bytes, writtenMs, 2 * delayMs) : writtenMs
    this.#inFlight.push({ deliver, bytes, sentMs })
    if (!this.#isMoving) this.#deliverAfter(this.#latencyMs())
  }

  #deliverAfter(delayMs: number): void {
    this.#isMoving = true
    this.#world.heap.after(delayMs, () => this.#deliver())
  }

  #deliver(): void {
    const { network } = this.#world
    const { count, waitMs } = this.#arrived()
    for (const { deliver } of this.#inFlight.splice(0, count)) this.#arrive(deliver)
    if (waitMs === Infinity && this.#link) {
      network.whenChanged(...this.#link, () => this.#deliverAfter(this.#prng.between(0, RESENT_MS)))
    } else if (waitMs > 0) this.#deliverAfter(Math.min(waitMs, RESENT_MS))
    else if (this.#inFlight.length > 0) this.#deliverAfter(this.#latencyMs())
    else this.#isMoving = false
  }

  /** How many messages the link has carried by now, and how long the next one still takes. */
  #arrived(): { readonly count: number; readonly waitMs: number } {
    const { network, heap } = this.#world
    if (this.#link && network.isCut(...this.#link)) return { count: 0, waitMs: Infinity }
    const degradation = this.#link && network.degradationOf(...this.#link)
    const { delayMs = 0, bytesPerSecond = Infinity, messageBytesMax = Infinity } = degradation ?? {}
    for (const [count, { bytes, sentMs }] of this.#inFlight.entries()) {
      const carriedMs = Math.max(this.#carriedMs, sentMs) + (1_000 * bytes) / bytesPerSecond
      const waitMs = bytes > messageBytesMax ? Infinity : carriedMs + delayMs - heap.now
      // Rounding may leave a remainder too small to advance the clock.
      if (waitMs > 1e-6) return { count, waitMs }
      this.#carriedMs = carriedMs
    }
    return { count: this.#inFlight.length, waitMs: 0 }
  }

  #latencyMs(): number {
    const { plan, network, coverage } = this.#world
    const isCalm = this.#link ? network.isCalm(...this.#link) : network.calm || network.healthy.size > 0
    const isResent = !isCalm && this.#prng.chance(plan.lossShare)
    if (isResent) coverage.add('loss')
    const cloggedMs = this.#link ? network.cloggedMs(...this.#link) : 0
    return plan.latencyMs * (plan.isSteady ? 1 : 0.5 + this.#prng.gap(0.5)) + (isResent ? RESENT_MS : 0) + cloggedMs
  }
}
