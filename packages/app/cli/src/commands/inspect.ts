/** status, members, landscape and range list. */
import { formatDuration, formatSize, forService, KvError, showBytes } from '@base-kv/base'
import {
  assessHealth,
  type ClusterHealth,
  clusterView,
  type ClusterView,
  observeCluster,
  type RangeView,
  shortStore,
} from '@base-kv/health'
import { formatVersion, versionNumber } from '@base-kv/landscape'
import { askEndpoint, bestConnectedFirst } from '../ask-endpoint.ts'
import { callAdmin } from '../call-admin.ts'
import { type ClientFlags, withClient } from '../client-options.ts'
import { bestInformedFirst, type MqttOverview, withTenants } from '../mqtt-overview.ts'
import { type Format, isTable, parseFormat, print, type Screen } from '../output/print.ts'
import { printWarning } from '../output/print-warning.ts'
import { brokersTable, tenantsTable } from '../output/show-brokers.ts'
import { briefHealth, showHealth } from '../output/show-health.ts'
import { boundaryCells, namesFor } from '../output/show-names.ts'
import { nodeState, replicaColumns } from '../output/show-nodes.ts'
import { type Cell, table } from '../output/table.ts'
import { clusterHealth, withMemberNames } from '../cluster-health.ts'
import { asTyped } from '../program-name.ts'
import { waitingCopies } from '../waiting-copies.ts'

/** Ranges that `status` lists on a terminal. */
const STATUS_RANGES_MAX = 10
const STATUS_BROKERS_MAX = 10

const tabs = (rows: readonly (readonly Cell[])[]): string => rows.map((row) => row.join('\t') + '\n').join('')

/** @returns exit code 69 if any service is unavailable */
export async function status(flags: ClientFlags): Promise<number> {
  const format = parseFormat(flags.output)
  const { health, view, mqtt: list, hiddenNodes } = await clusterHealth(flags)
  const isComplete = hiddenNodes.length === 0
  if (!isComplete) {
    printWarning(
      `this machine cannot reach ${hiddenNodes.join(', ')}, but the cluster can; ` +
        'for the details of nodes and ranges, give --endpoints a reachable address of every node',
    )
  }
  const mqtt = list && (await withTenants(list))
  const { summary, nodes: members, ...details } = health
  const service = flags.service ?? 'kv.store'
  const heading = health.services.some(({ name }) => name !== service)
    ? `Nodes and ranges of ${service} (--service selects another service):\n`
    : ''
  const waiting = isTable(format) ? await waitingCopies(flags, health) : undefined
  const healthy = health.status !== 'unavailable'
  await print(format, {
    json: {
      healthy,
      health: summary,
      ...details,
      members,
      nodes: view.nodes,
      ranges: view.ranges.map(rangeJson),
      mqtt,
    },
    table: (screen) =>
      [
        showHealth(screen ? briefHealth(health, service) : health, screen, waiting),
        ...(isComplete ? [heading + nodesTable(view, health), firstRangesTable(view, service, format, screen)] : []),
        ...(mqtt ? mqttTables(mqtt, screen) : []),
      ].join('\n'),
    raw: () => `${summary}\n`,
  })
  return healthy ? 0 : 69
}

function nodesTable(view: ClusterView, health: ClusterHealth): string {
  const machines = new Map(health.nodes.flatMap(({ name, machine }) => (machine ? [[name, machine]] : [])))
  const sharesMachines = new Set(machines.values()).size < machines.size
  const replicas = replicaColumns(view)
  // A silent endpoint without a name is usually the published port of a node that is listed as unreachable already.
  const hasNamedFailure = view.nodes.some(({ state, store }) => state === 'unreachable' && store !== '')
  // A restarted node has met no peer during an outage, but its report remembers the members.
  const nameAt = (address: string): string | undefined => health.nodes.find((one) => one.address === address)?.name
  const nodes = view.nodes
    .map((node) => (node.store === '' ? { ...node, node: nameAt(node.address) ?? node.node } : node))
    .filter(({ store }) => store !== '' || !hasNamedFailure)
  return table(
    ['NODE', ...(sharesMachines ? ['MACHINE'] : []), 'STORE', 'ADDRESS', 'STATE', ...replicas.header, 'UPTIME', 'PID'],
    nodes.map((node) => [
      node.node,
      ...(sharesMachines ? [machines.get(node.node)] : []),
      shortStore(node.store),
      node.address,
      nodeState(node.node, node.state, health),
      ...replicas.cells(node),
      node.uptimeMs === null ? undefined : formatDuration(node.uptimeMs),
      node.pid ?? undefined,
    ]),
    { optional: ['PID', 'APPLIED', 'STORE', 'UPTIME', 'ADDRESS'] },
  )
}

