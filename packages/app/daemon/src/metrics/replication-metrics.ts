/** Raft progress and data sizes, aggregated over the replicas of each local store. */
import type { MetricFamily } from '@base-kv/http'
import type { RangeDescriptor, StoreDescriptor } from '@base-kv/landscape'
import type { Store } from '@base-kv/store'
import { ofEach } from './builders.ts'

export function replicationMetrics(stores: ReadonlyMap<string, Store>): MetricFamily[] {
  // Refreshes sizes in the background, for the next scrape.
  for (const store of stores.values()) void store.measure(0)
  const described = new Map([...stores].map(([name, store]) => [name, store.describe()]))
  return [
    ...ofEach(stores, [
      [
        'base_kv_leader_changes_total',
        'Times that a replica on this node became leader',
        ({ counters }) => counters.electionsWon,
      ],
      [
        'base_kv_election_timeouts_total',
        'Times that a replica on this node heard from no leader for an election timeout, or lost its connections to the leader',
        ({ counters }) => counters.electionTimeouts,
      ],
      [
        'base_kv_snapshots_sent_total',
        'Snapshot transfers started from this node',
        ({ counters }) => counters.snapshotsSent,
      ],
      [
        'base_kv_snapshots_installed_total',
        'Snapshots received and installed',
        ({ counters }) => counters.snapshotsInstalled,
      ],
      [
        'base_kv_snapshots_failed_total',
        'Incoming snapshot transfers that failed',
        ({ counters }) => counters.snapshotsFailed,
      ],
    ]),
    ...ofEach(described, [
      [
        'base_kv_follower_lag_entries',
        'Largest lag of a follower or learner in the ranges led by this node',
        followerLag,
      ],
      [
        'base_kv_commit_queue_entries',
        'Log entries not yet committed',
        sum(({ lastIndex, commit }) => lastIndex - commit),
      ],
      [
        'base_kv_apply_queue_entries',
        'Committed log entries not yet applied',
        sum(({ commit, applied }) => commit - applied),
      ],
      [
        'base_kv_data_bytes',
        'Estimated size of the keys and values on this node',
        sum(({ statistics }) => statistics.dataSize),
      ],
      ['base_kv_keys', 'Estimated number of keys on this node', sum(({ statistics }) => statistics.keys)],
      ['base_kv_log_bytes', 'Size of the retained Raft log', sum(({ statistics }) => statistics.walSize)],
      ['base_kv_ranges_corrupt', 'Replicas on this node that are corrupt', sum(({ damage }) => Number(damage !== ''))],
      ['base_kv_disk_size_bytes', 'Size of the data file system', ({ statistics }) => statistics['disk.total']],
      [
        'base_kv_log_sync_pending_seconds',
        'Age of the log fsync in progress, or of a data flush or read that has stalled; 0 if there is none',
        ({ statistics }) => statistics['disk.stalledMs'] / 1_000,
      ],
    ]),
  ]
}

const sum =
  (read: (range: RangeDescriptor) => number | undefined) =>
  ({ ranges }: StoreDescriptor): number =>
    ranges.reduce((total, range) => total + Math.max(read(range) ?? 0, 0), 0)

function followerLag({ id, ranges }: StoreDescriptor): number {
  let lag = 0
  for (const { commit, progress } of ranges) {
    for (const { store, match } of progress) if (store !== id) lag = Math.max(lag, commit - match)
  }
  return lag
}
