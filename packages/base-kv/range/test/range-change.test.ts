import { expect, test } from '@jest/globals'
import { logIndex, rangeId, term } from '@base-kv/base'
import { initialConfig } from '@base-kv/raft'
import { changeRange } from '../src/change/range-change.ts'
import { firstState } from '../src/range-state.ts'

test('a command of a later release is never skipped, which would make the replica diverge', () => {
  const state = firstState(initialConfig([]))
  const apply = () => changeRange(rangeId(1n, 0n), state, 250, new Uint8Array(0), { index: logIndex(7), term: term(1) })
  expect(apply).toThrow(expect.objectContaining({ code: 'BadConfig', hint: expect.stringContaining('newer base-kv') }))
})
