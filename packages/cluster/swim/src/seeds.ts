/**
 * The seed addresses. A seed at which no live member is known is retried indefinitely with exponential backoff, so the
 * cluster re-forms after a long partition or after all its members have changed address.
 */
import type { HostId, Random } from '@base-kv/base'
import type { SwimTiming } from './options.ts'

interface Seed {
  readonly address: string
  nextMs: number
  backoffMs: number
  // The host that last responded here. It may advertise another form of the address.
  host: HostId | undefined
}

export class Seeds {
  readonly #timing: SwimTiming
  readonly #random: Random
  #seeds: Seed[] = []

  constructor(timing: SwimTiming, random: Random) {
    this.#timing = timing
    this.#random = random
  }

  /** Replaces the seeds. Those that remain keep their backoff. */
  set(addresses: readonly string[], nowMs: number): void {
    const known = new Map(this.#seeds.map((seed) => [seed.address, seed]))
    this.#seeds = [...new Set(addresses)].map(
      (address) =>
        known.get(address) ?? { address, nextMs: nowMs, backoffMs: this.#timing.seedRetryMinMs, host: undefined },
    )
  }

  /** The seeds to dial now. `isLive` reports whether a live member is known at an address. */
  due(nowMs: number, isLive: (address: string) => boolean): string[] {
    const due: string[] = []
    for (const seed of this.#seeds) {
      if (seed.nextMs > nowMs || this.#postponeIfLive(seed, nowMs, isLive)) continue
      due.push(seed.address)
      seed.nextMs = nowMs + seed.backoffMs / 2 + this.#random.below(Math.ceil(seed.backoffMs / 2) + 1)
      seed.backoffMs = Math.min(2 * seed.backoffMs, this.#timing.seedRetryMaxMs)
    }
    return due
  }

  /** When the next seed is due. */
  get dueMs(): number {
    return Math.min(...this.#seeds.map(({ nextMs }) => nextMs))
  }

  /**
   * Postpones a seed that has a live member by the redial interval.
   * @returns whether it did
   */
  #postponeIfLive(seed: Seed, nowMs: number, isLive: (address: string) => boolean): boolean {
    if (!isLive(seed.address)) return false
    seed.nextMs = nowMs + this.#timing.redialIntervalMs
    return true
  }

  /** The host that last responded at `address`. */
  hostAt(address: string): HostId | undefined {
    return this.#seeds.find((one) => one.address === address)?.host
  }

  answered(address: string, host: HostId): void {
    const seed = this.#seeds.find((one) => one.address === address)
    if (!seed) return
    seed.host = host
    seed.backoffMs = this.#timing.seedRetryMinMs
  }
}
