import { describe, expect, test } from '@jest/globals'
import { LatencyHistogram } from '@base-kv/base'
import { emptyLandscape } from '@base-kv/landscape'
import { HeatLog } from '../src/heat.ts'
import { History, type PlacedRange, type PlacementSource } from '../src/index.ts'
import { TrafficLog } from '../src/traffic.ts'

const KV = 'kv.store'
const ALL = ['n1', 'n2', 'n3']

/** Store IDs equal node names, and the ranges are r0, r1, …. */
function cluster({
  up = ALL,
  leader = 'n2',
  voters = ALL,
  learners = [] as string[],
  splits = [] as string[],
  term = 1,
  /** Still reports that it leads the previous term. */
  stalled = '',
  /** The replicas report that they make no progress. */
  isStuck = false,
} = {}): PlacementSource {
  const member = (id: string) => ({ id, node: id, service: KV, address: `${id}.example:7701` })
  const key = (text?: string) => (text ? Buffer.from(text) : null)
  const replicas = (id: string) =>
    ['', ...splits].map((start, i) => ({
      id: `117964800007144517_${i}`,
      startKey: key(start),
      endKey: key(splits[i]),
      role: id === leader || id === stalled ? 'Leader' : 'Follower',
      term: id === stalled ? term - 1 : term,
      config: { voters, learners },
      leader,
      applyLagMs: 0,
      stalled: isStuck,
    }))
  return {
    members: ALL.map(member),
    landscapes: new Map(),
    stores: up.map((id) => ({
      ...member(id),
      name: KV,
      adminAddress: '0.0.0.0:8091',
      attributes: { zone: 'west' },
      ranges: replicas(id),
    })),
  }
}

function observe(sources: PlacementSource[], replicas: object[] = []): History {
  let at = 0
  const clock = { wallMs: () => at * 1_000, monotonicMs: () => at * 1_000 }
  const history = new History(
    { host: 'h' },
    {
      clock,
      source: () => sources[at] ?? sources.at(-1)!,
      stores: () => (sources[at] ?? sources.at(-1)!).stores,
      usage: () => ({ uptimeMs: 0, memoryBytes: 0 }),
      requests: () => undefined,
      replicas: () => replicas as never,
    },
  )
  for (; at < sources.length; at++) history.sample()
  return history
}

const lasting = (seconds: number, source: PlacementSource) => Array.from({ length: seconds }, () => source)

const messages = (...sources: PlacementSource[]) =>
  observe(sources)
    .events(KV)
    .map(({ message }) => message)

describe('placement', () => {
  test('keeps the zone and address of a dead node', () => {
    const { nodes, ranges } = observe([cluster(), cluster({ up: ['n1', 'n3'] })]).placement(KV)
    expect(nodes[1]).toMatchObject({
      name: 'n2',
      up: false,
      zone: 'west',
      adminAddress: 'n2.example:8091',
      replicas: 1,
    })
    expect(ranges).toMatchObject([{ leader: null, available: false }])
  })

  test.each(['[::]', '[0:0:0:0:0:0:0:0]', '[::0.0.0.0]'])('replaces the wildcard admin host %s', (host) => {
    const source = cluster()
    const stores = source.stores.map((store) => ({ ...store, adminAddress: `${host}:8091` }))
    expect(observe([{ ...source, stores }]).placement(KV).nodes[0]?.adminAddress).toBe('n1.example:8091')
  })

  test('keeps the last measured size while a new leader has only an estimate', () => {
    const sized = (statistics: object): PlacementSource => {
      const source = cluster()
      const stores = source.stores.map((one) => ({
        ...one,
        ranges: one.ranges!.map((range) => ({ ...range, statistics })),
      }))
      return { ...source, stores } as PlacementSource
    }
    const sources = [
      sized({ dataSize: 900 }),
      sized({}),
      sized({ dataSize: 7, sizeEstimated: 1 }),
      sized({ dataSize: 800 }),
    ]
    const sizes = sources.map((_, at) => observe(sources.slice(0, at + 1)).placement(KV).ranges[0]?.bytes)
    expect(sizes).toEqual([900, 900, 900, 800])
  })

  test('is not rebuilt on an idle node', () => {
    const history = observe([cluster()])
    const { version, ranges } = history.placement(KV)
    history.sample()
    expect(history.placement(KV).ranges).toBe(ranges)
    expect(history.placement(KV).version).toBe(version)
  })

  test('lag counts committed entries only', () => {
    const progress = [7, 10, 12].map((match) => ({ store: `s${match}`, match, state: 'replicate' }))
    expect(observe([], [{ id: 'r', commit: 10, progress }]).lag(KV)).toEqual([
      { range: 'r', store: 's7', entries: 3, state: 'replicate' },
    ])
  })
})

