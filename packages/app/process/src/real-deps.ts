/** The real clock, timers and randomness. */
import { randomInt } from 'node:crypto'
import { performance } from 'node:perf_hooks'
import type { Clock, Random, Timers } from '@base-kv/base'

export const realClock: Clock = {
  monotonicMs: () => performance.now(),
  wallMs: () => Date.now(),
}

export const realTimers: Timers = {
  after(delayMs, run) {
    const timer = setTimeout(run, delayMs)
    return () => clearTimeout(timer)
  },
}

export const realRandom: Random = {
  below: (bound) => randomInt(bound),
}

/** Total time since start-up for which the event loop was not idle. */
export const realLoopBusyMs = (): number => performance.eventLoopUtilization().active

/** CPU time of this thread, which is the event loop's. */
export function realLoopCpuMs(): number {
  const { user, system } = process.threadCpuUsage()
  return (user + system) / 1_000
}

/** CPU time of all threads. */
export function realProcessCpuMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1_000
}
