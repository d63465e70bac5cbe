/** The stores of a node share one process and one disk, so each service's balancers must know about the other stores. */
import type { HostId } from '@base-kv/base'
import { emptyLandscape, type Landscape, LOAD_SCALES_MS } from '@base-kv/landscape'
import { copiesInFlight } from './copies.ts'
import { type LoadMeasure, rangeUsage, replicaLoadOf, replicaWorkOf, workOf } from './range-usage.ts'

export interface NodeSummary {
  lowSpace: boolean
  stalledMs: number
  leaders: number
  voters: number
  bytes: number
  /** The size of the replicas that the node is receiving. Absent if there are none. */
  incomingBytes?: number
  /** Keys per second of the ranges that the node leads, and of all its replicas. */
  leaderLoad: number
  replicaLoad: number
  /** The same in units of load, by measure. Absent if the node has no load. */
  work?: Map<LoadMeasure, { leader: number; replica: number }>
}

const MEASURES: readonly LoadMeasure[] = ['latest', 'current', 'sustained', ...LOAD_SCALES_MS.keys()]

/** The units of load per second that other services put on a node. */
export const nodeWorkOf = (node: NodeSummary | undefined, role: 'leader' | 'replica', measure: LoadMeasure): number =>
  node?.work?.get(measure)?.[role] ?? node?.[`${role}Load`] ?? 0

/**
 * What the services other than `service` add to each node. Disk problems come from all of them. Usage comes only from
 * services with fewer ranges: the more finely divided service adapts to the coarser one. If both adapted, they would
 * leave a busy node together and then return together.
 */
export function summarizeNodes(service: string, landscapes: ReadonlyMap<string, Landscape>): Map<HostId, NodeSummary> {
  const nodes = new Map<HostId, NodeSummary>()
  const ownRanges = rangeUsage(landscapes.get(service) ?? emptyLandscape).size
  for (const [name, landscape] of landscapes) {
    if (name === service) continue
    const usage = rangeUsage(landscape)
    const goesFirst = usage.size < ownRanges || (usage.size === ownRanges && tieBreak(name) < tieBreak(service))
    // Every replica of dist.worker answers matches, so leading its range adds only the writes.
    const leaderReadShare = name === 'dist.worker' ? 0 : 1
    for (const { id, host, lowSpace, statistics, ranges } of landscape.stores) {
      const node: NodeSummary = nodes.get(host) ?? {
        lowSpace: false,
        stalledMs: 0,
        leaders: 0,
        voters: 0,
        bytes: 0,
        leaderLoad: 0,
        replicaLoad: 0,
      }
      nodes.set(host, node)
      node.lowSpace ||= lowSpace
      node.stalledMs = Math.max(node.stalledMs, statistics['disk.stalledMs'])
      for (const { receivers, bytes } of copiesInFlight(landscape))
        if (receivers.includes(id)) node.incomingBytes = (node.incomingBytes ?? 0) + bytes
      for (const range of goesFirst ? ranges : []) {
        const one = usage.get(range.id)
        if (one === undefined) continue
        node.bytes += one.bytes ?? 0
        node.replicaLoad += replicaLoadOf(one)
        for (const measure of one.work ? MEASURES : []) {
          const { leader, replica } = node.work?.get(measure) ?? { leader: 0, replica: 0 }
          ;(node.work ??= new Map()).set(measure, {
            leader: leader + (one.leader === id ? workOf(one, measure, leaderReadShare) : 0),
            replica: replica + replicaWorkOf(one, measure),
          })
        }
        if (one.range.config.voters.includes(id)) node.voters++
        if (one.leader !== id) continue
        node.leaders++
        node.leaderLoad += leaderReadShare * one.reads + one.writes
      }
    }
  }
  return nodes
}

/** Every cluster has the key-value service, so adding other services does not move it. */
const tieBreak = (service: string): string => (service === 'kv.store' ? '' : service)
