/** Which stores are receiving the data of a range, and which would if a command were executed. */
import type { RangeId, StoreId } from '@base-kv/base'
import {
  type ClusterConfig,
  type Command,
  impairmentLimits,
  type Landscape,
  type RangeDescriptor,
  type StoreDescriptor,
  storeOf,
} from '@base-kv/landscape'
import { rangeUsage, type RangeUsage } from './range-usage.ts'

export type Members = Pick<ClusterConfig, 'voters' | 'learners'>

export interface Copy {
  readonly range: RangeDescriptor
  /** The members that the range will have. */
  readonly target: Members
  /** The range's leader, if it has one. */
  readonly sender: StoreId | null
  readonly receivers: readonly StoreId[]
  /** What each receiver gets. */
  readonly bytes: number
}

export const newMembers = (before: Members, after: Members): StoreId[] =>
  [...after.voters, ...after.learners].filter((id) => !before.voters.includes(id) && !before.learners.includes(id))

/** Null if the command copies nothing. A merge first moves the right range to the stores of the left. */
export function copyOf(command: Command, landscape: Landscape): Copy | null {
  if (command.kind !== 'changeReplicas' && command.kind !== 'merge') return null
  const usages = rangeUsage(landscape)
  const own = usages.get(command.range)
  const [usage, target] =
    command.kind === 'merge' ? [usages.get(command.right.range), own?.range.config] : [own, command]
  return usage && target ? copyTo(usage, target, newMembers(usage.range.config, target), landscape) : null
}

const inFlight = new WeakMap<Landscape, readonly Copy[]>()

/** The copies to learners and future members that do not have their range's data yet, whether a balancer or an operator started them. */
export function copiesInFlight(landscape: Landscape): readonly Copy[] {
  const copies = inFlight.get(landscape) ?? findCopies(landscape)
  inFlight.set(landscape, copies)
  return copies
}

function findCopies(landscape: Landscape): Copy[] {
  const stores = new Map(landscape.stores.map((store) => [store.id, store]))
  const copies: Copy[] = []
  for (const usage of rangeUsage(landscape).values()) {
    const { id, config, target = config } = usage.range
    if (target === config && config.learners.length === 0) continue
    const receivers = [...config.learners, ...newMembers(config, target)].filter((member) => {
      const store = stores.get(member)
      // A store that is low on space refuses snapshots.
      return store !== undefined && !store.lowSpace && !heldBy(store).has(id)
    })
    const copy = copyTo(usage, target, receivers, landscape)
    if (copy) copies.push(copy)
  }
  return copies
}

function copyTo(
  { range, leader }: RangeUsage,
  target: Members,
  receivers: readonly StoreId[],
  landscape: Landscape,
): Copy | null {
  return receivers.length > 0
    ? { range, target, sender: leader, receivers, bytes: copiedBytes(range, landscape) }
    : null
}

/** A range that has not reported its size yet may be as large as any other. */
export const copiedBytes = ({ statistics }: RangeDescriptor, landscape: Landscape): number =>
  statistics.dataSize ?? largestRangeBytes(landscape)

export function largestRangeBytes(landscape: Landscape): number {
  let largest = 0
  for (const { range } of rangeUsage(landscape).values()) largest = Math.max(largest, range.statistics.dataSize ?? 0)
  return largest
}

/** Whether learners have long lacked their data, and receive none. Unlike the move of a voter, that has no time limit. */
export function isStuck({ range, receivers }: Copy, landscape: Landscape): boolean {
  const receivesNothing = (store: StoreId): boolean =>
    range.lags?.some((lag) => lag.store === store && lag.ms >= impairmentLimits.lagMsMax) === true &&
    !storeOf(landscape, store)?.ranges.find(({ id }) => id === range.id)?.statistics.copyBytesPerSecond
  return range.target === undefined && receivers.every(receivesNothing)
}

const held = new WeakMap<StoreDescriptor, ReadonlySet<RangeId>>()

/** An empty replica knows no voters. */
function heldBy(store: StoreDescriptor): ReadonlySet<RangeId> {
  return held.getOrInsertComputed(
    store,
    () => new Set(store.ranges.flatMap(({ id, config }) => (config.voters.length > 0 ? id : []))),
  )
}
