import { expect, test } from '@jest/globals'
import { v1 } from '@base-kv/protocol'
import type { BidiStream } from '@base-kv/rpc'
import { ClusterEmitter } from '../src/index.ts'
import { startFakeNode } from './nodes.ts'

test('heartbeats do not queue up for a stalled node, which still gets the last one', async () => {
  const received: number[] = []
  const join = (_call: unknown, stream: BidiStream): void => {
    let done = 0
    stream.write(v1.LiveEvent.encode({}).finish())
    stream.onMessage = (bytes) => {
      const { heartbeat } = v1.LiveRequest.decode(bytes)
      done++
      if (heartbeat) received.push(heartbeat.sequence ?? 0)
      if (!heartbeat || heartbeat.stopped) stream.write(v1.LiveEvent.encode({ done }).finish())
    }
  }
  const node = await startFakeNode(join)
  const emitter = new ClusterEmitter({ endpoints: [node.address] })
  await new Promise<void>((resolve) => emitter.onGap(resolve))
  for (const sequence of [1, 2, 3]) void emitter.sendHeartbeat({ id: 'b1', sequence })
  await emitter.sendHeartbeat({ id: 'b1', sequence: 4, stopped: true })
  expect(received).toEqual([1, 4])
  emitter.close()
  await node.close(0)
})
