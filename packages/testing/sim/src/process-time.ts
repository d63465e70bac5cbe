/**
 * Redirects Node's timers, clocks and randomness to the simulated process that is running, so that code which uses
 * `setTimeout`, `performance.now` or `randomUUID` is deterministic too.
 *
 * In a random run, one process does all that an event causes, microtasks included, so the running process is the one that
 * was entered last. A script also continues in those microtasks, so a scripted run follows the asynchronous context instead.
 */
import { AsyncLocalStorage } from 'node:async_hooks'
import { syncBuiltinESMExports } from 'node:module'
import type { Clock, Random, Timers } from '@base-kv/base'
import { builtinReplacements } from './builtin-hooks.ts'

export interface Actor {
  readonly clock: Clock
  readonly random: Random
  /** They stop firing when the actor ends. */
  readonly timers: Timers
  /** What `eventLoopUtilization` reports as its active time. Default: 0. */
  readonly activeMs?: number
}

type Callback = (...args: unknown[]) => void

const context = new AsyncLocalStorage<Actor>()
let lastEntered: Actor | null = null
let script: Actor | null = null

/** In a random run, attributes the code that follows to `actor`. */
export function actAs(actor: Actor): void {
  lastEntered = actor
}

/** Attributes `run`, and the microtasks that it causes, to `actor`. */
export function runAs<T>(actor: Actor, run: () => T): T {
  lastEntered = actor
  return script ? context.run(actor, run) : run()
}

/** The clock and timers of the real machine. */
export const realTime = {
  nowMs: performance.now.bind(performance),
  /** Runs after all microtasks. */
  soon: setImmediate,
  after: setTimeout,
}

/**
 * @param scriptActor for a scripted run: owns the code that runs outside of every simulated process.
 * @returns a function that restores real time
 */
export function installProcessTime(scriptActor: Actor | null = null): () => void {
  script = scriptActor
  const hex = (digits: number): string =>
    Array.from({ length: digits }, () => currentActor().random.below(16).toString(16)).join('')
  const restores = [
    replace(globalThis, {
      // Node rounds shorter delays up to a millisecond.
      setTimeout: (run: Callback, delayMs = 1, ...args: unknown[]) => new Timer(run, args, Math.max(delayMs, 1)),
      setInterval: (run: Callback, delayMs = 1, ...args: unknown[]) => new Timer(run, args, Math.max(delayMs, 1), true),
      setImmediate: (run: Callback, ...args: unknown[]) => new Timer(run, args, 0),
      clearTimeout: clearing(clearTimeout),
      clearInterval: clearing(clearInterval),
      clearImmediate: clearing(clearImmediate),
    }),
    replace(Math, { random: () => currentActor().random.below(2 ** 32) / 2 ** 32 }),
    replace(Date, { now: () => Math.floor(currentActor().clock.wallMs()) }),
    replace(performance, {
      now: () => currentActor().clock.monotonicMs(),
      eventLoopUtilization: () => ({ utilization: 0, active: currentActor().activeMs ?? 0, idle: 0 }),
    }),
    replace(process, { pid: 1, threadCpuUsage: () => ({ user: 0, system: 0 }) }),
    replace(builtinReplacements, {
      randomInt: (first: number, end?: number) =>
        end === undefined ? currentActor().random.below(first) : first + currentActor().random.below(end - first),
      randomUUID: () => `${hex(8)}-${hex(4)}-4${hex(3)}-8${hex(3)}-${hex(12)}`,
      availableParallelism: () => 4,
      setTimeout: (delayMs?: number, value?: unknown) => new Promise((resolve) => setTimeout(resolve, delayMs, value)),
      setImmediate: (value?: unknown) => new Promise((resolve) => setImmediate(resolve, value)),
    }),
  ]
  syncBuiltinESMExports()
  return () => {
    for (const restore of restores) restore()
    script = lastEntered = null
  }
}

export function currentActor(): Actor {
  const actor = script ? (context.getStore() ?? script) : lastEntered
  if (actor) return actor
  throw new Error('simulated code runs outside of any simulated process')
}

/** @returns a function that restores the properties */
function replace(target: object, values: Readonly<Record<string, unknown>>): () => void {
  const originals = Object.keys(values).map((name) => [name, Object.getOwnPropertyDescriptor(target, name)] as const)
  for (const [name, value] of Object.entries(values)) {
    Object.defineProperty(target, name, { value, configurable: true, writable: true })
  }
  return () => {
    for (const [name, original] of originals) {
      if (original) Object.defineProperty(target, name, original)
      else Reflect.deleteProperty(target, name)
    }
  }
}

function clearing<Real>(clearReal: (timer: Real) => void): (timer: Timer | Real) => void {
  return (timer) => (timer instanceof Timer ? timer.cancel() : clearReal(timer))
}

/** The part of Node's `Timeout` that the product and its dependencies use. */
class Timer {
  readonly #start: () => void
  #cancel: () => void = () => {}

  constructor(run: Callback, args: readonly unknown[], delayMs: number, repeats = false) {
    const { timers } = currentActor()
    this.#start = () => {
      this.#cancel = timers.after(delayMs, () => {
        if (repeats) this.#start()
        run(...args)
      })
    }
    this.#start()
  }

  cancel(): void {
    this.#cancel()
  }

  refresh(): this {
    this.#cancel()
    this.#start()
    return this
  }

  ref(): this {
    return this
  }

  unref(): this {
    return this
  }
}
