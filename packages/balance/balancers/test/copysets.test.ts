/** Copysets and machines, with a real controller on every store and delayed gossip. */
import { describe, expect, test } from '@jest/globals'
import { configure, FactoryRegistry, initialRules, type Rules } from '@base-kv/runtime/internal'
import {
  leaderCounts,
  BalancerHarness,
  ModelCluster,
  modelLoad,
  ModelNodes,
  seededRandom,
  spread,
  VirtualTime,
  voterCounts,
} from '@base-kv/test-kit'
import { builtInFactories, replicaCount, replicaCountRules } from '../src/index.ts'

const SEEDS = [1, 2, 3]
const registry = new FactoryRegistry(builtInFactories(2))
const defaults = initialRules(replicaCountRules({ votersPerRange: 3, learnersPerRange: 0 }))

function run(model: ModelCluster, seed = 1, rules: Rules = {}) {
  const { balancers } = configure(registry, 'kv.store', { named: { 'replica-count': rules, 'range-leader': {} } })
  let [commands, copies] = [0, 0]
  const onEnd = (_command: unknown, _result: unknown, newcomers: number): void => {
    commands++
    copies += newcomers
  }
  const nodes = new ModelNodes(
    model,
    { balancers, gossipMs: 500, copyMs: 2_000 },
    { time: new VirtualTime(), random: seededRandom(seed), onEnd },
  )
  /** Runs until nothing has moved for two minutes. @returns the replicas copied meanwhile */
  const settle = (): number => {
    copies = 0
    for (let round = 0; round < 10; round++) {
      commands = 0
      nodes.pass(120_000)
      if (commands === 0) return copies
    }
    throw new Error('the balancers do not converge')
  }
  return { nodes, settle }
}

/** Ranges are assigned round-robin to the sets, each written as a string of store numbers, and rotate their leaders. */
function cluster(stores: number, ranges: number, ...sets: string[]): ModelCluster {
  const model = new ModelCluster(stores)
  model.addRanges(ranges, (i) => {
    const set = sets[i % sets.length]!.split('').map(Number)
    return set.map((_, at) => set[(at + Math.floor(i / sets.length)) % set.length]!)
  })
  return model
}

const scattered = (): ModelCluster => cluster(6, 24, '124', '235', '346', '451', '562', '613')
const setsOf = ({ ranges }: ModelCluster): string[] =>
  [...new Set(ranges.map(({ voters }) => voters.toSorted((a, b) => a - b).join('')))].sort()
const areDisjoint = (sets: readonly string[]): boolean => new Set(sets.join('')).size === sets.join('').length
const evaluate = (model: ModelCluster) => new BalancerHarness(replicaCount, defaults, { explain: true }).look(model)

