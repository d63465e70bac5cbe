/** Every query that a range of kv.store answers. Those that go to a store are registered with the gateway instead. */
import { KvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { type RangeReader, whenLoaded } from '@base-kv/range'
import { listKeyPage } from './commands/delete-range.ts'
import { decodeRequest, EMPTY, KvCommand, KvQuery } from './kv-commands.ts'
import { get, scan } from './kv-reads.ts'
import type { KvReplica, KvReplicaDeps } from './kv-replica.ts'
import { wholeScanOf } from './scan-page.ts'
import { toSpan } from './spans.ts'
import { spanKeys } from './txn/span-checks.ts'
import { txnGets } from './txn/txn-gets.ts'
import { decodeTxn } from './txn/txn.ts'

export interface KvQueryDeps extends KvReplicaDeps {
  readonly snapshots?: {
    query(kind: number, body: Uint8Array, reader: RangeReader, replica: KvReplica | null): Uint8Array
  }
}

interface Query {
  readonly kind: number
  /** Nodes send it on their own account, so it does not count as a client's load. */
  readonly isBackground: boolean
  /** Its cost beyond that of a request, for the balancers. */
  readonly extraCost?: number
  /**
   * @param replica null at level 1
   * @throws KvError
   */
  answer(
    body: Uint8Array,
    state: RangeReader,
    replica: KvReplica | null,
    deps: KvQueryDeps,
  ): Uint8Array | Promise<Uint8Array>
}

/** A scan has an RPC stream of its own, whereas other requests share one. See docs/internals/performance.md. */
const SCAN_STREAM_COST = 12

const decode = <T>(type: { decode(bytes: Uint8Array): T }, body: Uint8Array): T =>
  decodeRequest(() => type.decode(body))

function served(replica: KvReplica | null): KvReplica {
  if (!replica) throw new KvError('TryLater', 'the range is still at feature level 1')
  return replica
}

const snapshotQuery = (kind: number): Query => ({
  kind,
  isBackground: true,
  answer(body, state, replica, { snapshots }) {
    if (!snapshots) throw new KvError('BadRequest', 'this store has no snapshots')
    return snapshots.query(kind, body, state, replica)
  },
})

const list: readonly Query[] = [
  {
    kind: KvQuery.get,
    isBackground: false,
    answer: (body, state, replica) => get(decode(v1.GetRequest, body), state, replica),
  },
  {
    kind: KvQuery.scan,
    isBackground: false,
    extraCost: SCAN_STREAM_COST,
    answer: (body, state, replica) => scan(decode(v1.ScanRequest, body), state, replica, wholeScanOf(body)),
  },
  {
    kind: KvQuery.poll,
    isBackground: true,
    answer: (body, state, replica) => served(replica).polls.poll(decode(v1.WatchPoll, body), state),
  },
  {
    kind: KvQuery.leases,
    isBackground: true,
    answer(body, state, replica) {
      const request = decode(v1.LeasePoll, body)
      const keys = request.keys.map(({ key }) => key ?? EMPTY)
      return whenLoaded(state, keys, () => served(replica).leaseStates(request))
    },
  },
  {
    kind: KvQuery.time,
    isBackground: true,
    answer: (_body, _state, replica) => v1.LeaderTime.encode({ nowMs: served(replica).wallMs }).finish(),
  },
  {
    kind: KvQuery.lockQueue,
    isBackground: true,
    answer: (body, _state, replica, deps) => deps.lockQueues.poll(served(replica), decode(v1.LockPoll, body)),
  },
  {
    kind: KvQuery.turnQueue,
    isBackground: true,
    answer: (body, _state, replica, deps) => deps.turnQueues.poll(served(replica), decode(v1.LockPoll, body)),
  },
  {
    kind: KvQuery.spanKeys,
    isBackground: false,
    answer: (body, state) => spanKeys(decode(v1.ScanRequest, body), state),
  },
  {
    kind: KvQuery.txnGets,
    isBackground: false,
    answer: (body, state, replica) =>
      txnGets(
        decodeRequest(() => decodeTxn(KvCommand.txn, body)),
        state,
        replica,
      ),
  },
  {
    kind: KvQuery.keyPage,
    isBackground: true,
    answer(body, state, replica) {
      const span = toSpan(decode(v1.DeleteRangeRequest, body))
      const { feeds } = served(replica).state
      return served(replica).whenUnlocked(span, () => listKeyPage(span, state, feeds))
    },
  },
  {
    kind: KvQuery.counterAges,
    isBackground: true,
    answer: (_body, _state, replica, deps) => served(replica).ages.times.encode(deps.clock.monotonicMs()),
  },
  snapshotQuery(KvQuery.locateSnapshot),
  snapshotQuery(KvQuery.decision),
]

/** By kind. */
export const queries: ReadonlyMap<number, Query> = new Map(list.map((one) => [one.kind, one]))
