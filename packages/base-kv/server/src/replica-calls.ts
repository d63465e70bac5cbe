/** Calls about the replica of one store, on any member of its range: Recover, Recreate, ZombieQuit, Compact, Bootstrap. */
import { assert, KvError, shortRangeId, type StoreId, toKvError } from '@base-kv/base'
import { formatVersion, type ReplicaDescriptor } from '@base-kv/landscape'
import { v1 } from '@base-kv/protocol'
import type { Range } from '@base-kv/range'
import type { ServiceTable } from '@base-kv/rpc'
import type { Store } from '@base-kv/store'
import { recreate } from './recreate-call.ts'
import { ReplicasElsewhere } from './replicas-elsewhere.ts'
import {
  answer,
  asRange,
  asStore,
  forwardCall,
  labelOf,
  management,
  path,
  rangeOf,
  readRequest,
  storeOf,
  type StoreServiceDeps,
} from './store-calls.ts'

/** How long a replica waits for its Raft group to confirm its removal. A group with a quorum answers at once. */
const QUIT_TIMEOUT_MS = 3_000
/** Ready cycles allowed for a recovered replica to elect itself, or to apply a further entry. */
const RECOVERED_CYCLES_MAX = 200

export function replicaCalls(deps: StoreServiceDeps): ServiceTable['unary'] {
  const replicasElsewhere = new ReplicasElsewhere(deps.peers)
  return {
    [path('Recover')]: (body, call, reply) => {
      void answer(reply, async () => {
        const request = readRequest(() => v1.RecoverRequest.decode(body))
        const store = storeOf(deps, call)
        const survivor = request.storeId === '' ? store.id : asStore(request.storeId)
        const range = rangeOf(store, request.rangeId)
        if (survivor !== store.id) {
          if (deps.peers.channelOf(survivor)) return forwardCall(deps, call, body, survivor, request.rangeId)
          throw new KvError('TryLater', `${labelOf(deps.peers, store, survivor)} cannot be reached`, {
            hint: 'is the node running?',
          })
        }
        try {
          // A recovery fences all other replicas, so corruption that a read finds later could no longer be repaired from them.
          // This step is slow, so it precedes the checks that can go out of date.
          await range?.admin.verifyFiles().catch((thrown: unknown) => {
            // A bad sector may belong to another range, and must not keep the only survivor from serving.
            if (toKvError(thrown).code !== 'StorageFailed') throw thrown
          })
          if (range) refuseRecover(deps, store, range, request)
          const elsewhere = await replicasElsewhere.of(call.storeName())
          if (range) refuseTakingBack(deps, store, range, { elsewhere, lost: request.lostStores })
          const before = range?.ver.high ?? 0
          const alone = await store.recover(request.rangeId as Range['id'], elsewhere)
          await serves(alone, before)
          return management(null, alone)
        } catch (thrown) {
          if (!range) throw thrown
          return management(toKvError(thrown), store.range(range.id) ?? range)
        }
      })
    },
    [path('Recreate')]: (body, call, reply) => void answer(reply, () => recreate(deps, call, body)),
    [path('ZombieQuit')]: (body, call, reply) => {
      void answer(reply, async () => {
        const { rangeId, abandoned } = readRequest(() => v1.ZombieQuitRequest.decode(body))
        const store = storeOf(deps, call)
        const range = rangeOf(store, rangeId)
        const isKnown = range || store.describe({ ids: [asRange(rangeId)] }).ranges.length > 0
        if (!isKnown) throw new KvError('NotFound', `node ${store.options.node} has no replica of range ${rangeId}`)
        const id = asRange(rangeId)
        const quit = abandoned ? store.discardAbandoned(id) : await store.quitIfDismissed(id, QUIT_TIMEOUT_MS)
        const message = quit ? '' : 'the replica was kept: its Raft group did not confirm its removal'
        return v1.ZombieQuitReply.encode({ code: 'Ok', quit, message }).finish()
      })
    },
    [path('Compact')]: (body, call, reply) => {
      void answer(reply, async () => {
        const { rangeId } = readRequest(() => v1.CompactRequest.decode(body))
        const storage = deps.storages.get(storeOf(deps, call).options.name)
        assert(storage, 'every store has a storage')
        return v1.CompactReply.encode(await storage.compact(rangeId === '' ? undefined : asRange(rangeId))).finish()
      })
    },
    [path('Leave')]: (body, call, reply) => {
      void answer(reply, async () => {
        const { stay } = readRequest(() => v1.LeaveRequest.decode(body))
        storeOf(deps, call).leaves(stay ? 'no' : 'forGood')
        return v1.LeaveReply.encode({}).finish()
      })
    },
    [path('Bootstrap')]: (body, call, reply) => {
      void answer(reply, async () => {
        const request = readRequest(() => v1.BootstrapRequest.decode(body))
        const store = storeOf(deps, call)
        if (store.epoch === null) {
          throw new KvError('NotFound', `node ${store.options.node} holds no range yet`, {
            hint: 'the cluster bootstraps when bootstrap.expect nodes have joined; check the node log',
          })
        }
        const { epoch, confirmed } = store.epoch
        const rangeId = `${epoch}_0`
        const held = request.rangeId === '' || request.rangeId === rangeId
        return v1.BootstrapReply.encode({ held, rangeId, confirmed }).finish()
      })
    },
  }
}

