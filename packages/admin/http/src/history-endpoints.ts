/** Current placement, replication lag and recent history: what the dashboard shows. */
import { KvError } from '@base-kv/base'
import type { History, NodeResources, ReplicaLag, TrafficReport } from '@base-kv/history'
import type { AdminNode } from './admin-node.ts'
import { askOthers } from './ask-others.ts'
import { DEFAULT_STORE, endpoint, isOn } from './endpoint.ts'
import { landscapeOf } from './landscape-endpoints.ts'
import { flag, integer, listOf, named, number, orNull, record, text } from './schema.ts'

const LAG = '/store/lag'
const NODES = '/store/nodes'
const SAMPLES = '/store/history/samples'

const nodeName = text('Node name')
const key = orNull(text('The exact key, as UTF-8 text or `hex:…`; null if unbounded'))
const atMs = integer('Unix time in milliseconds')
const intervalMs = integer('Time between samples')
const latency = orNull(number('Estimated from histogram buckets; null without requests'))
const buckets = listOf(number('Requests per second in one bucket of base_kv_request_duration_seconds; not cumulative'))

const placedNode = record(
  {
    name: nodeName,
    store: text('Store ID'),
    up: flag('Whether this node can reach it'),
    zone: orNull(text('Zone')),
    adminAddress: orNull(text('Host and port of its admin API')),
    leaders: integer('Ranges that it leads'),
    replicas: integer('Voters and learners'),
    bytes: number('Key and value bytes of its replicas'),
    load: number('Keys per second in the ranges that it leads'),
  },
  { lifecycle: text('active, drained or decommissioning') },
)

const placedRange = record(
  {
    id: text('Range ID'),
    startKey: key,
    endKey: key,
    available: flag('Whether it has a quorum and a leader. After a split or transfer, it may lack the leader for 6 s'),
    term: integer('Raft term'),
    leader: orNull(nodeName),
    voters: listOf(nodeName),
    learners: listOf(nodeName),
    bytes: orNull(number('Key and value bytes')),
    load: number('Keys read and written per second'),
  },
  { reads: number('Keys read per second'), writes: number('Keys written per second') },
)

