import { expect, test } from '@jest/globals'
import type { View } from '@base-kv/runtime/internal'
import { ModelCluster, type ModelRange } from '@base-kv/test-kit'
import { balancer } from './default-balancers.ts'

const [MIB, GIB, GB] = [2 ** 20, 2 ** 30, 1e9]
const VIEW = { hasDefaultSplits: true, splitSizeBytes: 64 * MIB, replicasPerRange: 3 }

/** Keys are fractions from 0 to 1, written as their digits. */
function middleOf({ start, end }: ModelRange): string {
  const digits = Math.max(start.length, end.length) + 1
  const valueOf = (key: string): bigint => BigInt(key.padEnd(digits, '0'))
  return String((valueOf(start) + (end === '' ? 10n ** BigInt(digits) : valueOf(end))) / 2n).padStart(digits, '0')
}

function start(ranges = 1, rules: Record<string, number> = {}, view: Partial<View> = {}) {
  const model = new ModelCluster(3)
  model.addRanges(ranges, () => [1, 2, 3])
  for (const store of model.stores.values()) store.diskBytes = 1_000 * GB
  const evaluators = [
    balancer('range-split', rules, { ...VIEW, ...view }),
    balancer('range-merge', {}, { ...VIEW, ...view, hasDefaultSplits: !rules.maxSizePerRange }),
  ]
  const counts = { split: 0, merge: 0 }
  /** Eleven minutes pass, so that unchanged ranges are cold. */
  const balance = (afterMs = 11 * 60_000): void => {
    model.nowMs += afterMs
    for (const evaluator of evaluators) {
      for (const range of model.ranges) Object.assign(range, { middleKey: middleOf(range) })
      for (const { command } of evaluator.look(model).moves) {
        const range = model.addressed(command)!
        const next = (): ModelRange => model.ranges[model.ranges.indexOf(range) + 1]!
        if (command.kind === 'merge') range.size += next().size
        expect(model.carryOut(command)).toBe(true)
        if (command.kind === 'split') next().size = range.size /= 2
        counts[command.kind as 'split' | 'merge']++
      }
    }
  }
  const total = (): number => model.ranges.reduce((sum, { size }) => sum + size, 0)
  return { model, balance, total, counts }
}

function join(model: ModelCluster, n: number, roomBytes = 900 * GB): void {
  model.addStore(n)
  Object.assign(model.stores.get(n)!, { diskBytes: 1_000 * GB, free: 0.1 + roomBytes / (1_000 * GB) })
}

test.each(['everywhere', 'at the end'])('three nodes that grow %s to 500 GB never have 100 ranges', (where) => {
  const { model, balance, total, counts } = start()
  model.ranges[0]!.size = 200 * MIB
  let most = 0
  while (total() < 500 * GB) {
    const added = Math.min(0.02 * total(), 4 * GB)
    if (where === 'at the end') model.ranges.at(-1)!.size += added
    else for (const range of model.ranges) range.size *= 1.02
    balance()
    most = Math.max(most, model.ranges.length)
  }
  expect(most).toBeLessThan(100)
  expect(model.ranges.length).toBeGreaterThan(30)
  expect(Math.max(...model.ranges.map(({ size }) => size))).toBeLessThanOrEqual(16 * GIB)
  for (let i = 0; i < 5; i++) balance()
  const settled = { ...counts }
  for (let i = 0; i < 5; i++) balance()
  expect(counts).toEqual(settled)
})

test('many small ranges are merged into a few', () => {
  const { model, balance } = start(200)
  for (const range of model.ranges) range.size = 200 * MIB
  for (let i = 0; i < 10; i++) balance()
  expect(model.ranges).toHaveLength(7)
})

test('a size that an operator has set keeps its meaning', () => {
  const { model, balance } = start(1, { maxSizePerRange: 256 * MIB })
  model.ranges[0]!.size = 16 * GIB
  for (let i = 0; i < 10; i++) balance()
  expect(model.ranges).toHaveLength(64)
})

test('ranges whose size is not known yet do not get the others split', () => {
  const { model, balance } = start(20)
  for (const range of model.ranges)
    Object.assign(range, { size: 4 * GIB, statistics: range.id > 2 ? { dataSize: undefined } : {} })
  balance()
  expect(model.ranges).toHaveLength(20)
})

test.each([
  [5, 1],
  [15.9, 1],
  [17, 2],
  [50, 4],
])('three nodes with %d GiB have %i ranges', (gib, ranges) => {
  const { model, balance } = start()
  model.ranges[0]!.size = gib * GIB
  for (let i = 0; i < 6; i++) balance()
  expect(model.ranges).toHaveLength(ranges)
})

test.each<[string, Partial<View>, number[], number]>([
  ['a fourth node can take a part', {}, [1, 2, 3], 4],
  ['the fourth node is about to become one of five voters', { replicasPerRange: 5 }, [1, 2, 3], 1],
  ['every node is about to get a learner', { replicasPerRange: Infinity }, [1, 2, 3], 1],
  ['each range has a single voter', { replicasPerRange: 1 }, [1], 4],
  ['an operator has put it on all four nodes', { replicasPerRange: undefined }, [1, 2, 3, 4], 1],
])('the parts of 12 GiB if %s', (_name, view, voters, ranges) => {
  const { model, balance } = start(1, {}, view)
  Object.assign(model.ranges[0]!, { size: 12 * GIB, voters })
  join(model, 4)
  for (let i = 0; i < 4; i++) balance()
  expect(model.ranges).toHaveLength(ranges)
})

