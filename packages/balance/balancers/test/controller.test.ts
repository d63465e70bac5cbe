/** One store's controller: when it evaluates, which commands it issues, and what it logs. */
import { describe, expect, test } from '@jest/globals'
import { AssertionError, limits, rangeId } from '@base-kv/base'
import type { Command } from '@base-kv/landscape'
import {
  type BalancerFactory,
  type CommandResult,
  type Configured,
  configure,
  Controller,
  FactoryRegistry,
  type Move,
  type Outcome,
  type View,
  wholeFrom,
} from '@base-kv/runtime/internal'
import { DecisionLog } from '../../runtime/src/decision-log.ts'
import { ModelCluster, modelStore, seededRandom, VirtualTime } from '@base-kv/test-kit'
import { builtInFactories } from '../src/index.ts'

/** Longer than the delay before an evaluation. */
const SOON_MS = 600

/** A balancer whose outcome the test supplies. */
const stubBalancer = (
  name: string,
  balance: (view: View) => Partial<Outcome<null>>,
  more: Partial<BalancerFactory> = {},
): Configured => ({
  factory: {
    className: name,
    aliases: [],
    shortName: name,
    services: null,
    step: 'other',
    specs: [],
    isBuiltin: false,
    isEnabledByDefault: true,
    make: () => ({
      initial: null,
      balance: (_state, view) => ({ state: null, moves: [], waitMs: null, reason: 'nothing', ...balance(view) }),
    }),
    ...more,
  },
  isDisabled: false,
  rules: {},
})

/** Transfers the leadership of range `id` to `target`. */
const pass = ({ route }: View, id: number, target: number): Move[] =>
  route
    .filter(({ range }) => range.id === rangeId(1n, BigInt(id)))
    .map(({ store: { id: from }, range }) => ({
      command: { kind: 'transferLeader', store: from, range: range.id, ver: range.ver, target: modelStore(target) },
      reason: 'a test wants it',
    }))

class Bench {
  readonly time = new VirtualTime()
  readonly model = new ModelCluster(3)
  readonly executed: Command[] = []
  readonly controller: Controller
  #answers: ((result: CommandResult) => void)[] = []

  constructor(balancers: readonly Configured[], ranges = 6, atEach: () => void = () => {}) {
    this.model.addRanges(ranges, () => [1, 2, 3])
    this.controller = new Controller(
      { local: modelStore(1), balancers },
      {
        clock: this.time,
        timers: this.time,
        random: seededRandom(7),
        execute: (command, answer) => {
          this.executed.push(command)
          this.#answers.push(answer)
          atEach()
        },
      },
    )
  }

  tell(): void {
    this.controller.landscape(this.model.landscape())
  }

