/** The parts of one replica. Each depends only on the context and on parts created before it. */
import { Applier } from './apply/applier.ts'
import { ReplicaCheck } from './check/replica-check.ts'
import { CycleWaiters } from './cycle/cycle-waiters.ts'
import { Leadership } from './cycle/leadership.ts'
import { ReadyCycle } from './cycle/ready-cycle.ts'
import { Membership } from './membership/membership.ts'
import { MergeCoordinator } from './merge/merge-coordinator.ts'
import { ReadPath } from './read/read-path.ts'
import { ReplicaSnapshots } from './snapshot/replica-snapshots.ts'
import { SnapshotOffers } from './snapshot/snapshot-offers.ts'
import type { ReplicaContext } from './replica-context.ts'
import { ReplicaLag } from './replica-lag.ts'
import { StallWatch } from './stall-watch.ts'

export type ReplicaParts = Readonly<ReturnType<typeof createParts>>

export function createParts(context: ReplicaContext) {
  const leadership = new Leadership(context)
  const waiters = new CycleWaiters(context, leadership)
  const reads = new ReadPath(context, leadership)
  const check = new ReplicaCheck(context)
  const stall = new StallWatch(context)
  const applier = new Applier(context, check, stall)
  const snapshots = new ReplicaSnapshots(context, { applier, reads })
  const lag = new ReplicaLag(context)
  const offers = new SnapshotOffers(context, lag)
  const cycle = new ReadyCycle(context, { leadership, reads, applier, offers, snapshotIn: snapshots.incoming })
  const merge = new MergeCoordinator(context)
  const membership = new Membership(context, { merge, reads, waiters, lag, snapshots })
  return { leadership, waiters, reads, check, snapshots, offers, cycle, merge, lag, stall, membership }
}
