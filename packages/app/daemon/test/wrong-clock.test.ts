/** One node's wall clock is days ahead or behind. */
import { expect } from '@jest/globals'
import { openBrokerState } from '@base-kv/broker-state/internal'
import { KV_STORE, KvQuery } from '@base-kv/kv-store/internal'
import { v1 } from '@base-kv/protocol/internal'
import { lead, type NodeCluster, noBalancers, sleep, splitAt, startNodes, test } from '@base-kv/sim/nodes'

type Node = NodeCluster['nodes'][number]

const HOUR_MS = 3_600_000
const DAY_MS = 24 * HOUR_MS
const SKEWS = [
  ['ahead', 3 * DAY_MS],
  ['behind', -3 * DAY_MS],
] as const

async function ttlAtReplica(node: Node, name: string): Promise<number | undefined> {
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
async function expectExpiryAt(c: NodeCluster, key: string, endMs: number, others: number[] = []): Promise<void> {
  for (const ttlMs of [...others, ...(await remainingTtls(c, key))])
    expect(Math.abs(ttlMs - (endMs - performance.now()))).toBeLessThan(3_000)
  await sleep(endMs - 1_000 - performance.now())
  expect(await c.client.get(key)).toBeDefined()
  await sleep(6_000)
  expect(await c.client.get(key)).toBeUndefined()
}

async function restartAll(c: NodeCluster): Promise<void> {
  await Promise.all(c.nodes.map((node) => node.stop()))
  await Promise.all(c.nodes.map((node) => node.start()))
  await c.leader()
}

async function offsetSeconds(node: Node): Promise<number> {
  const { text } = await node.admin.request('/metrics')
  return Math.round(Number(/^base_kv_clock_offset_seconds (\S+)$/m.exec(text)?.[1])) + 0
}

for (const [direction, skewMs] of SKEWS) {
  for (const ttlMs of [40_000, 80_000]) {
    for (const when of ['before the write', 'after the write']) {
      test(`a TTL of ${ttlMs} ms reads true if the leader's clock jumps ${direction} ${when}`, async () => {
        const c = await startNodes(3, { settings: noBalancers })
        const leader = await c.leader()
        await sleep(1_000)
        if (when === 'before the write') leader.machine.wallSkewMs = skewMs
        await c.client.put('key', 'value', { ttlMs })
        const endMs = performance.now() + ttlMs
        await sleep(15_000)
        leader.machine.wallSkewMs = when === 'before the write' ? 0 : skewMs
        const { entries } = await c.client.txn({ gets: ['key'] })
        await expectExpiryAt(c, 'key', endMs, [entries[0]!.ttlMs!])
      })
    }
  }

  test(`a TTL reads true on a follower whose clock is ${direction}`, async () => {
    const c = await startNodes(3, { settings: noBalancers })
    const leader = await c.leader()
    c.nodes.find((node) => node !== leader)!.machine.wallSkewMs = skewMs
    await c.client.put('key', 'value', { ttlMs: 70_000 })
    const endMs = performance.now() + 70_000
    await sleep(15_000)
    await expectExpiryAt(c, 'key', endMs)
  })

  test(`a long TTL ends on time after a restart under a leader whose clock is ${direction}`, async () => {
    const c = await startNodes(3, { settings: noBalancers })
    await c.client.put('key', 'value', { ttlMs: 120_000 })
    const endMs = performance.now() + 120_000
    await sleep(30_000)
    c.nodes[0]!.machine.wallSkewMs = skewMs
    await restartAll(c)
    await lead(c, 'key', c.nodes[0]!)
    await expectExpiryAt(c, 'key', endMs)
  })

  test(`only the node whose clock is ${direction} reports an offset`, async () => {
    const c = await startNodes(4, { settings: noBalancers })
    c.nodes[1]!.machine.wallSkewMs = skewMs
    await sleep(15_000)
    expect(await Promise.all(c.nodes.map(offsetSeconds))).toEqual([0, skewMs / 1_000, 0, 0])
    c.nodes[1]!.machine.wallSkewMs = 0
    expect(await Promise.all(c.nodes.map(offsetSeconds))).toEqual([0, 0, 0, 0])
  })

  test(`a pin keeps its duration if the node that sets it is ${direction}`, async () => {
    const c = await startNodes(3, { settings: noBalancers })
    const leader = await c.leader()
    await splitAt(c, 'm')
    await sleep(6_000)
    leader.machine.wallSkewMs = skewMs
    const path = '/store/balancer/pins?store_name=kv.store'
    const body = JSON.stringify({ kind: 'split', all: true, durationMs: HOUR_MS })
    const set = await leader.admin.request(path, {
      method: 'PUT',
      headers: { 'content-type': 'application/json' },
      body,
    })
    expect(set.status).toBe(200)
    await sleep(3_000)
    for (const node of c.nodes) {
      const { json } = await node.admin.request<{ expiresAt: string }[]>(path)
      expect(json.map(({ expiresAt }) => Math.round((Date.parse(expiresAt) - Date.now()) / 60_000))).toEqual([60])
    }
  })
}

test('a leader that is ahead of its only peer reports the TTL by which it expires the key', async () => {
  const c = await startNodes(2, { settings: noBalancers })
  const leader = await c.leader()
  await c.client.put('key', 'value', { ttlMs: HOUR_MS })
  await sleep(10_000)
  leader.machine.wallSkewMs = 3 * DAY_MS
  expect((await c.client.getEntry('key'))?.ttlMs).toBeGreaterThan(HOUR_MS - 15_000)
  await sleep(6_000)
  expect((await Promise.all(c.nodes.map(offsetSeconds))).map(Math.abs)).toEqual([259_200, 259_200])
})

test('a short TTL that a restart of all nodes starts again reads as started again', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  await c.client.put('key', 'value', { ttlMs: 40_000 })
  await sleep(30_000)
  await restartAll(c)
  const endMs = performance.now() + (await c.client.getEntry('key'))!.ttlMs!
  await expectExpiryAt(c, 'key', endMs)
})

