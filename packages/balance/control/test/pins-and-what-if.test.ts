import { describe, expect, test } from '@jest/globals'
import { builtInFactories } from '@base-kv/balancers'
import { compareKeys } from '@base-kv/base'
import { constantHistory, loadStatistics } from '@base-kv/landscape'
import { configure, customFactory, FactoryRegistry } from '@base-kv/runtime/internal'
import { ModelCluster, modelLoad, seededRandom, VirtualTime } from '@base-kv/test-kit'
import { NodeBalancers, PinBook, type Projection, type Scenario } from '../src/index.ts'

const KV = 'kv.store'

function cluster() {
  const model = new ModelCluster(3)
  model.addRanges(12, (i) => [0, 1, 2].map((n) => ((i + n) % 3) + 1))
  for (const range of model.ranges) range.size = 20e6
  return model
}

describe('pins', () => {
  const split = (n: number) => ({ kind: 'split', key: Buffer.from(String(n).padStart(6, '0')) }) as const

  function twoNodes() {
    const clock = new VirtualTime()
    const registers = new Map<string, string>()
    const choose = async (choices: ReadonlyMap<string, string>) => {
      for (const [key, text] of choices) registers.set(key, text)
      return 'accepted' as const
    }
    const [a, b] = ['a', 'b'].map((node) => new PinBook(node, { clock, choices: () => registers, choose })) as [
      PinBook,
      PinBook,
    ]
    return { a, b, clock, registers, pinned: () => b.list(KV, cluster().landscape()).map(({ range }) => range.id) }
  }

  test('concurrent pins are all kept until they expire', async () => {
    const { a, b, clock, pinned } = twoNodes()
    await Promise.all([a.set(KV, [split(1)], 5_000), b.set(KV, [split(2)]), a.set(KV, [split(3)], -1)])
    expect(pinned()).toEqual(['1_2', '1_3', '1_4'])
    clock.advance(6_000)
    expect(pinned()).toEqual(['1_3', '1_4'])
    clock.advance(30 * 86_400_000)
    expect(pinned()).toEqual(['1_4'])
  })

  test('a pin that another node removed does not return, and its space is freed', async () => {
    const { a, b, registers, pinned } = twoNodes()
    await a.set(KV, [split(1)], -1)
    await b.set(KV, [split(1)], 0)
    for (const node of [b, a, b]) {
      await node.set(KV, [])
      expect(pinned()).toEqual([])
    }
    expect([...registers.values()]).toEqual(['', ''])
  })

  test('10,000 fit; more are refused and change nothing', async () => {
    const { a, pinned } = twoNodes()
    const many = (from: number, length: number) => Array.from({ length }, (_, i) => split(from + i))
    await a.set(KV, many(0, 10_000))
    await expect(a.set(KV, many(10_000, 3_000))).rejects.toMatchObject({ code: 'NoSpace' })
    expect(pinned()).toHaveLength(11)
  })
})

