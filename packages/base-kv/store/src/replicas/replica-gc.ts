/**
 * Garbage-collects replicas that were removed from their range. The leader notifies a removed member, but one that was
 * unreachable misses the notice and gets no further messages. So a replica that is corrupt or has long had no leader
 * asks its peers whether it is still a member.
 *
 * Destroying a member would lose its vote and acknowledged entries, so replica GC accepts only these proofs:
 *
 * - a notice from the range's leader, sent after a quorum has confirmed its leadership;
 * - for a range that was merged away and has no leader, a notice from the confirmed leader that now owns its start key;
 * - if the query has no start key, as that of an empty replica, a notice from any store that has applied the merge.
 *
 * `Membership.confirmRemoved` in the range package explains why the leader's notice is safe. A removed replica is still kept while
 * another range may need its keys (kept-keys.ts).
 */
import { type Boundary, contains, type RangeId, type ReplicaId, replicaId, sleep, type StoreId } from '@base-kv/base'
import type { Member } from '@base-kv/raft'
import type { Range } from '@base-kv/range'
import type { FoundRange } from '@base-kv/storage'
import type { StoreContext } from '../store-context.ts'
import type { PeerMessage } from '../transport/peer-messages.ts'
import type { RecoveryFence } from '../change/recovery-fence.ts'
import { decodeOwner, encodeOwner } from './key-owner.ts'
import type { ReplicaRegistry } from './replica-registry.ts'

/** Time without a leader before a replica asks, and between its queries, in election timeouts. */
const ASK_ELECTION_TIMEOUTS = 10
/** Maximum queries per scan. When thousands of ranges lose their leader at once, their elections take priority. */
const QUERIES_PER_SCAN_MAX = 64
const QUIT_RETRY_MS = 100
/** How long an empty replica must have had no leader before a recovery may delete it, in election timeouts. */
const ABANDONED_ELECTION_TIMEOUTS = 4

export class ReplicaGc {
  readonly #context: StoreContext
  readonly #replicas: ReplicaRegistry
  readonly #fence: RecoveryFence
  #askedMs = new Map<RangeId, number>()
  /** Replicas that are known to be removed, but are kept for their keys. */
  readonly #removed = new Set<Range>()
  /** When `tick` next scans for replicas to ask about. */
  nextScanMs = Number.NEGATIVE_INFINITY

  constructor(context: StoreContext, replicas: ReplicaRegistry, fence: RecoveryFence) {
    this.#context = context
    this.#replicas = replicas
    this.#fence = fence
  }

