import { describe, expect, test } from '@jest/globals'
import { builtInFactories } from '../src/index.ts'
import { configure, FactoryRegistry } from '@base-kv/runtime/internal'
import { ModelCluster, modelLoad, ModelNodes, modelStore, seededRandom, VirtualTime } from '@base-kv/test-kit'

const GIB = 2 ** 30
const MINUTE_MS = 60_000

interface Hardware {
  diskBytes: number
  machine?: string
  /** The share of the disk that holds other files. */
  other?: number
  freePercentMin?: number
}

/** Real controllers on stores whose free space follows their replicas. */
function start(stores: Hardware[], ranges: number, votersOf: (i: number) => number[], rules = {}) {
  const model = new ModelCluster(stores.length)
  model.addRanges(ranges, votersOf)
  for (const range of model.ranges) range.size = GIB
  const bytesOn = (n: number) =>
    model.ranges.filter(({ voters, learners }) => [...voters, ...learners].includes(n)).length * GIB
  const fill = (n: number) => (stores[n - 1]!.other ?? 0) + bytesOn(n) / stores[n - 1]!.diskBytes
  const hardware = (n: number) => ({ ...stores[n - 1], free: 1 - fill(n) })
  for (const [n, store] of model.stores) Object.assign(store, hardware(n))
  const { balancers } = configure(new FactoryRegistry(builtInFactories(2)), 'kv.store', {
    named: { 'replica-count': rules, 'range-leader': {} },
  })
  const reports = new Map<number, number>()
  const nodes = new ModelNodes(
    model,
    { balancers, gossipMs: 500, copyMs: 20_000 },
    { time: new VirtualTime(), random: seededRandom(1), onEnd: (_command, _result, copies) => (self.copies += copies) },
  )
  const self = {
    model,
    nodes,
    copies: 0,
    fullest: 0,
    fills: () => [...model.stores.keys()].map(fill),
    restart: (n: number) => nodes.start(n, undefined, hardware(n)),
    health: (observer: number, n: number) => nodes.controller(observer).snapshot().situation.health.get(modelStore(n))!,
    /** @returns the copies that were made meanwhile */
    pass(minutes: number) {
      const before = self.copies
      for (let ms = 0; ms < minutes * MINUTE_MS; ms += 5_000) {
        nodes.pass(5_000)
        for (const [n, store] of model.stores) {
          store.free = 1 - fill(n)
          self.fullest = Math.max(self.fullest, fill(n))
          if (reports.get(n) !== store.free) nodes.says(n)
          reports.set(n, store.free)
        }
      }
      return self.copies - before
    },
  }
  return self
}

const disks = (count: number, gib: number): Hardware[] =>
  Array.from({ length: count }, () => ({ diskBytes: gib * GIB }))
const onTriples = (triples: number) => (i: number) => [0, 1, 2].map((n) => 3 * (i % triples) + ((i + n) % 3) + 1)
/** Machine 1 has stores 1, 4, 7 and so on. */
const onMachines = (stores: Hardware[], machines: number) =>
  stores.map((store, at) => ({ ...store, machine: `m${(at % machines) + 1}` }))

describe('disk space', () => {
  test('a disk at 94% beside others at 29% gives up data, and does not get it back', () => {
    const cluster = start([{ diskBytes: 55 * GIB, other: 0.65 }, ...disks(5, 55)], 32, onTriples(2))
    expect(cluster.fills().map((fill) => Math.round(100 * fill))).toEqual([94, 29, 29, 29, 29, 29])
    expect(cluster.pass(10)).toBeLessThanOrEqual(24)
    expect(Math.max(...cluster.fills())).toBeLessThanOrEqual(0.75)
    expect(cluster.pass(60)).toBe(0)
  })

  test('a disk that other files fill stays below 80% while it has replicas to give', () => {
    const stores = disks(6, 55)
    const cluster = start(stores, 32, onTriples(2))
    for (let percent = 1; percent <= 72; percent++) {
      stores[0]!.other = percent / 100
      cluster.pass(1)
    }
    expect(cluster.fullest).toBeLessThan(0.8)
  })

  test('disks that are all nearly full still give a new one its share', () => {
    const stores = disks(4, 100).map((store) => ({ ...store, other: 0.72 }))
    const cluster = start(stores, 12, onTriples(1))
    cluster.pass(10)
    expect(cluster.fills().map((fill) => Math.round(100 * fill))).toEqual([81, 81, 81, 81])
  })

  test.each([
    { freePercentMin: undefined, freePercent: 4.5, replicas: 0 },
    { freePercentMin: 0, freePercent: 4.5, replicas: 3 },
    { freePercentMin: 2, freePercent: 3.5, replicas: 0 },
    { freePercentMin: 2, freePercent: 4.5, replicas: 3 },
    { freePercentMin: 20, freePercent: 24, replicas: 0 },
    { freePercentMin: 20, freePercent: 26, replicas: 3 },
  ])('a new store with $freePercent% free and a minimum of $freePercentMin gets $replicas replicas', (row) => {
    const { freePercent, freePercentMin, replicas } = row
    const added = {
      diskBytes: 1_000 * GIB,
      other: 1 - freePercent / 100,
      ...(freePercentMin !== undefined && { freePercentMin }),
    }
    expect(start([...disks(3, 1_000), added], 4, onTriples(1)).pass(10)).toBe(replicas)
  })

  test.each([
    { freePercentMin: 0, freePercent: 4, moves: 0 },
    { freePercentMin: 20, freePercent: 19, moves: 1 },
  ])('a store with $freePercent% free and a minimum of $freePercentMin gives up $moves replicas', (row) => {
    const { freePercent, freePercentMin, moves } = row
    const filled = { diskBytes: 1_000 * GIB, other: 1 - freePercent / 100, freePercentMin }
    expect(start([filled, ...disks(3, 1_000)], 1, onTriples(1)).pass(10)).toBe(moves)
  })

  test('small disks give data to larger ones only until they have room, whatever the load', () => {
    const cluster = start([...disks(3, 24), ...disks(3, 160)], 40, onTriples(2))
    for (const range of cluster.model.ranges) range.hints = [modelLoad(100)]
    for (const n of cluster.model.stores.keys()) cluster.nodes.says(n)
    cluster.pass(20)
    expect(Math.max(...cluster.fills())).toBe(0.75)
    expect(cluster.pass(60)).toBe(0)
  })

  test('the loss of one of three machines does not fill the other two', () => {
    const stores = onMachines(disks(6, 20), 3).map((store, at) => ({ ...store, diskBytes: store.diskBytes + at }))
    const cluster = start(stores, 26, onTriples(2))
    expect(cluster.fills()[0]).toBe(0.65)
    for (const n of [1, 4]) cluster.nodes.kill(n)
    expect(cluster.pass(90)).toBeGreaterThan(0)
    // Free space is reported late, which lets one further range in.
    expect(cluster.fullest).toBeLessThanOrEqual(0.8)
  })

  test('a repair stops before the disks reject writes', () => {
    const cluster = start(disks(4, 20), 20, (i) => [1, 2, 3, 4].filter((n) => n !== (i % 4) + 1))
    cluster.nodes.kill(4)
    expect(cluster.pass(30)).toBe(9)
    expect(cluster.fullest).toBeLessThanOrEqual(0.9)
  })
})

