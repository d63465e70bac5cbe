import { expect, test } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { CallContext, ReplyStream } from '@base-kv/rpc'
import type { Gateway, GatewayReply } from '@base-kv/server'
import { VirtualTime } from '@base-kv/test-kit'
import { WatchStats } from '../src/index.ts'
import { tooManyFeeds } from '../src/watch/feeds.ts'
import { watchHandler } from '../src/watch/watch-service.ts'

test.each([
  { error: tooManyFeeds(), expected: { open: 0, refused: 1, historyLost: 0 } },
  { error: new KvError('HistoryLost', 'a gap'), expected: { open: 0, refused: 0, historyLost: 1 } },
])('a watch that ends with $error.code is counted', async ({ error, expected }) => {
  const gateway = { likelyBoundaries: () => [], execute: (_: unknown, reply: GatewayReply) => reply(error) }
  const [time, stats] = [new VirtualTime(), new WatchStats()]
  const handler = watchHandler(gateway as Partial<Gateway> as Gateway, time, time, stats)
  const call = { storeName: () => 'kv.store', onCancel() {} } as Partial<CallContext> as CallContext
  const request = Buffer.from(v1.WatchRequest.encode({}).finish())
  const failure = new Promise((fail) => void handler(request, call, { fail } as Partial<ReplyStream> as ReplyStream))
  expect(stats.open).toBe(1)
  expect(await failure).toBe(error)
  expect(stats).toEqual(expected)
})
