/** A watch: one server stream at a time, resumed from the last cursor whenever it breaks. */
import { isRetryableIfIdempotent, keyAfter, KvError, ownBytes, type Timers, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { abortable, cancelled, delay, onAbort } from '../abort.ts'
import { checkCallOptions, checkFields, checkFlag, checkObject, wrongType } from '../arguments/check-arguments.ts'
import type { Node } from '../connections/node.ts'
import type { Bytes, CallOptions } from '../options.ts'
import { badRequest, checkedKey } from '../keys/request.ts'
import type { Router } from '../routing/router.ts'
import { intervalOf, type KeySpan } from '../keys/scan.ts'
import { StreamNodes } from '../connections/stream-nodes.ts'
import { type OutageOptions, WatchOutage } from './watch-outage.ts'
import { StatusReporter, type WatchStatus } from './watch-status.ts'

export type WatchSpan = KeySpan | { readonly key: Bytes }

/** `timeoutMs` limits only the time to establish the watch. */
export interface WatchOptions extends CallOptions {
  /** Resumes after the event or page that this cursor came from. The span must be the same. */
  readonly cursor?: string | undefined
  /** Without a cursor: first delivers the existing keys as put events. */
  readonly initial?: boolean | undefined
  /** Gives some pages a `boundary`. `mirror` uses this to keep a copy that never holds half of a transaction. */
  readonly boundaries?: boolean | undefined
  /** How long changes are still recorded after the watch disconnects. Default one hour; at least 10,000. */
  readonly keepMs?: number | undefined
  /**
   * Called when an established watch loses its node or one of its ranges, and when it is back. No change is lost
   * meanwhile. The status is updated only while the watch is iterated. Without this callback, a long disconnection
   * causes a process warning.
   */
  readonly onStatus?: ((status: WatchStatus) => void) | undefined
}

export type WatchEvent = {
  readonly key: Uint8Array
  readonly revision: number
  /** The key was deleted because its TTL or lease ended. */
  readonly expired: boolean
  /** Resumes after this event. */
  readonly cursor: string
} & ({ readonly type: 'put'; readonly value: Uint8Array } | { readonly type: 'delete'; readonly value?: undefined })

export interface WatchPage {
  /** Empty in pages that only report progress. */
  readonly events: readonly WatchEvent[]
  readonly cursor: string
  /** The initial keys, or the backlog since the last connection, have been delivered. */
  readonly caughtUp: boolean
  /** With `boundaries`: the events so far, without the pending ones, are whole batches and transactions. */
  readonly boundary?: WatchBoundary
}

export interface WatchBoundary {
  /** For each of these keys, the events from the given revision on belong after the boundary. */
  readonly pending: readonly { readonly key: Uint8Array; readonly revision: number }[]
}

/**
 * Iterate over it once, by event or by page. Each change arrives once, in order per key; a gap throws `HistoryLost`.
 * Leaving the loop closes the watch.
 */
export interface Watch extends AsyncIterable<WatchEvent> {
  /** Resolves once every later change is certain to be delivered. */
  readonly ready: Promise<void>
  /** False before `ready`, after the watch has ended, and while `onStatus` last reported a disconnection. */
  readonly connected: boolean
  pages(): AsyncIterable<WatchPage>
  /** Ends the iteration without an error. */
  close(): void
  [Symbol.dispose](): void
}

/** The key of an option that only the library's own users of a watch pass. A wrapper of the client forwards it unseen. */
export const OUTAGE = Symbol('outage')

export type OwnWatchOptions = WatchOptions & { readonly [OUTAGE]?: OutageOptions }

interface WatchDeps {
  readonly router: Router
  readonly timers: Timers
  readonly timeoutMs: number
  /** Aborts when the client is closed. */
  readonly closed: AbortSignal
}

/** A node sends progress at least every ten seconds. */
const SILENCE_TIMEOUT_MS = 20_000
/** A node that has sent no page by then may be cut off. */
const FIRST_PAGE_MS = 2_000
const REFUSED_PAUSE_MS = 1_000
const NO_ANSWER = 'the watch got no answer in time; its node or one of its ranges is unavailable'

export function openWatch(span: WatchSpan, options: OwnWatchOptions, deps: WatchDeps): Watch {
  const request = watchRequest(span, options)
  const { signal, timeoutMs = deps.timeoutMs } = options
  const stop = new AbortController()
  const close = () => stop.abort()
  for (const source of [signal, deps.closed]) onAbort(stop.signal, onAbort(source, close))
  const status = new StatusReporter(options.onStatus)
  const outage = new WatchOutage(options[OUTAGE] ?? { isUnobserved: !options.onStatus }, deps.router)
  const received = receive(request, stop.signal, { ...deps, timeoutMs, status, outage })
  const first = received.next()
  const ready = first.then(() => {})
  // The iteration reports the same error, so callers need not await `ready`.
  ready.catch(close)

  async function* pages(): AsyncGenerator<WatchPage> {
    try {
      for (let next = await first; !stop.signal.aborted; next = await received.next()) yield toPage(next.value)
    } catch (thrown) {
      if (toKvError(thrown).code !== 'Cancelled') throw thrown
    } finally {
      close()
    }
    if (signal?.aborted) throw cancelled(signal)
  }
  const iterator = pages()
  return {
    ready,
    get connected() {
      return status.isConnected && !stop.signal.aborted
    },
    close,
    pages: () => iterator,
    [Symbol.dispose]: close,
    async *[Symbol.asyncIterator]() {
      for await (const { events } of iterator) for (const event of events) if (!stop.signal.aborted) yield event
    },
  }
}

/** Ends only by throwing: `Cancelled` if, and only if, `stop` aborts. */
async function* receive(
  request: v1.WatchRequest.$Properties,
  stop: AbortSignal,
  deps: WatchDeps & { readonly status: StatusReporter; readonly outage: WatchOutage },
): AsyncGenerator<v1.WatchPage, never> {
  const { router, timers, status, outage } = deps
  const key = request.span?.start ?? null
  const nodes = new StreamNodes(key, { router, timers })
  let refusal: KvError | undefined
  let { timeoutMs } = deps
  let sinceMs = router.nowMs
  const leftMs = () => Math.max(0, Math.min(SILENCE_TIMEOUT_MS, sinceMs + timeoutMs - router.nowMs))

  async function* pagesFrom(node: Node, call: AbortController): AsyncGenerator<v1.WatchPage, never> {
    const encode = (): Uint8Array => v1.WatchRequest.encode(request).finish()
    const stream = node.longStream('/basekv.v1.KV/Watch', encode, call.signal)[Symbol.asyncIterator]()
    const receiveNext = () => stream.next().finally(timers.after(leftMs(), () => call.abort()))
    let awaitsBoundary = Boolean(request.boundaries)
    try {
      let next = await receiveNext().finally(timers.after(FIRST_PAGE_MS, () => nodes.leaveForLeader(node, call)))
      for (; !next.done; next = await receiveNext()) {
        const page = v1.WatchPage.decode(next.value)
        request.cursor = ownBytes(page.cursor)
        timeoutMs = Number.POSITIVE_INFINITY
        refusal = undefined
        // Until its first boundary, a call has not shown that it can serve them, and a mirror applies nothing.
        awaitsBoundary &&= !page.boundary
        page.connecting ||= awaitsBoundary
        status.received(page)
        outage.received(page)
        if (page.interruption) nodes.leave(node, call)
        else if (!page.connecting) nodes.served()
        yield page
        sinceMs = router.nowMs
      }
      throw new KvError('TryLater', 'the node ended the watch')
    } finally {
      nodes.failed(node)
    }
  }

  onAbort(stop, await router.queues.longStreams.enter(timeoutMs, stop))
  for (;;) {
    const call = new AbortController()
    const unsubscribe = onAbort(stop, () => call.abort())
    let error: KvError
    try {
      const preferred = await abortable(router.reach(key, false, leftMs()), stop)
      return yield* pagesFrom(nodes.choose(preferred, call), call)
    } catch (thrown) {
      error = toKvError(thrown)
    } finally {
      unsubscribe()
      call.abort()
    }
    if (stop.aborted) throw cancelled(stop)
    // The timeout can cut the last attempt short. An earlier refusal then explains more.
    if (error.code !== 'Cancelled' && error.code !== 'DeadlineExceeded') refusal = explain(error)
    const { replacement } = router
    const reason = replacement ?? refusal ?? new KvError('TryLater', NO_ANSWER)
    const isPermanent = replacement !== undefined || !isRetryableIfIdempotent(reason)
    if (timeoutMs === Infinity ? !outage.failed(reason, isPermanent) : isPermanent) throw reason
    status.lost(reason)
    if (isPermanent) await delay(timers, REFUSED_PAUSE_MS, stop)
    else await abortable(router.pauseAfter(reason, sinceMs, timeoutMs), stop)
  }
}

function explain(error: KvError): KvError {
  // A watch applies nothing, so its outcome is never unknown.
  return error.code === 'OutcomeUnknown' ? new KvError('Unreachable', error.message, { cause: error }) : error
}

function watchRequest(span: WatchSpan, options: WatchOptions): v1.WatchRequest.$Properties {
  checkObject(span, 'the watched span', "{ prefix: 'user/' } or { key: 'config' }")
  checkFields(span, 'the watched span', 'key' in span ? ['key'] : ['key', 'prefix', 'start', 'end'])
  checkCallOptions(options)
  checkFields(options, 'the options object', [
    'cursor',
    'initial',
    'boundaries',
    'keepMs',
    'onStatus',
    'timeoutMs',
    'signal',
  ])
  const { cursor, initial = false, boundaries = false, keepMs, onStatus } = options
  if (onStatus !== undefined && typeof onStatus !== 'function')
    throw wrongType('onStatus', 'a function', onStatus, 'pass a callback that takes the status')
  checkFlag(initial, 'initial')
  checkFlag(boundaries, 'boundaries')
  if (keepMs !== undefined && !(Number.isInteger(keepMs) && keepMs > 0 && keepMs < 2 ** 32)) {
    throw badRequest(`invalid keep time of ${String(keepMs)} ms`, 'use whole milliseconds, from 10 seconds to 49 days')
  }
  if (cursor !== undefined && !(typeof cursor === 'string' && /^[\w-]{2,}$/.test(cursor))) {
    throw badRequest('the watch cursor is malformed', 'pass the cursor of an event or page unchanged')
  }
  const keys = 'key' in span ? { start: span.key, end: keyAfter(checkedKey(span.key)) } : span
  return {
    span: intervalOf(keys),
    cursor: ownBytes(Buffer.from(cursor ?? '', 'base64url')),
    initial,
    keepMs: keepMs ?? 0,
    ...(boundaries && { boundaries }),
  }
}

function toPage(page: v1.WatchPage): WatchPage {
  const pageCursor = ownBytes(page.cursor)
  const cursor = Buffer.from(pageCursor).toString('base64url')
  const lastIndex = page.events.length - 1
  const events = page.events.map(({ key: view, value, revision, expired, position = 0 }, index): WatchEvent => {
    const key = ownBytes(view ?? new Uint8Array())
    return {
      ...(value ? { type: 'put', value: ownBytes(value) } : { type: 'delete' }),
      key,
      revision: revision ?? 0,
      expired: expired ?? false,
      // Built on demand. Concatenating protobuf messages merges their fields.
      get cursor() {
        if (index === lastIndex) return cursor
        const consumed = v1.WatchCursor.encode({ consumed: { key, position } }).finish()
        return Buffer.concat([consumed, pageCursor]).toString('base64url')
      },
    }
  })
  const { caughtUp, boundary } = page
  if (!boundary) return { events, cursor, caughtUp }
  const pending = (boundary.pending ?? []).map(({ key, revision }) => ({
    key: ownBytes(key ?? new Uint8Array()),
    revision: revision ?? 0,
  }))
  return { events, cursor, caughtUp, boundary: { pending } }
}
