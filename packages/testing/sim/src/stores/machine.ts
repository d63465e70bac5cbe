/**
 * A machine: a clock, a disk that outlives its processes, and one process, which runs a store or a complete node on a real
 * EngineStorage. All I/O goes through the dependencies injected here. They are disconnected when the process ends, so that it
 * can neither receive nor send.
 */
import { assert, type Clock, KvError, type Log, type LogFields, type StoreId, type Timers } from '@base-kv/base'
import { FIRST_LEVEL, LATEST_LEVEL } from '@base-kv/landscape'
import type { Gateway } from '@base-kv/server'
import { openStorageOver, type Storage, type StorageDeps, type StorageOptions } from '@base-kv/storage'
import type { Store } from '@base-kv/store'
import type { Event } from '@base-kv/test-kit'
import { LocalClock } from '../local-clock.ts'
import { must } from '../checkers/violation.ts'
import type { Prng } from '../prng.ts'
import { actAs, type Actor, runAs } from '../process-time.ts'
import type { StoreSituation } from './coverage.ts'
import { type DiskDeps, SimDatabase } from './database.ts'
import { type ReadDisk, SlowReads } from './slow-reads.ts'
import { exitIfInjected, type StorageCall, StorageFailures } from './storage-failures.ts'
import { idOf } from './store-names.ts'
import type { SharedWorld } from './shared-world.ts'
import { TableReads } from './table-reads.ts'
import { watchValueFiles } from './value-checks.ts'
import { SimValueFiles } from './value-files.ts'

/** The wall-clock time at which every run starts. */
export const BEGINNING_MS = 1_800_000_000_000

export const SERVICE = 'kv.store'
const DISK_BYTES = 128 * 2 ** 30
/** In a run with compaction debt, each machine goes through these write limits. The lowest makes most writes wait. */
const DEBT_LIMITS = [Infinity, 4_000, 40_000, Infinity, 400_000]
const DEBT_PHASE_MS = 400

/** The store or node that a process runs. */
export interface Served {
  readonly store: Store
  readonly gateway: Gateway
  /** Shuts down gracefully. */
  stop(): Promise<void>
}

/** What one store keeps on a disk. */
export interface StoreFiles {
  readonly log: SimDatabase
  readonly data: SimDatabase
  readonly values: SimValueFiles
  store: StoreId
  /** The feature level in the identity file. */
  level: number
}

export interface MachineDeps {
  readonly prng: Prng
  /** Starts the store or node. */
  readonly open: (process: Process) => Promise<Served>
  /** Called when the process has ended. */
  readonly ended?: (process: Process) => void
  readonly logged?: (level: string, message: string, fields: LogFields) => void
  /** Wraps the storage, to observe writes. */
  readonly watched: (machine: Machine, storage: Storage) => Storage
}

/** Holds the files of its first store itself. The checkers inspect only that store. */
export class Machine implements StoreFiles, ReadDisk {
  readonly world: SharedWorld<Machine, Process>
  readonly number: number
  readonly clock: LocalClock
  readonly deps: MachineDeps
  readonly log = new SimDatabase()
  readonly data = new SimDatabase()
  readonly values = new SimValueFiles()
  /** By service: the further stores of a node that hosts several. */
  readonly otherStores = new Map<string, StoreFiles>()
  /** Small files beside the databases. */
  readonly files = new Map<string, string>()
  readonly failures = new StorageFailures()
  process: Process | null = null
  /** It was lost or decommissioned, and never starts again. */
  isGone = false
  /** A bit of its log was flipped, so some of its replicas may be out of service. */
  mayBeCorrupt = false
  store: StoreId
  /** Earlier store IDs of this machine, whose disks were wiped. */
  readonly dead: StoreId[] = []
  level = FIRST_LEVEL
  /** The level that a store records when it opens. That of a complete node is at most the serving level, as in `openStorage`. */
  openingLevel: number
  syncMs: number
  /** Added to every sync. */
  syncDelayMs = 0
  hungUntilMs = 0
  areFilesHung = false
  /** Writes of the applied data hang until then, while those of the log continue. */
  dataStalledUntilMs = Number.NEGATIVE_INFINITY
  /** The write that takes this below zero fails. */
  writesUntilFailure = Infinity
  /** Every write fails. */
  isFull = false
  /** Free space is so low that the store must reject writes. */
  isLow = false
  isCritical = false
  /** The capacity that its stores report. Half of it is free. */
  diskBytes = DISK_BYTES
  /** Free space above the low-space threshold. */
  spareBytes = DISK_BYTES / 4
  /** The rate that compaction allows, in bytes per second. */
  writeLimit = Infinity
  /** Each part of a snapshot takes this long to reach the machine. It stands for a large range. */
  snapshotPartMs = 0
  /** The tables of its first store take as long to scan or verify as if they had this size. */
  tableBytes = 0
  /** A read of its applied data takes this long, unless the key is among the latest `cachedKeys` that were read. */
  missMs: number
  cachedKeys = 0
  readsPerSecond = Infinity
  nextReadStall: Promise<void> | null = null
  /** The CPU usage that its complete node measures, although code takes no time. Set it before the node starts. */
  cpuUsage = 0
  wallSkewMs: number
  effectsUntilCrash = 0
  /** Its event loop is blocked until then. */
  blockedUntilMs: number | null = null
  #isPaused = false
  #held: (() => void)[] = []
  #starts = 0

