import { expect, test } from '@jest/globals'
import { pathOf } from '@base-kv/topics'
import { TopicLevelCache } from '../src/topic-level-cache.ts'

/** Returns the names below a topic's levels. `reads` lists the cache misses. */
function begin() {
  const names = new TopicLevelCache()
  const reads: string[] = []
  async function* read(levels: string) {
    reads.push(levels)
    yield ['there']
  }
  const ask = (levels: string) => names.below('t', [levels], () => read(levels))
  return { names, reads, ask }
}

test('new names are cached until a level has too many', async () => {
  const { names, reads, ask } = begin()
  await ask('a')
  names.add('t', pathOf('a/comes/x'))
  expect(await ask('a')).toEqual(['comes', 'there'])
  for (let i = 0; i < 10_000; i++) names.add('t', pathOf(`a/${i}`))
  expect(await ask('a')).toBeNull()
  expect(reads).toEqual(['a'])
})

test('the least recently used level is evicted when other levels are loaded or grow', async () => {
  const { names, reads, ask } = begin()
  await ask('first')
  for (let i = 0; i < 25_000; i++) await ask(`device ${i}`)
  reads.length = 0
  await ask('first')
  await ask('first')
  expect(reads).toEqual(['first'])

  const busy = Array.from({ length: 25 }, (_, i) => `busy ${i}`)
  for (const one of busy) await ask(one)
  reads.length = 0
  for (const one of busy) for (let i = 0; i < 9_000; i++) names.add('t', pathOf(`${one}/${i}`))
  await ask('first')
  expect(await ask('busy 24')).toHaveLength(9_001)
  expect(reads).toEqual(['first'])
})