test('no node whose clock is ahead expires a retained message early', async () => {
  const c = await startNodes(3, { settings: { ...noBalancers, stores: ['kv.store', 'retain.store'] } })
  const { retained } = openBrokerState({ endpoints: [c.nodes[0]!.address], timeoutMs: 20_000 }, c.clientDeps)
  await retained.retain({
    tenant: 't',
    messages: [{ topic: 'a', packet: Buffer.from('m'), expiresMs: Date.now() + HOUR_MS }],
  })
  for (const { machine } of c.nodes) {
    await sleep(6_000)
    machine.wallSkewMs = 3 * DAY_MS
    await sleep(30_000)
    expect((await retained.match({ tenant: 't', filter: 'a' })).messages).toHaveLength(1)
    machine.wallSkewMs = 0
  }
})

/** Each reports the remaining TTLs of the keys that it finds. */
const READERS: Record<string, (c: NodeCluster, keys: string[]) => Promise<(number | undefined)[]>> = {
  get: (c, keys) => Promise.all(keys.map(async (key) => (await c.client.getEntry(key))?.ttlMs)),
  scan: async (c) => (await Array.fromAsync(c.client.scan({ metadata: true }))).map(({ ttlMs }) => ttlMs),
  'stale read': (c, keys) => Promise.all(c.running.flatMap((node) => keys.map((key) => ttlAtReplica(node, key)))),
  transaction: async (c, keys) => [(await c.client.txn({ gets: [keys[0]!] })).entries[0]?.ttlMs],
  'cross-range transaction': async (c, gets) => (await c.client.txn({ gets })).entries.map((entry) => entry?.ttlMs),
}

/** Two ranges, led by n1, whose clock is off by `skewMs`, and by n2. */
async function startSkewed(skewMs: number): Promise<NodeCluster> {
  const c = await startNodes(3, { settings: noBalancers })
  await splitAt(c, 'm')
  await lead(c, 'a', c.nodes[0]!)
  await lead(c, 'z', c.nodes[1]!)
  c.nodes[0]!.machine.wallSkewMs = skewMs
  await sleep(6_000)
  return c
}

