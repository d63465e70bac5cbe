import { expect, jest, test } from '@jest/globals'
import { UnaryQueue } from '../src/unary-queue.ts'
import { useSimulatedTime } from './simulated-time.ts'

const RUNNING_MAX = 2_048

test('a call that has waited gets only what is left of its deadline', async () => {
  useSimulatedTime()
  const [queue, others] = [new UnaryQueue('node'), Promise.withResolvers<Buffer>()]
  for (let at = 0; at < RUNNING_MAX; at++) void queue.run({}, () => others.promise)
  const reply = queue.run({ deadlineMs: 1_000 }, async ({ deadlineMs }) => Buffer.from(`${deadlineMs} ms`))
  jest.advanceTimersByTime(700)
  others.resolve(Buffer.alloc(0))
  expect(String(await reply)).toBe('300 ms')
})
