/** What recovering a range (range/src/change/recovery-plan.ts) means to its store: the replica ends, gets its new id, and begins anew. */
import { KvError, type Log, type RangeId, type StoreId } from '@base-kv/base'
import { planRecovery, type Range } from '@base-kv/range'
import type { Storage } from '@base-kv/storage'
import type { Overruled } from './recovery-fence.ts'
import type { Replicas } from '../replicas/replica-registry.ts'

export interface RecoveriesHost {
  readonly store: StoreId
  readonly storage: Storage
  readonly log: Log
  readonly electionTimeoutMs: number
  readonly replicas: Replicas
  readonly overruled: Overruled
  /** Whether a range here is yet to take that one over, by its own log. */
  needs(right: RangeId): boolean
  /** Asks whether the replica here is needed no more; it is gone then. */
  quitIfDismissed(id: RangeId, patienceMs: number): Promise<boolean>
  /** The other stores of the service that this one is connected with. */
  reachable(): Iterable<StoreId>
}

/** Silence of the leader before which nobody goes on alone, in election timeouts. */
const SILENCE_ELECTION_TIMEOUTS = 4

/** Durable when resolved. @returns the replica as it begins anew @throws KvError */
export async function recoverAlone(host: RecoveriesHost, id: RangeId): Promise<Range> {
  const { store, storage, log, replicas, overruled } = host
  const range = openRange(host, id)
  const refusal = await refuse(host, range)
  // Somebody else may have begun the same meanwhile.
  const why = refusal ?? (openRange(host, id) === range ? asError(planOf(host, id)) : isBusy(id))
  if (why) throw why
  const lost = range.members.filter((member) => member.store !== store)
  log.warn('recovering a range from one replica: writes held only by the others are lost', {
    range: id,
    without: lost.map((member) => member.store),
  })
  const begun = await replicas.reopen(range, async () => {
    // Its last entries are known only now.
    const plan = planOf(host, id)
    return plan instanceof KvError ? storage.replica(id) : storage.renewReplica(id, plan)
  })
  for (const member of lost) overruled.tell(id, begun.self, member)
  return begun
}

const planOf = ({ store, storage }: RecoveriesHost, id: RangeId) =>
  planRecovery(store, storage.replica(id), storage.log.reader(id))

function openRange({ store, storage, replicas }: RecoveriesHost, id: RangeId): Range {
  if (replicas.isInTransition(id)) throw isBusy(id)
  const range = replicas.ranges.get(id)
  if (range) return range
  const found = replicas.damaged.get(id)
  const why = found && asError(planRecovery(store, found, storage.log.reader(id)))
  if (why) throw why
  throw new KvError('NotFound', `store ${store} has no replica of range ${id}`, {
    hint: 'find its replicas with `base-kv range list`',
  })
}

/** Only who has no leader may go on alone. */
async function refuse(host: RecoveriesHost, range: Range): Promise<KvError | null> {
  const { id, leader, isLeader } = range
  // What is known of a leader may be older than the silence that has begun: a sleeping range has not looked.
  const isLed = isLeader ? await isConfirmed(range) : leader !== null && [...host.reachable()].includes(leader)
  if (isLed) {
    return new KvError('BadRequest', `range ${id} has a leader: there is nothing to recover`, {
      hint: 'change its members with `base-kv range replicas`',
    })
  }
  // Not whether it knows one: a learner never stands for election, and believes in its leader for ever.
  if (range.leaderlessMs < SILENCE_ELECTION_TIMEOUTS * host.electionTimeoutMs) {
    range.wake()
    return new KvError('TryLater', `range ${id} may still elect a leader by itself`, { hint: 'retry shortly' })
  }
  return refuseMerging(host, range)
}

/** Of a range that is frozen for a merge the left one decides. */
async function refuseMerging(host: RecoveriesHost, { id, frozenFor }: Range): Promise<KvError | null> {
  if (frozenFor === null) return null
  if (host.needs(id)) {
    return new KvError('TryLater', `range ${id} may be part of its left neighbour ${frozenFor.left} already`, {
      hint: 'recover that one first',
    })
  }
  const isGone = await host.quitIfDismissed(id, host.electionTimeoutMs)
  return isGone ? new KvError('NotFound', `range ${id} was merged into its left neighbour long ago`) : null
}

/** Whether a majority takes the replica here for its leader. */
const isConfirmed = (range: Range): Promise<boolean> =>
  new Promise((resolve) => range.read('linearizable', (error) => resolve(error === null)))

const isBusy = (id: RangeId): KvError =>
  new KvError('TryLater', `the replica of range ${id} is busy`, { hint: 'retry the request' })

const asError = (plan: unknown): KvError | null => (plan instanceof KvError ? plan : null)
