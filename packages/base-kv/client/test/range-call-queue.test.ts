import { limits } from '@base-kv/base'
import { VirtualTime } from '@base-kv/test-kit'
import { expect, test } from '@jest/globals'
import { RangeCallQueue } from '../src/routing/range-call-queue.ts'
import { Wheel } from '../src/routing/wheel.ts'

test('the calls of all ranges share one limit, and a call that fails at it frees the room of its range', async () => {
  const time = new VirtualTime()
  const wheel = new Wheel({ tickMs: 5 }, { clock: time, timers: time })
  const queue = new RangeCallQueue({ wheel, nowMs: () => time.monotonicMs() })
  const running = await Promise.all(Array.from({ length: limits.clientCallsMax }, (_, i) => queue.enter(`1_${i}`, 100)))
  const fill = () => Array.from({ length: limits.clientRangeCallsMax }, () => queue.enter('management', 100))
  const late = Promise.allSettled(fill())
  await new Promise((resolve) => process.nextTick(resolve))
  time.advance(110)
  for (const result of await late) expect(result).toMatchObject({ reason: { code: 'TryLater' } })
  for (const release of running) release()
  expect(await Promise.all(fill())).toHaveLength(limits.clientRangeCallsMax)
})
