/** A query that continued across a split or merge would miss keys, or return keys that the next page returns again. */
import { describe, expect } from '@jest/globals'
import type { Coprocessor, RangeReader } from '@base-kv/range'
import { bytes, mergeAt, query, splitAt, startStores, type StoreCluster, test } from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'

const reads: Readonly<Record<string, (state: RangeReader) => unknown>> = {
  'its boundary': (state) => state.boundary,
  'a key': (state) => state.get(bytes('a')),
  'a view': (state) => state.readView()[Symbol.asyncDispose](),
}

const changes: Readonly<Record<string, (c: StoreCluster) => Promise<unknown>>> = {
  split: (c) => splitAt(c, 'c'),
  merge: (c) => mergeAt(c, 'm'),
}

describe.each(Object.keys(changes))('a query that continues after a %s', (change) => {
  test.each(Object.keys(reads))('fails with BadVersion when it reads %s, and its retry succeeds', async (read) => {
    const resumed = Promise.withResolvers<void>()
    let hasPaused = false
    const makeCoprocessor = (): Coprocessor => ({
      check: () => null,
      mutate: () => bytes(''),
      toSplitKey: (key) => key,
      async query(_kind, _body, state) {
        await reads[read]!(state)
        hasPaused = true
        await resumed.promise
        await reads[read]!(state)
        return bytes('page')
      },
    })
    const c = await startStores(1, { makeCoprocessor })
    await splitAt(c, 'm')
    const { node, range } = await c.leaderOf('a')
    const ask = () => query(node, 1, bytes(''), 'linearizable', range)
    const answer = ask()
    await until('the query is between its reads', () => hasPaused)
    const { high } = range.ver
    await changes[change]!(c)
    expect(range.ver.high).toBeGreaterThan(high)

    resumed.resolve()
    await expect(answer).rejects.toMatchObject({ code: 'BadVersion' })
    expect(await ask()).toEqual(bytes('page'))
  })
})