for (const [clock, skewMs] of [['right', 0], ...SKEWS] as const) {
  for (const [ttlMs, dies] of [
    [40_000, 'before'],
    [70_000, 'before'],
    [70_000, 'after'],
  ] as const) {
    test.each([0, 1])(
      `a TTL of ${ttlMs} ms reads true while node %i restarts, if a clock is ${clock} and a node dies ${dies} the write`,
      async (restarted) => {
        const c = await startSkewed(skewMs)
        const keys = ['a', 'z']
        if (dies === 'before') await c.nodes[2]!.stop()
        await c.client.batch(keys.map((key) => ({ put: { key, value: '', ttlMs } })))
        const endMs = performance.now() + ttlMs
        if (dies === 'after') await c.nodes[2]!.stop()
        await sleep(15_000)
        await c.nodes[restarted]!.stop()
        await c.nodes[restarted]!.start()
        const untilMs = performance.now() + 6_000
        const errors = Object.entries(READERS).map(async ([name, read]) => {
          const errorsMs: number[] = []
          for (; performance.now() < untilMs || errorsMs.length === 0; await sleep(50)) {
            const ttls = await read(c, keys).catch(() => [])
            errorsMs.push(...ttls.map((leftMs) => Math.abs(performance.now() + Number(leftMs) - endMs)))
          }
          return Math.max(...errorsMs) < 3_000 ? [] : [`${name}: ${Math.max(...errorsMs)} ms`]
        })
        expect((await Promise.all(errors)).flat()).toEqual([])
        await expectExpiryAt(c, 'a', endMs)
      },
    )
  }
}

for (const [direction, skewMs] of SKEWS) {
  test(`a transaction reads true TTLs of the keys that it writes, if a clock is ${direction} and a node is dead`, async () => {
    const c = await startSkewed(skewMs)
    await c.nodes[2]!.stop()
    for (const key of ['a', 'b', 'c', 'z']) await c.client.put(key, '', { ttlMs: 70_000 })
    await c.client.put('permanent', '')
    await sleep(30_000)
    const requests = [
      { gets: ['a', 'a', 'absent'], writes: [{ delete: { key: 'a' } }] },
      { gets: ['c'], checks: [{ key: 'c', revision: 0 }], writes: [{ delete: { key: 'c' } }] },
      { gets: ['z', 'permanent', 'b'], writes: ['b', 'z'].map((key) => ({ put: { key, value: '', ttlMs: HOUR_MS } })) },
    ]
    const results = await Promise.all(requests.map((request) => c.client.txn(request)))
    const tens = results.map(({ entries }) => entries.map((entry) => entry?.ttlMs && Math.round(entry.ttlMs / 10_000)))
    expect(tens).toEqual([[4, 4, undefined], [4], [4, undefined, 4]])
  })
}

test('a restarted node that reaches no voter delays only its first stale read of a TTL', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  await c.client.put('key', 'value', { ttlMs: HOUR_MS })
  await sleep(10_000)
  await Promise.all(c.nodes.map((node) => node.stop()))
  await c.nodes[0]!.start()
  for (const limitMs of [1_000, 50]) {
    const startMs = performance.now()
    expect(await ttlAtReplica(c.nodes[0]!, 'key')).toBeLessThan(HOUR_MS - 9_000)
    expect(performance.now() - startMs).toBeLessThan(limitMs)
  }
})

test.each(['get', 'scan'])('a %s reads a true TTL from a node that leads right after its restart', async (name) => {
  const c = await startSkewed(0)
  await c.client.put('z', 'value', { ttlMs: 40_000 })
  const endMs = performance.now() + 40_000
  await c.nodes[2]!.stop()
  await sleep(15_000)
  await c.nodes[0]!.stop()
  await c.nodes[0]!.start()
  await lead(c, 'z', c.nodes[0]!)
  const [ttlMs] = await READERS[name]!(c, ['z'])
  await expectExpiryAt(c, 'z', endMs, [ttlMs!])
})
