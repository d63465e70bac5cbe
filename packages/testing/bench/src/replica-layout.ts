/** Places replicas on a cluster that has more nodes than a range has voters. */
import { KvError } from '@base-kv/base/internal'
import type { RangeView } from '@base-kv/client/internal'
import { type OurSystem, PLACEMENT_BALANCERS } from './our-cluster.ts'
import { type Leaders, rangesOf, rotatingLeaders } from './range-layout.ts'
import { until } from './until.ts'

const PLACED_WITHIN_MS = 300_000
/** Long enough for gossip to reach every node, and for a move that it triggers to begin. */
const STABLE_MS = 4_000
/** Longer than the balancers' cool-down, so that an uneven placement is the one they chose. */
const STABLE_UNEVEN_MS = 40_000

type Placement = Pick<RangeView, 'leader' | 'voters' | 'learners'>

const votersOf = ({ voters }: Placement): string[] => voters.map(({ node }) => node).sort()

/** The number of different sets of nodes that hold a range. */
export const replicaSets = (ranges: readonly Placement[]): number =>
  new Set(ranges.map((range) => votersOf(range).join())).size

/** Every node is within one replica and one leader of its even share. */
export function isEven(ranges: readonly Placement[], nodes: readonly string[]): boolean {
  const isSpread = (holders: readonly (string | undefined)[]): boolean =>
    nodes.every((name) => Math.abs(holders.filter((one) => one === name).length - holders.length / nodes.length) <= 1)
  return isSpread(ranges.flatMap(votersOf)) && isSpread(ranges.map(({ leader }) => leader?.node))
}

/** Waits for the balancers to converge, then disables them: under a CPU cap they would avoid nodes as slow. */
export async function placeByBalancers(system: OurSystem): Promise<Leaders> {
  const nodes = system.nodes.map(({ name }) => name)
  await untilStable(system, (ranges) => (isEven(ranges, nodes) ? STABLE_MS : STABLE_UNEVEN_MS))
  for (const balancer of PLACEMENT_BALANCERS) await disableBalancer(system, balancer)
  return (await untilStable(system, () => STABLE_MS)).map(({ leader }) => leader?.node ?? '')
}

/** Moves the second of two ranges to the three nodes that do not hold the first. The balancers must be off. */
export async function placeOnDisjointTriples(system: OurSystem): Promise<Leaders> {
  await until('two disjoint replica sets', PLACED_WITHIN_MS, async () => {
    const [first, second] = await rangesOf(system)
    if (first?.voters.length !== 3 || !second) return undefined
    const voters = system.nodes.map(({ name }) => name).filter((name) => !votersOf(first).includes(name))
    if (votersOf(second).join() === voters.sort().join()) return true
    await system.client.changeReplicas({ rangeId: second.id, voters, timeoutMs: 30_000 })
    return undefined
  })
  return rotatingLeaders(await untilStable(system, () => STABLE_MS))
}

/** Waits until every range has a leader and exactly three replicas, and none has changed for `stableMs`. */
function untilStable(
  system: OurSystem,
  stableMs: (ranges: readonly Placement[]) => number,
): Promise<readonly Placement[]> {
  let last = { placement: '', sinceMs: 0 }
  return until('a stable placement', PLACED_WITHIN_MS, async () => {
    const ranges = await rangesOf(system)
    const placement = JSON.stringify(ranges.map((range) => [range.leader, votersOf(range), range.learners]))
    if (placement !== last.placement) last = { placement, sinceMs: performance.now() }
    const isComplete = ranges.every(({ leader, voters, learners }) => leader && voters.length === 3 && !learners.length)
    return isComplete && performance.now() - last.sinceMs >= stableMs(ranges) ? ranges : undefined
  })
}

async function disableBalancer(system: OurSystem, name: string): Promise<void> {
  const query = `store_name=kv.store&balancer_factory_class=${name}`
  const response = await fetch(`http://${await system.leaderAdmin()}/store/balancer/disable?${query}`, {
    method: 'PUT',
  })
  const body = await response.text()
  if (!response.ok) throw new KvError('InternalError', `cannot disable ${name}: ${response.status} ${body}`)
}
