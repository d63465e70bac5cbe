/** The bounds on a broker's concurrent calls to the stores. Their leases keep an unavailable range from blocking the others. */
import { Semaphore, type Timers } from '@base-kv/base'
import { LARGE_MESSAGE_BYTES } from './packets/message-limits.ts'

const STEPS_MAX = 512
const STEPS_LEASE_MS = 1_000
const RESERVATIONS_LEASE_MS = 2_000

const timers: Timers = {
  after(delayMs, run) {
    const timer = setTimeout(run, delayMs)
    return () => clearTimeout(timer)
  },
}

/**
 * Bounds the steps that a broker takes for many sessions at once, as in a large fan-out or a storm of reconnects. Without it,
 * their calls would time out or be refused while they wait for each other, and each retry would add to the load.
 */
export const newThrottle = (): Semaphore =>
  new Semaphore({ limit: STEPS_MAX, lease: { durationMs: STEPS_LEASE_MS, timers } })

/** Bounds the bytes of large calls. Use it with `withReservation`. */
export const newReservations = (roomBytes: () => number): Semaphore =>
  new Semaphore({ limit: roomBytes, lease: { durationMs: RESERVATIONS_LEASE_MS, timers, isPerCall: true } })

/** Runs a call that reads or writes this many bytes. A small one never waits. */
export const withReservation = <Result>(
  reservations: Semaphore,
  bytes: number,
  call: () => Promise<Result>,
): Promise<Result> => (bytes <= LARGE_MESSAGE_BYTES ? call() : reservations.run(call, bytes))