describe('events', () => {
  test('tell a failover from a transfer', () => {
    const up = ['n1', 'n3']
    expect(messages(cluster(), cluster({ up }), cluster({ up, leader: 'n3', term: 2 }))).toEqual([
      'n2 is unreachable',
      'Range r0 has no leader',
      'n3 was elected leader of range r0, replacing n2',
    ])
    expect(messages(cluster(), cluster({ leader: '' }), cluster({ leader: 'n3', term: 2 }))).toEqual([
      'n2 handed the leadership of range r0 to n3',
    ])
  })

  const moved = cluster({ leader: 'n3', term: 2 })
  const stalled = cluster({ leader: 'n3', term: 2, stalled: 'n2' })
  const leaderless = cluster({ leader: '' })
  test.each([
    ['the former leader reports a second later', [stalled, moved], 'transfer'],
    ['the former leader is busy and reports late', [...lasting(5, stalled), moved], 'transfer'],
    ['the former leader is stalled', lasting(7, stalled), 'election'],
    ['the new leader is busy and reports late', [...lasting(5, leaderless), moved], 'transfer'],
    ['the replicas report that they found no leader', [cluster({ leader: '', isStuck: true }), moved], 'election'],
    ['the former leader fails and returns', [cluster({ up: ['n1', 'n3'] }), moved], 'election'],
    ['two transfers happen between samples', [cluster({ leader: 'n3', term: 3 })], 'transfer'],
  ])('classify a new leader when %s', (_, sources, kind) => {
    const events = observe([cluster(), ...sources]).events(KV)
    expect(events.filter(({ node }) => node === 'n3')).toMatchObject([{ kind }])
  })

  const kinds = (...sources: PlacementSource[]) =>
    observe(sources)
      .events(KV)
      .map(({ kind }) => kind)

  test('report the first leader of a new range only if it was overdue', () => {
    const [campaigning, led] = [cluster({ splits: ['m'], leader: '' }), cluster({ splits: ['m'] })]
    expect(kinds(cluster(), campaigning, led)).toEqual(['split'])
    expect(kinds(cluster(), cluster({ splits: ['m'], leader: '', isStuck: true }), led)).toContain('election')
  })

  test('tell a re-election from a transfer that was undone, and ignore an outdated report', () => {
    expect(kinds(cluster(), cluster({ term: 2 }))).toEqual(['election'])
    expect(kinds(cluster(), cluster({ term: 3 }))).toEqual([])
    expect(kinds(moved, cluster(), moved)).toEqual([])
  })

  test('call a decommissioned node removed, also if it loses its replicas and stops between two samples', () => {
    const up = ['n1', 'n2']
    const landscapes = new Map([[KV, { ...emptyLandscape, retired: ['n3'] as never }]])
    expect(messages(cluster(), { ...cluster({ up, voters: up }), landscapes })[0]).toBe(
      'n3 was removed from the cluster',
    )
    expect(messages(cluster(), { ...cluster({ up }), landscapes })[0]).toBe('n3 is unreachable')
    expect(messages(cluster(), cluster({ up, voters: up }))[0]).toBe('n3 is unreachable')
  })

  test('cover splits, merges and moves', () => {
    expect(
      messages(cluster(), cluster({ splits: ['m'] }), cluster(), cluster({ voters: ['n2'], learners: ['n1'] })),
    ).toEqual([
      'Range r0 was split at "m", which created r1',
      'Range r1 (starting at "m") was merged into r0',
      'The replicas of range r0 changed: n1 became a learner, n3 was removed',
    ])
  })

  test('do not mistake a lost and recovered range for a merge and a split', () => {
    const whole = cluster({ splits: ['m'] })
    const partial = { ...whole, stores: whole.stores.map((store) => ({ ...store, ranges: store.ranges!.slice(0, 1) })) }
    expect(messages(whole, partial, whole)).toEqual(['Range r1 (starting at "m") has no reachable replica'])
  })

  test('end with the slowest failover, and summarize failovers only if all were measured', () => {
    const failovers = (times: (number | null)[]) => {
      const splits = times.slice(1).map((_, i) => String(100 + i))
      const after = cluster({ splits, up: ['n1', 'n3'], leader: 'n3', term: 2 })
      for (const [i, ms] of times.entries())
        Object.assign(after.stores[1]!.ranges![i]!, { failoverMs: ms, failoverWasIdle: ms === 20 })
      return observe([cluster({ splits }), after])
        .events(KV)
        .filter(({ kind }) => kind === 'election')
        .map(({ failover }) => failover)
    }
    const many = Array<number>(10).fill(50)
    expect(failovers([90, null, 20])).toMatchObject([undefined, { ms: 20 }, { ms: 90 }])
    expect(failovers([90, 20, ...many])).toEqual([{ ms: 90, wasIdle: true }])
    expect(failovers([null, ...many])).toEqual([undefined])
  })

  test('are summarized and bounded', () => {
    const splits = Array.from({ length: 99 }, (_, i) => String(100 + i))
    expect(messages(cluster({ splits }), cluster({ splits, leader: 'n1' }))).toEqual([
      '100 ranges were handed to another leader',
    ])
    expect(messages(...Array.from({ length: 600 }, (_, i) => cluster({ leader: ALL[i % 3]! })))).toHaveLength(500)
  })
})

