/** Recovers every range, of every service, that lost its quorum together with the named nodes. */
import { setTimeout as sleep } from 'node:timers/promises'
import { KvError, toKvError } from '@base-kv/base'
import type { ClusterMember, ClusterObservation } from './health/health-types.ts'
import { observeCluster } from './health/observe.ts'
import { allMembers, hasReplica, showSpan, spareVoters, type SurveyedRange, surveyServices } from './health/survey.ts'
import type { KvClient } from './open-client.ts'

const CONCURRENCY = 16
const RANGE_TIMEOUT_MS = 30_000
/** How long to keep trying after the last range was recovered. */
const STALL_TIMEOUT_MS = 20_000
const POLL_MS = 200

export interface RecoveryRequest {
  /** Names of the nodes whose data is permanently lost. A store ID, or a prefix of 8 characters or more, also works. */
  readonly lost: readonly string[]
  readonly dryRun: boolean
}

export interface RangeRecovery {
  readonly service: string
  readonly range: string
  readonly keys: string
  /** The node with the most recent reachable replica. */
  readonly survivor: string
  /** Entries after this index are lost. */
  readonly lastIndex: number
  readonly outcome: 'planned' | 'recovered' | 'failed'
  /** Empty unless it failed. */
  readonly error: string
}

export interface RecoveryReport {
  readonly dryRun: boolean
  readonly lost: readonly { readonly node: string; readonly stores: readonly string[] }[]
  readonly ranges: readonly RangeRecovery[]
  /** Key spans without a surviving replica. */
  readonly unrecoverable: readonly string[]
}

interface Step {
  readonly planned: RangeRecovery
  readonly survivor: string
  readonly lost: readonly string[]
}

/**
 * @param deps one client for each service, and the cluster's known stores
 * @throws KvError, before any change, if a named node is running or an unreachable member is not named
 */
export async function recoverCluster(
  { lost: names, dryRun }: RecoveryRequest,
  deps: { readonly clients: readonly KvClient[]; readonly members: readonly ClusterMember[] },
): Promise<RecoveryReport> {
  const clients = new Map<string, KvClient>()
  const observe = async (): Promise<ClusterObservation> => {
    const stores = await Promise.all(
      deps.clients.map(async (client) => {
        const reachable = observeCluster([await client.describe()]).stores
        clients.set(reachable[0]?.name ?? '', client)
        return reachable
      }),
    )
    return { stores: stores.flat(), members: deps.members }
  }
  const before = await observe()
  const lost = names.map((node) => ({ node, stores: lostStoresOf(before, node) }))
  const lostStores = new Set(lost.flatMap(({ stores }) => stores))
  let plan = planRecovery(before, lostStores)
  if (plan.unnamed.length > 0) {
    throw new KvError('BadRequest', `also unreachable, but not named as lost: ${plan.unnamed.join(', ')}`, {
      hint: 'start those nodes, because they may hold newer writes, or name them too',
    })
  }
  if (dryRun)
    return { dryRun, lost, ranges: plan.steps.map(({ planned }) => planned), unrecoverable: plan.unrecoverable }

  const results = new Map<string, RangeRecovery>()
  let progressMs = performance.now()
  const execute = async ({ planned, survivor, lost: members }: Step): Promise<void> => {
    const { service, range: rangeId } = planned
    try {
      await clients.get(service)?.recover({ rangeId, store: survivor, lost: members, timeoutMs: RANGE_TIMEOUT_MS })
      results.set(rangeId, { ...planned, outcome: 'recovered' })
      progressMs = performance.now()
    } catch (thrown) {
      results.set(rangeId, { ...planned, outcome: 'failed', error: toKvError(thrown).message })
    }
  }
  // A recovered replica applies the rest of its log, which can split off a range or absorb one. So plan again.
  while (plan.steps.length > 0 && performance.now() - progressMs < STALL_TIMEOUT_MS) {
    const queue = [...plan.steps]
    const worker = async (): Promise<void> => {
      for (let step = queue.shift(); step; step = queue.shift()) await execute(step)
    }
    await Promise.all(Array.from({ length: CONCURRENCY }, worker))
    await sleep(POLL_MS)
    plan = planRecovery(await observe(), lostStores)
  }
  const ranges = [
    ...[...results.values()].filter(({ range, outcome }) => outcome === 'recovered' && !plan.stuck.has(range)),
    ...[...plan.stuck.values()].map((planned) => ({
      ...planned,
      outcome: 'failed' as const,
      error: results.get(planned.range)?.error || 'the range still has no quorum',
    })),
  ]
  return { dryRun, lost, ranges, unrecoverable: plan.unrecoverable }
}

