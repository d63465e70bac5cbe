/** The metrics of a node, read from its parts at each scrape. docs/http-api.md lists them. */
import { performance } from 'node:perf_hooks'
import { VERSION } from '@base-kv/config'
import type { MetricFamily } from '@base-kv/http'
import type { Backlogs, DroppedMessages } from '@base-kv/inbox-store'
import type { KvRuntime } from '@base-kv/kv-store'
import type { BrokerMonitor, LiveHub } from '@base-kv/pubsub'
import type { Overlay } from '@base-kv/overlay'
import type { NodePeers } from '@base-kv/server'
import type { Sweeper } from '@base-kv/service-common'
import type { Storage } from '@base-kv/storage'
import type { Store } from '@base-kv/store'
import type { Balancing } from '../balancing/balancing.ts'
import type { ClusterClock } from '../cluster-clock.ts'
import type { HealthMonitor } from '../membership/health-monitor.ts'
import { lastBackupMetric } from '../backup/last-backups.ts'
import { brokerMetrics } from './broker-metrics.ts'
import type { QueueOverflows } from './queue-overflows.ts'
import { metric, ofEach } from './builders.ts'
import { certificateMetric, type Certificates } from './certificate-metrics.ts'
import type { ErrorCounts } from './error-counts.ts'
import { healthMetrics } from './health-metrics.ts'
import { kvMetrics } from './kv-metrics.ts'
import type { MeteredGateway } from './metered-gateway.ts'
import { replicationMetrics } from './replication-metrics.ts'

export interface MetricSources {
  readonly stores: ReadonlyMap<string, Store>
  readonly storages: ReadonlyMap<string, Storage>
  readonly overlay: Overlay
  readonly peers: Pick<NodePeers, 'frames'>
  readonly live: LiveHub
  readonly brokers: BrokerMonitor
  readonly gateway: MeteredGateway
  readonly kv: Pick<KvRuntime, 'stats'>
  readonly clusterClock: Pick<ClusterClock, 'offsetMs'>
  readonly sweepers: ReadonlyMap<string, Sweeper>
  readonly dropped: DroppedMessages
  readonly overflows: QueueOverflows
  readonly backlogs: Backlogs
  readonly monitor: HealthMonitor
  readonly balancing: Balancing
  readonly grpcErrors: ErrorCounts
  /** The certificates in use now. */
  certificates(): Certificates | undefined
}

export const nodeMetrics = (sources: MetricSources): MetricFamily[] => [
  metric('base_kv_build_info', 'Always 1; the labels give the versions of base-kv and Node.js', 1, {
    version: VERSION,
    nodejs: process.versions.node,
  }),
  ...processMetrics(),
  metric(
    'base_kv_clock_offset_seconds',
    "How far this node's wall clock is ahead of the median of the nodes; negative if it is behind",
    sources.clusterClock.offsetMs / 1_000,
  ),
  certificateMetric(sources.certificates()),
  lastBackupMetric(sources.overlay, sources.stores.keys()),
  ...healthMetrics(sources.monitor.health()),
  ...sources.gateway.metrics(),
  {
    name: 'base_kv_grpc_errors_total',
    about: 'gRPC calls and streams that this node ended with an error',
    readings: sources.grpcErrors.readings(),
  },
  {
    name: 'base_kv_peer_frames_total',
    about: 'Frames sent to other nodes: Raft messages, forwarded requests and their replies',
    readings: Object.entries(sources.peers.frames).map(([kind, value]) => ({ labels: { kind }, value })),
  },
  ...replicationMetrics(sources.stores),
  sources.balancing.moves.metric(),
  ...kvMetrics(sources.kv.stats()),
  ...componentMetrics(sources),
  ...brokerMetrics(sources.brokers.list()),
]