function mqttTables({ brokers, tenants }: MqttOverview, screen: Screen | null): string[] {
  if (brokers.length === 0) return []
  const shown = screen ? brokers.slice(0, STATUS_BROKERS_MAX) : brokers
  const more =
    shown.length < brokers.length ? `and ${brokers.length - shown.length} more; see \`base-kv mqtt list\`\n` : ''
  return [brokersTable(shown, screen) + asTyped(more), ...(tenants.length > 0 ? [tenantsTable(tenants)] : [])]
}

export async function rangeList(flags: ClientFlags): Promise<void> {
  const format = parseFormat(flags.output)
  const description = await withClient(flags, (client) => client.describe())
  let view = clusterView(description)
  if (view.ranges.some(({ voters, learners }) => [...voters, ...learners].some(({ node }) => node === '?'))) {
    const endpoints = bestInformedFirst(description).join()
    const report = callAdmin<ClusterHealth>({ ...flags, endpoints }, { path: '/cluster/health' })
    view = withMemberNames(view, await report.catch(() => undefined))
  }
  for (const { code, message } of assessHealth(observeCluster([description])).problems) {
    if (code === 'KeysUnserved') printWarning(`${message}; see \`base-kv status\``)
    // Descriptors alone do not tell a new cluster from one whose replicas are all down.
    if (code === 'NotBootstrapped') printWarning('no reachable node holds a range; see `base-kv status`')
  }
  await print(format, {
    json: view.ranges.map(rangeJson),
    table: () => rangesTable(view.ranges, format),
    raw: () =>
      tabs(view.ranges.map((range) => [range.id, range.leader?.node, range.leader?.store, range.appliedIndex])),
  })
}

function firstRangesTable({ ranges }: ClusterView, service: string, format: Format, screen: Screen | null): string {
  const more = ranges.length - STATUS_RANGES_MAX
  if (!screen || more <= 0) return rangesTable(ranges, format)
  return (
    rangesTable(ranges, format, STATUS_RANGES_MAX) +
    asTyped(forService(`and ${more} more; see \`base-kv range list\`\n`, service))
  )
}

function rangesTable(all: readonly RangeView[], format: Format, rowsMax = all.length): string {
  const names = namesFor(
    format,
    all.map(({ id }) => id),
  )
  const ranges = all.slice(0, rowsMax)
  const rows = ranges.map((range) => [
    names.range(range.id),
    range.leader && names.members([range.leader]),
    ...boundaryCells(range),
    formatVersion(range.ver),
    stateCell(range),
    names.members(range.voters),
    names.members(range.learners),
    range.sizeBytes === null ? undefined : formatSize(range.sizeBytes),
    range.isCounting ? 'counting' : range.keys === null ? undefined : showKeys(range.keys),
    appliedCell(range),
  ])
  // A column that reports a problem is never hidden.
  const isIntact = ranges.every(({ replicas }) => replicas.every(({ damage }) => !damage))
  const isNormal = ranges.every((range) => stateCell(range) === 'Normal')
  return table(
    ['RANGE', 'LEADER', 'START', 'END', 'VER', 'STATE', 'VOTERS', 'LEARNERS', 'SIZE', 'KEYS', 'APPLIED'],
    rows,
    {
      optional: ['VER', 'LEARNERS', ...(isIntact ? ['APPLIED'] : []), ...(isNormal ? ['STATE'] : []), 'END', 'KEYS'],
      truncated: ['START', 'END'],
    },
  )
}

function stateCell({ state, leader, replicasDiffer }: RangeView): string {
  const faults = [...(leader ? [] : ['NO LEADER']), ...(replicasDiffer ? ['REPLICAS DIFFER'] : [])]
  return (state === 'Normal' && !leader ? faults : [state, ...faults]).join(', ')
}

/** Each replica's applied index, which shows the progress of a lagging one. */
function appliedCell(range: RangeView): string {
  return range.replicas
    .map(({ node, appliedIndex, damage, member }) => {
      const mark = damage ? ` corrupt: ${damage}` : member === 'none' ? ' (not a member)' : ''
      return `${node} ${appliedIndex}${mark}`
    })
    .join(', ')
}

/** Large counts are estimates. */
const showKeys = (keys: number): string => {
  if (keys <= 200) return String(keys)
  const unit = 10 ** (String(keys).length - 2)
  return `~${Math.round(keys / unit) * unit}`
}

const showShare = (share: number | undefined): string | undefined =>
  share === undefined ? undefined : `${Math.round(share * 100)} %`

export function rangeJson(range: RangeView): unknown {
  return {
    id: range.id,
    leader: range.leader,
    startKey: range.startKey && showBytes(range.startKey),
    endKey: range.endKey && showBytes(range.endKey),
    startKeyBase64: range.startKey && Buffer.from(range.startKey).toString('base64'),
    endKeyBase64: range.endKey && Buffer.from(range.endKey).toString('base64'),
    ver: versionNumber(range.ver),
    verHigh: range.ver.high,
    verLow: range.ver.low,
    state: range.state,
    replicasDiffer: range.replicasDiffer,
    term: range.term,
    voters: range.voters,
    learners: range.learners,
    sizeBytes: range.sizeBytes,
    keys: range.keys,
    appliedIndex: range.appliedIndex,
    syncState: range.syncState,
    hints: range.hints.map(({ type, load, splitKey }) => ({
      type,
      load,
      splitKey: splitKey && showBytes(splitKey),
      splitKeyBase64: splitKey && Buffer.from(splitKey).toString('base64'),
    })),
    factBase64: Buffer.from(range.fact).toString('base64'),
    hlc: range.hlc,
    replicas: range.replicas,
  }
}

