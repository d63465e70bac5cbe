import { isDeepStrictEqual } from 'node:util'
import { expect, test } from '@jest/globals'
import { holds, type Mark, setMark } from '../src/spans.ts'

const keys = ['a', 'b', 'c', 'd', 'e']
const all: Mark[] = keys.flatMap((start, i) =>
  keys.slice(i + 1).flatMap((end) => [1, 2].map((counter) => ({ start, end, counter }))),
)

test('after any three marks, the last one wins for each key and equal neighbours are joined', () => {
  for (const writes of all.flatMap((a) => all.flatMap((b) => all.map((c) => [a, b, c])))) {
    const expected: { start: string; end: string; counter: number }[] = []
    for (const [i, start] of keys.entries()) {
      const counter = writes.findLast((mark) => holds(mark, start))?.counter
      if (counter === undefined) continue
      const [last, end] = [expected.at(-1), keys[i + 1]!]
      if (last?.end === start && last.counter === counter) last.end = end
      else expected.push({ start, end, counter })
    }
    const found = writes.reduce<Mark[]>(setMark, [])
    // `toEqual` is slow, so it only reports a difference.
    if (!isDeepStrictEqual(found, expected)) expect(found).toEqual(expected)
  }
})

test('marks away from the span are not rebuilt', () => {
  const far = { start: 'x', end: 'y', counter: 1 }
  expect(setMark([far], all[0]!).at(-1)).toBe(far)
})
