/** Injects the faults of the seed's plan until it is stopped. Each kind has its own timer. */
import type { Prng } from '../prng.ts'
import type { Fault } from './coverage.ts'
import type { Machine } from './machine.ts'
import type { Ownership } from './ownership.ts'
import type { Connections } from './wires.ts'
import type { World } from './world.ts'

/** Faults that usually have no effect, and so count their own coverage. */
const COUNT_THEMSELVES: ReadonlySet<Fault> = new Set(['crashAtEffect', 'wipe', 'quorumLost', 'bitRot'])
/** Faults of all machines at once. They are rarer, or clients would get too little done to check. */
const HIT_ALL: ReadonlySet<Fault> = new Set(['crashAll', 'allDisksSlow'])

/** The action of each fault. */
export type Acts = Partial<Record<Fault, () => void>>

export function startIfDown(machine: Machine): void {
  if (!machine.process && !machine.isGone) machine.start()
}

export class StoreNemesis {
  readonly #world: World
  readonly #prng: Prng
  readonly #connections: Pick<Connections, 'died' | 'reset'>
  readonly #ownership: Ownership
  readonly #more: (nemesis: StoreNemesis) => Acts
  #acts: Acts = {}
  /** The machine that the fault being injected must hit. */
  #victim: Machine | undefined
  #isStopped = false
  #isFrozen = false

  /** @param more additional faults */
  constructor(
    world: World,
    prng: Prng,
    connections: Pick<Connections, 'died' | 'reset'>,
    ownership: Ownership,
    more: (nemesis: StoreNemesis) => Acts = () => ({}),
  ) {
    this.#more = more
    this.#world = world
    this.#ownership = ownership
    this.#prng = prng
    this.#connections = connections
    world.crashed = (machine) => this.#restartLater(machine)
    world.reconfigured = (machine) => this.#crashAtChange(machine)
    world.reshaped = (machine) => {
      this.#crashAfterReshaping(machine)
      this.#stallDataAfterReshaping(machine)
    }
  }

  begin(): void {
    this.#acts = {
      isolate: () => this.#isolate(),
      halves: () => this.#halves(),
      oneWay: () => this.#oneWay(),
      connectionReset: () => this.#reset(),
      crash: () => this.any()?.crash('kill'),
      crashAtEffect: () => this.#crashAtEffect(),
      crashAll: () => this.#crashAll(),
      restart: () => this.#restart(),
      wipe: () => this.#wipe(),
      quorumLost: () => this.#loseQuorums(),
      diskError: () => this.#diskError(),
      slowDisk: () => this.#slowDisk(),
      hungDisk: () => this.#hungDisk(),
      pause: () => this.#pause(),
      drift: () => this.#drift(),
      wallJump: () => this.#wallJump(),
      ...this.#more(this),
    }
    for (const [name, act] of Object.entries(this.#acts)) {
      const { faults, faultGapMs } = this.#world.plan
      if (faults.has(name as Fault)) this.#repeat(name as Fault, faultGapMs * (HIT_ALL.has(name as Fault) ? 4 : 1), act)
    }
  }

  /** Ends all faults. Crashed machines restart, except those in `stayDown`. */
  stop(stayDown: readonly Machine[] = []): void {
    this.#isStopped = true
    this.#world.calm = true
    this.#world.network.calm = true
    this.#world.network.mendAll()
    for (const machine of this.#world.machines) {
      machine.repair()
      if (!stayDown.includes(machine)) startIfDown(machine)
    }
  }

  /** Ends the faults of these machines and of the links between them. */
  heal(machines: readonly Machine[]): void {
    for (const machine of machines) {
      for (const other of machines) this.#world.network.repair(machine.number, other.number)
      machine.repair()
      startIfDown(machine)
    }
  }

  /** Injects a fault now, even one that the plan has not drawn. */
  inject(name: Fault, victim: Machine): void {
    this.#world.trace.add('fault', name, victim.number)
    this.#victim = victim
    this.#acts[name]?.()
    this.#victim = undefined
  }

