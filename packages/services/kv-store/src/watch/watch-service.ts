/** The Watch call: validation, limits and statistics. */
import { type Clock, KvError, limits, type Timers } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { ServerStreamHandler } from '@base-kv/rpc'
import type { Gateway } from '@base-kv/server'
import { decodeRequest, overLimit, requireKvStore } from '../kv-commands.ts'
import { toSpan } from '../spans.ts'
import { decodeCursor } from './cursor.ts'
import { Holders } from './holder.ts'
import { interrupted, RangeCalls } from './range-calls.ts'
import { UndecidedBudget } from './undecided.ts'
import { WatchStats } from './watch-stats.ts'
import { type WatchOptions, WatchStream } from './watch-stream.ts'

const KEEP_DEFAULT_MS = 3_600_000
const KEEP_MIN_MS = 10_000

/** @param stats updated as watches open and end */
export function watchHandler(
  gateway: Gateway,
  clock: Clock,
  timers: Timers,
  stats: WatchStats = new WatchStats(),
): ServerStreamHandler {
  const ranges = new RangeCalls(gateway, clock, timers)
  const holders = new Holders({ ranges, clock })
  const budget = new UndecidedBudget()

  return (body, call, stream) => {
    requireKvStore(call.storeName())
    const options = readOptions(body)
    if (stats.open >= limits.watchesMax) {
      stats.refused++
      throw new KvError('TryLater', `this node already serves ${stats.open} watches`, { hint: 'use another node' })
    }
    stats.open++
    const onEnd = (error: KvError | undefined): void => {
      stats.open--
      if (error?.code === 'HistoryLost') stats.historyLost++
      else if (error?.reason === 'tooManyFeeds') stats.refused++
    }
    const holder = holders.join(options.watched)
    const watch = new WatchStream(options, { ranges, holder, budget, clock, timers, stream, onEnd })
    call.onCancel(() => watch.close())
    stream.onShutdown = () => watch.close(interrupted('the node is stopping'))
    watch.start()
  }
}

function readOptions(body: Uint8Array): WatchOptions {
  const { span, cursor, initial, keepMs, boundaries } = decodeRequest(() => v1.WatchRequest.decode(body))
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
    boundaries,
    keepMs: keepMs || KEEP_DEFAULT_MS,
  }
}
