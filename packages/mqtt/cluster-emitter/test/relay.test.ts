import { expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { ClusterEmitter } from '../src/index.ts'
import { startNode } from './nodes.ts'

test('a sender switches to a relay that all processes can reach', async () => {
  const first = await startNode()
  const notYet = await startNode()
  await notYet.close(0)
  const sender = new ClusterEmitter({ endpoints: [first.address, notYet.address] })
  let sent = 0
  const emit = () => new Promise<void>((resolve) => void sender.emit({ topic: 'news', count: ++sent }, () => resolve()))
  // Makes the first node the relay.
  await emit()
  const second = await startNode({ bind: notYet.address })
  const partitioned = new ClusterEmitter({ endpoints: [second.address] })
  const received: number[] = []
  await new Promise<void>((resolve) => {
    const listener: Parameters<ClusterEmitter['on']>[1] = ({ count }, done) => {
      received.push(count as number)
      done()
    }
    partitioned.on('news', listener, () => resolve())
  })
  await until('a message arrives', async () => {
    await emit()
    return received.length > 0
  })
  await Promise.all(Array.from({ length: 1_000 }, emit))
  await until('the last message arrives', () => received.at(-1) === sent)
  const [from = 0] = received
  expect(received).toEqual(Array.from({ length: sent - from + 1 }, (_, i) => from + i))
  for (const one of [sender, partitioned]) one.close()
  for (const node of [first, second]) await node.close(0)
})
