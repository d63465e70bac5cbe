/** The part of kv.store that a node's replicas share: it connects them to the coordinator, the expirer and the janitor. */
import { type Clock, type Log, PauseDetector, type Timers } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { Range } from '@base-kv/range'
import type { Gateway, GatewayRequest } from '@base-kv/server'
import { keyBytes } from '@base-kv/storage'
import { Caller, retryLater } from './caller.ts'
import { Expirer } from './expiry/expirer.ts'
import { SLOT_MS } from './expiry/expiry-queue.ts'
import { ExpiryScan } from './expiry/expiry-scan.ts'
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
import { overlaps } from './spans.ts'
import { expiryVersion, type Lifetime } from './state/entry.ts'
import { type AbortCounts, TxnCoordinator } from './txn/coordinator.ts'
import type { Decision, TxnId } from './txn/txn-table.ts'
import { WatchStats } from './watch/watch-stats.ts'

export interface KvRuntimeOptions {
  /** Expiry timers in memory for each of short TTLs, long TTLs and leased keys. Default 50,000. */
  readonly timersPerClassMax?: number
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
  rangeOf(
    key: Uint8Array,
  ): (Pick<Range, 'isLeader' | 'boundary' | 'describe'> & Partial<Pick<Range, 'leader'>>) | undefined
}

type HeldRange = NonNullable<ReturnType<KvRuntimeStore['rangeOf']>>

/** What a node keeps about each range that it holds. */
interface Tracked extends LedRange {
  isLeader: boolean
}

interface Started {
  readonly gateway: Gateway
  readonly store: KvRuntimeStore
  readonly caller: Caller
  readonly coordinator: TxnCoordinator
  readonly janitor: Janitor
}

const SWEEP_INTERVAL_MS = 1_000
/** A longer gap between sweeps means that the process was paused, and holders had no chance to renew. */
const PAUSED_AFTER_MS = 3_000
const SCANS_MAX = 2
/** Stands for the leader if the store does not name it. */
const SELF = 'self'

export class KvRuntime implements KvReplicaDeps {
  readonly clock: Clock
  readonly clusterClock: Clock
  readonly timers: Timers
  readonly lockQueues: LockQueues
  readonly turnQueues: LockQueues
  /** To be passed to `kvService`. */
  readonly watches: WatchStats = new WatchStats()
  /** To be passed to `kvService`. */
  readonly snapshots: Snapshots
  isStopped = false
  readonly #log: Log
  readonly #expirer: Expirer
  readonly #replicas = new Map<KvReplica, ExpiryScan>()
  readonly #scanning = new Set<ExpiryScan>()
  /** Since the last sweep. */
  readonly #closed = new Map<KvReplica, ExpiryScan>()
  #tracked = new WeakMap<HeldRange, Tracked>()
  readonly #pauses = new PauseDetector(PAUSED_AFTER_MS)
  #started: Started | null = null
  #sweptMs = Number.NEGATIVE_INFINITY
  #cancelTick = (): void => {}

