/** Commands that add, change and remove queued messages. */
import type { Boundary, KvError } from '@base-kv/base'
import { isLongAbsent } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import type { RangeWriter } from '@base-kv/range'
import { outsideRange } from '@base-kv/service-common'
import { pathOf, textOfBytes } from '@base-kv/topics'
import type { RangeBacklogs } from './backlogs.ts'
import { Deduplicator } from './deduplicator.ts'
import { ClientKeys } from './inbox-keys.ts'
import { type EncodedMessage, MessageQueue, parseHead } from './message-queue.ts'
import { OpenSession, openSession } from './open-session.ts'
import { createSession } from './owner-commands.ts'
import { encodeSession } from './session-record.ts'
import { hasBacklogs, isStale, latestMs, liveSession, type Session, touch } from './session.ts'

/** The most messages that one commit removes. */
const COMMIT_STEP = 1_000

const { INBOX_DONE, NO_SESSION, CONFLICT, ABSENT, LIMIT_REACHED, INBOX_ELSEWHERE } = v1.InboxResult

/** Counts the messages dropped from full queues, by whether the oldest or the new one was dropped. */
export interface DroppedMessages {
  oldest: number
  newest: number
}

export interface DropReports {
  readonly dropped: DroppedMessages
  /** A queue has dropped its oldest messages, which no reply tells a broker. */
  readonly droppedOldest: (tenant: string, client: string, count: number) => void
}

export interface InsertDeps extends DropReports {
  readonly backlogs: RangeBacklogs
  /** See `Backlogs`. */
  readonly droppedForActive: DroppedMessages
}

/**
 * Stores the messages without re-encoding them. Only the leader reports dropped messages.
 * @returns BadVersion if the first target is outside the range
 */
export function insert(
  request: v1.RawInsertRequest,
  state: RangeWriter,
  { dropped, droppedForActive, droppedOldest, backlogs }: InsertDeps,
  ids: readonly v1.PublishId.$Properties[] = [],
): v1.RawInsertReply.$Properties | KvError {
  const counts: DroppedMessages = { oldest: 0, newest: 0 }
  const activeCounts: DroppedMessages = { oldest: 0, newest: 0 }
  const parsed = request.messages.map(parseHead)
  const lostOldest = new Map<string, number>()
  const seen = new Deduplicator(state)
  const zeros = (): number[] => request.targets.map(() => 0)
  const insertion: Insertion = {
    request,
    parsed,
    state,
    dropped: counts,
    droppedForActive: activeCounts,
    lostOldest,
    seen,
    long: new Map(),
    places: hasBacklogs(state) ? { incarnations: zeros(), sequences: zeros(), counts: zeros() } : null,
  }
  const isInRange = insideOf(state.boundary)
  const results: v1.InboxResult[] = []
  for (const target of request.targets) {
    const keys = ClientKeys.of(request.tenant, target.client ?? '')
    const isLocal = isInRange(keys.session)
    if (!isLocal && results.length === 0) return outsideRange()
    const at = results.length
    results.push(isLocal ? insertOne(at, keys, insertion, ids[at]) : INBOX_ELSEWHERE)
  }
  seen.save()
  for (const [key, session] of insertion.long) backlogs.noteAfterCommit(key, session, state)
  if (counts.oldest + counts.newest > 0) {
    state.afterCommit(({ isLeader }) => {
      if (!isLeader) return
      for (const which of ['oldest', 'newest'] as const) {
        dropped[which] += counts[which]
        droppedForActive[which] += activeCounts[which]
      }
      for (const [client, count] of lostOldest) droppedOldest(request.tenant, client, count)
    })
  }
  return { results, ...insertion.places }
}

interface Insertion {
  readonly request: v1.RawInsertRequest
  readonly parsed: readonly EncodedMessage[]
  readonly state: RangeWriter
  readonly dropped: DroppedMessages
  readonly droppedForActive: DroppedMessages
  /** The number of oldest messages that were dropped, by client. */
  readonly lostOldest: Map<string, number>
  readonly seen: Deduplicator
  /** The sessions that have a backlog, by their keys. */
  readonly long: Map<string, Session>
  /** See `RawInsertReply`. */
  readonly places: Record<'incarnations' | 'sequences' | 'counts', number[]> | null
}

const droppedOf = ({ qos0, qos12 }: Session): number => qos0.dropped + qos12.dropped

