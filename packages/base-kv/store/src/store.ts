/**
 * The replicas of one service on one node. The store routes peers' messages to them and schedules their Ready cycles so
 * that they share log syncs. Its parts (store-parts.ts) share a `StoreContext`; replicas call them through `RangeHost`.
 */
import { assert, KvError, rangeId, type RangeId, sameBytes, shortRangeId, sleep, type StoreId } from '@base-kv/base'
import { HybridClock, hlcToBigint } from '@base-kv/hlc'
import type { Leaving, RangeDescriptor, RangeVersion, ReplicaDescriptor, StoreDescriptor } from '@base-kv/landscape'
import type { v1 } from '@base-kv/protocol'
import { initialConfig, MessageType } from '@base-kv/raft'
import { crashOnBug, dataStalledSinceMs, diskStalledMs, type Range, type ReplicaCounters } from '@base-kv/range'
import type { ExpiryIndex } from '@base-kv/storage'
import { chooseRanges, type RangeChoice } from './describe/choose-ranges.ts'
import { describeCorrupt } from './replicas/corrupt-replica.ts'
import { mergeTarget } from './change/merge-request.ts'
import type { Renewed } from './change/recovery-fence.ts'
import type { LostKeys, RecreateSteps, Vacancy } from './change/recreate-ranges.ts'
import type { Recreation } from './change/recreation.ts'
import { fromWire, type Incoming, type IncomingRaft, isIncomingRaft, wireStore } from './transport/raft-wire.ts'
import { recoverAlone } from './change/recover-replica.ts'
import { SyncProbe } from './health/sync-probe.ts'
import { type ChunkPace, requestFromWire, snapshotToChunks } from './snapshot/snapshot-wire.ts'
import { makeRoomForView } from './snapshot/read-views.ts'
import type { HeldEpoch, StoreDeps, StoreOptions } from './store-deps.ts'
import type { WritePacer } from './pacing/write-pacer.ts'
import { RangeHost } from './range-host.ts'
import { StoreContext } from './store-context.ts'
import type { FollowerRead } from './read/follower-reads.ts'
import { createParts, type StoreParts } from './store-parts.ts'
import { createPeerHandlers } from './peer-handlers.ts'
import { dispatchPeerMessage, type PeerHandlers } from './transport/peer-messages.ts'
import { StoreBackup } from './snapshot/store-backup.ts'

const PROBE_MS_MAX = 10_000
const HAND_OVER_POLL_MS = 5

export class Store {
  readonly id: StoreId
  readonly options: StoreOptions
  readonly #context: StoreContext
  readonly #parts: StoreParts
  readonly #handlers: PeerHandlers
  readonly #wireId: Uint8Array
  readonly #syncs: SyncProbe
  readonly #hlc: HybridClock

  constructor(options: StoreOptions, deps: StoreDeps) {
    const context = new StoreContext(options, deps, {
      tick: (nowMs) => this.#tick(nowMs),
      idleMs: (nowMs) => this.#idleMs(nowMs),
    })
    this.id = context.id
    this.options = options
    this.#context = context
    this.#parts = createParts(context, () => new RangeHost(context, this.#parts))
    this.#handlers = createPeerHandlers(this.#parts)
    this.#wireId = wireStore(this.id)
    this.#syncs = new SyncProbe(context)
    this.#hlc = new HybridClock({}, deps)
    this.#parts.replicas.openFound()
    this.#parts.splits.movedAll()
    deps.storage.log.beforeFlush = () => context.scheduler.beforeFlush()
  }

  // ---- services and administration ----------------------------------------------------------------------------------

  get ranges(): IterableIterator<Range> {
    return this.#context.ranges.values()
  }

  range(id: RangeId): Range | undefined {
    return this.#context.ranges.get(id)
  }

  /** The local replica whose boundary contains `key`, if any. */
  rangeOf(key: Uint8Array): Range | undefined {
    return this.#parts.replicas.index.find(key)
  }

  /** Number of replicas that are not hibernating. */
  get awakeCount(): number {
    return this.#context.hibernation.awakeCount
  }

