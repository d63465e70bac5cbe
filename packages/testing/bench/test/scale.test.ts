import { describe, expect, test } from '@jest/globals'
import { controlFiles } from '../src/capped/cpu-groups.ts'
import { elasticTable } from '../src/capped/elastic-report.ts'
import { placesOf } from '../src/capped/fixed-layout.ts'
import { scaleTable } from '../src/capped/scale-report.ts'
import { cgroupParents } from '../src/cgroups.ts'

describe('cgroups', () => {
  const V2 = '30 24 0:26 / /cg/unified rw shared:4 - cgroup2 cgroup2 rw'
  const v1 = (root: string, controllers: string): string =>
    `31 24 0:27 ${root} /cg/${controllers} rw - cgroup cgroup rw,${controllers}`

  test('version 1 nests under the own cgroup of the cpu controller, and comes first', () => {
    const mounts = [V2, v1('/', 'cpuset'), v1('/', 'cpu,cpuacct')].join('\n')
    expect(cgroupParents(mounts, '3:cpuset:/other\n2:cpu,cpuacct:/own\n0::/\n', 'cpu')).toEqual([
      { version: 1, path: '/cg/cpu,cpuacct/own' },
      { version: 2, path: '/cg/unified' },
    ])
  })

  test('each controller of version 1 has its own hierarchy', () => {
    const mounts = [v1('/', 'cpu'), v1('/', 'memory')].join('\n')
    expect(cgroupParents(mounts, '2:memory:/own\n1:cpu:/\n', 'memory')).toEqual([
      { version: 1, path: '/cg/memory/own' },
    ])
  })

  test('a mount of a subtree serves only the cgroups within it', () => {
    expect(cgroupParents(v1('/docker/a', 'cpu'), '1:cpu:/docker/a', 'cpu')).toEqual([{ version: 1, path: '/cg/cpu' }])
    expect(cgroupParents(v1('/docker/a', 'cpu'), '1:cpu:/docker/b', 'cpu')).toEqual([])
  })

  test('version 2 creates siblings of the own cgroup', () => {
    expect(cgroupParents(V2, '0::/app.slice/shell.scope', 'cpu')).toEqual([
      { version: 2, path: '/cg/unified/app.slice' },
    ])
  })

  test('a cap is a quota per period', () => {
    expect(controlFiles(1, 0.15)).toMatchObject({ 'cpu.cfs_period_us': '20000', 'cpu.cfs_quota_us': '3000' })
    expect(controlFiles(1, null)).toMatchObject({ 'cpu.cfs_quota_us': '-1' })
    expect(controlFiles(2, 0.15)).toMatchObject({ 'cpu.max': '3000 20000' })
    expect(controlFiles(2, null)).toMatchObject({ 'cpu.max': 'max 20000' })
  })
})

test('a fixed layout rotates its leaders within disjoint triples', () => {
  const text = (nodes: number, ranges: number, leaders: number) =>
    placesOf({ nodes, ranges, leaders }).map((one) => one.join(''))
  expect(text(3, 3, 1)).toEqual(['012', '012', '012'])
  expect(text(6, 2, 2)).toEqual(['012', '345'])
  expect(text(6, 6, 6)).toEqual(['012', '120', '201', '345', '453', '534'])
})

describe('the tables', () => {
  const samples = (...rates: number[]) =>
    rates.map((perSecond) => ({ perSecond, errors: 0, cores: [], ranges: [['n1']] }))
  const period = (rate: number) => samples(...Array.from({ length: 7 }, () => rate))

  test('layouts are compared with the first by their mean rate', () => {
    const mix = { inFlight: 64, writeShare: 1 }
    const rows = [
      { nodes: 3, ranges: 1, leaders: 1, ...mix, rounds: samples(900, 1_100) },
      { nodes: 6, ranges: 2, leaders: 2, ...mix, rounds: samples(1_000, 1_100, 2_700) },
    ]
    expect(scaleTable({ rows })[2]).toEqual(['6 nodes, 2 ranges, 2 leaders', '1,600 (1.60)'])
  })

  test('every period is compared with the mean of the periods of three nodes', () => {
    const growing = [...samples(1_000), ...period(500), ...period(2_400)]
    const run = { version: '', offBefore: period(1_100), offAfter: period(1_300), three: period(1_000), growing }
    const ratios = elasticTable({ ...run, shrinking: period(600) }).map((row) => row[4])
    expect(ratios.slice(2, 5)).toEqual(['1.00', '0.50', '2.40'])
  })
})
