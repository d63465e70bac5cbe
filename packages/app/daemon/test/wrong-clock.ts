/** What the tests of a wrong wall clock share. */
import { expect } from '@jest/globals'
import { KV_STORE, KvQuery } from '@base-kv/kv-store'
import { v1 } from '@base-kv/protocol'
import { lead, type NodeCluster, noBalancers, sleep, splitAt, startNodes } from '@base-kv/sim/nodes'

export type Node = NodeCluster['nodes'][number]

export const HOUR_MS = 3_600_000
export const DAY_MS = 24 * HOUR_MS
export const SKEWS = [
  ['ahead', 3 * DAY_MS],
  ['behind', -3 * DAY_MS],
] as const

export async function ttlAtReplica(node: Node, name: string): Promise<number | undefined> {
  const [key, consistency] = [Buffer.from(name), v1.Consistency.STALE]
  const body = v1.GetRequest.encode({ key, consistency, metadata: true }).finish()
  const query = { store: KV_STORE, key, write: false, kind: KvQuery.get, consistency, body }
  const reply = await node.run(
    () =>
      new Promise<Uint8Array>((resolve, reject) =>
        node.gateway.queryAt(node.id, query, (error, bytes) => (bytes ? resolve(bytes) : reject(error))),
      ),
  )
  return v1.GetReply.decode(reply).ttlMs ?? undefined
}

/** The key's remaining TTL by a scan, a get, HTTP and a stale read of every replica. */
async function remainingTtls(c: NodeCluster, key: string): Promise<number[]> {
  const ttls: (number | undefined)[] = []
  for await (const { ttlMs } of c.client.scan({ prefix: key, metadata: true })) ttls.push(ttlMs)
  ttls.push((await c.client.getEntry(key))?.ttlMs)
  for (const node of c.running) {
    const { json } = await node.admin.request<{ items: { ttlMs: number }[] }>(`/kv?prefix=${key}`)
    ttls.push(json.items[0]?.ttlMs, await ttlAtReplica(node, key))
  }
  return ttls.map(Number)
}

/** Every replica reports the time left before `endMs`, and the key then expires. */
export async function expectExpiryAt(c: NodeCluster, key: string, endMs: number, others: number[] = []): Promise<void> {
  for (const ttlMs of [...others, ...(await remainingTtls(c, key))])
    expect(Math.abs(ttlMs - (endMs - performance.now()))).toBeLessThan(3_000)
  await sleep(endMs - 1_000 - performance.now())
  expect(await c.client.get(key)).toBeDefined()
  await sleep(6_000)
  expect(await c.client.get(key)).toBeUndefined()
}

/** Each reports the remaining TTLs of the keys that it finds. */
export const READERS: Record<string, (c: NodeCluster, keys: string[]) => Promise<(number | undefined)[]>> = {
  get: (c, keys) => Promise.all(keys.map(async (key) => (await c.client.getEntry(key))?.ttlMs)),
  scan: async (c) => (await Array.fromAsync(c.client.scan({ metadata: true }))).map(({ ttlMs }) => ttlMs),
  'stale read': (c, keys) => Promise.all(c.running.flatMap((node) => keys.map((key) => ttlAtReplica(node, key)))),
  transaction: async (c, keys) => [(await c.client.txn({ gets: [keys[0]!] })).entries[0]?.ttlMs],
  'cross-range transaction': async (c, gets) => (await c.client.txn({ gets })).entries.map((entry) => entry?.ttlMs),
}

/** Two ranges, led by n1, whose clock is off by `skewMs`, and by n2. */
export async function startSkewed(skewMs: number): Promise<NodeCluster> {
  const c = await startNodes(3, { settings: noBalancers })
  await splitAt(c, 'm')
  await lead(c, 'a', c.nodes[0]!)
  await lead(c, 'z', c.nodes[1]!)
  c.nodes[0]!.machine.wallSkewMs = skewMs
  await sleep(6_000)
  return c
}