export const historyEndpoints = [
  endpoint({
    method: 'GET',
    path: '/store/placement',
    operationId: 'getPlacement',
    about: 'Get the nodes of a service, including those that are down, and its ranges in key order.',
    takes: ['store_name', 'known_version'],
    answers: named(
      'Placement',
      record(
        { version: text('Opaque. If it equals known_version, the other fields are omitted.') },
        {
          servedBy: orNull(text('Name of the answering node')),
          nodes: listOf(named('PlacedNode', placedNode)),
          ranges: listOf(named('PlacedRange', placedRange)),
        },
      ),
    ),
    handle(node, { store_name = DEFAULT_STORE, known_version }) {
      const placement = historyOf(node, store_name).placement(store_name)
      return placement.version === known_version ? { version: known_version } : placement
    },
  }),

  endpoint({
    method: 'GET',
    path: NODES,
    operationId: 'listNodeResources',
    about: 'List the live nodes of a service with their version and resource usage.',
    takes: ['store_name', 'local'],
    answers: listOf(
      named(
        'NodeResources',
        record(
          {
            store: text('Store ID'),
            node: nodeName,
            address: text('Advertised gRPC address'),
            version: text('Release'),
            cpu: orNull(number('Utilization of the main thread or of the CPU limit, whichever is higher, 0 to 1')),
            diskFreeBytes: orNull(number('Free space on the data file system')),
          },
          {
            uptimeMs: integer('Absent if the node did not answer'),
            memoryBytes: integer('Resident set size; absent like uptimeMs'),
          },
        ),
      ),
    ),
    async handle(node, { store_name = DEFAULT_STORE, local }) {
      const known = historyOf(node, store_name).resources(store_name)
      if (isOn(local)) return known.filter(({ uptimeMs }) => uptimeMs !== undefined)
      const answers = await askOthers<NodeResources[]>(node, `${NODES}?${new URLSearchParams({ store_name })}&local`)
      const reported = new Map(answers.flat().map((one) => [one.store, one]))
      return known.map((one) => reported.get(one.store) ?? one)
    },
  }),

  endpoint({
    method: 'GET',
    path: LAG,
    operationId: 'listLaggingReplicas',
    about: 'List the replicas that lag, as reported by the leaders that respond.',
    takes: ['store_name', 'local'],
    answers: listOf(
      named(
        'ReplicaLag',
        record({
          range: text('Range ID'),
          store: text('Store ID'),
          entries: integer('Committed log entries that the replica has not acknowledged to the current leader'),
          state: text('probe, replicate or snapshot'),
        }),
      ),
    ),
    async handle(node, { store_name = DEFAULT_STORE, local }) {
      const own = historyOf(node, store_name).lag(store_name)
      if (isOn(local)) return own
      return [
        own,
        ...(await askOthers<ReplicaLag[]>(node, `${LAG}?${new URLSearchParams({ store_name })}&local`)),
      ].flat()
    },
  }),

  endpoint({
    method: 'GET',
    path: '/store/history/events',
    operationId: 'listEvents',
    about:
      'List the recent failures, drains, elections, transfers, splits, merges and moves that this node observed, oldest first.',
    takes: ['store_name', 'since_ms'],
    answers: listOf(
      named(
        'ClusterEvent',
        record(
          {
            atMs,
            kind: text(
              'down, up, drain, undrain, decommission, removed, unavailable, election, transfer, split, merge or move',
            ),
            message: text('What happened'),
          },
          {
            node: nodeName,
            range: text('Range ID'),
            failover: record({
              ms: integer('Time from the last message of a leader to the election; for several ranges, the longest'),
              wasIdle: flag('A range was hibernating, so its time is counted only from when it woke'),
            }),
          },
        ),
      ),
    ),
    handle(node, { store_name = DEFAULT_STORE, since_ms }) {
      const sinceMs = parseSince(since_ms)
      return historyOf(node, store_name)
        .events(store_name)
        .filter((event) => event.atMs >= sinceMs)
    },
  }),

  endpoint({
    method: 'GET',
    path: '/store/history/heat',
    operationId: 'getHeatMap',
    about: 'Get the recent load by key span, oldest first.',
    takes: ['store_name'],
    answers: named(
      'HeatMap',
      record({
        intervalMs,
        keys: listOf(text('Start of a span, as UTF-8 text or `hex:…`; in key order')),
        columns: listOf(
          record(
            {
              atMs,
              spans: listOf(listOf(integer('Index into keys; keys per second of the busiest range; number of ranges'))),
            },
            {
              reads: listOf(integer('For each span, keys read per second in the range with the most reads')),
              writes: listOf(integer('The same for writes')),
              unavailable: listOf(integer('Index of a span with keys that were not served')),
            },
          ),
        ),
      }),
    ),
    handle: (node, { store_name = DEFAULT_STORE }) => historyOf(node, store_name).heat(store_name),
  }),

  endpoint({
    method: 'GET',
    path: '/store/history/traffic',
    operationId: 'getTraffic',
    about: 'Get the recent throughput and latency of all nodes together, oldest first.',
    takes: ['store_name'],
    answers: named(
      'Traffic',
      record({
        intervalMs,
        points: listOf(
          record(
            {
              atMs,
              reads: number('Successful requests per second'),
              writes: number('Successful requests per second'),
              errors: number('Failed requests per second'),
              readP50Ms: latency,
              readP99Ms: latency,
              writeP50Ms: latency,
              writeP99Ms: latency,
            },
            {
              allReads: number('Requests per second, successful or not'),
              allWrites: number('Requests per second, successful or not'),
            },
          ),
        ),
      }),
    ),
    handle: (node, { store_name = DEFAULT_STORE }) =>
      historyOf(node, store_name).traffic(store_name, (sinceMs) =>
        askOthers<TrafficReport>(node, `${SAMPLES}?${new URLSearchParams({ store_name })}&since_ms=${sinceMs}`),
      ),
  }),

  endpoint({
    method: 'GET',
    path: SAMPLES,
    operationId: 'getTrafficSamples',
    about: 'Get the recent latency histograms of this node. Intervals without requests are omitted.',
    takes: ['store_name', 'since_ms'],
    answers: named(
      'TrafficSamples',
      record({
        host: text('ID of the process'),
        samples: listOf(
          record({
            atMs,
            reads: buckets,
            writes: buckets,
            errors: number('Failed requests per second'),
            succeeded: record({ reads: number('Per second'), writes: number('Per second') }),
          }),
        ),
      }),
    ),
    handle: (node, { store_name = DEFAULT_STORE, since_ms }) =>
      historyOf(node, store_name).trafficReport(store_name, parseSince(since_ms)),
  }),
]

/** @throws KvError NotFound for an unknown service */
export function historyOf(node: AdminNode, service: string): History {
  const history = node.history()
  if (!history) throw new KvError('TryLater', 'this node is starting or stopping')
  if (!history.knows(service)) landscapeOf(node, service)
  return history
}

function parseSince(given = '0'): number {
  if (/^\d{1,15}$/.test(given)) return Number(given)
  throw new KvError('BadRequest', `invalid since_ms "${given}"`, { hint: 'use Unix time in milliseconds' })
}