  /** Completes every pending command with this result. */
  answer(result: CommandResult): void {
    for (const answer of this.#answers.splice(0)) answer(result)
  }

  ranges(): string[] {
    return this.executed.map(({ range }) => range)
  }
}

describe('a controller', () => {
  test.each([
    ['removes no live replica', [1, 2], [], 0],
    ['removes the replica of a dead store', [1, 2], [3], 1],
    ['adds a replica', [1, 2, 3, 4], [], 1],
  ])('%s of a diverged range', (_, voters, dead: number[], issued) => {
    const change = ({ route }: View): Move[] =>
      route.map(({ store, range: { id, ver } }) => ({
        command: {
          kind: 'changeReplicas',
          store: store.id,
          range: id,
          ver,
          voters: voters.map(modelStore),
          learners: [],
        },
        reason: 'a test wants it',
      }))
    const bench = new Bench([stubBalancer('change', (view) => ({ moves: change(view) }))], 1)
    const stores = bench.model.landscape().stores.filter(({ id }) => !dead.map(modelStore).includes(id))
    bench.controller.landscape({
      stores: stores.map((store) => ({
        ...store,
        ranges: store.ranges.map((one) => ({ ...one, replicasDiffer: true })),
      })),
    })
    bench.time.advance(SOON_MS)
    expect(bench.executed).toHaveLength(issued)
  })

  test('issues four commands at once, on different ranges, and further ones when those end', () => {
    const bench = new Bench([
      stubBalancer('all', (view) => ({ moves: [1, 2, 3, 4, 5, 6].flatMap((id) => pass(view, id, 2)) })),
    ])
    bench.tell()
    bench.time.advance(SOON_MS)
    expect(bench.ranges()).toEqual(['1_1', '1_2', '1_3', '1_4'])
    bench.time.advance(60_000)
    bench.tell()
    bench.time.advance(SOON_MS)
    expect(bench.executed).toHaveLength(4)
    bench.answer({ done: true })
    bench.time.advance(SOON_MS)
    expect(bench.ranges()).toEqual(['1_1', '1_2', '1_3', '1_4', '1_5', '1_6'])
  })

  test('issues the earlier balancer’s of two moves of a range, and treats both ranges of a merge as taken', () => {
    const merge = ({ route: [left, right] }: View): Move[] =>
      left && right
        ? [
            {
              command: {
                kind: 'merge',
                store: left.store.id,
                range: left.range.id,
                ver: left.range.ver,
                right: { range: right.range.id, ver: right.range.ver },
              },
              reason: 'a test wants it',
            },
          ]
        : []
    const bench = new Bench([
      stubBalancer('first', (view) => ({ moves: merge(view) })),
      stubBalancer('second', (view) => ({ moves: [1, 2, 3].flatMap((id) => pass(view, id, 2)) })),
    ])
    bench.tell()
    bench.time.advance(SOON_MS)
    expect(bench.executed.map(({ kind, range }) => [kind, range])).toEqual([
      ['merge', '1_1'],
      ['transferLeader', '1_3'],
    ])
  })

  test('leaves moves to the leader of their range', () => {
    const bench = new Bench([stubBalancer('all', (view) => ({ moves: [1, 2].flatMap((id) => pass(view, id, 3)) }))])
    bench.model.range(1).leader = 2
    bench.tell()
    bench.time.advance(SOON_MS)
    expect(bench.ranges()).toEqual(['1_2'])
  })

  test("issues a range's next command only once the previous one's effect is visible", () => {
    const bench = new Bench([stubBalancer('all', (view) => ({ moves: pass(view, 1, 2) }))])
    bench.tell()
    bench.time.advance(SOON_MS)
    bench.answer({ done: true })
    for (let i = 0; i < 20; i++) {
      bench.tell()
      bench.time.advance(1_000)
    }
    expect(bench.executed).toHaveLength(1)
    bench.model.range(1).term = 3
    bench.tell()
    bench.time.advance(SOON_MS)
    expect(bench.executed).toHaveLength(2)
  })

  test('backs off exponentially from a failing move, while other moves continue', () => {
    const bench = new Bench([
      stubBalancer('failing', (view) => ({ moves: [1, 2, 3, 4, 5].flatMap((id) => pass(view, id, 2)) })),
      stubBalancer('other', (view) => ({ moves: pass(view, 6, 3) })),
    ])
    bench.tell()
    let othersMs = 0
    const startMs = bench.time.monotonicMs()
    while (bench.time.monotonicMs() < startMs + 300_000) {
      bench.time.advance(100)
      if (othersMs === 0 && bench.ranges().includes('1_6')) othersMs = bench.time.monotonicMs() - startMs
      bench.answer({ done: false, why: 'NoSpace' })
    }
    expect(othersMs).toBeLessThan(2_000)
    // 1 + 2 + 4 + … + 32 s, then each 60 s.
    const tries = bench.ranges().filter((range) => range === '1_1').length
    expect(tries).toBeGreaterThanOrEqual(8)
    expect(tries).toBeLessThanOrEqual(11)
  })

  test('evaluates on schedule even if landscapes arrive faster', () => {
    let evaluations = 0
    const bench = new Bench([stubBalancer('counting', () => ({ ...(evaluations++, {}) }))])
    for (let i = 0; i < 1_000; i++) {
      bench.tell()
      bench.time.advance(10)
    }
    expect(evaluations).toBeGreaterThanOrEqual(10_000 / 600)
    expect(evaluations).toBeLessThanOrEqual(10_000 / 200)
  })

  test('evaluates again when a balancer’s wait ends, without any update', () => {
    const looksMs: number[] = []
    const bench = new Bench([
      stubBalancer('waiting', ({ nowMs }) => {
        looksMs.push(nowMs)
        return { waitMs: looksMs.length === 1 ? 30_000 : null }
      }),
    ])
    bench.tell()
    bench.time.advance(100_000)
    expect(looksMs).toHaveLength(2)
    expect((looksMs[1] as number) - (looksMs[0] as number)).toBe(30_000)
  })

  test('runs the other balancers if one throws, but crashes on a broken invariant', () => {
    const bench = new Bench([
      stubBalancer('broken', () => {
        throw new TypeError('oops')
      }),
      stubBalancer('fine', (view) => ({ moves: pass(view, 1, 2) })),
    ])
    bench.tell()
    bench.time.advance(SOON_MS)
    expect(bench.ranges()).toEqual(['1_1'])
    expect(bench.controller.plan()[0]).toMatchObject({ verdict: 'broken', reason: 'TypeError: oops' })
    const worse = new Bench([
      stubBalancer('broken', () => {
        throw new AssertionError('never')
      }),
    ])
    worse.tell()
    expect(() => worse.time.advance(SOON_MS)).toThrow(AssertionError)
  })

  test.each<[string, unknown]>([
    ['moves that are no list', { moves: {} }],
    ['a wait that is no time', { waitMs: Number.NaN }],
    ['a move without a command', { moves: [{ reason: 'why not' }] }],
    ['a command without a version', { moves: [{ reason: '', command: { kind: 'split', store: 's', range: '1_1' } }] }],
  ])('treats %s as a fault of the balancer, and runs the others', (_what, outcome) => {
    const bench = new Bench([
      stubBalancer('broken', () => outcome as Outcome<null>),
      stubBalancer('fine', (view) => ({ moves: pass(view, 1, 2) })),
    ])
    bench.tell()
    bench.time.advance(SOON_MS)
    expect(bench.ranges()).toEqual(['1_1'])
    expect(bench.controller.plan()[0]).toMatchObject({ verdict: 'broken', command: null })
  })

  test('accepts updates while it issues commands', () => {
    const all = stubBalancer('all', (view) => ({ moves: [1, 2].flatMap((id) => pass(view, id, 2)) }))
    const bench = new Bench([all], 2, () => bench.tell())
    bench.tell()
    bench.time.advance(SOON_MS)
    expect(bench.ranges()).toEqual(['1_1', '1_2'])
  })

  test('moves nothing once it is stopped', () => {
    const bench = new Bench([stubBalancer('all', (view) => ({ moves: pass(view, 1, 2) }))])
    bench.tell()
    bench.controller.stop()
    bench.tell()
    bench.time.advance(60_000)
    expect(bench.executed).toEqual([])
  })
})

describe('operators', () => {
  const wish = { key: 'wish', initial: 3, ...wholeFrom(1), about: '' }
  const wishing = () => {
    const one = stubBalancer('wishing', (view) => ({ moves: pass(view, view.rules.wish as number, 2) }), {
      specs: [wish],
    })
    return new Bench([{ ...one, rules: { wish: 4 } }])
  }

  test('disable and enable a balancer, whose moves stay visible in the plan', () => {
    const bench = wishing()
    bench.controller.overrides(new Map([['wishing', { disable: true, rules: {} }]]))
    bench.tell()
    bench.time.advance(60_000)
    expect(bench.executed).toEqual([])
    expect(bench.controller.plan()).toMatchObject([{ verdict: 'disabled', command: { range: '1_4' } }])
    expect(bench.controller.states().get('wishing')).toEqual({ disable: true, loadRules: { wish: 4 } })
    bench.controller.overrides(new Map())
    bench.time.advance(SOON_MS)
    expect(bench.ranges()).toEqual(['1_4'])
    const content = new Bench([{ ...stubBalancer('content', () => ({})), isDisabled: true }])
    content.tell()
    expect(content.controller.plan()).toMatchObject([{ verdict: 'disabled', obstacle: 'the balancer is disabled' }])
  })

  test('override the configured rules and remove the overrides; invalid ones are ignored', () => {
    const bench = wishing()
    const given = (rules: Record<string, unknown>) => {
      bench.controller.overrides(new Map([['wishing', { rules }]]))
      return bench.controller.states().get('wishing')?.loadRules
    }
    expect(given({ wish: 5 })).toEqual({ wish: 5 })
    expect(given({ wish: 0 })).toEqual({ wish: 4 })
    for (let i = 0; i < 3; i++) expect(given({ wish: 2, unknown: 1 })).toEqual({ wish: 2 })
    expect(given({})).toEqual({ wish: 4 })
    const refused = bench.controller.decided().filter(({ what }) => what === 'refused')
    expect(refused.map(({ reason }) => reason.split(';')[0])).toEqual(['wish is 0', 'unknown is 1'])
  })

  test('cannot override a balancer that is always on', () => {
    const { balancers } = configure(new FactoryRegistry(builtInFactories(2)), 'kv.store', { named: null })
    const bench = new Bench(balancers)
    const [always] = balancers as readonly [Configured]
    bench.controller.overrides(new Map([[always.factory.className, { disable: true, rules: {} }]]))
    bench.tell()
    expect(bench.controller.plan()[0]).toMatchObject({ balancer: always.factory.className, verdict: 'idle' })
    expect([...bench.controller.states().keys()]).toHaveLength(4)
  })

  test("see a disabled balancer's plan logged once, however often it changes", () => {
    let round = 0
    const fickle = stubBalancer('fickle', (view) => ({
      moves: round % 3 === 0 ? [] : [1, 2, 3].flatMap((id) => pass(view, id + (round % 2), 2)),
    }))
    const bench = new Bench([{ ...fickle, isDisabled: true }])
    for (; round < 20; round++) {
      bench.tell()
      bench.time.advance(1_000)
    }
    const logged = () => bench.controller.decided().map(({ what, command }) => [what, command?.kind])
    const move = ['disabled', 'transferLeader']
    expect(logged()).toEqual([move])
    bench.controller.overrides(new Map([['fickle', { disable: false, rules: {} }]]))
    bench.time.advance(SOON_MS)
    bench.controller.overrides(new Map())
    bench.time.advance(SOON_MS)
    expect(logged().filter(([what]) => what === 'disabled')).toEqual([move, move])
  })

  test('see no wait for a move that is done, although the landscape does not show it yet', () => {
    const bench = new Bench([stubBalancer('moving', (view) => ({ moves: pass(view, 1, 2) }))])
    bench.tell()
    bench.time.advance(1_000)
    bench.answer({ done: true })
    bench.time.advance(1_000)
    expect(bench.controller.decided().at(-1)?.what).toBe('done')
  })

  test('see each decision logged once, with its reason and result, and only the latest hundred idle ones', () => {
    let reason = 'nothing'
    const bench = new Bench([
      stubBalancer('talking', () => ({ reason })),
      stubBalancer('moving', (view) => ({ moves: pass(view, 1, 2) })),
    ])
    for (let i = 0; i < 5; i++) {
      bench.tell()
      bench.time.advance(1_000)
    }
    bench.answer({ done: false, why: 'TryLater' })
    const logged = bench.controller.decided().map(({ balancer, what, reason: why }) => [balancer, what, why])
    expect(logged).toEqual([
      ['talking', 'idle', 'nothing'],
      ['moving', 'issue', 'a test wants it'],
      ['moving', 'busy', 'a test wants it; a change of range 1_1 is still in progress'],
      ['moving', 'failed', 'TryLater; retrying in 1 s at the earliest'],
    ])
    for (let i = 0; i < 2_000; i++) {
      reason = `nothing for the ${i}th time`
      bench.tell()
      bench.time.advance(1_000)
    }
    const idle = bench.controller.decided().filter(({ what }) => what === 'idle')
    expect(idle).toHaveLength(100)
    expect(idle.at(-1)?.reason).toBe('nothing for the 1999th time')
    expect(bench.controller.decided()[0]?.what).toBe('issue')
  })

  test('see the latest thousand decisions', () => {
    const log = new DecisionLog()
    for (let atWallMs = 0; atWallMs < 2_000; atWallMs++)
      log.add({ atWallMs, balancer: 'moving', what: atWallMs % 2 ? 'idle' : 'done', command: null, reason: '' })
    expect(log.decided).toHaveLength(limits.balancingDecisionsMax)
    expect(log.decided.slice(-3).map(({ atWallMs }) => atWallMs)).toEqual([1_997, 1_998, 1_999])
  })
})
