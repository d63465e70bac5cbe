import { describe, expect, test } from '@jest/globals'
import { leastChanges } from '../src/balance/least-changes.ts'
import { ownProcess as sim } from '../src/own-process.ts'

describe('self-balancing clusters', () => {
  test('3 seeds converge to an even placement with few unnecessary moves', async () => {
    const { code, out } = await sim('--balance', '--seeds', '3')
    expect({ code, broken: out.split('\n').filter((line) => line.startsWith('seed')) }).toEqual({ code: 0, broken: [] })
  }, 300_000)

  test.each([
    [
      'even already',
      0,
      [
        [1, 2],
        [2, 3],
        [3, 1],
      ],
      [1, 2, 3],
    ],
    [
      'a store comes',
      1,
      [
        [1, 2],
        [2, 3],
        [3, 1],
      ],
      [1, 2, 3, 4],
    ],
    [
      'a store is gone',
      2,
      [
        [1, 2],
        [2, 3],
        [3, 1],
      ],
      [1, 2],
    ],
    // Both have store 2, which needs more replicas, so one is filled with store 4 and another range compensates.
    [
      'no direct way',
      3,
      [
        [1, 4, 5],
        [4, 2],
        [1, 4, 5],
        [2, 5],
      ],
      [1, 2, 4, 5],
    ],
  ])('at least: %s', (_name, least, ranges, allowed) => {
    const places = Math.max(...ranges.map((now) => now.length))
    expect(leastChanges(ranges.map((now) => ({ places, now, allowed })))).toBe(least)
  })
})
