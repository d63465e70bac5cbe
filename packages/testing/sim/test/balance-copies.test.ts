/** What the balancers copy when a node leaves, and how they divide data among unequal disks. */
import { describe, expect, test } from '@jest/globals'
import { spread, voterCounts } from '@base-kv/test-kit'
import { type ClusterSetting, GrownCluster, MIB, topologies } from './grown-cluster.ts'

describe('a node that leaves', () => {
  test.each([
    ['lose', 8, 'machines', 24],
    ['lose', 11, 'flat', 12],
    ['decommission', 10, 'flat', 24],
    ['decommission', 7, 'zones', 24],
  ] as const)(
    '%s one of %d nodes (%s, %d ranges) copies at most 1.3 times its data',
    (event, nodes, topology, ranges) => {
      const cluster = new GrownCluster({ nodes, ranges, storeOf: topologies[topology], isInstant: true })
      expect(cluster[event](nodes)).toBeLessThanOrEqual(1.3)
      if (topology !== 'zones') expect(spread(voterCounts(cluster))).toBeLessThanOrEqual(1)
    },
  )

  test('leaves the other copysets their ranges, and its replacement completes the triples again', () => {
    const cluster = new GrownCluster({ nodes: 9, ranges: 18, isInstant: true })
    const others = cluster.ranges.filter(({ voters }) => !voters.includes(9))
    const before = others.map(({ voters }) => voters)
    expect(cluster.lose(9)).toBe(1)
    expect(others.map(({ voters }) => voters)).toEqual(before)
    expect(cluster.join(10)).toBe(1)
    expect(cluster.sets()).toEqual(['1,2,3', '4,5,6', '7,8,10'])
  })

  test('is followed by new copysets if the rule consolidates them', () => {
    const cluster = new GrownCluster({ nodes: 7, ranges: 24, isInstant: true, rules: { copysets: 2 } })
    cluster.lose(7)
    expect(cluster.sets()).toEqual(['1,2,3', '4,5,6'])
  })
})

describe('disks of unequal size', () => {
  /** @param sizes of the disks, in units of 10 GB */
  const withDisks = (sizes: readonly number[], setting: Partial<ClusterSetting> = {}): GrownCluster =>
    new GrownCluster({
      nodes: sizes.length,
      ranges: 36,
      isInstant: true,
      storeOf: (n) => ({ diskBytes: 1e10 * sizes[n - 1]! }),
      ...setting,
    })

  test('three larger nodes that join three take whole ranges, each copied once', () => {
    const cluster = withDisks([1, 1, 1, 2, 2, 2])
    expect(cluster.sets()).toEqual(['1,2,3', '4,5,6'])
    expect(cluster.bytesOn(4) / cluster.bytesOn(1)).toBe(1)
    expect(cluster.copiedBytes).toBe(3 * cluster.bytesOn(4))
  })

  test.each<[string, number[], Partial<ClusterSetting>]>([
    ['the sizes differ little', [1, 1.19, 1.05, 1.19, 1, 1.1], {}],
    ['a size is unknown', [1, 1, 1, 0, 2, 2], {}],
    ['the cluster is all but empty', [100, 100, 100, 200, 200, 400], { rangeBytes: [MIB, MIB] }],
  ])('count as equal if %s', (_name, sizes, setting) => {
    const cluster = withDisks(sizes, setting)
    expect(cluster.sets()).toEqual(['1,2,3', '4,5,6'])
    expect(spread(voterCounts(cluster))).toBe(0)
  })
})
