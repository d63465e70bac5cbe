import { expect, test } from '@jest/globals'
import type { LogIndex } from '@base-kv/base/internal'
import { Reads } from '../src/read/read-queue.ts'

const callback = (): void => {}

test('a read waits to be batched, unless those before it came one at a time', () => {
  const reads = new Reads()
  let request = 0
  const lone = (): boolean => {
    reads.collect(callback)
    const { isLone } = reads
    reads.asked(++request, reads.take())
    reads.confirmed(request, 1 as LogIndex)
    return isLone
  }
  expect([1, 2, 3, 4, 5].map(lone)).toEqual([false, false, false, false, true])

  // A read that arrives during a round joins the next one.
  reads.collect(callback)
  reads.asked(++request, reads.take())
  reads.collect(callback)
  expect(reads.isLone).toBe(false)
  reads.confirmed(request, 1 as LogIndex)
  expect(reads.isLone).toBe(true)

  reads.collect(callback)
  expect(reads.isLone).toBe(false)
  reads.asked(++request, reads.take())
  reads.confirmed(request, 1 as LogIndex)
  expect(lone()).toBe(false)
})
