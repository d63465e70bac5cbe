/** The gRPC service basekv.v1.BaseKVStore: describing and managing one store of a node. */
import { toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { Range } from '@base-kv/range'
import type { CallContext, ServiceTable, UnaryHandler } from '@base-kv/rpc'
import { changeReplicas, merge, refuseOtherVersion, transferLeader } from './carry-out.ts'
import { describeStore, type StoreServiceOptions } from './describe-store.ts'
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
        async (range, body) => {
          await transferLeader(range, asStore(v1.TransferLeadershipRequest.decode(body).storeId))
        },
      ),
      [path('ChangeReplicaConfig')]: managed(
        (body) => {
          const { rangeId, verHigh, verLow } = v1.ChangeReplicaConfigRequest.decode(body)
          return { rangeId, ver: { high: verHigh, low: verLow } }
        },
        (range, body) => {
          const { voters, learners } = v1.ChangeReplicaConfigRequest.decode(body)
          const target = { voters: (voters ?? []).map(asStore), learners: (learners ?? []).map(asStore) }
          return changeReplicas(range, target, deps.peers)
        },
      ),
      [path('Split')]: managed(
        (body) => {
          const { rangeId, verHigh, verLow, splitKey } = v1.SplitRequest.decode(body)
          return { rangeId, key: splitKey, ver: { high: verHigh, low: verLow } }
        },
        async (range, body) => ({ rightId: await range.split(v1.SplitRequest.decode(body).splitKey) }),
      ),
      [path('Merge')]: managed(
        (body) => {
          const { leftId, verHigh, verLow } = v1.MergeRequest.decode(body)
          return { rangeId: leftId, ver: { high: verHigh, low: verLow } }
        },
        (range, body, call) => {
          const { rightId, verHigh: high, verLow: low } = v1.MergeRequest.decode(body)
          const ver = high + low > 0 ? { high, low } : undefined
          return merge(
            range,
            { right: asRange(rightId), ver, timeoutMs: call.remainingMs() },
            { ...deps, store: storeOf(deps, call) },
          )
        },
      ),
    },
  }
}
