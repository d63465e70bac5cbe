/**
 * Resolves the configured seeds periodically. Every address of a name is a seed. A failure is logged once, and so is
 * the recovery.
 */
import { isIPv6 } from 'node:net'
import type { HostId, Log, Timers } from '@base-kv/base'
import { type HostNames, splitAddress } from './host-names.ts'

const REFRESH_MS = 30_000
const RETRY_MS = 2_000

export class SeedNames {
  readonly #seeds: readonly string[]
  // The current addresses of each seed.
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
    const resolve = async (): Promise<void> => {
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
      this.#cancel = deps.timers.after(unresolved.size > 0 ? RETRY_MS : REFRESH_MS, () => void resolve())
    }
    void resolve()
  }

  /**
   * The host at each seed address, or null if it does not respond. A name may resolve to both IP versions while its
   * process listens on one; the other version's addresses then do not count as unresponsive.
   */
  answering(hostAt: (address: string) => HostId | undefined): (HostId | null)[] {
    return this.#addresses.flatMap((addresses) => {
      const versions = [true, false].map((six) => addresses.filter((one) => isIPv6(splitAddress(one).host) === six))
      const responsive = versions.filter((some) => some.some((address) => hostAt(address) !== undefined))
      return responsive.length === 0 ? [null] : responsive.flat().map((address) => hostAt(address) ?? null)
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
