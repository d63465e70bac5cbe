/**
 * The lifecycle of a store's replicas. A replica is opened at startup, or created locally or by the first message
 * addressed to it. It is destroyed once its removal is certain, and taken out of service if it is corrupt or fenced.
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
  divergedReason,
  Range,
  type RangeDeps,
  type ReplicatedState,
} from '@base-kv/range'
import { emptySnapshot, type FoundRange, type Installation, type Pair } from '@base-kv/storage'
import { findInconsistency, gone } from './corrupt-replica.ts'
import { EpochMembership } from './epoch-membership.ts'
import { KeptKeys } from './kept-keys.ts'
import { RangeIndex } from './range-index.ts'
import type { StoreContext } from '../store-context.ts'

type NewReplica = Omit<FoundRange, 'range' | 'state' | 'reason' | 'lastIndex'>

export class ReplicaRegistry {
  readonly #context: StoreContext
  readonly #createHost: () => RangeDeps
  readonly index = new RangeIndex(() => this.#context.ranges.values())
  readonly epoch = new EpochMembership()
  readonly kept: KeptKeys
  /** The closed replicas that `reopen` is about to replace. They still hold their keys. */
  readonly reopening = new Set<Range>()
  // Replicas that are out of service (corrupt or fenced), with their last known state.
  readonly #corrupt = new Map<RangeId, FoundRange>()
  // Replicas being created, destroyed or reopened. Their messages are dropped.
  readonly #inTransition = new Set<RangeId>()
  // Operations that must finish before the storage is closed.
  readonly #background = new Set<Promise<void>>()

  constructor(context: StoreContext, createHost: () => RangeDeps) {
    this.#context = context
    this.#createHost = createHost
    this.kept = new KeptKeys(context, this.index)
  }

  get ranges(): ReadonlyMap<RangeId, Range> {
    return this.#context.ranges
  }

  get corrupt(): ReadonlyMap<RangeId, FoundRange> {
    return this.#corrupt
  }

  /** Whether the local left range of a merge has yet to absorb `right`, which must stay although its group is gone. */
  isAwaitedByMerge(right: RangeId): boolean {
    const merge = this.ranges.get(right)?.driver.merge.frozenFor
    const left = merge && this.ranges.get(merge.left)
    return left ? !left.driver.merge.hasDecided(merge.task) : false
  }

  isInTransition(id: RangeId): boolean {
    return this.#inTransition.has(id)
  }

  /** Opens the replicas found on disk. Call it once, before any other method. */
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

  /** Creates the first replica of a new cluster. */
  createFirst(id: RangeId, config: Config): Promise<void> {
    this.epoch.hold(id)
    return this.#exclusively(id, () =>
      this.#create(id, {
        replica: FIRST_REPLICA,
        hardState: { term: term(1), vote: null, commit: logIndex(1) },
        snapshot: { index: logIndex(1), term: term(1), config },
        data: firstRecord(config),
      }),
    )
  }

  /**
   * Creates a new range's only replica, with data. A crash midway leaves an empty replica.
   * @throws KvError
   */
  async createFilled(
    id: RangeId,
    { local, ...installation }: Pick<Installation, 'snapshot' | 'record'> & { readonly local: readonly Pair[] },
  ): Promise<Range> {
    const { storage } = this.#context
    if (!this.#context.closed) {
      this.epoch.holdConfirmed(id)
      await this.#exclusively(id, async () => {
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
   * Handles a message for a replica that is not open by creating an empty one, which can vote and pulls a snapshot. It
   * never re-creates a removed or corrupt replica ID, which could vote twice in a term, nor a range that was merged
   * away, and never creates a range of another epoch (epoch-membership.ts).
   */
  receiveForUnknown(id: RangeId, message: Message): void {
    if (this.#inTransition.has(id)) return
    const corrupt = this.#corrupt.get(id)
    const { log } = this.#context.storage
    const retiredMax = Math.max(corrupt?.replica ?? -1, log.tombstone(id) ?? -1)
    if (message.to.replica <= retiredMax || log.wasAbsorbed(id)) {
      if (message.type !== MessageType.gone) this.#context.sendRaft(id, [gone(message)])
      return
    }
    if (!CREATES_REPLICA.has(message.type)) return
    if (!this.epoch.admits(id, this.#context.deps.knownEpoch())) return
    this.epoch.hold(id)
    void this.#exclusively(id, () => this.#createEmpty(id, message, corrupt))
  }

  /** Destroys a replica whose removal is certain, unless another range may still need its keys (kept-keys.ts). */
  destroy(range: Range): void {
    if (this.#isOpen(range) && this.kept.mayDiscard(range)) this.destroyNow(range)
  }

  destroyNow(range: Range): void {
    const { id, self } = range
    if (!this.#isOpen(range)) return
    this.#forget(range)
    const closed = range.driver.close('this replica was removed from its range')
    void this.#exclusively(id, async () => {
      await closed
      if (range.replicasDiffer) await this.#keepVersion(range)
      await this.#context.storage.destroyReplica(id, self.replica)
      this.#context.logger.info('removed a replica', { range: id, replica: self.replica })
      this.#context.descriptorChanged()
    })
  }

  /** Closes a replica but keeps its stored state, for the replica that the caller opens in its place. */
  drop(range: Range, reason: string): void {
    this.#forget(range)
    this.#inBackground(range.driver.close(reason))
  }

  /** Closes a merge's right range in the Ready cycle that merges it. Its messages are dropped until that is durable. */
  absorb(range: Range): void {
    this.#context.ranges.delete(range.id)
    this.kept.forget(range)
    this.#context.unschedule(range)
    this.#inTransition.add(range.id)
    this.#inBackground(range.driver.closeAbsorbed('this range was merged into its left neighbour'))
  }

  /** Called once the merge is durable and a tombstone has replaced the mergee's log. */
  absorbed(id: RangeId): void {
    queueMicrotask(() => {
      this.#inTransition.delete(id)
      this.#context.unblock(id)
    })
  }

  /** Destroys the corrupt local replica if its ID is `replica`. The caller must have proof of its removal. */
  destroyCorrupt(id: RangeId, replica: ReplicaId): void {
    const corrupt = this.#corrupt.get(id)
    if (corrupt?.replica !== replica || this.#inTransition.has(id)) return
    void this.#exclusively(id, async () => {
      await this.#discard(corrupt)
      this.#context.descriptorChanged()
    })
  }

  /**
   * Deletes a corrupt replica of a range that is gone, and quarantines its keys.
   * @returns whether deletion began
   */
  abandon(id: RangeId): boolean {
    const corrupt = this.#corrupt.get(id)
    if (!corrupt || this.#inTransition.has(id) || this.#context.closed) return false
    void this.#exclusively(id, async () => {
      await this.#context.storage.keepAside(id, corrupt.replica)
      await this.#discard(corrupt)
      this.#context.descriptorChanged()
    })
    return true
  }

  /** Durably takes an open replica out of service. */
  markCorrupt(range: Range, reason: string): void {
    const { id } = range
    if (this.#context.ranges.get(id) !== range) return
    const found = { ...this.#context.storage.replica(id), state: 'damaged' as const }
    this.#forget(range)
    this.#disable(found, reason, range.driver.close('this replica is out of service'))
    this.#context.descriptorChanged()
  }

  /** Closes the replica, runs `work` with exclusive access to its stored state, and opens the result. */
  async reopen(range: Range, work: () => Promise<FoundRange>): Promise<Range> {
    this.#forget(range)
    const closed = range.driver.close('this replica is restarting')
    let reopened: Range | null = null
    this.reopening.add(range)
    await this.#exclusively(range.id, async () => {
      await closed
      let found: FoundRange
      try {
        found = await work()
      } finally {
        this.reopening.delete(range)
      }
      if (this.#context.closed) return
      reopened = this.open(found)
      this.index.changed()
      this.#context.descriptorChanged()
    })
    if (reopened === null) throw new KvError('TryLater', 'this node is stopping')
    return reopened
  }

  /** Resolves when no replica uses the storage any more. */
  async close(reason: string): Promise<void> {
    await Promise.all([...this.#context.ranges.values()].map((range) => range.driver.close(reason)))
    await Promise.allSettled(this.#background)
  }

  // ---- corruption ---------------------------------------------------------------------------------------------------

  #openOne(found: FoundRange): void {
    if (found.state === 'damaged') {
      this.#context.logger.error('a replica is corrupt and was taken out of service', {
        range: found.range,
        reason: found.reason,
      })
      this.epoch.holdConfirmed(found.range)
      this.#corrupt.set(found.range, found)
      return
    }
    let reason = findInconsistency(found)
    try {
      if (reason === null) this.open(found).driver.restarted()
    } catch (thrown) {
      if (!(thrown instanceof KvError) || thrown.code !== 'Corrupt') throw thrown
      reason = thrown.message
    }
    if (reason !== null) this.#disable(found, reason)
  }

  /** Durably bars the replica from voting and acknowledging. It cannot be replaced until `closed` resolves. */
  #disable(found: FoundRange, reason: string, closed?: Promise<void>): void {
    this.epoch.holdConfirmed(found.range)
    this.#corrupt.set(found.range, { ...found, state: 'damaged', reason })
    void this.#exclusively(found.range, async () => {
      await this.#context.storage.markDamaged(found.range, reason)
      await closed
    })
  }

  /** Dumps a replica of a diverged range before it is deleted or overwritten, because it may hold the only correct version. */
  #keepVersion({ id, self }: Range): Promise<void> {
    return this.#context.storage.keepAside(id, self.replica)
  }

  async #discard({ range, replica, reason }: FoundRange): Promise<void> {
    const { storage } = this.#context
    if (reason.startsWith(divergedReason)) await storage.keepAside(range, replica)
    await storage.destroyReplica(range, replica)
    this.#corrupt.delete(range)
  }

  // ---- create ------------------------------------------------------------------------------------------------------------

  async #createEmpty(id: RangeId, message: Message, corrupt: FoundRange | undefined): Promise<void> {
    if (corrupt) await this.#discard(corrupt)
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

  #isOpen(range: Range): boolean {
    return !this.#inTransition.has(range.id) && this.#context.ranges.get(range.id) === range
  }

  #forget(range: Range): void {
    this.#context.ranges.delete(range.id)
    this.kept.forget(range)
    this.index.changed()
    this.#context.unschedule(range)
  }

  /**
   * Installs a snapshot and, in the same batch, deletes the older local replicas that its boundary covers. A key only
   * ever moves to a newer range, so those ranges were merged away. A replica that another, lagging local merger has yet
   * to absorb is kept until then, and so is one whose log still changes its boundary.
   */
  async installAndReplace(range: Range, { boundary, ver }: ReplicatedState, install: Install): Promise<void> {
    const replaced = [...this.#context.ranges.values()].filter(
      (other) =>
        other !== range &&
        other.boundary !== null &&
        other.ver.high < ver.high &&
        covers(boundary, other.boundary) &&
        !this.#inTransition.has(other.id) &&
        (other.driver.merge.frozenFor?.left === range.id || !this.isAwaitedByMerge(other.id)) &&
        this.kept.mayDiscard(other, boundary),
    )
    this.kept.forget(range)
    const ids = replaced.map(({ id }) => id)
    const closed = replaced.map((other) => {
      this.#forget(other)
      return other.driver.close('received a snapshot of the range that absorbed this one')
    })
    if (range.replicasDiffer) closed.push(this.#keepVersion(range))
    const done = Promise.all(closed).then(() => install(ids))
    for (const id of ids) void this.#exclusively(id, () => done)
    await done
    if (ids.length > 0)
      this.#context.logger.info('a snapshot replaces older ranges', { range: range.id, replaced: ids })
  }

  // ---- exclusive access ---------------------------------------------------------------------------------------------

  /** Runs `work` with exclusive access to a replica. Its messages are dropped meanwhile, which Raft treats as loss. */
  #exclusively(id: RangeId, work: () => Promise<void>): Promise<void> {
    assert(!this.#inTransition.has(id), () => `concurrent operations on the replica of ${id}`)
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

/** Message types that create a missing replica: those that a group sends to a member it expects to exist. */
const CREATES_REPLICA: ReadonlySet<number> = new Set([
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
