/** Balancer control with a custom balancer: what-if in a conflict and at its time limit, unpinning, reported rules. */
import { describe, expect, test } from '@jest/globals'
import { builtInFactories } from '@base-kv/balancers'
import { rangeId } from '@base-kv/base'
import type { Command } from '@base-kv/landscape'
import { type BalancerFactory, configure, customFactory, FactoryRegistry, type View } from '@base-kv/runtime/internal'
import { ModelCluster, modelStore, seededRandom, VirtualTime } from '@base-kv/test-kit'
import { NodeBalancers, type Projection, type Scenario } from '../src/index.ts'

const KV = 'kv.store'
const className = (name: string) => `org.apache.bifromq.kv.store.balance.${name}BalancerFactory`

const goHome = ({ route }: View) => ({
  state: null,
  waitMs: null,
  reason: 'all are at home',
  moves: route
    .filter(({ store }) => store.id !== modelStore(2))
    .map(({ store, range }) => ({
      command: {
        kind: 'transferLeader',
        store: store.id,
        range: range.id,
        ver: range.ver,
        target: modelStore(2),
      } as const,
      reason: 'away',
    })),
})
const home = customFactory('home', { make: () => ({ initial: null, balance: (_: null, view: View) => goHome(view) }) })

function start(ranges: number, custom?: (time: VirtualTime) => BalancerFactory) {
  const time = new VirtualTime()
  const model = new ModelCluster(3)
  model.addRanges(ranges, (i) => [0, 1, 2].map((n) => ((i + n) % 3) + 1))
  const registry = new FactoryRegistry([...builtInFactories(2), ...(custom ? [custom(time)] : [])])
  const registers = new Map<string, string>(custom ? [['b/kv.store/d/home', 'false']] : [])
  // The ranges are empty, so a projection would merge them.
  registers.set(`b/kv.store/d/${className('RangeMerge')}`, 'true')
  const reported = new Map<string, string>()
  const executed: Command[] = []
  const control: NodeBalancers = new NodeBalancers(
    { registry, stores: [{ name: KV, id: modelStore(1), ...configure(registry, KV, { named: null }) }] },
    {
      clock: time,
      timers: time,
      random: seededRandom(1),
      execute: (_store, command) => void executed.push(command),
      choices: () => new Map([...registers].filter(([, text]) => text !== '')),
      choose(choices) {
        for (const [key, text] of choices) registers.set(key, text)
        control.choicesChanged()
        return Promise.resolve('accepted')
      },
      report: (key, text) => void reported.set(key, text ?? ''),
      reported: () => [...reported].map(([key, text]) => ({ key, text, live: true })),
    },
  )
  control.choicesChanged()
  control.landscape(KV, model.landscape())
  /** @returns the projection, and the simulated time that it took */
  async function whatIf(scenario: Scenario, overrides = new Map(), timeLimitMs?: number) {
    const startMs = time.monotonicMs()
    const results: unknown[] = []
    const running = control.inspect(KV)!.whatIf(scenario, overrides, timeLimitMs)
    running.then(
      (result) => results.push(result),
      (error: unknown) => results.push(error),
    )
    while (results.length === 0 && time.monotonicMs() - startMs < 60_000) {
      for (let i = 0; i < 30; i++) await Promise.resolve()
      time.advance(10)
    }
    return { ...(results[0] as Projection), tookMs: time.monotonicMs() - startMs }
  }
  return { time, model, control, executed, whatIf }
}

