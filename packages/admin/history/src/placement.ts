/** Where the replicas of a service are. Availability follows the health model. */
import { type RangeId, showBytes } from '@base-kv/base'
import {
  type ClusterObservation,
  isUnavailable,
  judgeRange,
  type NodeLifecycle,
  type surveyServices,
} from '@base-kv/health'
import { emptyLandscape, type Landscape, MACHINE_ATTRIBUTE } from '@base-kv/landscape'
import { keyRates } from './key-rates.ts'

type Survey = ReturnType<typeof surveyServices>[number]

export interface PlacementSource extends Pick<ClusterObservation, 'stores' | 'members' | 'leftStores' | 'lifecycles'> {
  readonly landscapes: ReadonlyMap<string, Landscape>
  /** The processes that announced their shutdown. They hand over their ranges first, but the reports of that come later. */
  readonly leftHosts?: ReadonlySet<string>
}

export interface PlacedNode {
  /** Unique within a placement. */
  readonly name: string
  readonly store: string
  readonly up: boolean
  /** What an operator has requested. A node whose removal is complete stays `decommissioning`. */
  readonly lifecycle: NodeLifecycle
  readonly zone: string | null
  readonly machine?: string | null
  readonly adminAddress: string | null
  leaders: number
  replicas: number
  bytes: number
  /** Keys per second in the ranges that it leads. */
  load: number
}

export interface PlacedRange {
  readonly id: string
  /** The start key, formatted by `showBytes`; null if unbounded. */
  readonly startKey: string | null
  readonly endKey: string | null
  readonly available: boolean
  readonly term: number
  readonly leader: string | null
  readonly voters: readonly string[]
  readonly learners: readonly string[]
  readonly bytes: number | null
  /** Keys read and written per second. */
  readonly load: number
  readonly reads: number
  readonly writes: number
}

export interface Placement {
  readonly nodes: readonly PlacedNode[]
  /** In key order. */
  readonly ranges: readonly PlacedRange[]
}

/** @param previous supplies the zone, machine and address of nodes that have gone down since */
export function place(survey: Survey, source: PlacementSource, previous: Placement | undefined): Placement {
  const landscape = source.landscapes.get(survey.name) ?? emptyLandscape
  const nodes = new Map<string, PlacedNode>()
  const nodeOf = (store: string): PlacedNode => {
    const known = nodes.get(store)
    if (known) return known
    const live = survey.stores.find(({ id }) => id === store)
    const before = previous?.nodes.find((node) => node.store === store)
    const name =
      live?.node ??
      source.members.find(({ id }) => id === store)?.node ??
      before?.name ??
      `unknown node (${store.slice(0, 8)})`
    // A node that came back with an empty disk has two stores until the old one's replicas are replaced.
    const isTaken = [...nodes.values()].some((node) => node.name === name)
    const node = {
      name: isTaken ? `${name} (${store.slice(0, 8)})` : name,
      store,
      up: live !== undefined,
      lifecycle: source.lifecycles?.get(name) ?? 'active',
      zone: (live ? live.attributes?.zone : before?.zone) ?? null,
      machine: (live ? live.attributes?.[MACHINE_ATTRIBUTE] : before?.machine) ?? null,
      adminAddress: live?.adminAddress
        ? dialable(live.adminAddress, live.address ?? '')
        : (before?.adminAddress ?? null),
      leaders: 0,
      replicas: 0,
      bytes: 0,
      load: 0,
    }
    nodes.set(store, node)
    return node
  }
  const retired = new Set<string>(landscape.retired)
  for (const { id } of survey.stores) if (id) nodeOf(id)
  for (const { id, service } of source.members) if (service === survey.name && !retired.has(id)) nodeOf(id)

  const rates = keyRates(landscape)
  const earlier = new Map(previous?.ranges.map((range) => [range.id, range]))
  const names = (stores: readonly string[]) => stores.map((store) => nodeOf(store).name).sort()
  const ranges = survey.ranges.map((range): PlacedRange => {
    const { id, boundary, descriptor, leader, members, voterSets } = range
    const judged = judgeRange(range, survey, source)
    const available = !isUnavailable(judged)
    const startKey = boundary.start && showBytes(boundary.start)
    const endKey = boundary.end && showBytes(boundary.end)
    const before = earlier.get(id)
    // The report of a leader that was removed disappears before its successor's arrives.
    const kept = judged.availability === 'changing' && before?.endKey === endKey && before.load > 0 ? before : undefined
    const { reads = 0, writes = 0 } = kept ?? ((available && rates.get(id as RangeId)) || {})
    const load = Math.round(reads + writes)
    // A leader that has just started has no size yet, or an estimate that leaves out recent writes.
    const { dataSize = null, sizeEstimated } = descriptor.statistics ?? {}
    const lastKnown = before?.endKey === endKey ? before.bytes : null
    const bytes = dataSize === null || sizeEstimated ? (lastKnown ?? dataSize) : dataSize
    for (const node of members.map(nodeOf)) {
      node.replicas++
      node.bytes += bytes ?? 0
      if (node.store !== leader) continue
      node.leaders++
      node.load += load
    }
    const votes = (store: string) => voterSets.some((voters) => voters.includes(store))
    return {
      id,
      startKey,
      endKey,
      available,
      term: descriptor.term ?? 0,
      leader: leader && nodeOf(leader).name,
      voters: names(members.filter(votes)),
      learners: names(members.filter((store) => !votes(store))),
      bytes,
      load,
      reads: Math.round(reads),
      writes: Math.round(writes),
    }
  })
  return { nodes: [...nodes.values()].sort((a, b) => (a.name < b.name ? -1 : 1)), ranges }
}

/** Replaces a wildcard host with the advertised one. */
const dialable = (bind: string, advertised: string): string =>
  bind.replace(/^(?:0\.0\.0\.0|\[[0:.]+\])(?=:)/, () => advertised.slice(0, advertised.lastIndexOf(':')))