  constructor(options: KvRuntimeOptions, deps: KvRuntimeDeps) {
    const { timersPerClassMax = 50_000, snapshotMemoryBytesMax = 64 * 1024 * 1024 } = options
    const { clock, clusterClock = clock, timers, log } = deps
    this.clock = clock
    this.clusterClock = clusterClock
    this.timers = timers
    this.#log = log
    const queueDeps = { clock: clusterClock, timers, leads: (key: string) => Boolean(this.#rangeOf(key)) }
    this.lockQueues = new LockQueues(lockPolicy, queueDeps)
    this.turnQueues = new LockQueues(turnPolicy, queueDeps)
    this.snapshots = new Snapshots({ memoryBytesMax: snapshotMemoryBytesMax }, this)
    this.#expirer = new Expirer(timersPerClassMax, { clock, clusterClock, rangeOf: (key) => this.#rangeOf(key) })
  }

  /** Replicas open, and may apply entries, before this is called. */
  start(gateway: Gateway, store: KvRuntimeStore): void {
    const { clock, timers } = this
    const caller = new Caller(gateway, KV_STORE)
    const coordinator = new TxnCoordinator({ gateway, clock, timers })
    gateway.coordinators.set(KV_STORE, (request, reply) => void coordinator.execute(request, reply))
    this.#started = { gateway, store, caller, coordinator, janitor: new Janitor({ clock, caller, coordinator }) }
    if (store.id && store.ranges) this.snapshots.start(gateway, store as SnapshotStore)
    this.#tick(this.#started)
  }

  /** Also ends long polls, which would delay a graceful shutdown. */
  stop(): void {
    this.isStopped = true
    this.#cancelTick()
    this.lockQueues.clear()
    this.turnQueues.clear()
    this.snapshots.stop()
    for (const replica of this.#replicas.keys()) replica.close()
  }

  get epoch(): string {
    return this.#started?.store.epoch?.epoch ?? ''
  }

  opened(replica: KvReplica, isFromSnapshot: boolean): void {
    const { clock, timers } = this
    if (isFromSnapshot) this.#expirer.queue.deleteSpan(replica.span)
    const key = keyBytes(replica.span.start)
    const scan = new ExpiryScan(replica, {
      clock,
      timers,
      expirer: this.#expirer,
      voters: () => this.#started?.store.rangeOf(key)?.describe().config.voters ?? [],
      ask: (voter, answer) =>
        this.#started?.gateway.queryAt(voter, staleQuery(key, KvQuery.counterAges), (_error, reply) =>
          answer(reply ?? null),
        ),
    })
    replica.expiry = scan
    // After a split, merge or upgrade, the same keys were in other replicas of this node.
    if (this.#started && replica.state.mayExpire) {
      for (const [{ span }, { times }] of [...this.#closed, ...this.#replicas])
        if (overlaps(span, replica.span)) scan.times.add(times.checkpoints, clock.monotonicMs())
    }
    this.#replicas.set(replica, scan)
  }

  closed(replica: KvReplica): void {
    const scan = this.#replicas.get(replica)
    if (scan) this.#closed.set(replica, scan)
    this.#replicas.delete(replica)
  }

  lifetimeChanged(replica: KvReplica, key: string, revision: number, lifetime: Lifetime | null, valueBytes = 0): void {
    if (!lifetime) return this.#expirer.queue.delete(key)
    const scan = this.#replicas.get(replica)
    scan?.track(scan.timerOf(key, revision, lifetime, valueBytes))
  }

  remainingMs(replica: KvReplica, key: string, revision: number, lifetime: Lifetime): number {
    const version = expiryVersion(revision, lifetime)
    const timer = replica.expiry?.timerOf(key, revision, lifetime) ?? {
      ...lifetime,
      key,
      version,
      sinceMs: this.clock.monotonicMs(),
      valueBytes: 0,
    }
    return this.#expirer.remainingMs(timer, this.#track(key)?.clock)
  }

  counterAges(replica: KvReplica): Uint8Array | undefined {
    return this.#replicas.get(replica)?.times.encode(this.clock.monotonicMs())
  }

  stats(): KvStats {
    const led = [...this.#replicas.keys()].filter(({ span }) => this.#rangeOf(span.start))
    return {
      intents: led.reduce((sum, { state }) => sum + state.txns.intents.length, 0),
      committed: this.#started?.coordinator.committed ?? 0,
      aborted: this.#started?.coordinator.aborted ?? { conflict: 0, unavailable: 0, other: 0 },
      expiryLagMs: this.#expirer.lagMs,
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
      started.janitor.sweep([...this.#replicas.keys()].filter(({ span }) => this.#rangeOf(span.start)))
      this.snapshots.sweep()
      this.#keepTime()
      this.#startScans(started.caller)
    }
    this.#expirer.tick(started.caller)
    const delayMs = this.#expirer.queue.size > 0 ? SLOT_MS : SWEEP_INTERVAL_MS
    this.#cancelTick = this.timers.after(delayMs, () => this.#tick(started))
  }

  #startScans(caller: Caller): void {
    const nowMs = this.clock.monotonicMs()
    const due = [...this.#replicas].filter(([, scan]) => scan.dueMs <= nowMs && !this.#scanning.has(scan))
    for (const [{ span }, scan] of due.sort(([, a], [, b]) => a.dueMs - b.dueMs)) {
      if (this.#scanning.size >= SCANS_MAX) return
      const range = this.#rangeOf(span.start)
      if (!range) continue
      this.#scanning.add(scan)
      void scan
        .run(caller, range)
        .catch((thrown: unknown) =>
          this.#log.warn('could not scan a range for expiring keys', { error: String(thrown) }),
        )
        .finally(() => {
          this.#scanning.delete(scan)
          this.#startScans(caller)
        })
    }
  }

  /** Every replica does this, so that any of them can take over the range's timers. */
  #keepTime(): void {
    this.#closed.clear()
    for (const scan of this.#replicas.values()) {
      scan.checkpoint()
      scan.learn()
    }
  }

  /** null if this node follows the key's range; undefined if it has no replica of it. */
  #rangeOf(key: string): LedRange | null | undefined {
    const tracked = this.#track(key)
    return tracked && (tracked.isLeader ? tracked : null)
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
