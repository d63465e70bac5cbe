import { expect, test } from '@jest/globals'
import { pathOf } from '@base-kv/topics'
import { TopicTails } from '../src/topic-tails.ts'

test('a few tails are indexed for any number of topics, up to the limit for all tenants', () => {
  const tails = new TopicTails()
  for (let i = 0; i < 150_000; i++) tails.add({ tenant: 't', path: pathOf(`all/${i}/on`) })
  expect(tails.below('t', 2)).toEqual([pathOf('on')])
  expect(tails.below('t', 1)).toBeNull()
  expect(tails.below('another', 1)).toEqual([])
  for (let i = 0; i < 150_000; i++) tails.add({ tenant: `t${i >> 4}`, path: pathOf(`a/${i % 16}`) })
  expect(tails.below('t', 2)).toBeNull()
  expect(tails.below('another', 1)).toBeNull()
})

test('reports whether topics end at a depth', () => {
  const tails = new TopicTails()
  tails.add({ tenant: 't', path: pathOf('site/pump/on') })
  expect(tails.below('t', 2)).toEqual([pathOf('on')])
  tails.add({ tenant: 't', path: pathOf('site/valve') })
  expect(tails.below('t', 2)).toEqual(['', pathOf('on')])
})