/** All stores, sorted by node, as one endpoint sees them: the first that answers. */
export async function fetchStores(flags: ClientFlags) {
  const { v1 } = await import('@base-kv/protocol')
  const request = v1.LandscapeRequest.encode({}).finish()
  const reply = v1.LandscapeReply.decode(await askEndpoint(flags, { path: '/basekv.v1.Cluster/Landscape', request }))
  const stores = (reply.stores ?? []).map(({ descriptor, live, ranges, leads }) => ({
    node: descriptor?.node ?? '',
    store: descriptor?.id ?? '',
    name: descriptor?.name ?? '',
    hostId: descriptor?.hostId ?? '',
    address: descriptor?.address ?? '',
    live: live ?? false,
    epoch: descriptor?.epoch ?? '',
    epochConfirmed: descriptor?.epochConfirmed ?? false,
    ranges: ranges ?? 0,
    leads: leads ?? 0,
    diskFreeBytes: descriptor?.diskFreeBytes ?? 0,
    lowSpace: descriptor?.lowSpace ?? false,
    attributes: descriptor?.attributes ?? {},
    statistics: descriptor?.statistics ?? {},
  }))
  return stores.sort((a, b) => (a.node < b.node ? -1 : 1))
}

/** @param service by default, all services */
export async function landscape(flags: ClientFlags, service?: string): Promise<void> {
  const format = parseFormat(flags.output)
  const all = await fetchStores(await bestConnectedFirst(flags))
  const stores = all.filter(({ name }) => name === (service ?? name))
  if (service !== undefined && stores.length === 0) {
    const services = [...new Set(all.map(({ name }) => name))].sort()
    throw new KvError('NotFound', `no service named "${service}"`, { hint: `services: ${services.join(', ')}` })
  }
  await print(format, {
    json: { stores },
    table: () =>
      table(
        ['NODE', 'STORE', 'SERVICE', 'ADDRESS', 'STATE', 'EPOCH', 'RANGES', 'LEADS', 'CPU', 'DISK FREE', 'ATTRIBUTES'],
        stores.map((store): Cell[] => [
          store.node,
          store.store,
          store.name,
          store.address,
          store.live ? 'up' : 'dead',
          store.epochConfirmed ? store.epoch : store.epoch && `${store.epoch} (unconfirmed)`,
          store.ranges,
          store.leads,
          showShare(store.statistics['cpu.usage']),
          formatSize(store.diskFreeBytes) + (store.lowSpace ? ' LOW: writes are refused' : ''),
          Object.entries(store.attributes)
            .map(([name, text]) => `${name}=${text}`)
            .join(', '),
        ]),
        { optional: ['EPOCH', 'STORE', 'CPU', 'ADDRESS', 'ATTRIBUTES'] },
      ),
    raw: () => tabs(stores.map((store) => [store.node, store.store, store.address])),
  })
}

/** Prints the members as the best-connected endpoint sees them. */
export async function members(flags: ClientFlags): Promise<void> {
  const format = parseFormat(flags.output)
  const { v1 } = await import('@base-kv/protocol')
  const reply = v1.MembersReply.decode(
    await askEndpoint(await bestConnectedFirst(flags), {
      path: '/basekv.v1.Cluster/Members',
      request: v1.MembersRequest.encode({}).finish(),
    }),
  )
  const list = (reply.members ?? []).map(({ node, hostId, stores, address, state, incarnation }) => ({
    node: node ?? '',
    hostId: hostId ?? '',
    stores: stores ?? [],
    address: address ?? '',
    state: state ?? '',
    incarnation: incarnation ?? 0,
  }))
  // Named members first, then those known only by address.
  const order = (one: { node: string; address: string }): string => `${one.node === '' ? '~' : one.node} ${one.address}`
  list.sort((a, b) => (order(a) < order(b) ? -1 : 1))
  await print(format, {
    json: list,
    table: () =>
      table(
        ['NODE', 'HOST', 'STORE', 'ADDRESS', 'STATE', 'INCARNATION'],
        list.map((one) => [
          one.node,
          one.hostId,
          one.stores.map(shortStore).join(', '),
          one.address,
          one.state,
          one.incarnation,
        ]),
        { optional: ['HOST', 'INCARNATION', 'STORE'] },
      ),
    raw: () => tabs(list.map((one) => [one.node, one.hostId, one.address, one.state])),
  })
}
