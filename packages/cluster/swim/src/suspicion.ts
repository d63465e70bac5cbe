/**
 * The suspicion timeout (Lifeguard, section IV-B). It starts long, because a single suspecting member may itself be
 * faulty, and shrinks as other members confirm the suspicion: by their own probes, or in the table that they sync.
 */
import type { HostId } from '@base-kv/base'
import type { SwimTiming } from './options.ts'

export class Suspicion {
  readonly #startMs: number
  readonly #minMs: number
  readonly #maxMs: number
  // Confirmations that reduce the timeout to its minimum.
  readonly #expectedConfirmations: number
  // The first suspecting member and those that confirmed. At most 1 + #expectedConfirmations.
  readonly #suspectedBy = new Set<HostId>()

  /** @param members the number of alive and suspect members, including this node */
  constructor(first: HostId, members: number, timing: SwimTiming, nowMs: number) {
    this.#startMs = nowMs
    this.#minMs = timing.suspicionMult * Math.max(1, Math.log10(members)) * timing.probeIntervalMs
    // With fewer than four members, there may be none left to confirm.
    this.#expectedConfirmations = members < 4 ? 0 : Math.max(1, timing.suspicionMult - 2)
    this.#maxMs = this.#expectedConfirmations === 0 ? this.#minMs : timing.suspicionMaxMult * this.#minMs
    this.#suspectedBy.add(first)
  }

  /** @returns whether the confirmation is new and still needed, and so worth gossiping */
  confirm(from: HostId): boolean {
    if (this.#suspectedBy.has(from) || this.#suspectedBy.size > this.#expectedConfirmations) return false
    this.#suspectedBy.add(from)
    return true
  }

  get deadlineMs(): number {
    if (this.#expectedConfirmations === 0) return this.#startMs + this.#minMs
    const confirmed = this.#suspectedBy.size - 1
    const share = Math.log(confirmed + 1) / Math.log(this.#expectedConfirmations + 1)
    return this.#startMs + Math.max(this.#minMs, this.#maxMs - (this.#maxMs - this.#minMs) * share)
  }
}
