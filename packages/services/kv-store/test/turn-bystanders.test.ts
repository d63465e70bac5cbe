/** What the turns of `transact` cost other callers, on simulated nodes. */
import { expect } from '@jest/globals'
import { openClient, type SpanTx } from '@base-kv/client/internal'
import {
  ClientProcess,
  type NodeCluster,
  noBalancers,
  sleep,
  splitAt,
  startNodes,
  test,
  text,
} from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'

const row = (at: number): string => `p/${1_000 + at}`
const upTo = (count: number): number[] => Array.from({ length: count }, (_, at) => at)

async function start(): Promise<NodeCluster> {
  const cluster = await startNodes(1, { settings: noBalancers, latencyMs: 1 })
  await until('the range is upgraded', () => cluster.nodes.every(({ range }) => range.level >= 4))
  await cluster.client.batch(upTo(40).map((at) => ({ put: { key: row(at), value: String(at) } })))
  return cluster
}

async function msOf({ clock }: NodeCluster, call: () => Promise<unknown>): Promise<number> {
  const startedMs = clock.monotonicMs()
  await call()
  return clock.monotonicMs() - startedMs
}

test.each<[string, (tx: SpanTx) => Promise<unknown>, number[]]>([
  [
    'between its keys',
    (tx) => Promise.all(upTo(20).map((at) => tx.get(row(2 * at)))),
    upTo(20).map((at) => 2 * at + 1),
  ],
  ['after its limit', (tx) => Array.fromAsync(tx.scan({ start: row(0), limit: 11 })), [11, 99]],
  ['before its reverse limit', (tx) => Array.fromAsync(tx.scan({ prefix: 'p/', limit: 30, reverse: true })), [0, 9]],
])('a nested call that writes %s does not wait for the turn of its caller', async (_, read, unread) => {
  const cluster = await start()
  const { client } = cluster
  const conflicts = ['hot', 'hot', row(10)]
  const nested = (): Promise<void> => client.transact((tx) => unread.forEach((at) => tx.increment(row(at))))
  const waitsMs: number[] = []
  await client.transact(async (tx) => {
    await Promise.all([tx.get('hot'), read(tx), sleep(500)])
    if (conflicts.length > 0) await client.put(conflicts.shift()!, '')
    waitsMs.push(await msOf(cluster, nested))
    tx.put('out', '')
  })
  expect(waitsMs).toHaveLength(4)
  expect(Math.max(...waitsMs)).toBeLessThan(50)
})

test.each(['one range', 'two ranges'])('a frozen client with many appends in %s costs one turn', async (layout) => {
  const cluster = await start()
  if (layout === 'two ranges') await splitAt(cluster, 'p/5')
  const append = async (tx: SpanTx): Promise<void> => {
    const [last] = await Array.fromAsync(tx.scan({ prefix: 'p/', reverse: true, limit: 1 }))
    const next = Number(text(last!.value)) + 1
    await new Promise((resolve) => setTimeout(resolve, 20))
    tx.put(row(next), String(next))
  }
  const other = new ClientProcess(cluster)
  other.enter(() => {
    const client = openClient({ endpoints: [cluster.nodes[0]!.address] }, other.deps)
    const repeat = (): Promise<void> => client.transact(append).then(repeat)
    for (let caller = 0; caller < 12; caller++) void repeat()
  })
  await sleep(1_500)
  other.freeze()
  expect(await msOf(cluster, () => cluster.client.transact(append))).toBeLessThan(3_000)
})

test('a frozen client costs one turn if each of its spans overlaps only the next', async () => {
  const cluster = await start()
  const other = new ClientProcess(cluster)
  const { address } = cluster.nodes[0]!
  for (const at of upTo(12)) {
    other.enter(() => {
      const client = openClient({ endpoints: [address] }, other.deps)
      let runs = 0
      void client.transact(async (tx) => {
        await tx.count({ start: row(2 * at), end: row(2 * at + 3) })
        await (++runs <= 2 ? client.put(row(2 * at + 1), '0') : new Promise(() => {}))
        tx.put('out', '')
      })
    })
    await sleep(50)
  }
  other.freeze()
  const waitMs = await msOf(cluster, () => cluster.client.transact((tx) => tx.increment(row(24))))
  expect(waitMs).toBeGreaterThan(100)
  expect(waitMs).toBeLessThan(3_000)
})

test('a caller that counts a log and deletes its oldest entry does not wait for the turn of an appender', async () => {
  const cluster = await start()
  const { client } = cluster
  const waitsMs: number[] = []
  const trim = (tx: SpanTx): Promise<void> => tx.count({ prefix: 'p/' }).then(() => tx.delete(row(waitsMs.length)))
  await client.transact(async (tx) => {
    await Array.fromAsync(tx.scan({ prefix: 'p/', reverse: true, limit: 1 }))
    if (waitsMs.length < 2) await client.put(row(39), '')
    waitsMs.push(await msOf(cluster, () => client.transact(trim)))
    tx.put(row(40), '')
  })
  expect(waitsMs).toHaveLength(3)
  expect(Math.max(...waitsMs)).toBeLessThan(50)
})
