/** The store's part in a recovery (range/src/change/recovery-plan.ts): reopens the replica under a new ID. */
import { KvError, type RangeId } from '@base-kv/base/internal'
import { FIRST_LEVEL } from '@base-kv/landscape/internal'
import { planRecovery, type Range, revisionFloorAt } from '@base-kv/range/internal'
import type { StoreContext } from '../store-context.ts'
import type { StoreParts } from '../store-parts.ts'

/** Time without leader contact before a recovery is allowed, in election timeouts. */
const SILENCE_ELECTION_TIMEOUTS = 4

/** Durable when resolved. @returns the reopened replica @throws KvError */
export async function recoverAlone(context: StoreContext, parts: StoreParts, id: RangeId): Promise<Range> {
  const { id: store, storage, logger } = context
  const { replicas, fence } = parts
  const range = openRange(context, parts, id)
  const refusal = await checkLeaderless(context, parts, range)
  // A concurrent recovery may have started during the await.
  const why = refusal ?? (openRange(context, parts, id) === range ? asError(planOf(context, id)) : isBusy(id))
  if (why) throw why
  const lost = range.members.filter((member) => member.store !== store)
  logger.warn('recovering a range from one replica: writes held only by the others are lost', {
    range: id,
    without: lost.map((member) => member.store),
  })
  const reopened = await replicas.reopen(range, async () => {
    // Plan again, now that the replica is closed and its log is final.
    const plan = planOf(context, id)
    return plan instanceof KvError ? storage.replica(id) : storage.renewReplica(id, plan)
  })
  for (const member of lost) fence.notify(id, reopened.self, member)
  return reopened
}

const planOf = ({ id: store, storage, deps, ranges }: StoreContext, id: RangeId) =>
  planRecovery(
    store,
    storage.replica(id),
    storage.log.reader(id),
    storage.level > FIRST_LEVEL ? revisionFloorAt(deps.clock.wallMs()) : 0,
    [...ranges.values()].flatMap(({ id: other, ver, boundary }) => (boundary ? { id: other, ver, boundary } : [])),
  )

function openRange({ id: store, storage }: StoreContext, { replicas }: StoreParts, id: RangeId): Range {
  if (replicas.isInTransition(id)) throw isBusy(id)
  const range = replicas.ranges.get(id)
  if (range) return range
  const found = replicas.corrupt.get(id)
  const why = found && asError(planRecovery(store, found, storage.log.reader(id)))
  if (why) throw why
  throw new KvError('NotFound', `store ${store} has no replica of range ${id}`, {
    hint: 'find its replicas with `base-kv range list`',
  })
}

/** Returns an error unless the range has been without a leader for long enough. */
async function checkLeaderless(context: StoreContext, parts: StoreParts, range: Range): Promise<KvError | null> {
  const { id, leader, isLeader } = range
  // The known leader may be stale, since a hibernating replica runs no timers.
  const hasLeader = isLeader ? await isConfirmed(range) : leader !== null && [...context.reachable()].includes(leader)
  if (hasLeader) {
    return new KvError('BadRequest', `range ${id} has a leader: there is nothing to recover`, {
      hint: 'change its members with `base-kv range replicas`',
    })
  }
  // Use the time since leader contact: a learner never campaigns, so it never forgets its leader.
  if (range.driver.leaderlessMs < SILENCE_ELECTION_TIMEOUTS * context.electionTimeoutMs) {
    range.driver.wake()
    return new KvError('TryLater', `range ${id} may still elect a leader by itself`, { hint: 'retry shortly' })
  }
  return checkNotMerged(context, parts, range)
}

/** If the range is frozen for a merge, the left range decides its outcome. */
async function checkNotMerged(context: StoreContext, parts: StoreParts, range: Range): Promise<KvError | null> {
  const { id, driver } = range
  const { frozenFor } = driver.merge
  if (frozenFor && parts.replicas.isAwaitedByMerge(id)) {
    return new KvError('TryLater', `range ${id} may be part of its left neighbour ${frozenFor.left} already`, {
      hint: 'recover that one first',
    })
  }
  const isGone =
    (frozenFor !== null && (await parts.gc.quitIfRemoved(id, context.electionTimeoutMs))) ||
    (await parts.gc.discardAbsorbed(range))
  return isGone ? new KvError('NotFound', `range ${id} was merged into its left neighbour long ago`) : null
}

/** Whether a quorum confirms the local replica as leader. */
const isConfirmed = (range: Range): Promise<boolean> =>
  new Promise((resolve) => range.read('linearizable', (error) => resolve(error === null)))

const isBusy = (id: RangeId): KvError =>
  new KvError('TryLater', `the replica of range ${id} is busy`, { hint: 'retry the request' })

const asError = (plan: unknown): KvError | null => (plan instanceof KvError ? plan : null)
