import { expect, jest, test } from '@jest/globals'
import { v1 } from '@base-kv/protocol'
import type { BidiStream } from '@base-kv/rpc'
import { ClusterEmitter } from '../src/index.ts'
import { startFakeNode, startNode } from './nodes.ts'

test('onGap fires when a node disconnects and when it reconnects', async () => {
  const node = await startNode()
  const emitter = new ClusterEmitter({ endpoints: [node.address] })
  const received: unknown[] = []
  const listening = new Promise<void>((resolve) => {
    const listener: Parameters<ClusterEmitter['on']>[1] = ({ text }, done) => {
      received.push(text)
      done()
    }
    emitter.on('news', listener, () => resolve())
  })
  const gap = () => new Promise<void>((resolve) => emitter.onGap(resolve))
  await listening
  const lost = gap()
  await node.close(0)
  await lost
  const back = gap()
  const again = await startNode({ bind: node.address })
  await back
  // Messages arrive again, also from another emitter.
  const other = new ClusterEmitter({ endpoints: [node.address] })
  await new Promise<void>((resolve) => void other.emit({ topic: 'news', text: 'hello' }, () => resolve()))
  await new Promise<void>((resolve) => void emitter.emit({ topic: 'news', text: 'bye' }, () => resolve()))
  expect(received).toEqual(['hello', 'bye'])
  for (const one of [emitter, other]) one.close()
  await again.close(0)
})

test('onGap fires again if a node stays unreachable, after senders have had time to switch', async () => {
  const node = await startNode()
  const emitter = new ClusterEmitter({ endpoints: [node.address] })
  await new Promise<void>((resolve) => emitter.onGap(resolve))
  jest.useFakeTimers({ doNotFake: ['nextTick', 'queueMicrotask', 'setImmediate', 'clearImmediate', 'performance'] })
  try {
    let gaps = 0
    const lost = new Promise<void>((resolve) => {
      emitter.onGap(() => {
        gaps++
        resolve()
      })
    })
    await node.close(0)
    await lost
    expect(gaps).toBe(1)
    jest.advanceTimersByTime(15_000)
    expect(gaps).toBe(2)
  } finally {
    jest.useRealTimers()
    emitter.close()
  }
})

test('onGap fires when a node drops messages for a slow reader', async () => {
  const joined = Promise.withResolvers<BidiStream>()
  const join = (_call: unknown, stream: BidiStream): void => {
    stream.write(v1.LiveEvent.encode({}).finish())
    // The emitter's first request registers its filters.
    stream.onMessage = () => {
      stream.write(v1.LiveEvent.encode({ done: 1 }).finish())
      joined.resolve(stream)
    }
  }
  const node = await startFakeNode(join)
  const emitter = new ClusterEmitter({ endpoints: [node.address] })
  await new Promise<void>((resolve) => emitter.onGap(resolve))
  const gap = new Promise<void>((resolve) => emitter.onGap(resolve))
  const stream = await joined.promise
  stream.write(v1.LiveEvent.encode({ done: 1, missed: 3 }).finish())
  await gap
  emitter.close()
  await node.close(0)
})
