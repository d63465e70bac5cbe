/** The life cycle of a session: creation, expiry and version checks. */
import { INCARNATIONS_PER_MS, isSessionExpired } from '@base-kv/state-client'
import type { v1 } from '@base-kv/protocol'
import { replayLevels, type RangeWriter } from '@base-kv/range'
import type { ClientKeys } from './inbox-keys.ts'
import { decodeSession, type Queue, type Session } from './session-record.ts'

export type { Queue, Session }

/** Per-session limits, used where a request specifies none. */
export interface InboxDefaults {
  /** Messages in each of the two queues. */
  readonly queueMax: number
  readonly subscriptionsMax: number
  /** Incoming QoS 2 packets in flight. */
  readonly incomingMax: number
}

export const inboxDefaults: InboxDefaults = { queueMax: 1_000, subscriptionsMax: 1_000, incomingMax: 1_000 }

/** The defaults that the leader added to the command. Log entries of earlier releases have none. */
export const defaultsOf = ({
  defaults,
}: {
  readonly defaults?: v1.InboxDefaults.$Properties | null
}): InboxDefaults => ({
  queueMax: defaults?.queueMax || inboxDefaults.queueMax,
  subscriptionsMax: defaults?.subscriptionsMax || inboxDefaults.subscriptionsMax,
  incomingMax: defaults?.incomingMax || inboxDefaults.incomingMax,
})

export interface State {
  /** @param key in Latin-1 */
  get(key: string): Uint8Array | undefined
}

export const hasBacklogs = ({ level }: Pick<RangeWriter, 'level'>): boolean => level >= replayLevels.backlogs

/** The size of the QoS 1 and 2 messages beyond `queueMax`, estimated from the average. It is part of the log format. */
export const excessBytesOf = ({ queuedBytes, queueMax, qos12: { count } }: Session): number =>
  count > queueMax ? (queuedBytes * (count - queueMax)) / count : 0

const emptyQueue = (): Queue => ({ start: 0, next: 0, count: 0, dropped: 0, expiresMs: 0 })

/** The stored record, even if the session has expired or ended. */
export function readSession(keys: ClientKeys, state: State): Session | null {
  const value = state.get(keys.session)
  return value === undefined ? null : decodeSession(value)
}

/**
 * The time of a request on the leader's clock, and on the caller's if that differs. An expiry interval may start on one
 * node's clock and end on another's. If one is an hour ahead, a client that was away for a second must not lose its
 * session or messages, and there is no way to tell which clock is wrong. The interval therefore starts at the later
 * time and is checked against the earlier. Early expiry is irreversible; late expiry is late only by the clock skew.
 */
export interface RequestTime {
  readonly nowMs: number
  /** 0 or absent if it equals `nowMs`. */
  readonly callerMs?: number
}

const earliestMs = ({ nowMs, callerMs }: RequestTime): number => Math.min(nowMs, callerMs || nowMs)
/** Never 0, which in `detachedMs` means that the client is connected. */
export const latestMs = ({ nowMs, callerMs }: RequestTime): number => Math.max(nowMs, callerMs || 1)

/**
 * Null if the session is absent, ended or expired.
 * @param at omit it to skip the expiry check
 */
export function liveSession(keys: ClientKeys, state: State, at?: RequestTime): Session | null {
  const session = readSession(keys, state)
  return session !== null && isLive(session, at) ? session : null
}

export const isLive = (session: Session, at?: RequestTime): boolean =>
  session.endedMs === 0 && !(at && hasExpired(session, at))

export const hasExpired = (session: Session, at: RequestTime): boolean => isSessionExpired(session, earliestMs(at))

export interface NewSession {
  readonly nowMs: number
  readonly queueMax: number
  readonly expirySeconds: number
}

/**
 * Incarnations and stamps exceed those of `before`. They follow the clock, so they still rise after a tombstone is
 * purged, and count microseconds, because one millisecond may see many changes.
 */
export function newSession(before: Session | null, { nowMs, queueMax, expirySeconds }: NewSession): Session {
  return {
    version: { incarnation: Math.max((before?.version.incarnation ?? 0) + 1, nowMs * INCARNATIONS_PER_MS), mod: 0 },
    createdMs: nowMs,
    detachedMs: 0,
    expirySeconds,
    broker: '',
    queueMax,
    dropOldest: false,
    subscriptions: 0,
    subscriptionsAboveQos0: 0,
    stamp: before?.stamp ?? 0,
    qos0: emptyQueue(),
    qos12: emptyQueue(),
    endedMs: 0,
    origins: [],
    originsFrom: 0,
    allowsBacklog: null,
    queuedBytes: 0,
    sentEnd: 0,
  }
}

/** A tombstone. It keeps only the version and stamp, so that the next session's are higher. */
export const endedSession = ({ version, stamp }: Session, endedMs: number): Session => ({
  ...newSession(null, { nowMs: 0, queueMax: 0, expirySeconds: 0 }),
  version,
  stamp,
  endedMs,
})

/** Restarts the expiry interval, if it is running. Activity thus keeps a session alive without an attach. */
export function touch(session: Session, at: RequestTime): void {
  if (session.detachedMs > 0) session.detachedMs = Math.max(session.detachedMs, latestMs(at))
}

/** Advances the session's stamp and returns it. */
export function nextStamp(session: Session, nowMs: number): number {
  session.stamp = Math.max(session.stamp + 1, nowMs * INCARNATIONS_PER_MS)
  return session.stamp
}

/** Whether the request names a version other than the session's. */
export const isStale = (session: Session, version: v1.SessionVersion.$Properties | null | undefined): boolean =>
  version != null && (version.incarnation !== session.version.incarnation || (version.mod ?? 0) !== session.version.mod)
