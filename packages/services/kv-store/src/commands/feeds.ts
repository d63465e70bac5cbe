/** The commands that register and drop the feeds of watches. `ReplicaPolls` admits registrations. */
import { v1 } from '@base-kv/protocol'
import { replayLevels } from '@base-kv/range'
import { EMPTY, KvCommand, outside } from '../kv-commands.ts'
import { clip, holds, markToWire, toKey, toSpan } from '../spans.ts'
import { tooManyFeeds } from '../watch/feeds.ts'
import { type Command, decodes, FROM_NODE } from './command.ts'

const FEED = {
  ...FROM_NODE,
  traits: ['background'],
  check: decodes((body) => v1.WatchFeed.decode(body)),
  writes: () => [],
} satisfies Partial<Command>

export const feedCommands: readonly Command[] = [
  {
    ...FEED,
    kind: KvCommand.registerFeed,
    apply(body, { state, span }) {
      const request = v1.WatchFeed.decode(body)
      const watched = toSpan(request.watched)
      const [part] = clip([watched], span)
      if (!part || !holds(part, toKey(request.key))) return outside()
      const isLimited = state.level >= replayLevels.noFeedEviction && !state.feeds.has(watched)
      if (isLimited && state.feeds.fullnessWith([{ watched, floors: [part] }]) > 1) return tooManyFeeds()
      const mark = { ...part, counter: state.advance() }
      state.feeds.register(watched, request.keepMs, mark)
      return v1.SpanCounter.encode(markToWire(mark)).finish()
    },
  },
  {
    ...FEED,
    kind: KvCommand.dropFeed,
    apply(body, { state }) {
      const { watched, refreshedAt } = v1.WatchFeed.decode(body)
      state.feeds.drop(toSpan(watched), refreshedAt)
      state.dropUnwatchedHistory()
      return EMPTY
    },
  },
]
