/** The descriptor of a store and its ranges. */
import { expect, jest } from '@jest/globals'
import { HINT_WINDOW_MS } from '@base-kv/landscape'
import { getAt, mergeAt, put, sleep, splitAt, startStores, type StoreNode, test } from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'

const described = (node: StoreNode, key: string) =>
  node.store.describe().ranges.find(({ id }) => id === node.rangeAt(key)?.id)!

test('a store reports attributes, statistics and an increasing HLC timestamp', async () => {
  const c = await startStores(1)
  const [node] = c.nodes as [StoreNode]
  const first = node.store.describe()
  expect(first.attributes).toEqual({ zone: 'zone-a' })
  expect(first.statistics).toMatchObject({ 'cpu.usage': 0.25, 'disk.stalledMs': expect.any(Number) })
  expect(first.statistics['disk.free']).toBeLessThanOrEqual(first.statistics['disk.total'])
  const second = node.store.describe()
  expect(second.hlc > first.hlc).toBe(true)
  expect(second.ranges[0]!.hlc).toBe(second.hlc)
})

test('sizes are exact for small ranges, also for both halves of a split', async () => {
  const c = await startStores(1, { storage: { flushAgeMs: 5 } })
  const [node] = c.nodes as [StoreNode]
  expect(described(node, 'a').statistics.dataSize).toBeUndefined()
  await node.store.measure(5_000)
  expect(described(node, 'a').statistics).toMatchObject({ dataSize: 0, keys: 0 })
  const pairs = Array.from({ length: 20 }, (_, i) => `key${String(i).padStart(3, '0')}`)
  for (const key of pairs) await put(c, key, 'v'.repeat(100))
  await until('what was written is measured', async () => {
    await node.store.measure(5_000)
    return described(node, 'a').statistics.keys === 20
  })
  expect(described(node, 'a').statistics.dataSize).toBe(20 * 106)
  expect(described(node, 'a').statistics.walSize).toBeGreaterThan(20 * 106)
  await splitAt(c, 'key005')
  await until('both halves are measured', async () => {
    await node.store.measure(5_000)
    return described(node, 'key001').statistics.keys === 5 && described(node, 'key010').statistics.keys === 15
  })
  // As with compressed tables, the size on disk says little.
  const right = node.storage.data.range(node.rangeAt('many')!.id)
  jest.spyOn(right, 'approximateBytes').mockResolvedValue(50_000)
  // Many small pairs, then a few large ones, which a sample would misjudge.
  await Promise.all(Array.from({ length: 1_500 }, (_, i) => put(c, `many${i + 1_000}`, 'v')))
  for (const valueBytes of [100_000, 10_000]) {
    await Promise.all(Array.from({ length: 40 }, (_, i) => put(c, `wide${i + 10}`, 'v'.repeat(valueBytes))))
    await node.storage.data.flushNow()
    const bytes = 15 * 106 + 1_500 * 9 + 40 * (6 + valueBytes)
    await until('the size is exact', async () => {
      await node.store.measure(5_000)
      return described(node, 'many').statistics.dataSize === bytes
    })
    expect(described(node, 'many').statistics.keys).toBe(1_555)
    expect(Buffer.from(described(node, 'many').middleKey!).toString()).toMatch(/^wide(2[7-9]|3[0-2])$/)
  }
})

