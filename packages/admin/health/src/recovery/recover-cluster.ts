/**
 * Recovers every range, of every service, that lost its quorum, and re-creates the lost keys of chosen services as empty.
 * Each service is handled on its own, so trouble in one does not hold up the others.
 */
import { type Boundary, inParallel, isRetryableIfIdempotent, KvError, toKvError } from '@base-kv/base'
import type { ClusterDescription, RecoveryClient } from '../description.ts'
import type { ClusterMember, ClusterObservation, NodeLifecycle } from '../health-types.ts'
import { observeCluster } from '../observe.ts'
import { showSpan } from '../survey.ts'
import {
  chooseCreator,
  holderOf,
  lostStoresOf,
  nodeOf,
  planServices,
  type ServicePlan,
  type StuckRange,
  unnamedNodes,
} from './recover-plan.ts'
import { RECOVERY_CONCURRENCY, type RecoveryRound, runRecovery } from './recovery-loop.ts'

/** A node that takes longer to describe itself counts as unreachable. */
const DESCRIBE_TIMEOUT_MS = 5_000
/** The size of the spans in one request to re-create keys, and what a span adds to that of its keys. */
const SPANS_BYTES_MAX = 128 * 1024
const SPAN_OVERHEAD_BYTES = 128

export interface RecoveryRequest {
  /** Names of the nodes whose data is permanently lost. A store ID, or a prefix of 8 characters or more, also works. */
  readonly lost: readonly string[]
  readonly dryRun: boolean
  /** Services whose keys without a surviving replica are re-created as empty. */
  readonly recreate?: readonly string[]
  /** Services that no node hosts any more and that the cluster is to forget. `recoverCluster` only checks and skips them. */
  readonly retire?: readonly string[]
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

export interface KeysRecreation {
  readonly service: string
  readonly keys: string
  /** The node that gets the first replica. */
  readonly node: string
  readonly outcome: 'planned' | 'recreated' | 'failed'
  /** Empty unless it failed. */
  readonly error: string
}

export interface RecoveryReport {
  readonly dryRun: boolean
  /** A node that `isRunning` has new stores in place of the lost ones, and may have intact stores of other services. */
  readonly lost: readonly { readonly node: string; readonly stores: readonly string[]; readonly isRunning?: boolean }[]
  readonly ranges: readonly RangeRecovery[]
  /** Key spans without a surviving replica that were not re-created, or would not be. */
  readonly unrecoverable: readonly string[]
  readonly recreated?: readonly KeysRecreation[]
  readonly retired?: readonly string[]
  /** Services that still lack keys or a quorum, or would. */
  readonly incomplete?: readonly string[]
}

export interface RecoveryDeps {
  /** One for each service that has a reachable store. Its timeout limits how long a range may make no progress. */
  readonly clients: readonly RecoveryClient[]
  /** The cluster's known stores. */
  readonly members: readonly ClusterMember[]
  /** Lets a repeated request name nodes that were decommissioned and forgotten meanwhile. */
  readonly lifecycles?: ReadonlyMap<string, NodeLifecycle>
  /** A service's epoch, for when none of its reachable stores has one. */
  epochOf?(service: string): string | null
}

/**
 * @throws KvError, before any change, if a named node is running, if a service cannot be re-created or retired as
 * requested, or if unreachable nodes that were not named leave nothing to do
 */
export async function recoverCluster(request: RecoveryRequest, deps: RecoveryDeps): Promise<RecoveryReport> {
  const { dryRun, recreate = [], retire = [] } = request
  const described = (await Promise.all(deps.clients.map(describeOrEmpty))).map((one) => observeCluster([one]).stores)
  const before = { ...deps, stores: described.flat() }
  const lost = request.lost.map((node) => ({
    node,
    stores: lostStoresOf(before, node),
    ...(isRunning(before, node) && { isRunning: true }),
  }))
  const lostStores = new Set(lost.flatMap(({ stores }) => stores))
  const plans = planServices(before, lostStores)
  for (const service of [...recreate, ...retire]) requireService(plans, service)
  for (const plan of plans) if (retire.includes(plan.survey.name)) refuseRetirement(plan, request)

  const services = plans
    .filter(({ survey }) => !retire.includes(survey.name))
    .map((plan) => {
      const service = plan.survey.name
      const client = deps.clients[described.findIndex(([store]) => store?.name === service)]
      const options = { plan, observation: before, lostStores, recreates: recreate.includes(service) }
      return new ServiceRecovery(options, { ...deps, client })
    })
  const refusals = services.map((service) => service.recreationRefusal())
  const unnamed = [...new Set(services.flatMap(({ plan }) => plan.unnamed))].sort()
  const isBlocked = unnamed.length > 0 && retire.length === 0 && !services.some(({ hasWork }) => hasWork)
  const refusal = refusals.find((one) => one !== null) ?? (isBlocked ? notNamed(before, unnamed) : null)
  if (refusal) throw refusal

  if (!dryRun) await Promise.all(services.map((service) => service.run()))
  const reports = services.map((service) => service.report(dryRun))
  return {
    dryRun,
    lost,
    ranges: reports.flatMap(({ ranges }) => ranges),
    unrecoverable: reports.flatMap(({ unrecoverable }) => unrecoverable),
    recreated: reports.flatMap(({ recreated }) => recreated),
    retired: retire,
    incomplete: reports.flatMap(({ incomplete }) => incomplete),
  }
}

interface ServiceRecoveryOptions {
  readonly plan: ServicePlan
  readonly observation: ClusterObservation
  readonly lostStores: ReadonlySet<string>
  readonly recreates: boolean
}

class ServiceRecovery {
  plan: ServicePlan
  readonly #options: ServiceRecoveryOptions
  readonly #deps: RecoveryDeps & { readonly client: RecoveryClient | undefined }
  readonly #service: string
  readonly #results = new Map<string, RangeRecovery>()
  readonly #recreated: KeysRecreation[] = []
  #recreationError: KvError | null = null