describe('copysets', () => {
  test.each(SEEDS)('three nodes grow to two triples with even leaders and no extra copy (seed %d)', (seed) => {
    const model = cluster(6, 24, '123')
    expect(run(model, seed).settle()).toBe(36)
    expect(setsOf(model)).toEqual(['123', '456'])
    expect(leaderCounts(model)).toEqual([4, 4, 4, 4, 4, 4])
  })

  test.each([7, 24, 25])('nodes that join one at a time end on disjoint triples (%d ranges)', (ranges) => {
    const model = cluster(3, ranges, '123')
    const { nodes, settle } = run(model, ranges)
    for (const [n, setsMax] of [
      [4, 4],
      [5, 4],
      [6, 2],
      [7, 5],
      [8, 5],
      [9, 3],
    ] as const) {
      nodes.start(n)
      settle()
      expect({ n, isFew: setsOf(model).length <= setsMax, isEven: spread(voterCounts(model)) <= 1 }).toEqual({
        n,
        isFew: true,
        isEven: true,
      })
    }
  })

  test.each(SEEDS)('a restart moves nothing, and a new node takes the place of a dead one (seed %d)', (seed) => {
    const model = cluster(9, 27, '147', '258', '369')
    const { nodes, settle } = run(model, seed)
    settle()
    nodes.kill(5)
    nodes.pass(40_000)
    nodes.start(5)
    expect(settle()).toBe(0)
    nodes.kill(9)
    settle()
    expect(setsOf(model)).toEqual(expect.arrayContaining(['147', '258']))
    expect(spread(voterCounts(model))).toBeLessThanOrEqual(1)
    nodes.start(10)
    settle()
    expect(setsOf(model)).toEqual(['147', '258', '3610'])
  })

  test.each(SEEDS)('a restart in the middle of the growth scatters nothing (seed %d)', (seed) => {
    const model = cluster(6, 24, '123', '123', '123', '456')
    const { nodes, settle } = run(model, seed)
    nodes.overrides(new Map(registry.of('kv.store').map(({ className }) => [className, { disable: true, rules: {} }])))
    nodes.pass(1_000)
    nodes.kill(6)
    nodes.pass(6_000)
    nodes.overrides(new Map())
    nodes.pass(30_000)
    nodes.start(6)
    nodes.pass(30_000)
    expect(setsOf(model)).toEqual(['123', '456'])
    settle()
    expect(setsOf(model)).toEqual(['123', '456'])
    expect(spread(voterCounts(model))).toBe(0)
  })

  test.each([{ free: 0.08 }, { isDeaf: true }])(
    'a store with %j does not keep the rest of its set empty',
    (problem) => {
      const model = cluster(6, 20, '123')
      Object.assign(model.stores.get(6)!, problem)
      run(model).nodes.pass(300_000)
      expect(Math.min(...voterCounts(model).slice(0, 5))).toBeGreaterThanOrEqual(8)
      expect(voterCounts(model)[5]).toBe(0)
    },
  )

  test('whole ranges move to even out load', () => {
    const model = cluster(6, 12, '123', '456')
    for (const range of model.ranges) if (range.voters.includes(1)) range.hints = [modelLoad(900)]
    run(model).settle()
    expect(setsOf(model)).toEqual(['123', '456'])
    expect(model.ranges.filter(({ id, voters }) => id % 2 === 1 && voters.includes(1))).toHaveLength(3)
    expect(spread(voterCounts(model))).toBe(0)
  })

  test('a move for bytes does not push another store of the set out of balance', () => {
    const random = seededRandom(21)
    const model = cluster(10, 30 + random.below(60), '123')
    const loads = model.ranges.map(() => random.below(300))
    for (const store of model.stores.values()) store.diskBytes = 1e12
    for (const range of model.ranges) range.size = random.below(4) ? 6e6 : 48e6
    const balancer = new BalancerHarness(replicaCount, defaults)
    let lateMoves = 0
    for (let step = 0; step < 70; step++) {
      for (const [i, range] of model.ranges.entries())
        range.hints = loads[i] ? [modelLoad(loads[i] * (0.85 + random.below(30) / 100))] : []
      for (const { command } of balancer.look(model).moves) if (model.carryOut(command) && step >= 40) lateMoves++
      model.nowMs += 15_000
    }
    // Noise in the load causes a few.
    expect(lateMoves).toBeLessThanOrEqual(5)
  })

  test('a range with four voters keeps those that form a set', () => {
    const model = cluster(6, 7, '123', '456', '456')
    Object.assign(model.range(1), { voters: [4, 5, 6, 1], leader: 4 })
    model.carryOut(evaluate(model).moves[0]!.command)
    expect(model.range(1).voters.toSorted((a, b) => a - b)).toEqual([4, 5, 6])
  })

  test('a balanced cluster with scattered ranges stays as it is, until an operator consolidates it', () => {
    const model = scattered()
    expect(run(model).settle()).toBe(0)
    expect([...evaluate(model).findings!.values()].map(({ reason }) => reason)).toEqual(
      expect.arrayContaining([
        expect.stringMatching(/^voters are on n\d, n\d, n\d, which are one of the node groups \(copysets\)$/),
        expect.stringMatching(/not one of the node groups \(copysets\); the rule copysets=2 would move it$/),
      ]),
    )
    run(model, 1, { copysets: 2 }).settle()
    expect(setsOf(model)).toHaveLength(2)
    expect(voterCounts(model)).toEqual([12, 12, 12, 12, 12, 12])
  })

  test('a split does not set off the gathering of a few strays', () => {
    const model = cluster(6, 4, '123', '456', '124', '356')
    const { nodes, settle } = run(model)
    settle()
    for (const range of model.ranges) {
      Object.assign(range, { high: 2, ver: 1 })
      nodes.changed(range)
    }
    expect(settle()).toBe(0)
  })

  test('nodes that join a scattered cluster form a copyset', () => {
    const model = scattered()
    for (const n of [7, 8, 9]) model.addStore(n)
    expect(run(model).settle()).toBeLessThanOrEqual(1.5 * 24)
    expect(model.ranges.filter(({ voters }) => voters.every((n) => n > 6)).length).toBeGreaterThanOrEqual(7)
  })

  test('the rule turns copysets off', () => {
    const model = cluster(6, 24, '123')
    const off = new BalancerHarness(replicaCount, { ...defaults, copysets: 0 }).look(model).moves
    expect(evaluate(model).moves).not.toEqual(off)
  })
})

describe('machines', () => {
  /** Each letter is the machine, or the zone, of one store. */
  function place(machines: string, zones: string, rules: Rules = {}) {
    const model = cluster(machines.length, 18, '123')
    for (const [n, store] of model.stores) Object.assign(store, { machine: machines[n - 1], zone: zones[n - 1] })
    run(model, 1, rules).settle()
    const distinct = (names: string): number[] => [
      ...new Set(model.ranges.map(({ voters }) => new Set(voters.map((n) => names[n - 1])).size)),
    ]
    return { model, machines: distinct(machines), zones: distinct(zones) }
  }

  test.each([
    ['no zones', '', 1],
    ['one zone', 'xxxxxxxxx', 1],
    ['two zones', 'xxxxxxyyy', 2],
  ])('three machines of three nodes in %s form three copysets', (_name, zoneNames, zoneCount) => {
    const { model, machines, zones } = place('aaabbbccc', zoneNames)
    expect({ machines, zones }).toEqual({ machines: [3], zones: [zoneCount] })
    expect(areDisjoint(setsOf(model))).toBe(true)
    expect(spread(voterCounts(model))).toBe(0)
  })

  test('with fewer machines than voters, every range uses all of them', () => {
    const { model, machines } = place('aaabbb', '')
    expect(machines).toEqual([2])
    expect(spread(voterCounts(model))).toBe(0)
  })

  test('the nodes of a larger machine share its voters', () => {
    const { model, machines } = place('aaabbcc', '')
    expect(machines).toEqual([3])
    expect(voterCounts(model)).toEqual([6, 6, 6, 9, 9, 9, 9])
  })

  test('a second voter on a machine is worse than a fourth in a zone', () => {
    expect(place('aabcde', 'xxyyyy', { votersPerRange: 5 }).machines).toEqual([5])
  })
})