test('a large range is scanned once after a start, and not after writes, splits or merges', async () => {
  const c = await startStores(1)
  const [node] = c.nodes as [StoreNode]
  const write = async (prefix: string, valueBytes: number) => {
    for (let from = 1_000; from < 2_000; from += 250)
      await Promise.all(Array.from({ length: 250 }, (_, i) => put(c, `${prefix}${from + i}`, 'v'.repeat(valueBytes))))
  }
  const expectSize = (key: string, bytes: number) =>
    expect(Math.abs(described(node, key).statistics.dataSize! / bytes - 1)).toBeLessThan(0.15)
  await write('a', 10_000)
  await node.stop()
  await node.start()
  await c.leaderOf('a')
  await until('the first scan', async () => {
    await node.store.measure(5_000)
    return !described(node, 'a').statistics.sizeEstimated
  })
  expectSize('a', 10e6)

  const readView = jest.spyOn(node.storage.data.range(node.range.id), 'readView')
  await write('z', 20_000)
  expectSize('a', 30e6)
  await write('z', 12_000)
  await node.store.measure(5_000)
  expectSize('a', 22e6)
  expect(readView).not.toHaveBeenCalled()
  await splitAt(c, 'm')
  expectSize('a', 10e6)
  expectSize('z', 12e6)
  expect(Buffer.from(described(node, 'z').middleKey!).toString()).toMatch(/^z1[45]/)
  await mergeAt(c, 'm')
  expectSize('z', 22e6)
})

test.each([
  ['ascending', (i) => `z${100_000 + i}`],
  ['scattered', (i) => `a${1_000 + ((i * 617) % 1_000)}-${i}`],
])('a size scan ends during %s inserts, and holds no read view while it pauses', async (_, keyOf) => {
  const c = await startStores(1)
  const [node] = c.nodes as [StoreNode]
  const value = 'v'.repeat(10_000)
  for (let from = 1_000; from < 2_000; from += 250)
    await Promise.all(Array.from({ length: 250 }, (_, i) => put(c, `a${from + i}`, value)))
  await node.stop()
  await node.start()
  await c.leaderOf('a')
  const data = node.storage.data.range(node.range.id)
  const readView = data.readView.bind(data)
  let longestViewMs = 0
  jest.spyOn(data, 'readView').mockImplementation(() => {
    const view = readView()
    const [openedMs, close] = [performance.now(), view.close.bind(view)]
    view.close = () => {
      longestViewMs = Math.max(longestViewMs, performance.now() - openedMs)
      return close()
    }
    return view
  })
  // 10 MB/s, which is several times the pace of a scan on a busy node.
  let inserts = 0
  const isMeasured = () => described(node, 'a').statistics.dataSize && !described(node, 'a').statistics.sizeEstimated
  while (!isMeasured() && inserts < 10_000) {
    await Promise.all([sleep(50), ...Array.from({ length: 50 }, () => put(c, keyOf(inserts++), value))])
    await node.store.measure(0)
  }
  expect(longestViewMs).toBeLessThan(100)
  expect(inserts).toBeLessThan(5_000)
  expect(Math.abs(described(node, 'a').statistics.dataSize! / (10_000 * (1_000 + inserts)) - 1)).toBeLessThan(0.15)
})

test('many small ranges are seldom counted while they are written to, and are exact afterwards', async () => {
  const c = await startStores(1)
  const [node] = c.nodes as [StoreNode]
  const prefixes = Array.from({ length: 64 }, (_, i) => `r${10 + i}`)
  for (const prefix of prefixes.slice(1)) await splitAt(c, prefix)
  for (const prefix of prefixes)
    await Promise.all(Array.from({ length: 10 }, (_, i) => put(c, `${prefix}-${i}`, 'v'.repeat(10_000))))
  await node.store.measure(5_000)
  const scans = jest.spyOn(node.storage.data.range(node.rangeAt('r40').id), 'readView')
  for (let pass = 0; pass < 12; pass++) {
    await put(c, `r40-new${pass}`, 'v')
    await sleep(2_100)
    await node.store.measure(5_000)
  }
  expect(scans.mock.calls.length).toBeLessThanOrEqual(6)
  await sleep(2_100)
  await node.store.measure(5_000)
  expect(described(node, 'r40').statistics.keys).toBe(22)
})

