import type { Figure } from '@base-kv/http'
import type { KvStats } from '@base-kv/kv-store'
import { figure, reading } from './builders.ts'

/** Transactions, expiry and locks of kv.store. */
export const kvMetrics = ({ intents, committed, aborted, expiryLagMs, lockWaiters }: KvStats): Figure[] => [
  figure('base_kv_txn_intents', 'Intents of cross-range transactions in the ranges that this node leads', intents),
  figure('base_kv_txn_committed_total', 'Cross-range transactions that this node coordinated to a decision', committed),
  {
    name: 'base_kv_txn_aborted_total',
    about: 'Attempts at cross-range transactions that this node coordinated and aborted',
    readings: Object.entries(aborted).map(([reason, count]) => reading({ reason }, count)),
  },
  figure(
    'base_kv_expiry_lag_seconds',
    'How long the most overdue key in the ranges that this node leads has outlived its TTL',
    expiryLagMs / 1_000,
  ),
  figure('base_kv_lock_waiters', 'Clients queued for locks in the ranges that this node leads', lockWaiters),
]
