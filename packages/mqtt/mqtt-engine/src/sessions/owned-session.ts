/** Every connection raises its session's version, and the store refuses calls that carry an older one. */
import { v1 } from '@base-kv/protocol'
import { Reason, withReason } from '../packets/reasons.ts'

export interface OwnedSession {
  readonly tenant: string
  readonly client: string
  /** Null skips the check. */
  readonly version: v1.SessionVersion.$Properties | null
}

export class SessionLost extends Error {
  constructor(client: string) {
    super(`the session of client ${client} was taken over by another connection or deleted`)
    withReason(Reason.sessionTakenOver, this)
  }
}

/** Whether no other connection has taken a session over since it was read. Its owner may have detached it. */
export function hasSameOwner(before: v1.Session.$Properties | null | undefined, now: v1.Session.$Properties): boolean {
  if (!before || before.version?.incarnation !== now.version?.incarnation) return false
  const changes = (now.version?.mod ?? 0) - (before.version?.mod ?? 0)
  return (
    changes === 0 || (changes === 1 && !before.detachedMs && Boolean(now.detachedMs) && before.broker === now.broker)
  )
}

/**
 * @returns the reply
 * @throws SessionLost
 */
export function checkOwned<Reply extends { readonly result?: v1.InboxResult | null }>(
  { client }: OwnedSession,
  reply: Reply,
): Reply {
  if (reply.result === v1.InboxResult.CONFLICT || reply.result === v1.InboxResult.NO_SESSION)
    throw new SessionLost(client)
  return reply
}
