/** Commands that change a session's owner or subscriptions, or end it. */
import { v1 } from '@base-kv/protocol'
import type { RangeWriter } from '@base-kv/range'
import { pathOf } from '@base-kv/topics'
import type { ClientKeys } from './inbox-keys.ts'
import { encodeSession } from './session-record.ts'
import {
  defaultsOf,
  endedSession,
  hasBacklogs,
  hasExpired,
  isStale,
  latestMs,
  liveSession,
  type RequestTime,
  newSession,
  nextStamp,
  readSession,
  type Session,
  touch,
} from './session.ts'

const { INBOX_DONE, NO_SESSION, CONFLICT, LIMIT_REACHED } = v1.InboxResult

export function attach(request: v1.AttachRequest, keys: ClientKeys, state: RangeWriter): v1.SessionReply.$Properties {
  const { nowMs, clean, broker, dropOldest, expirySeconds, expiresAttached } = request
  const allowsBacklog = (request.allowsBacklog && hasBacklogs(state)) || null
  const queueMax = request.queueMax || defaultsOf(request).queueMax
  const live = clean ? null : liveSession(keys, state, request)
  const session = live ?? newSession(readSession(keys, state), { nowMs, expirySeconds, queueMax })
  if (live) {
    session.version.mod++
    session.expirySeconds = expirySeconds
    if (request.queueMax > 0 || allowsBacklog) session.queueMax = queueMax
  } else state.delete(keys.will)
  Object.assign(session, { broker, dropOldest, allowsBacklog, detachedMs: expiresAttached ? latestMs(request) : 0 })
  state.put(keys.session, encodeSession(session))
  return { result: INBOX_DONE, session }
}

export function detach(request: v1.DetachRequest, keys: ClientKeys, state: RangeWriter): v1.SessionReply.$Properties {
  const { version, expirySeconds } = request
  const session = liveSession(keys, state, request)
  if (session === null) return { result: NO_SESSION }
  if (isStale(session, version)) return { result: CONFLICT, session }
  session.version.mod++
  session.detachedMs = latestMs(request)
  session.expirySeconds = expirySeconds ?? session.expirySeconds
  state.put(keys.session, encodeSession(session))
  return { result: INBOX_DONE, session }
}

/** Replaces the session record with a tombstone. The session's other keys are garbage-collected later. */
export function end(
  request: v1.DeleteSessionRequest,
  keys: ClientKeys,
  state: RangeWriter,
): v1.SessionReply.$Properties {
  const { nowMs, version, expiredOnly } = request
  const session = readSession(keys, state)
  if (session === null || session.endedMs > 0) return { result: NO_SESSION }
  if (isStale(session, version) || (expiredOnly && !hasExpired(session, request))) return { result: CONFLICT, session }
  const ended = endedSession(session, nowMs || 1)
  state.put(keys.session, encodeSession(ended))
  state.delete(keys.will)
  return { result: INBOX_DONE, session: ended }
}

export function subscribe(
  request: v1.SubscribeRequest,
  keys: ClientKeys,
  state: RangeWriter,
): v1.SubscribeReply.$Properties {
  const { version, create } = request
  const session = liveSession(keys, state, request) ?? (create && !version ? createSession(request, keys, state) : null)
  if (session === null) return { result: NO_SESSION }
  if (isStale(session, version)) return { result: CONFLICT, session }
  const contents = keys.contentsOf(session.version.incarnation)
  // If a filter is repeated, the last occurrence wins.
  const requested = new Map(request.subscriptions.map((one) => [pathOf(one.filter ?? ''), one]))
  const before = new Map([...requested.keys()].map((path) => [path, state.get(contents.subscription(path))]))
  const added = [...before.values()].filter((value) => value === undefined).length
  if (session.subscriptions + added > (request.subscriptionsMax || defaultsOf(request).subscriptionsMax)) {
    return { result: LIMIT_REACHED, session }
  }
  for (const [path, subscription] of requested) {
    const value = before.get(path)
    session.subscriptionsAboveQos0 += aboveQos0(subscription) - (value ? aboveQos0(v1.Subscription.decode(value)) : 0)
    state.put(contents.subscription(path), v1.Subscription.encode(subscription).finish())
  }
  session.subscriptions += added
  return saveChange(session, request, { keys, state })
}

export function unsubscribe(
  request: v1.UnsubscribeRequest,
  keys: ClientKeys,
  state: RangeWriter,
): v1.SubscribeReply.$Properties {
  const { version } = request
  const session = liveSession(keys, state, request)
  if (session === null) return { result: NO_SESSION }
  if (isStale(session, version)) return { result: CONFLICT, session }
  const contents = keys.contentsOf(session.version.incarnation)
  for (const filter of new Set(request.filters)) {
    const key = contents.subscription(pathOf(filter))
    const value = state.get(key)
    if (value === undefined) continue
    session.subscriptions--
    session.subscriptionsAboveQos0 -= aboveQos0(v1.Subscription.decode(value))
    state.delete(key)
  }
  return saveChange(session, request, { keys, state })
}

const aboveQos0 = ({ qos }: v1.Subscription.$Properties): number => (qos ? 1 : 0)

function saveChange(
  session: Session,
  at: RequestTime,
  { keys, state }: { readonly keys: ClientKeys; readonly state: RangeWriter },
): v1.SubscribeReply.$Properties {
  const stamp = nextStamp(session, at.nowMs)
  touch(session, at)
  state.put(keys.session, encodeSession(session))
  return { result: INBOX_DONE, stamp, session }
}

interface CreateRequest extends RequestTime {
  readonly expirySeconds: number
  readonly queueMax?: number
  readonly defaults?: v1.InboxDefaults.$Properties | null
}

/** Creates a session for callers that do not attach. It starts detached, so its expiry interval is running. */
export function createSession(request: CreateRequest, keys: ClientKeys, state: RangeWriter): Session {
  const { nowMs, expirySeconds } = request
  const queueMax = request.queueMax || defaultsOf(request).queueMax
  const session = newSession(readSession(keys, state), { nowMs, expirySeconds, queueMax })
  session.detachedMs = latestMs(request)
  return session
}
