import { setTimeout as sleep } from 'node:timers/promises'

type Pending = undefined | null | false
type Probe<T> = () => Promise<T | Pending> | T | Pending

const PAUSE_MIN_MS = 2
const PAUSE_MAX_MS = 100

/**
 * Polls `probe` until it returns something other than `undefined`, `null` or `false`, and returns that. A probe that throws is
 * polled again. After `withinMs` (default 60 s) it fails with the last error and `what`, or the probe's source text.
 */
export function until<T>(what: string, probe: Probe<T>, withinMs?: number): Promise<T>
export function until<T>(probe: Probe<T>, withinMs?: number): Promise<T>
export function until<T>(first: string | Probe<T>, second?: Probe<T> | number, third?: number): Promise<T> {
  if (typeof first === 'string') return poll(first, second as Probe<T>, { withinMs: third })
  return poll(String(first), first, { withinMs: second as number | undefined })
}

interface PollOptions {
  readonly withinMs?: number | undefined
  /** A fixed pause between probes, for callers that measure the wait. */
  readonly pauseMs?: number
  /** Selects errors of the probe that end the wait immediately. */
  readonly isFatal?: (thrown: unknown) => boolean
}

/** `until` with options. */
export async function poll<T>(
  what: string,
  probe: Probe<T>,
  { withinMs = 60_000, pauseMs, isFatal }: PollOptions,
): Promise<T> {
  const startMs = performance.now()
  let lastError = ''
  for (;;) {
    const probedMs = performance.now()
    try {
      const result = await probe()
      if (result !== undefined && result !== null && result !== false) return result
    } catch (thrown) {
      if (isFatal?.(thrown)) throw thrown
      lastError = `; last error: ${String(thrown)}`
    }
    const nowMs = performance.now()
    if (nowMs - startMs > withinMs) throw new Error(`timed out after ${withinMs} ms waiting for: ${what}${lastError}`)
    // The nodes under test may share this thread or its core, so slow probes and long waits poll less often.
    await sleep(
      pauseMs ?? Math.min(PAUSE_MAX_MS, Math.max(PAUSE_MIN_MS, 3 * (nowMs - probedMs), (nowMs - startMs) / 100)),
    )
  }
}