test('the heat map marks a short outage and keys without a replica, but not a transfer', () => {
  const marks = (...sources: PlacementSource[]) =>
    observe(sources)
      .heat(KV)
      .columns.map(({ unavailable }) => unavailable)
  expect(marks(cluster(), cluster({ up: ['n1', 'n3'] }), cluster())).toEqual([[0]])
  expect(marks(cluster(), cluster({ leader: '' }), cluster())).toEqual([undefined])
  const whole = cluster({ splits: ['m'] })
  const partial = { ...whole, stores: whole.stores.map((store) => ({ ...store, ranges: store.ranges!.slice(0, 1) })) }
  expect(marks(partial, partial)).toEqual([[1]])
})

describe('a range whose reports show no leader or quorum', () => {
  const splits = ['m']
  const isMarked = (...sources: PlacementSource[]) =>
    observe(sources)
      .heat(KV)
      .columns.some(({ unavailable }) => unavailable)
  const split = cluster({ splits })
  const onlyLeaderHasSplit = { ...split, stores: cluster().stores.with(1, split.stores[1]!) }
  const up = ['n1', 'n2']

  test.each([
    ['a split', cluster(), cluster({ splits, leader: '' })],
    ['a split that only the leader has reported', cluster(), onlyLeaderHasSplit],
    ['a merge', split, cluster({ leader: '' })],
    ['a transfer while another voter is down', cluster({ up }), cluster({ up, leader: '' })],
  ])('is unavailable only once its replicas say that it is stalled, after %s', (_, before, after) => {
    const stuck = after.stores.map((store) => ({
      ...store,
      ranges: store.ranges!.map((one) => ({ ...one, stalled: true })),
    }))
    expect(isMarked(before, ...lasting(7, after))).toBe(false)
    expect(isMarked(before, { ...after, stores: stuck })).toBe(true)
  })

  test.each([
    ['Range r0 has no leader', ''],
    ['Range r0 cannot commit writes', 'n2'],
  ])('has the event "%s" once it is stalled', (message, leader) => {
    expect(messages(cluster(), cluster({ leader, isStuck: true }))).toEqual([message])
  })

  test('is not unavailable while the nodes start, unless it has been served', () => {
    const starting = (source: PlacementSource) => ({
      ...source,
      stores: source.stores.map((store) => ({ ...store, starting: true })),
    })
    const alone = cluster({ up: ['n2'] })
    expect(isMarked(starting(alone), starting(cluster()))).toBe(false)
    expect(isMarked(starting(alone), alone)).toBe(true)
    expect(isMarked(starting(cluster()), starting(alone))).toBe(true)
  })

  test('is unavailable at once without a majority', () => {
    expect(isMarked(cluster(), cluster({ up: ['n2'] }))).toBe(true)
  })

  test('is unavailable at once if its leader is gone, unless that announced its shutdown', () => {
    const gone = cluster({ up: ['n1', 'n3'] })
    expect(isMarked(cluster(), gone)).toBe(true)
    expect(isMarked(cluster(), { ...gone, leftStores: new Set(['n2']) })).toBe(false)
  })
})

