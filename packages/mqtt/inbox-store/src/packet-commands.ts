/** Commands for a client's incoming QoS 2 packets and its will. */
import { v1 } from '@base-kv/protocol'
import type { RangeWriter } from '@base-kv/range'
import type { ClientKeys, SessionKeys } from './inbox-keys.ts'
import { createSession } from './owner-commands.ts'
import { encodeSession } from './session-record.ts'
import { defaultsOf, isStale, liveSession } from './session.ts'

const { INBOX_DONE, NO_SESSION, CONFLICT, ABSENT, LIMIT_REACHED } = v1.InboxResult

export function putIncoming(
  request: v1.IncomingRequest,
  keys: ClientKeys,
  state: RangeWriter,
): v1.IncomingReply.$Properties {
  const { packet, version } = request
  const messageId = request.messageId ?? 0
  const live = liveSession(keys, state, request)
  if (live && isStale(live, version)) return { result: CONFLICT }
  if (live === null && version) return { result: NO_SESSION }
  const session = live ?? createSession(request, keys, state)
  const contents = keys.contentsOf(session.version.incarnation)
  const ids = incomingIds(contents, state)
  if (!ids.includes(messageId)) {
    if (ids.length >= defaultsOf(request).incomingMax) return { result: LIMIT_REACHED }
    state.put(contents.incoming, v1.StoredIncoming.encode({ messageIds: [...ids, messageId] }).finish())
  }
  if (live === null) state.put(keys.session, encodeSession(session))
  state.put(contents.incomingPacket(messageId), packet)
  return { result: INBOX_DONE, version: session.version }
}

/** Without `messageId`, deletes all of them. */
export function deleteIncoming(
  { messageId, version }: v1.IncomingRequest,
  keys: ClientKeys,
  state: RangeWriter,
): v1.IncomingReply.$Properties {
  // Expiry is not checked, because this call shows that the client is connected.
  const session = liveSession(keys, state)
  if (session === null) return { result: NO_SESSION }
  if (isStale(session, version)) return { result: CONFLICT }
  const contents = keys.contentsOf(session.version.incarnation)
  const ids = incomingIds(contents, state)
  const deleted = messageId == null ? ids : ids.filter((id) => id === messageId)
  if (deleted.length === 0) return { result: ABSENT }
  const messageIds = ids.filter((id) => !deleted.includes(id))
  for (const id of deleted) state.delete(contents.incomingPacket(id))
  if (messageIds.length === 0) state.delete(contents.incoming)
  else state.put(contents.incoming, v1.StoredIncoming.encode({ messageIds }).finish())
  return { result: INBOX_DONE }
}

const incomingIds = (contents: SessionKeys, state: RangeWriter): readonly number[] => {
  const value = state.get(contents.incoming)
  return value === undefined ? [] : v1.StoredIncoming.decode(value).messageIds
}

/** Needs no session. */
export function putWill(
  { client, broker, packet }: v1.PutWillRequest,
  keys: ClientKeys,
  state: RangeWriter,
): v1.SessionReply.$Properties {
  state.put(keys.will, v1.Will.encode({ client, broker, packet }).finish())
  return { result: INBOX_DONE }
}

/** Removes the will, or transfers it to `heir`. Of several brokers that claim it from the same owner, one succeeds. */
export function takeWill(
  { client, broker, heir, claimedOnly }: v1.TakeWillRequest,
  keys: ClientKeys,
  state: RangeWriter,
): v1.WillReply.$Properties {
  const value = state.get(keys.will)
  if (value === undefined) return { result: ABSENT }
  const will = v1.Will.decode(value)
  if ((broker && will.broker !== broker) || (claimedOnly && !will.claimed)) return { result: CONFLICT }
  if (heir) state.put(keys.will, v1.Will.encode({ client, broker: heir, packet: will.packet, claimed: true }).finish())
  else state.delete(keys.will)
  return { result: INBOX_DONE, will }
}
