/**
 * Executes a merge request. If necessary, the right range first gets the left range's members, and its leadership moves
 * to this store. Ranges that can never be merged are rejected before anything changes.
 */
import {
  compareEnds,
  KvError,
  parseRangeId,
  parseStoreId,
  type RangeId,
  shortRangeId,
  type StoreId,
} from '@base-kv/base'
import { storeLabel } from '@base-kv/landscape'
import { v1 } from '@base-kv/protocol'
import type { Range } from '@base-kv/range'
import type { RpcChannel } from '@base-kv/rpc'
import { sameMembers, type Store } from '@base-kv/store'
import { configFromWire } from './descriptor-from-wire.ts'
import { path } from './store-calls.ts'

/** Bounds the steps that copy nothing. The leader of the right range itself ends a copy that makes no progress. */
const STEP_TIMEOUT_MS = 60_000

export interface MergeDeps {
  readonly store: Store
  /** The service's stores on other connected nodes. */
  reachable(): readonly StoreId[]
  /** Null if the store is not connected. */
  channelOf(store: StoreId): RpcChannel | null
  nodeOf(store: StoreId): string | null
  wire(range: Range): v1.RangeDescriptor.$Properties
}

export interface MergeCall {
  readonly right: RangeId
  /** The expected version of the left range. Undefined accepts any. */
  readonly ver: { readonly high: number; readonly low: number } | undefined
  readonly timeoutMs: number
}

/**
 * Must run on the leader of `left`.
 * @throws KvError
 */
export async function mergeRanges(deps: MergeDeps, left: Range, { right, ver, timeoutMs }: MergeCall): Promise<void> {
  const { store } = deps
  const stepMs = Math.min(timeoutMs, STEP_TIMEOUT_MS)
  const found = await findLeader(deps, right, stepMs)
  refuse(left, right, found)
  const target = left.describe().config
  const current = configFromWire(found.config ?? {})
  refuseUnreachableMembers(deps, target)
  if (!sameMembers(target, current)) {
    if (target.nextVoters.length > 0 || current.nextVoters.length > 0) throw moving()
    await manage(deps, found, 'ChangeReplicaConfig', timeoutMs, {
      rangeId: right,
      ...verOf(found),
      voters: [...target.voters],
      learners: [...target.learners],
    }).catch((thrown: unknown) => {
      // The copy has outlasted the caller's timeout. It continues, and repeating the merge is harmless.
      throw thrown instanceof KvError && thrown.code === 'DeadlineExceeded' ? moving() : thrown
    })
    throw new KvError(
      'TryLater',
      `range ${shortRangeId(right)} now has the same members as range ${shortRangeId(left.id)}`,
      {
        hint: 'retry to continue the merge',
      },
    )
  }
  if (found.leader !== store.id && target.voters.includes(store.id)) {
    // Best effort: a merge works with any leaders, but with both here the merged range serves immediately.
    await manage(deps, found, 'TransferLeadership', stepMs, { rangeId: right, storeId: store.id, pinMs: 0 }).catch(
      () => {},
    )
  }
  await store.merge(left, right, ver)
}

/** The right range's descriptor, from its leader. */
async function findLeader(
  { store, reachable, channelOf, wire }: MergeDeps,
  right: RangeId,
  timeoutMs: number,
): Promise<v1.RangeDescriptor.$Properties> {
  const here = store.range(right)
  if (here?.isLeader) return wire(here)
  const asked = here?.leader && here.leader !== store.id ? [here.leader] : reachable()
  const described = await Promise.all(
    asked.map(async (one) => {
      const body = v1.DescribeRequest.encode({ rangeIds: [right] }).finish()
      const metadata = { store_name: store.options.name }
      const reply = await channelOf(one)
        ?.unary(path('Describe'), body, { metadata, deadlineMs: timeoutMs })
        .catch(() => null)
      return reply ? (v1.DescribeReply.decode(reply).store?.ranges ?? []).filter((range) => range.id === right) : []
    }),
  )
  const replicas = described.flat()
  const leader = replicas.find((range) => range.role === 'Leader')
  if (leader) return leader
  if (!here && replicas.length === 0) {
    throw new KvError('NotFound', `no range ${right} on any reachable node`, {
      hint: '`base-kv range list` shows the ids',
    })
  }
  throw new KvError('TryLater', `range ${shortRangeId(right)} has no leader now`, { hint: 'see `base-kv status`' })
}

