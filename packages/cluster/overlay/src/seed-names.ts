/**
 * Seeds as they were configured become addresses to dial: names are resolved anew for ever, all addresses behind a name are
 * seeds. A name that does not resolve is said once, and once more when it does.
 */
import { isIPv6 } from 'node:net'
import type { HostId, Log, Timers } from '@base-kv/base'
import { type HostNames, splitAddress } from './host-names.ts'

const AGAIN_MS = 30_000
const FAILED_AGAIN_MS = 2_000

export class SeedNames {
  readonly #seeds: readonly string[]
  // What stands behind each seed now.
  #addresses: readonly (readonly string[])[]
  #stopped = false
  #cancel: () => void = () => {}

  constructor(seeds: readonly string[]) {
    this.#seeds = seeds
    this.#addresses = seeds.map(() => [])
  }

  watch(deps: {
    readonly names: HostNames
    readonly timers: Timers
    readonly log: Log
    found(addresses: string[]): void
  }): void {
    const unresolved = new Set<string>()
    const look = async (): Promise<void> => {
      const found: string[][] = []
      for (const seed of this.#seeds) {
        const addresses = await deps.names.all(seed)
        found.push(addresses)
        if (addresses.length === 0 && !unresolved.has(seed)) {
          unresolved.add(seed)
          deps.log.warn('cannot resolve a seed name; will keep retrying', { seed })
        } else if (addresses.length > 0 && unresolved.delete(seed)) deps.log.info('resolved a seed name', { seed })
      }
      if (this.#stopped) return
      this.#addresses = found
      deps.found(found.flat())
      this.#cancel = deps.timers.after(unresolved.size > 0 ? FAILED_AGAIN_MS : AGAIN_MS, () => void look())
    }
    void look()
  }

  /**
   * Who answers at each seed; null: nobody. A name may have addresses of both IP versions while its process listens on one:
   * then those of the other do not count as silent.
   */
  answering(hostAt: (address: string) => HostId | undefined): (HostId | null)[] {
    return this.#addresses.flatMap((addresses) => {
      const versions = [true, false].map((six) => addresses.filter((one) => isIPv6(splitAddress(one).host) === six))
      const heard = versions.filter((some) => some.some((address) => hostAt(address) !== undefined))
      return heard.length === 0 ? [null] : heard.flat().map((address) => hostAt(address) ?? null)
    })
  }

  /** The host of the seed that resolved to this address. */
  nameOf(address: string): string | undefined {
    const seed = this.#seeds.find((_, at) => this.#addresses[at]?.includes(address))
    return seed && splitAddress(seed).host
  }

  stop(): void {
    this.#stopped = true
    this.#cancel()
  }
}
