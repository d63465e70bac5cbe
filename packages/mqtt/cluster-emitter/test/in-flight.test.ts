import { expect, test } from '@jest/globals'
import { v1 } from '@base-kv/protocol'
import type { BidiStream } from '@base-kv/rpc'
import { ClusterEmitter } from '../src/index.ts'
import { startFakeNode } from './nodes.ts'

test('unacknowledged messages are limited to the deduplication window', async () => {
  const [full, asked] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
  let [messages, requests] = [0, 0]
  let isAcknowledging = false
  const join = (_call: unknown, stream: BidiStream): void => {
    const acknowledge = (done: number) => stream.write(v1.LiveEvent.encode({ done }).finish())
    acknowledge(0)
    stream.onMessage = (bytes) => {
      const request = v1.LiveRequest.decode(bytes)
      requests++
      messages += request.messages.length
      if (messages >= 1_024) full.resolve()
      // This request arrives after everything sent before it.
      if (request.listen.includes('last')) {
        isAcknowledging = true
        asked.resolve()
      }
      if (isAcknowledging) acknowledge(requests)
    }
  }
  const node = await startFakeNode(join)
  const emitter = new ClusterEmitter({ endpoints: [node.address] })
  const emit = (_: unknown, count: number) =>
    new Promise<void>((resolve) => void emitter.emit({ topic: 'news', count }, () => resolve()))
  const all = Promise.all(Array.from({ length: 3_000 }, emit))
  await full.promise
  emitter.on('last', (_message, done) => done())
  await asked.promise
  expect(messages).toBe(1_024)
  await all
  expect(messages).toBe(3_000)
  emitter.close()
  await node.close(0)
})
