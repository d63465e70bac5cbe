/** The store as one replica sees it. Each call leads to the part of the store that handles it. */
import type { Boundary, Clock, HostId, Log, Random, RangeId, StoreId } from '@base-kv/base'
import type { Member, Message } from '@base-kv/raft'
import type {
  BackgroundReading,
  Coprocessor,
  Install,
  Mergee,
  MergeMessage,
  MergePlan,
  Range,
  RangeDeps,
  ReplicaCounters,
  ReplicaReport,
  ReplicatedState,
  SendReport,
  SnapshotRequest,
  SnapshotStream,
  SourceCandidate,
  CycleTime,
} from '@base-kv/range'
import type { FoundRange, ReadQueueStatus, Storage } from '@base-kv/storage'
import type { LevelGate } from './change/level-gate.ts'
import { requestToWire, snapshotFromChunks } from './snapshot/snapshot-wire.ts'
import type { StoreContext } from './store-context.ts'
import type { StoreParts } from './store-parts.ts'
import { wireRange, wireStore } from './transport/raft-wire.ts'

export class RangeHost implements RangeDeps {
  readonly host: HostId
  readonly storage: Storage
  readonly poolReads: ReadQueueStatus
  readonly clock: Clock
  readonly random: Random
  readonly log: Log
  readonly coprocessor: Coprocessor
  readonly counters: ReplicaCounters
  readonly reading: BackgroundReading
  readonly levels: LevelGate
  readonly #context: StoreContext
  readonly #parts: StoreParts

  constructor(context: StoreContext, parts: StoreParts) {
    this.#context = context
    this.#parts = parts
    this.host = context.options.host
    this.storage = context.storage
    this.poolReads = context.deps.poolReads
    this.clock = context.deps.clock
    this.random = context.deps.random
    this.log = context.logger
    this.coprocessor = context.deps.makeCoprocessor()
    this.counters = context.counters
    this.reading = parts.checks
    this.levels = parts.levels
  }

  send(range: RangeId, messages: readonly Message[]): void {
    this.#context.sendRaft(range, this.#parts.space.worthSending(range, messages))
  }

  schedule(range: Range, when?: CycleTime): void {
    this.#context.scheduler.schedule(range, when)
  }

  checkLeader(range: Range): void {
    this.#parts.leaderChecks.add(range)
  }

  roundTripMs(store: StoreId): number | null {
    return this.#context.peers.of(store).link?.roundTripMs ?? null
  }

  voterLowOnSpace(voters: readonly Member[]): StoreId | null {
    return this.#parts.space.blockingVoter(voters)
  }

  successors(range: Range, isStopping: boolean): readonly (readonly StoreId[])[] {
    return this.#parts.successors.of(range, isStopping)
  }

  nodeOf(store: StoreId): string | null {
    return this.#context.nodeOf(store)
  }

  changed(): void {
    this.#context.descriptorChanged()
  }

  removed(range: Range): void {
    // It has applied every split up to its removal, so all its keys are its own range's.
    this.#parts.replicas.destroyNow(range)
  }

  dismissed(range: Range, member: Member): void {
    this.#parts.gc.notifyRemoved(range, member)
  }

  corrupted(range: Range, reason: string): void {
    this.#parts.replicas.markCorrupt(range, reason)
  }

  stalledVoter(voters: readonly Member[]): StoreId | null {
    return this.#parts.splits.stalledVoter(voters)
  }

  roomForHalf(left: Range, right: RangeId): boolean {
    return this.#parts.splits.roomFor(left, right)
  }

  split(left: Range, right: RangeId, half: FoundRange | null): void {
    this.#parts.splits.split(left, right, half)
  }

  hasReplica(id: RangeId): boolean {
    return this.#context.ranges.has(id)
  }

  sendMergeMessage(to: RangeId, stores: readonly StoreId[], message: MergeMessage): void {
    this.#parts.merges.send(to, stores, message)
  }

  mergeeReady(left: Range, merge: MergePlan): boolean {
    return this.#parts.merges.ready(left, merge)
  }

  mergee(right: RangeId): Mergee {
    return this.#parts.merges.mergee(right)
  }

  absorbed(left: Range, right: RangeId): void {
    this.#parts.merges.absorbed(left, right)
  }

  pullSnapshot(range: RangeId, { store, replica }: Member, request: SnapshotRequest): SnapshotStream {
    const { deps, snapshotPace } = this.#context
    const wire = { range: wireRange(range), store: wireStore(store), replica, ...requestToWire(request) }
    return snapshotFromChunks(deps.transport.pullSnapshot(store, wire), (bytes, isUrgent) => {
      const { pacer } = this.#parts
      const paced = snapshotPace.take(bytes, isUrgent)
      return pacer.isActive ? paced.then(() => pacer.admitSnapshot(bytes)) : paced
    })
  }

  rankSources(range: Range, receiver: StoreId, candidates: readonly SourceCandidate[]): readonly Member[] {
    return this.#parts.sources.rank(range, receiver, candidates)
  }

  reportSends(range: RangeId, leader: StoreId, report: SendReport): void {
    this.#parts.sources.report(range, leader, report)
  }

  isLogNearLimit(range: RangeId): boolean {
    return this.#parts.retention.isNearLimit(range)
  }

  mayInstall(range: Range, arriving: Boundary): boolean {
    return this.#parts.replicas.kept.mayDiscard(range, arriving)
  }

  hasOutdatedCopy({ boundary, ver }: ReplicatedState): boolean {
    const holder = boundary.start && this.#parts.replicas.index.find(boundary.start)
    return holder ? holder.ver.high < ver.high : false
  }

  takeOver(range: Range, arriving: ReplicatedState, install: Install): Promise<void> {
    return this.#parts.replicas.installAndReplace(range, arriving, install)
  }

  moved(range: Range): void {
    this.#parts.splits.moved(range)
    this.#parts.recreated.check(range)
  }

  report(range: Range, to: StoreId, report: ReplicaReport): void {
    this.#parts.checks.report(range, to, report)
  }
}
