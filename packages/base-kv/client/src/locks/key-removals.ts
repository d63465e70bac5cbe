/** Removes, in the background, the keys of leases and locks that no caller holds. Otherwise they would last a whole TTL. */
import { type Clock, isRetryableIfIdempotent, retry, type Timers } from '@base-kv/base'
import { delay } from '../abort.ts'

export interface RemovalDeps {
  readonly clock: Clock
  readonly timers: Timers
  /** Aborts when the client is closed. It also identifies the client. */
  readonly closed: AbortSignal
}

interface Removal {
  readonly key: Uint8Array
  readonly ended: Promise<void>
}

/** Per client, so that removals leave room for its other requests in an outage. */
const REMOVALS_MAX = 256
/** A removal is tried for this long plus the TTL. A claim can commit, and start its TTL, only when an outage ends. */
const OUTAGE_MAX_MS = 60_000
const RETRY_PAUSE_MS = 250

const removalsByClient = new WeakMap<AbortSignal, Set<Removal>>()

/**
 * Repeats `remove` after transient failures.
 * @returns resolves, and never rejects, once it has succeeded or given up
 */
export function removeLater(
  key: Uint8Array,
  ttlMs: number,
  remove: (signal: AbortSignal) => Promise<void>,
  deps: RemovalDeps,
): Promise<void> {
  const removals = removalsByClient.get(deps.closed) ?? new Set()
  if (removals.size >= REMOVALS_MAX) return Promise.resolve()
  const ended = repeat(remove, ttlMs + OUTAGE_MAX_MS, deps).then(() => void removals.delete(removal))
  const removal = { key, ended }
  removalsByClient.set(deps.closed, removals.add(removal))
  return ended
}

/** Resolves when the client's present removals of `key` have ended; undefined if it has none. */
export function pendingRemoval(key: Uint8Array, { closed }: RemovalDeps): Promise<unknown> | undefined {
  const removals = [...(removalsByClient.get(closed) ?? [])].filter((one) => Buffer.compare(one.key, key) === 0)
  return removals.length > 0 ? Promise.all(removals.map(({ ended }) => ended)) : undefined
}

async function repeat(
  remove: (signal: AbortSignal) => Promise<void>,
  forMs: number,
  { clock, timers, closed }: RemovalDeps,
): Promise<void> {
  if (closed.aborted) return
  const untilMs = clock.monotonicMs() + forMs
  await retry(() => remove(closed), {
    shouldRetry: (thrown) => isRetryableIfIdempotent(thrown) && clock.monotonicMs() < untilMs,
    pause: () => delay(timers, RETRY_PAUSE_MS, closed),
  }).catch(() => {})
}
