/** Rearranges the ranges of a cluster whose balancers are off. */
import { sameBytes } from '@base-kv/base'
import { splitKeys } from '../load/data-set.ts'
import type { OurSystem } from '../our-cluster.ts'
import { placeLeaders, rangesOf, splitAt } from '../range-layout.ts'
import { rangesText } from '../report.ts'
import { until } from '../until.ts'

/** Ranges of equal width on disjoint triples of nodes. */
export interface FixedLayout {
  readonly nodes: number
  readonly ranges: number
  /** How many nodes lead ranges. */
  readonly leaders: number
}

const CHANGE = { timeoutMs: 30_000 } as const
const PLACED_WITHIN_MS = 300_000

/** The indexes of the nodes that hold each range, its leader first. */
export function placesOf({ nodes, ranges, leaders }: FixedLayout): number[][] {
  const triples = nodes / 3
  return Array.from({ length: ranges }, (_, at) => {
    const first = 3 * Math.floor((at * triples) / ranges)
    return [0, 1, 2].map((voter) => first + (((at % (leaders / triples)) + voter) % 3))
  })
}

/** @param keys how many keys the ranges divide */
export async function arrange(system: OurSystem, layout: FixedLayout, keys: number): Promise<void> {
  const starts = splitKeys(keys, layout.ranges)
  const places = placesOf(layout).map((nodes) => nodes.map((at) => system.nodes[at]?.name ?? ''))
  await until('the layout', PLACED_WITHIN_MS, async () => {
    const ranges = await rangesOf(system)
    const startOf = (at: number): Uint8Array => ranges[at]?.startKey ?? new Uint8Array()
    const extra = ranges.findIndex((_, at) => at > 0 && !starts.some((key) => sameBytes(key, startOf(at))))
    const missing = starts.filter((key) => !ranges.some((_, at) => sameBytes(key, startOf(at))))
    const idOf = (at: number): string => ranges[at]?.id ?? ''
    const misplaced = ranges.findIndex(
      ({ voters, learners }, at) =>
        learners.length > 0 || voters.length !== 3 || voters.some(({ node }) => !places[at]?.includes(node)),
    )
    if (extra > 0) await system.client.merge({ leftId: idOf(extra - 1), rightId: idOf(extra), ...CHANGE })
    else if (missing.length > 0) await splitAt(system, missing)
    else if (misplaced >= 0)
      await system.client.changeReplicas({ rangeId: idOf(misplaced), voters: places[misplaced] ?? [], ...CHANGE })
    else return true
    return undefined
  })
  await placeLeaders(
    system,
    places.map(([leader = '']) => leader),
  )
}

export const layoutName = ({ nodes, ranges, leaders }: FixedLayout): string =>
  `${nodes} nodes, ${rangesText(ranges)}${ranges === 1 ? '' : `, ${leaders} ${leaders === 1 ? 'leader' : 'leaders'}`}`
