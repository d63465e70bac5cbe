/** The part of kv.store that a node's replicas share: it connects them to the coordinator, the expirer and the janitor. */
import { type Clock, type Log, PauseDetector, type StoreId, type Timers } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { Range } from '@base-kv/range'
import type { Gateway, GatewayRequest } from '@base-kv/server'
import { type ExpiryIndex, keyBytes } from '@base-kv/storage'
import { Caller, retryLater } from './caller.ts'
import { SLOT_MS } from './expiry/agenda.ts'
import { Deadlines } from './expiry/deadlines.ts'
import { Expirer } from './expiry/expirer.ts'
import { QuorumClock } from './expiry/quorum-clock.ts'
import { RenewalGrace } from './expiry/renewal-grace.ts'
import { Janitor } from './janitor.ts'
import { EMPTY, KV_STORE, KvQuery } from './kv-commands.ts'
import type { KvReplica, KvReplicaDeps } from './kv-replica.ts'
import type { LedRange } from './led-range.ts'
import { LockQueues } from './locks/lock-queues.ts'
import { lockPolicy, turnPolicy } from './locks/queue-policies.ts'
import type { SnapshotStore } from './snapshots/snapshot-holder.ts'
import { Snapshots } from './snapshots/snapshots.ts'
import { holds, overlaps } from './spans.ts'
import { type AbortCounts, TxnCoordinator } from './txn/coordinator.ts'
import type { Decision, TxnId } from './txn/txn-table.ts'
import { WatchStats } from './watch/watch-stats.ts'

export interface KvRuntimeOptions {
  /** The leases that are kept in memory and polled each second. Further ones take turns. Default 50,000. */
  readonly polledLeasesMax?: number
  /** Memory of the write buffers that snapshots may keep. Default 64 MiB. */
  readonly snapshotMemoryBytesMax?: number
}

export interface KvRuntimeDeps {
  readonly clock: Clock
  /** The wall clock that most nodes agree on. Default: `clock`. */
  readonly clusterClock?: Clock
  readonly timers: Timers
  readonly log: Log
}

export interface KvStats {
  /** In the ranges that this node leads. */
  readonly intents: number
  /** Attempts at cross-range transactions that this node has coordinated. */
  readonly committed: number
  readonly aborted: Readonly<AbortCounts>
  readonly expiryLagMs: number
  readonly lockWaiters: number
  readonly watches: Readonly<WatchStats>
  /** In the ranges that this node leads. */
  readonly feeds: number
  readonly historyBytes: number
  /** The snapshots of which this node holds views. */
  readonly snapshots?: number
}

/** The store that holds the replicas. Without `id` and `ranges`, it has no snapshots. */
export interface KvRuntimeStore extends Partial<Pick<SnapshotStore, 'id' | 'ranges'>> {
  readonly epoch: { readonly epoch: string } | null
  readonly expiryIndex: ExpiryIndex
  rangeOf(
    key: Uint8Array,
  ): (Pick<Range, 'isLeader' | 'boundary' | 'describe'> & Partial<Pick<Range, 'leader'>>) | undefined
}

type HeldRange = NonNullable<ReturnType<KvRuntimeStore['rangeOf']>>

/** What a node keeps about each range that it holds. */
interface Tracked extends Omit<LedRange, 'replica'> {
  isLeader: boolean
}

interface Started {
  readonly gateway: Gateway
  readonly store: KvRuntimeStore
  readonly caller: Caller
  readonly coordinator: TxnCoordinator
  readonly janitor: Janitor
  readonly expirer: Expirer
}

const SWEEP_INTERVAL_MS = 1_000
/** A longer gap between sweeps means that the process was paused, and holders had no chance to renew. */
const PAUSED_AFTER_MS = 3_000
/** Stands for the leader if the store does not name it. */
const SELF = 'self'

export class KvRuntime implements KvReplicaDeps {
  readonly clock: Clock
  readonly clusterClock: Clock
  readonly timers: Timers
  readonly deadlines: Deadlines
  readonly lockQueues: LockQueues
  readonly turnQueues: LockQueues
  /** To be passed to `kvService`. */
  readonly watches: WatchStats = new WatchStats()
  /** To be passed to `kvService`. */
  readonly snapshots: Snapshots
  isStopped = false
  readonly #log: Log
  readonly #polledLeasesMax: number
  readonly #replicas = new Set<KvReplica>()
  /** Since the last sweep. */
  readonly #closed = new Set<KvReplica>()
  #tracked = new WeakMap<HeldRange, Tracked>()
  readonly #pauses = new PauseDetector(PAUSED_AFTER_MS)
  #started: Started | null = null
  #sweptMs = Number.NEGATIVE_INFINITY
  #cancelTick = (): void => {}

