/** Events counted for metrics. All replicas of a store share one instance, so the totals outlive any replica. */
export class ReplicaCounters {
  electionsWon = 0
  electionTimeouts = 0
  snapshotsSent = 0
  snapshotsInstalled = 0
  snapshotsFailed = 0
}
