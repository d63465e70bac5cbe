/** Locks, leases and elections whose TTL changes, on simulated nodes. */
import { expect } from '@jest/globals'
import { type NodeCluster, noBalancers, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'

async function start(): Promise<NodeCluster> {
  const cluster = await startNodes(1, { settings: noBalancers, latencyMs: 1 })
  await until('the range is upgraded', () => cluster.nodes.every(({ range }) => range.level >= 4))
  return cluster
}

test('a holder renews a shortened TTL in time, however the key was named', async () => {
  const cluster = await start()
  const { client } = cluster
  const [long, short] = [{ ttlMs: 60_000 }, { ttlMs: 2_000 }]
  const [lock, lease, leader] = await Promise.all([
    client.lock('lock', long),
    client.lease(long),
    client.elect('leader', long).campaign(),
  ])
  await cluster.openClient({}).renew(lock, short)
  await lease.renew(short)
  await client.renew({ key: 'leader', revision: leader.token }, short)
  await sleep(10_000)
  for (const { key, validForMs = 0 } of [lock, lease, leader])
    expect([validForMs > 0, validForMs <= 2_000, (await client.getEntry(key))!.ttlMs! <= 2_000]).toEqual([
      true,
      true,
      true,
    ])
})

test('a lock without keepAlive ends with its latest TTL', async () => {
  const { client } = await start()
  const lock = await client.lock('lock', { ttlMs: 2_000, keepAlive: false })
  await lock.renew({ ttlMs: 1_000 })
  await lock.renew({ ttlMs: 30_000 })
  await sleep(10_000)
  await Promise.all([lock.renew(), lock.renew({ ttlMs: 1_000 }), lock.renew()])
  await client.lock('lock', { waitMs: 5_000 })
  expect(lock.signal.aborted).toBe(true)
})

test('a shorter TTL counts even if its renewal gets no answer', async () => {
  const { client, nodes } = await start()
  const lock = await client.lock('lock', { ttlMs: 60_000, keepAlive: false })
  const { gateway } = nodes[0]!
  const execute = gateway.execute.bind(gateway)
  gateway.execute = (request) => execute(request, () => {})
  await expect(lock.renew({ ttlMs: 2_000, timeoutMs: 500 })).rejects.toMatchObject({ applied: 'unknown' })
  await sleep(1_500)
  expect(lock.signal.aborted).toBe(true)
})

test('a holder adopts the TTL that another client has set, at its next renewal', async () => {
  const cluster = await start()
  const lock = await cluster.client.lock('lock', { ttlMs: 30_000 })
  await sleep(9_000)
  await cluster.openClient({}).renew({ key: 'lock', revision: lock.token }, { ttlMs: 3_000 })
  await sleep(20_000)
  expect([lock.signal.aborted, await cluster.client.tryLock('lock')]).toEqual([false, undefined])
})

test('a holder keeps its own TTL while another client lengthens and restores it', async () => {
  const cluster = await start()
  const { client } = cluster
  const own = { ttlMs: 3_000 }
  const shortened = await client.lock('shortened', { ttlMs: 3_600_000 })
  await shortened.renew(own)
  const held = [
    shortened,
    await client.lock('lock', own),
    await client.lease(own),
    await client.elect('leader', own).campaign(),
  ]
  const operator = cluster.openClient({})
  for (const ttlMs of [3_600_000, own.ttlMs]) {
    for (const { key, revision } of held) await operator.renew({ key, revision }, { ttlMs })
    await sleep(6_000)
    for (const { key, revision, validForMs } of held) {
      expect(validForMs).toBeGreaterThan(0)
      expect(validForMs).toBeLessThanOrEqual(own.ttlMs)
      expect((await client.getEntry(key))?.revision).toBe(revision)
    }
  }
})

test('under random changes by its holder and an operator, a lock never reports more time than its key has', async () => {
  const cluster = await start()
  const { client, random } = cluster
  const operator = cluster.openClient({})
  let ownMs = 2_000
  const lock = await client.lock('lock', { ttlMs: ownMs })
  const steps = [
    () => Promise.all([lock.renew({ ttlMs: (ownMs = 1_000 + random.below(5_000)) }), lock.renew()]),
    () => operator.renew({ key: 'lock', revision: lock.token }, { ttlMs: ownMs * (1 + random.below(10)) }),
    () => sleep(random.below(ownMs)),
  ]
  for (let step = 0; step < 60; step++) {
    await steps[random.below(steps.length)]!()
    const entry = await operator.getEntry('lock')
    expect(lock.validForMs).toBeGreaterThan(0)
    expect(lock.validForMs).toBeLessThanOrEqual(entry!.ttlMs!)
  }
})