  constructor(options: KvRuntimeOptions, deps: KvRuntimeDeps) {
    const { polledLeasesMax = 50_000, snapshotMemoryBytesMax = 64 * 1024 * 1024 } = options
    const { clock, clusterClock = clock, timers, log } = deps
    this.clock = clock
    this.clusterClock = clusterClock
    this.timers = timers
    this.#log = log
    const queueDeps = { clock: clusterClock, timers, leads: (key: string) => this.#leads(key) }
    this.lockQueues = new LockQueues(lockPolicy, queueDeps)
    this.turnQueues = new LockQueues(turnPolicy, queueDeps)
    this.snapshots = new Snapshots({ memoryBytesMax: snapshotMemoryBytesMax }, this)
    this.#polledLeasesMax = polledLeasesMax
    this.deadlines = new Deadlines({ clock, clusterClock })
  }

  /** Replicas open, and may apply entries, before this is called. */
  start(gateway: Gateway, store: KvRuntimeStore): void {
    const { clock, timers, deadlines } = this
    const caller = new Caller(gateway, KV_STORE)
    const coordinator = new TxnCoordinator({ gateway, clock, timers })
    gateway.coordinators.set(KV_STORE, (request, reply) => void coordinator.execute(request, reply))
    const index = store.expiryIndex
    if (!index.isComplete && !this.#replicas.values().some(({ state }) => state.mayExpire)) index.skipBuild()
    const rangeOf = (key: string): LedRange | null => this.#ledRange(key)
    const expirer = new Expirer(this.#polledLeasesMax, {
      clock,
      timers,
      log: this.#log,
      index,
      caller,
      deadlines,
      rangeOf,
    })
    this.#started = {
      gateway,
      store,
      caller,
      coordinator,
      expirer,
      janitor: new Janitor({ clock, caller, coordinator }),
    }
    if (store.id && store.ranges) this.snapshots.start(gateway, store as SnapshotStore)
    this.#tick(this.#started)
  }

