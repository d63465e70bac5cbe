/** The sweep index covers all keys of a range, or is absent. */
import { expect, test } from '@jest/globals'
import { pathOf } from '@base-kv/topics'
import { type SeenKey, SweepIndex } from '../src/index.ts'

class Keys {
  readonly topics: string[] = []

  add({ path }: SeenKey): void {
    this.topics.push(path.slice(0, -1))
  }
}

const WHOLE = { start: null, end: null }
const START = new Uint8Array(0)
const MIDDLE = Buffer.from('m')
const keys = (...topics: string[]): SeenKey[] => topics.map((topic) => ({ tenant: 't', path: pathOf(topic) }))
const came = keys('came')[0]!

test('a complete pass publishes its keys, with those added during and after it', () => {
  const seen = new SweepIndex(() => new Keys())
  seen.step(START, WHOLE)(keys('a', 'b'), MIDDLE)
  seen.add(came)
  expect(seen.known).toBeNull()
  seen.step(MIDDLE, WHOLE)(keys('x'), null)
  expect(seen.known!.topics).toEqual(['a', 'b', 'came', 'x'])
  seen.step(START, WHOLE)(keys('b'), MIDDLE)
  seen.add(came)
  expect(seen.known!.topics).toEqual(['a', 'b', 'came', 'x', 'came'])
  // Deleted keys are discarded.
  seen.step(MIDDLE, WHOLE)([], null)
  expect(seen.known!.topics).toEqual(['b', 'came'])
})

test('a pass with a gap publishes nothing', () => {
  const seen = new SweepIndex(() => new Keys())
  seen.step(MIDDLE, WHOLE)([], null)
  seen.step(START, WHOLE)([], MIDDLE)
  seen.step(Buffer.from('n'), WHOLE)([], null)
  expect(seen.known).toBeNull()
  // A first step with another boundary does not continue this pass.
  const right = { start: MIDDLE, end: null }
  seen.step(Buffer.from('n'), right)([], null)
  expect(seen.known).toBeNull()
  seen.step(MIDDLE, right)(keys('x'), null)
  expect(seen.known!.topics).toEqual(['x'])
})

test('clear discards the index and the steps in flight', () => {
  const seen = new SweepIndex(() => new Keys())
  seen.step(START, WHOLE)([], null)
  const before = seen.step(START, WHOLE)
  seen.clear()
  expect(seen.known).toBeNull()
  const after = seen.step(START, WHOLE)
  before(keys('of the former'), null)
  expect(seen.known).toBeNull()
  after(keys('a'), null)
  expect(seen.known!.topics).toEqual(['a'])
})
