import { describe, expect, test } from '@jest/globals'
import { cgroupParents, controlFiles } from '../src/cpu-groups.ts'
import { isEven, replicaSets } from '../src/replica-layout.ts'
import { controlWarning, scaleCostTable, scaleTable } from '../src/scale-report.ts'
import type { ScaleRow } from '../src/scale-suite.ts'
import { measurement } from './measurement.ts'

describe('cgroups', () => {
  const V2 = '30 24 0:26 / /cg/unified rw shared:4 - cgroup2 cgroup2 rw'
  const v1 = (root: string, controllers: string): string =>
    `31 24 0:27 ${root} /cg/${controllers} rw - cgroup cgroup rw,${controllers}`

  test('version 1 nests under the own cgroup of the cpu controller, and comes first', () => {
    const mounts = [V2, v1('/', 'cpuset'), v1('/', 'cpu,cpuacct')].join('\n')
    expect(cgroupParents(mounts, '3:cpuset:/other\n2:cpu,cpuacct:/own\n0::/\n')).toEqual([
      { version: 1, path: '/cg/cpu,cpuacct/own' },
      { version: 2, path: '/cg/unified' },
    ])
  })

  test('a mount of a subtree serves only the cgroups within it', () => {
    expect(cgroupParents(v1('/docker/a', 'cpu'), '1:cpu:/docker/a')).toEqual([{ version: 1, path: '/cg/cpu' }])
    expect(cgroupParents(v1('/docker/a', 'cpu'), '1:cpu:/docker/b')).toEqual([])
  })

  test('version 2 creates siblings of the own cgroup', () => {
    expect(cgroupParents(V2, '0::/app.slice/shell.scope')).toEqual([{ version: 2, path: '/cg/unified/app.slice' }])
  })

  test('a cap is a quota per period', () => {
    expect(controlFiles(1, 0.15)).toMatchObject({ 'cpu.cfs_period_us': '20000', 'cpu.cfs_quota_us': '3000' })
    expect(controlFiles(1, null)).toMatchObject({ 'cpu.cfs_quota_us': '-1' })
    expect(controlFiles(2, 0.15)).toMatchObject({ 'cpu.max': '3000 20000' })
    expect(controlFiles(2, null)).toMatchObject({ 'cpu.max': 'max 20000' })
  })
})

test('a placement is even only if every node has its share', () => {
  const rangesOn = (...sets: string[]) =>
    sets.map((names) => {
      const voters = names.split('').map((node) => ({ node, store: node }))
      return { voters, leader: voters[0] ?? null, learners: [] }
    })
  const nodes = 'abcdef'.split('')
  const even = rangesOn('abc', 'bca', 'cab', 'def', 'efd', 'fde')
  expect(isEven(even, nodes)).toBe(true)
  expect(replicaSets(even)).toBe(2)
  expect(isEven(rangesOn('abc', 'bca', 'cab', 'abc', 'bca', 'cab'), nodes)).toBe(false)
  expect(isEven(rangesOn('abc', 'abc', 'abc', 'def', 'efd', 'fde'), nodes)).toBe(false)
})

describe('the tables', () => {
  const row = (nodes: number, ranges: number, placement: ScaleRow['placement'], perSecond: number): ScaleRow => ({
    nodes,
    ranges,
    placement,
    replicaSets: 1,
    measured: measurement({ perSecond, roundsPerSecond: [perSecond + 5, perSecond, perSecond - 10] }),
  })
  const three = [row(3, 1, 'spread', 1_000), row(3, 24, 'spread', 1_250)]

  test('six nodes are compared with the best three, and with one range', () => {
    const rows = [...three, row(6, 24, 'balancers', 2_000)]
    expect(scaleTable({ rows })[3]?.slice(1)).toEqual(['2,000', '1,990 to 2,005', '1.60', '2.00'])
    expect(scaleCostTable({ rows, capCores: 0.2 })[3]?.at(-1)).toBe('50.0 %')
  })

  test('a control that is far from twice the rate of one range is reported', () => {
    expect(controlWarning({ rows: [...three, row(6, 2, 'disjoint', 1_950)] })).toEqual([])
    expect(controlWarning({ rows: [...three, row(6, 2, 'disjoint', 1_200)] })).toEqual([expect.stringMatching(/1\.20/)])
  })
})
