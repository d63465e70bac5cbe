/** Streams the changes of a key or span as server-sent events. */
import { once } from 'node:events'
import { Type } from '@sinclair/typebox'
import type { FastifyReply, FastifyRequest } from 'fastify'
import type { User } from '@base-kv/access'
import { KvError, toKvError } from '@base-kv/base'
import { type WatchPage, type WatchStatus, showText } from '@base-kv/client/internal'
import { DEFAULT_STORE } from '../endpoint.ts'
import { problemOf } from '../problem.ts'
import { cursorOf, EventIds } from './event-ids.ts'
import { intervalOf } from './interval.ts'
import { keyRoute } from './key-route.ts'
import { badRequest } from './parameters.ts'

export const EVENTS_TYPE = 'text/event-stream'
/** Tells a browser how soon to reconnect. */
const RETRY_FIELD = 'retry: 1000\n\n'
/** This node may be the one that is cut off, and a load balancer can choose another only for a new request. */
const DISCONNECTED_MAX_MS = 5_000

export const watchRoute = keyRoute({
  method: 'GET',
  path: '/watch',
  operationId: 'watchKeys',
  about: 'Stream the changes of a key or span as server-sent events.',
  parameters: ['key', 'prefix', 'start', 'end', 'initial', 'cursor', 'keep', 'boundaries', 'full_ids'],
  headers: { 'last-event-id': 'Resumes after this event, and takes precedence over `cursor` and `initial`.' },
  answers: Type.String(),
  type: EVENTS_TYPE,
  async handle({ parameters, headers, reply, authorize, onInterrupt, eventIds }) {
    const key = parameters.bytes('key')
    const { span } = parameters
    if (key && Object.keys(span).length > 0) throw badRequest('both a key and a span are given', 'watch one of them')
    const isAllowed = (user: User): boolean =>
      key ? user.hasKey('read', DEFAULT_STORE, key) : user.hasSpan('read', DEFAULT_STORE, intervalOf(span))
    const response = reply.raw
    const closed = new AbortController()
    let interruption: KvError | undefined
    const interrupt = (reason: KvError): void => {
      interruption = reason
      closed.abort()
    }
    let giveUp: NodeJS.Timeout | undefined
    response.once('close', () => {
      clearTimeout(giveUp)
      closed.abort()
    })
    const onStatus = ({ reason }: WatchStatus): void => {
      clearTimeout(giveUp)
      if (!response.headersSent || closed.signal.aborted) return
      response.write(statusOf(reason))
      if (reason && isEventSource(headers)) giveUp = setTimeout(() => closed.abort(), DISCONNECTED_MAX_MS)
    }
    const client = authorize(isAllowed)
    onInterrupt(interrupt)
    const ids = parameters.flag('full_ids') ? undefined : new EventIds(eventIds)
    const lastId = String(headers['last-event-id'] ?? '') || parameters.text('cursor')
    using watch = client.watch(key ? { key } : span, {
      cursor: lastId && (await cursorOf(lastId, eventIds.bases)),
      initial: parameters.flag('initial'),
      boundaries: parameters.flag('boundaries'),
      keepMs: parameters.durationMs('keep'),
      signal: closed.signal,
      onStatus,
    })
    await watch.ready.catch((thrown: unknown) => Promise.reject(interruption ?? thrown))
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
        const lines =
          eventsOf(page, await ids?.forPage(page.cursor)) +
          boundaryOf(page) +
          first +
          (catchesUp ? eventOf('caught-up', {}) : '')
        first = ''
        if (!response.write(lines)) await once(response, 'drain', { signal: closed.signal })
      }
    } catch (thrown) {
      const failure = interruption ?? (closed.signal.aborted ? undefined : toKvError(thrown))
      if (failure?.retry) response.write(statusOf(failure))
      else if (failure) response.write(eventOf('failure', problemOf(failure, reply.request.id)))
    }
    closed.abort()
    response.end()
  },
})

/** The route's error handler. A browser reconnects after a stream that ends, but never after an error status. */
export function keepEventSourceTrying(thrown: Error, { headers }: FastifyRequest, reply: FastifyReply): void {
  if (!(thrown instanceof KvError && thrown.retry && isEventSource(headers))) throw thrown
  reply.status(200).headers({ 'content-type': EVENTS_TYPE, 'cache-control': 'no-store' })
  reply.send(RETRY_FIELD + statusOf(thrown))
}

const isEventSource = ({ accept = '' }: FastifyRequest['headers']): boolean => accept.includes(EVENTS_TYPE)

/** @param reason undefined if the watch is connected */
const statusOf = (reason: KvError | undefined): string =>
  eventOf('status', { connected: !reason, reason: reason?.message })

const eventOf = (name: string, data: object): string => `event: ${name}\ndata: ${JSON.stringify(data)}\n\n`

function boundaryOf({ boundary }: WatchPage): string {
  if (!boundary) return ''
  return eventOf('boundary', {
    pending: boundary.pending.map(({ key, revision }) => ({ key: showText(key), revision })),
  })
}

/** A page without events still moves the ID on, and shows proxies that the stream is alive. */
function eventsOf({ events, cursor }: WatchPage, idOf = (whole: string): string => whole): string {
  if (events.length === 0) return `id: ${idOf(cursor)}\n\n`
  return events
    .map((event) => {
      const { type, key, value, revision, expired } = event
      const data = { type, key: showText(key), value: value && showText(value), revision, expired }
      return `id: ${idOf(event.cursor)}\ndata: ${JSON.stringify(data)}\n\n`
    })
    .join('')
}