  constructor(world: SharedWorld<Machine, Process>, number: number, clock: LocalClock, deps: MachineDeps) {
    this.world = world
    this.number = number
    this.openingLevel = world.plan.level ?? LATEST_LEVEL
    this.clock = clock
    this.deps = deps
    this.store = idOf(number, 0)
    this.syncMs = world.plan.syncMs
    this.missMs = world.plan.missMs ?? 0
    this.wallSkewMs = deps.prng.between(-1000, 1000)
  }

  /** The process, once it serves. */
  get up(): Process | null {
    return this.process?.isServing && !this.#isPaused ? this.process : null
  }

  get isPaused(): boolean {
    return this.#isPaused
  }

  get isDataStalled(): boolean {
    return this.dataStalledUntilMs > this.world.heap.now
  }

  /** Cancels the crashes and single failures that are set up but have not happened yet. */
  disarm(): void {
    this.writesUntilFailure = Infinity
    this.effectsUntilCrash = 0
    this.failures.disarm()
  }

  /** Ends all faults of its disk, and a pause. */
  repair(): void {
    this.disarm()
    this.failures.repair()
    this.isFull = this.isLow = false
    this.hungUntilMs = this.syncDelayMs = this.snapshotPartMs = 0
    this.writeLimit = Infinity
    this.dataStalledUntilMs = Number.NEGATIVE_INFINITY
    this.syncMs = this.world.plan.syncMs
    this.log.releaseAll()
    this.data.releaseAll()
    this.values.releaseAll()
    this.resume()
  }

  /** The next read from the disk on the thread pool hangs until the result is disposed. */
  stallRead(): Disposable {
    const { promise, resolve } = Promise.withResolvers<void>()
    this.nextReadStall = promise
    return {
      [Symbol.dispose]: () => {
        this.nextReadStall = null
        resolve()
      },
    }
  }

  /** The files of a further store, which are created on first use. */
  filesOf(service: string): StoreFiles {
    const store = idOf(this.number, this.dead.length, this.otherStores.size + 1)
    const files = this.otherStores.get(service) ?? {
      log: new SimDatabase(),
      data: new SimDatabase(),
      values: new SimValueFiles(),
      store,
      level: FIRST_LEVEL,
    }
    this.otherStores.set(service, files)
    return files
  }

  start(): void {
    assert(!this.process, 'one process at a time')
    this.#starts++
    this.world.trace.add('start', this.number)
    const process = new Process(this, `m${this.number}-${this.#starts}`)
    this.process = process
    process.enter(() => void process.open())
  }

