import { expect, test } from '@jest/globals'
import type { StoreId } from '@base-kv/base'
import { retainedBytes, VirtualTime } from '@base-kv/test-kit'
import { ForwardedRequests } from '../src/forwarded-requests.ts'

test('answered requests do not survive a young-generation collection', () => {
  const forwarded = new ForwardedRequests(new VirtualTime())
  const to = 'leader' as StoreId
  const forward = (value: number[]) => forwarded.add(to, { leader: () => to, release: () => value.pop() })
  const inFlight = Array.from({ length: 16 }, () => forward([]))
  const bytes = retainedBytes((value) => {
    inFlight.push(forward(value))
    for (const id of inFlight.splice(0, 1)) forwarded.answered(to, id)
  })
  expect(bytes).toBeLessThan(3e6)
})
