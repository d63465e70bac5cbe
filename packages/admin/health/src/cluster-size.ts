/** The rule for a cluster that has shrunk: a service lacks nodes if it has fewer than it had, and fewer than its rule asks for. */
import { type ClusterObservation, isRemoved } from './health-types.ts'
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

export function isShortOfNodes(observation: ClusterObservation, survey: ServiceSurvey): boolean {
  const { shrunkServices, expectedNodes, votersPerRange } = observation
  const expected = shrunkServices?.has(survey.name) ? Infinity : (expectedNodes?.get(survey.name) ?? 0)
  return remainingNodes(observation, survey).length < Math.min(expected, votersPerRange?.get(survey.name) ?? 0)
}
