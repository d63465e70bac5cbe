/**
 * Broker and node clocks may differ by up to an hour, yet a message must live as long as its broker specified. A request with
 * timestamps therefore carries the caller's current time, and the receiving node converts them to its own clock.
 */
import type { Clock } from '@base-kv/base'

/** A smaller offset is attributed to network delay. */
const CLOCKS_AGREE_MS = 1_000
/** The tolerated clock error: a clock that is wrong by at most this much expires nothing early. */
export const CLOCKS_DIFFER_MS = 3_600_000

/**
 * How far the caller's clock lags this node's; negative if it is ahead.
 * @param callerMs 0 if the request has no time
 */
export function callerBehindMs(callerMs: number, clock: Clock): number {
  const behindMs = callerMs > 0 ? clock.wallMs() - callerMs : 0
  return Math.abs(behindMs) < CLOCKS_AGREE_MS ? 0 : behindMs
}

export interface TwoClocks {
  /** The time on the node that receives the request. */
  readonly nowMs: number
  /** The caller's time, clamped to the tolerated error; 0 if the clocks agree. */
  readonly callerMs: number
}

/**
 * The current time on both clocks.
 * @param callerMs 0 if the request has no time
 */
export function twoClocks(callerMs: number, clock: Clock): TwoClocks {
  const nowMs = clock.wallMs()
  const behindMs = callerBehindMs(callerMs, clock)
  if (behindMs === 0) return { nowMs, callerMs: 0 }
  const clampedMs = Math.max(-CLOCKS_DIFFER_MS, Math.min(behindMs, CLOCKS_DIFFER_MS))
  return { nowMs, callerMs: Math.max(1, nowMs - clampedMs) }
}

/**
 * Shifts the messages' expiry times by `behindMs`.
 * @returns whether any message expires
 */
export function moveExpiry(messages: readonly { expiresMs?: number | null }[], behindMs: number): boolean {
  const expiring = messages.filter(({ expiresMs }) => expiresMs)
  for (const message of expiring) message.expiresMs = Math.max(1, (message.expiresMs ?? 0) + behindMs)
  return expiring.length > 0
}