test('the heat map is bounded, and keeps one hot range apart among 5,000 with long keys', () => {
  const ranges = Array.from({ length: 5_000 }, (_, i) => ({
    startKey: String(10_000 + i).padEnd(300, 'x'),
    load: i === 1_234 ? 900 : i % 97,
  })) as PlacedRange[]
  const log = new HeatLog()
  for (let column = 0; column < 200; column++) log.record(column * 5_000, ranges)
  const { keys, columns } = log.read()
  expect(columns).toHaveLength(180)
  expect(keys.length).toBeLessThanOrEqual(128)
  expect(columns[0]!.spans).toContainEqual([keys.indexOf('11234'.padEnd(256, 'x')), 900, 1])
  expect(columns[0]!.spans.reduce((sum, [, , count]) => sum + count, 0)).toBe(5_000)
})

describe('traffic', () => {
  function measured(host: string, writes: number, latencyMs: number, untilMs = 2_000): TrafficLog {
    const log = new TrafficLog(host, 0)
    const histogram = new LatencyHistogram()
    for (let i = 0; i < writes; i++) histogram.record(latencyMs)
    log.record(0, { reads: [], writes: [], errors: 0, succeeded: { reads: 0, writes: 0 } })
    log.record(untilMs, { reads: [], writes: histogram.counts, errors: 2, succeeded: { reads: 0, writes } })
    return log
  }

  test('merges histograms, and keeps the samples of a node that has died', async () => {
    const [fast, slow] = [measured('a', 180, 0.8), measured('b', 20, 80)]
    const point = { atMs: 2_000, writes: 100, errors: 2, writeP50Ms: 0.78, writeP99Ms: 95, readP50Ms: null }
    for (const reports of [[slow.report(0)], [slow.report(0)], []]) {
      expect((await fast.read(3_000, async () => reports)).points.at(-1)).toMatchObject(point)
    }
  })

  test('counts only successes', async () => {
    const log = new TrafficLog('a', 0)
    log.record(0, { reads: [], writes: [], errors: 0, succeeded: { reads: 0, writes: 0 } })
    log.record(2_000, { reads: [20], writes: [60], errors: 60, succeeded: { reads: 20, writes: 0 } })
    const other = {
      host: 'b',
      samples: [{ atMs: 2_000, reads: [], writes: [7], errors: 7, succeeded: { reads: 0, writes: 0 } }],
    }
    const { points } = await log.read(3_000, async () => [other])
    expect(points.at(-1)).toMatchObject({ reads: 10, writes: 0, allWrites: 37, errors: 37 })
  })

  test('fetches the whole past of a node that missed the first request', async () => {
    const [own, late] = [measured('a', 20, 1), measured('b', 20, 1)]
    const read = () => own.read(300_000, async (sinceMs) => [late.report(sinceMs)])
    await own.read(300_000, async () => [])
    await read()
    expect((await read()).points[1]).toMatchObject({ atMs: 2_000, writes: 20 })
  })

  test('averages over a stall, and forgets old samples', async () => {
    const log = measured('a', 60, 1, 6_000)
    expect((await log.read(7_000, async () => [])).points.map(({ writes }) => writes)).toEqual([0, 10, 10, 10])
    log.record(3_600_000, undefined)
    expect(log.report(0).samples).toEqual([])
    expect((await log.read(3_601_000, async () => [])).points).toHaveLength(450)
  })
})
