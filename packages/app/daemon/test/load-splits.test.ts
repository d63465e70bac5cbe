/** Which workloads make complete nodes split a range under the default rules, and what counts as load. */
import { expect } from '@jest/globals'
import type { SnapshotClient } from '@base-kv/client/internal'
import { type NodeCluster, sleep, startNodes, test, withBalancers } from '@base-kv/sim/nodes'

const KEYS = 200
const TICK_MS = 250
const key = (i: number) => `k/${1_000 + i}`

interface Why {
  ranges: { balancers: { shortName: string; status: string; rule: string | null; reason: string }[] }[]
}

async function start(keys = KEYS): Promise<NodeCluster> {
  const cluster = await startNodes(3, {
    settings: withBalancers({ 'replica-count': {}, 'range-leader': {}, 'range-split': {} }),
  })
  await Promise.all(Array.from({ length: keys }, (_, i) => cluster.client.put(key(i), 'v')))
  return cluster
}

async function drain(items: AsyncIterable<unknown>): Promise<void> {
  for await (const _ of items);
}

/** Runs `request` at a fixed rate until the range splits. @returns 'split', or the rule that has decided against it */
async function decision(cluster: NodeCluster, perSecond: number, request: () => Promise<unknown>, forMs = 20_000) {
  const [node] = cluster.nodes
  for (let ms = 0; ms < forMs; ms += TICK_MS) {
    await Promise.all([sleep(TICK_MS), ...Array.from({ length: (perSecond * TICK_MS) / 1_000 }, request)])
    if ([...node!.store.ranges].length > 1) return 'split'
  }
  const { json } = await node!.admin.request<Why>('/store/balancer/why')
  const { status, rule } = json.ranges[0]!.balancers.find(({ shortName }) => shortName === 'range-split')!
  return `${status} by ${rule}`
}

type Request = (client: SnapshotClient, random: (bound: number) => number) => Promise<unknown>

test.each<[string, number, Request, string]>([
  ['a few large values', 20, (kv, random) => kv.put(key(random(KEYS)), Buffer.alloc(40_000)), 'ok by relief'],
  ['as many small values', 20, (kv, random) => kv.put(key(random(KEYS)), 'v'), 'ok by maxLoadPerRange'],
  ['short scans', 80, (kv, random) => drain(kv.scan({ start: key(random(KEYS)), limit: 2 })), 'waiting by benefit'],
  [
    'scans that find nothing',
    80,
    (kv, random) => drain(kv.scan({ prefix: `${key(random(KEYS))}/` })),
    'waiting by benefit',
  ],
  ['scans of the same keys', 12, (kv) => drain(kv.scan({ prefix: 'k/', limit: KEYS })), 'blocked by spanShare'],
  [
    'transactions that would write distant keys if their check passed',
    48,
    (kv, random) => {
      const near = key(random(KEYS))
      const gets = Array.from({ length: 50 }, () => near)
      const writes = ['a', 'z'].map((far) => ({ put: { key: far, value: 'v' } }))
      return kv.txn({ checks: [{ key: near, revision: 0 }], gets, writes })
    },
    'blocked by spanShare',
  ],
])('%s', async (_name, perSecond, request, expected) => {
  const cluster = await start()
  const random = (bound: number) => cluster.random.below(bound)
  expect(await decision(cluster, perSecond, () => request(cluster.client, random))).toBe(expected)
})

test('lasting reads split off a third of the keys, even just after one batch has written them all', async () => {
  const cluster = await start(0)
  const { client, random, nodes } = cluster
  await client.batch(Array.from({ length: KEYS }, (_, i) => ({ put: { key: key(i), value: 'v' } })))
  const scan = () => drain(client.scan({ start: key(random.below(KEYS)), limit: 1 }))
  expect(await decision(cluster, 80, scan, 45_000)).toBe('split')
  const [splitKey] = [...nodes[0]!.store.ranges].flatMap(({ boundary }) =>
    boundary?.start ? Buffer.from(boundary.start).toString() : [],
  )
  expect(splitKey! > key(0.25 * KEYS) && splitKey! < key(0.42 * KEYS)).toBe(true)
})

test('multi-key reads', async () => {
  const cluster = await start()
  const read = () => cluster.client.txn({ gets: Array.from({ length: 50 }, () => key(cluster.random.below(KEYS))) })
  // The best key leaves a quarter of the cost on one side. About half of the reads span it, which is the limit of spanShare.
  expect(await decision(cluster, 48, read)).toMatch(/^blocked by (spanShare|commandSpanShare)$/)
})

test('a scan of many pages needs both halves, although each page lies in one', async () => {
  const cluster = await start(0)
  for (let i = 0; i < 40; i++) await cluster.client.put(key(i), Buffer.alloc(32_000))
  expect(await decision(cluster, 4, () => drain(cluster.client.scan({ prefix: 'k/' })))).toBe('blocked by spanShare')
})

test.each([
  ['the whole range', 'k/', 'blocked by spanShare'],
  ['a few keys', key(1).slice(0, -1), 'ok by relief'],
])('writes with three watchers of %s', async (_name, prefix, expected) => {
  const cluster = await start()
  const stop = new AbortController()
  // Watchers of equal spans share their polls.
  const watches = [0, 1, 2].map((i) =>
    drain(cluster.client.watch({ prefix, start: key(i) }, { signal: stop.signal })).catch(() => {}),
  )
  const put = () => cluster.client.put(key(cluster.random.below(KEYS)), Buffer.alloc(160_000))
  expect(await decision(cluster, 4, put)).toBe(expected)
  stop.abort()
  await Promise.all(watches)
})

test('expiry, idle watches and watches that catch up are not load', async () => {
  const cluster = await start()
  const { client } = cluster
  const hints = () => cluster.nodes.flatMap(({ range }) => range.describe().hints)
  const lease = await client.txn({ writes: [{ put: { key: 'lease', value: '', ttlMs: 20_000 } }] })
  await client.put('leased', 'v', { lease: { key: 'lease', revision: lease.revision } })
  // Two load windows, so that the writes above are no longer reported.
  await sleep(10_500)

  const stop = new AbortController()
  const watch = drain(client.watch({ prefix: 'k/' }, { initial: true, keepMs: 10_000, signal: stop.signal }))
  for (let second = 0; second < 25; second++) {
    await sleep(1_000)
    expect(hints()).toEqual([])
  }
  stop.abort()
  await watch.catch(() => {})
  expect(await client.get('leased')).toBeUndefined()
})
