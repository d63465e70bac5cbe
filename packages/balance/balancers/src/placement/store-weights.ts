/** The proportions in which stores share the data and the load: by the size of their disks, and the speed of their nodes. */
import type { StoreId } from '@base-kv/base'
import type { Landscape, StoreDescriptor } from '@base-kv/landscape'

/** A disk counts as equal to a smaller one up to this multiple of its size. */
const SAME_SIZE_FACTOR = 1.2
/** The same for speeds, which are measured less exactly. */
const SAME_SPEED_FACTOR = 1.5
/**
 * Sizes count in full once an even share of the data would take this part of the smallest disk. Below that they count
 * gradually less, so that no amount of data is a threshold around which replicas move back and forth.
 */
const FULL_WEIGHT_FILL = 0.01

type Weights = ReadonlyMap<StoreId, number>

/**
 * @param bytes what each store that takes part holds
 * @returns undefined if the shares are equal, or the size of a disk is unknown
 */
export function diskWeights(stores: readonly StoreDescriptor[], bytes: Weights): Weights | undefined {
  const sizes = new Map(stores.filter(({ id }) => bytes.has(id)).map((one) => [one.id, one.statistics['disk.total']]))
  const weights = inClasses(sizes, SAME_SIZE_FACTOR)
  if (weights === undefined) return undefined
  const evenShare = [...bytes.values()].reduce((a, b) => a + b, 0) / bytes.size
  const exponent = Math.min(1, evenShare / Math.min(...sizes.values()) / FULL_WEIGHT_FILL)
  return new Map([...weights].map(([id, weight]) => [id, weight ** exponent]))
}

/** The part of a core that a node's requests can use. They run on one thread. */
export const coreShareOf = ({ statistics }: StoreDescriptor): number => Math.min(1, statistics['cpu.limit'] ?? 1)

const speedsIn = new WeakMap<Landscape, Weights | undefined>()

/**
 * The speed of each store as a multiple of the slowest one's.
 * @returns undefined if they are about equal
 */
export const speedWeights = (landscape: Landscape): Weights | undefined =>
  speedsIn.getOrInsertComputed(landscape, weighSpeeds)

function weighSpeeds({ stores }: Landscape): Weights | undefined {
  const measured = stores.flatMap(({ statistics }) => statistics['cpu.speed'] || []).sort((a, b) => a - b)
  // A node that has just started has not measured its processor yet.
  const usual = measured[measured.length >> 1] ?? 1
  const speeds = new Map(stores.map((one) => [one.id, coreShareOf(one) * (one.statistics['cpu.speed'] || usual)]))
  return inClasses(speeds, SAME_SPEED_FACTOR)
}

/** Each value as a multiple of the least, where those within `factor` of a lower one count as that. Undefined if all do. */
function inClasses(values: Weights, factor: number): Weights | undefined {
  const least = Math.min(...values.values())
  if (!(least > 0) || [...values.values()].every((value) => value <= factor * least)) return undefined
  const weights = new Map<StoreId, number>()
  let counted = least
  for (const [id, value] of [...values].sort(([, a], [, b]) => a - b)) {
    if (value > factor * counted) counted = value
    weights.set(id, counted / least)
  }
  return weights
}
