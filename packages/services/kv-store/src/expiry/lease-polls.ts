/** Finds out when the leases of this store's keys end. Its work depends on the number of leases, and not on that of their keys. */
import { type ExpiryEntry, type ExpiryIndex, Lane, laneEnd, leaseLane } from '@base-kv/storage'
import type { Caller } from '../caller.ts'
import type { KeyAt } from '../state/entry.ts'
import { pollLeases } from './leases.ts'

const PAGE_ENTRIES = 256

export interface LeasePollsDeps {
  readonly index: ExpiryIndex
  readonly caller: Caller
  /** Whether this node leads the key's range. */
  leads(key: string): boolean
  ended(lane: string): void
}

export class LeasePolls {
  readonly #leasesMax: number
  readonly #deps: LeasePollsDeps
  /** By lane. */
  readonly #leases = new Map<string, KeyAt>()
  readonly #polling = new Set<string>()
  /** Whether the index may have a lease that is not in memory. Each round then reads the next ones. */
  #hasOthers = true
  #isReading = false
  #next: string = Lane.leases

  /** @param leasesMax how many leases one round polls */
  constructor(leasesMax: number, deps: LeasePollsDeps) {
    this.#leasesMax = leasesMax
    this.#deps = deps
  }

  /** Whether each round polls every lease. */
  get isComplete(): boolean {
    return !this.#hasOthers && !this.#isReading
  }

  added({ lane, lease }: ExpiryEntry): void {
    if (!lease || this.#leases.has(lane)) return
    if (this.#leases.size < this.#leasesMax) this.#leases.set(lane, lease)
    else this.#hasOthers = true
  }

  /** Finds the ended leases again, whose keys this node has left to another leader. */
  readAgain(): void {
    this.#hasOthers = true
  }

  /** @throws KvError if the index cannot be read */
  async round(): Promise<void> {
    if (this.#isReading) return
    if (this.#hasOthers) await this.#read()
    const idle = [...this.#leases].filter(([lane]) => !this.#polling.has(lane))
    for (const [lane] of idle) this.#polling.add(lane)
    const leases = idle.map(([, lease]) => lease)
    const answered = (asked: readonly KeyAt[], ended: readonly KeyAt[]): void => {
      for (const lease of asked) this.#polling.delete(leaseLane(lease))
      for (const lane of ended.map(leaseLane)) {
        this.#leases.delete(lane)
        this.#deps.ended(lane)
      }
    }
    await pollLeases(this.#deps.caller, leases, answered, this.#deps.leads)
  }

  async #read(): Promise<void> {
    let isWhole = false
    const isFromStart = this.#next === Lane.leases
    this.#isReading = true
    this.#hasOthers = false
    this.#leases.clear()
    try {
      while (this.#leases.size < this.#leasesMax) {
        const room = Math.min(PAGE_ENTRIES, this.#leasesMax - this.#leases.size)
        const page = await this.#deps.index.read(this.#next, laneEnd(Lane.leases), room)
        for (const { lane, lease } of page) if (lease) this.#leases.set(lane, lease)
        const last = page.at(-1)
        // The further keys of the last lease are skipped.
        this.#next = last ? laneEnd(last.lane) : Lane.leases
        isWhole = isFromStart && !last
        if (!last) break
      }
    } finally {
      this.#hasOthers ||= !isWhole
      this.#isReading = false
    }
  }
}
