import { expect, test } from '@jest/globals'
import { levelsOf, matches, pathOf } from '@base-kv/topics'
import fc from 'fast-check'
import { FilterShapes } from '../src/filter-shapes.ts'

const name = fc.constantFrom('a', 'b', '', '$s', 'c+')
const topic = fc.array(name, { minLength: 1, maxLength: 5 }).map((levels) => levels.join('/') || 'a')
const filter = fc
  .tuple(fc.array(fc.oneof(name, fc.constant('+')), { maxLength: 5 }), fc.boolean())
  .map(([levels, isOpen]) => (isOpen ? [...levels, '#'] : levels).join('/') || '#')

const takes = (one: string, other: string): boolean => matches(levelsOf(one), levelsOf(pathOf(other)))

test('of the filters that are known none that takes a topic is left out, and none is named twice', () => {
  fc.assert(
    fc.property(fc.array(filter), topic, (filters, asked) => {
      const shapes = new FilterShapes()
      for (const each of filters) shapes.add({ tenant: 't', path: pathOf(each) })
      const taking = shapes.taking('t', pathOf(asked), 1_000)!
      expect(new Set(taking).size).toBe(taking.length)
      expect(taking.every((each) => takes(each, asked))).toBe(true)
      const missing = filters.map(pathOf).filter((each) => takes(each, asked) && !taking.includes(each))
      expect(missing).toEqual([])
    }),
    { seed: 1 },
  )
})

test('more than are wanted are none', () => {
  const shapes = new FilterShapes()
  for (const each of ['a/+', '#']) shapes.add({ tenant: 't', path: pathOf(each) })
  expect(shapes.taking('t', pathOf('a/b'), 3)).toHaveLength(3)
  expect(shapes.taking('t', pathOf('a/b'), 2)).toBeNull()
  expect(shapes.taking('another', pathOf('a/b'), 2)).toEqual([pathOf('a/b')])
})
