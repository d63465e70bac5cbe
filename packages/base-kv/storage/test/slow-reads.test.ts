/** Gets that wait for the disk: when they move to the thread pool, and that this changes no result. */
import { afterEach, describe, expect, jest, test } from '@jest/globals'
import { memoryEngine, openStorageOver } from '../src/index.ts'
import { openLevelDatabase } from '../src/level-engine.ts'
import { DeletedSpans } from '../src/level/deleted-spans.ts'
import { LevelDatabase } from '../src/level/level-database.ts'
import { PointReads } from '../src/point-reads.ts'
import { applied, bytes, deps, newReplica, R1, temporaryFolder, text } from './fixtures.ts'

const times = <T>(count: number, make: (at: number) => T): T[] => Array.from({ length: count }, (_, at) => make(at))

afterEach(() => void jest.restoreAllMocks())

/** A key is the time that its get takes. */
function timedSource(valueBytes = 10) {
  const state = { nowMs: 0, gets: 0, loads: 0 }
  const value = new Uint8Array(valueBytes)
  const source = {
    get: (tookMs: number) => (state.gets++, (state.nowMs += tookMs), value),
    load: async () => (state.loads++, value),
  }
  const reads = new PointReads(() => state.nowMs)
  return { state, source, reads, each: (keys: number[]) => reads.each(source, keys, () => {}) }
}

describe('the choice of the thread', () => {
  test('cached gets stay on the event loop, also when the process is interrupted or the values are large', () => {
    expect(timedSource().each(times(10_000, (at) => (at % 100 === 0 ? 80 : 0.015)))).toBeNull()
    expect(timedSource().each(times(10_000, () => 0.1))).toBeNull()
    expect(timedSource(2 ** 20).each(times(1_000, () => 1))).toBeNull()
  })

  test.each([0.2, 1, 10])('gets of %d ms move to the pool after a few', async (tookMs) => {
    const { state, each } = timedSource()
    await each(times(1_000, () => tookMs))
    expect(state.gets + state.loads).toBe(1_000)
    expect(state.nowMs).toBeLessThanOrEqual(30)
  })

  test('gets that were read ahead do not end that, and fast probes do', async () => {
    const { state, source, reads, each } = timedSource()
    await each(times(100, () => 1))
    times(10_000, () => reads.get(source, 0.01))
    expect(reads.areSlow).toBe(true)
    for (let call = 0; call < 200; call++, state.nowMs += 10) await each([0.01])
    expect(reads.areSlow).toBe(false)
  })

  test('probes of a slow disk take a small share of the time', async () => {
    const { state, each } = timedSource()
    await each(times(100, () => 10))
    state.gets = 0
    for (const untilMs = state.nowMs + 10_000; state.nowMs < untilMs; state.nowMs++) await each([10])
    expect(state.gets).toBeGreaterThan(0)
    expect(state.gets * 10).toBeLessThan(300)
  })
})

describe('values that were read ahead', () => {
  const KEYS = times(50, (at) => `k${at}`)

  /** Each get takes 1 ms. A load reads at once, and resolves at `finishLoads`. */
  async function openSlowStore() {
    const state = { nowMs: 0, gets: 0 }
    const engine = memoryEngine()
    const get = engine.get.bind(engine)
    const loads = Promise.withResolvers<void>()
    engine.get = (key) => (state.gets++, state.nowMs++, get(key))
    engine.load = (key) => {
      const value = get(key)
      return loads.promise.then(() => value)
    }
    const clock = { ...deps.clock, monotonicMs: () => state.nowMs }
    const options = { cluster: 'test', onPoison() {} }
    const storage = await openStorageOver({ log: memoryEngine(), data: engine }, options, { ...deps, clock })
    await storage.createReplica(R1, newReplica())
    const data = storage.data.range(R1)
    let index = data.record.applied.index
    const write = async (keys: string[], value: string | null) => {
      for (const key of keys) {
        if (value === null) data.delete('user', key)
        else data.put('user', key, bytes(value))
      }
      data.setApplied(applied(++index, 1))
      await storage.data.flushNow()
    }
    /** Pushes the earlier memtables out of the write buffer. */
    const turnOver = async () => {
      for (let flush = 0; flush < 10; flush++) await write(['other'], 'x')
    }
    await write(KEYS, 'old')
    await turnOver()
    const close = () => storage.close()
    return { state, data, write, turnOver, finishLoads: loads.resolve, [Symbol.asyncDispose]: close }
  }

  test('are not read again', async () => {
    await using store = await openSlowStore()
    const { state, data } = store
    const ahead = data.readAhead!()
    store.finishLoads()
    await ahead.load([...KEYS, 'absent'])
    await store.write(['other'], 'y')
    const { gets } = state
    expect(ahead.use(() => [...KEYS, 'absent'].map((key) => text(data.get('user', key))))).toEqual([
      ...KEYS.map(() => 'old'),
      undefined,
    ])
    expect(state.gets).toBe(gets)
  })

  test.each([
    ['is still in the write buffer', false],
    ['has left the write buffer', true],
  ])('give way to a write during their load that %s', async (_, turnsOver) => {
    await using store = await openSlowStore()
    const ahead = store.data.readAhead!()
    const loading = ahead.load([...KEYS, 'absent'])
    expect(loading).not.toBeNull()
    await store.write(['k48', 'absent'], 'new')
    await store.write(['k49'], null)
    if (turnsOver) await store.turnOver()
    store.finishLoads()
    await loading
    const found = ahead.use(() => ['k47', 'k48', 'k49', 'absent'].map((key) => text(store.data.get('user', key))))
    expect(found).toEqual(['old', 'new', undefined, 'new'])
  })
})

describe('a write to LevelDB', () => {
  const KEYS = times(2_000, (at) => bytes(`k${10_000 + at}`))

  /** Each get on the event loop takes 1 ms. Undo logs spill at 16 KiB. */
  async function openSlowEngine(directory: string) {
    const options = { directory, writeBufferBytes: 64 * 1024, cacheBytes: 0, compression: false }
    const engine = await openLevelDatabase(options)
    const write = (value: string | null) => {
      const batch = engine.batch()
      for (const key of KEYS) {
        if (value === null) batch.del(key)
        else batch.put(key, bytes(value))
      }
      return batch.write({ sync: false })
    }
    await write('old')
    const get = jest.spyOn(LevelDatabase.prototype, 'get')
    jest.spyOn(performance, 'now').mockImplementation(() => get.mock.calls.length)
    return { engine, write, get, [Symbol.asyncDispose]: () => engine.close() }
  }

  test('reads the old values for an open view on the pool', async () => {
    await using folder = await temporaryFolder()
    await using slow = await openSlowEngine(folder.path)
    await using view = slow.engine.readView()
    await slow.write('new')
    await slow.write(null)
    expect(slow.get.mock.calls.length).toBeLessThan(20)
    expect(new Set(KEYS.map((key) => text(view.get(key))))).toEqual(new Set(['old']))
  })

  test('measures the values that it deletes on the pool', async () => {
    await using folder = await temporaryFolder()
    await using slow = await openSlowEngine(folder.path)
    const spans = (slow.engine.deletes = new DeletedSpans(1, slow.engine))
    await slow.write(null)
    expect(slow.get.mock.calls.length).toBeLessThan(10)
    expect(spans.byPrefix.get('k')!.bytes / (KEYS.length * 'k10000old'.length)).toBeCloseTo(1, 1)
  })
})
