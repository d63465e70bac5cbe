import type { MetricFamily } from '@base-kv/http'
import type { KvStats } from '@base-kv/kv-store'
import { metric, reading } from './builders.ts'

/** Transactions, watches, expiry and locks of kv.store. */
export const kvMetrics = ({
  intents,
  committed,
  aborted,
  expiryLagMs,
  lockWaiters,
  watches,
  ...stats
}: KvStats): MetricFamily[] => [
  metric('base_kv_txn_intents', 'Intents of cross-range transactions in the ranges that this node leads', intents),
  metric('base_kv_txn_committed_total', 'Cross-range transactions that this node coordinated to a decision', committed),
  {
    name: 'base_kv_txn_aborted_total',
    about: 'Attempts at cross-range transactions that this node coordinated and aborted',
    readings: Object.entries(aborted).map(([reason, count]) => reading({ reason }, count)),
  },
  metric(
    'base_kv_expiry_lag_seconds',
    'How long the most overdue key in the ranges that this node leads has outlived its TTL or lease',
    expiryLagMs / 1_000,
  ),
  metric('base_kv_lock_waiters', 'Clients queued for locks in the ranges that this node leads', lockWaiters),
  metric('base_kv_watches', 'Watches that this node serves', watches.open),
  metric(
    'base_kv_watches_refused_total',
    'Watch calls that this node refused at a limit, including retries',
    watches.refused,
  ),
  metric('base_kv_watch_history_lost_total', 'Watches on this node that ended with HistoryLost', watches.historyLost),
  metric('base_kv_watch_feeds', 'Distinct watched spans in the ranges that this node leads', stats.feeds),
  metric('base_kv_watch_history_bytes', 'Watch history in the ranges that this node leads', stats.historyBytes),
  metric('base_kv_read_snapshots', 'Read snapshots of which this node holds views', stats.snapshots ?? 0),
]
