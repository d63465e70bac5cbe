import assert from 'node:assert/strict'
import { expect, test } from '@jest/globals'
import { SlidingList } from '@base-kv/base'
import * as fc from 'fast-check'

test('behaves like an array under any sequence of push, pop and shift', async () => {
  const step = fc.oneof(
    { weight: 30, arbitrary: fc.constant('push') },
    { weight: 15, arbitrary: fc.constant('shift') },
    { weight: 5, arbitrary: fc.constant('pop') },
    { weight: 1, arbitrary: fc.constant('clear') },
  )
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 1_000, size: 'max' }), fc.nat(20), fc.nat(20), (steps, from, to) => {
      const list = new SlidingList<number>()
      let array: number[] = []
      // `expect` is too slow for a loop that runs about 50,000 times.
      for (const [i, does] of steps.entries()) {
        if (does === 'push') {
          list.push(i)
          array.push(i)
        } else if (does === 'shift') assert.equal(list.shift(), array.shift())
        else if (does === 'pop') assert.equal(list.pop(), array.pop())
        else {
          list.clear()
          array = []
        }
        assert.equal(list.length, array.length)
        assert.equal(list.at(0), array[0])
      }
      expect(list.at(-1)).toBeUndefined()
      expect(list.at(array.length)).toBeUndefined()
      expect(list.slice(0)).toEqual(array)
      expect(list.slice(from, to)).toEqual(array.slice(from, to))
    }),
  )
})
