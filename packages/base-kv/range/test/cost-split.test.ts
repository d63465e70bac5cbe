import { expect, test } from '@jest/globals'
import { HINT_WINDOW_MS } from '@base-kv/landscape'
import { seededRandom } from '@base-kv/test-kit'
import { CostSplit } from '../src/load/cost-split.ts'
import type { RequestUsage } from '../src/load/request-usage.ts'

/** Each window has even load on the 1,000 keys from its start. @returns the split key after the last */
function splitKeyAfter(starts: readonly number[], seed: number): number {
  const random = seededRandom(seed)
  const split = new CostSplit({ random, align: (key) => key })
  for (const [window, start] of starts.entries()) {
    for (let n = 0; n < 1_500; n++) {
      const key = Buffer.from(String(start + random.below(1_000)).padStart(4, '0'))
      split.add({ cost: 3, first: key, last: key } as unknown as RequestUsage, true, window * HINT_WINDOW_MS)
    }
  }
  return Number(Buffer.from(split.hint(starts.length * HINT_WINDOW_MS)!.splitKey!).toString())
}

test('steady load is halved within 2% on average', () => {
  const errors = Array.from({ length: 20 }, (_, seed) => Math.abs(splitKeyAfter([0, 0, 0, 0, 0, 0], seed + 1) - 500))
  expect(errors.reduce((a, b) => a + b) / errors.length).toBeLessThan(20)
})

test('the key follows load that has moved within one window', () => {
  expect(Math.abs(splitKeyAfter([0, 0, 0, 0, 0, 2_000], 1) - 2_500)).toBeLessThan(150)
})
