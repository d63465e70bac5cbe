/** The write pacer also limits unapplied writes, so a simulated cluster rarely shows whether this window counts them. */
import { expect, test } from '@jest/globals'
import { v1 } from '@base-kv/protocol'
import { KvCommand } from '../src/kv-commands.ts'
import { Backpressure } from '../src/watch/backpressure.ts'
import { historyLimits } from '../src/watch/history-limits.ts'
import type { PolledRange } from '../src/watch/poll.ts'

test('writes that are not applied yet count towards the window of a watch', () => {
  const range = { state: { feeds: new Map(), counter: 0, txns: { intents: [] } } } as unknown as PolledRange
  const window = new Backpressure(0, { range, willRecord: () => true, retryParked: () => {} })
  window.expect('holder', { start: 'a', end: 'b' }, 0)
  const put = v1.PutRequest.encode({
    key: Buffer.from('a'),
    value: Buffer.alloc(historyLimits.windowBytes / 4),
  }).finish()
  const admits = (): boolean => window.admit(KvCommand.put, put, 0) === null
  expect(Array.from({ length: 5 }, admits)).toEqual([true, true, true, true, false])
  window.applying(KvCommand.put, put)
  expect(admits()).toBe(true)
})
