import { expect, test } from '@jest/globals'
import { hostId, rangeId, type StoreId } from '@base-kv/base'
import { Founding, noPromises } from '../src/index.ts'

test('Founding decides with only the arguments that the first release accepted', () => {
  const [host, store, range] = [hostId('h1'), '0000000000000001' as StoreId, rangeId(1n, 0n)]
  const founding = new Founding(
    { host, store, expect: 1, promises: noPromises },
    { random: { below: () => 0 }, members: () => [host], seeds: () => [], epoch: () => null, newRange: () => range },
  )
  for (let nowMs = 0; nowMs < 10_000; nowMs += 100) {
    founding.tick(nowMs)
    for (const { round, to, question } of founding.take()) founding.answered(round, to, founding.hear(question))
  }
  expect(founding.first).toEqual({ range, voters: [store] })
})
