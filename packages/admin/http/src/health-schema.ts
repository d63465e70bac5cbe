import { Type } from '@sinclair/typebox'
import { healthSeverities } from '@base-kv/health'
import { flag, integer, listOf, named, orNull, record, text } from './schema.ts'

const key = (which: string) =>
  Type.Optional(orNull(text(`${which} of the affected keys, as text or hex:…; null if open`)))

const problem = record({
  code: text(Object.keys(healthSeverities).join(', ')),
  severity: text('critical, warning or info'),
  message: text('What is wrong'),
  hint: text('What to do'),
  cause: Type.Optional(text('Tells apart the problems of one code, such as starting, election or tooFewNodes')),
  service: Type.Optional(text('Service name')),
  node: Type.Optional(text('Node name')),
  range: Type.Optional(text('Range ID')),
  startKey: key('Start'),
  endKey: key('End'),
})

const service = record({
  name: text('Service name'),
  epoch: text('Identifies the bootstrap of the service; empty before it'),
  votersPerRange: orNull(integer('Null if the replica-count balancer is disabled')),
  ranges: integer('Ranges with a reachable replica'),
  unavailableRanges: integer('Ranges without a leader or a quorum'),
  underReplicatedRanges: integer('Ranges with too few working voters'),
  unservedSpans: integer('Key spans without any reachable replica'),
  lacksNodes: Type.Optional(
    Type.Boolean({ description: 'It has fewer nodes than it had and than votersPerRange, and that is not accepted' }),
  ),
  lacksMachines: Type.Optional(Type.Boolean({ description: 'The same for machines, if it does not lack nodes' })),
})

const node = record({
  name: text('Node name'),
  address: text('Advertised gRPC address'),
  machine: Type.Optional(orNull(text('Its node.machine; null if it has none, or no node remembers it'))),
  state: text('up or down'),
  lifecycle: text('active, drained, decommissioning or decommissioned'),
  isLost: Type.Optional(flag('A recovery has declared its data lost')),
  lowDisk: flag('Whether free disk space is below the limit'),
  replicas: integer('Ranges that have the node as a member, in all services'),
  leaders: integer('Ranges that the node leads, in all services'),
  stores: listOf(record({ id: text('Store ID'), service: text('Service name') })),
})

const copy = record({
  service: text('Service name'),
  range: text('Range ID'),
  node: text('Name of the node that receives the replica'),
  copiedBytes: integer('Key and value bytes that have arrived'),
  totalBytes: orNull(integer('Estimated size of the range; null if it is unknown')),
  bytesPerSecond: integer('Recent rate of the copy'),
  leftMs: orNull(integer('Time left at that rate; null if the size is unknown or nothing arrives')),
})

export const clusterHealthSchema = named(
  'ClusterHealth',
  record({
    servedBy: Type.Optional(text('Name of the node that answered')),
    status: text('healthy, degraded or unavailable'),
    summary: text('One line, as printed by `base-kv status`'),
    faultTolerance: integer('How many more nodes can fail before a range loses its quorum or has to reject writes'),
    machineFaultTolerance: Type.Optional(
      integer('The same for whole machines; absent unless a node sets node.machine'),
    ),
    problems: listOf(named('HealthProblem', problem)),
    services: listOf(named('ServiceHealth', service)),
    nodes: listOf(named('NodeHealth', node)),
    copies: Type.Optional(listOf(named('CopyProgress', copy))),
  }),
)
