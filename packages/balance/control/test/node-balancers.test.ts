/** Operators' commands and queries, on nodes whose registers replicate instantly. */
import { describe, expect, test } from '@jest/globals'
import * as fc from 'fast-check'
import { builtInFactories } from '@base-kv/balancers'
import { type Command, landscapeOf } from '@base-kv/landscape'
import { configure, FactoryRegistry } from '@base-kv/runtime/internal'
import { ModelCluster, modelStore, seededRandom, VirtualTime } from '@base-kv/test-kit'
import { NodeBalancers, type Reported, type BalancerControl } from '../src/index.ts'

const REPLICAS = 'org.apache.bifromq.kv.store.balance.ReplicaCntBalancerFactory'
const SPLIT = 'org.apache.bifromq.kv.store.balance.RangeSplitBalancerFactory'

/** Nodes 1 to `count`, each with the store of its number. */
class Cluster {
  readonly time = new VirtualTime()
  readonly choices = new Map<string, string>()
  readonly reports = new Map<string, string>()
  readonly nodes: NodeBalancers[] = []
  readonly executed: Command[] = []
  /** Stores whose nodes are dead. */
  readonly dead = new Set<string>()

  constructor(count: number) {
    for (let n = 1; n <= count; n++) this.start(n)
  }

  start(n: number): NodeBalancers {
    const registry = new FactoryRegistry(builtInFactories(2))
    const { balancers } = configure(registry, 'kv.store', { named: null })
    const node = new NodeBalancers(
      { registry, stores: [{ name: 'kv.store', id: modelStore(n), balancers }] },
      {
        clock: this.time,
        random: seededRandom(n),
        timers: this.time,
        execute: (_store, command, answer) => {
          this.executed.push(command)
          answer({ done: true })
        },
        choices: () => new Map([...this.choices].filter(([, text]) => text !== '')),
        choose: (choices) => {
          for (const [key, text] of choices) this.choices.set(key, text)
          for (const each of this.nodes) each.choicesChanged()
          return Promise.resolve('accepted')
        },
        report: (key, text) => {
          if (text === null) this.reports.delete(key)
          else this.reports.set(key, text)
        },
        reported: (): Reported[] =>
          [...this.reports].map(([key, text]) => ({ key, text, live: !this.dead.has(key.slice(-36)) })),
      },
    )
    this.nodes[n - 1] = node
    node.choicesChanged()
    return node
  }

  get first(): BalancerControl {
    return this.nodes[0]!
  }
}

const rulesOf = (control: BalancerControl, n: number, balancer = REPLICAS) =>
  control.states('kv.store').get(balancer)?.get(modelStore(n))?.loadRules

describe("an operator's override", () => {
  test('applies key by key on every store, and shows in the states that any node reports', async () => {
    const { first, nodes } = new Cluster(3)
    expect(first.override('kv.store', REPLICAS)).toBeNull()
    expect(await first.change('kv.store', 'replica-count', { rules: { votersPerRange: 5 } })).toEqual({
      kind: 'accepted',
    })
    await nodes[1]!.change('kv.store', REPLICAS, { rules: { learnersPerRange: 1 } })
    for (const node of nodes) {
      expect(node.override('kv.store', REPLICAS)).toEqual({ rules: { votersPerRange: 5, learnersPerRange: 1 } })
      for (const n of [1, 2, 3]) expect(rulesOf(node, n)).toMatchObject({ votersPerRange: 5, learnersPerRange: 1 })
    }
  })

  test('is removed by null for one rule, or by a reset for all; neither enables or disables the balancer', async () => {
    const { first } = new Cluster(1)
    await first.change('kv.store', SPLIT, { rules: { maxRangesPerStore: 7, maxIODensityPerRange: 5 } })
    await first.change('kv.store', SPLIT, { disable: true })
    await first.change('kv.store', SPLIT, { rules: { maxRangesPerStore: null } })
    expect(first.override('kv.store', SPLIT)).toEqual({ disable: true, rules: { maxIODensityPerRange: 5 } })
    expect(rulesOf(first, 1, SPLIT)).toMatchObject({ maxIODensityPerRange: 5, ioNanosLimitPerRange: 30_000 })
    await first.change('kv.store', SPLIT, { reset: true })
    expect(first.override('kv.store', SPLIT)).toEqual({ disable: true, rules: {} })
    expect(Object.keys(rulesOf(first, 1, SPLIT)!)).toContain('maxLoadPerRange')
  })

  test.each([
    [{ votersPerRange: 2 }, { key: 'votersPerRange', given: '2', allowed: 'an odd whole number from 1 to 999999' }],
    [{ votersPerRange: '3' }, { key: 'votersPerRange', given: '"3"' }],
    [{ votersPerRange: Number.NaN }, { key: 'votersPerRange', given: 'NaN' }],
    [{ learnersPerRange: 1e16 }, { key: 'learnersPerRange' }],
    [{ voters: 3 }, { key: 'voters', given: '3' }],
    [{ voters: null }, { key: 'voters', given: 'null' }],
    [{ toString: null }, { key: 'toString', given: 'null' }],
  ])('%j is refused, and nothing changes', async (rules, problem) => {
    const cluster = new Cluster(2)
    const changed = await cluster.first.change('kv.store', REPLICAS, { rules: { learnersPerRange: 1, ...rules } })
    expect(changed).toMatchObject({ kind: 'refused', problems: [problem] })
    expect(cluster.choices.size).toBe(0)
  })

  test('of a rule under two of its names is refused, even if one of them removes it', async () => {
    const cluster = new Cluster(1)
    const rules = { maxCpuUsagePerRange: 0.5, maxCPUUsage: null }
    expect(await cluster.first.change('kv.store', SPLIT, { rules })).toMatchObject({
      kind: 'refused',
      problems: [{ key: 'maxCPUUsage', given: 'null', allowed: 'either maxCPUUsage or maxCpuUsagePerRange' }],
    })
    expect(cluster.choices.size).toBe(0)
  })

  test('of an unknown balancer is refused with a suggestion', async () => {
    const { first } = new Cluster(1)
    const changed = await first.change('kv.store', 'ReplicaCntBalancerFactry', { disable: true })
    expect(changed).toEqual({ kind: 'unknownBalancer', meant: REPLICAS })
  })

  test('applies to a node that starts later', async () => {
    const cluster = new Cluster(2)
    await cluster.first.change('kv.store', SPLIT, { disable: true })
    const late = cluster.start(3)
    expect([...late.states('kv.store').get(SPLIT)!.values()].map(({ disable }) => disable)).toEqual([true, true, true])
  })
})

