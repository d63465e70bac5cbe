/**
 * Round-robin probe order, shuffled after each pass. Unlike random selection, this probes every member at least once in
 * 2n - 1 periods. A new member gets a random position in the rest of the current pass.
 */
import type { HostId, Random } from '@base-kv/base'

export class ProbeOrder {
  readonly #random: Random
  #remaining: HostId[] = []

  constructor(random: Random) {
    this.#random = random
  }

  add(host: HostId): void {
    this.#remaining.splice(this.#random.below(this.#remaining.length + 1), 0, host)
  }

  /** Makes `host` the next target. */
  addFirst(host: HostId): void {
    this.#remaining = this.#remaining.filter((one) => one !== host)
    this.#remaining.push(host)
  }

  /** `all` lists the members for a new pass; `isEligible` filters out those that may no longer be probed. */
  next(all: () => HostId[], isEligible: (host: HostId) => boolean): HostId | undefined {
    for (let pass = 0; pass < 2; pass++) {
      for (let host = this.#remaining.pop(); host !== undefined; host = this.#remaining.pop())
        if (isEligible(host)) return host
      this.#remaining = shuffled(all(), this.#random)
    }
    return undefined
  }
}

/** Picks up to `count` random elements. Reorders `list`. */
export function sample<T>(list: T[], count: number, random: Random): T[] {
  const taken = Math.min(count, list.length)
  for (let i = 0; i < taken; i++) {
    const j = i + random.below(list.length - i)
    const kept = list[i] as T
    list[i] = list[j] as T
    list[j] = kept
  }
  return list.slice(0, taken)
}

const shuffled = <T>(list: T[], random: Random): T[] => sample(list, list.length, random)
