/** Every connection raises its session's version, and the store refuses calls that carry an older one. */
import { v1 } from '@base-kv/protocol/internal'

export interface OwnedSession {
  readonly tenant: string
  readonly client: string
  /** Null skips the check. */
  readonly version: v1.SessionVersion.$Properties | null
}

export class SessionLost extends Error {
  constructor(client: string) {
    super(`the session of client ${client} was taken over by another connection or deleted`)
  }
}

/** @returns the reply @throws SessionLost */
export function checkOwned<Reply extends { readonly result?: v1.InboxResult | null }>(
  { client }: OwnedSession,
  reply: Reply,
): Reply {
  if (reply.result === v1.InboxResult.CONFLICT || reply.result === v1.InboxResult.NO_SESSION)
    throw new SessionLost(client)
  return reply
}
