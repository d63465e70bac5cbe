import type { v1 } from '@base-kv/protocol'
import { isCleanSession } from './clean-session.ts'

export const isSessionExpired = (
  { detachedMs, expirySeconds }: Pick<v1.Session.$Properties, 'detachedMs' | 'expirySeconds'>,
  nowMs: number,
): boolean => Boolean(detachedMs && expirySeconds && nowMs > detachedMs + expirySeconds * 1_000)

/** Whether a client could resume it. `listSessions` also returns clean sessions, and expired ones until they are purged. */
export const isResumable = (session: v1.Session.$Properties, nowMs: number): boolean =>
  !isCleanSession(session) && !isSessionExpired(session, nowMs)
