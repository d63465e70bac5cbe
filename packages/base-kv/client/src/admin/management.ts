/**
 * Range management calls, sent to the range leader. `TryLater` is retried until the deadline. A lost response is not,
 * because the change may have been made; use `describe` to check.
 */
import { errorCodes, KvError, type KvErrorCode, ownBytes, shortRangeId, toKvError } from '@base-kv/base'
import { findStore, type Route, storeLabel, storeNames } from '@base-kv/landscape'
import { v1 } from '@base-kv/protocol'
import { checkRangeId } from '../arguments/check-arguments.ts'
import { managementBackoff } from '../back-off.ts'
import { coerceBound } from '../arguments/coerce-arguments.ts'
import { type ClusterDescription, describeCluster, type RangeSelection } from './describe-cluster.ts'
import { ProgressDeadline, type ProgressDeadlineOptions } from './progress-deadline.ts'
import { StalledMembers } from './stalled-members.ts'
import type { Bytes } from '../options.ts'
import { routeAt } from '../routing/route-at.ts'
import type { Router } from '../routing/router.ts'

export const STORE = '/basekv.v1.BaseKVStore/'

type Range = v1.RangeDescriptor.$Properties
/** Options whose default timeout has been applied. */
export type Timed<Options> = Options & ProgressDeadlineOptions

/** Expected range version. The change fails with `BadVersion` if the range has a different one. */
export interface ExpectedVersion {
  readonly high: number
  readonly low: number
}

export interface TransferOptions {
  readonly rangeId: string
  /** A store id, a unique prefix of one, or a node's name. */
  readonly to: string
  /** How long balancers keep the leader there. Default: 24 hours; 0: no pin; -1: until unpinned. */
  readonly pinMs?: number | undefined
  readonly ver?: ExpectedVersion
  readonly timeoutMs?: number
}

export interface SplitOptions {
  /** First key of the right half. */
  readonly key: Bytes
  /** How long balancers must not undo the split. Default: 30 days; 0: no pin; -1: until unpinned. */
  readonly pinMs?: number | undefined
  /** Defaults to the range that contains the key. */
  readonly rangeId?: string
  readonly ver?: ExpectedVersion
  readonly timeoutMs?: number
}

export interface SplitResult {
  readonly left: v1.RangeDescriptor.$Properties
  readonly rightId: string
}

export interface MergeOptions {
  /** The left range, which keeps its ID. */
  readonly leftId: string
  /** The adjacent right range, which is absorbed. */
  readonly rightId: string
  /** Expected version of the left range. */
  readonly ver?: ExpectedVersion
  /** Without it, the client's timeout applies, and restarts whenever the copy of the range makes progress. */
  readonly timeoutMs?: number
}

export interface ChangeReplicasOptions {
  readonly rangeId: string
  /** Each a store id, a unique prefix of one, or a node's name. */
  readonly voters: readonly string[]
  readonly learners?: readonly string[]
  readonly ver?: ExpectedVersion
  /** Without it, the client's timeout applies, and restarts whenever the copy of the range makes progress. */
  readonly timeoutMs?: number
}

/** @returns the range as it is afterwards, as its leader sees it */
export async function transferLeadership(router: Router, options: Timed<TransferOptions>): Promise<Range> {
  const { rangeId, to, ver, pinMs = null } = options
  const reply = await manage(router, 'TransferLeadership', { rangeIds: [rangeId] }, options, (cluster, route) => {
    const storeId = findStore(cluster, to)
    refuseUnfitLeader(cluster, route.leader, storeId)
    new StalledMembers(cluster, rangeId).refuseAny([storeId])
    return v1.TransferLeadershipRequest.encode({ rangeId, ...wireVersion(ver), storeId, pinMs }).finish()
  })
  if (pinMs) requirePin(reply, 'the leadership was transferred')
  return reply.range ?? {}
}

/** @returns the range as it is afterwards, as its leader sees it */
export async function changeReplicas(router: Router, options: Timed<ChangeReplicasOptions>): Promise<Range> {
  const { rangeId, voters, learners = [], ver } = options
  const { range } = await manage(router, 'ChangeReplicaConfig', { rangeIds: [rangeId] }, options, (cluster) => {
    const target = {
      voters: voters.map((name) => findStore(cluster, name)),
      learners: learners.map((name) => findStore(cluster, name)),
    }
    refuseLowDisk(cluster, rangeId, [...target.voters, ...target.learners], 'choose another node')
    new StalledMembers(cluster, rangeId).refuseVoters(target.voters)
    return v1.ChangeReplicaConfigRequest.encode({ rangeId, ...wireVersion(ver), ...target }).finish()
  })
  return range ?? {}
}

