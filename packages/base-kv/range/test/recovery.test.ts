import { describe, expect, test } from '@jest/globals'
import { logIndex, storeId, type Term } from '@base-kv/base'
import { type Entry, EntryType, initialConfig, type LogReader } from '@base-kv/raft'
import { encodeCommands, RangeCommand } from '../src/log/command-batch.ts'
import { firstState } from '../src/range-state.ts'
import { takesBack } from '../src/change/recovery-plan.ts'
import { encodeSplit } from '../src/change/split.ts'

const key = (text: string) => Buffer.from(text)
const before = { high: 4, low: 0 }
const state = { ...firstState(initialConfig([storeId('00000000-0000-4000-8000-000000000001')])), ver: before }
const half = (start: string, high = 5) => ({ ver: { high, low: 0 }, boundary: { start: key(start), end: null } })

/** A log whose entries after the first nine are splits at these keys. */
function replica(...splits: string[]) {
  const entries = splits.map((at, i): Entry => {
    const command = { kind: RangeCommand.split, body: encodeSplit({ ver: before, key: key(at) }), requestId: null }
    return { index: logIndex(10 + i), term: 1 as Term, type: EntryType.command, data: encodeCommands([command], 64) }
  })
  const log: LogReader = { entries: (from) => entries.slice(from - 10), term: () => 1 as Term, outline: () => entries }
  return [log, { applied: logIndex(9), last: logIndex(9 + splits.length) }] as const
}

describe('a recovery takes keys back from a range that lives', () => {
  test('when the replica knows nothing of the split that made it', () => {
    expect(takesBack(state, ...replica(), half('m'))).toBe(true)
    expect(takesBack(state, ...replica('p'), half('m'))).toBe(true)
  })

  test.each([
    ['the split stands in the log', takesBack(state, ...replica('m'), half('m'))],
    ['one before it does', takesBack(state, ...replica('f'), half('m'))],
    ['it is applied', takesBack({ ...state, boundary: { start: null, end: key('m') } }, ...replica(), half('m'))],
    ['that range is older', takesBack(state, ...replica(), half('m', 4))],
    ['that range was recovered itself, and stays newer', takesBack(state, ...replica(), half('m', 5 + 2 ** 16))],
  ])('but not when %s', (_, result) => {
    expect(result).toBe(false)
  })
})
