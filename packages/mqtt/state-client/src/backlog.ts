/** A backlog is a session's queue while it holds more than `queueMax` messages. */
import type { v1 } from '@base-kv/protocol'

/** They are part of the log format. */
export const backlogLimits = {
  messagesMax: 200_000,
  /** Of the messages beyond `queueMax`. */
  bytesMax: 128 * 1024 * 1024,
  /** A client that has been disconnected for this long is long absent. An ordinary insert no longer adds to its backlog. */
  absenceMs: 600_000,
} as const

/**
 * Below feature level 5, brokers of 0.7.0 and 0.8.0 added this to the `queueMax` of a connected session, and a stored session
 * can still have the sum. The settings allow no higher `queueMax`, so the configured value can be told from it.
 */
export const QUEUE_MAX_RAISE = 1_000_000

type Session = Pick<v1.Session.$Properties, 'allowsBacklog' | 'detachedMs' | 'dropOldest' | 'queueMax'>

export const isQueueMaxRaised = ({ queueMax, allowsBacklog }: Session): boolean =>
  !allowsBacklog && (queueMax ?? 0) > QUEUE_MAX_RAISE && (queueMax ?? 0) <= 2 * QUEUE_MAX_RAISE

/** The session's `queueMax` as it is configured. */
export const queueMaxOf = (session: Session): number =>
  (session.queueMax ?? 0) - (isQueueMaxRaised(session) ? QUEUE_MAX_RAISE : 0)

export const isLongAbsent = ({ detachedMs }: Session, nowMs: number): boolean =>
  Boolean(detachedMs) && nowMs - (detachedMs ?? 0) >= backlogLimits.absenceMs

/** Whether the session's queue accepts messages beyond `queueMax`, within `backlogLimits` and the room on the disk. */
export const acceptsBacklog = ({ allowsBacklog, dropOldest }: Session): boolean => Boolean(allowsBacklog) && !dropOldest