/**
 * Rejects a merge that aligning the replicas cannot make possible.
 * @throws KvError
 */
function refuse(left: Range, rightId: RangeId, right: v1.RangeDescriptor.$Properties): void {
  if (left.id === rightId) throw new KvError('BadRequest', 'a range cannot be merged with itself')
  if (parseRangeId(left.id)?.epoch !== parseRangeId(rightId)?.epoch) {
    throw new KvError('BadRequest', `range ${rightId} belongs to another epoch`)
  }
  const end = left.boundary?.end ?? null
  if (end === null || !right.startKey?.length || compareEnds(end, right.startKey) !== 0) {
    throw new KvError(
      'BadRequest',
      `range ${shortRangeId(rightId)} does not begin where range ${shortRangeId(left.id)} ends`,
      {
        hint: 'see `base-kv range list` for the boundaries; the left range is named first',
      },
    )
  }
  if (right.state !== 'Normal' || left.describe().state !== 'Normal') throw moving()
}

/**
 * A merge needs every replica. Otherwise each attempt would start, time out and roll back.
 * @throws KvError
 */
function refuseUnreachableMembers(
  { store, reachable, nodeOf }: MergeDeps,
  { voters, learners }: { readonly voters: readonly StoreId[]; readonly learners: readonly StoreId[] },
): void {
  const connected = new Set([store.id, ...reachable()])
  const unreachable = [...voters, ...learners].find((member) => !connected.has(member))
  if (unreachable === undefined) return
  const member = storeLabel(unreachable, nodeOf(unreachable))
  throw new KvError('TryLater', `${member} is unreachable, and a merge requires all replicas`, {
    hint: 'start the node first, or give the range other voters; see `base-kv status`',
  })
}

async function manage(
  { store, channelOf }: MergeDeps,
  right: v1.RangeDescriptor.$Properties,
  method: 'ChangeReplicaConfig' | 'TransferLeadership',
  timeoutMs: number,
  request: v1.ChangeReplicaConfigRequest.$Properties & v1.TransferLeadershipRequest.$Properties,
): Promise<void> {
  const leader = parseStoreId(right.leader ?? '')
  const here = store.range(request.rangeId as RangeId)
  if (leader === store.id && here) {
    const { voters, learners } = configFromWire(request)
    if (method === 'ChangeReplicaConfig') await here.admin.changeReplicas({ voters, learners })
    return
  }
  const channel = leader && channelOf(leader)
  if (!channel)
    throw new KvError('TryLater', `the leader of range ${shortRangeId(right.id ?? '')} cannot be reached from here`)
  const type = method === 'ChangeReplicaConfig' ? v1.ChangeReplicaConfigRequest : v1.TransferLeadershipRequest
  const metadata = { store_name: store.options.name }
  const body = type.encode(request).finish()
  const options = { metadata, ...(timeoutMs < Infinity && { deadlineMs: timeoutMs }) }
  const reply = v1.ManagementReply.decode(await channel.unary(path(method), body, options))
  if (reply.code !== 'Ok') {
    throw new KvError(reply.code === 'BadRequest' ? 'BadRequest' : 'TryLater', reply.message || `${method} was refused`)
  }
}

const verOf = ({ verHigh, verLow }: v1.RangeDescriptor.$Properties) => ({ verHigh: verHigh ?? 0, verLow: verLow ?? 0 })

const moving = () =>
  new KvError('TryLater', 'another change to one of the two ranges is in progress', { hint: 'wait for it to finish' })
