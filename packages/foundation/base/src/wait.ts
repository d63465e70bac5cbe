/** Waiting on injected timers, so that it also works in simulated time. */
import type { Clock, Timers } from './time-and-random.ts'

export const sleep = (timers: Timers, delayMs: number): Promise<void> =>
  new Promise((resolve) => void timers.after(delayMs, resolve))

export interface PollOptions {
  /** The pause between probes. */
  readonly intervalMs: number
  /** Default: no limit. */
  readonly timeoutMs?: number
}

type Pending = undefined | null | false

/**
 * Calls `probe` until it returns something other than `undefined`, `null` or `false`. An error of the probe ends the wait.
 * @returns that result, or `undefined` if the probe at or after the deadline had none
 */
export async function pollUntil<T>(
  probe: () => T | Pending | Promise<T | Pending>,
  { intervalMs, timeoutMs = Infinity }: PollOptions,
  { clock, timers }: { readonly clock: Clock; readonly timers: Timers },
): Promise<T | undefined> {
  const deadlineMs = clock.monotonicMs() + timeoutMs
  for (;;) {
    const result = await probe()
    if (result !== undefined && result !== null && result !== false) return result
    if (clock.monotonicMs() >= deadlineMs) return undefined
    await sleep(timers, intervalMs)
  }
}

/** Settles as `work` does, or with `undefined` after `timeoutMs`. The work continues, and a later rejection is ignored. */
export function withTimeout<T>(timers: Timers, timeoutMs: number, work: Promise<T>): Promise<T | undefined> {
  return new Promise((resolve, reject) => {
    const cancel = timers.after(timeoutMs, () => resolve(undefined))
    void work.then(resolve, reject).finally(cancel)
  })
}