  /** Also ends long polls, which would delay a graceful shutdown. */
  stop(): void {
    this.isStopped = true
    this.#cancelTick()
    this.expirer?.stop()
    this.lockQueues.clear()
    this.turnQueues.clear()
    this.snapshots.stop()
    for (const replica of this.#replicas) replica.close()
  }

  get epoch(): string {
    return this.#started?.store.epoch?.epoch ?? ''
  }

  get expirer(): Expirer | null {
    return this.#started?.expirer ?? null
  }

  opened(replica: KvReplica): void {
    // After a split, merge or upgrade, the same keys were in other replicas of this node.
    if (this.#started && replica.state.mayExpire) {
      for (const { span, ages } of [...this.#closed, ...this.#replicas])
        if (overlaps(span, replica.span)) replica.ages.times.add(ages.times.checkpoints, this.clock.monotonicMs())
    }
    this.#replicas.add(replica)
  }

  closed(replica: KvReplica): void {
    if (this.#replicas.delete(replica)) this.#closed.add(replica)
  }

  votersOf(key: string): readonly StoreId[] {
    return this.#started?.store.rangeOf(keyBytes(key))?.describe().config.voters ?? []
  }

  askAges(voter: StoreId, key: string, answer: (reply: Uint8Array | null) => void): void {
    const query = staleQuery(keyBytes(key), KvQuery.counterAges)
    this.#started?.gateway.queryAt(voter, query, (_error, reply) => answer(reply ?? null))
  }

  stats(): KvStats {
    const led = this.#ledReplicas()
    return {
      intents: led.reduce((sum, { state }) => sum + state.txns.intents.length, 0),
      committed: this.#started?.coordinator.committed ?? 0,
      aborted: this.#started?.coordinator.aborted ?? { conflict: 0, unavailable: 0, other: 0 },
      expiryLagMs: this.expirer?.lagMs ?? 0,
      lockWaiters: this.lockQueues.size,
      watches: this.watches,
      feeds: led.reduce((sum, { state }) => sum + state.feeds.size, 0),
      historyBytes: led.reduce((sum, { state }) => sum + state.history.bytes, 0),
      snapshots: this.snapshots.size,
    }
  }

  locksReleased(): void {
    this.#started?.gateway.retryParked()
  }

  committed(decision: Decision): void {
    // Deferred, because the range is in the middle of applying an entry.
    queueMicrotask(() => this.#started?.coordinator.complete(decision).catch(retryLater))
  }

  isCoordinating(id: TxnId): boolean {
    return this.#started?.coordinator.isRunning(id) ?? false
  }

  quorumClock(replica: KvReplica): QuorumClock | undefined {
    return this.#track(replica.span.start)?.clock
  }

  #tick(started: Started): void {
    const nowMs = this.clock.monotonicMs()
    if (nowMs - this.#sweptMs > SWEEP_INTERVAL_MS - SLOT_MS / 2) {
      this.#sweptMs = nowMs
      const led = this.#ledReplicas()
      started.janitor.sweep(led)
      this.snapshots.sweep()
      this.#checkExpiry(started, led)
    }
    const untilSweepMs = this.#sweptMs + SWEEP_INTERVAL_MS - nowMs
    const delayMs = started.expirer.tick() ? SLOT_MS : untilSweepMs
    this.#cancelTick = this.timers.after(delayMs, () => this.#tick(started))
  }

  #checkExpiry({ expirer, store }: Started, led: readonly KvReplica[]): void {
    for (const { span, state } of this.#closed)
      if (state.mayExpire && !store.rangeOf(keyBytes(span.start))) expirer.suspect(span)
    this.#closed.clear()
    // Every replica learns the ages of its writes, because any of them can become the leader.
    for (const { ages } of this.#replicas) ages.learn()
    expirer.check(led.filter(({ state }) => state.mayExpire))
    // A waiter for a lock reads nothing until the lock is deleted.
    for (const { overdue } of this.lockQueues.size > 0 ? led : [])
      if (overdue.mayExist) void Promise.try(() => overdue.deleteKeys(this.lockQueues.keys)).catch(retryLater)
  }

  #leads(key: string): boolean {
    return this.#track(key)?.isLeader ?? false
  }

  #ledReplicas(): KvReplica[] {
    return [...this.#replicas].filter(({ span }) => this.#leads(span.start))
  }

  /** null unless this node leads the key's range. */
  #ledRange(key: string): LedRange | null {
    const tracked = this.#track(key)
    const replica = tracked?.isLeader && this.#replicas.values().find(({ span }) => holds(span, key))
    return tracked && replica ? { replica, grace: tracked.grace, clock: tracked.clock } : null
  }

  /** undefined if this node has no replica of the key's range. */
  #track(key: string): Tracked | undefined {
    const range = this.#started?.store.rangeOf(keyBytes(key))
    if (!this.#started || !range) return undefined
    const nowMs = this.clock.monotonicMs()
    if (this.#pauses.wasPaused(nowMs)) this.#tracked = new WeakMap()
    const tracked = this.#tracked.get(range) ?? {
      grace: new RenewalGrace(),
      clock: this.#clockOf(range, this.#started),
      isLeader: false,
    }
    this.#tracked.set(range, tracked)
    tracked.grace.observe(range.leader ?? (range.isLeader ? SELF : null), nowMs)
    if (range.isLeader && !tracked.isLeader) this.#started.expirer.becameLeader()
    tracked.isLeader = range.isLeader
    return tracked
  }

  #clockOf(range: HeldRange, { gateway }: Started): QuorumClock {
    const query = () => staleQuery(range.boundary?.start ?? EMPTY, KvQuery.time)
    return new QuorumClock({
      clock: this.clock,
      timers: this.timers,
      voters: () => range.describe().config.voters,
      ask: (voter, answer) =>
        gateway.queryAt(voter, query(), (_, reply) => answer(reply ? v1.LeaderTime.decode(reply).nowMs : null)),
      onSample: () => gateway.retryParked(),
    })
  }
}

const staleQuery = (key: Uint8Array, kind: number): GatewayRequest => ({
  store: KV_STORE,
  key,
  write: false,
  kind,
  consistency: v1.Consistency.STALE,
  body: EMPTY,
})