describe('outages', () => {
  /** Store 1 holds 3 GiB, or `share` of that. */
  function sixOutages(share: number, rules = {}) {
    const cluster = start(disks(4, 1_000), 4, (i) => [1, 2, 3, 4].filter((n) => n !== i + 1), rules)
    for (const range of cluster.model.ranges) range.size = share * GIB
    for (let outage = 0; outage < 6; outage++) {
      cluster.nodes.kill(1)
      cluster.pass(2)
      cluster.restart(1)
      cluster.pass(20)
    }
    return cluster
  }

  test('a node with much data is waited for', () => {
    expect(sixOutages(1).copies).toBe(0)
  })

  test('a node with more than its share of the data is waited for no longer than one with its share', () => {
    const cluster = start(disks(9, 1_000), 1, onTriples(1))
    cluster.model.ranges[0]!.size = 6 * GIB
    cluster.nodes.kill(1)
    expect(cluster.pass(2)).toBe(0)
    expect(cluster.pass(0.5)).toBe(1)
  })

  test('a node that has returned from outages before is replaced after the usual minute', () => {
    const cluster = sixOutages(0.1)
    cluster.nodes.kill(1)
    expect(cluster.pass(0.9)).toBe(0)
    expect(cluster.pass(0.6)).toBe(3)
  })

  test('a wait that an operator has set is exact', () => {
    expect(sixOutages(1, { replaceDeadAfterMs: 60_000 }).copies).toBe(36)
  })

  test('replicas are rebuilt beside another voter only after half an hour, but on the same machine at once', () => {
    const cluster = start(onMachines(disks(9, 1_000), 3), 3, onTriples(3))
    cluster.nodes.kill(2)
    expect(cluster.pass(3)).toBe(1)
    for (const n of [1, 4, 7]) cluster.nodes.kill(n)
    expect(cluster.pass(29)).toBe(0)
    expect(cluster.pass(3)).toBe(3)
  })

  test.each([3, 15])('a machine that returns after %d minutes takes no replicas for a minute', (minutes) => {
    const cluster = start(onMachines(disks(9, 1_000), 3), 6, onTriples(3), { replaceDeadAfterMs: 60_000 })
    for (const n of [1, 4, 7]) cluster.nodes.kill(n)
    cluster.pass(minutes)
    for (const n of [1, 4, 7]) {
      cluster.restart(n)
      cluster.nodes.pass(1_500)
    }
    cluster.pass(0.75)
    expect(
      cluster.model.ranges.flatMap(({ voters, learners }) => [...voters, ...learners]).filter((n) => n % 3 === 1),
    ).toEqual([])
    expect(cluster.pass(5)).toBeGreaterThanOrEqual(6)
  })

  test('five nodes publish the history of a large cluster, and a new node learns it from them', () => {
    const cluster = start(disks(13, 1_000), 4, onTriples(4))
    cluster.nodes.kill(12)
    cluster.pass(2)
    cluster.restart(12)
    cluster.pass(1)
    cluster.nodes.kill(13)
    cluster.restart(13)
    cluster.pass(0.25)
    const { reports } = cluster.nodes.controller(13).snapshot().situation
    expect([...reports!.values()].filter(({ stores }) => stores.size > 0)).toHaveLength(5)
    expect(cluster.health(13, 12).outageMs).toBeGreaterThan(110_000)
    expect(cluster.health(13, 12).outageMs).toBe(cluster.health(1, 12).outageMs)
  })
})