  #repeat(name: Fault, gapMs: number, act: () => void): void {
    this.#world.heap.after(this.#prng.gap(gapMs), () => {
      if (this.#isStopped) return
      if (this.#isFrozen) return this.#repeat(name, gapMs, act)
      this.#world.trace.add('fault', name)
      if (!COUNT_THEMSELVES.has(name)) this.#world.coverage.add(name)
      act()
      this.#repeat(name, gapMs, act)
    })
  }

  /** Schedules `run` after a delay in election timeouts, unless the nemesis has stopped by then. */
  after(timeouts: number, run: () => void): void {
    this.#world.heap.after(timeouts * this.#prng.between(0.3, 1.2) * this.#world.plan.raft.electionTimeoutMs, () => {
      if (this.#isFrozen) this.after(2, run)
      else if (!this.#isStopped) run()
    })
  }

  /** Whether it injects faults now. */
  get isActive(): boolean {
    return !this.#isStopped && !this.#isFrozen
  }

  /** Until the result is disposed, no fault begins or ends, and no machine restarts. */
  freeze(): Disposable {
    this.#isFrozen = true
    for (const machine of this.#world.machines) {
      machine.disarm()
      if (machine.process?.isStopping) machine.crash('its shutdown is cut short')
    }
    return { [Symbol.dispose]: () => void (this.#isFrozen = false) }
  }

  #restartLater(machine: Machine): void {
    this.#connections.died(machine.number)
    if (this.#isStopped) {
      this.#world.heap.after(10, () => startIfDown(machine))
      return
    }
    // After a data stall the machine stays down for long enough to be removed from its ranges.
    this.after(machine.isDataStalled ? 15 : this.#prng.pick([0.05, 0.5, 2, 6]), () => startIfDown(machine))
  }

  /** A random machine, running or not. */
  target(): Machine {
    return this.#victim ?? this.#prng.pick(this.#world.machines)
  }

  /** A random machine that has a process. */
  any(): Machine | undefined {
    if (this.#victim) return this.#victim
    const up = this.#world.machines.filter((machine) => machine.process)
    return up.length > 0 ? this.#prng.pick(up) : undefined
  }

  cut(links: readonly (readonly [number, number])[]): void {
    const { network } = this.#world
    for (const [from, to] of links) network.cut(from, to)
    this.after(this.#prng.pick([0.5, 2, 5, 10]), () => {
      for (const [from, to] of links) network.mend(from, to)
    })
  }

  pairs(): [number, number][] {
    const numbers = this.#world.machines.map(({ number }) => number)
    return numbers.flatMap((a) => numbers.flatMap((b): [number, number][] => (a === b ? [] : [[a, b]])))
  }

  #isolate(): void {
    const { number } = this.target()
    this.cut(this.pairs().filter((pair) => pair.includes(number)))
  }

  #halves(): void {
    const side = this.#world.machines.map(() => this.#prng.chance(0.5))
    this.cut(this.pairs().filter(([from, to]) => side[from] !== side[to]))
  }

  #oneWay(): void {
    const { number } = this.target()
    const isDeaf = this.#prng.chance(0.5)
    this.cut(this.pairs().filter(([from, to]) => (isDeaf ? to : from) === number))
  }

  #reset(): void {
    const pairs = this.pairs()
    if (pairs.length === 0) return
    const [from, to] = this.#prng.pick(pairs)
    this.#connections.reset(from, to)
  }

  #crashAtEffect(): void {
    const machine = this.any()
    if (machine) machine.effectsUntilCrash = this.#prng.integer(1, 30)
  }

  /** Crashes while a split or merge is durable on only some stores. */
  #crashAfterReshaping(machine: Machine): void {
    if (this.#isStopped || this.#isFrozen || !this.#world.plan.faults.has('crashAtEffect')) return
    if (this.#prng.chance(0.2)) machine.effectsUntilCrash = this.#prng.integer(1, 12)
    if (!this.#prng.chance(0.1)) return
    for (const other of this.#world.machines) other.effectsUntilCrash = this.#prng.integer(1, 12)
  }

  /** Crashes this machine, or all, while a configuration entry is in some logs and not known to be committed. */
  #crashAtChange(machine: Machine): void {
    const { plan, heap, coverage } = this.#world
    // A stalled machine has its crash scheduled already.
    if (!plan.faults.has('crashAtChange') || machine.isDataStalled || !this.#prng.chance(0.08)) return
    heap.after(this.#prng.between(1, 4) * plan.syncMs, () => {
      if (this.#isStopped) return
      coverage.add('crashAtChange')
      if (this.#prng.chance(0.5)) this.#crashAll()
      else machine.crash('at a membership change')
    })
  }

  /** Keeps a split or merge off the disk while the range goes on changing, and then loses it in a crash. */
  #stallDataAfterReshaping(machine: Machine): void {
    const { plan, heap, coverage, trace } = this.#world
    if (this.#isStopped || !plan.faults.has('dataStall') || !this.#prng.chance(0.4)) return
    const { process } = machine
    const stallMs = this.#prng.between(0.5, 3) * plan.raft.electionTimeoutMs
    coverage.add('dataStall')
    trace.add('fault', 'dataStall', machine.number)
    machine.dataStalledUntilMs = heap.now + stallMs
    heap.after(0.99 * stallMs, () => {
      if (!this.#isStopped && machine.process === process) machine.crash('data stalled')
    })
  }

  #crashAll(): void {
    for (const machine of this.#world.machines) if (machine.process) machine.crash('kill all')
  }

  #restart(): void {
    const machine = this.any()
    if (machine?.up) machine.stop()
  }

  #wipe(): void {
    const { trace, coverage } = this.#world
    const machine = this.any()
    if (!machine || !this.canSpare(machine)) return
    machine.crash('wipe')
    machine.wipe()
    coverage.add('wipe')
    trace.add('wiped', machine.number)
  }

  /**
   * Whether the disk can be wiped without data loss: no configuration in any log has this store among fewer than three voters,
   * and no other replica is already missing.
   */
  canSpare(machine: Machine): boolean {
    const { machines } = this.#world
    if (machines.some((other) => !other.up)) return false
    const gone = new Set(machines.flatMap(({ dead }) => dead))
    for (const { up } of machines) {
      for (const { config, damage } of up?.store?.describe().ranges ?? []) {
        if (damage !== '') return false
        for (const voters of [config.voters, config.nextVoters]) {
          if (voters.some((store) => gone.has(store))) return false
          if (voters.includes(machine.store) && voters.length < 3) return false
        }
        if ([...config.learners, ...config.nextLearners].some((store) => gone.has(store))) return false
      }
    }
    return true
  }

  /**
   * Wipes all disks but one. The survivor must have every acknowledged write, so that recovery loses nothing and all
   * invariants still hold.
   */
  #loseQuorums(): void {
    const { machines, trace, coverage } = this.#world
    const survivor = this.any()
    if (!survivor || machines.some((other) => !other.up) || !this.#hasAll(survivor)) return
    trace.add('only one is left', survivor.number)
    coverage.add('quorumLost')
    for (const machine of machines) {
      if (machine === survivor) continue
      machine.crash('wipe')
      machine.wipe()
    }
  }

  #hasAll(survivor: Machine): boolean {
    // It could still lose unsynced writes.
    if (survivor.up?.storage?.log.busySinceMs !== null) return false
    const described = this.#world.machines.flatMap(({ up }) => up?.store?.describe().ranges ?? [])
    const own = new Map((survivor.up?.store?.describe().ranges ?? []).map((range) => [range.id, range]))
    return this.#ownership.living.every(({ id }) => {
      const all = described.filter((range) => range.id === id)
      const here = own.get(id)
      // Its log has the newest term and reaches the highest known commit index, so it has every committed entry.
      return (
        here !== undefined &&
        here.damage === '' &&
        all.every(({ lastTerm, commit }) => lastTerm <= here.lastTerm && commit <= here.lastIndex)
      )
    })
  }

  #diskError(): void {
    const machine = this.any()
    if (machine) machine.writesUntilFailure = 0
  }

  #slowDisk(): void {
    const machine = this.any()
    if (!machine) return
    machine.syncMs = this.#prng.pick([0.05, 0.2, 0.6]) * this.#world.plan.raft.electionTimeoutMs
    this.after(this.#prng.pick([2, 6]), () => (machine.syncMs = this.#world.plan.syncMs))
  }

  #hungDisk(): void {
    const machine = this.any()
    if (machine)
      machine.hungUntilMs = this.#world.heap.now + this.#prng.between(0.5, 6) * this.#world.plan.raft.electionTimeoutMs
  }

  #pause(): void {
    const machine = this.any()
    if (!machine || machine.isPaused) return
    machine.pause()
    this.after(this.#prng.pick([0.3, 1, 3, 8]), () => machine.resume())
  }

  #drift(): void {
    const { drift } = this.#world.plan
    this.any()?.clock.setRate(this.#prng.between(1 - drift, 1 + drift))
  }

  #wallJump(): void {
    const machine = this.any()
    if (machine) machine.wallSkewMs += this.#prng.between(-1, 1) * 3_600_000
  }
}
