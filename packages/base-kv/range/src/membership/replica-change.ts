/**
 * Changing who holds a range, from the leader's side: newcomers come in as learners, are waited for until they have
 * (nearly) the whole log, and only then become voters, so that the range never waits for an empty disk to commit.
 *
 * The task lives on the leader; when leadership moves it ends with TryLater and the caller asks the new leader. Every step
 * is a committed configuration, so an interrupted change leaves a working group behind.
 */
import { KvError, type StoreId } from '@base-kv/base'
import type { ChangeResult, Member, RaftStatus } from '@base-kv/raft'

export interface ReplicaTarget {
  readonly voters: readonly StoreId[]
  readonly learners: readonly StoreId[]
}

/** What the task needs of the range. */
export interface ReplicaChangeHost {
  status(): RaftStatus
  changeMembers(target: ReplicaTarget): ChangeResult
  transferLeader(target: StoreId): void
  /** Its store has answered that this replica is not there and never will be. */
  isGone(member: Member): boolean
  /** Resolves at the range's next turn or tick. */
  nextTurn(): Promise<void>
  nowMs(): number
}

/** A change that a new member did not let come about: with another store it may. */
export class NewcomerFailed extends KvError {
  constructor(message: string, hint: string) {
    super('TryLater', message, { hint })
  }
}

/** A newcomer this close behind is promoted. */
const PROMOTE_BEHIND_MAX = 1_000
const PATIENCE_MS = 10 * 60_000
/**
 * A newcomer that says nothing for so long is given up: meanwhile nobody else can change the range. One that fetches the data
 * answers all the time, however slow it is, and a node that starts again is back before.
 */
const SILENT_MAX_MS = 15_000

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

/** Resolves when the target is the committed configuration. @throws KvError, NewcomerFailed */
export async function changeReplicas(host: ReplicaChangeHost, target: ReplicaTarget): Promise<void> {
  const bad = checkReplicaTarget(target)
  if (bad) throw bad
  const deadlineMs = host.nowMs() + PATIENCE_MS
  const wait = async (done: (status: RaftStatus) => boolean, what: string): Promise<void> => {
    for (;;) {
      const status = host.status()
      if (status.role !== 'leader') throw leaderMoved()
      if (done(status)) return
      if (host.nowMs() > deadlineMs) {
        throw new KvError('TryLater', `timed out after 10 minutes waiting until ${what}`, {
          hint: 'find the lagging store with `base-kv range list`',
        })
      }
      await host.nextTurn()
    }
  }
  const waitForData = (stores: readonly StoreId[], what: string): Promise<void> => {
    const beganMs = host.nowMs()
    return wait((status) => {
      for (const { member, silentMs } of status.progress) {
        if (!stores.includes(member.store)) continue
        if (host.isGone(member)) {
          throw new NewcomerFailed(
            `store ${member.store} cannot hold a replica of this range`,
            'check its log; repair the disk, wipe its data directory and use the new store ID',
          )
        }
        // Who slept said nothing, and who is new was not told before: it counts from when it is waited for.
        if (Math.min(silentMs, host.nowMs() - beganMs) > SILENT_MAX_MS) {
          throw new NewcomerFailed(`store ${member.store} is unreachable`, 'is its node running?')
        }
      }
      return stores.every((store) => hasCaughtUp(status, store))
    }, what)
  }
  const change = async (next: ReplicaTarget, what: string): Promise<void> => {
    for (;;) {
      const result = host.changeMembers(next)
      if (result.ok) {
        await wait((status) => !isJoint(status) && status.configIndex >= result.index && settled(status), what)
        return
      }
      if (result.reason === 'notLeader') throw leaderMoved()
      if (result.reason === 'badConfig' || result.reason === 'newVoter') {
        throw new KvError('BadRequest', 'the replica configuration was rejected')
      }
      if (result.reason === 'changeUnderWay') {
        throw new KvError('TryLater', 'another change to this range is in progress', { hint: 'wait for it to finish' })
      }
      if (host.nowMs() > deadlineMs) throw new KvError('TryLater', `timed out after 10 minutes waiting until ${what}`)
      await host.nextTurn()
    }
  }

  const before = host.status()
  const present = storesOf([...before.config.voters, ...before.config.learners])
  const newcomers = target.voters.filter((store) => !present.includes(store))
  if (newcomers.length > 0) {
    const now = { voters: storesOf(before.config.voters), learners: storesOf(before.config.learners) }
    await change({ ...now, learners: [...now.learners, ...newcomers] }, 'new replicas join as learners')
    try {
      await waitForData(newcomers, 'new replicas fetch the data')
    } catch (thrown) {
      // What did not come about leaves nothing behind, as long as this is still the leader. Under load the core is seldom
      // ready for a change at the first moment.
      while (host.status().role === 'leader' && !host.changeMembers(now).ok) await host.nextTurn()
      throw thrown
    }
  }
  const promoted = target.voters.filter((store) => !storesOf(before.config.voters).includes(store))
  await waitForData(promoted, 'learners fetch the data')
  const { store: self } = host.status().self
  if (!target.voters.includes(self)) {
    // It goes last: whoever leads next has everybody else in place already, and one voter is enough to hand over to.
    const withSelf = {
      voters: [...target.voters, self],
      learners: target.learners.filter((store) => store !== self),
    }
    if (!sameTarget(host.status(), withSelf))
      await change(withSelf, "the other replicas are ready for the leader's removal")
    handOver(host, target)
  }
  if (!sameTarget(host.status(), target)) await change(target, 'the new configuration is committed')
}

/** A leader that is to leave hands over first, to the best of those that stay. @throws KvError always */
function handOver(host: ReplicaChangeHost, target: ReplicaTarget): never {
  const { progress } = host.status()
  const heirs = progress
    .filter((peer) => peer.voter && target.voters.includes(peer.member.store))
    .sort((a, b) => b.match - a.match || a.silentMs - b.silentMs)
  const [heir] = heirs
  if (!heir) throw leaderMoved()
  host.transferLeader(heir.member.store)
  throw new KvError('TryLater', 'the leader is transferring leadership before its removal', {
    hint: 'repeat the command; the new leader will execute it',
  })
}

const hasCaughtUp = (status: RaftStatus, store: StoreId): boolean =>
  status.progress.some(
    (peer) =>
      peer.member.store === store && peer.state === 'replicate' && status.lastIndex - peer.match <= PROMOTE_BEHIND_MAX,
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
