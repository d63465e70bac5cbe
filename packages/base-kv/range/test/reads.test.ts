import { expect, test } from '@jest/globals'
import type { LogIndex } from '@base-kv/base'
import { retainedBytes } from '@base-kv/test-kit'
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

test('reads that a ReadIndex round confirmed do not survive a young-generation collection', () => {
  const reads = new Reads()
  const bytes = retainedBytes((value, request) => {
    reads.collect(() => value.pop())
    reads.asked(request, reads.take())
    reads.confirmed(request - 16, 1 as LogIndex)
    reads.serve(1 as LogIndex, null)
  })
  expect(bytes).toBeLessThan(3e6)
})

test('reads that a leadership check confirmed do not survive a young-generation collection', () => {
  const reads = new Reads()
  const inFlight = Array.from({ length: 16 }, () => reads.takeBatch())
  const bytes = retainedBytes((value) => {
    reads.collectForBatch(() => value.pop())
    inFlight.push(reads.takeBatch())
    for (const batch of inFlight.splice(0, 1)) reads.confirmBatch(batch, 1 as LogIndex)
    reads.serve(1 as LogIndex, null)
  })
  expect(bytes).toBeLessThan(3e6)
})
