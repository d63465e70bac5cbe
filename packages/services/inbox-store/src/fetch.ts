/** Reads a page of a queue, in order, without re-encoding the messages. */
import { v1 } from '@base-kv/protocol/internal'
import type { RangeReader } from '@base-kv/range/internal'
import { stateLimits } from '@base-kv/topics/internal'
import type { Fetched, StoredMessage } from './fetch-reply.ts'
import { type ClientKeys, numberAtEnd } from './inbox-keys.ts'
import { isPastExpiry, markSent } from './message-queue.ts'
import { isStale, liveSession, type RequestTime } from './session.ts'

const FETCH_MESSAGES = 100

export async function fetch(
  request: v1.FetchRequest & RequestTime,
  keys: ClientKeys,
  state: RangeReader,
): Promise<Fetched> {
  const { qos0, after, limit, nowMs, version } = request
  const session = liveSession(keys, state, request.withExpired ? undefined : request)
  const emptyPage = { messages: [], isEnd: true, nowMs }
  if (session === null) return { result: v1.InboxResult.NO_SESSION, ...emptyPage }
  if (isStale(session, version)) return { result: v1.InboxResult.CONFLICT, ...emptyPage }
  const contents = keys.contentsOf(session.version.incarnation)
  const { start: first, next, expiresMs } = session[qos0 ? 'qos0' : 'qos12']
  // Clamped, because a key cannot hold a number above 2^53.
  const from = after == null ? first : Math.min(Math.max(after + 1, first), next)
  const done = { result: v1.InboxResult.INBOX_DONE, ...emptyPage, queueEnd: next }
  if (from === next) return done
  const sentEnd = qos0 ? 0 : session.sentEnd
  await using view = state.readView()
  await using pages = view.scan('user', {
    ...contents.messagesFrom(qos0, from),
    pagePairs: Math.min(limit || FETCH_MESSAGES, stateLimits.itemsMax),
  })
  const isExpired = isPastExpiry(expiresMs, nowMs)
    ? (stored: Uint8Array) => isPastExpiry(v1.MessageHead.decode(stored).expiresMs, nowMs)
    : () => false
  for (let page = await pages.next(); page.length > 0; page = await pages.next()) {
    const messages: StoredMessage[] = []
    for (const [key, stored] of page) {
      const sequence = numberAtEnd(key)
      if (sequence < sentEnd) messages.push({ sequence, stored: asSent(stored, sequence) })
      else if (!isExpired(stored)) messages.push({ sequence, stored })
    }
    if (messages.length > 0) return { ...done, messages, isEnd: false }
  }
  return done
}

const asSent = (stored: Uint8Array, sequence: number): Uint8Array =>
  v1.QueuedMessage.encode(markSent(v1.QueuedMessage.decode(stored), sequence)).finish()