  /** Number of consistency checks that this store has started. */
  get checksBegun(): number {
    return this.#parts.checks.begun
  }

  /** Number of pauses made to batch proposals; see proposal-rounds.ts. */
  get proposalRounds(): number {
    return this.#context.scheduler.proposalRounds
  }

  /** Number of requests with which this store has confirmed its leadership for linearizable reads. */
  get leaderChecksSent(): number {
    return this.#parts.leaderChecks.sent
  }

  /** Number of Ready cycles that the replicas have run. */
  get readyCycles(): number {
    return this.#context.scheduler.cycles
  }

  /** Holds writes back while compaction is behind, here or on a follower. */
  get pacer(): Pick<WritePacer, 'mayDelay' | 'delay' | 'delayed' | 'limit'> {
    return this.#parts.pacer
  }

  get counters(): Readonly<ReplicaCounters> {
    return this.#context.counters
  }

  get expiryIndex(): ExpiryIndex {
    return this.#context.storage.data.expiryIndex
  }

  /** The highest feature level that this store has durably enabled. */
  get level(): number {
    return this.#context.storage.level
  }

  /** The highest feature level that this store can enable. */
  get supportedLevel(): number {
    return this.#parts.levels.supportedLevel
  }

  /**
   * Irreversibly enables a feature level. Each range follows once all its members have done so.
   * @throws KvError
   */
  enableLevel(level: number): Promise<void> {
    return this.#parts.levels.enable(level)
  }

