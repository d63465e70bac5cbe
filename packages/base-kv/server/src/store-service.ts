/** The gRPC service basekv.v1.BaseKVStore: describing and managing one store of a node. */
import { toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { Range } from '@base-kv/range'
import type { CallContext, ServiceTable, UnaryHandler } from '@base-kv/rpc'
import { changeReplicas, merge, refuseOtherVersion, refuseUnreachableVoters, transferLeader } from './carry-out.ts'
import { describeStore, type StoreServiceOptions } from './describe-store.ts'
import { rangeToWire } from './descriptor-wire.ts'
import { replicaCalls } from './replica-calls.ts'
import {
  answer,
  asRange,
  asStore,
  management,
  passOn,
  rangeOf,
  readRequest,
  storeOf,
  type StoreServiceDeps,
} from './store-calls.ts'

export function storeService(options: StoreServiceOptions, deps: StoreServiceDeps): ServiceTable {
  const path = (method: string) => `/basekv.v1.BaseKVStore/${method}`

  /** Builds a handler that runs `act` on the range leader, forwarding if needed, and returns the new descriptor. */
  const managed =
    (
      read: (body: Buffer) => { rangeId: string; key?: Uint8Array; ver: { high: number; low: number } },
      act: (range: Range, body: Buffer, call: CallContext) => Promise<v1.ManagementReply.$Properties | void>,
    ): UnaryHandler =>
    (body, call, reply) => {
      void answer(reply, async () => {
        const request = readRequest(() => read(body))
        const store = storeOf(deps, call)
        const range =
          request.rangeId === '' && request.key ? store.rangeOf(request.key) : rangeOf(store, request.rangeId)
        const leader = range?.leader ?? leaderElsewhere(call.storeName(), request)
        if (!range || (!range.isLeader && leader !== store.id)) return passOn(deps, call, body, leader, request.rangeId)
        try {
          if (request.ver.high + request.ver.low > 0) refuseOtherVersion(range, request.ver)
          const more = await act(range, body, call)
          return management(null, range, more ?? {})
        } catch (thrown) {
          return management(toKvError(thrown), range)
        }
      })
    }

  const leaderElsewhere = (service: string, { rangeId, key }: { rangeId: string; key?: Uint8Array }) => {
    if (rangeId !== '') return deps.directory.leaderOfRange(service, asRange(rangeId))
    return key ? deps.directory.leaderOfKey(service, key) : null
  }

  return {
    unary: {
      ...replicaCalls(deps),
      [path('Describe')]: (body, call, reply) => {
        void answer(reply, () => describeStore(options, deps, call, body))
      },
      [path('TransferLeadership')]: managed(
        (body) => {
          const { rangeId, verHigh, verLow } = v1.TransferLeadershipRequest.decode(body)
          return { rangeId, ver: { high: verHigh, low: verLow } }
        },
        async (range, body, call) => {
          const { storeId, pinMs } = v1.TransferLeadershipRequest.decode(body)
          const target = { kind: 'leader', range: range.id, store: asStore(storeId) } as const
          await transferLeader(range, target.store)
          return { message: (await deps.pin?.(call.storeName(), target, pinMs ?? undefined)) ?? '' }
        },
      ),
      [path('ChangeReplicaConfig')]: managed(
        (body) => {
          const { rangeId, verHigh, verLow } = v1.ChangeReplicaConfigRequest.decode(body)
          return { rangeId, ver: { high: verHigh, low: verLow } }
        },
        (range, body, call) => {
          const { voters, learners } = v1.ChangeReplicaConfigRequest.decode(body)
          const target = { voters: (voters ?? []).map(asStore), learners: (learners ?? []).map(asStore) }
          refuseUnreachableVoters(range, target.voters, deps.peers, call.storeName())
          return changeReplicas(range, target, deps.peers)
        },
      ),
      [path('Split')]: managed(
        (body) => {
          const { rangeId, verHigh, verLow, splitKey } = v1.SplitRequest.decode(body)
          return { rangeId, key: splitKey, ver: { high: verHigh, low: verLow } }
        },
        async (range, body, call) => {
          const { splitKey, pinMs } = v1.SplitRequest.decode(body)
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
          const { leftId, verHigh, verLow } = v1.MergeRequest.decode(body)
          return { rangeId: leftId, ver: { high: verHigh, low: verLow } }
        },
        async (range, body, call) => {
          const { rightId, verHigh: high, verLow: low } = v1.MergeRequest.decode(body)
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