function insertOne(
  index: number,
  keys: ClientKeys,
  insertion: Insertion,
  given: v1.PublishId.$Properties | undefined,
): v1.InboxResult {
  const { request, parsed, state, dropped, droppedForActive, lostOldest, seen, places } = insertion
  const { create, targets } = request
  const { client, messages, filter, hasAlternative } = targets[index] ?? {}
  const open =
    openSession(keys, state, request) ?? (create ? new OpenSession(createSession(request, keys, state), keys) : null)
  if (open === null) return NO_SESSION
  const { session, contents } = open
  // The route has outlived its subscription.
  if (filter && state.get(contents.subscription(pathOf(filter))) === undefined) return ABSENT
  const id = given?.publisher ? { publisher: given.publisher, token: given.token ?? 0, floor: given.floor ?? 0 } : null
  if (id && !seen.record(contents, id)) return INBOX_DONE
  const before = droppedOf(session)
  const sequence = session.qos12.next
  const isKept = Boolean(hasAlternative) && hasBacklogs(state)
  let result: v1.InboxResult = INBOX_DONE
  for (const at of messages ?? []) {
    const one = parsed[at]
    if (one && !new MessageQueue(session, one.isQos0, contents, state).add(one, request, isKept)) result = LIMIT_REACHED
  }
  if (places) {
    places.incarnations[index] = session.detachedMs ? 0 : session.version.incarnation
    places.sequences[index] = sequence
    places.counts[index] = session.qos12.next - sequence
    // Otherwise a retransmission would be answered as if the queue had the message.
    if (id && result === LIMIT_REACHED && session.qos12.next === sequence) seen.forget(contents, id)
  }
  if (session.qos12.count > session.queueMax) insertion.long.set(keys.session, session)
  const count = droppedOf(session) - before
  const which = session.dropOldest ? 'oldest' : 'newest'
  dropped[which] += count
  if (!isLongAbsent(session, latestMs(request))) droppedForActive[which] += count
  if (session.dropOldest && count > 0) lostOldest.set(client ?? '', (lostOldest.get(client ?? '') ?? 0) + count)
  // Once a client has detached or reattached, only its own activity extends the session.
  if (session.version.mod === 0) touch(session, request)
  state.putLate(keys.session, open)
  return result
}

/** Like `contains`, for Latin-1 keys. */
function insideOf({ start, end }: Boundary): (key: string) => boolean {
  const from = start === null ? '' : textOfBytes(start)
  const to = end === null ? null : textOfBytes(end)
  return (key) => key >= from && (to === null || key < to)
}

export function update(
  request: v1.UpdateMessageRequest,
  keys: ClientKeys,
  state: RangeWriter,
): v1.MessageReply.$Properties {
  const { broker, brokerCounter, packet, ownId } = request
  return withQueue(request, { keys, state }, (queue, session) => {
    const message = broker ? queue.find(broker, brokerCounter) : queue.findById(request.messageId)
    const messageId = ownId ? queue.freeId(request.messageId, message?.sequence) : request.messageId
    if (messageId === null) return { result: LIMIT_REACHED }
    if (message === null) return { result: ABSENT, ...(ownId && { message: { messageId } }) }
    queue.assignId(message, messageId)
    if (packet != null) message.packet = packet
    queue.replace(message)
    // It holds the size of the queue.
    if (hasBacklogs(state)) state.put(keys.session, encodeSession(session))
    return { result: INBOX_DONE, message }
  })
}

export function acknowledge(
  request: v1.AcknowledgeRequest,
  keys: ClientKeys,
  state: RangeWriter,
): v1.MessageReply.$Properties {
  const { messageId, broker, brokerCounter } = request
  return withQueue(request, { keys, state }, (queue, session) => {
    const message = messageId == null ? queue.find(broker, brokerCounter) : queue.findById(messageId)
    if (message === null) return { result: ABSENT }
    queue.remove(message)
    state.put(keys.session, encodeSession(session))
    return { result: INBOX_DONE, message }
  })
}

export function commit(request: v1.CommitRequest, keys: ClientKeys, state: RangeWriter): v1.CommitReply.$Properties {
  const session = liveSession(keys, state)
  if (session === null) return { result: NO_SESSION }
  if (isStale(session, request.version)) return { result: CONFLICT, session }
  const queue = new MessageQueue(session, request.qos0, keys.contentsOf(session.version.incarnation), state)
  const hasMore = !queue.removeUpTo(request.upTo, COMMIT_STEP)
  state.put(keys.session, encodeSession(session))
  return { result: INBOX_DONE, hasMore, session }
}

/** Checks each message again: since the sweep, a new session may have reused its number or a clock may have changed. */
export function expire(
  { qos0, sequences, nowMs }: v1.ExpireMessagesRequest,
  keys: ClientKeys,
  state: RangeWriter,
): Record<string, never> {
  const session = liveSession(keys, state)
  if (session === null) return {}
  const queue = new MessageQueue(session, qos0, keys.contentsOf(session.version.incarnation), state)
  for (const sequence of sequences) queue.expire(sequence, nowMs)
  state.put(keys.session, encodeSession(session))
  return {}
}

/** Opens the QoS 1 and 2 queue, the only one whose messages have packet identifiers. */
function withQueue(
  { version }: { readonly version?: v1.SessionVersion.$Properties | null },
  { keys, state }: { readonly keys: ClientKeys; readonly state: RangeWriter },
  change: (queue: MessageQueue, session: Session) => v1.MessageReply.$Properties,
): v1.MessageReply.$Properties {
  // Expiry is not checked, because this call shows that the client is connected.
  const session = liveSession(keys, state)
  if (session === null) return { result: NO_SESSION }
  if (isStale(session, version)) return { result: CONFLICT }
  return change(new MessageQueue(session, false, keys.contentsOf(session.version.incarnation), state), session)
}