  /** Begins this store's part in a backup. */
  openBackup(): StoreBackup {
    return new StoreBackup(this.#context)
  }

  get epoch(): HeldEpoch | null {
    return this.#parts.replicas.epoch.held(() => [...this.#context.ranges.values()].some((range) => range.confirmed))
  }

  /** Describes the store and the chosen replicas. `more` is true if another page follows. */
  describe(choice: RangeChoice = {}): StoreDescriptor & { readonly more: boolean } {
    const { storage, clock, cpuUsage, transport } = this.#context.deps
    const { log, space } = storage
    const hlc = hlcToBigint(this.#hlc.now())
    const { chosen, more } = chooseRanges(this.#parts.replicas, choice)
    const ranges = chosen.map(({ range, found }): RangeDescriptor => {
      if (!range) return { ...describeCorrupt(found), statistics: {}, hlc }
      return {
        ...range.describe(),
        ...this.#parts.sizes.middleOf(range.id),
        statistics: {
          ...this.#parts.sizes.of(range.id),
          ...range.driver.snapshots.incoming.statistics(),
          ...range.admin.statistics(),
          walSize: log.bytes(range.id),
        },
        hlc,
      }
    })
    const { name, node, host, address, attributes } = this.options
    const { leaving } = this.#context
    const { pacer } = this.#parts
    const nowMs = clock.monotonicMs()
    const compactedBytes = storage.compactedBytes()
    const statistics = {
      'cpu.usage': cpuUsage(),
      'disk.free': space.freeBytes,
      'disk.total': space.totalBytes,
      'disk.stalledMs': Math.round(diskStalledMs(this.#context.deps, nowMs)),
      'disk.syncMs': this.#syncs.syncMs,
      ...(dataStalledSinceMs(this.#context.deps, nowMs) !== null && {
        'disk.logStalledMs': Math.round(nowMs - (log.busySinceMs ?? nowMs)),
      }),
      ...(pacer.isInDeepDebt && { 'disk.writeLimit': Math.ceil(pacer.limit.bytesPerSecond) }),
      ...(compactedBytes > 0 && { 'disk.compactedBytes': compactedBytes }),
    }
    const lowSpace = space.low
    return {
      id: this.id,
      host,
      name,
      node,
      address,
      attributes,
      leaving,
      lowSpace,
      slowLinks: transport.slowLinks(name),
      level: storage.level,
      statistics,
      hlc,
      ranges,
      more,
    }
  }

  /**
   * Prepares a linearizable read on a replica that does not lead.
   * @returns false, without calling `read`, if the read must go to the leader
   */
  readOnFollower(range: Range, read: FollowerRead): boolean {
    return crashOnBug(() => this.#parts.followerReads.add(range, read))
  }

  /** Refreshes the range sizes that `describe` reports, waiting at most `timeoutMs`. Unchanged ranges are skipped. */
  measure(timeoutMs: number): Promise<void> {
    return this.#parts.sizes.measure([...this.#context.ranges.keys()], timeoutMs)
  }

  /** Tests the disk and the links to other nodes, so that `describe` reports their present state. */
  async probe(timeoutMs: number): Promise<void> {
    const { timers, transport } = this.#context.deps
    await new Promise<void>((resolve) => {
      const cancel = timers.after(Math.min(timeoutMs, PROBE_MS_MAX), resolve)
      void Promise.all([this.#syncs.run(), this.#syncs.runOnData(), transport.probeLinks()]).then(
        () => (cancel(), resolve()),
      )
    })
  }

  /**
   * Creates the first range with the voters that the nodes agreed on. The other voters create their replicas by
   * themselves or on the first election message. The range serves once a majority has confirmed it.
   */
  async bootstrap(voters: readonly StoreId[], id = rangeId(hlcToBigint(this.#hlc.now()), 0n)): Promise<RangeId> {
    assert(this.epoch === null, 'a store takes part in one epoch at most')
    await this.#parts.replicas.createFirst(id, initialConfig(voters))
    this.#context.logger.info('bootstrapped the first range', { range: id, voters })
    this.#context.ranges.get(id)?.driver.campaign()
    return id
  }

  /**
   * Merges `right` into `left`, which this store must lead. `ver` is the version that `left` must have; by default its
   * current one. Resolves with the merged range's version.
   * @throws KvError
   */
  async merge(left: Range, right: RangeId, ver?: RangeVersion): Promise<RangeVersion> {
    const target = mergeTarget(left, right, this.#context.ranges.get(right))
    if (target instanceof KvError) throw target
    return left.admin.merge(target, ver)
  }

  /**
   * Makes the local replica the only voter after permanent quorum loss. Writes that only other replicas had are lost.
   * Durable when resolved; the replica then elects itself.
   * @param elsewhere the intact replicas on the other stores. The range gives up the keys of those that are newer.
   * @throws KvError
   */
  recover(id: RangeId, elsewhere: readonly ReplicaDescriptor[] = []): Promise<Range> {
    return crashOnBug(() => recoverAlone(this.#context, this.#parts, id, elsewhere))
  }

  /**
   * Asks the group whether the local replica was removed. Resolves with whether it was destroyed within `timeoutMs`.
   */
  quitIfDismissed(id: RangeId, timeoutMs: number): Promise<boolean> {
    return crashOnBug(() => this.#parts.gc.quitIfRemoved(id, timeoutMs))
  }

  /**
   * The ranges that this store knows were recovered from quorum loss. Sent in the peer handshake to fence old replicas.
   */
  get renewed(): readonly Renewed[] {
    return this.#parts.fence.renewed
  }

  /** Fences the local replicas of ranges that a peer reports as recovered without them. */
  heardRenewed(from: StoreId, renewed: Iterable<Renewed>): void {
    this.#context.scheduler.guard(() => this.#parts.fence.learn(from, renewed))
  }

  /**
   * Creates empty ranges, with this store as their only voter, for keys that no store holds.
   * @throws KvError
   */
  recreate(keys: LostKeys, steps: RecreateSteps): Promise<RangeId[]> {
    return crashOnBug(() => this.#parts.recreator.recreate(keys, steps))
  }

  /**
   * Confirms to another store that it may re-create the keys.
   * @throws KvError
   */
  confirmVacant(keys: LostKeys): Vacancy {
    return this.#parts.recreator.confirmVacant(keys)
  }

  /** The re-creations that this store knows of. Sent in the peer handshake to fence the old replicas. */
  get recreations(): readonly Recreation[] {
    return this.#parts.recreated.records
  }

  learnRecreation(record: Recreation): void {
    if (!this.#context.closed) this.#context.scheduler.guard(() => this.#parts.recreated.learn(record))
  }

  /**
   * Deletes a corrupt or empty replica of a range that no longer exists.
   * @returns false if the replica was kept
   */
  discardAbandoned(id: RangeId): boolean {
    return crashOnBug(() => this.#parts.gc.discardAbandoned(id))
  }

  // ---- peers --------------------------------------------------------------------------------------------------------

  /** Handles the messages of one frame that are addressed to this store, then runs the resulting Ready cycles. */
  handleFrame(messages: readonly Incoming[]): void {
    if (!this.#context.closed) this.#context.scheduler.guard(() => this.#receive(messages))
  }

  #receive(messages: readonly Incoming[]): void {
    let hasOwn = false
    for (const one of messages) {
      const isRaft = isIncomingRaft(one)
      if (isRaft ? one.to.store !== this.id : !sameBytes(one.toStore, this.#wireId)) continue
      hasOwn = true
      if (isRaft) this.#receiveRaft(one)
      else this.#receiveProtobuf(one)
    }
    if (hasOwn) this.#context.scheduler.run()
  }

  #receiveProtobuf(wire: v1.RaftMessage): void {
    const message = fromWire(wire)
    if (message) this.#receiveRaft(message)
    else if (!dispatchPeerMessage(wire, this.#handlers)) this.#context.logger.debug('dropped a malformed message')
  }

  #receiveRaft(message: IncomingRaft): void {
    const id = message.range
    // An earlier message in the frame may have committed the split that creates this range, so apply it first.
    let range = this.#context.ranges.get(id)
    if (!range) {
      this.#context.scheduler.runWhole()
      range = this.#context.ranges.get(id)
    }
    if (!range) {
      this.#parts.replicas.receiveForUnknown(id, message)
      return
    }
    if (message.to.replica > range.self.replica) {
      // The group has re-added this store under a newer replica ID, so the local replica missed its own removal.
      this.#parts.replicas.destroy(range)
      return
    }
    if (this.#parts.fence.rejects(id, message, range.self) || !this.#parts.space.accepts(range, message)) return
    this.#parts.pacer.appended(message.from.store, range, message.entries)
    range.driver.step(message)
    if (message.type !== MessageType.appendResponse || range.driver.needsCycle) this.#context.scheduler.add(range)
  }

  /**
   * Streams a snapshot of a local replica.
   * @throws KvError
   */
  sendSnapshot(request: v1.PullSnapshotRequest, id: RangeId): AsyncIterable<v1.SnapshotChunk.$Properties> {
    const range = this.#context.ranges.get(id)
    if (!range || range.self.replica !== request.replica) {
      throw new KvError('NotFound', `range ${shortRangeId(id)} has no such replica here`)
    }
    const asked = requestFromWire(request)
    const { snapshots } = range.driver
    if (!asked.resume || !snapshots.outgoing.has(asked.resume.view))
      makeRoomForView(this.#context.ranges.values(), snapshots.isUrgent)
    const pace: ChunkPace = (bytes, isUrgent) => this.#context.snapshotPace.take(bytes, isUrgent)
    return snapshotToChunks(snapshots.send(asked), pace, () => snapshots.isUrgent)
  }

  /** The connection to `store` broke; messages in flight are lost. */
  peerDown(store: StoreId): void {
    this.#context.scheduler.guard(() => this.#peerDown(store))
  }

  #peerDown(store: StoreId): void {
    this.#context.peers.of(store).forgetReports()
    this.#parts.leaderChecks.peerDown(store)
    this.#parts.followerReads.peerDown(store)
    for (const range of this.#context.ranges.values()) {
      range.driver.peerUnreachable(store)
      // The peer may be dead. Its hibernating followers must start an election, and a local leader must recheck its
      // quorum.
      if (range.leader === store || (range.isLeader && range.members.some((member) => member.store === store))) {
        range.driver.wake()
      }
    }
  }

  /**
   * The connections to and from `store` have both closed, so its process has probably ended. The ranges that it leads elect
   * another leader at once, if a majority sees the same. Never call it for a store that may serve lease reads.
   */
  peerClosed(store: StoreId): void {
    const { closed, scheduler, ranges, hibernation, deps } = this.#context
    if (closed) return
    scheduler.guard(() => {
      const led = [...ranges.values()].filter(({ leader }) => leader === store)
      for (const { driver } of led) driver.forgetLeader(store)
      hibernation.startElections(deps.clock.monotonicMs(), led)
    })
  }

  /** The process that serves `store` has started or restarted. */
  peerUp(store: StoreId): void {
    this.#context.scheduler.guard(() => this.#peerUp(store))
  }

  #peerUp(store: StoreId): void {
    this.#context.peers.of(store).forgetReports()
    for (const range of this.#context.ranges.values()) {
      if (range.members.some((member) => member.store === store)) range.driver.peerRestarted(store)
    }
  }

  // ---- stop --------------------------------------------------------------------------------------------------------------

  /** Publishes that the store is leaving, so that balancers stop moving replicas and leaders to it. */
  leaves(how: Leaving): void {
    this.#context.leaving = how
    this.#context.descriptorChanged()
  }

  /** The fittest voters of a range that this store leads, if they are fitter than this store. */
  successors(range: Range): readonly StoreId[] {
    return this.#parts.successors.of(range, false)[0] ?? []
  }

  /** Transfers all leaderships away. Resolves when each has a successor and its writes are answered, or after `timeoutMs`. */
  async handOver(timeoutMs: number): Promise<void> {
    const { ranges, deps } = this.#context
    const { clock, timers } = deps
    const deadlineMs = clock.monotonicMs() + timeoutMs
    const handOver = async (range: Range): Promise<void> => {
      const { term } = range.driver
      while (range.isLeader && clock.monotonicMs() < deadlineMs) {
        if (!range.admin.handOver() && !range.describe().progress.some((peer) => peer.store !== this.id)) break
        // A rejection means that the replica was closed, which also ends the loop.
        await range.admin.nextCycle().catch(() => {})
      }
      if (range.driver.term === term) return
      // Until there is a successor, peers forward writes to this store, and it cannot tell whether its own were committed.
      const isOpen = (): boolean => range.driver.leader === null || range.driver.unanswered.bytes > 0
      // A replica that was merged or removed meanwhile will never know a leader.
      const isFollower = (): boolean => ranges.get(range.id) === range && !range.isLeader
      while (isFollower() && isOpen() && clock.monotonicMs() < deadlineMs) await sleep(timers, HAND_OVER_POLL_MS)
    }
    await Promise.all([...ranges.values()].filter(({ isLeader }) => isLeader).map(handOver))
  }

  async close(): Promise<void> {
    if (this.#context.closed) return
    this.#context.closed = true
    this.#context.scheduler.stop()
    this.#context.ticker.stop()
    this.#context.outbox.stop()
    this.#parts.pacer.close(new KvError('TryLater', 'this node is stopping'))
    this.#parts.leaderChecks.stop()
    this.#parts.followerReads.stop()
    await this.#parts.replicas.close('this node is stopping')
    await this.#parts.sizes.close()
    await this.#context.deps.storage.close()
  }

  // ---- ticks --------------------------------------------------------------------------------------------------------

  #tick(nowMs: number): void {
    this.#parts.levels.tick()
    this.#parts.space.tick(nowMs)
    this.#syncs.tick(nowMs)
    this.#parts.pacer.tick(nowMs)
    this.#parts.retention.tick(nowMs)
    this.#parts.heartbeats.tick(nowMs)
    this.#context.hibernation.tick(nowMs, this.#context.ranges.values())
    this.#parts.recreated.tick()
    this.#parts.gc.tick(nowMs)
    this.#parts.checks.tick(nowMs, this.#context.ranges.values())
    this.#context.outbox.flushAll()
  }

  /** Time until the next tick is needed if the store stays idle. */
  #idleMs(nowMs: number): number {
    if (this.#context.hibernation.awakeCount > 0 || this.#parts.levels.needsTicks || this.#parts.pacer.isActive)
      return 0
    const dueMs = Math.min(
      this.#context.hibernation.nextScanMs,
      this.#parts.replicas.corrupt.size > 0 ? this.#parts.gc.nextScanMs : Number.POSITIVE_INFINITY,
      this.#parts.checks.dueMs(this.#context.ranges.values()),
    )
    return dueMs - nowMs
  }
}
