/** Reads a page of a queue, in order, without re-encoding the messages. */
import { limits } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { RangeReader } from '@base-kv/range'
import { stateLimits } from '@base-kv/topics'
import type { Fetched, StoredMessage } from './fetch-reply.ts'
import { type ClientKeys, numberAtEnd } from './inbox-keys.ts'
import { isPastExpiry, markSent } from './message-queue.ts'
import { isStale, liveSession, type RequestTime } from './session.ts'

const FETCH_MESSAGES = 100
/** Removed messages that one page passes with gets. */
const GAP_MAX = 100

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
  const pageSize = Math.min(limit || FETCH_MESSAGES, stateLimits.itemsMax)
  const sentEnd = qos0 ? 0 : session.sentEnd
  const mayExpire = isPastExpiry(expiresMs, nowMs)
  const messages: StoredMessage[] = []
  let nextMessageBytes: number | null = null
  /** @returns false if the page ends before this message */
  const add = (sequence: number, stored: Uint8Array): boolean => {
    const isSent = sequence < sentEnd
    if (!isSent && mayExpire && isPastExpiry(v1.MessageHead.decode(stored).expiresMs, nowMs)) return true
    if (stored.length > (request.messageBytesMax || Infinity)) nextMessageBytes = stored.length
    else messages.push({ sequence, stored: isSent ? asSent(stored, sequence) : stored })
    return nextMessageBytes === null
  }
  const isEmpty = (): boolean => messages.length === 0 && nextMessageBytes === null

  // A scan makes the store flush early and keep old values, which slows down the inserts. But it never blocks, and skips gaps.
  const getsEnd = state.areReadsSlow ? from : Math.min(next, from + pageSize + GAP_MAX)
  let sequence = from
  for (let count = 0, bytes = 0; sequence < getsEnd && count < pageSize && bytes < limits.scanPageBytes; sequence++) {
    const stored = state.get(contents.message(qos0, sequence))
    if (!stored) continue
    if (!add(sequence, stored)) break
    count++
    bytes += stored.length
  }
  if (isEmpty() && sequence < next) {
    const span = contents.messagesFrom(qos0, sequence)
    await using view = state.readView(span)
    await using pages = view.scan('user', { ...span, pagePairs: pageSize })
    for (let page; isEmpty() && (page = await pages.next()).length > 0;)
      for (const [key, stored] of page) if (!add(numberAtEnd(key), stored)) break
  }
  return { ...done, messages, nextMessageBytes, isEnd: isEmpty() }
}

const asSent = (stored: Uint8Array, sequence: number): Uint8Array =>
  v1.QueuedMessage.encode(markSent(v1.QueuedMessage.decode(stored), sequence)).finish()
