/** The record of a session: who has it, how long it stays, what its queues have reached. */
import type { v1 } from '@base-kv/protocol'
import type { ClientKeys } from './inbox-keys.ts'
import { decodeSession, type Queue, type Session } from './session-record.ts'

export type { Queue, Session }

/** What holds of one session where its caller does not say it. */
export interface InboxDefaults {
  /** Messages in each of its two queues. */
  readonly queueMax: number
  readonly subscriptionsMax: number
  /** Packets of quality 2 on their way in. */
  readonly incomingMax: number
}

export const inboxDefaults: InboxDefaults = { queueMax: 1_000, subscriptionsMax: 1_000, incomingMax: 1_000 }

/** As the node that led filled them in; a command without them was written by an earlier release. */
export const defaultsOf = ({
  defaults,
}: {
  readonly defaults?: v1.InboxDefaults.$Properties | null
}): InboxDefaults => ({
  queueMax: defaults?.queueMax || inboxDefaults.queueMax,
  subscriptionsMax: defaults?.subscriptionsMax || inboxDefaults.subscriptionsMax,
  incomingMax: defaults?.incomingMax || inboxDefaults.incomingMax,
})

/** Incarnations and stamps are times, so that they rise over what was forgotten; in microseconds: many may fall into one millisecond. */
const STAMPS_A_MS = 1_000

export interface State {
  /** @param key one character a byte */
  get(key: string): Uint8Array | undefined
}

const emptyQueue = (): Queue => ({ start: 0, next: 0, count: 0, dropped: 0, expiresMs: 0 })

/** As it is stored, perhaps ended. */
export function readSession(keys: ClientKeys, state: State): Session | null {
  const value = state.get(keys.session)
  return value === undefined ? null : decodeSession(value)
}

/**
 * When something happens, by the clock of the node that leads, and the caller's where that says something else. A session's time
 * may begin by one node's clock and end by another's. If one of them is an hour ahead, a client that was away for a second must
 * not find its session gone, nor may a message for it. Nobody can tell which clock is wrong. So they have to agree: a session's
 * time begins by the later one and ends by the earlier one. What is lost cannot be had back; what stays for too long does so for
 * as long as the clocks differ.
 */
export interface Moment {
  readonly nowMs: number
  /** 0 or absent: the same. */
  readonly callerMs?: number
}

const earliestMs = ({ nowMs, callerMs }: Moment): number => Math.min(nowMs, callerMs || nowMs)
/** Never 0, which stands for a client that is there. */
export const latestMs = ({ nowMs, callerMs }: Moment): number => Math.max(nowMs, callerMs || 1)

/** One that goes on. @param at absent: its client is there, whatever the clocks say */
export function liveSession(keys: ClientKeys, state: State, at?: Moment): Session | null {
  const session = readSession(keys, state)
  return session !== null && isLive(session, at) ? session : null
}

export const isLive = (session: Session, at?: Moment): boolean =>
  session.endedMs === 0 && !(at && hasExpired(session, at))

/** Nobody came back in time. */
export const hasExpired = ({ detachedMs, expirySeconds }: Session, at: Moment): boolean =>
  detachedMs > 0 && expirySeconds > 0 && earliestMs(at) > detachedMs + expirySeconds * 1_000

export interface NewSession {
  readonly nowMs: number
  readonly queueMax: number
  readonly expirySeconds: number
}

/** Behind everything that `before` was. */
export function newSession(before: Session | null, { nowMs, queueMax, expirySeconds }: NewSession): Session {
  return {
    version: { incarnation: Math.max((before?.version.incarnation ?? 0) + 1, nowMs * STAMPS_A_MS), mod: 0 },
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
  }
}

/** All that is remembered of it: its version and stamp, so that those of the next one are higher. */
export const endedSession = ({ version, stamp }: Session, endedMs: number): Session => ({
  ...newSession(null, { nowMs: 0, queueMax: 0, expirySeconds: 0 }),
  version,
  stamp,
  endedMs,
})

/** That it was used by somebody who does not attach keeps it for longer. */
export function touch(session: Session, at: Moment): void {
  if (session.detachedMs > 0) session.detachedMs = Math.max(session.detachedMs, latestMs(at))
}

/** A stamp above all that the session has given. */
export function nextStamp(session: Session, nowMs: number): number {
  session.stamp = Math.max(session.stamp + 1, nowMs * STAMPS_A_MS)
  return session.stamp
}

/** Whether the caller means another version than this one. */
export const isOther = (session: Session, version: v1.SessionVersion.$Properties | null | undefined): boolean =>
  version != null && (version.incarnation !== session.version.incarnation || (version.mod ?? 0) !== session.version.mod)
