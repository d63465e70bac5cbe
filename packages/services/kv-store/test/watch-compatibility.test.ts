/** What earlier releases have stored for watches: cursors, and log entries at a low level. */
import { expect, test } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { DetachedRecords, type RangeWriter } from '@base-kv/range'
import { END, markToWire, toBoundary } from '../src/spans.ts'
import { KvState } from '../src/state/kv-state.ts'
import { decodeCursor, encodeCursor, UNSCANNED } from '../src/watch/cursor.ts'
import { commandOf } from '../src/commands/table.ts'
import { KvCommand } from '../src/index.ts'

const watched = { start: 'a', end: 'z' }
const scanning = {
  epoch: '1',
  marks: [{ ...watched, counter: 9 }],
  unscanned: [{ start: 'm', end: 'z', counter: 7 }],
}
const oldMarks = [
  { start: 'a', end: 'm', counter: 9 },
  { start: 'm', end: 'z', counter: UNSCANNED },
]

test.each(['1', '1/interleaved'])('a cursor of release 0.8.0 with the epoch %s resumes the initial keys', (epoch) => {
  const [marks, followed, unscanned] = [oldMarks, scanning.marks, scanning.unscanned].map((all) => all.map(markToWire))
  expect(decodeCursor(v1.WatchCursor.encode({ epoch, marks, followed, unscanned }).finish(), watched)).toEqual(scanning)
  expect(decodeCursor(encodeCursor(scanning, null), watched)).toEqual(scanning)
})

test('a cursor of release 0.1.0 keeps its outstanding initial keys', () => {
  const marks = oldMarks.map((mark) => ({ span: toBoundary(mark), counter: mark.counter }))
  expect(decodeCursor(v1.WatchCursor.encode({ epoch: '1', marks }).finish(), watched).marks).toEqual(oldMarks)
})

test.each([
  { level: 2, isRefused: false, keepsOldest: false },
  { level: 3, isRefused: true, keepsOldest: true },
])('a registration that is applied to a full range at level $level', ({ level, isRefused, keepsOldest }) => {
  const span = { start: '', end: END }
  const deps = { span, floor: () => 0, level: () => level, lifetimeChanged() {}, recorded() {} }
  const state = new KvState(new DetachedRecords(), deps)
  const spanOf = (number: number) => ({ start: `${number}`.padEnd(16_000), end: `${number}`.padEnd(16_001) })
  const replies = Array.from({ length: 33 }, (_, number) => {
    const boundary = toBoundary(spanOf(number))
    const body = v1.WatchFeed.encode({ watched: boundary, keepMs: 10_000, key: boundary.start! }).finish()
    return commandOf(KvCommand.registerFeed).apply(body, { state, span, pairs: {} as RangeWriter })
  })
  expect(replies.at(-1) instanceof KvError).toBe(isRefused)
  expect(state.feeds.has(spanOf(0))).toBe(keepsOldest)
})
