/** The free disk space and the CPU usage of stores, as replicas and leaders move between them. */
import { ROUND_SETTINGS } from '@base-kv/balancers'
import type { StoreId } from '@base-kv/base'
import type { Landscape, StoreDescriptor } from '@base-kv/landscape'
import { rangeUsage, workOf } from '@base-kv/runtime/internal'

interface Share {
  bytes: number
  /** Units of load per second: the writes of every replica, and the reads of the leaders. */
  work: number
}

const NOTHING: Readonly<Share> = { bytes: 0, work: 0 }
/** Bounds the CPU usage that a unit of load per second is taken to cause, because an idle node uses some CPU too. */
const CPU_PER_WORK_MAX = 1 / 1_000

export class ProjectedResources {
  readonly #before: ReadonlyMap<StoreId, Share>
  readonly #cpuPerWork: number
  /** The lowest CPU usage of a store with work. The clients of saturated nodes send more once those are relieved. */
  readonly #busyCpuMin: number

  constructor(original: Landscape) {
    this.#before = sharesOf(original)
    const isSaturated = original.stores.some(
      ({ statistics }) => statistics['cpu.usage'] >= ROUND_SETTINGS.merge.busyShare,
    )
    this.#busyCpuMin = isSaturated ? ROUND_SETTINGS.split.busyShare : 0
    let cpu = 0
    let work = 0
    for (const { id, statistics } of original.stores) {
      cpu += statistics['cpu.usage']
      work += this.#before.get(id)?.work ?? 0
    }
    this.#cpuPerWork = work > 0 ? Math.min(CPU_PER_WORK_MAX, cpu / work) : 0
  }

  /** @param placed the projected ranges, on stores that still have their original statistics */
  storesOf(placed: Landscape): StoreDescriptor[] {
    const shares = sharesOf(placed)
    return placed.stores.map((store) => {
      const { id, statistics } = store
      const before = this.#before.get(id) ?? NOTHING
      const after = shares.get(id) ?? NOTHING
      const free = upTo(statistics['disk.total'], statistics['disk.free'] + before.bytes - after.bytes)
      const needed = upTo(1, statistics['cpu.usage'] + this.#cpuPerWork * (after.work - before.work))
      const cpu = Math.max(needed, after.work > 0 ? this.#busyCpuMin : 0)
      return { ...store, statistics: { ...statistics, 'disk.free': free, 'cpu.usage': cpu } }
    })
  }
}

function sharesOf(landscape: Landscape): Map<StoreId, Share> {
  const shares = new Map(landscape.stores.map(({ id }) => [id, { ...NOTHING }]))
  for (const usage of rangeUsage(landscape).values()) {
    const { config, statistics } = usage.range
    for (const id of [...config.voters, ...config.learners]) {
      const share = shares.get(id)
      if (share === undefined) continue
      share.bytes += statistics.dataSize ?? 0
      share.work += workOf(usage, 'current', id === usage.leader ? 1 : 0)
    }
  }
  return shares
}

const upTo = (most: number, value: number): number => Math.max(0, Math.min(most, value))