  constructor(options: ServiceRecoveryOptions, deps: RecoveryDeps & { readonly client: RecoveryClient | undefined }) {
    this.plan = options.plan
    this.#options = options
    this.#deps = deps
    this.#service = options.plan.survey.name
  }

  get hasWork(): boolean {
    const { stuck, unnamed } = this.plan
    return unnamed.length === 0 && (stuck.length > 0 || this.#mustRecreate)
  }

  /** Why the lost keys cannot be re-created as requested. */
  recreationRefusal(): KvError | null {
    if (!this.#mustRecreate) return null
    const { observation, lostStores } = this.#options
    const unnamed = unnamedNodes(observation, this.plan.absent, lostStores)
    if (this.plan.survey.stores.length === 0) {
      return new KvError('BadRequest', `no reachable node hosts ${this.#service}`, {
        hint: `start a node that has it in its \`stores\` setting, or give it up with --retire ${this.#service}`,
      })
    }
    if (unnamed.length > 0) return notNamed(observation, unnamed, `the lost keys of ${this.#service}`)
    if (this.#epoch !== null) return null
    return new KvError('BadRequest', `${this.#service} has not been bootstrapped`, {
      hint: 'start as many nodes as bootstrap.expect requires; if it is 0 on all of them, raise it',
    })
  }

  async run(): Promise<void> {
    const { client } = this.#deps
    if (!client) return
    const leftovers = new Set(this.#options.observation.stores.flatMap(replicaNames))
    await runRecovery(client, this.#nextRound(client), {
      describe: () => describeOrEmpty(client),
      plan: (description) => {
        this.#planAgain(description)
        return this.#nextRound(client)
      },
      attempted: (rangeId, error) => {
        const one = this.plan.stuck.find(({ range }) => range.id === rangeId)
        const outcome = error ? 'failed' : 'recovered'
        if (one) this.#results.set(rangeId, { ...this.#describe(one), outcome, error: error?.message ?? '' })
      },
    })
    // A replica that is newer than this recovery may belong to a split in progress.
    const abandoned = this.plan.abandoned.filter(({ store, range }) => leftovers.has(`${store} ${range}`))
    // A leftover does no harm, and the next recovery tries again.
    await inParallel(abandoned, RECOVERY_CONCURRENCY, async ({ store, range }) =>
      client.discardReplica({ rangeId: range, address: this.#addressOf(store) }).catch(() => {}),
    )
  }

  report(dryRun: boolean) {
    const { stuck, lostKeys, unnamed } = this.plan
    const service = this.#service
    const blocked = unnamed.length > 0 ? notNamed(this.#options.observation, unnamed).message : ''
    const remaining = stuck.map((one): RangeRecovery => {
      const error = blocked || (dryRun ? '' : this.#results.get(one.range.id)?.error || 'the range still has no quorum')
      return { ...this.#describe(one), outcome: error ? 'failed' : 'planned', error }
    })
    const recovered = [...this.#results.values()].filter(
      ({ range, outcome }) => outcome === 'recovered' && !stuck.some((one) => one.range.id === range),
    )
    const pending = (this.#options.recreates ? lostKeys : []).map((keys): KeysRecreation => {
      const holder = holderOf(this.plan.survey, keys)
      const failure = dryRun ? '' : this.#recreationError?.message || 'other ranges of the service still have no quorum'
      const error = holder ? `node ${holder} still holds some of these keys` : failure
      const node = chooseCreator(this.plan.survey)?.node ?? ''
      return { service, keys: showSpan(keys), node, outcome: error ? 'failed' : 'planned', error }
    })
    const unrecoverable = this.#options.recreates ? [] : lostKeys.map((keys) => `${service}: ${showSpan(keys)}`)
    const hasFailed = [...remaining, ...pending].some(({ outcome }) => outcome === 'failed')
    return {
      ranges: [...recovered, ...remaining],
      recreated: [...this.#recreated, ...pending],
      unrecoverable,
      incomplete: hasFailed || unrecoverable.length > 0 ? [service] : [],
    }
  }

  get #mustRecreate(): boolean {
    return this.#options.recreates && this.plan.lostKeys.length > 0
  }

  get #epoch(): string | null {
    return this.plan.survey.epoch || (this.#deps.epochOf?.(this.#service) ?? null)
  }

  #planAgain(description: ClusterDescription): void {
    const { observation, lostStores } = this.#options
    // A store that stops answering must stay a member, even if it was known only from its own answer.
    const answered = this.plan.survey.stores.map(({ id, node, address }) => ({
      id: id ?? '',
      service: this.#service,
      node: node ?? '',
      address: address ?? '',
    }))
    const now = { stores: observeCluster([description]).stores, members: [...observation.members, ...answered] }
    this.plan = planServices(now, lostStores).find(({ survey }) => survey.name === this.#service) ?? this.plan
  }

  /** Keys are given up only when no range is left to recover. */
  #nextRound(client: RecoveryClient): RecoveryRound {
    const { stuck } = this.plan
    if (!this.hasWork) return []
    if (stuck.length === 0) return () => this.#recreate(client)
    return stuck.map(({ range, survivor, lost }) => ({ rangeId: range.id, store: survivor, lost }))
  }

  async #recreate(client: RecoveryClient): Promise<boolean> {
    const { survey, absent, lostKeys } = this.plan
    const creator = chooseCreator(survey)
    const spans = firstSpans(lostKeys.filter((keys) => holderOf(survey, keys) === undefined))
    try {
      const refusal = this.recreationRefusal()
      if (refusal) throw refusal
      if (spans.length === 0) return false
      await client.recreate({
        address: creator?.address ?? '',
        epoch: this.#epoch ?? '',
        spans,
        lost: absent,
        live: survey.stores.flatMap(({ id }) => id ?? []),
      })
      const done = { service: this.#service, node: creator?.node ?? '', outcome: 'recreated', error: '' } as const
      this.#recreated.push(...spans.map((keys) => ({ ...done, keys: showSpan(keys) })))
      return true
    } catch (thrown) {
      // A later refusal must not suggest that the keys are untouched.
      if (this.#recreationError?.code === 'OutcomeUnknown') return false
      this.#recreationError = toKvError(thrown)
      return false
    }
  }

  #describe({ range, survivor }: StuckRange): Omit<RangeRecovery, 'outcome' | 'error'> {
    return {
      service: this.#service,
      range: range.id,
      keys: showSpan(range.boundary),
      survivor: nodeOf(this.#options.observation, survivor),
      lastIndex: range.replicas.get(survivor)?.lastIndex ?? 0,
    }
  }

  #addressOf(store: string): string {
    return this.plan.survey.stores.find(({ id }) => id === store)?.address ?? ''
  }
}

/** Empty if no node of the client's service answers. */
const describeOrEmpty = (client: RecoveryClient): Promise<ClusterDescription> =>
  client.describe({ timeoutMs: DESCRIBE_TIMEOUT_MS }).catch((thrown: unknown) => {
    if (isOutage(toKvError(thrown))) return { nodes: [], ranges: [] }
    throw thrown
  })

/** Whether a failed `describe` means only that no node serves the service. */
export const isOutage = (error: KvError): boolean => error.code === 'NotFound' || isRetryableIfIdempotent(error)

function requireService(plans: readonly ServicePlan[], service: string): void {
  const names = plans.map(({ survey }) => survey.name)
  if (names.includes(service)) return
  throw new KvError('NotFound', `no service named "${service}"`, { hint: `services: ${names.join(', ')}` })
}

function refuseRetirement({ survey: { name, stores, foreign } }: ServicePlan, { recreate }: RecoveryRequest): void {
  if (recreate?.includes(name)) {
    throw new KvError('BadRequest', `${name} cannot be both re-created and retired`, { hint: 'choose one' })
  }
  const hosts = [...stores, ...foreign].map(({ node }) => node).sort()
  if (hosts.length === 0) return
  throw new KvError('BadRequest', `${name} is still hosted by ${hosts.join(', ')}`, {
    hint: 'remove it from the `stores` setting of those nodes and restart them, one at a time',
  })
}

const isRunning = ({ stores }: ClusterObservation, name: string): boolean => stores.some(({ node }) => node === name)

function notNamed(observation: ClusterObservation, nodes: readonly string[], what = 'newer writes'): KvError {
  const [problem, step] = nodes.every((node) => isRunning(observation, node))
    ? ['running without their former stores', 'put those store directories back']
    : ['unreachable', 'start those nodes']
  const hasMachine = observation.members.some(({ node, machine }) => machine && nodes.includes(node))
  return new KvError('BadRequest', `${problem}, but not named as lost: ${nodes.join(', ')}`, {
    hint: `${step}, because they may hold ${what}, ${hasMachine ? 'name their machine in --lost-machine, ' : ''}or add them to --lost: ${nodes.join()}`,
  })
}

const replicaNames = ({ id, ranges }: ClusterObservation['stores'][number]): string[] =>
  (ranges ?? []).map((range) => `${id} ${range.id}`)

/** As many as fit into one request. */
function firstSpans(spans: readonly Boundary[]): Boundary[] {
  let room = SPANS_BYTES_MAX
  return spans.filter(
    ({ start, end }) => (room -= SPAN_OVERHEAD_BYTES + (start?.length ?? 0) + (end?.length ?? 0)) >= 0,
  )
}