describe('what-if', () => {
  const forbidden = () => {
    throw new Error('must not be called')
  }

  const MERGE = 'org.apache.bifromq.kv.store.balance.RangeMergeBalancerFactory'

  /** The small ranges of a model stay separate unless `overrides` names the balancer that would merge them. */
  async function whatIf(scenario: Scenario, overrides = new Map(), model = cluster()) {
    const registry = new FactoryRegistry([...builtInFactories(2), customFactory('mine', { make: forbidden })])
    const stores = [{ name: KV, id: model.describe(1).id, ...configure(registry, KV, { named: null }) }]
    const timers = { after: (ms: number, run: () => void) => (ms === 0 && queueMicrotask(run), () => {}) }
    const control = new NodeBalancers(
      { registry, stores },
      {
        clock: new VirtualTime(),
        random: seededRandom(1),
        timers,
        execute: forbidden,
        choose: forbidden,
        report: forbidden,
        choices: () => new Map(),
        reported: () => [],
      },
    )
    control.landscape(KV, model.landscape())
    const inspector = control.inspect(KV)!
    const before = inspector.why()
    const projection = await inspector.whatIf(
      scenario,
      new Map([[MERGE, { disable: model.ranges.length > 1, rules: {} }], ...overrides]),
    )
    expect(inspector.why()).toEqual(before)
    return projection as Projection
  }
  const placement = ({ after }: Projection) =>
    after.nodes.map(({ leaders, replicas }) => `${leaders}/${replicas}`).join(' ')
  const voters = (votersPerRange: number) =>
    new Map([['org.apache.bifromq.kv.store.balance.ReplicaCntBalancerFactory', { rules: { votersPerRange } }]])

  test('warns of ranges that are being moved or are not measured yet', async () => {
    expect((await whatIf({ addNodes: 1 })).caveats).toEqual([])
    const model = cluster()
    model.range(1).statistics = { sizeEstimated: 1 }
    model.range(2).statistics = loadStatistics(constantHistory(0, 500))
    model.range(3).next = { voters: [1, 2], learners: [] }
    const { caveats } = await whatIf({ addNodes: 3 }, new Map(), model)
    expect(caveats).toEqual(
      ['no measured size', 'report none now', 'being moved', 'one by one'].map((text) => expect.stringContaining(text)),
    )
  })

  test('new nodes get their share, with no extra copy', async () => {
    const projection = await whatIf({ addNodes: 3 })
    expect(projection.converged).toBe(true)
    expect(placement(projection)).toBe('2/6 2/6 2/6 2/6 2/6 2/6')
    expect(projection.moves.reduce((sum, { bytes }) => sum + bytes, 0)).toBe(18 * 20e6)
    expect(new Set(projection.after.ranges.map(({ range }) => range.config.voters.toSorted().join())).size).toBe(2)
  })

  test('new nodes join the given zones and machines, or else the zone of their machine or the smallest', async () => {
    const model = cluster()
    for (const [n, store] of model.stores) Object.assign(store, { zone: n < 3 ? 'west' : 'east', machine: `m${n}` })
    const newNodes = [{ zone: 'north' }, { machine: 'm1' }, { machine: 'm9', count: 2 }]
    const { after } = await whatIf({ newNodes, addNodes: 1 }, new Map(), model)
    expect(after.nodes.slice(3).map(({ node, zone, machine }) => `${node} ${zone} ${machine}`)).toEqual([
      'new-1 north null',
      'new-2 west m1',
      'new-3 east m9',
      'new-4 east m9',
      'new-5 east null',
    ])
    // The only node of the third zone holds every range.
    expect(after.nodes[3]).toMatchObject({ replicas: 12 })
    for (const place of [{ zone: 'east', machine: 'm1' }, { zone: ' ' }, { machine: '' }])
      await expect(whatIf({ newNodes: [place] }, new Map(), model)).rejects.toMatchObject({ code: 'BadRequest' })
  })

  test('new nodes have disks like the others, and are not filled beyond 70%', async () => {
    const model = cluster()
    for (const store of model.stores.values()) Object.assign(store, { diskBytes: 100e6, free: 0.5 })
    const { after } = await whatIf({ addNodes: 1 }, new Map(), model)
    expect(after.nodes[3]).toMatchObject({ node: 'new-1', bytes: 60e6 })
  })

  const splitRules = (rules: object) =>
    new Map([['org.apache.bifromq.kv.store.balance.RangeSplitBalancerFactory', { rules }]])
  function oneRange(changes: object) {
    const model = new ModelCluster(3)
    model.addRanges(1, () => [1, 2, 3])
    Object.assign(model.range(1), { size: 80e6, middleKey: 'm' }, changes)
    return model
  }

  test('halves split again for size, at keys that are marked as invented', async () => {
    const { after, isInvented, caveats } = await whatIf({}, splitRules({ maxSizePerRange: 12e6 }), oneRange({}))
    expect(after.ranges.map(({ bytes }) => bytes)).toEqual(Array(8).fill(10e6))
    const starts = after.ranges.slice(1).map(({ range }) => range.boundary.start!)
    expect(starts.toSorted(compareKeys)).toEqual(starts)
    expect(starts.filter((key) => !isInvented!(key))).toEqual([new TextEncoder().encode('m')])
    expect(caveats).toEqual([])
  })

  test('halves split again for load, with a warning', async () => {
    const model = oneRange({ hints: [modelLoad(4_000, 'k')] })
    const { after, caveats } = await whatIf({}, splitRules({ maxLoadPerRange: 600 }), model)
    expect(after.ranges.map(({ writes }) => writes)).toEqual(Array(8).fill(500))
    expect(caveats).toEqual([expect.stringContaining('spread evenly')])
  })

  test('a hot range on three nodes is split into thirds', async () => {
    const reads = { ...modelLoad(9_000, 'k'), type: 'kv_io_query' }
    const byCost = { ...modelLoad(0, 'k'), type: 'cost_split', thirdKey: new TextEncoder().encode('g') }
    const { after } = await whatIf({}, new Map(), oneRange({ size: 9e6, hints: [reads, byCost] }))
    expect(after.ranges.map(({ bytes, reads }) => [bytes, Math.round(reads)])).toEqual(Array(3).fill([3e6, 3_000]))
  })

  test.each([
    ['rises', 'writes that three more nodes can share', { addNodes: 3 }, [modelLoad(9_000, 'k')]],
    ['stays', 'one hot key', { addNodes: 3 }, [modelLoad(9_000, 'x', { keys: 1, splitShare: 0 })]],
    ['unknown', 'an idle cluster', { addNodes: 3 }, []],
    ['falls', 'a lost quorum', { loseNodes: ['n1', 'n2'] }, []],
  ])('the trend of the rate is "%s" for %s', async (trend, _what, scenario, hints) => {
    const model = oneRange({ size: 1.5e9, hints })
    for (const store of model.stores.values()) store.diskBytes = 1e12
    expect(await whatIf(scenario, new Map(), model)).toMatchObject({ converged: true, throughput: { trend } })
  })

  test('a load that has just begun gives no trend', async () => {
    const statistics = loadStatistics({ reads: [0, 0, 0, 0, 0], writes: [6_000, 900, 100, 10, 1] })
    const model = oneRange({ hints: [modelLoad(9_000, 'k')], statistics })
    expect((await whatIf({ addNodes: 3 }, new Map(), model)).throughput!.reason).toContain('changed or moved')
  })

  test.each([
    ['stay busy, so no splits are projected that pay only with idle time', 128, [2, 'rises']],
    ['with few requests in flight gain nothing from new nodes', 16, [1, 'stays']],
  ])('saturated nodes %s', async (_name, ioDensity, expected) => {
    const writes = modelLoad(1_500, 'k', { ioDensity })
    const model = oneRange({ hints: [writes, { ...writes, type: 'kv_io_query' }] })
    for (const store of model.stores.values()) store.cpu = 0.95
    const { after, throughput } = await whatIf({ addNodes: 3 }, new Map(), model)
    expect([after.ranges.length, throughput!.trend]).toEqual(expected)
  })

  test('the load of a hot key stays in one part of a size split', async () => {
    const model = oneRange({ hints: [modelLoad(4_000, 'x', { keys: 1, splitShare: 0 })] })
    const { after } = await whatIf({}, splitRules({ maxSizePerRange: 50e6 }), model)
    expect(after.ranges.map(({ writes }) => writes)).toEqual([0, 4_000])
  })

  test('splits end at single keys, or at a limit of ranges', async () => {
    const rules = splitRules({ maxSizePerRange: 1 })
    const few = await whatIf({}, rules, oneRange({ statistics: { keys: 4 } }))
    expect(few).toMatchObject({ converged: true, after: { ranges: { length: 4 } } })
    const many = await whatIf({}, rules, oneRange({}))
    expect(many.converged).toBe(false)
    expect(many.after.ranges.length).toBeLessThan(2 * 2_004)
  })

  test('merges that wait for ranges to stay cold are included', async () => {
    const model = cluster()
    for (const range of model.ranges) range.size = 1e6
    expect((await whatIf({}, new Map([[MERGE, { rules: {} }]]), model)).after.ranges.map(({ bytes }) => bytes)).toEqual(
      [12e6],
    )
  })

  test('CPU usage follows the load, but saturated nodes stay busy and cause a warning', async () => {
    const model = cluster()
    for (const range of model.ranges) range.hints = [modelLoad(500)]
    for (const store of model.stores.values()) store.cpu = 0.8
    for (const { cpu } of (await whatIf({ addNodes: 3 }, new Map(), model)).after.nodes) expect(cpu).toBeCloseTo(0.4)
    for (const store of model.stores.values()) store.cpu = 0.96
    const { after, caveats } = await whatIf({ addNodes: 3 }, new Map(), model)
    for (const { cpu } of after.nodes) expect(cpu).toBeCloseTo(0.6)
    expect(caveats).toContainEqual(expect.stringContaining('3 of 3 nodes are short of CPU'))
  })

  test('a lost node is replaced if another exists, and reported as blocking if not', async () => {
    expect(placement(await whatIf({ loseNodes: ['n1'], addNodes: 1 }))).toBe('4/12 4/12 4/12')
    expect(await whatIf({ loseNodes: ['n1'] })).toMatchObject({ lostQuorums: [], blocked: { length: 12 } })
  })

  test('losing a zone with two voters, or every node, loses the quorums', async () => {
    const model = cluster()
    for (const [n, store] of model.stores) store.zone = n < 3 ? 'west' : 'east'
    for (const loseZones of [['west'], ['west', 'east']]) {
      expect(await whatIf({ loseZones }, new Map(), model)).toMatchObject({ lostQuorums: { length: 12 }, moves: [] })
    }
  })

  test('rules apply; invalid rules, unknown nodes and disabled plugins are refused', async () => {
    expect(placement(await whatIf({}, voters(1)))).toBe('4/4 4/4 4/4')
    expect(await whatIf({}, voters(2))).toMatchObject({ problems: [{ key: 'votersPerRange' }] })
    await expect(whatIf({ loseNodes: ['n9'] })).rejects.toMatchObject({ code: 'NotFound' })
    await expect(whatIf({}, new Map([['mine', { disable: false, rules: {} }]]))).rejects.toMatchObject({
      code: 'BadRequest',
    })
  })
})
