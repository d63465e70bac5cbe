/**
 * The replicas of a store come and go: found at the start, created by the first message that names this store, or by the
 * store itself; destroyed once they are certainly no members any more; taken out when they are damaged.
 */
import {
  assert,
  covers,
  killPoint,
  KvError,
  logIndex,
  type RangeId,
  type ReplicaId,
  replicaId,
  term,
} from '@base-kv/base'
import { type Config, emptyConfig, type Message, MessageType } from '@base-kv/raft'
import {
  encodeState,
  firstState,
  type Install,
  oddOneOut,
  Range,
  type RangeDeps,
  type ReplicatedState,
} from '@base-kv/range'
import { emptySnapshot, type FoundRange, type Installation, type Pair } from '@base-kv/storage'
import { contradiction, gone } from './corrupt-replica.ts'
import { EpochMembership } from './epoch-membership.ts'
import { RangeIndex } from './range-index.ts'
import type { StoreContext } from '../store-context.ts'

/** What a new replica begins with. */
type NewReplica = Omit<FoundRange, 'range' | 'state' | 'reason' | 'lastIndex'>

export class ReplicaRegistry {
  readonly #context: StoreContext
  readonly #createHost: () => RangeDeps
  readonly index = new RangeIndex(() => this.#context.ranges.values())
  readonly epoch = new EpochMembership()
  // Replicas that take no part any more, as they were found.
  readonly #damaged = new Map<RangeId, FoundRange>()
  // Being created or destroyed: their messages are dropped meanwhile.
  readonly #inTransition = new Set<RangeId>()
  // What still uses the storage: it is closed behind them.
  readonly #background = new Set<Promise<void>>()

  constructor(context: StoreContext, createHost: () => RangeDeps) {
    this.#context = context
    this.#createHost = createHost
  }

  get ranges(): ReadonlyMap<RangeId, Range> {
    return this.#context.ranges
  }

  get damaged(): ReadonlyMap<RangeId, FoundRange> {
    return this.#damaged
  }

  /** Whether a lagging local merger has yet to absorb `right`. That replica must stay although its group has ended. */
  isAwaitedByMerge(right: RangeId): boolean {
    const merge = this.ranges.get(right)?.driver.merge.frozenFor
    const left = merge && this.ranges.get(merge.left)
    return left ? !left.driver.merge.hasDecided(merge.task) : false
  }

  isInTransition(id: RangeId): boolean {
    return this.#inTransition.has(id)
  }

  /** What the storage found; once, before anything else. */
  openFound(): void {
    const { storage } = this.#context
    for (const id of storage.log.destroyed) this.epoch.holdConfirmed(id)
    for (const found of storage.found) {
      this.epoch.hold(found.range)
      this.#openOne(found)
    }
  }

  open(found: FoundRange): Range {
    const range = new Range(found, this.#context.options.range, this.#createHost())
    this.#context.ranges.set(found.range, range)
    this.#context.scheduler.schedule(range)
    return range
  }

  /** The first replica of a new cluster. */
  createFirst(id: RangeId, config: Config): Promise<void> {
    this.epoch.hold(id)
    return this.#alone(id, () =>
      this.#create(id, {
        replica: FIRST_REPLICA,
        hardState: { term: term(1), vote: null, commit: logIndex(1) },
        snapshot: { index: logIndex(1), term: term(1), config },
        data: firstRecord(config),
      }),
    )
  }

  /** The only replica of a new range. A crash before it is complete leaves an empty replica. @throws KvError */
  async createFilled(
    id: RangeId,
    { local, ...installation }: Pick<Installation, 'snapshot' | 'record'> & { readonly local: readonly Pair[] },
  ): Promise<Range> {
    const { storage } = this.#context
    if (!this.#context.closed) {
      this.epoch.holdConfirmed(id)
      await this.#alone(id, async () => {
        const hardState = { term: installation.snapshot.term, vote: null, commit: logIndex(0) }
        await storage.createReplica(id, { replica: FIRST_REPLICA, hardState, snapshot: emptySnapshot, data: null })
        const load = await storage.data.beginLoad(id)
        await load.add('local', local)
        await storage.install(id, { ...installation, load })
        if (this.#context.closed) return
        this.open(storage.replica(id))
        this.index.changed()
        this.#context.descriptorChanged()
      })
    }
    const range = this.ranges.get(id)
    if (!range) throw new KvError('TryLater', 'this node is stopping')
    return range
  }

  /**
   * A group names this store as a member: it gets an empty replica, which votes and then pulls the data. Never for a
   * replica that was here and left, never for a range that is no more, and never for a second epoch.
   */
  receiveForUnknown(id: RangeId, message: Message): void {
    if (this.#inTransition.has(id)) return
    const damaged = this.#damaged.get(id)
    const { log } = this.#context.storage
    const neverAgain = Math.max(damaged?.replica ?? -1, log.tombstone(id) ?? -1)
    if (message.to.replica <= neverAgain || log.wasAbsorbed(id)) {
      if (message.type !== MessageType.gone) this.#context.sendRaft(id, [gone(message)])
      return
    }
    if (!FOUNDING.has(message.type)) return
    if (!this.epoch.admits(id, this.#context.deps.knownEpoch?.())) return
    this.epoch.hold(id)
    void this.#alone(id, () => this.#createEmpty(id, message, damaged))
  }

  destroy(range: Range): void {
    const { id, self } = range
    if (this.#inTransition.has(id) || this.#context.ranges.get(id) !== range) return
    this.#forget(range)
    const closed = range.driver.close('this replica was removed from its range')
    void this.#alone(id, async () => {
      await closed
      await this.#context.storage.destroyReplica(id, self.replica)
      this.#context.logger.info('removed a replica', { range: id, replica: self.replica })
      this.#context.descriptorChanged()
    })
  }

  /** It is replaced by what is opened next. */
  drop(range: Range, why: string): void {
    this.#forget(range)
    this.#inBackground(range.driver.close(why))
  }

  /** It ends in this turn: another one here has taken its keys over. Its messages are dropped until that is on disk. */
  absorb(range: Range): void {
    this.#context.ranges.delete(range.id)
    this.#context.unschedule(range)
    this.#inTransition.add(range.id)
    this.#inBackground(range.driver.closeAbsorbed('this range was merged into its left neighbour'))
  }

  /** That stands on disk; a tombstone takes the place of its log. */
  absorbed(id: RangeId): void {
    queueMicrotask(() => {
      this.#inTransition.delete(id)
      this.#context.unblock(id)
    })
  }

  /** That replica is certainly no member any more. */
  dismissed(id: RangeId, replica: ReplicaId): void {
    const range = this.#context.ranges.get(id)
    if (range?.self.replica === replica) this.destroy(range)
    const damaged = this.#damaged.get(id)
    if (damaged?.replica !== replica || this.#inTransition.has(id)) return
    void this.#alone(id, async () => {
      await this.#discard(damaged)
      this.#context.descriptorChanged()
    })
  }

  /** Deletes a damaged replica of a range that no longer exists, and quarantines its keys. @returns whether it began */
  abandon(id: RangeId): boolean {
    const damaged = this.#damaged.get(id)
    if (!damaged || this.#inTransition.has(id) || this.#context.closed) return false
    void this.#alone(id, async () => {
      await this.#context.storage.keepAside(id, damaged.replica)
      await this.#discard(damaged)
      this.#context.descriptorChanged()
    })
    return true
  }

  /** Durably: it takes no part any more. */
  damage(range: Range, reason: string): void {
    const { id } = range
    if (this.#context.ranges.get(id) !== range) return
    const found = { ...this.#context.storage.replica(id), state: 'damaged' as const }
    this.#forget(range)
    this.#takeOut(found, reason, range.driver.close('this replica is out of service'))
    this.#context.descriptorChanged()
  }

  /** `work` with a replica that has ended, and alone; begins what it gives. */
  async reopen(range: Range, work: () => Promise<FoundRange>): Promise<Range> {
    this.#forget(range)
    const closed = range.driver.close('this replica is restarting')
    let begun: Range | null = null
    await this.#alone(range.id, async () => {
      await closed
      const found = await work()
      if (this.#context.closed) return
      begun = this.open(found)
      this.index.changed()
      this.#context.descriptorChanged()
    })
    if (begun === null) throw new KvError('TryLater', 'this node is stopping')
    return begun
  }

  /** Resolves when nothing of them uses the storage. */
  async close(why: string): Promise<void> {
    await Promise.all([...this.#context.ranges.values()].map((range) => range.driver.close(why)))
    await Promise.allSettled(this.#background)
  }

  // ---- damage ------------------------------------------------------------------------------------------------------------

  #openOne(found: FoundRange): void {
    if (found.state === 'damaged') {
      this.#context.logger.error('a replica is corrupt and was taken out of service', {
        range: found.range,
        reason: found.reason,
      })
      this.epoch.holdConfirmed(found.range)
      this.#damaged.set(found.range, found)
      return
    }
    let reason = contradiction(found)
    try {
      if (reason === null) this.open(found)
    } catch (thrown) {
      if (!(thrown instanceof KvError) || thrown.code !== 'Corrupt') throw thrown
      reason = thrown.message
    }
    if (reason !== null) this.#takeOut(found, reason)
  }

  /** Durably: it never votes or acknowledges again. Nothing takes its place before it has `ended`. */
  #takeOut(found: FoundRange, reason: string, ended?: Promise<void>): void {
    this.epoch.holdConfirmed(found.range)
    this.#damaged.set(found.range, { ...found, state: 'damaged', reason })
    void this.#alone(found.range, async () => {
      await this.#context.storage.markDamaged(found.range, reason)
      await ended
    })
  }

  async #discard({ range, replica, reason }: FoundRange): Promise<void> {
    const { storage } = this.#context
    if (reason.startsWith(oddOneOut)) await storage.keepAside(range, replica)
    await storage.destroyReplica(range, replica)
    this.#damaged.delete(range)
  }

  // ---- create ------------------------------------------------------------------------------------------------------------

  async #createEmpty(id: RangeId, message: Message, damaged: FoundRange | undefined): Promise<void> {
    if (damaged) await this.#discard(damaged)
    await this.#create(id, {
      replica: message.to.replica,
      hardState: { term: term(0), vote: null, commit: logIndex(0) },
      snapshot: { index: logIndex(0), term: term(0), config: emptyConfig },
      data: null,
    })
    this.#context.logger.info('created a replica', { range: id, replica: message.to.replica })
    this.#context.ranges.get(id)?.driver.step(message)
    this.#context.scheduler.run()
  }

  async #create(id: RangeId, replica: NewReplica): Promise<void> {
    if (this.#context.closed) return
    killPoint('replica.create')
    await this.#context.storage.createReplica(id, replica)
    killPoint('replica.created')
    if (this.#context.closed) return
    this.open({ ...replica, range: id, state: 'ok', reason: '', lastIndex: replica.snapshot.index })
    this.index.changed()
    this.#context.descriptorChanged()
  }

  #forget(range: Range): void {
    this.#context.ranges.delete(range.id)
    this.index.changed()
    this.#context.unschedule(range)
  }

  /**
   * What an arriving snapshot covers and is older here was absorbed meanwhile, or split off what was: such a group has
   * ended for good, since each key belongs to ever newer ranges. It goes in the same batch in which the snapshot comes; or
   * later, when the range that is to take it over here lags so far that it has not done so yet.
   */
  async takeOver(range: Range, { boundary, ver }: ReplicatedState, install: Install): Promise<void> {
    const replaced = [...this.#context.ranges.values()].filter(
      (other) =>
        other !== range &&
        other.boundary !== null &&
        other.ver.high < ver.high &&
        covers(boundary, other.boundary) &&
        !this.#inTransition.has(other.id) &&
        (other.driver.merge.frozenFor?.left === range.id || !this.isAwaitedByMerge(other.id)),
    )
    const ids = replaced.map(({ id }) => id)
    const closed = replaced.map((other) => {
      this.#forget(other)
      return other.driver.close('received a snapshot of the range that absorbed this one')
    })
    const done = Promise.all(closed).then(() => install(ids))
    for (const id of ids) void this.#alone(id, () => done)
    await done
    if (ids.length > 0)
      this.#context.logger.info('a snapshot replaces older ranges', { range: range.id, replaced: ids })
  }

  // ---- one at a time -----------------------------------------------------------------------------------------------------

  /** One thing at a time with a replica: its messages are dropped meanwhile, as if the network had lost them. */
  #alone(id: RangeId, work: () => Promise<void>): Promise<void> {
    assert(!this.#inTransition.has(id), () => `two things at once with the replica of ${id}`)
    this.#inTransition.add(id)
    const done = work().finally(() => {
      this.#inTransition.delete(id)
      this.#context.unblock(id)
    })
    this.#inBackground(done)
    return done
  }

  #inBackground(work: Promise<void>): void {
    const settled: Promise<void> = work
      .catch((thrown: unknown) => {
        // A failed write has poisoned the storage: the process is ending.
        if (!(thrown instanceof KvError)) throw thrown
        this.#context.logger.error('could not change a replica', { error: thrown.message })
      })
      .finally(() => this.#background.delete(settled))
    this.#background.add(settled)
  }
}

/** Messages that a group sends to a member it expects to exist. */
const FOUNDING: ReadonlySet<number> = new Set([
  MessageType.preVote,
  MessageType.vote,
  MessageType.append,
  MessageType.heartbeat,
  MessageType.snapshotOffer,
])

const FIRST_REPLICA = replicaId(1)

const firstRecord = (config: Config) => ({
  boundary: firstState(config).boundary,
  applied: { index: logIndex(1), term: term(1) },
  state: encodeState(firstState(config)),
})
