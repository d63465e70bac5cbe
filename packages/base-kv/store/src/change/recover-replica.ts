/** The store's part in a recovery (range/src/change/recovery-plan.ts): reopens the replica under a new ID. */
import { KvError, type RangeId, shortRangeId } from '@base-kv/base'
import { type ReplicaDescriptor } from '@base-kv/landscape'
import { mergedAway, type Neighbour, ownSpans, planRecovery, type Range, revisionFloorAt } from '@base-kv/range'
import type { StoreContext } from '../store-context.ts'
import type { StoreParts } from '../store-parts.ts'

/** Time without leader contact before a recovery is allowed, in election timeouts. */
const SILENCE_ELECTION_TIMEOUTS = 4

/**
 * Durable when resolved.
 * @param elsewhere the intact replicas on the other stores
 * @returns the reopened replica
 * @throws KvError
 */
export async function recoverAlone(
  context: StoreContext,
  parts: StoreParts,
  id: RangeId,
  elsewhere: readonly ReplicaDescriptor[],
): Promise<Range> {
  const { id: store, storage, logger } = context
  const { replicas, fence } = parts
  const range = openRange(context, parts, id)
  const refusal = (await checkLeaderless(context, range)) ?? (await checkNotMerged(context, parts, range, elsewhere))
  // A concurrent recovery may have started during the await.
  const isSame = refusal === null && openRange(context, parts, id) === range
  const neighbours = newestReplicas(parts, elsewhere).filter((one) => one.id !== id)
  const why = refusal ?? (isSame ? asError(planOf(context, id, neighbours)) : isBusy(id))
  if (why) throw why
  const lost = range.members.filter((member) => member.store !== store)
  logger.warn('recovering a range from one replica: writes held only by the others are lost', {
    range: id,
    without: lost.map((member) => member.store),
  })
  const reopened = await replicas.reopen(range, async () => {
    // Plan again, now that the replica is closed and its log is final.
    const plan = planOf(context, id, neighbours)
    return plan instanceof KvError ? storage.replica(id) : storage.renewReplica(id, plan)
  })
  for (const member of lost) fence.notify(id, reopened.self, member)
  if (!reopened.members.some((member) => member.store === store)) throw mergedAway(id)
  return reopened
}

const planOf = ({ id: store, storage, deps }: StoreContext, id: RangeId, neighbours: readonly Neighbour[]) =>
  planRecovery(store, storage.replica(id), storage.log.reader(id), revisionFloorAt(deps.clock.wallMs()), neighbours)

/** The most recent replica of each range, here or elsewhere. */
function newestReplicas({ replicas }: StoreParts, elsewhere: readonly Neighbour[]): Neighbour[] {
  const local = [...replicas.ranges.values(), ...replicas.reopening].flatMap(({ id, ver, boundary }) =>
    boundary ? { id, ver, boundary } : [],
  )
  const newest = new Map<RangeId, Neighbour>()
  for (const one of [...local, ...elsewhere])
    if (one.ver.high > (newest.get(one.id)?.ver.high ?? -1)) newest.set(one.id, one)
  return [...newest.values()]
}

function openRange({ id: store, storage, options }: StoreContext, { replicas }: StoreParts, id: RangeId): Range {
  if (replicas.isInTransition(id)) throw isBusy(id)
  const range = replicas.ranges.get(id)
  if (range) return range
  const found = replicas.corrupt.get(id)
  const why = found && asError(planRecovery(store, found, storage.log.reader(id)))
  if (why) throw why
  throw new KvError('NotFound', `node ${options.node} has no replica of range ${shortRangeId(id)}`, {
    hint: 'find its replicas with `base-kv range list`',
  })
}

/** Returns an error unless the range has been without a leader for long enough. */
async function checkLeaderless(context: StoreContext, range: Range): Promise<KvError | null> {
  const { id, leader, isLeader } = range
  // Use the time since leader contact: a learner never campaigns, so it never forgets its leader.
  const isSilent = range.driver.leaderlessMs >= SILENCE_ELECTION_TIMEOUTS * context.electionTimeoutMs
  if (isSilent) return null
  // A hibernating replica runs no timers, so it would never notice that its leader is gone.
  range.driver.wake()
  const hasLeader = isLeader ? await isConfirmed(range) : leader !== null && context.reachable().includes(leader)
  if (!hasLeader)
    return new KvError('TryLater', `range ${shortRangeId(id)} may still elect a leader by itself`, {
      hint: 'retry shortly',
    })
  return new KvError('BadRequest', `range ${shortRangeId(id)} has a leader: there is nothing to recover`, {
    hint: 'change its members with `base-kv range replicas --range ID --voters LIST`',
  })
}

/** If the range is frozen for a merge, the left range decides its outcome. */
async function checkNotMerged(
  context: StoreContext,
  parts: StoreParts,
  range: Range,
  elsewhere: readonly ReplicaDescriptor[],
): Promise<KvError | null> {
  const { id, driver } = range
  const { frozenFor } = driver.merge
  if (!frozenFor) return null
  if (mayAbsorb(parts, id, frozenFor, elsewhere)) {
    return new KvError(
      'TryLater',
      `range ${shortRangeId(id)} may be part of its left neighbour ${shortRangeId(frozenFor.left)} already`,
      {
        hint: 'recover that one first',
      },
    )
  }
  return (await parts.gc.quitIfRemoved(id, context.electionTimeoutMs)) ? mergedAway(id) : null
}

/** Whether some replica of the left range may yet apply the merge, from its leader or by its own recovery. */
function mayAbsorb(
  parts: StoreParts,
  right: RangeId,
  { left, task }: { readonly left: RangeId; readonly task: number },
  elsewhere: readonly ReplicaDescriptor[],
): boolean {
  const { replicas } = parts
  if (replicas.isInTransition(left)) return true
  const local = replicas.ranges.get(left)
  if (local?.boundary && local.leader !== null) return replicas.isAwaitedByMerge(right)
  const all = elsewhere.filter(({ id }) => id === left)
  const mayBeUndecided = ({ state, applied, lastIndex }: ReplicaDescriptor): boolean =>
    state === 'PreparedMerging' || applied < Math.min(task, lastIndex)
  const leader = all.find(({ role }) => role === 'Leader')
  if (leader) return leader.applied < leader.lastIndex && mayBeUndecided(leader)
  // A range of which nothing is left to recover never applies the rest of its log.
  const newest = newestReplicas(parts, elsewhere)
  const isSuperseded = newest.some((one) => one.id === left && ownSpans(one, newest).length === 0)
  return !isSuperseded && [...all, ...(local?.boundary ? [local.describe()] : [])].some(mayBeUndecided)
}

/** Whether a quorum confirms the local replica as leader. */
const isConfirmed = (range: Range): Promise<boolean> =>
  new Promise((resolve) => range.read('linearizable', (error) => resolve(error === null)))

const isBusy = (id: RangeId): KvError =>
  new KvError('TryLater', `the replica of range ${shortRangeId(id)} is busy`, { hint: 'retry the request' })

const asError = (plan: unknown): KvError | null => (plan instanceof KvError ? plan : null)