const componentMetrics = ({
  stores,
  storages,
  overlay,
  live,
  gateway,
  sweepers,
  dropped,
  overflows,
  backlogs,
}: MetricSources): MetricFamily[] => [
  ...ofEach(stores, [
    ['base_kv_ranges', 'Replicas on this node', ({ ranges }) => [...ranges].length],
    ['base_kv_ranges_led', 'Ranges led by this node', ({ ranges }) => [...ranges].filter((one) => one.isLeader).length],
    [
      'base_kv_ranges_leaderless',
      'Replicas on this node that know no leader',
      ({ ranges }) => [...ranges].filter(({ leader }) => leader === null).length,
    ],
    [
      'base_kv_ranges_differing',
      'Replicas on this node of ranges that have diverged',
      ({ ranges }) => [...ranges].filter(({ replicasDiffer }) => replicasDiffer).length,
    ],
    ['base_kv_replica_checks_total', 'Consistency checks started by this node', ({ checksBegun }) => checksBegun],
    [
      'base_kv_proposal_rounds_total',
      'Rounds in which the proposals of many busy ranges were batched',
      ({ proposalRounds }) => proposalRounds,
    ],
    ['base_kv_ready_cycles_total', 'Ready cycles run by replicas on this node', ({ readyCycles }) => readyCycles],
    [
      'base_kv_writes_delayed_total',
      'Writes that waited because compaction or replication was behind',
      ({ pacer }) => pacer.delayed,
    ],
    [
      'base_kv_write_limit_bytes_per_second',
      'The rate to which compaction on this node limits writes; 0 while it keeps up',
      ({ pacer: { limit } }) => (limit.bytesPerSecond === Infinity ? 0 : Math.round(limit.bytesPerSecond)),
    ],
    ['base_kv_ranges_awake', 'Replicas on this node that are not hibernating', ({ awakeCount }) => awakeCount],
  ]),
  ...ofEach(gateway.carriedOut, [
    ['base_kv_reads_total', 'Reads served by replicas on this node', ({ reads }) => reads],
    ['base_kv_writes_total', 'Writes applied by leaders on this node', ({ writes }) => writes],
  ]),
  ...ofEach(storages, [
    [
      'base_kv_log_fsync_duration_seconds',
      'Latency of a Raft log write with its fsync',
      ({ log }) => log.stats.syncLatency,
    ],
    ['base_kv_log_syncs_total', 'Group commits of the Raft log', ({ log }) => log.stats.flushes],
    ['base_kv_log_entries_total', 'Entries written to the Raft log', ({ log }) => log.stats.entries],
    ['base_kv_log_written_bytes_total', 'Bytes written to the Raft log', ({ log }) => log.stats.bytes],
    [
      'base_kv_log_sync_seconds_max',
      'Longest group commit since the process started',
      ({ log }) => log.stats.syncMsMax / 1_000,
    ],
    ['base_kv_data_flushes_total', 'Flushes of applied writes to the data files', ({ data }) => data.stats.flushes],
    ['base_kv_data_puts_total', 'Keys written by data flushes', ({ data }) => data.stats.puts],
    ['base_kv_data_written_bytes_total', 'Bytes written by data flushes', ({ data }) => data.stats.bytes],
    ['base_kv_disk_free_bytes', 'Free space on the data file system', ({ space }) => space.freeBytes],
    ['base_kv_disk_low', '1 while writes are rejected for lack of disk space', ({ space }) => Number(space.low)],
  ]),
  ...ofEach(sweepers, [
    ['base_kv_swept_total', 'Commands that removed expired MQTT data', ({ swept }) => swept],
    ['base_kv_sweeps_total', 'Completed scans of a range for expired MQTT data', ({ passes }) => passes],
  ]),
  {
    name: 'base_kv_inbox_dropped_total',
    about: 'MQTT messages dropped from a full session queue: the oldest or the newest',
    readings: Object.entries(dropped).map(([which, value]) => ({ labels: { which }, value })),
  },
  {
    name: 'base_kv_inbox_dropped_active_total',
    about: 'MQTT messages dropped from the full queue of a client that was connected within the last 10 minutes',
    readings: Object.entries(backlogs.droppedForActive).map(([which, value]) => ({ labels: { which }, value })),
  },
  overflows.metric(),
  ...(storages.has('inbox.store')
    ? [
        metric(
          'base_kv_inbox_absent_backlog_bytes',
          'Size of the queued MQTT messages beyond queueMax for clients that have been away for 10 minutes',
          backlogs.longAbsentBytes,
        ),
        metric(
          'base_kv_inbox_backlog_bytes',
          'Size of the queued MQTT messages beyond queueMax, except those within the room for absent clients',
          backlogs.bytes,
        ),
        metric(
          'base_kv_inbox_backlog_room_bytes',
          'How much more of the disk the queued MQTT messages beyond queueMax may take',
          backlogs.roomBytes,
        ),
      ]
    : []),
  metric('base_kv_live_programs', 'Subscribers of the Live service on this node', live.joined),
  metric('base_kv_live_dropped_total', 'Live messages dropped for slow subscribers', live.dropped),
  {
    name: 'base_kv_members',
    about: 'Cluster members by state, as seen by this node',
    readings: MEMBER_STATES.map((state) => {
      return { labels: { state }, value: overlay.members().filter((member) => member.state === state).length }
    }),
  },
  {
    name: 'base_kv_gossip_events_total',
    about: 'Gossip protocol events',
    readings: Object.entries(overlay.counts()).map(([kind, value]) => ({ labels: { kind }, value })),
  },
]

const MEMBER_STATES = ['alive', 'suspect', 'dead', 'left'] as const

/** Uses the names that standard Node.js dashboards expect. */
function processMetrics(): MetricFamily[] {
  const { user, system } = process.cpuUsage()
  const { rss, heapUsed } = process.memoryUsage()
  const { active, idle } = performance.eventLoopUtilization()
  return [
    metric('process_cpu_seconds_total', 'User and system CPU time', (user + system) / 1e6),
    metric('process_resident_memory_bytes', 'Resident memory, including mapped files', rss),
    metric('process_start_time_seconds', 'Start of the process, in Unix time', performance.timeOrigin / 1_000),
    metric('nodejs_heap_size_used_bytes', 'JavaScript heap in use', heapUsed),
    metric('base_kv_loop_busy_seconds_total', 'Time that the event loop was busy', active / 1_000),
    metric('base_kv_loop_idle_seconds_total', 'Time that the event loop was idle', idle / 1_000),
  ]
}