  tick(nowMs: number): void {
    if (nowMs < this.nextScanMs) return
    const { id: store, electionTimeoutMs, hibernation } = this.#context
    this.nextScanMs = nowMs + electionTimeoutMs
    for (const range of this.#removed) this.#destroyOrKeep(range)
    const intervalMs = ASK_ELECTION_TIMEOUTS * electionTimeoutMs
    const due: { readonly range: RangeId; readonly askedMs: number; readonly ask: () => void }[] = []
    // Rebuilt on each scan, which drops replicas that have found a leader or were destroyed.
    const previous = this.#askedMs
    this.#askedMs = new Map()
    const consider = (range: RangeId, from: Member, boundary: Boundary | null, members: () => readonly Member[]) => {
      const askedMs = previous.get(range) ?? Number.MIN_SAFE_INTEGER
      this.#askedMs.set(range, askedMs)
      if (nowMs - askedMs >= intervalMs)
        due.push({ range, askedMs, ask: () => this.#ask(range, from, boundary, members()) })
    }
    // A hibernating replica needs no query: it has a leader, and is woken if the leader's node is lost.
    for (const range of hibernation.awake) {
      if (range.driver.leaderlessMs >= intervalMs) consider(range.id, range.self, range.boundary, () => range.members)
    }
    for (const found of this.#replicas.corrupt.values()) {
      const self = { store, replica: found.replica }
      consider(found.range, self, found.data?.boundary ?? null, () => this.#knownMembers(found))
    }
    // The longest wait goes first, so that replicas that stay leaderless cannot starve the others.
    if (due.length > QUERIES_PER_SCAN_MAX) due.sort((one, other) => one.askedMs - other.askedMs)
    for (const { range, ask } of due.slice(0, QUERIES_PER_SCAN_MAX)) {
      this.#askedMs.set(range, nowMs)
      ask()
    }
  }

  /**
   * Asks the group now whether the local replica was removed.
   * @returns whether it was destroyed within `timeoutMs`
   */
  async quitIfRemoved(id: RangeId, timeoutMs: number): Promise<boolean> {
    const { clock, timers } = this.#context.deps
    const { ranges, corrupt } = this.#replicas
    const untilMs = clock.monotonicMs() + timeoutMs
    while (ranges.has(id) || corrupt.has(id) || this.#replicas.isInTransition(id)) {
      const range = ranges.get(id)
      // A replica that knows a leader counts as a member, because leaders send only to members.
      if (range && range.leader !== null && !this.#removed.has(range)) return false
      if (clock.monotonicMs() >= untilMs || this.#context.closed) return false
      this.#askNow(range, corrupt.get(id))
      await sleep(timers, QUIT_RETRY_MS)
    }
    return true
  }

  /** Deletes an empty or corrupt replica after a recovery found that its range is gone. Never deletes usable data. */
  discardAbandoned(id: RangeId): boolean {
    const range = this.#replicas.ranges.get(id)
    if (!range) return this.#replicas.abandon(id)
    const isSilent = range.driver.leaderlessMs >= ABANDONED_ELECTION_TIMEOUTS * this.#context.electionTimeoutMs
    if (range.boundary !== null || !isSilent) return false
    this.#replicas.destroy(range)
    return true
  }

  #destroyAbsorbed(id: RangeId, replica: ReplicaId): void {
    if (!this.#replicas.isAwaitedByMerge(id)) this.#destroyRemoved(id, replica)
  }

  #destroyRemoved(id: RangeId, replica: ReplicaId): void {
    const range = this.#replicas.ranges.get(id)
    if (range?.self.replica === replica) this.#destroyOrKeep(range)
    else this.#replicas.destroyCorrupt(id, replica)
  }

  #destroyOrKeep(range: Range): void {
    this.#replicas.destroy(range)
    if (this.#replicas.ranges.get(range.id) !== range) {
      this.#removed.delete(range)
      return
    }
    this.#removed.add(range)
    // An idle store would not tick.
    if (range.driver.isHibernating) range.driver.wake()
  }

  #askNow(range: Range | undefined, corrupt: FoundRange | undefined): void {
    const { id: store } = this.#context
    if (range) this.#ask(range.id, range.self, range.boundary, range.members)
    if (!corrupt) return
    const self = { store, replica: corrupt.replica }
    this.#ask(corrupt.range, self, corrupt.data?.boundary ?? null, this.#knownMembers(corrupt))
  }

  /** Notifies `member` of its removal, if this replica leads and a quorum confirms that. */
  notifyRemoved(range: Range, member: Member): void {
    range.driver.confirmRemoved(member, () => {
      const notice = { range: range.id, fromReplica: range.self.replica, toReplica: member.replica }
      this.#context.send(member.store, 'removalNotice', notice)
    })
  }

  onRemoved({ range, toReplica }: PeerMessage<'removalNotice'>): void {
    this.#destroyRemoved(range, toReplica)
  }

  onAbsorbed({ range: id, toReplica, owner: body }: PeerMessage<'absorbedNotice'>): void {
    const owner = decodeOwner(body)
    const released = owner && this.#replicas.kept.receive(id, owner)
    if (!released) this.#destroyAbsorbed(id, toReplica)
    else if (this.#removed.has(released)) this.#destroyOrKeep(released)
  }

  onQuery(store: StoreId, { range: id, fromReplica, toReplica, startKey }: PeerMessage<'removalQuery'>): void {
    const from = { store, replica: fromReplica }
    const range = this.#context.ranges.get(id)
    // A leader never sends this query. If the recorded leader did, it no longer leads, so end hibernation.
    if (range?.leader === store) range.driver.wake()
    if (range) this.notifyRemoved(range, from)
    else if (startKey.length > 0) this.#notifyIfMerged(id, from, startKey)
    else if (this.#context.storage.log.wasAbsorbed(id)) {
      const notice = { range: id, fromReplica: toReplica, toReplica: fromReplica, owner: new Uint8Array(0) }
      this.#context.send(store, 'absorbedNotice', notice)
    }
  }

  /**
   * A range keeps its start key for life: a split leaves it with the left half, and a merge only extends the end. If a
   * linearizable read after the query shows that another range owns that key, the queried range was merged away.
   */
  #notifyIfMerged(id: RangeId, member: Member, start: Uint8Array): void {
    const owner = this.#replicas.index.find(start)
    if (!owner?.isLeader || owner.id === id) return
    owner.read('linearizable', (error) => {
      if (error || !owner.boundary || !contains(owner.boundary, start)) return
      if (member.store === this.#context.id) return this.#destroyAbsorbed(id, member.replica)
      const isVoter = owner.driver.mayBeVoter(member.store)
      const body = encodeOwner({ id: owner.id, isVoter, end: owner.boundary.end })
      const notice = { range: id, fromReplica: owner.self.replica, toReplica: member.replica, owner: body }
      this.#context.send(member.store, 'absorbedNotice', notice)
    })
  }

  #ask(range: RangeId, from: Member, boundary: Boundary | null, members: readonly Member[]): void {
    // Ask every reachable store: the known members may all have been replaced, and an empty replica knows none.
    const asked = new Map<StoreId, Member>()
    for (const store of this.#context.reachable()) asked.set(store, { store, replica: replicaId(0) })
    for (const to of members) asked.set(to.store, to)
    asked.delete(from.store)
    const start = boundary?.start ?? new Uint8Array(0)
    for (const { store, replica: toReplica } of asked.values())
      this.#context.send(store, 'removalQuery', { range, fromReplica: from.replica, toReplica, startKey: start })
    // This store may itself lead the range that now owns the key.
    if (start.length > 0) this.#notifyIfMerged(range, from, start)
  }

  #knownMembers({ range, snapshot }: FoundRange): readonly Member[] {
    return withFencer(snapshot.config.voters, this.#fence.fencedBy(range))
  }
}

const withFencer = (members: readonly Member[], fencer: StoreId | undefined): readonly Member[] =>
  fencer === undefined || members.some(({ store }) => store === fencer)
    ? members
    : [...members, { store: fencer, replica: replicaId(0) }]
