/** Decides what `recoverCluster` has to do in each service. Pure. */
import { type Boundary, intersect, KvError } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import type { ClusterObservation } from '../health-types.ts'
import {
  allMembers,
  hasReplica,
  isFullyServed,
  longestLogFirst,
  type ServiceSurvey,
  spareVoters,
  type SurveyedRange,
  surveyServices,
} from '../survey.ts'

/** A range without a quorum, and the replica that it can continue from. */
export interface StuckRange {
  readonly range: SurveyedRange
  readonly survivor: string
  /** Its unreachable members. */
  readonly lost: readonly string[]
}

export interface ServicePlan {
  readonly survey: ServiceSurvey
  readonly stuck: readonly StuckRange[]
  /** Nodes that were not named as lost, although a stuck range has an unreachable member on them. */
  readonly unnamed: readonly string[]
  /** Key spans without an intact replica on a reachable node. */
  readonly lostKeys: readonly Boundary[]
  /** All unreachable stores of the service. Any of them may hold the lost keys. */
  readonly absent: readonly string[]
  /** Corrupt or empty replicas of ranges that no longer exist. None unless every key is served. */
  readonly abandoned: readonly { readonly store: string; readonly range: string }[]
}

export function planServices(observation: ClusterObservation, lostStores: ReadonlySet<string>): ServicePlan[] {
  const reachable = new Set(observation.stores.map(({ id }) => id))
  // A corrupt replica may not even know its boundary, so it says nothing about which keys survive.
  const stores = observation.stores.map((store) => ({
    ...store,
    ranges: (store.ranges ?? []).filter(({ damage }) => !damage),
  }))
  return surveyServices({ ...observation, stores }).map((survey) => {
    const stuck: StuckRange[] = []
    const lostKeys = [...survey.gaps]
    for (const range of survey.ranges.filter((one) => spareVoters(one) < 0)) {
      const survivor = mostRecent(range)
      if (survivor === undefined) lostKeys.push(range.boundary)
      else stuck.push({ range, survivor, lost: range.members.filter((id) => !reachable.has(id)) })
    }
    const known = [
      ...allMembers(observation).flatMap(({ id, service }) => (service === survey.name ? id : [])),
      ...survey.ranges.flatMap(({ members }) => members),
    ]
    return {
      survey,
      stuck,
      unnamed: unnamedNodes(
        observation,
        stuck.flatMap(({ lost }) => lost),
        lostStores,
      ),
      lostKeys,
      absent: [...new Set(known)].filter((id) => !reachable.has(id)),
      abandoned: isFullyServed(survey) ? abandonedReplicas(observation, survey) : [],
    }
  })
}

/**
 * The stores that a name stands for. A node that was restarted on an empty disk is running, but its former stores are
 * lost. A running node with corrupt replicas may be named too, and has no lost store.
 * @throws KvError if the node is unknown, or is running with its data
 */
export function lostStoresOf(observation: ClusterObservation, name: string): string[] {
  const members = allMembers(observation)
  const referenced = surveyServices(observation).flatMap(({ ranges }) => ranges.flatMap((range) => range.members))
  const matching = new Set([
    ...members.flatMap(({ id, node }) => (node === name ? id : [])),
    ...referenced.filter((id) => name.length >= 8 && id.startsWith(name)),
  ])
  if (matching.size === 0) {
    if (observation.lifecycles?.has(name)) return []
    const known = new Set([...members.map(({ node }) => node), ...referenced.map((id) => nodeOf(observation, id))])
    const hint = observation.members.some(({ machine }) => machine === name)
      ? `select its nodes with --lost-machine ${name}`
      : `members: ${[...known].sort().join(', ')}`
    throw new KvError('NotFound', `no node named "${name}"`, { hint })
  }
  const running = observation.stores.filter(({ id }) => matching.has(id ?? ''))
  const lost = [...matching].filter((id) => !running.some((store) => store.id === id))
  if (lost.length > 0 || running.some(({ ranges }) => ranges?.some(({ damage }) => damage))) return lost
  throw new KvError('BadRequest', `node ${name} is running`, {
    hint: 'leave it out of --lost: name only nodes whose data is permanently lost',
  })
}

/** The sorted names of the nodes of those `stores` that were not named as lost. */
export const unnamedNodes = (
  observation: ClusterObservation,
  stores: readonly string[],
  lostStores: ReadonlySet<string>,
): string[] =>
  [...new Set([...new Set(stores)].flatMap((id) => (lostStores.has(id) ? [] : nodeOf(observation, id))))].sort()

/** The store's ID if its node is unknown. */
export const nodeOf = (observation: ClusterObservation, store: string): string =>
  observation.stores.find(({ id }) => id === store)?.node ??
  observation.members.find(({ id }) => id === store)?.node ??
  store

/** A node with an intact replica that has some of these keys, such as one that has yet to apply a split. */
export const holderOf = (survey: ServiceSurvey, keys: Boundary): string | undefined =>
  survey.stores.find(({ id, ranges }) =>
    ranges?.some(
      (one) =>
        hasData(one) &&
        intersect(keys, { start: one.startKey ?? null, end: one.endKey ?? null }) &&
        !isOutdated(survey, id ?? '', one),
    ),
  )?.node ?? undefined

/** Whether the replica was removed or needs a snapshot, so that its leader will never make it apply a split. */
function isOutdated({ ranges }: ServiceSurvey, store: string, replica: v1.RangeDescriptor.$Properties): boolean {
  const range = ranges.find(({ id }) => id === replica.id)
  if (!range?.leader) return false
  return !range.members.includes(store) || (replica.lastIndex ?? 0) < (range.descriptor.snapshotIndex ?? 0)
}

/** The store that creates the empty ranges. Operators who act at the same time choose the same one. */
export function chooseCreator({ stores }: ServiceSurvey): v1.StoreDescriptor.$Properties | undefined {
  const penalty = ({ lowSpace, leaving }: v1.StoreDescriptor.$Properties): number =>
    (lowSpace ? 2 : 0) + (leaving && leaving !== 'no' ? 1 : 0)
  return stores.toSorted((a, b) => penalty(a) - penalty(b) || ((a.id ?? '') < (b.id ?? '') ? -1 : 1))[0]
}

function abandonedReplicas({ stores }: ClusterObservation, { name, ranges }: ServiceSurvey): ServicePlan['abandoned'] {
  const existing = new Set(ranges.map(({ id }) => id))
  return stores
    .filter((store) => store.name === name)
    .flatMap(({ id: store, ranges: replicas }) =>
      (replicas ?? []).flatMap((one) =>
        store && one.id && !existing.has(one.id) && !hasData(one) ? { store, range: one.id } : [],
      ),
    )
}

const hasData = ({ damage, config }: v1.RangeDescriptor.$Properties): boolean =>
  !damage && (config?.voters?.length ?? 0) > 0

/** The replica that gave the range its members, even if those no longer include it. */
function mostRecent(range: SurveyedRange): string | undefined {
  const isMember = (store: string): number => Number(range.members.includes(store))
  const [best] = [...range.replicas]
    .filter(([store]) => hasReplica(range, store))
    .sort(([one, a], [other, b]) => longestLogFirst(a, b) || isMember(other) - isMember(one))
  return best?.[0]
}
