/**
 * Plans how the ranges of a node do without it. `node decommission` checks the plan and leaves the moves to the balancers;
 * `cluster remove` executes it, so it works with the balancers disabled. Pure.
 */
import { diskImpairment, poorlyLinked } from '@base-kv/landscape'
import { targetVoters } from './assess-health.ts'
import type { ClusterObservation } from './health-types.ts'
import { withoutImpaired } from './impaired-voters.ts'
import { hasQuorum } from './links.ts'
import {
  activeStores,
  CUT_OFF,
  NEEDS_LOW_DISK,
  type Nodes,
  servicesOf,
  showObstacle,
  storesOf,
  unserved,
} from './node-checks.ts'
import { allMembers, hasReplica, type ServiceSurvey, spareVoters, withoutLowDisks } from './survey.ts'

/** The members of a range after the removal, by store ID. */
export interface ReplicaMove {
  readonly rangeId: string
  readonly voters: readonly string[]
  readonly learners: readonly string[]
  /** Why the move is unsafe or impossible; null if it can be made. */
  readonly obstacle: string | null
}

/** One move for each range with a member on the node. Replicas go to the best-connected stores that hold the fewest. */
export const planRemoval = (observation: ClusterObservation, node: string): ReplicaMove[] =>
  servicesOf(observation, node).flatMap((survey) => planService(observation, survey, node, 'best'))

/** The ranges whose quorum would be at risk if the nodes' replicas were moved away or dropped. */
export const decommissionObstacles = (observation: ClusterObservation, nodes: Nodes): string[] =>
  servicesOf(observation, nodes).flatMap((survey) => [
    ...unserved(survey),
    // The balancer may choose any candidate, so assume those with the most broken links.
    ...planService(observation, survey, nodes, 'worst').flatMap(({ obstacle }) => obstacle ?? []),
  ])

function planService(
  observation: ClusterObservation,
  survey: ServiceSurvey,
  nodes: Nodes,
  targets: 'best' | 'worst',
): ReplicaMove[] {
  const own = storesOf(observation, nodes)
  const leaving = new Set(
    allMembers(observation).flatMap(({ id, node: name }) =>
      own.has(id) || observation.lifecycles?.get(name)?.startsWith('decommission') ? id : [],
    ),
  )
  const active = activeStores(observation, survey, nodes)
  const roomy = survey.stores.flatMap(({ id, lowSpace }) => (id && !lowSpace && active.includes(id) ? id : []))
  const stalled = survey.stores.flatMap((store) => (diskImpairment(store)?.kind === 'stalled' ? store.id : []))
  const degraded = [...stalled, ...poorlyLinked(survey.stores)]
  const target = targetVoters(survey, observation.votersPerRange?.get(survey.name) ?? null)
  const load = new Map<string, number>()
  const loadOf = (store: string): number => load.get(store) ?? 0
  for (const store of survey.ranges.flatMap(({ members }) => members)) load.set(store, loadOf(store) + 1)

  const affected = survey.ranges.filter(({ members }) => members.some((store) => own.has(store)))
  return affected.map((surveyed) => {
    const range = withoutImpaired(surveyed, survey)
    const voters = range.voterSets.at(-1) ?? []
    const learners = range.members.filter((store) => !range.voterSets.flat().includes(store))
    const faults = (store: string): number => range.brokenLinks?.get(store)?.size ?? 0
    const worstFirst = (a: string, b: string): number => faults(b) - faults(a)
    const bestFirst = (a: string, b: string): number =>
      faults(a) - faults(b) ||
      +learners.includes(a) - +learners.includes(b) ||
      loadOf(a) - loadOf(b) ||
      (a < b ? -1 : 1)
    const candidates = roomy
      .filter((id) => !voters.includes(id) && !degraded.includes(id))
      .sort(targets === 'best' ? bestFirst : worstFirst)
    const staying = voters.filter((store) => !leaving.has(store))
    const added = candidates.splice(0, voters.length - staying.length)
    const next = [...staying, ...added]
    const nextLearners = [
      ...learners.filter((store) => !leaving.has(store) && !added.includes(store)),
      ...candidates.filter((id) => !learners.includes(id)).slice(0, learners.filter((id) => leaving.has(id)).length),
    ]
    for (const store of [...next, ...nextLearners])
      if (!range.members.includes(store)) load.set(store, loadOf(store) + 1)

    const check = (): string | null => {
      if (spareVoters(surveyed) < 0) return 'has no quorum'
      if (next.length === 0) return 'has no other node to move to'
      // A working voter is kept for as long as some store could replace it after freeing space or a repair.
      const isKept = voters.some((store) => own.has(store) && hasReplica(range, store))
      const waitsForSpace = active.some((id) => !roomy.includes(id) && !voters.includes(id))
      const isShort = next.length < Math.min(voters.length, target)
      if (isKept && waitsForSpace && isShort) return 'could only move to a node that is low on disk space'
      const waitsForRepair = active.some((id) => degraded.includes(id) && !voters.includes(id))
      if (isKept && waitsForRepair && isShort) return 'could only move to a node that is degraded'
      const working = [...staying.filter((store) => hasReplica(range, store)), ...added]
      if (2 * working.length <= next.length) return `would have no quorum: ${working.length} of ${next.length} voters`
      if (!hasQuorum([next], working, range.brokenLinks)) return `would have no quorum${CUT_OFF}`
      const withSpace = withoutLowDisks(range, survey)
      const writable = working.filter((store) => added.includes(store) || hasReplica(withSpace, store))
      return spareVoters(withSpace) >= 0 && !hasQuorum([next], writable, range.brokenLinks) ? NEEDS_LOW_DISK : null
    }
    const reason = check()
    return {
      rangeId: range.id,
      voters: next,
      learners: nextLearners,
      obstacle: reason && showObstacle(survey, range, reason),
    }
  })
}
