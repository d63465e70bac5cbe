import { describe, expect, test } from '@jest/globals'
import * as fc from 'fast-check'
import { WrittenTogether } from '../src/load/written-together.ts'

const key = (n: number) => Uint8Array.of(n)
const MINUTE = 60_000

function writes(together: WrittenTogether, keys: readonly number[], nowMs = 0): void {
  together.begin()
  for (const one of keys) together.writes(key(one))
  together.end(nowMs)
}

describe('keys that are written together', () => {
  test('are never separated: a split before the first or after the last is harmless', () => {
    const together = new WrittenTogether()
    writes(together, [7, 3, 5])
    writes(together, [20])
    expect([3, 4, 7, 8, 20].map((one) => together.isCutBy(key(one), 0))).toEqual([false, true, true, false, false])
  })

  test('are forgotten after ten to twenty minutes without such a command', () => {
    const together = new WrittenTogether()
    writes(together, [3, 7], 9 * MINUTE)
    expect(together.isCutBy(key(5), 19 * MINUTE)).toBe(true)
    expect(together.isCutBy(key(5), 20 * MINUTE)).toBe(false)
  })

  test('are all remembered, however many commands there were', async () => {
    const command = fc.array(fc.nat(250), { minLength: 1, maxLength: 3 })
    await fc.assert(
      fc.property(fc.array(command, { maxLength: 100 }), fc.nat(250), (commands, cut) => {
        const together = new WrittenTogether()
        for (const keys of commands) writes(together, keys)
        const isCut = commands.some((keys) => Math.min(...keys) < cut && cut <= Math.max(...keys))
        if (isCut) expect(together.isCutBy(key(cut), 0)).toBe(true)
        else if (commands.length <= 32) expect(together.isCutBy(key(cut), 0)).toBe(false)
      }),
    )
  })
})
