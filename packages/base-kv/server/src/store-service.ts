/** The gRPC service basekv.v1.BaseKVStore: describing and managing one store of a node. */
import { toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { Range } from '@base-kv/range'
import type { CallContext, ServiceTable, UnaryHandler } from '@base-kv/rpc'
import {
  changeReplicas,
  merge,
  refuseOtherVersion,
  refuseUnreachableVoters,
  transferLeader,
} from './execute-command.ts'
import { describeStore, type StoreServiceOptions } from './describe-store.ts'
import { rangeToWire } from './descriptor-wire.ts'
import { replicaCalls } from './replica-calls.ts'
import {
  answer,
  asRange,
  asStore,
  forwardCall,
  management,
  path,
  rangeOf,
  readRequest,
  storeOf,
  type StoreServiceDeps,
} from './store-calls.ts'

/** Selects a range by ID or, if that is empty, by `splitKey`. Version 0.0 matches any version. */
interface ManagementRequest {
  readonly rangeId: string
  readonly splitKey?: Uint8Array
  readonly verHigh: number
  readonly verLow: number
}

export function storeService(options: StoreServiceOptions, deps: StoreServiceDeps): ServiceTable {
  /** Builds a handler that runs `act` on the range leader, forwarding if needed, and returns the new descriptor. */
  const managed =
    <Request extends ManagementRequest>(
      decode: (body: Buffer) => Request,
      act: (range: Range, request: Request, call: CallContext) => Promise<v1.ManagementReply.$Properties | void>,
    ): UnaryHandler =>
    (body, call, reply) => {
      void answer(reply, async () => {
        const request = readRequest(() => decode(body))
        const store = storeOf(deps, call)
        const { rangeId, splitKey, verHigh: high, verLow: low } = request
        const range = rangeId === '' && splitKey ? store.rangeOf(splitKey) : rangeOf(store, rangeId)
        const leader = range?.leader ?? leaderElsewhere(call.storeName(), request)
        if (!range || (!range.isLeader && leader !== store.id)) return forwardCall(deps, call, body, leader, rangeId)
        try {
          if (high + low > 0) refuseOtherVersion(range, { high, low })
          const more = await act(range, request, call)
          return management(null, range, more ?? {})
        } catch (thrown) {
          return management(toKvError(thrown), range)
        }
      })
    }

  const leaderElsewhere = (service: string, { rangeId, splitKey }: ManagementRequest) => {
    if (rangeId !== '') return deps.directory.leaderOfRange(service, asRange(rangeId))
    return splitKey ? deps.directory.leaderOfKey(service, splitKey) : null
  }

  return {
    unary: {
      ...replicaCalls(deps),
      [path('Describe')]: (body, call, reply) => {
        void answer(reply, () => describeStore(options, deps, call, body))
      },
      [path('TransferLeadership')]: managed(
        (body) => v1.TransferLeadershipRequest.decode(body),
        async (range, { storeId, pinMs }, call) => {
          const target = { kind: 'leader', range: range.id, store: asStore(storeId) } as const
          await transferLeader(range, target.store)
          return { message: (await deps.pin?.(call.storeName(), target, pinMs ?? undefined)) ?? '' }
        },
      ),
      [path('ChangeReplicaConfig')]: managed(
        (body) => v1.ChangeReplicaConfigRequest.decode(body),
        (range, { voters, learners }, call) => {
          const target = { voters: (voters ?? []).map(asStore), learners: (learners ?? []).map(asStore) }
          refuseUnreachableVoters(range, target.voters, deps.peers, call.storeName())
          return changeReplicas(range, target, deps.peers)
        },
      ),
      [path('Split')]: managed(
        (body) => v1.SplitRequest.decode(body),
        async (range, { splitKey, pinMs }, call) => {
          const rightId = await range.admin.split(splitKey)
          // Both halves have this version. The range may change again while the pin is stored.
          const left = rangeToWire(range.describe())
          // The service may have moved the key.
          const key = storeOf(deps, call).range(rightId)?.boundary?.start ?? left.endKey ?? splitKey
          const message = (await deps.pin?.(call.storeName(), { kind: 'split', key }, pinMs ?? undefined)) ?? ''
          return { rightId, range: left, message }
        },
      ),
      [path('Merge')]: managed(
        (body) => {
          const { leftId, rightId, verHigh, verLow } = v1.MergeRequest.decode(body)
          return { rangeId: leftId, rightId, verHigh, verLow }
        },
        async (range, { rightId, verHigh: high, verLow: low }, call) => {
          const ver = high + low > 0 ? { high, low } : undefined
          const key = range.boundary?.end
          await merge(
            range,
            { right: asRange(rightId), ver, timeoutMs: call.remainingMs() },
            { ...deps, store: storeOf(deps, call) },
          )
          if (key) await deps.pin?.(call.storeName(), { kind: 'split', key }, 0)
        },
      ),
    },
  }
}
