/** Long and slow links between nodes: a large write deposes no leader, and concurrent writes take one round trip. */
import { expect } from '@jest/globals'
import { type ClusterNode, lead, noBalancers, NodeCluster, sleep, splitAt, startNodes, test } from '@base-kv/sim/nodes'

const MIB = 2 ** 20
/** Link probes need half a minute to forget a shorter round trip. */
const MEASURED_AFTER_MS = 35_000

async function start() {
  const c = await startNodes(3, { isSteady: true, settings: { ...noBalancers, 'limits.valueBytesMax': 3 * MIB } })
  await lead(c, '', c.nodes[0]!)
  const client = c.openClient({ timeoutMs: 30_000, valueBytesMax: 3 * MIB })
  return { c, client, nodes: c.nodes as [ClusterNode, ClusterNode, ClusterNode] }
}

const termOf = async (c: NodeCluster, key = '') => (await c.leaderOf(key)).range.describe().term

async function timed(work: Promise<unknown>): Promise<number> {
  const startMs = performance.now()
  await work
  return performance.now() - startMs
}

/** @returns the median latency of puts that start every `gapMs`, and the number of entries that held them */
async function steadyPuts(c: NodeCluster, count: number, gapMs: number) {
  const { range } = await c.leaderOf('')
  const before = range.describe().lastIndex
  const puts: Promise<number>[] = []
  for (let at = 0; at < count; at++) {
    puts.push(timed(c.client.put(`key${at}`, 'x')))
    await sleep(gapMs)
  }
  const latenciesMs = (await Promise.all(puts)).sort((a, b) => a - b)
  return { medianMs: latenciesMs[count / 2]!, entries: range.describe().lastIndex - before }
}

test.each([150, 300])('the largest value crosses links of %i ms without an election', async (roundTripMs) => {
  const { c, client } = await start()
  for (const node of c.nodes) c.degradeLinks(node, { delayMs: roundTripMs / 2, slowStart: true })
  const term = await termOf(c)
  for (const idleMs of [200, 3_000, 10_000]) {
    await sleep(idleMs)
    const put = client.put('large', Buffer.alloc(3 * MIB))
    await sleep(100)
    // The leader waits four round trips for a confirmation, and then asks for it with a heartbeat.
    expect(await timed(client.get('other'))).toBeLessThan(6 * roundTripMs)
    await put
  }
  expect(await termOf(c)).toBe(term)
})

test.each([200, 240, 260, 280, 300, 350])('an idle range keeps its leader on links of %i ms', async (roundTripMs) => {
  const { c } = await start()
  for (const node of c.nodes) c.degradeLinks(node, { delayMs: roundTripMs / 2 })
  const term = await termOf(c)
  await sleep(20_000)
  expect(await termOf(c)).toBe(term)
})

test('ranges that hibernate while their link has a backlog keep their leaders', async () => {
  const { c, client } = await start()
  const keys = Array.from({ length: 8 }, (_, at) => `key${at}`)
  for (const key of keys) await splitAt(c, key)
  for (const node of c.nodes) c.degradeLinks(node, { delayMs: 75, slowStart: true, bytesPerSecond: 3 * MIB })
  await sleep(5_000)
  const terms = () => Promise.all(keys.map((key) => termOf(c, key)))
  const before = await terms()
  await Promise.all(keys.map((key) => client.put(key, Buffer.alloc(MIB))))
  await sleep(5_000)
  expect(await terms()).toEqual(before)
})

test('a frame that takes longer than the silence timeout does not break its link', async () => {
  const { c, client, nodes } = await start()
  const [leader, , slow] = nodes
  c.degradeLinks(slow, { bytesPerSecond: 200_000 })
  await client.put('large', Buffer.alloc(2 * MIB))
  await sleep(12_000)
  expect(slow.range.describe().lastIndex).toBe(leader.range.describe().lastIndex)
})

test('a follower that returns over a slow link is sent its first missing entry once', async () => {
  const { c, client, nodes } = await start()
  const [leader, , slow] = nodes
  await slow.stop()
  await client.put('large', Buffer.alloc(MIB))
  c.degradeLinks(slow, { bytesPerSecond: 500_000 })
  await slow.start()
  await sleep(4_000)
  await client.put('small', 'x')
  await sleep(1_000)
  expect(slow.range.describe().lastIndex).toBe(leader.range.describe().lastIndex)
})

test('a range elects a leader while the appends of another range fill the link', async () => {
  const { c, client, nodes } = await start()
  const [busy, , failing] = nodes
  await splitAt(c, 'm')
  await lead(c, '', busy)
  await lead(c, 'm', failing)
  for (const node of c.nodes) c.degradeLinks(node, { delayMs: 20, bytesPerSecond: MIB })
  const term = await termOf(c)
  const put = client.put('large', Buffer.alloc(3 * MIB))
  await sleep(100)
  failing.crash()
  expect(await timed(c.leaderOf('m', c.others(failing)))).toBeLessThan(1_500)
  await put
  expect(await termOf(c)).toBe(term)
})

test('a leader whose links lose large packets is replaced, although its heartbeats arrive', async () => {
  const { c, client, nodes } = await start()
  await client.put('key', 'small')
  c.degradeLinks(nodes[0], { messageBytesMax: 1_400 })
  client.put('key', Buffer.alloc(2_000)).catch(() => {})
  expect(await timed(c.leaderOf('', c.others(nodes[0])))).toBeLessThan(8_000)
})

test.each([
  [30, 20],
  [150, 20],
  [150, 1],
])('at %i ms, puts that start every %i ms take about one round trip', async (roundTripMs, gapMs) => {
  const { c } = await start()
  for (const node of c.nodes) c.degradeLinks(node, { delayMs: roundTripMs / 2 })
  await sleep(MEASURED_AFTER_MS)
  const { medianMs, entries } = await steadyPuts(c, 2_000 / gapMs, gapMs)
  expect(medianMs).toBeLessThan(1.2 * roundTripMs)
  expect(entries).toBeLessThan(300)
})

test('one entry is in flight while the quorum is near, and more once it needs a distant voter', async () => {
  const { c, nodes } = await start()
  const [, near, far] = nodes
  c.degradeLinks(far, { delayMs: 50 })
  await sleep(MEASURED_AFTER_MS)
  const { range } = await c.leaderOf('')
  const puts = steadyPuts(c, 400, 0.25)
  for (let left = 100; left > 0; left--) {
    await sleep(1)
    const { lastIndex, commit } = range.describe()
    expect(lastIndex - commit).toBeLessThanOrEqual(1)
  }
  await puts
  near.crash()
  expect((await steadyPuts(c, 100, 20)).medianMs).toBeLessThan(120)
})
