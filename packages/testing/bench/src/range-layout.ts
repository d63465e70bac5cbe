/** Splits a cluster's key space and places its leaders. The cluster's balancers must not undo either. */
import { clusterView, type RangeView } from '@base-kv/health'
import type { OurSystem } from './our-cluster.ts'
import { until } from './until.ts'

const CHANGE = { timeoutMs: 30_000, pinMs: 0 } as const
const PLACED_WITHIN_MS = 120_000

type Cluster = Pick<OurSystem, 'client' | 'nodes'>

/** The name of each range's leading node, in key order. */
export type Leaders = readonly string[]

/**
 * In key order.
 * @throws KvError InternalError if a node has exited
 */
export async function rangesOf({ client, nodes }: Cluster): Promise<readonly RangeView[]> {
  for (const node of nodes) node.check()
  return clusterView(await client.describe()).ranges
}

/** @param keys in ascending order */
export async function splitAt({ client }: Cluster, keys: readonly (Buffer | string)[]): Promise<void> {
  for (const key of keys) await client.split({ key, ...CHANGE })
}

/** Rotates leadership over each range's voters, which is even if the ranges share their voters. */
export const rotatingLeaders = (ranges: readonly Pick<RangeView, 'voters'>[]): Leaders =>
  ranges.map(({ voters }, at) => voters.map(({ node }) => node).sort()[at % voters.length] ?? '')

/** Returns the transfers that would restore `leaders`. */
export const misplacedLeaders = (
  ranges: readonly Pick<RangeView, 'id' | 'leader'>[],
  leaders: Leaders,
): { readonly rangeId: string; readonly to: string }[] =>
  ranges.flatMap(({ id, leader }, at) => (leader?.node === leaders[at] ? [] : { rangeId: id, to: leaders[at] ?? '' }))

/**
 * Returns once the nodes report exactly these ranges and leaders.
 * @throws KvError DeadlineExceeded
 */
export async function placeLeaders(system: Cluster, leaders: Leaders): Promise<void> {
  await until('the placement of the leaders', PLACED_WITHIN_MS, async () => {
    const ranges = await rangesOf(system)
    if (ranges.length !== leaders.length) throw new Error(`there are ${ranges.length} ranges, not ${leaders.length}`)
    const transfers = misplacedLeaders(ranges, leaders)
    for (const transfer of transfers) await system.client.transfer({ ...transfer, ...CHANGE })
    return transfers.length === 0 || undefined
  })
}

/** Splits a cluster of one range at `keys`, and spreads the leaders evenly. */
export async function splitAndSpread(system: Cluster, keys: readonly (Buffer | string)[]): Promise<Leaders> {
  await splitAt(system, keys)
  const leaders = await until('three voters for every range', PLACED_WITHIN_MS, async () => {
    const ranges = await rangesOf(system)
    const isComplete = ranges.length === keys.length + 1 && ranges.every(({ voters }) => voters.length === 3)
    return isComplete ? rotatingLeaders(ranges) : undefined
  })
  await placeLeaders(system, leaders)
  return leaders
}