/** A node that was restarted on an empty disk is running, but its former stores are lost. */
function lostStoresOf(observation: ClusterObservation, name: string): string[] {
  const members = allMembers(observation)
  const referenced = surveyServices(observation).flatMap(({ ranges }) => ranges.flatMap((range) => range.members))
  const matching = new Set([
    ...members.flatMap(({ id, node }) => (node === name ? id : [])),
    ...referenced.filter((id) => name.length >= 8 && id.startsWith(name)),
  ])
  if (matching.size === 0) {
    const known = new Set([...members.map(({ node }) => node), ...referenced.map(nameIn(members))])
    throw new KvError('NotFound', `no node named "${name}"`, { hint: `members: ${[...known].sort().join(', ')}` })
  }
  const lost = [...matching].filter((id) => !observation.stores.some((store) => store.id === id))
  if (lost.length > 0) return lost
  throw new KvError('BadRequest', `node ${name} is running`, { hint: 'name only nodes whose data is permanently lost' })
}

function planRecovery(observation: ClusterObservation, lostStores: ReadonlySet<string>) {
  const nameOf = nameIn(allMembers(observation))
  const reachable = new Set(observation.stores.map(({ id }) => id))
  const steps: Step[] = []
  /** Ranges that have a survivor and no quorum. */
  const stuck = new Map<string, RangeRecovery>()
  const unnamed = new Set<string>()
  const unrecoverable: string[] = []
  for (const { name: service, ranges, gaps } of surveyServices(observation)) {
    unrecoverable.push(...gaps.map((gap) => `${service}: ${showSpan(gap)}`))
    for (const range of ranges.filter((one) => spareVoters(one) < 0)) {
      const keys = showSpan(range.boundary)
      const survivor = mostRecent(range)
      if (survivor === undefined) {
        unrecoverable.push(`${service}: ${keys}`)
        continue
      }
      const lastIndex = range.replicas.get(survivor)?.lastIndex ?? 0
      const planned: RangeRecovery = {
        service,
        range: range.id,
        keys,
        survivor: nameOf(survivor),
        lastIndex,
        outcome: 'planned',
        error: '',
      }
      const lost = range.members.filter((id) => !reachable.has(id))
      const others = lost.filter((id) => !lostStores.has(id))
      for (const id of others) unnamed.add(nameOf(id))
      stuck.set(range.id, planned)
      if (others.length === 0) steps.push({ planned, survivor, lost })
    }
  }
  return { steps, stuck, unnamed: [...unnamed].sort(), unrecoverable }
}

/** As in an election: the higher last term, then the longer log. */
function mostRecent(range: SurveyedRange): string | undefined {
  const [best] = [...range.replicas]
    .filter(([store]) => range.members.includes(store) && hasReplica(range, store))
    .sort(([, a], [, b]) => (b.lastTerm ?? 0) - (a.lastTerm ?? 0) || (b.lastIndex ?? 0) - (a.lastIndex ?? 0))
  return best?.[0]
}

const nameIn = (members: readonly ClusterMember[]) => (store: string) =>
  members.find(({ id }) => id === store)?.node ?? store
