import { expect, test } from '@jest/globals'
import { figuresOfRuns, judge, type KnownFailure, recordAgain, type Row } from './judge.ts'

const run = (changes: Partial<Row> = {}): Row => ({
  name: 'shop',
  failures: [],
  rate: 100,
  unit: '/s',
  slowestMs: 10,
  ...changes,
})
const recorded = figuresOfRuns([run(), run({ rate: 110, slowestMs: 20 })])
const known = (...excuses: KnownFailure['excuses']): KnownFailure => ({ fault: 'a fault', rows: ['shop'], excuses })

test.each([
  [{ rate: 91, slowestMs: 21.9 }, [], []],
  [{ rate: 89 }, ['rate'], []],
  [{ slowestMs: 22.1 }, ['slowestMs'], []],
  [{ rate: 122, slowestMs: 8 }, [], ['rate', 'slowestMs']],
])('%j is worse in %j and better in %j', (changes, worse, better) => {
  expect(judge([run(changes)], recorded, [])).toEqual({ faults: [], known: [], worse, better })
})

test('a figure counts by the median of the runs, and a failed operation in any run', () => {
  const outlier = run({ rate: 1, rateMin: 50, failures: ['lost'] })
  expect(judge([run(), run(), outlier], recorded, [])).toMatchObject({ faults: ['lost'], worse: [] })
  expect(judge([run(), outlier, outlier], recorded, [])).toMatchObject({
    faults: ['lost', 'the rate must be at least 50'],
    worse: ['failed', 'rate'],
  })
})

test('one outlier in ten seeds does not widen a record', () => {
  const runs = [20, ...Array<number>(9).fill(100)].map((rate) => run({ rate }))
  expect(judge([run({ rate: 80 })], figuresOfRuns(runs), []).worse).toEqual(['rate'])
})

test('a rate that could not be measured is a fault', () => {
  expect(judge([run({ rate: Number.NaN })], recorded, []).faults).toHaveLength(1)
})

test('a known failure excuses only what it names, in its own rows', () => {
  const failing = run({ failures: ['timed out', 'lost'], rateMin: 200, slowestMsMax: 5 })
  const entry = known('rateMin', /timed out/)
  expect(judge([failing], undefined, [entry])).toMatchObject({
    known: [entry],
    faults: ['lost', 'no call may take over 5 ms'],
  })
  expect(judge([{ ...failing, name: 'other' }], undefined, [entry]).faults).toHaveLength(4)
})

test('a known failure may not get worse', () => {
  const losing = (count: number): Row => run({ failures: Array<string>(count).fill('lost') })
  expect(judge([losing(12)], figuresOfRuns([losing(10)]), [known(/lost/)])).toMatchObject({
    faults: [],
    worse: ['failed'],
  })
})

test('a known failure that no longer occurs must be removed, unless it is rare', () => {
  expect(judge([run()], recorded, [known(/lost/)]).faults).toEqual([expect.stringContaining('no longer occurs')])
  expect(judge([run()], recorded, [{ ...known(/lost/), isRare: true }]).faults).toEqual([])
})

test('recording a better figure keeps the others', () => {
  const measured = figuresOfRuns([run({ rate: 200, slowestMs: 21 })])
  expect(recordAgain(recorded, measured, ['rate'])).toEqual({ ...recorded, rate: [200, 200, 200] })
  expect(recordAgain(undefined, measured, [])).toEqual(measured)
})
