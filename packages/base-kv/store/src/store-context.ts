/** What all parts of a store share: the open replicas, the scheduler that runs them, and the outbox. */
import type { Log, RangeId, StoreId } from '@base-kv/base'
import type { Leaving } from '@base-kv/landscape'
import type { Message } from '@base-kv/raft'
import { type Range, ReplicaCounters } from '@base-kv/range'
import type { Storage } from '@base-kv/storage'
import { PeerStatuses } from './health/peer-status.ts'
import { Hibernation } from './scheduler/hibernation.ts'
import { Scheduler, type SchedulerHost } from './scheduler/scheduler.ts'
import { StoreClock, type StoreClockHost } from './scheduler/store-clock.ts'
import { defaultSnapshotPace, SnapshotPace } from './snapshot/snapshot-pace.ts'
import type { StoreDeps, StoreOptions } from './store-deps.ts'
import { Outbox } from './transport/outbox.ts'
import { encodePeerMessage, type PeerMessage, type PeerMessageName } from './transport/peer-messages.ts'

/** The latency that a request can lose when the voter that the leader relied on stalls. */
const SPARE_DELAY_MAX_MS = 20

export class StoreContext implements SchedulerHost {
  readonly id: StoreId
  readonly options: StoreOptions
  readonly deps: StoreDeps
  readonly storage: Storage
  readonly logger: Log
  readonly electionTimeoutMs: number
  /** The open replicas. Only `ReplicaRegistry` adds and removes them. */
  readonly ranges = new Map<RangeId, Range>()
  readonly peers: PeerStatuses
  readonly scheduler: Scheduler
  readonly ticker: StoreClock
  readonly hibernation: Hibernation
  readonly outbox: Outbox
  readonly snapshotPace: SnapshotPace
  readonly counters = new ReplicaCounters()
  closed = false
  leaving: Leaving = 'no'
  /** Replicas that cannot apply a split or merge yet, by the ID of the replica that they wait for. */
  readonly #blocked = new Map<RangeId, Set<Range>>()
  #isFlushQueued = false
  #isChangeQueued = false

  constructor(options: StoreOptions, deps: StoreDeps, periodic: StoreClockHost) {
    this.id = deps.storage.identity.store
    this.options = options
    this.deps = deps
    this.storage = deps.storage
    this.logger = deps.log
    this.peers = deps.transport.statuses
    this.electionTimeoutMs = options.range.raft.electionTimeoutMs
    this.snapshotPace = new SnapshotPace(options.snapshotPace ?? defaultSnapshotPace, deps, deps.copyRates)
    const spareDelayMs = Math.min(SPARE_DELAY_MAX_MS, options.range.raft.heartbeatIntervalMs / 5)
    this.outbox = new Outbox({ store: this.id, spareDelayMs }, deps)
    this.scheduler = new Scheduler(this, deps)
    this.ticker = new StoreClock(options.tickMs, deps, periodic)
    this.hibernation = new Hibernation({
      store: this.id,
      electionTimeoutMs: this.electionTimeoutMs,
      tickMs: options.tickMs,
      reachable: () => this.reachable(),
      soon: (run) =>
        deps.soon(() => {
          if (!this.closed) run()
        }),
    })
  }

  /** The other stores of this service that are connected now. */
  reachable(): readonly StoreId[] {
    return this.deps.transport.reachable(this.options.name)
  }

  /** The name of a store's node, for messages. Null if it is unknown. */
  nodeOf(store: StoreId): string | null {
    return store === this.id ? this.options.node : this.deps.transport.nodeOf(store)
  }

  sendRaft(range: RangeId, messages: readonly Message[]): void {
    const driver = this.ranges.get(range)?.driver
    for (const message of messages) this.outbox.add(range, message, driver?.isForSpareVoter(message) ?? false)
    this.#flushSoon()
  }

  /** Sends a message of the store's own protocols, which share the Raft streams. */
  send<Name extends PeerMessageName>(to: StoreId, name: Name, message: PeerMessage<Name>): void {
    this.outbox.addWire(to, encodePeerMessage(this.id, to, name, message))
    this.#flushSoon()
  }

  /** Notifies the node of a changed descriptor, once for all changes of the current microtask. */
  descriptorChanged(): void {
    if (this.#isChangeQueued) return
    this.#isChangeQueued = true
    queueMicrotask(() => {
      this.#isChangeQueued = false
      this.deps.changed()
    })
  }

  /** Schedules `waiter` the next time that the local replica of `other` runs, appears or disappears. */
  blockOn(other: RangeId, waiter: Range): void {
    this.#blocked.getOrInsertComputed(other, () => new Set()).add(waiter)
  }

  /** Schedules the replicas that are blocked on the replica of `id`. */
  unblock(id: RangeId): void {
    const waiters = this.#blocked.get(id)
    if (!waiters) return
    this.#blocked.delete(id)
    for (const waiter of waiters) if (this.ranges.get(waiter.id) === waiter) this.scheduler.schedule(waiter)
  }

  /** Stops all ticks and Ready cycles of a replica. */
  unschedule(range: Range): void {
    this.hibernation.remove(range)
    this.scheduler.forget(range)
    this.ticker.resume()
  }

  soon(run: () => void): void {
    this.deps.soon(run)
  }

  isDiskFree(): boolean {
    return this.storage.log.busySinceMs === null
  }

  afterCycle(range: Range): void {
    this.ticker.resume()
    if (this.ranges.get(range.id) === range) this.hibernation.markActive(range)
    else this.scheduler.forget(range)
    this.unblock(range.id)
  }

  flushMessages(): void {
    this.outbox.flush()
  }

  /** The scheduler flushes after each phase; messages queued outside it need a flush of their own. */
  #flushSoon(): void {
    if (this.scheduler.isRunning || this.#isFlushQueued) return
    this.#isFlushQueued = true
    queueMicrotask(() => {
      this.#isFlushQueued = false
      this.outbox.flush()
    })
  }
}
