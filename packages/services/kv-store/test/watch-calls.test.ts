/** What a node's watches may have in flight on its links to other nodes. */
import { expect, test } from '@jest/globals'
import { limits } from '@base-kv/base'
import type { Gateway, GatewayReply } from '@base-kv/server'
import { VirtualTime } from '@base-kv/test-kit'
import { RangeCalls } from '../src/watch/range-calls.ts'

function start() {
  const time = new VirtualTime()
  const inFlight: GatewayReply[] = []
  const gateway = { execute: (_request: unknown, reply: GatewayReply) => inFlight.push(reply) }
  const settle = async (): Promise<void> => {
    time.advance(1_000)
    await new Promise(setImmediate)
  }
  return { calls: new RangeCalls(gateway as unknown as Gateway, time, time), inFlight, settle }
}

test('polls of every kind leave room on a link for other requests, and all are answered', async () => {
  const { calls, inFlight, settle } = start()
  const replies = Array.from({ length: limits.watchesMax }, (_, index) => [
    calls.poll('k', { holder: `${index}`, wait: true }, () => {}),
    calls.poll('k', { holder: `${index}` }, () => {}),
    calls.fence('k', { epoch: `${index}` }),
  ]).flat()
  await settle()
  while (inFlight.length > 0) {
    expect(inFlight.length).toBeLessThanOrEqual((limits.pipelineInFlightMax * 3) / 4)
    for (const reply of inFlight.splice(0)) reply(null, new Uint8Array())
    await settle()
  }
  expect(await Promise.all(replies)).toHaveLength(3 * limits.watchesMax)
})

test('equal fences are shared only until they are sent', async () => {
  const { calls, inFlight, settle } = start()
  for (const expected of [1, 2]) {
    void calls.fence('k', { epoch: '1' })
    void calls.fence('k', { epoch: '1' })
    await settle()
    expect(inFlight).toHaveLength(expected)
  }
})