test('an unchanged range is not measured again', async () => {
  const c = await startStores(1)
  const [node] = c.nodes as [StoreNode]
  await put(c, 'a', '1')
  await node.storage.data.flushNow()
  const data = node.storage.data.range(node.range.id)
  let scans = 0
  const { readView } = data
  data.readView = () => {
    scans++
    return readView.call(data)
  }
  await until('measured', async () => {
    await node.store.measure(5_000)
    return described(node, 'a').statistics.keys === 1
  })
  const before = scans
  for (let i = 0; i < 5; i++) await node.store.measure(5_000)
  expect(scans).toBe(before)
})

test('the leader reports the load of the last window with a key that halves it, and no hints without load', async () => {
  // Simulated code takes no time, so each reading of the clock adds a microsecond.
  let readings = 0
  const c = await startStores(3, {
    wrapDeps: ({ clock }) => ({ clock: { ...clock, monotonicMs: () => clock.monotonicMs() + readings++ / 1_000 } }),
  })
  const { node } = await c.leaderOf('a')
  expect(described(node, 'a').hints).toEqual([])
  const keys = Array.from({ length: 100 }, (_, i) => `key${String(i).padStart(3, '0')}`)
  // Hints describe the last complete window, so the load starts with one window and is inspected in the next.
  const nextWindow = () => sleep(HINT_WINDOW_MS - (performance.now() % HINT_WINDOW_MS) + 1)
  await nextWindow()
  for (let round = 0; round < 5; round++) {
    await Promise.all(keys.map((key) => put(c, key, String(round))))
    for (const key of keys.slice(0, 10)) await getAt(node, key)
  }
  await nextWindow()
  const { hints } = described(node, 'a')
  expect(hints).toHaveLength(2)
  const [mutation, query] = hints
  expect(mutation).toMatchObject({ type: 'kv_io_mutation', load: { reads: 0, keys: expect.any(Number) } })
  expect(mutation!.load.writes).toBeGreaterThan(0)
  expect(mutation!.load.ioDensity).toBeGreaterThan(0)
  expect(mutation!.load.avgLatencyNanos).toBeGreaterThan(0)
  expect(Buffer.from(mutation!.splitKey!).toString()).toMatch(/^key0[3-7]/)
  expect(query).toMatchObject({ type: 'kv_io_query', load: { writes: 0, ioDensity: 1 } })
})

test('a small half of a split reports about its size before it is scanned', async () => {
  const c = await startStores(1)
  const [node] = c.nodes as [StoreNode]
  for (let from = 1_000; from < 2_000; from += 250)
    await Promise.all(Array.from({ length: 250 }, (_, i) => put(c, `a${from + i}`, 'v'.repeat(10_000))))
  await node.store.measure(5_000)
  await splitAt(c, 'a1400')
  const data = node.storage.data.range(node.rangeAt('a')!.id)
  // The engine's estimate includes overwritten values.
  jest.spyOn(data, 'approximateBytes').mockResolvedValue(30e6)
  const readView = data.readView.bind(data)
  let estimate = 0
  jest.spyOn(data, 'readView').mockImplementation(() => {
    const { dataSize = 0, sizeEstimated } = described(node, 'a').statistics
    if (sizeEstimated) estimate = dataSize
    return readView()
  })
  await sleep(3_000)
  await node.store.measure(5_000)
  expect(Math.abs(estimate / 4e6 - 1)).toBeLessThan(0.25)
})

test('a large range can be halved four times in a row without waiting for a scan', async () => {
  const c = await startStores(1)
  const [node] = c.nodes as [StoreNode]
  for (let from = 1_000; from < 2_100; from += 100)
    await Promise.all(Array.from({ length: 100 }, (_, i) => put(c, `a${from + i}`, 'v'.repeat(33_000))))
  await node.store.measure(5_000)
  for (const parts of [2, 4, 8, 16]) {
    await splitAt(c, described(node, 'a').middleKey!)
    expect(Math.abs((parts * described(node, 'a').statistics.dataSize!) / 36e6 - 1)).toBeLessThan(0.2)
    await node.store.measure(0)
  }
})
