/**
 * The steps of a membership change. New members join as learners and become voters once they have caught up, so commits
 * never wait for an empty replica.
 *
 * The task runs on the leader and fails with TryLater if leadership moves. Each step is a committed configuration, so
 * an interrupted change leaves a working group. A leader that the target leaves out leads until that is committed.
 */
import { KvError, rangeReadTimeMaxMs, type StoreId } from '@base-kv/base'
import { storeLabel } from '@base-kv/landscape'
import type { ChangeResult, Member, RaftStatus } from '@base-kv/raft'
import type { SendProgress } from '../snapshot/snapshots-out.ts'

export interface ReplicaTarget {
  readonly voters: readonly StoreId[]
  readonly learners: readonly StoreId[]
}

/** What the task needs of the range. */
export interface ReplicaChangeHost {
  /** The size of the range, which sets how long the change may make no progress. */
  readonly dataBytes: number
  /** The progress of the range's snapshots, whichever replica sends them. */
  sendProgress(): SendProgress
  status(): RaftStatus
  changeMembers(target: ReplicaTarget): ChangeResult
  /** Whether the member's store has reported that the replica is permanently lost. */
  isGone(member: Member): boolean
  /** Whether the member lags in time or bytes. */
  lags(store: StoreId): boolean
  /** Why the change must end before it promotes its new voters, or null. */
  cancellation(): KvError | null
  /** The name of the store's node, for error messages. */
  nodeOf(store: StoreId): string | null
  /** Resolves after the range's next Ready cycle or tick. */
  nextTurn(): Promise<void>
  nowMs(): number
}

/** The change failed because of a new member, so it may succeed with another store. */
export class NewReplicaFailed extends KvError {
  constructor(message: string, hint: string) {
    super('TryLater', message, { hint })
  }
}

/** A learner is promoted when it lags by at most this many entries, and neither in time nor in bytes. */
const PROMOTE_LAG_MAX = 1_000
/**
 * Timeout for an unresponsive new member, which blocks all other changes meanwhile. A member keeps responding during a
 * slow snapshot, and a restart takes less time than this.
 */
const SILENT_MAX_MS = 15_000
/** Beyond this many snapshots for each voter, the copies keep starting again, and no longer count as progress. */
const SNAPSHOTS_PER_VOTER_MAX = 3

export function checkReplicaTarget(target: ReplicaTarget): KvError | null {
  const all = [...target.voters, ...target.learners]
  if (target.voters.length === 0)
    return new KvError('BadRequest', 'a range needs at least one voter', {
      hint: "removing every replica would leave the range's keys unavailable",
    })
  if (new Set(all).size !== all.length) {
    return new KvError('BadRequest', 'a store is listed twice', {
      hint: 'list each store once, as a voter or as a learner',
    })
  }
  return null
}

/**
 * Resolves when the target is the committed configuration.
 * @throws KvError, NewReplicaFailed
 */