test('states are those of live stores, and keep their timestamp until they change', async () => {
  const cluster = new Cluster(3)
  const before = cluster.first.states('kv.store').get(REPLICAS)!
  cluster.time.advance(1_000)
  await cluster.first.change('kv.store', SPLIT, { disable: true })
  expect(cluster.first.states('kv.store').get(REPLICAS)).toEqual(before)
  await cluster.first.change('kv.store', REPLICAS, { disable: true })
  cluster.dead.add(modelStore(2))
  const after = cluster.first.states('kv.store').get(REPLICAS)!
  expect([...after.keys()]).toEqual([modelStore(1), modelStore(3)])
  expect(after.get(modelStore(1))!.hlc).toBeGreaterThan(before.get(modelStore(1))!.hlc)
})

test('all nodes derive the same plan from any given landscape', async () => {
  const range = fc.record({ first: fc.nat(20), voters: fc.integer({ min: 1, max: 5 }), learners: fc.nat(2) })
  await fc.assert(
    fc.property(
      fc.integer({ min: 2, max: 8 }),
      fc.array(range, { minLength: 1, maxLength: 20 }),
      fc.nat(9),
      (stores, ranges, dead) => {
        const model = new ModelCluster(stores)
        const members = (from: number, count: number) =>
          Array.from({ length: Math.min(count, stores) }, (_, i) => 1 + ((from + i) % stores))
        model.addRanges(
          ranges.length,
          (i) => members(ranges[i]!.first, ranges[i]!.voters),
          (i) => {
            const { first, voters, learners } = ranges[i]!
            return members(first, voters + learners).slice(voters)
          },
        )
        model.kill(dead)
        const { nodes, time } = new Cluster(stores)
        for (const node of nodes) node.landscape('kv.store', model.landscape())
        time.advance(5_000)
        const [first, ...others] = nodes.map((node) => node.plan('kv.store'))
        for (const other of others) expect(other).toEqual(first)
      },
    ),
    {
      numRuns: 20,
      examples: [
        [
          7,
          [
            { first: 1, voters: 5, learners: 2 },
            { first: 8, voters: 1, learners: 0 },
          ],
          1,
        ],
      ],
    },
  )
})

test('the plan is the same on every node, and shows the resulting placement', () => {
  const cluster = new Cluster(3)
  const model = new ModelCluster(3)
  model.addRanges(2, () => [1])
  const landscape = landscapeOf(model.landscape().stores)
  for (const node of cluster.nodes) node.landscape('kv.store', landscape)
  const plans = cluster.nodes.map((node) => node.plan('kv.store'))
  expect(plans[1]).toEqual(plans[0])
  expect(plans[2]).toEqual(plans[0])
  const voters = [modelStore(1), modelStore(2), modelStore(3)]
  expect(plans[0]!.commands).toMatchObject([
    {
      balancer: REPLICAS,
      command: { kind: 'changeReplicas', voters },
      reason: 'the range has 1 voter and the target is 3',
    },
    {
      balancer: REPLICAS,
      command: { kind: 'changeReplicas', voters },
      reason: 'the range has 1 voter and the target is 3',
    },
  ])
  expect(plans[0]!.expected).toMatchObject([{ voters }, { voters }])
  expect(plans[0]!.idle.map(({ balancer }) => balancer)).toContain(SPLIT)
  expect(cluster.first.plan('inbox.store')).toBeNull()
  cluster.time.advance(2_000)
  expect(cluster.executed).toEqual(plans[0]!.commands.map(({ command }) => command))
  expect(cluster.first.decided('kv.store').map(({ what }) => what)).toContain('done')
})
