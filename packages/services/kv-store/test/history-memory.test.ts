import { expect, test } from '@jest/globals'
import type { ServiceRecords } from '@base-kv/range'
import { END } from '../src/spans.ts'
import { History } from '../src/watch/history.ts'

test('an event in the open page does not retain the buffer that its value came from', () => {
  const history = new History({ get() {}, putLate() {} } as unknown as ServiceRecords, () => {})
  const span = { start: '', end: END }
  const value = Buffer.alloc(65_536, 7).subarray(10, 13)
  history.append({ key: 'k', value, revision: 1, expired: false, position: 1 }, span)
  const kept = history.read({ ...span, counter: 0 }, 1, 1_000).events[0]!.value!
  expect([...kept]).toEqual([7, 7, 7])
  expect(kept.buffer.byteLength).toBe(3)
})
