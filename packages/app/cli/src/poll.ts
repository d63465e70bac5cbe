import { type PollOptions, pollUntil, type Timers } from '@base-kv/base'

// The client and config packages have the same, but a command such as `cluster down` should not wait for them to load.
const clock = { monotonicMs: (): number => performance.now(), wallMs: (): number => Date.now() }
const timers: Timers = {
  after(delayMs, run) {
    const timer = setTimeout(run, delayMs)
    return () => clearTimeout(timer)
  },
}

/** `pollUntil` in real time. */
export const poll = <T>(probe: Parameters<typeof pollUntil<T>>[0], options: PollOptions): Promise<T | undefined> =>
  pollUntil(probe, options, { clock, timers })