test('a range whose size becomes known after a fourth node has joined is split then', () => {
  const { model, balance } = start()
  Object.assign(model.ranges[0]!, { size: 12 * GIB, statistics: { dataSize: undefined } })
  join(model, 4)
  balance()
  expect(model.ranges).toHaveLength(1)
  model.ranges[0]!.statistics = {}
  for (let i = 0; i < 3; i++) balance()
  expect(model.ranges).toHaveLength(4)
})

test('a node that replaces another before that one is known to be dead causes no split', () => {
  const { model, balance, counts } = start()
  model.ranges[0]!.size = 12 * GIB
  balance()
  join(model, 4)
  balance(1_000)
  balance(4_000)
  model.kill(3)
  balance(1_000)
  model.ranges[0]!.voters = [1, 2]
  balance()
  model.ranges[0]!.voters = [1, 2, 4]
  for (let i = 0; i < 3; i++) balance()
  expect(counts).toEqual({ split: 0, merge: 0 })
})

test('the ranges that were split for a fourth node do not merge while it is down', () => {
  const { model, balance, counts } = start(4)
  for (const range of model.ranges) range.size = 3 * GIB
  for (let outage = 0; outage < 3; outage++) {
    join(model, 4)
    for (let i = 0; i < 3; i++) balance()
    model.kill(4)
    for (let i = 0; i < 3; i++) balance()
  }
  expect(counts).toEqual({ split: 0, merge: 0 })
})

test('three nodes merge 5 GB into one range', () => {
  const { model, balance } = start(4)
  for (const range of model.ranges) range.size = 1.25 * GB
  for (let i = 0; i < 5; i++) balance()
  expect(model.ranges).toHaveLength(1)
})

test('a large range is not copied merely to merge it', () => {
  const { model, balance, counts } = start(200)
  for (const n of [4, 5, 6]) model.addStore(n)
  for (const range of model.ranges)
    Object.assign(range, { size: 200 * MIB }, range.id % 2 === 0 && { voters: [4, 5, 6], leader: 4 })
  for (let i = 0; i < 4; i++) balance()
  expect(counts.merge).toBe(0)
})

test.each([
  [0.4, 1],
  [1.9, 1],
  [50, 4],
])('%d GiB stay in %i ranges while the cluster grows to nine nodes', (gib, ranges) => {
  const { model, balance } = start()
  model.ranges[0]!.size = gib * GIB
  for (let n = 4; n <= 9; n++) {
    join(model, n)
    balance()
    balance()
  }
  expect(model.ranges).toHaveLength(ranges)
})

test('a range that still lacks voters is not split for them', () => {
  const { model, balance } = start()
  Object.assign(model.ranges[0]!, { size: 1.9 * GIB, voters: [1] })
  balance()
  expect(model.ranges).toHaveLength(1)
})

test('a full node without replicas causes no split', () => {
  const { model, balance } = start()
  model.ranges[0]!.size = 12 * GIB
  join(model, 4, 0)
  balance()
  expect(model.ranges).toHaveLength(1)
})

test.each([
  [1.6, 2],
  [3, 1],
])('with a dead member, and %d GiB of room on each spare node, 1.9 GiB form %i ranges', (gib, ranges) => {
  const { model, balance } = start()
  model.ranges[0]!.size = 1.9 * GIB
  model.kill(3)
  for (const n of [4, 5]) join(model, n, gib * GIB)
  for (let i = 0; i < 3; i++) balance()
  expect(model.ranges).toHaveLength(ranges)
})

test('a spare node that is almost full does not repeat splits and merges', () => {
  const { model, balance, counts } = start()
  model.ranges[0]!.size = 400 * MIB
  for (const mib of [300, 200, 200, 200, 300]) {
    join(model, 4, mib * MIB)
    balance()
  }
  expect(counts).toEqual({ split: 1, merge: 0 })
})

test('on nine crowded disks, ranges become small enough to move', () => {
  const { model, balance } = start(16)
  for (let n = 4; n <= 9; n++) join(model, n)
  for (const store of model.stores.values()) Object.assign(store, { diskBytes: 50 * GIB, free: 0.2 })
  for (const range of model.ranges) range.size = 7.5 * GIB
  for (let i = 0; i < 3; i++) balance()
  expect(model.ranges).toHaveLength(64)
})

test('small ranges on six nodes merge where that copies nothing', () => {
  const { model, balance } = start(8)
  for (const n of [4, 5, 6]) join(model, n)
  for (const [at, range] of model.ranges.entries())
    Object.assign(range, { size: 50 * MIB }, at >= 4 && { voters: [4, 5, 6], leader: 4 })
  for (let i = 0; i < 6; i++) balance()
  expect(model.ranges).toHaveLength(2)
})

test('ranges stay small enough for a second copy on the fullest disk', () => {
  const { model, balance } = start()
  model.ranges[0]!.size = 1.5 * GIB
  Object.assign(model.stores.get(3)!, { diskBytes: 3 * GIB, free: 0.45 })
  for (let i = 0; i < 6; i++) balance()
  expect(model.ranges).toHaveLength(4)
})

test('the outage of half of a large cluster causes no merges', () => {
  const { model, balance, counts } = start(12)
  for (let n = 4; n <= 18; n++) join(model, n)
  for (const range of model.ranges) range.size = 2 * GIB
  balance()
  for (let n = 10; n <= 18; n++) model.kill(n)
  for (let i = 0; i < 3; i++) balance()
  expect(counts).toEqual({ split: 0, merge: 0 })
})

test('changes in free space do not repeat splits and merges', () => {
  const { model, balance, counts } = start()
  model.ranges[0]!.size = 1_400 * MIB
  for (const free of [0.23, 0.3, 0.3, 0.3, 0.23]) {
    Object.assign(model.stores.get(3)!, { diskBytes: 20 * GIB, free })
    balance()
  }
  expect(counts).toEqual({ split: 1, merge: 0 })
})
