/**
 * Runs a script against simulated clusters. The script is ordinary asynchronous code: whenever it waits, the next event
 * runs. As long as it waits only for simulated things, the seed determines the whole run.
 */
import { runInThisContext } from 'node:vm'
import { EventHeap } from '@base-kv/test-kit'
import { Violation } from '../checkers/violation.ts'
import { Guest } from '../nodes/guest.ts'
import { Prng } from '../prng.ts'
import { installProcessTime, realTime } from '../process-time.ts'
import { quiescence } from '../quiescence.ts'
import type { Plan } from '../stores/plan.ts'
import { Stage } from '../stores/stage.ts'

const SIMULATED_MS_MAX = 60 * 60_000
const EVENTS_MAX = 5_000_000
const UNCAUGHT = ['uncaughtException', 'unhandledRejection'] as const
const HANG_HINT = 'it may be waiting for a crashed node, or for real I/O outside withTimeStopped()'

/** Jest gives each test file a copy of `process`, which receives no events. */
const realProcess: NodeJS.EventEmitter = runInThisContext('process')

let running: Simulation | null = null

/** @throws Error outside of a script */
export function currentSimulation(): Simulation {
  if (running) return running
  throw new Error('no simulation is running; import `test` from @base-kv/sim/stores or @base-kv/sim/nodes')
}

export class Simulation {
  readonly heap = new EventHeap()
  /** The process in which the script and its clients run. It never fails. */
  readonly guest: Guest
  readonly stages: Stage[] = []
  readonly #prng: Prng
  readonly #write: ((line: string) => void) | null
  readonly #cleanups: (() => unknown)[] = []
  #uncaught: { readonly thrown: unknown } | null = null
  #realWork = 0
  #followsRealTime = false
  /** Simulated time that has passed since the last real wait. */
  #aheadMs = 0
  #isAborted = false

  /** @param write receives the trace, line by line. */
  constructor(seed: number, write: ((line: string) => void) | null = null) {
    this.#prng = new Prng(seed)
    this.#write = write
    this.guest = new Guest(this, this.#prng.fork())
  }

  /** Equal for two runs that did the same. */
  get hash(): string {
    return [this.heap.count, ...this.stages.map(({ world }) => world.trace.hash)].join('-')
  }

  get isReplayable(): boolean {
    return !this.#followsRealTime
  }

  /** @throws what the script throws, what a node leaves uncaught, or a Violation */
  async run<T>(script: () => T | Promise<T>): Promise<T> {
    if (running) throw new Error('another simulation is running')
    running = this
    const restores = [installProcessTime(this.guest), this.#catchUncaught()]
    try {
      return await this.#drive(script)
    } finally {
      try {
        for (const cleanup of this.#cleanups.toReversed()) await this.#drive(cleanup)
      } finally {
        for (const restore of restores) restore()
        running = null
      }
    }
  }

  /** Makes `run` fail, for a script that has exceeded its real time. */
  abort(): void {
    this.#isAborted = true
  }

  /** Adds the machines, network and checkers of one cluster. */
  addStage(plan: Plan): Stage {
    const bounds = { eventsMax: EVENTS_MAX, recoveryMsMax: SIMULATED_MS_MAX }
    const stage = new Stage(this.#prng.uint32(), this.#write, { ...bounds, draw: () => plan, heap: this.heap })
    this.stages.push(stage)
    return stage
  }

  /** Runs `cleanup` after the script, also if that fails. Only real resources need it. */
  defer(cleanup: () => unknown): void {
    this.#cleanups.push(cleanup)
  }

  async withTimeStopped<T>(work: () => Promise<T>): Promise<T> {
    this.#realWork++
    try {
      return await work()
    } finally {
      this.#realWork--
    }
  }

  followRealTime(): void {
    this.#followsRealTime = true
  }

  async #drive<T>(work: () => T | Promise<T>): Promise<T> {
    const results: PromiseSettledResult<T>[] = []
    void Promise.allSettled([Promise.resolve().then(work)]).then((settled) => results.push(...settled))
    for (;;) {
      await quiescence()
      this.#check()
      const [result] = results
      if (result?.status === 'fulfilled') return result.value
      if (result) throw result.reason
      await this.#step()
    }
  }

  /** Runs the next event, or waits a millisecond of real time. */
  #step(): Promise<void> | void {
    const { heap } = this
    if (this.#realWork > 0) return realMillisecond()
    const beforeMs = heap.now
    try {
      heap.runNext(this.#followsRealTime ? beforeMs + 1 - this.#aheadMs : SIMULATED_MS_MAX)
    } catch (thrown) {
      this.#uncaught ??= { thrown }
    }
    if (!this.#followsRealTime) return
    // Lost time is never made up, so a blocked event loop causes no simulated timeout.
    this.#aheadMs += heap.now - beforeMs
    if (this.#aheadMs < 0.999) return
    this.#aheadMs = 0
    return realMillisecond()
  }

  #check(): void {
    const { heap, stages } = this
    const uncaught = this.#uncaught
    this.#uncaught = null
    // The code of a crashed process runs on until the end of that event, and what it throws there is meaningless.
    if (uncaught && !stages.some(({ world }) => world.endedAt === heap.count)) throw uncaught.thrown
    for (const { plan, replicas, world } of stages) if (!plan.mayDiverge) replicas.check(world.machines)
    if (this.#isAborted) throw new Violation('progress', 'the script was aborted')
    if (heap.now >= SIMULATED_MS_MAX || heap.count > EVENTS_MAX)
      throw new Violation('progress', `the script has not ended after ${heap.count} events; ${HANG_HINT}`)
  }

  /** @returns a function that restores the previous listeners */
  #catchUncaught(): () => void {
    const note = (thrown: unknown): void => {
      this.#uncaught ??= { thrown }
    }
    const previous = UNCAUGHT.map((event) => [event, realProcess.listeners(event)] as const)
    for (const event of UNCAUGHT) realProcess.removeAllListeners(event).on(event, note)
    return () => {
      for (const [event, listeners] of previous) {
        realProcess.off(event, note)
        for (const listener of listeners) realProcess.on(event, listener as () => void)
      }
    }
  }
}

const realMillisecond = (): Promise<void> => new Promise((resolve) => void realTime.after(resolve, 1))

/** Lets simulated time pass. */
export const sleep = (delayMs: number): Promise<void> =>
  new Promise((resolve) => void currentSimulation().guest.timers.after(delayMs, resolve))

/** Runs real I/O, such as reading a file, while no event runs. `work` must not wait for a timer or a node. */
export const withTimeStopped = <T>(work: () => Promise<T>): Promise<T> => currentSimulation().withTimeStopped(work)

/** For a script whose nodes use real files or sockets: time passes no faster than real time, and the run cannot be replayed. */
export const followRealTime = (): void => currentSimulation().followRealTime()