describe('what-if', () => {
  test.each([3, 300])('converges although two balancers conflict over %i ranges, and says so', async (ranges) => {
    const { converged, moves, blocked, after } = await start(ranges, () => home).whatIf({})
    expect(converged).toBe(true)
    expect(moves.length).toBeLessThanOrEqual(4 * ranges)
    expect(after.nodes.map(({ leaders }) => leaders)).toEqual([ranges / 3, ranges / 3, ranges / 3])
    expect(blocked).toHaveLength((2 * ranges) / 3)
    expect(blocked[0]).toMatchObject({
      balancer: 'home',
      reason: expect.stringContaining('undo a move of range-leader'),
    })
  })

  test("shows the loser's moves once the winner is disabled", async () => {
    const off = new Map([[className('RangeLeader'), { disable: true, rules: {} }]])
    const { after, blocked } = await start(3, () => home).whatIf({}, off)
    expect(after.nodes.map(({ leaders }) => leaders)).toEqual([0, 3, 0])
    expect(blocked).toEqual([])
  })

  test.each([
    [undefined, 20_000],
    [3_000, 3_000],
  ])('returns its partial answer at the limit %p, while a plugin is still busy', async (limit, expectedMs) => {
    let open = 0
    const slow = (time: VirtualTime): BalancerFactory => ({
      ...home,
      isolate: () => (
        open++,
        {
          evaluate: (view) => new Promise((resolve) => time.after(45_000, () => resolve(goHome(view)))),
          close: () => void open--,
        }
      ),
    })
    const { control, whatIf } = start(12, slow)
    control.stop()
    // Unlike the moves for balance, these are planned in the first round.
    const moreVoters = new Map([[className('ReplicaCnt'), { rules: { votersPerRange: 5 } }]])
    const { converged, moves, tookMs } = await whatIf({ addNodes: 3 }, moreVoters, limit)
    expect(converged).toBe(false)
    expect(moves.length).toBeGreaterThan(0)
    expect(tookMs).toBeGreaterThanOrEqual(expectedMs)
    expect(tookMs).toBeLessThan(expectedMs + 500)
    expect(open).toBe(0)
  })

  test('does not wait beyond its limit for a plugin to validate a rule', async () => {
    const hanging = () => ({ ...home, prepareRules: () => new Promise<void>(() => {}) })
    const result = await start(3, hanging).whatIf({}, new Map([['home', { rules: {} }]]), 1_000)
    expect(result).toMatchObject({ converged: false, moves: [] })
  })
})

test('unpinning ends the cool-down of the leader; pinning does not', async () => {
  const { time, model, control, executed } = start(3)
  const pin = (id: bigint, durationMs?: number) =>
    control.pins.set(KV, [{ kind: 'leader', range: rangeId(1n, id), store: modelStore(1) }], durationMs)
  time.advance(1_000)
  await pin(1n)
  await pin(2n)
  model.range(2).leader = 1
  model.range(3).leader = 1
  control.landscape(KV, model.landscape())
  time.advance(1_000)
  await pin(3n)
  await pin(3n, 2_000)
  time.advance(4_000)
  await pin(1n)
  time.advance(1_000)
  expect(executed).toEqual([])
  await pin(2n, 0)
  time.advance(1_000)
  expect(executed.map(({ range }) => range)).toContain('1_2')
})

describe('loadRules has only the rules that apply', () => {
  const SPECIFIED = {
    maxCpuUsagePerRange: 0.8,
    maxIODensityPerRange: 100,
    ioNanosLimitPerRange: 30_000,
    maxRangesPerStore: 16,
  }

  async function stateAfter(balancer: string, ...changes: [string, Record<string, number>][]) {
    const { control } = start(1)
    for (const [name, rules] of changes) await control.change(KV, name, { rules })
    return control.states(KV).get(className(balancer))!.get(modelStore(1))!
  }

  test("the specification's four rules with their defaults, but not a computed default", async () => {
    const { loadRules, inactiveRules } = await stateAfter('RangeSplit')
    expect(loadRules).toEqual({ ...SPECIFIED, maxLoadPerRange: 1_000 })
    expect(Object.keys(inactiveRules!)).toEqual(['maxSizePerRange'])
  })

  test('a rule applies when it is set to its default, and may replace another', async () => {
    const { loadRules, inactiveRules } = await stateAfter('RangeSplit', ['range-split', { maxIODensityPerRange: 100 }])
    expect(loadRules).toEqual(SPECIFIED)
    expect(inactiveRules?.maxLoadPerRange).toEqual({ reason: 'replaced by maxIODensityPerRange' })
  })

  test('not a rule that another one turns off or limits', async () => {
    const replicas = await stateAfter('ReplicaCnt', ['replica-count', { copysets: 2, learnersPerRange: 1 }])
    expect(replicas.loadRules).not.toHaveProperty('copysets')
    expect(replicas.inactiveRules).toEqual({ copysets: { value: 2, reason: 'not used with learners' } })
    const merge = await stateAfter('RangeMerge', ['range-split', { maxSizePerRange: 1_000 }])
    expect(merge.inactiveRules).toEqual({ maxSizeToMerge: { reason: 'limited to 500 B by maxSizePerRange' } })
  })
})
