/** Applies the commands that register and drop feeds. */
import type { KvError } from '@base-kv/base/internal'
import { v1 } from '@base-kv/protocol/internal'
import { EMPTY, outside } from '../kv-commands.ts'
import { clip, holds, markToWire, toKey, toSpan } from '../spans.ts'
import type { Applying } from '../state/applying.ts'
import { NO_EVICTION_LEVEL, tooManyFeeds } from './feeds.ts'

export function registerFeed({ state, span }: Applying, body: Uint8Array): Uint8Array | KvError {
  const request = v1.WatchFeed.decode(body)
  const watched = toSpan(request.watched)
  const [part] = clip([watched], span)
  if (!part || !holds(part, toKey(request.key))) return outside()
  const isLimited = state.level >= NO_EVICTION_LEVEL && !state.feeds.has(watched)
  if (isLimited && state.feeds.fullnessWith([{ watched, floors: [part] }]) > 1) return tooManyFeeds()
  const mark = { ...part, counter: state.advance() }
  state.feeds.register(watched, request.keepMs, mark)
  return v1.SpanCounter.encode(markToWire(mark)).finish()
}

export function dropFeed({ state }: Applying, body: Uint8Array): Uint8Array {
  const { watched, refreshedAt } = v1.WatchFeed.decode(body)
  state.feeds.drop(toSpan(watched), refreshedAt)
  state.dropUnwatchedHistory()
  return EMPTY
}
