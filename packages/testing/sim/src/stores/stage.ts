/**
 * The event loop of store and node runs: machines, a network, and checks after every event. The seed determines everything.
 *
 * Stores use promises, so the loop drains all microtasks between two events. A store waits only for microtasks and its
 * injected dependencies, so the next thing to happen is always an event from the heap.
 */
import { EventHeap } from '@base-kv/test-kit'
import { Violation } from '../checkers/violation.ts'
import { LocalClock } from '../local-clock.ts'
import { Network } from '../network.ts'
import { Prng } from '../prng.ts'
import { quiescence } from '../quiescence.ts'
import type { SeedOutcome } from '../seed-report.ts'
import { Trace } from '../trace.ts'
import { explain } from '../explain.ts'
import { StoreCoverage } from './coverage.ts'
import { drawLimits, setLimits } from './limits.ts'
import { Machine, type MachineDeps } from './machine.ts'
import { Ownership } from './ownership.ts'
import type { Plan } from './plan.ts'
import { Replicas } from './replicas.ts'
import { exitIfInjected } from './storage-failures.ts'
import type { Packet, World } from './world.ts'

/** The result of one seed. */
export interface Outcome extends SeedOutcome {
  readonly comparisons: number
  readonly ranges: number
  readonly coverage: StoreCoverage['counts']
}

export interface StageOptions {
  readonly draw: (seed: number, prng: Prng) => Plan
  readonly eventsMax: number
  /** The time allowed from the end of the faults until the cluster is healthy. */
  readonly recoveryMsMax: number
  /** Stages that share a heap run in the same simulated time. */
  readonly heap?: EventHeap
}

export class Stage {
  readonly prng: Prng
  readonly plan: Plan
  readonly world: World
  readonly ownership = new Ownership()
  readonly replicas: Replicas
  readonly #seed: number
  readonly #eventsMax: number
  readonly #recoveryMsMax: number
  // An uncaught exception or unhandled rejection.
  #thrown: unknown = null

  /** @param write receives the trace, line by line */
  constructor(seed: number, write: ((line: string) => void) | null, options: StageOptions) {
    const { draw, eventsMax, recoveryMsMax, heap = new EventHeap() } = options
    this.#seed = seed
    this.#eventsMax = eventsMax
    this.#recoveryMsMax = recoveryMsMax
    this.prng = new Prng(seed)
    const drawn = draw(seed, this.prng.fork())
    // A script chooses its own limits.
    const plan = { ...drawn, limits: drawn.limits ?? drawLimits(seed) }
    setLimits(plan.limits)
    const coverage = new StoreCoverage()
    const machines: Machine[] = []
    const network = new Network<Packet>(plan, {
      prng: this.prng.fork(),
      after: (delayMs, run) => heap.after(delayMs, run),
      worldNowMs: () => heap.now,
      coverage,
      deliver: (to, packet) => {
        const process = machines[to]?.process
        process?.enter(() => packet(process))
      },
    })
    this.plan = plan
    this.world = {
      plan,
      heap,
      trace: new Trace(heap, write),
      coverage,
      machines,
      network,
      calm: false,
      endedAt: -1,
      crashed: () => {},
      reshaped: () => {},
      reconfigured: () => {},
    }
    this.replicas = new Replicas(this.ownership, coverage)
    // In a shared heap a script injects the faults, so the plan says nothing about the run.
    if (write && !options.heap)
      write(`seed ${seed} faults ${[...plan.faults].join(',')} ${JSON.stringify({ ...plan, faults: undefined })}`)
  }

  /** @param live performs the run and returns the recovery time */
  async play(live: () => Promise<number>): Promise<Outcome> {
    const { heap, trace } = this.world
    let violation: Outcome['violation'] = null
    let recoveryTimeouts = 0
    const noted = (thrown: unknown): void => this.#noteUncaught(thrown)
    process.on('unhandledRejection', noted)
    process.on('uncaughtException', noted)
    try {
      recoveryTimeouts = await live()
    } catch (thrown) {
      violation = explain(thrown, heap.now)
      trace.add('violation', violation.checker, violation.message)
    } finally {
      process.off('unhandledRejection', noted)
      process.off('uncaughtException', noted)
    }
    return this.outcome(violation, recoveryTimeouts)
  }

  /** Call it once, at the end of the run. */
  outcome(violation: Outcome['violation'], recoveryTimeouts = 0): Outcome {
    const { heap, trace, coverage, machines } = this.world
    for (const machine of machines) machine.process?.countRounds()
    return {
      seed: this.#seed,
      violation,
      hash: trace.hash,
      events: heap.count,
      simulatedMs: heap.now,
      recoveryTimeouts,
      comparisons: this.replicas.comparisons,
      ranges: this.ownership.ranges.length,
      coverage: coverage.counts,
    }
  }

  addMachine(number: number, deps: Pick<MachineDeps, 'open' | 'ended' | 'logged'>): Machine {
    const { drift } = this.plan
    const clock = new LocalClock(
      this.world.heap,
      this.prng.between(1 - drift, 1 + drift),
      this.prng.between(0, 1_000_000),
    )
    const machine = new Machine(this.world, number, clock, {
      ...deps,
      prng: this.prng.fork(),
      watched: (watched, storage) => (this.plan.mayDiverge ? storage : this.replicas.watch(watched, storage)),
    })
    this.world.machines.push(machine)
    return machine
  }

  async until(withinMs: number, done: () => boolean, what = 'the cluster does not begin'): Promise<void> {
    const lastMs = this.world.heap.now + withinMs
    while (!done()) {
      if (this.world.heap.now >= lastMs) throw new Violation('progress', what)
      await this.runUntil(this.world.heap.now + 5)
    }
  }

  /**
   * Runs until nothing is missing, which must happen within the time bound.
   * @param missing returns what is missing, or null
   * @returns the time taken, in election timeouts
   */
  async recover(missing: () => string | null, text: () => string): Promise<number> {
    const { heap } = this.world
    const { electionTimeoutMs } = this.plan.raft
    const begunMs = heap.now
    for (;;) {
      const what = missing()
      if (what === null) return (heap.now - begunMs) / electionTimeoutMs
      if (heap.now - begunMs > this.#recoveryMsMax)
        throw new Violation('progress', `faults are over, still missing: ${what}. ${text()}`)
      await this.runUntil(heap.now + electionTimeoutMs)
    }
  }

  /** @param isDone ends the run early, and is asked after each event */
  async runUntil(untilMs: number, isDone = (): boolean => false): Promise<void> {
    const { heap, machines } = this.world
    const compareGapMs = 2 * this.plan.raft.electionTimeoutMs
    let compareMs = heap.now + compareGapMs
    while (!isDone() && this.#runNext(untilMs)) {
      await quiescence()
      if (this.#thrown !== null && this.world.endedAt !== heap.count) throw this.#thrown
      this.#thrown = null
      this.replicas.check(machines)
      if (heap.now >= compareMs) {
        compareMs = heap.now + compareGapMs
        await this.replicas.compare(machines)
      }
      if (heap.count > this.#eventsMax) throw new Violation('runaway', `${this.#eventsMax} events and no end`)
    }
  }

  #runNext(untilMs: number): boolean {
    try {
      return this.world.heap.runNext(untilMs)
    } catch (thrown) {
      this.#noteUncaught(thrown)
      return true
    }
  }

  #noteUncaught(thrown: unknown): void {
    if (!exitIfInjected(thrown)) this.#thrown ??= thrown
  }
}
