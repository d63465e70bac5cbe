import { describe, expect, test } from '@jest/globals'
import { latencyTable, splitCostTable, throughputTable, throughputWithTargets } from '../src/report.ts'
import { combine, summarizePoint, summarizeIdle } from '../src/results.ts'
import { point } from '../src/suites.ts'
import { measurement } from './measurement.ts'

const measured = (perSecond: number, maxMs = 3, errors = 0) => measurement({ perSecond, maxMs, errors })

describe('results', () => {
  test('throughput is the median round; the maximum and the errors cover all rounds', () => {
    const summaries = summarizePoint(
      point('put', 64),
      combine([measured(100, 900, 2), measured(300, 5, 1), measured(120)]),
      combine([measured(100), measured(90), measured(110)]),
    )
    expect(summaries).toMatchObject({ throughputRatio: 1.2, ours: { maxMs: 900, errors: 3 } })
  })

  test('a target is met or missed only in comparison with etcd', () => {
    const summaries = [measured(100), measured(101), null].map((etcd) =>
      summarizePoint(point('put', 64, 1.5), measured(150), etcd),
    )
    expect(throughputWithTargets(summaries).map((row) => row.at(-1))).toEqual([
      'Target, 1 range',
      '1.5, met',
      '1.5, missed',
      '-',
    ])
  })

  test('the sharded cluster has columns of its own, and the published table has no targets', () => {
    const summaries = [
      {
        ...summarizePoint(point('put', 64, 1.5), measured(150), measured(100)),
        sharded: [{ ranges: 32, ours: measured(120) }],
      },
    ]
    expect(throughputTable(summaries)).toEqual([
      ['Workload, ops/s', 'etcd', 'base-kv, 1 range', 'Ratio', 'base-kv, 32 ranges', 'Ratio'],
      ['Put, 64 in flight', '100', '150', '1.5', '120', '1.2'],
    ])
    expect(splitCostTable(summaries)[1]).toEqual(['Put, 64 in flight', '0.80'])
    expect(latencyTable(summaries).map((row) => row[1])).toEqual(['Ranges', '1', '32'])
  })

  test('etcd alone has its rows too', () => {
    const summaries = [summarizePoint(point('put', 64), null, measured(100))]
    expect(throughputTable(summaries)[1]).toEqual(['Put, 64 in flight', '100'])
    expect(latencyTable(summaries)[1]?.slice(1, 3)).toEqual(['-', '- / 1.00'])
  })

  test('only base-kv has targets for idle cost', () => {
    const rows = [
      { node: 'n1', cpuShare: 0.01, rssBytes: 100e6 },
      { node: 'etcd1', cpuShare: 0.5, rssBytes: 900e6 },
    ]
    expect(summarizeIdle(rows).verdict.reached).toBe(true)
  })
})
