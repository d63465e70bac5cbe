/**
 * How long a store must be down before its replicas are rebuilt elsewhere. A rebuild copies all its data, and copies it back if
 * the store returns. Unless an operator has set the rule, the wait therefore grows with the data.
 * A store that keeps returning and failing again uses up that wait.
 */
import { formatDuration, formatSize, type StoreId } from '@base-kv/base'
import { MACHINE_ATTRIBUTE } from '@base-kv/landscape'
import { OUTAGE_MAX_MS, rangeUsage, type View } from '@base-kv/runtime/internal'

/** A quarter of the time that a busy node needs to copy it. */
const WAIT_MS_PER_GIB = 30_000
/** A second voter on a machine does not help against the loss of another machine. */
const SHARED_MACHINE_WAIT_MS = 30 * 60_000
/** The nodes of a machine start within this time of each other. */
const MACHINE_START_MS = 60_000

export interface OutageWait {
  readonly limit: number
  /** Why the store is still waited for; it follows "is down". */
  readonly reason: string
}

export class OutageWaits {
  readonly #view: View
  /** The data of each store that is down. */
  readonly #bytes = new Map<StoreId, number>()
  /** Data is not spread evenly. A store counts with at most the mean, so that the fullest ones are not rebuilt last. */
  readonly #meanBytes: number

  constructor(view: View) {
    this.#view = view
    let totalBytes = 0
    for (const { range } of rangeUsage(view.landscape).values()) {
      const bytes = range.statistics.dataSize ?? 0
      totalBytes += bytes * range.config.voters.length
      for (const id of range.config.voters)
        if (view.health.get(id)?.isLive === false) this.#bytes.set(id, (this.#bytes.get(id) ?? 0) + bytes)
    }
    this.#meanBytes = totalBytes / (view.landscape.stores.length + this.#bytes.size)
  }

  /** @param sharesMachine whether the replacement would be on a machine that has another voter of the range */
  of(store: StoreId, sharesMachine = false): OutageWait {
    const { rules, defaultedRules, health } = this.#view
    const least = { limit: rules.replaceDeadAfterMs as number, reason: 'and may still return' }
    if (!defaultedRules?.has('replaceDeadAfterMs')) return least
    const machineWaitMs = sharesMachine ? this.#machineWaitMs(store) : 0
    const downMs = health.get(store)?.forMs ?? 0
    if (machineWaitMs > 0 && Number.isFinite(machineWaitMs) && downMs < SHARED_MACHINE_WAIT_MS)
      return { limit: downMs + machineWaitMs, reason: 'and its machine has only just started' }
    const single = this.#ofSingleOutage(store, machineWaitMs > 0, least)
    const downtimeMs = health.get(store)?.downtimeMs ?? 0
    const limit = Math.max(0, Math.max(OUTAGE_MAX_MS, single.limit) - downtimeMs)
    return limit < single.limit
      ? { limit, reason: `again, after ${formatDuration(downtimeMs)} of recent downtime` }
      : single
  }

  #ofSingleOutage(store: StoreId, awaitsMachine: boolean, least: OutageWait): OutageWait {
    if (awaitsMachine)
      return { limit: SHARED_MACHINE_WAIT_MS, reason: 'and its replacement would share a machine with another voter' }
    const bytes = this.#bytes.get(store) ?? 0
    const forData = least.limit + Math.floor(Math.min(bytes, this.#meanBytes) / 2 ** 30) * WAIT_MS_PER_GIB
    const limit = Math.min(OUTAGE_MAX_MS, forData)
    return limit > least.limit
      ? { limit, reason: `and holds ${formatSize(bytes)} that would have to be copied` }
      : least
  }

  /**
   * The time until another store of the same machine has run for long enough to show that only this store has failed. Voters
   * shared the machine before in that case. Infinity if no such store is live.
   */
  #machineWaitMs(store: StoreId): number {
    const { health, landscape } = this.#view
    const machine = health.get(store)?.machine
    const siblings = landscape.stores.filter(
      ({ attributes }) => machine !== undefined && attributes[MACHINE_ATTRIBUTE] === machine,
    )
    return Math.min(...siblings.map(({ id }) => MACHINE_START_MS - (health.get(id)?.forMs ?? 0)))
  }
}
