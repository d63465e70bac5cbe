/** The bytes that one node's departure or arrival copies, in clusters of 4 to 12 nodes. */
import { describe, expect, test } from '@jest/globals'
import { type ClusterSetting, GrownCluster, MIB, topologies } from './grown-cluster.ts'

const SIZES = [4, 5, 6, 7, 8, 9, 10, 11, 12]
const SEEDS = [1, 2, 3]
const UNEQUAL = [32 * MIB, 64 * MIB] as const

const mean = (values: readonly number[]): number => values.reduce((a, b) => a + b) / values.length

describe.each(Object.entries(topologies))('%s', (_name, storeOf) => {
  /** Measures each size with each seed. @param measure gets the cluster and one of its nodes */
  const sweep = (
    setting: Pick<ClusterSetting, 'ranges' | 'rangeBytes'>,
    measure: (cluster: GrownCluster, n: number) => number,
  ): number[] =>
    SIZES.flatMap((nodes) =>
      SEEDS.map((seed) =>
        measure(new GrownCluster({ nodes, seed, storeOf, isInstant: true, ...setting }), 1 + ((5 * seed) % nodes)),
      ),
    )

  describe.each(['lose', 'decommission'] as const)('%s', (event) => {
    // The node's peers cannot take its replicas, so even counts alone can need more than 1.3 times as many copies.
    test.each([12, 48])('%d equal ranges: little more is copied than even counts need', (ranges) => {
      const excess = sweep({ ranges }, (cluster, n) => {
        const least = cluster.leastWithout(n)
        return cluster[event](n) / least
      })
      expect(Math.max(...excess)).toBeLessThanOrEqual(1.2)
    })

    test.each([12, 48])(
      '%d unequal ranges: about 1.3 times the data is copied on average, and never twice',
      (ranges) => {
        const ratios = sweep({ ranges, rangeBytes: UNEQUAL }, (cluster, n) => cluster[event](n))
        expect(mean(ratios)).toBeLessThanOrEqual(ranges === 12 ? 1.35 : 1.3)
        expect(Math.max(...ratios)).toBeLessThan(2)
      },
    )
  })

  // Growth also pays for the copysets of the new size.
  test.each([12, 48])('%d unequal ranges: a join copies at most 1.75 times the new share on average', (ranges) => {
    const ratios = sweep({ ranges, rangeBytes: UNEQUAL }, (cluster) => cluster.join(cluster.stores.size + 1))
    expect(mean(ratios)).toBeLessThanOrEqual(1.75)
  })
})

describe('with a controller on each node and delayed gossip', () => {
  test.each([
    ['lose', 8, 'machines', 1.3],
    ['lose', 11, 'flat', 1.3],
    ['decommission', 10, 'flat', 1.45],
    ['decommission', 7, 'zones', 1.3],
  ] as const)(
    '%s one of %d nodes (%s) copies %d times its data at most, or what even counts need',
    (event, nodes, topology, factor) => {
      const cluster = new GrownCluster({ nodes, ranges: 24, storeOf: topologies[topology] })
      const limit = Math.max(factor, cluster.leastWithout(nodes))
      expect(cluster[event](nodes)).toBeLessThanOrEqual(limit)
    },
  )
})
