/** The Watch call: validation, limits, and the polls that a node's watchers share. */
import { type Clock, KvError, limits, type Timers } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { ServerStreamHandler } from '@base-kv/rpc'
import type { Gateway } from '@base-kv/server'
import { Caller, sleep } from '../caller.ts'
import { decodeRequest, KV_STORE, KvQuery, overLimit, requireKvStore } from '../kv-commands.ts'
import { toKey, toSpan } from '../spans.ts'
import { decodeCursor } from './cursor.ts'
import { interrupted, type WatchOptions, WatchStream } from './watch-stream.ts'

const KEEP_DEFAULT_MS = 3_600_000
const KEEP_MIN_MS = 10_000
/** Long polls share the links between nodes with other requests. Beyond this number, watchers poll periodically. */
const LONG_POLLS_MAX = limits.pipelineInFlightMax / 2
const SHORT_POLL_INTERVAL_MS = 1_000

export function watchHandler(gateway: Gateway, clock: Clock, timers: Timers): ServerStreamHandler {
  const caller = new Caller(gateway, KV_STORE)
  const longPolls = new Map<string, Promise<v1.WatchPolled>>()
  let watches = 0

  function poll(key: string, request: v1.WatchPoll.$Properties): Promise<v1.WatchPolled> {
    const body = v1.WatchPoll.encode(request).finish()
    const send = async () => v1.WatchPolled.decode(await caller.read(key, KvQuery.poll, body))
    // A watcher that is catching up needs a read that starts after its own call.
    if (!request.wait) return send()
    const name = toKey(body)
    const shared = longPolls.get(name)
    if (shared) return shared
    if (longPolls.size >= LONG_POLLS_MAX) {
      return sleep(timers, SHORT_POLL_INTERVAL_MS).then(() => poll(key, { ...request, wait: false }))
    }
    const started = send().finally(() => longPolls.delete(name))
    longPolls.set(name, started)
    return started
  }

  return (body, call, stream) => {
    requireKvStore(call.storeName())
    const options = readOptions(body)
    if (watches >= limits.watchesMax) {
      throw new KvError('TryLater', `this node already serves ${watches} watches`, { hint: 'use another node' })
    }
    watches++
    const watch = new WatchStream(options, { caller, clock, timers, stream, poll, onEnd: () => watches-- })
    call.onCancel(() => watch.close())
    stream.onShutdown = () => watch.close(interrupted('the node is stopping'))
    watch.start()
  }
}

function readOptions(body: Uint8Array): WatchOptions {
  const { span, cursor, initial, keepMs } = decodeRequest(() => v1.WatchRequest.decode(body))
  const watched = toSpan(span)
  // The span of a single key ends one byte after it.
  const tooLong = overLimit(
    'a watched key',
    Math.max(watched.start.length, watched.end.length - 1),
    'bytes',
    limits.keyBytesMax,
  )
  if (tooLong) throw tooLong
  if (watched.start >= watched.end) throw new KvError('BadRequest', 'the watched span is empty')
  if (keepMs > 0 && keepMs < KEEP_MIN_MS)
    throw new KvError('BadRequest', `the keep time must be at least ${KEEP_MIN_MS} ms`)
  return {
    watched,
    cursor: cursor.length > 0 ? decodeCursor(cursor, watched) : null,
    initial,
    keepMs: keepMs || KEEP_DEFAULT_MS,
  }
}