export async function changeReplicas(host: ReplicaChangeHost, target: ReplicaTarget): Promise<void> {
  const bad = checkReplicaTarget(target)
  if (bad) throw bad
  const timeoutMs = rangeReadTimeMaxMs(host.dataBytes)
  const isOverdue = progressDeadline(host, timeoutMs, SNAPSHOTS_PER_VOTER_MAX * target.voters.length)
  const timedOut = `timed out after ${Math.round(timeoutMs / 60_000)} minutes`
  const label = ({ store }: Member): string => storeLabel(store, host.nodeOf(store))
  const wait = async (done: (status: RaftStatus) => boolean, what: string): Promise<void> => {
    for (;;) {
      const status = host.status()
      if (status.role !== 'leader') throw leaderMoved()
      if (done(status)) return
      if (isOverdue()) {
        throw new KvError('TryLater', `${timedOut} waiting until ${what}`, {
          hint: 'find the lagging node with `base-kv range list`',
        })
      }
      await host.nextTurn()
    }
  }
  const waitForData = (stores: readonly StoreId[], what: string): Promise<void> => {
    const beganMs = host.nowMs()
    return wait((status) => {
      const cancellation = stores.length > 0 && host.cancellation()
      if (cancellation) throw cancellation
      for (const { member, silentMs } of status.progress) {
        if (!stores.includes(member.store)) continue
        if (host.isGone(member)) {
          throw new NewReplicaFailed(
            `${label(member)} cannot hold a replica of this range`,
            'check its log; repair the disk, wipe its data directory and add the node again',
          )
        }
        // Count silence only from the start of the wait: hibernating and new members had no reason to respond earlier.
        if (Math.min(silentMs, host.nowMs() - beganMs) > SILENT_MAX_MS) {
          throw new NewReplicaFailed(`${label(member)} is unreachable`, 'is the node running?')
        }
      }
      return stores.every((store) => hasCaughtUp(status, store) && !host.lags(store))
    }, what)
  }
  const change = async (next: ReplicaTarget, what: string): Promise<void> => {
    for (;;) {
      const result = host.changeMembers(next)
      if (result.ok) {
        const isDone = (status: RaftStatus): boolean =>
          status.configIndex >= result.index && settled(status) && sameTarget(status, next)
        // A leader that has removed itself is a follower by now, or closed.
        return wait(isDone, what).catch((thrown: unknown) => {
          if (!isDone(host.status())) throw thrown
        })
      }
      if (result.reason === 'notLeader') throw leaderMoved()
      if (result.reason === 'badConfig' || result.reason === 'newVoter') {
        throw new KvError('BadRequest', 'the replica configuration was rejected')
      }
      if (result.reason === 'changeUnderWay') {
        throw new KvError('TryLater', 'another change to this range is in progress', { hint: 'wait for it to finish' })
      }
      if (isOverdue()) throw new KvError('TryLater', `${timedOut} waiting until ${what}`)
      await host.nextTurn()
    }
  }

  // The previous leader's change may still be removing members, and Raft refuses another until it is committed.
  const isStable = (status: RaftStatus): boolean => !isJoint(status) && settled(status)
  if (!isStable(host.status())) await wait(isStable, 'the previous change is complete')
  const before = host.status()
  const present = storesOf([...before.config.voters, ...before.config.learners])
  const newStores = target.voters.filter((store) => !present.includes(store))
  if (newStores.length > 0) {
    const now = { voters: storesOf(before.config.voters), learners: storesOf(before.config.learners) }
    await change({ ...now, learners: [...now.learners, ...newStores] }, 'new replicas join as learners')
    try {
      await waitForData(newStores, 'new replicas fetch the data')
    } catch (thrown) {
      // Remove the new learners again. Under load the Raft core rarely accepts a change at the first attempt.
      while (host.status().role === 'leader' && !host.changeMembers(now).ok) await host.nextTurn()
      throw thrown
    }
  }
  const promoted = target.voters.filter((store) => !storesOf(before.config.voters).includes(store))
  await waitForData(promoted, 'learners fetch the data')
  if (!sameTarget(host.status(), target)) await change(target, 'the new configuration is committed')
}

/** @returns a function that tells whether the change has made no progress for `timeoutMs` */
function progressDeadline(host: ReplicaChangeHost, timeoutMs: number, snapshotsMax: number): () => boolean {
  const begunMax = host.sendProgress().begun + snapshotsMax
  let progressMs = host.nowMs()
  return () => {
    const progress = host.sendProgress()
    if (progress.begun <= begunMax) progressMs = Math.max(progressMs, progress.atMs)
    return host.nowMs() > progressMs + timeoutMs
  }
}

const hasCaughtUp = (status: RaftStatus, store: StoreId): boolean =>
  status.progress.some(
    (peer) =>
      peer.member.store === store && peer.state === 'replicate' && status.lastIndex - peer.match <= PROMOTE_LAG_MAX,
  )

const storesOf = (members: readonly { readonly store: StoreId }[]): StoreId[] => members.map(({ store }) => store)

const leaderMoved = () => new KvError('TryLater', 'leadership moved during the change', { hint: 'repeat the command' })

const isJoint = (status: RaftStatus): boolean => status.config.nextVoters.length > 0
const settled = (status: RaftStatus): boolean => status.commit >= status.configIndex

function sameTarget(status: RaftStatus, target: ReplicaTarget): boolean {
  const same = (a: readonly { readonly store: StoreId }[], b: readonly StoreId[]) =>
    a.length === b.length && a.every((member) => b.includes(member.store))
  return !isJoint(status) && same(status.config.voters, target.voters) && same(status.config.learners, target.learners)
}
