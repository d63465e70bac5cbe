/** One write that records a subscriber's acknowledgements and hands out its next messages. */
import { usualIdOf } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import { replayLevels, type RangeWriter } from '@base-kv/range'
import type { ClientKeys } from './inbox-keys.ts'
import { isPastExpiry, MessageQueue } from './message-queue.ts'
import { encodeSession } from './session-record.ts'
import { hasBacklogs, isStale, liveSession, type Session } from './session.ts'

const { INBOX_DONE, NO_SESSION, CONFLICT, LIMIT_REACHED } = v1.InboxResult

/** Sequence numbers that one command examines. */
const STEP = 2_000
/** Decides which messages get an identifier, so it is part of the log format. */
const PAGE_BYTES = 256 * 1024

export function deliver(request: v1.DeliverRequest, keys: ClientKeys, state: RangeWriter): v1.DeliverReply.$Properties {
  const session = liveSession(keys, state)
  if (session === null) return { result: NO_SESSION }
  if (request.version && request.version.incarnation !== session.version.incarnation) return { result: CONFLICT }
  const queue = new MessageQueue(session, false, keys.contentsOf(session.version.incarnation), state)
  // Sequence numbers are never reused, so acknowledgements that raced with a takeover are still valid.
  for (const sequence of request.remove) {
    const message = sequence < session.qos12.next ? queue.get(sequence) : null
    if (message) queue.remove(message)
  }
  const reply = isStale(session, request.version) ? { result: CONFLICT } : handOut(request, session, queue, state)
  if (request.remove.length > 0 || hasBacklogs(state)) state.put(keys.session, encodeSession(session))
  return reply
}

function handOut(
  request: v1.DeliverRequest,
  session: Session,
  queue: MessageQueue,
  state: RangeWriter,
): v1.DeliverReply.$Properties {
  const { qos12 } = session
  for (const sequence of request.release) {
    const message = sequence < qos12.next ? queue.get(sequence) : null
    if (message) queue.replace(Object.assign(message, { packet: request.releasePacket, expiresMs: 0 }))
  }

  const knownEnd = hasBacklogs(state) ? request.knownEnd : 0
  const usesCursor = knownEnd > 0
  const deliveries: v1.Delivery.$Properties[] = []
  // The cursor must not pass an expired message, which would then count as sent.
  const from = usesCursor ? Math.min(request.from, session.sentEnd) : request.from
  let next = Math.min(Math.max(from, qos12.start), qos12.next)
  const end = Math.min(qos12.next, next + STEP)
  for (let bytes = 0; next < end && deliveries.length < request.limit; next++) {
    const message = queue.get(next)
    if (message === null) continue
    const isExpired = isPastExpiry(message.expiresMs, request.nowMs)
    if (isExpired && usesCursor) queue.remove(message)
    if (isExpired || next < request.from) continue
    bytes += message.packet.length
    if (bytes > PAGE_BYTES && deliveries.length > 0) break
    const dup = message.messageId != null
    const messageId = message.messageId ?? (usesCursor ? usualIdOf(next) : queue.freeId(usualIdOf(next)))
    if (messageId === null) return { result: LIMIT_REACHED }
    if (!dup && !usesCursor) {
      // A message expires only until its delivery begins [MQTT-3.3.2-5], [MQTT-4.3.3-7].
      if (state.level >= replayLevels.noExpiryInDelivery) message.expiresMs = 0
      queue.assignId(message, messageId)
      queue.replace(message)
    }
    deliveries.push({ sequence: next, messageId, packet: next < knownEnd ? null : message.packet, dup })
  }
  if (usesCursor) session.sentEnd = Math.max(session.sentEnd, next)
  return { result: INBOX_DONE, deliveries, next, isEnd: next === qos12.next }
}