  crash(why: string): void {
    const { process } = this
    if (!process) return
    this.world.trace.add('crash', this.number, why)
    if (!process.isServing) this.world.coverage.add('crashedWhileOpening')
    this.#end(process)
    this.world.endedAt = this.world.heap.count
    this.effectsUntilCrash = 0
    for (const { log, data, values } of [this, ...this.otherStores.values()]) {
      log.crash(this.deps.prng)
      data.crash(this.deps.prng)
      values.crash()
    }
    this.#held = []
    this.#isPaused = false
    this.deps.ended?.(process)
    this.world.crashed(this)
  }

  /** Wipes the disk. The next process has a new store ID. */
  wipe(): void {
    assert(!this.process, 'a disk is not taken from under a process')
    this.dead.push(this.store)
    this.log.wipe()
    this.data.wipe()
    this.values.wipe()
    this.otherStores.clear()
    this.files.clear()
    this.level = FIRST_LEVEL
    this.mayBeCorrupt = false
    this.store = idOf(this.number, this.dead.length)
  }

  /** Shuts down gracefully. */
  stop(): void {
    const { process } = this
    if (!process?.served) return
    process.isStopping = true
    process.enter(() => void this.#stop(process))
  }

  async #stop(process: Process): Promise<void> {
    try {
      await process.served?.stop()
    } catch (thrown) {
      // The process ends even if a write fails during shutdown.
      if (!(thrown instanceof KvError) || thrown.code !== 'StorageFailed') throw thrown
    }
    if (this.process !== process) return
    this.world.trace.add('stopped', this.number)
    this.#end(process)
    this.deps.ended?.(process)
    this.world.crashed(this)
  }

  #end(process: Process): void {
    process.isAlive = false
    this.process = null
    process.countRounds()
  }

  pause(): void {
    this.#isPaused = true
  }

  resume(): void {
    if (!this.#isPaused) return
    this.#isPaused = false
    this.#release()
  }

  #release(): void {
    for (const run of this.#held.splice(0)) this.world.heap.after(0, run)
  }

  /** Delays the process's next events and what it sends to other nodes, as work that takes this long does. */
  block(durationMs: number): void {
    const { heap } = this.world
    const untilMs = (this.blockedUntilMs = (this.blockedUntilMs ?? heap.now) + durationMs)
    heap.after(untilMs - heap.now, () => {
      if (this.blockedUntilMs !== untilMs) return
      this.blockedUntilMs = null
      this.#release()
    })
  }

  /** How far the running event has advanced beyond the simulation's time. Only a machine with slow gets, which it times, sees that. */
  get aheadMs(): number {
    if (this.blockedUntilMs === null || this.missMs === 0) return 0
    return Math.max(0, this.blockedUntilMs - this.world.heap.now)
  }

  hold(run: () => void): void {
    this.#held.push(run)
  }
}

export class Process implements Actor {
  readonly machine: Machine
  readonly host: string
  readonly id: StoreId
  isAlive = true
  isStopping = false
  /** Whether it has run since the last check. */
  hasRun = false
  storage: Storage | null = null
  /** The storage failure that ended it. */
  poison: KvError | null = null
  /** Set once it serves. */
  served: Served | null = null
  readonly clock: Clock
  readonly timers: Timers
  readonly random: Prng
  readonly log: Log
  readonly reads: SlowReads

