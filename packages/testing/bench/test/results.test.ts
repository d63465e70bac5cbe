import { describe, expect, test } from '@jest/globals'
import { throughputTable } from '../src/report.ts'
import { combine, pointFigures, restFigures } from '../src/results.ts'
import { point } from '../src/suites.ts'

const measured = (perSecond: number, maxMs = 3, errors = 0) => ({
  perSecond,
  p50Ms: 1,
  p99Ms: 2,
  maxMs,
  errors,
  cpuMicroseconds: 10,
  generatorMicroseconds: 1,
  mainThreadMicroseconds: 8,
  busiestNodeMicroseconds: 5,
  foreignCpuShare: 0,
})

describe('figures', () => {
  test('throughput is the median round; the maximum and the errors cover all rounds', () => {
    const figures = pointFigures(
      point('put', 64),
      combine([measured(100, 900, 2), measured(300, 5, 1), measured(120)]),
      combine([measured(100), measured(90), measured(110)]),
    )
    expect(figures).toMatchObject({ throughputRatio: 1.2, ours: { maxMs: 900, errors: 3 } })
  })

  test('a target is met or missed only in comparison with etcd', () => {
    const figures = [measured(100), measured(101), null].map((etcd) =>
      pointFigures(point('put', 64, 1.5), measured(150), etcd),
    )
    expect(throughputTable(figures).map((row) => row.at(-1))).toEqual(['Target', '1.5, met', '1.5, missed', '-'])
  })

  test('at rest only our own nodes are judged', () => {
    const rows = [
      { node: 'n1', cpuShare: 0.01, rssBytes: 100e6 },
      { node: 'etcd1', cpuShare: 0.5, rssBytes: 900e6 },
    ]
    expect(restFigures(rows).verdict.reached).toBe(true)
  })
})
