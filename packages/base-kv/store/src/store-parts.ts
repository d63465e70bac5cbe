/** The parts of a store. Each depends only on the context and on parts created before it. */
import type { RangeDeps } from '@base-kv/range'
import { LevelGate } from './change/level-gate.ts'
import { MergeHandler } from './change/merge-handler.ts'
import { RecoveryFence } from './change/recovery-fence.ts'
import { RangeRecreator } from './change/recreate-ranges.ts'
import { RecreationFence } from './change/recreation-fence.ts'
import { SplitHandler } from './change/split-handler.ts'
import { RangeSizes } from './describe/range-sizes.ts'
import { Successors } from './health/successors.ts'
import { WritePacer } from './pacing/write-pacer.ts'
import { FollowerReads } from './read/follower-reads.ts'
import { LeaderChecks } from './read/leader-checks.ts'
import { LogRetention } from './replicas/log-retention.ts'
import { ReplicaChecks } from './replicas/replica-checks.ts'
import { ReplicaGc } from './replicas/replica-gc.ts'
import { ReplicaRegistry } from './replicas/replica-registry.ts'
import { SpaceGuard } from './replicas/space-guard.ts'
import { StoreHeartbeats } from './scheduler/store-heartbeats.ts'
import { SnapshotSources } from './snapshot/snapshot-sources.ts'
import type { StoreContext } from './store-context.ts'

export type StoreParts = Readonly<ReturnType<typeof createParts>>

/** @param createHost called for each replica that is opened */
export function createParts(context: StoreContext, createHost: () => RangeDeps) {
  const replicas = new ReplicaRegistry(context, createHost)
  const splits = new SplitHandler(context, replicas)
  const merges = new MergeHandler(context, replicas)
  const fence = new RecoveryFence(context, replicas)
  const recreated = new RecreationFence(context, replicas)
  const recreator = new RangeRecreator(context, replicas, recreated)
  const gc = new ReplicaGc(context, replicas, fence)
  const checks = new ReplicaChecks(context)
  const levels = new LevelGate(context)
  const leaderChecks = new LeaderChecks(context)
  const followerReads = new FollowerReads(context)
  const space = new SpaceGuard(context)
  const pacer = new WritePacer(context)
  const heartbeats = new StoreHeartbeats(context, pacer)
  const successors = new Successors(context, space, pacer)
  const sizes = new RangeSizes(context.deps)
  const retention = new LogRetention(context, (range) => sizes.of(range).dataSize)
  const sources = new SnapshotSources(context)
  return {
    sources,
    sizes,
    retention,
    successors,
    pacer,
    heartbeats,
    space,
    leaderChecks,
    followerReads,
    levels,
    replicas,
    splits,
    merges,
    fence,
    recreated,
    recreator,
    gc,
    checks,
  }
}
