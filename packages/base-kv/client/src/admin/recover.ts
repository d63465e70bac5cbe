/** Recovery from quorum loss. The request goes to the surviving replica's node, because there is no leader. */
import { type Boundary, KvError, toKvError } from '@base-kv/base'
import { findStore } from '@base-kv/landscape'
import { v1 } from '@base-kv/protocol'
import { managementBackoff } from '../back-off.ts'
import { checkReply, type ExpectedVersion, inNodeNames, STORE, type Timed, wireVersion } from './management.ts'
import { describeCluster } from './describe-cluster.ts'
import { ProgressDeadline } from './progress-deadline.ts'
import type { Router } from '../routing/router.ts'

export interface RecoverOptions {
  readonly rangeId: string
  /** The survivor: a store id, a unique prefix of one, or a node's name. */
  readonly store: string
  /** Store IDs of all unreachable members. They must never rejoin. */
  readonly lost: readonly string[]
  readonly ver?: ExpectedVersion
  /** Without it, the client's timeout applies, and restarts whenever the survivor makes progress in verifying its data. */
  readonly timeoutMs?: number
}

/** @returns the range as the survivor, now its only member, sees it */
export async function recoverRange(
  router: Router,
  options: Timed<RecoverOptions>,
): Promise<v1.RangeDescriptor.$Properties> {
  const { rangeId, store, lost, ver, timeoutMs } = options
  const deadline = new ProgressDeadline(options, router)
  for (;;) {
    // An unresponsive node must not use up the whole timeout.
    const description = await describeCluster(router, deadline.leftMs / 2, { rangeIds: [rangeId] })
    const storeId = findStore(description, store)
    const node = description.nodes.find((one) => one.store?.id === storeId)
    const request = { rangeId, storeId, lostStores: [...lost], acceptDataLoss: true, ...wireVersion(ver) }
    try {
      if (!node) throw new KvError('Unreachable', `store ${storeId} is unreachable`)
      const body = v1.RecoverRequest.encode(request).finish()
      const reply = await deadline.call(node.address, `${STORE}Recover`, body)
      return checkReply(v1.ManagementReply.decode(reply)).range ?? {}
    } catch (thrown) {
      const error = inNodeNames(toKvError(thrown), description)
      if (error.applied === 'unknown') throw error
      await router.pauseAfter(error, deadline.sinceMs, timeoutMs, managementBackoff)
    }
  }
}

export interface RecreateOptions {
  /** The node that gets the first replicas. */
  readonly address: string
  readonly epoch: string
  /** Sorted and disjoint. */
  readonly spans: readonly Boundary[]
  /** Store IDs: the unreachable stores of the service, which must never rejoin, and all its others. */
  readonly lost: readonly string[]
  readonly live: readonly string[]
  readonly timeoutMs?: number
}

/** @returns the IDs of the new ranges */
export async function recreateKeys(
  router: Router,
  { address, epoch, spans, lost, live, timeoutMs }: Timed<RecreateOptions>,
): Promise<string[]> {
  const request = { epoch, spans: [...spans], lostStores: [...lost], liveStores: [...live], acceptDataLoss: true }
  const body = v1.RecreateRequest.encode(request).finish()
  const reply = await router.nodeAt(address).unary(`${STORE}Recreate`, body, timeoutMs)
  return v1.RecreateReply.decode(reply).rangeIds
}

export interface DiscardOptions {
  readonly address: string
  readonly rangeId: string
  readonly timeoutMs?: number
}

/** @returns whether the replica was deleted */
export async function discardReplica(
  router: Router,
  { address, rangeId, timeoutMs }: Timed<DiscardOptions>,
): Promise<boolean> {
  const body = v1.ZombieQuitRequest.encode({ rangeId, abandoned: true }).finish()
  const reply = await router.nodeAt(address).unary(`${STORE}ZombieQuit`, body, timeoutMs)
  return v1.ZombieQuitReply.decode(reply).quit
}
