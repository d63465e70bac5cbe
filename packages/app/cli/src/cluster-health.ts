/** The health of all services, computed from the nodes' own answers with the model behind `GET /cluster/health`. */
import { toKvError } from '@base-kv/base'
import type { ClusterDescription } from '@base-kv/client/internal'
import {
  assessHealth,
  brokerProblems,
  type ClusterHealth,
  type ClusterObservation,
  type ClusterView,
  clusterView,
  type HealthProblem,
  isOutage,
  observeCluster,
  type StoreRef,
} from '@base-kv/health'
import { callAdmin } from './call-admin.ts'
import { type ClientFlags, givenEndpoints, parseDuration, withClient } from './client-options.ts'
import { bestInformedFirst, type BrokerList, listBrokers } from './mqtt-overview.ts'

/** The time in which a node notices a hung disk or a slow link. A healthy node answers at once. */
const PROBE_MS = 2_100

const probing = ({ timeout }: ClientFlags): { probeMs: number } => ({
  probeMs: Math.floor(Math.min(PROBE_MS, parseDuration(timeout) / 2)),
})

/** The cluster's services; empty if no node answers in time. */
export const servicesOf = (flags: ClientFlags): Promise<readonly string[]> =>
  callAdmin(flags, { path: '/stores' }).catch(() => [])

export const viewOf = (flags: ClientFlags, service: string): Promise<ClusterView> =>
  withClient({ ...flags, service }, async (client) => clusterView(await client.describe()))

interface HealthReport {
  readonly health: ClusterHealth
  /** Of the service that the flags select. */
  readonly view: ClusterView
  /** Null if no node answers. */
  readonly mqtt: BrokerList | null
  /** Running nodes that only this machine cannot reach. If there are any, `health` is a node's report and `view` is incomplete. */
  readonly hiddenNodes: readonly string[]
}

export async function clusterHealth(flags: ClientFlags): Promise<HealthReport> {
  const { selected, answering, context, ofNewNodes } = await firstAnswers(flags)
  const names =
    context?.services.map(({ name }) => name) ?? (await servicesOf({ ...flags, endpoints: answering.join() }))
  const describe = async (service: string): Promise<ClusterDescription> => {
    // A service may run only on nodes that do not host the selected one.
    const elsewhere = (context?.nodes ?? []).flatMap(({ name, address, state }) =>
      state === 'up' && !selected.nodes.some((node) => node.store?.node === name) ? address : [],
    )
    const endpoints = [...answering, ...elsewhere].join()
    try {
      return await withClient({ ...flags, endpoints, service }, (client) => client.describe(probing(flags)))
    } catch (thrown) {
      // The model reports a known service without a reachable store as an outage.
      if (context && isOutage(toKvError(thrown))) return { nodes: [], ranges: [] }
      throw thrown
    }
  }
  const name = flags.service ?? 'kv.store'
  const [own, others, mqtt] = await Promise.all([
    selected.nodes.length > 0 ? selected : describe(name),
    Promise.all(names.filter((other) => other !== name).map(describe)),
    listBrokers(flags, answering).catch(() => null),
  ])
  const observation = observeCluster([own, ...others], context)
  const named = withMemberNames(clusterView(own), context)
  const view = givenEndpoints(flags) ? named : withoutUnknownNodes(named, context)
  const hiddenNodes = context
    ? await hiddenFromHere({ ...flags, endpoints: answering.join() }, observation, context)
    : []
  if (context && hiddenNodes.length > 0) return { health: context, view, mqtt, hiddenNodes }
  const reported = [...(observation.reported ?? []), ...ofNewNodes, ...brokerProblems(mqtt?.brokers ?? [])]
  return { health: assessHealth({ ...observation, reported }), view, mqtt, hiddenNodes }
}