/**
 * A node that is leaving or low on space would hand the leadership back at once.
 * @throws KvError TryLater or NoSpace
 */
function refuseUnfitLeader({ nodes }: ClusterDescription, leader: string, target: string): void {
  const [from, to] = [leader, target].map((id) => nodes.find(({ store }) => store?.id === id)?.store)
  if (to !== from && (to?.leaving === 'pauses' || to?.leaving === 'forGood')) {
    const state = to.leaving === 'pauses' ? 'drained or stopping' : 'being decommissioned'
    throw new KvError('TryLater', `node ${to.node} is ${state} and cannot stay the leader`, {
      hint: `choose another node, or return it to service with \`base-kv node undrain ${to.node}\``,
    })
  }
  if (!to?.lowSpace || !from || from.lowSpace) return
  throw new KvError('NoSpace', `node ${to.node} is low on disk space and cannot stay the leader`, {
    hint: 'free space on it, or choose another node',
  })
}

/**
 * A store that is low on space declines snapshots, so adding it would only wait for the timeout.
 * @throws KvError NoSpace
 */
function refuseLowDisk(
  { nodes }: ClusterDescription,
  rangeId: string,
  members: readonly string[],
  alternative: string,
): void {
  const stores = nodes.flatMap(({ store }) => store ?? [])
  const replicas = stores.flatMap(({ ranges }) => ranges ?? []).filter(({ id }) => id === rangeId)
  const voters = new Set(replicas.flatMap(({ config }) => config?.voters ?? []))
  const low = stores.find(({ id, lowSpace, ranges }) => {
    const hasData = ranges?.some((one) => one.id === rangeId && one.config?.voters?.length)
    return lowSpace && id && members.includes(id) && !voters.has(id) && !hasData
  })
  if (!low) return
  throw new KvError('NoSpace', `node ${low.node} is low on disk space and takes no new replica`, {
    hint: `free space on it, or ${alternative}`,
  })
}

/** @returns the left half as its leader sees it, and the ID of the right half */
export async function splitRange(router: Router, options: Timed<SplitOptions>): Promise<SplitResult> {
  const { rangeId, key, ver, pinMs = null } = options
  const splitKey = ownBytes(coerceBound(key, 'key'))
  const selection = rangeId === undefined ? { keys: [splitKey] } : { rangeIds: [rangeId] }
  const reply = await manage(router, 'Split', selection, options, (_, route) =>
    v1.SplitRequest.encode({ rangeId: route.rangeId, ...wireVersion(ver), splitKey, pinMs }).finish(),
  )
  if (pinMs) requirePin(reply, 'the range was split')
  return { left: reply.range ?? {}, rightId: reply.rightId }
}

/**
 * The message of a successful reply says why the pin may not have been stored.
 * @throws KvError OutcomeUnknown
 */
function requirePin({ message }: v1.ManagementReply, done: string): void {
  if (!message) return
  throw new KvError('OutcomeUnknown', `${done}, but the requested pin may be missing: ${message}`, {
    hint: 'check `base-kv balancer pins`, and add the pin with `base-kv balancer pin --range ID --kind KIND`',
  })
}

/** @returns the merged range as its leader sees it */
export async function mergeRanges(router: Router, options: Timed<MergeOptions>): Promise<Range> {
  const { leftId, rightId, ver } = options
  checkRangeId(rightId)
  const { range } = await manage(router, 'Merge', { rangeIds: [leftId, rightId] }, options, (cluster, { leader }) => {
    const { ranges } = cluster.nodes.find(({ store }) => store?.id === leader)?.store ?? {}
    const voters = ranges?.find(({ id }) => id === leftId)?.config?.voters ?? []
    // The right range first moves to the members of the left one. The leader reports an unknown range.
    if (cluster.ranges.some(({ rangeId }) => rangeId === rightId))
      refuseLowDisk(
        cluster,
        rightId,
        voters,
        'move the left range off it with `base-kv range replicas --range ID --voters LIST`',
      )
    // A merge needs every replica.
    new StalledMembers(cluster, leftId).refuseAny()
    return v1.MergeRequest.encode({ leftId, rightId, ...wireVersion(ver) }).finish()
  })
  return range ?? {}
}

