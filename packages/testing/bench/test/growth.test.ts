import { expect, test } from '@jest/globals'
import { growthTables } from '../src/growth-suite.ts'
import { measurement } from './measurement.ts'

const row = {
  keys: 200_000,
  put: measurement({ cpuMicroseconds: 500, mainThreadMicroseconds: 300 }),
  get: measurement({ cpuMicroseconds: 250, mainThreadMicroseconds: 200 }),
  rssBytes: 1,
  diskBytes: 1,
  restartSeconds: 1,
}
const etcd = { ...row, side: 'etcd' } as const

test("the growth tables show base-kv's range count, and its CPU time by thread", () => {
  const [rates, cpu] = growthTables({ rows: [{ ...row, side: 'ours', ranges: 2 }, etcd] })
  expect(rates?.map((cells) => cells[2])).toEqual(['Ranges', '2', '-'])
  expect(cpu?.slice(1)).toEqual([['200,000 keys', '2', '300', '200', '200', '50']])
})

test('without base-kv there is no CPU table', () => {
  expect(growthTables({ rows: [etcd] })).toHaveLength(1)
})
