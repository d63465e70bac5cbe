import { expect, test } from '@jest/globals'
import type { LogIndex } from '@base-kv/base'
import { Reads } from '../src/read/read-queue.ts'

const turn = (): void => {}

test('a read waits for company, unless those before it came one at a time', () => {
  const reads = new Reads()
  let request = 0
  const lone = (): boolean => {
    reads.collect(turn)
    const { isLone } = reads
    reads.asked(++request, reads.take())
    reads.confirmed(request, 1 as LogIndex)
    return isLone
  }
  expect([1, 2, 3, 4, 5].map(lone)).toEqual([false, false, false, false, true])

  // Whoever comes while a round is under way shares the next one.
  reads.collect(turn)
  reads.asked(++request, reads.take())
  reads.collect(turn)
  expect(reads.isLone).toBe(false)
  reads.confirmed(request, 1 as LogIndex)
  expect(reads.isLone).toBe(true)

  reads.collect(turn)
  expect(reads.isLone).toBe(false)
  reads.asked(++request, reads.take())
  reads.confirmed(request, 1 as LogIndex)
  expect(lone()).toBe(false)
})
