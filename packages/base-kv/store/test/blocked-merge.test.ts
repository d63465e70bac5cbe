import { expect } from '@jest/globals'
import { converged, mergeAt, sleep, splitAt, startKeys, startStores, test } from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { letters, putLetters, starve } from './reshaping.ts'

test('a merge that waits for a blocked split of its right range does not spin', async () => {
  const c = await startStores(3)
  await putLetters(c)
  const right = await splitAt(c, 'm')
  await converged(c)
  const { node: leader, range: left } = await c.leaderOf('a')
  const late = c.others(leader, (await c.leaderOf('m')).node)[0]!

  // A split waits until the store has stopped pulling its new half, and this pull is stuck on the disk.
  const hold = late.disk.hold('data')
  let hasChunk = false
  c.onChunk = ({ to }) => void (hasChunk ||= to === late)
  c.filter = starve(late, right)
  await splitAt(c, 't')
  await until('it pulls the new half', () => hasChunk)
  await sleep(100)
  c.filter = () => true
  await mergeAt(c, 'm')
  const merger = late.store.range(left.id)!
  await until('it knows that the merge is committed', () => merger.describe().commit >= left.applied)

  // Two replicas that schedule each other would run tens of thousands of cycles.
  const cycles = late.store.readyCycles
  await sleep(1_000)
  expect(late.store.readyCycles - cycles).toBeLessThan(500)
  expect(merger.applied).toBeLessThan(left.applied)
  expect(late.store.range(right)!.boundary!.end).toBeNull()

  hold[Symbol.dispose]()
  expect(await converged(c)).toEqual(letters.map((key) => `${key}=1`))
  expect(startKeys(late)).toEqual(['', 't'])
})
