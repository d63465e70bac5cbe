/** One node's wall clock is days ahead or behind. */
import { expect } from '@jest/globals'
import { openBrokerState } from '@base-kv/state-client'
import { lead, type NodeCluster, noBalancers, sleep, splitAt, startNodes, test } from '@base-kv/sim/nodes'
import { DAY_MS, expectExpiryAt, HOUR_MS, type Node, READERS, SKEWS, startSkewed, ttlAtReplica } from './wrong-clock.ts'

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

/** Writes a key with a TTL of four minutes, calls `change`, and keeps the range busy with other TTLs until the key should have ended. */
async function expectExpiryByAge(c: NodeCluster, change: () => unknown): Promise<void> {
  const ttlMs = 240_000
  await c.client.put('key', 'value', { ttlMs })
  const endMs = performance.now() + ttlMs
  await change()
  const writeUntil = async (untilMs: number): Promise<void> => {
    for (; performance.now() < untilMs; await sleep(3_000)) await c.client.put('other', 'value', { ttlMs: HOUR_MS })
  }
  await writeUntil(endMs - 4_000)
  expect(await c.client.get('key')).toBeDefined()
  await writeUntil(endMs + ttlMs / 15 + 2_000)
  expect(await c.client.get('key')).toBeUndefined()
  expect(await c.client.get('other')).toBeDefined()
}

test('a long TTL ends by its age if the only clock is set back', async () => {
  const c = await startNodes(1, { settings: noBalancers })
  await expectExpiryByAge(c, () => (c.nodes[0]!.machine.wallSkewMs = -3 * DAY_MS))
})

test('a long TTL ends by its age if it starts while one clock is ahead and another node is down', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  await lead(c, 'key', c.nodes[1]!)
  c.nodes[0]!.machine.wallSkewMs = 3 * DAY_MS
  await c.nodes[2]!.stop()
  await expectExpiryByAge(c, () => c.nodes[2]!.start())
})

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