export const wireVersion = (ver: ExpectedVersion = { high: 0, low: 0 }): { verHigh: number; verLow: number } => ({
  verHigh: ver.high,
  verLow: ver.low,
})

async function manage(
  router: Router,
  method: string,
  selection: RangeSelection,
  options: Timed<{ readonly ver?: ExpectedVersion | undefined }>,
  request: (description: ClusterDescription, route: Route) => Uint8Array,
): Promise<v1.ManagementReply> {
  const isExact = options.ver !== undefined
  const deadline = new ProgressDeadline(options, router)
  let refusal: KvError | null = null
  for (;;) {
    // An unresponsive node must not use up the whole timeout.
    const description = await describeCluster(router, deadline.leftMs / 2, selection)
    deadline.observe(description)
    const route = chosenRoute(description, selection)
    const body = request(description, route)
    try {
      const address = router.leaderAddress(route)
      if (address === undefined) {
        throw new KvError('TryLater', `range ${shortRangeId(route.rangeId)} has no leader now`, {
          hint: 'see `base-kv status`',
        })
      }
      const reply = v1.ManagementReply.decode(await deadline.call(address, STORE + method, body))
      // Even a rejection carries the range's latest descriptor.
      if (reply.range) router.updateRoute(reply.range)
      return checkReply(reply)
    } catch (thrown) {
      const error = inNodeNames(toKvError(thrown), description)
      if (error.applied === 'unknown') throw unanswered(error, refusal)
      if (error.code === 'BadVersion' && isExact) throw error
      refusal = error
      await router.pauseAfter(error, deadline.sinceMs, options.timeoutMs, managementBackoff)
    }
  }
}

/** If the last attempt timed out, the previous rejection is more informative. */
function unanswered(error: KvError, refusal: KvError | null): KvError {
  if (error.code !== 'OutcomeUnknown' && error.code !== 'DeadlineExceeded') return error
  const check = 'check `base-kv range list`, and repeat the command if the change is missing'
  const hint = refusal && error.code === 'DeadlineExceeded' ? `${refusal.hint}; ${check}` : check
  const previous = refusal ? `; previous error: ${refusal.message}` : ''
  return new KvError(error.code, error.message + previous, { hint, cause: error })
}

/**
 * Names the stores that a node referred to by ID, because it has not met their nodes. Use it only
 * for management errors, which never quote keys.
 */
export function inNodeNames(error: KvError, description: ClusterDescription): KvError {
  const stores = [...storeNames(description)]
  const message = error.message.replaceAll(/\bstore ([\da-f]{8}[\da-f-]*)/g, (unnamed, prefix: string) => {
    const [store, another] = stores.filter(([id]) => id.startsWith(prefix))
    return store && !another ? storeLabel(...store) : unnamed
  })
  return message === error.message ? error : new KvError(error.code, message, { hint: error.hint, cause: error })
}

/**
 * The route of the first range or key.
 * @throws KvError NotFound for an ID, Unreachable for a key
 */
function chosenRoute({ ranges }: ClusterDescription, { rangeIds: [id] = [], keys: [key] = [] }: RangeSelection): Route {
  if (key) return routeAt(ranges, key)
  const route = ranges.find(({ rangeId }) => rangeId === id)
  if (route) return route
  throw new KvError('NotFound', `no range ${id}`, {
    hint: '`base-kv range list` shows the ranges',
  })
}

/** @throws KvError if the reply reports a failure */
export function checkReply(reply: v1.ManagementReply): v1.ManagementReply {
  const { code, message, hint } = reply
  if (code === 'Ok') return reply
  const isKnown = (text: string): text is KvErrorCode => Object.hasOwn(errorCodes, text)
  throw new KvError(isKnown(code) ? code : 'OutcomeUnknown', message || `the node returned ${code}`, {
    ...(hint && { hint }),
    // A management reply has no field for the reason.
    ...(/ is already the leader\b/.test(message) && { reason: 'alreadyLeader' }),
  })
}
