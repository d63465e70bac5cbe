/** Lists and watches the keys of a span. */
import { once } from 'node:events'
import { Type } from '@sinclair/typebox'
import type { User } from '@base-kv/access/internal'
import { type Boundary, compareKeys, intersect, keyAfter, limits, prefixEnd, toKvError } from '@base-kv/base/internal'
import { type KeySpan, type KeyValue, type WatchPage, type WatchStatus, showText } from '@base-kv/client/internal'
import { DEFAULT_STORE } from '../endpoint.ts'
import { problemOf } from '../problem.ts'
import { listOf, named, orNull, record, text } from '../schema.ts'
import { entryJson, entrySchema } from './key-json.ts'
import { keyRoute } from './key-route.ts'
import { badRequest } from './parameters.ts'

export const EVENTS_TYPE = 'text/event-stream'
/** Tells a browser how soon to reconnect. */
export const RETRY_FIELD = 'retry: 1000\n\n'
/** Many words, such as `null`, are valid base64, and would silently skip keys. */
const CURSOR_PREFIX = 'after.'
const LIMIT_DEFAULT = 1_000
/** A response stops growing at this size, as a scan page does. */
const PAGE_BYTES = 1024 * 1024

export const spanRoutes = [
  keyRoute({
    method: 'GET',
    path: '/kv',
    operationId: 'listKeys',
    about: 'List one page of keys in order. The pages together are not a snapshot.',
    parameters: ['prefix', 'start', 'end', 'limit', 'cursor', 'keys_only', 'reverse', 'consistency'],
    answers: named(
      'KeyPage',
      record({ items: listOf(entrySchema), cursor: orNull(text('Pass it on for the next page; null after the last')) }),
    ),
    async handle({ parameters, authorize }) {
      const [limit = LIMIT_DEFAULT, keysOnly, reverse] = [
        parameters.integer('limit'),
        parameters.flag('keys_only'),
        parameters.flag('reverse'),
      ]
      if (limit < 1 || limit > limits.scanPageKeysMax)
        throw badRequest(`invalid limit ${limit}`, `use 1 to ${limits.scanPageKeysMax}`)
      const whole = intervalOf(parameters.span)
      const client = authorize((user) => user.hasSpan('read', DEFAULT_STORE, whole))
      let { start, end } = whole
      const last = parseCursor(parameters.text('cursor'))
      // A cursor only narrows the span that was authorized.
      if (last && reverse && (!end || compareKeys(last, end) < 0)) end = last
      if (last && !reverse && (!start || compareKeys(last, start) >= 0)) start = keyAfter(last)
      const range = {
        ...(start && { start }),
        ...(end && { end }),
        limit: limit + 1,
        keysOnly,
        reverse,
        metadata: true,
      }
      const items: KeyValue[] = []
      let [bytes, hasMore] = [0, false]
      for await (const item of client.scan(range, { consistency: parameters.consistency })) {
        hasMore = items.length === limit || bytes >= PAGE_BYTES
        if (hasMore) break
        items.push(item)
        bytes += item.key.length + item.value.length
      }
      const cursor = hasMore ? cursorAfter(items.at(-1)?.key ?? new Uint8Array()) : null
      return { items: items.map((item) => entryJson(item, !keysOnly)), cursor }
    },
  }),

  keyRoute({
    method: 'GET',
    path: '/watch',
    operationId: 'watchKeys',
    about: 'Stream the changes of a key or span as server-sent events.',
    parameters: ['key', 'prefix', 'start', 'end', 'initial', 'cursor', 'keep'],
    headers: { 'last-event-id': 'Resumes after this event, and takes precedence over `cursor` and `initial`.' },
    answers: Type.String(),
    type: EVENTS_TYPE,
    async handle({ parameters, headers, reply, authorize }) {
      const [key, { span }] = [parameters.bytes('key'), parameters]
      if (key && Object.keys(span).length > 0) throw badRequest('both a key and a span are given', 'watch one of them')
      const isAllowed = (user: User): boolean =>
        key ? user.hasKey('read', DEFAULT_STORE, key) : user.hasSpan('read', DEFAULT_STORE, intervalOf(span))
      const response = reply.raw
      const closed = new AbortController()
      response.once('close', () => closed.abort())
      const onStatus = (status: WatchStatus): void => {
        const reason = status.connected ? undefined : status.reason.message
        if (response.headersSent) response.write(eventOf('status', { connected: status.connected, reason }))
      }
      using watch = authorize(isAllowed).watch(key ? { key } : span, {
        cursor: String(headers['last-event-id'] ?? '') || parameters.text('cursor'),
        initial: parameters.flag('initial'),
        keepMs: parameters.durationMs('keep'),
        signal: closed.signal,
        onStatus,
      })
      await watch.ready
      reply.hijack()
      for (const [name, value] of Object.entries(reply.getHeaders())) response.setHeader(name, value ?? '')
      response.writeHead(200, { 'content-type': EVENTS_TYPE, 'x-accel-buffering': 'no' }).write(RETRY_FIELD)
      try {
        let isCaughtUp = false
        let first = eventOf('ready', {})
        for await (const page of watch.pages()) {
          authorize(isAllowed)
          const catchesUp: boolean = page.caughtUp && !isCaughtUp
          isCaughtUp ||= catchesUp
          // The ID comes with `ready`, so that a browser that has seen it can resume.
          const lines = eventsOf(page) + first + (catchesUp ? eventOf('caught-up', {}) : '')
          first = ''
          if (!response.write(lines)) await once(response, 'drain', { signal: closed.signal })
        }
      } catch (thrown) {
        if (!closed.signal.aborted) response.write(eventOf('failure', problemOf(toKvError(thrown), reply.request.id)))
      }
      response.end()
    },
  }),
]

export const eventOf = (name: string, data: object): string => `event: ${name}\ndata: ${JSON.stringify(data)}\n\n`

/** A page without events still moves the ID on, and shows proxies that the stream is alive. */
function eventsOf({ events, cursor }: WatchPage): string {
  if (events.length === 0) return `id: ${cursor}\n\n`
  return events
    .map((event) => {
      const { type, key, value, revision, expired } = event
      const data = { type, key: showText(key), value: value && showText(value), revision, expired }
      return `id: ${event.cursor}\ndata: ${JSON.stringify(data)}\n\n`
    })
    .join('')
}

function intervalOf({ prefix, start, end }: KeySpan): Boundary {
  const bound = (key: KeySpan['start']): Uint8Array | null => (key === undefined ? null : Buffer.from(key))
  const [given, first] = [{ start: bound(start), end: bound(end) }, bound(prefix)]
  if (!first) return given
  return intersect(given, { start: first, end: prefixEnd(first) }) ?? { start: first, end: first }
}

const cursorAfter = (key: Uint8Array): string => CURSOR_PREFIX + Buffer.from(key).toString('base64url')

function parseCursor(cursor: string | undefined): Uint8Array | undefined {
  if (cursor === undefined || cursor === '') return undefined
  const key = Buffer.from(cursor.slice(CURSOR_PREFIX.length), 'base64url')
  if (cursorAfter(key) === cursor) return key
  throw badRequest('the cursor is malformed', 'pass the cursor of the previous page unchanged')
}
