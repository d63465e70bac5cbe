/** What happens to queued messages. */
import type { Boundary, KvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { RangeWriter } from '@base-kv/range'
import { outsideRange } from '@base-kv/serving'
import { pathOf, textOfBytes } from '@base-kv/topics'
import { Deduplicator } from './deduplicator.ts'
import { ClientKeys } from './inbox-keys.ts'
import { MessageQueue, type Post, postOf } from './message-queue.ts'
import { OpenSession, openSession } from './open-session.ts'
import { begin } from './owner-commands.ts'
import { encodeSession } from './session-record.ts'
import { isOther, liveSession, type Session, touch } from './session.ts'

/** Messages that one command removes at most. */
const COMMIT_STEP = 1_000

const { INBOX_DONE, NO_SESSION, CONFLICT, ABSENT, LIMIT_REACHED, INBOX_ELSEWHERE } = v1.InboxResult

/** Messages that went since a queue was full, by whether it was its oldest one or the new one. */
export interface DroppedMessages {
  oldest: number
  newest: number
}

/**
 * Messages are kept as they came. @param dropped counts on, where this range is led
 * @returns BadVersion when not even the first target belongs here
 */
export function insert(
  request: v1.RawInsertRequest,
  state: RangeWriter,
  dropped: DroppedMessages,
  ids: readonly v1.PublishId.$Properties[] = [],
): v1.InsertReply.$Properties | KvError {
  const now: DroppedMessages = { oldest: 0, newest: 0 }
  const insertion = { request, posts: request.messages.map(postOf), state, dropped: now, seen: new Deduplicator(state) }
  const isInRange = insideOf(state.boundary)
  const results: v1.InboxResult[] = []
  for (const target of request.targets) {
    const keys = ClientKeys.of(request.tenant, target.client ?? '')
    const isHere = isInRange(keys.session)
    if (!isHere && results.length === 0) return outsideRange()
    results.push(isHere ? insertOne(target, keys, insertion, ids[results.length]) : INBOX_ELSEWHERE)
  }
  insertion.seen.save()
  if (now.oldest + now.newest > 0) {
    state.afterCommit(({ isLeader }) => {
      if (!isLeader) return
      dropped.oldest += now.oldest
      dropped.newest += now.newest
    })
  }
  return { results }
}

interface Insertion {
  readonly request: v1.RawInsertRequest
  readonly posts: readonly Post[]
  readonly state: RangeWriter
  readonly dropped: DroppedMessages
  readonly seen: Deduplicator
}

const droppedOf = ({ qos0, qos12 }: Session): number => qos0.dropped + qos12.dropped

function insertOne(
  { messages, filter }: v1.InsertTarget.$Properties,
  keys: ClientKeys,
  { request, posts, state, dropped, seen }: Insertion,
  id: v1.PublishId.$Properties | undefined,
): v1.InboxResult {
  const { nowMs, create } = request
  const open = openSession(keys, state, request) ?? (create ? new OpenSession(begin(request, keys, state), keys) : null)
  if (open === null) return NO_SESSION
  const { session, contents } = open
  // A route that is left over from a subscription.
  if (filter && state.get(contents.subscription(pathOf(filter))) === undefined) return ABSENT
  if (
    id?.publisher &&
    !seen.record(contents, { publisher: id.publisher, token: id.token ?? 0, floor: id.floor ?? 0 })
  ) {
    return INBOX_DONE
  }
  const before = droppedOf(session)
  let result: v1.InboxResult = INBOX_DONE
  for (const at of messages ?? []) {
    const post = posts[at]
    if (post && !new MessageQueue(session, post.isQos0, contents, state).add(post, nowMs)) result = LIMIT_REACHED
  }
  dropped[session.dropOldest ? 'oldest' : 'newest'] += droppedOf(session) - before
  // Who attaches is heard of by that; what others send is no sign of his life.
  if (session.version.mod === 0) touch(session, request)
  state.putLate(keys.session, open)
  return result
}

/** Whether a key, one character a byte, lies in the boundary. */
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
  return withQueue(request, { keys, state }, (queue) => {
    const message = broker ? queue.find(broker, brokerCounter) : queue.findById(request.messageId)
    const messageId = ownId ? queue.ownId(request.messageId, message?.sequence) : request.messageId
    if (messageId === null) return { result: LIMIT_REACHED }
    if (message === null) return { result: ABSENT, ...(ownId && { message: { messageId } }) }
    queue.identify(message, messageId)
    if (packet != null) message.packet = packet
    queue.replace(message)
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
  if (isOther(session, request.version)) return { result: CONFLICT, session }
  const queue = new MessageQueue(session, request.qos0, keys.contentsOf(session.version.incarnation), state)
  const hasMore = !queue.removeUpTo(request.upTo, COMMIT_STEP)
  state.put(keys.session, encodeSession(session))
  return { result: INBOX_DONE, hasMore, session }
}

/** Looks again: another message may have taken a number since, and a clock may have been set. */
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

/** Of quality 1 and 2: only there do messages have identifiers. */
function withQueue(
  { version }: { readonly version?: v1.SessionVersion.$Properties | null },
  { keys, state }: { readonly keys: ClientKeys; readonly state: RangeWriter },
  change: (queue: MessageQueue, session: Session) => v1.MessageReply.$Properties,
): v1.MessageReply.$Properties {
  // Who works on its messages is there, whatever the clock says.
  const session = liveSession(keys, state)
  if (session === null) return { result: NO_SESSION }
  if (isOther(session, version)) return { result: CONFLICT }
  return change(new MessageQueue(session, false, keys.contentsOf(session.version.incarnation), state), session)
}