/** A node that restarts during an outage has met no peer, but its report remembers the members. */
export function withMemberNames(view: ClusterView, report: ClusterHealth | undefined): ClusterView {
  const names = new Map(report?.nodes.flatMap(({ name, stores }) => stores.map(({ id }) => [id, name])))
  const running = new Set(view.nodes.flatMap(({ node, state }) => (state === 'up' ? node : [])))
  const named = (members: readonly StoreRef[]): StoreRef[] =>
    members
      .map(({ node, store }) => {
        const name = names.get(store) ?? node
        // The former store of a wiped node must not look like its present one.
        return { node: running.has(name) ? node : name, store }
      })
      .sort((a, b) => (a.node < b.node ? -1 : 1))
  const ranges = view.ranges.map((one) => ({ ...one, voters: named(one.voters), learners: named(one.learners) }))
  return { ...view, ranges }
}

/** A default endpoint that does not answer, and that no node knows, was only a guess. */
const withoutUnknownNodes = (view: ClusterView, context: ClusterHealth | undefined): ClusterView => ({
  ...view,
  nodes: view.nodes.filter(
    ({ store, address }) => store !== '' || context?.nodes.some((node) => node.address === address),
  ),
})

/**
 * The nodes that did not answer the CLI but do answer a peer, as behind a port forward or in containers. Empty if any of them
 * is silent to the peer too, because the peer's report has then missed a failure.
 */
async function hiddenFromHere(
  flags: ClientFlags,
  { stores }: ClusterObservation,
  { nodes }: ClusterHealth,
): Promise<string[]> {
  const silent = nodes.flatMap(({ name, state }) =>
    state === 'up' && !stores.some(({ node }) => node === name) ? name : [],
  )
  if (silent.length === 0) return []
  const asked = await callAdmin(flags, { path: '/store/nodes' }).catch(() => [])
  // Only a node that has just answered has an uptime.
  return silent.every((name) => asked.some(({ node, uptimeMs }) => node === name && uptimeMs !== undefined))
    ? silent
    : []
}

/** The selected service's description is empty if the endpoints answer but none of them hosts it. */
async function firstAnswers(flags: ClientFlags) {
  try {
    const selected = await withClient(flags, (client) => client.describe(probing(flags)))
    const answering = bestInformedFirst(selected)
    return { selected, answering, ...(await firstReport(flags, answering, selected)) }
  } catch (thrown) {
    // With dead endpoints among them, the code is Unreachable.
    if (toKvError(thrown).reason !== 'serviceNotHosted') throw thrown
    const context = await callAdmin<ClusterHealth>(flags, { path: '/cluster/health' }).catch(() => null)
    const name = flags.service ?? 'kv.store'
    if (!context || (name !== 'kv.store' && !context.services.some((one) => one.name === name))) throw thrown
    const selected: ClusterDescription = { nodes: [], ranges: [] }
    return { selected, answering: [], context, ofNewNodes: [] }
  }
}

/**
 * @returns `context`: undefined if no node provides a report. `ofNewNodes`: why the nodes that answer, but that
 * are not part of that report's cluster, cannot join.
 */
async function firstReport(
  flags: ClientFlags,
  addresses: readonly string[],
  { nodes }: ClusterDescription,
): Promise<{ context: ClusterHealth | undefined; ofNewNodes: HealthProblem[] }> {
  const reports = new Map<string, Promise<ClusterHealth | undefined>>()
  const reportOf = (address: string): Promise<ClusterHealth | undefined> =>
    reports.getOrInsertComputed(address, (endpoints) =>
      callAdmin<ClusterHealth>({ ...flags, endpoints }, { path: '/cluster/health' }).catch(() => undefined),
    )
  let context: ClusterHealth | undefined
  for (const address of addresses) {
    const report = await reportOf(address)
    // A node that has not joined yet knows neither the other services nor the members.
    if (!report?.services.some(({ epoch }) => epoch !== '')) continue
    context = report
    break
  }
  const joined = new Set(context?.nodes.flatMap(({ name, state }) => (state === 'up' ? name : [])))
  const outside = nodes.flatMap(({ address, store }) => (store && !joined.has(store.node ?? '') ? address : []))
  const problems = (await Promise.all(outside.map(reportOf))).flatMap((report) => report?.problems ?? [])
  return { context, ofNewNodes: problems.filter(({ code }) => code === 'CannotConnect') }
}
