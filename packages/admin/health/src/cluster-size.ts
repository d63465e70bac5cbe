/** The rule for a cluster that has shrunk: a service lacks nodes or machines if it has fewer than it had, and fewer than its rule asks for. */
import { type ClusterObservation, isRemoved, type Shortage } from './health-types.ts'
import { allMembers, type ServiceSurvey } from './survey.ts'

/**
 * The sorted names of the nodes that the service has now. A node that is down counts while it is joining, or while a range has it
 * as a member or may have.
 */
export function remainingNodes(
  observation: ClusterObservation,
  { name, stores, ranges, gaps }: ServiceSurvey,
): string[] {
  const held = new Set(ranges.flatMap(({ members }) => members))
  const remaining = allMembers(observation).filter(({ id, service, node }) => {
    if (service !== name || isRemoved(observation.lifecycles?.get(node))) return false
    const store = stores.find((one) => one.id === id)
    return store ? store.leaving !== 'forGood' : held.has(id) || gaps.length > 0 || observation.startingNodes?.has(node)
  })
  return [...new Set(remaining.map(({ node }) => node))].sort()
}

/** @param machines by node name. A node without one counts as a machine of its own. */
export const countMachines = (nodes: readonly string[], machines: ClusterObservation['machines']): number =>
  new Set(nodes.map((node) => machines?.get(node) ?? `node ${node}`)).size

/** What the service lacks. One that lacks nodes usually lacks machines too, and gets them with the nodes. */
export function shortageOf(observation: ClusterObservation, survey: ServiceSurvey): Shortage | undefined {
  const { shrunkServices, expectedNodes, expectedMachines, machines, votersPerRange } = observation
  const { name } = survey
  const isShort = (count: number, expected = 0): boolean => count < Math.min(expected, votersPerRange?.get(name) ?? 0)
  const nodes = remainingNodes(observation, survey)
  if (isShort(nodes.length, shrunkServices?.has(name) ? Infinity : expectedNodes?.get(name))) return 'nodes'
  return isShort(countMachines(nodes, machines), expectedMachines?.get(name)) ? 'machines' : undefined
}