  constructor(machine: Machine, host: string) {
    this.machine = machine
    this.host = host
    this.id = machine.store
    this.random = machine.deps.prng.fork()
    this.log = this.#makeLog()
    this.clock = {
      monotonicMs: () => machine.clock.nowMs + machine.clock.localMsOf(machine.aheadMs),
      wallMs: () => BEGINNING_MS + machine.world.heap.now + machine.aheadMs + machine.wallSkewMs,
    }
    this.reads = new SlowReads(machine, {
      missMs: () =>
        machine.missMs === 0 || machine.world.plan.isSteady ? machine.missMs : this.random.gap(machine.missMs),
      nowMs: () => machine.world.heap.now,
      aheadMs: () => machine.aheadMs,
      monotonicMs: () => this.clock.monotonicMs(),
      block: (durationMs) => this.isAlive && machine.block(durationMs),
      later: (delayMs, run) => {
        machine.world.coverage.add('readAhead')
        this.#afterWork(delayMs, run)
      },
    })
    this.timers = {
      after: (delayMs, run) => {
        let isDue = true
        const event = this.#afterWork(machine.clock.worldMsOf(delayMs), () => {
          if (isDue) run()
        })
        return () => {
          // A paused machine may hold it already.
          isDue = false
          machine.world.heap.cancel(event)
        }
      },
    }
  }

  get loopBusyMs(): number {
    return this.machine.world.plan.loopBusyShare * this.clock.monotonicMs()
  }

  get activeMs(): number {
    return this.machine.cpuUsage * this.clock.monotonicMs()
  }

  get isServing(): boolean {
    return this.isAlive && this.served !== null && !this.isStopping
  }

  /** Switches to this process, because the store's status depends on its clock. */
  get store(): Store | null {
    this.hasRun = true
    actAs(this)
    return this.served?.store ?? null
  }

  get gateway(): Gateway | null {
    return this.served?.gateway ?? null
  }

  /** Call once, when the process or the run ends. */
  countRounds(): void {
    const rounds = this.served?.store.proposalRounds ?? 0
    if (rounds > 0) this.machine.world.coverage.add('proposalRound', rounds)
  }

  /** Schedules `run`, unless this process has ended by then. A paused machine runs it when it resumes. */
  later(delayMs: number, run: () => void): Event {
    return this.machine.world.heap.after(delayMs, () => this.enter(run))
  }

  /** Like `later`, but counts from the end of the work that blocks. Without a delay, `run` queues up behind the events that have waited. */
  #afterWork(delayMs: number, run: () => void): Event {
    return this.later(delayMs > 0 ? this.machine.aheadMs + delayMs : 0, run)
  }

  enter(run: () => void): void {
    if (!this.isAlive) return
    if (this.machine.isPaused || this.machine.blockedUntilMs !== null) {
      this.machine.hold(() => this.enter(run))
      return
    }
    this.hasRun = true
    runAs(this, run)
  }

  /**
   * A crash point.
   * @returns whether the process survives
   */
  effect(): boolean {
    const { machine } = this
    if (!this.isAlive) return false
    if (machine.effectsUntilCrash > 0 && --machine.effectsUntilCrash === 0) {
      machine.world.coverage.add('crashAtEffect')
      machine.crash('at an effect')
      return false
    }
    return true
  }

  async open(): Promise<void> {
    try {
      this.served = await this.machine.deps.open(this)
    } catch (thrown) {
      // Ignore errors of a process that has already ended.
      if (this.isAlive && !exitIfInjected(thrown)) throw thrown
    }
  }

  /** @throws KvError if this storage call is to fail */
  beforeCall(call: StorageCall): void {
    const { failures, world, number } = this.machine
    const failure = this.isAlive ? failures.take(call, this) : null
    if (!failure) return
    world.trace.add('fails', number, call)
    world.coverage.add(call === 'entries' ? 'logReadFailed' : 'callFailed')
    throw failure
  }

  /** Ends the process, as an uncaught exception does. */
  exit(error: KvError): void {
    if (this.machine.process === this) this.machine.crash(error.message)
  }

  /** Opens a store's storage on the machine's disk. */
  async openStorage(
    options: Partial<StorageOptions>,
    deps: StorageDeps,
    files: StoreFiles = this.machine,
  ): Promise<Storage> {
    const { machine } = this
    const { plan, trace } = machine.world
    const writeLimit = (): number => {
      const phase = Math.floor(machine.world.heap.now / DEBT_PHASE_MS) + machine.number
      const passing = plan.hasCompactionDebt ? (DEBT_LIMITS[phase % DEBT_LIMITS.length] as number) : Infinity
      return Math.min(passing, machine.writeLimit)
    }
    files.level = Math.max(files.level, machine.openingLevel)
    const opened = await openStorageOver(
      {
        log: this.#engine(files.log, 1, null),
        data: { ...this.#engine(files.data, plan.dataSlowness, this.reads), writeLimit },
        values:
          plan.valueFiles &&
          files.values.open({ ...this.#disk(1, () => 0), readsAtOnce: () => files.data.readsAtOnce }),
      },
      {
        ...plan.valueFiles,
        ...options,
        cluster: 'sim',
        identity: { store: files.store, cluster: 'sim', formatVersion: 1, created: '', level: files.level },
        saveIdentity: ({ level = 1 }) =>
          new Promise((resolve) => {
            this.beforeCall('saveIdentity')
            this.later(machine.syncMs + machine.syncDelayMs, () => {
              if (!this.effect()) return
              files.level = level
              if (this.effect()) resolve()
            })
          }),
        onPoison: (error) => this.poisoned(error),
      },
      deps,
    )
    if (plan.valueFiles) watchValueFiles(opened, this, machine.world.coverage)
    if (files === machine) this.storage = machine.deps.watched(machine, opened)
    // Report a realistic capacity, because balancers' decisions on an infinite disk would prove nothing.
    Object.defineProperty(opened, 'space', {
      get: () => ({
        freeBytes: machine.isLow ? machine.diskBytes / 25 : machine.diskBytes / 2,
        totalBytes: machine.diskBytes,
        lowBelowBytes: machine.diskBytes / 2 - machine.spareBytes,
        low: machine.isLow,
        critical: machine.isCritical,
      }),
    })
    for (const found of opened.found)
      trace.add('found', machine.number, found.range, found.replica, found.state, found.reason)
    return opened
  }

  #engine(database: SimDatabase, slowness: number, reads: SlowReads | null): ReturnType<SimDatabase['open']> {
    const { machine } = this
    return database.open({
      ...this.#disk(slowness, () => (database === machine.data ? machine.dataStalledUntilMs : 0)),
      prng: this.random,
      tables: database === machine.data ? new TableReads(machine, (delayMs, run) => this.later(delayMs, run)) : null,
      reads,
    })
  }

  #disk(slowness: number, stalledUntilMs: () => number): DiskDeps {
    const { machine } = this
    const hungUntilMs = () => Math.max(machine.hungUntilMs, stalledUntilMs())
    return {
      later: (delayMs, run) => this.later(delayMs, run),
      syncMs: () =>
        (machine.world.plan.isSteady ? slowness * machine.syncMs : this.random.gap(slowness * machine.syncMs)) +
        machine.syncDelayMs +
        Math.max(0, hungUntilMs() - machine.world.heap.now),
      readMs: () => this.random.between(0, 0.2),
      whenThreadFree: (start) => this.reads.whenThreadFree(start),
      fails: () => {
        if (--machine.writesUntilFailure >= 0) return machine.isFull
        machine.writesUntilFailure = Infinity
        return true
      },
      beforeCall: (call) => this.beforeCall(call),
      effect: () => this.effect(),
    }
  }

  /** Ends the process immediately, as exit code 74 does. */
  poisoned(error: KvError): void {
    this.machine.world.trace.add('poisoned', this.machine.number, error.message)
    if (this.machine.process !== this) return
    this.poison = error
    this.machine.world.coverage.add('poisoned')
    this.machine.crash('poisoned')
  }

  #makeLog(): Log {
    const { trace } = this.machine.world
    const at = (level: string) => (message: string, fields?: LogFields) => {
      if (!this.isAlive) return
      this.machine.deps.logged?.(level, message, fields ?? {})
      const { mayDiverge = false, keepsDisks } = this.machine.world.plan
      must('replicas hold the same', mayDiverge || message !== 'replicas have diverged', () => JSON.stringify(fields))
      must('no false corruption', !keepsDisks || message !== 'a replica is corrupt', () => JSON.stringify(fields))
      const situation = situationOf[message]
      if (situation) this.machine.world.coverage.add(situation)
      if (message === 'split' || message === 'merged') this.machine.world.reshaped(this.machine)
      trace.add('log', this.machine.number, level, message, fields ? JSON.stringify(fields) : '')
    }
    const log: Log = { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error'), child: () => log }
    return log
  }
}

/** Maps a store's log messages to rare situations, for coverage. */
const situationOf: Readonly<Record<string, StoreSituation>> = {
  'created a replica': 'replicaCreated',
  'removed a replica': 'replicaRemoved',
  'installed a snapshot': 'snapshotPulled',
  'all replicas are consistent': 'replicasCompared',
}