/** @throws KvError */
function refuseRecover({ peers }: StoreServiceDeps, store: Store, range: Range, request: v1.RecoverRequest): void {
  const { acceptDataLoss, verHigh, verLow } = request
  if (!acceptDataLoss) {
    throw new KvError('BadRequest', 'recovery may lose writes that only the lost replicas had', {
      hint: 'confirm that data loss is accepted',
    })
  }
  const { ver } = range
  if (verHigh + verLow > 0 && (verHigh !== ver.high || verLow !== ver.low)) {
    throw new KvError('BadVersion', `range ${shortRangeId(range.id)} is now at version ${formatVersion(ver)}`)
  }
  const lost = (request.lostStores ?? []).map(asStore)
  const answering = new Set(peers.known().flatMap((peer) => (peer.connected ? [peer.store] : [])))
  const others = range.members.map((member) => member.store).filter((one) => one !== store.id)
  const bad = (id: StoreId, problem: string) =>
    new KvError('BadRequest', `${labelOf(peers, store, id)} ${problem}`, {
      hint: 'list exactly the permanently lost stores',
    })
  for (const one of lost) {
    if (!others.includes(one)) throw bad(one, `is not one of the other members of range ${shortRangeId(range.id)}`)
    if (answering.has(one)) throw bad(one, 'is reachable, so it is not lost')
  }
  for (const one of others) {
    if (!lost.includes(one) && !answering.has(one)) throw bad(one, 'is unreachable but not listed as lost')
  }
}

/**
 * Refuses while gossip reports a live newer half that no connected store has listed.
 * @throws KvError
 */
function refuseTakingBack(
  { directory }: StoreServiceDeps,
  store: Store,
  range: Range,
  { elsewhere, lost }: { readonly elsewhere: readonly ReplicaDescriptor[]; readonly lost: readonly string[] },
): void {
  const listed = new Set([...elsewhere, ...store.ranges].map(({ id }) => id))
  const half = directory
    .ranges(store.options.name, [])
    .find(
      (one) => one.leader && !lost.includes(one.leader) && !listed.has(one.id) && range.admin.wouldTakeBackFrom(one),
    )
  if (!half) return
  throw new KvError(
    'TryLater',
    `range ${shortRangeId(half.id)} serves keys that recovery would replace with this replica's stale copy`,
    {
      hint: `node ${store.options.node} cannot reach that range; repair the network, then repeat the command`,
    },
  )
}

/**
 * Resolves when the replica leads and has applied its recovery.
 * @throws KvError OutcomeUnknown
 */
async function serves(range: Range, highBefore: number): Promise<void> {
  for (let cycle = 0; cycle < RECOVERED_CYCLES_MAX; cycle++) {
    if (range.isLeader && range.ver.high > highBefore) return
    const { applied } = range
    await range.admin.nextCycle()
    if (range.applied > applied) cycle = 0
  }
  throw new KvError('OutcomeUnknown', `range ${shortRangeId(range.id)} is recovered but not serving yet`, {
    hint: 'see `base-kv range list`',
  })
}
