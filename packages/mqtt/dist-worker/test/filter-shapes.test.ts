import { expect, test } from '@jest/globals'
import { levelsOf, matches, pathOf } from '@base-kv/topics'
import * as fc from 'fast-check'
import { FilterShapes } from '../src/filter-shapes.ts'

const name = fc.constantFrom('a', 'b', '', '$s', 'c+')
const topic = fc.array(name, { minLength: 1, maxLength: 5 }).map((levels) => levels.join('/') || 'a')
const filter = fc
  .tuple(fc.array(fc.oneof(name, fc.constant('+')), { maxLength: 5 }), fc.boolean())
  .map(([levels, isOpen]) => (isOpen ? [...levels, '#'] : levels).join('/') || '#')

const takes = (one: string, other: string): boolean => matches(levelsOf(one), levelsOf(pathOf(other)))

test('the candidates include every known matching filter exactly once', async () => {
  await fc.assert(
    fc.property(fc.array(filter), topic, (filters, asked) => {
      const shapes = new FilterShapes()
      for (const each of filters) shapes.add({ tenant: 't', path: pathOf(each) })
      const candidates = shapes.candidates('t', pathOf(asked), 1_000)!
      expect(new Set(candidates).size).toBe(candidates.length)
      expect(candidates.every((each) => takes(each, asked))).toBe(true)
      const missing = filters.map(pathOf).filter((each) => takes(each, asked) && !candidates.includes(each))
      expect(missing).toEqual([])
    }),
    { seed: 1 },
  )
})

test('returns null if there are more candidates than requested', () => {
  const shapes = new FilterShapes()
  for (const each of ['a/+', '#']) shapes.add({ tenant: 't', path: pathOf(each) })
  expect(shapes.candidates('t', pathOf('a/b'), 3)).toHaveLength(3)
  expect(shapes.candidates('t', pathOf('a/b'), 2)).toBeNull()
  expect(shapes.candidates('another', pathOf('a/b'), 2)).toEqual([pathOf('a/b')])
})
