/** Increment, transact, elections and lifetimes on every kind of write, through the library on simulated nodes. */
import { expect } from '@jest/globals'
import type { Leader } from '@base-kv/client/internal'
import { lead, noBalancers, type NodeCluster, sleep, splitAt, startNodes, test, text } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { KvCommand } from '../src/index.ts'

const badRequest = { code: 'BadRequest', applied: 'no' }
const times = <T>(count: number, run: (index: number) => Promise<T>) =>
  Promise.all(Array.from({ length: count }, (_, index) => run(index)))

async function start(): Promise<NodeCluster> {
  const cluster = await startNodes(3, { settings: noBalancers })
  await until('the range is upgraded', () => cluster.nodes.every(({ range }) => range.level >= 3))
  await splitAt(cluster, 'm')
  await cluster.client.get('x')
  return cluster
}

async function metric({ nodes }: NodeCluster, series: string): Promise<number> {
  const pages = await Promise.all(nodes.filter(({ up }) => up).map(({ admin }) => admin.request('/metrics')))
  const lines = pages.flatMap((page) => page.text.split('\n')).filter((line) => line.startsWith(`${series} `))
  expect(lines).toHaveLength(pages.length)
  return lines.reduce((sum, line) => sum + Number(line.split(' ')[1]), 0)
}

test('each increment is applied once through a failover', async () => {
  const cluster = await start()
  const { node } = await cluster.leaderOf('n')
  const seen: number[] = []
  const all = times(8, async () => {
    for (let count = 0; count < 25; count++) seen.push(await cluster.client.increment('n', 1, { timeoutMs: 30_000 }))
  })
  await until('some are applied', () => seen.length > 20)
  node.crash()
  await all
  expect(seen.toSorted((a, b) => a - b)).toEqual(Array.from({ length: 200 }, (_, index) => index + 1))
})

test('increment refuses other values and overflow, and keeps a lease', async () => {
  const { client } = await start()
  expect(await client.increment('n', -3)).toBe(-3)
  expect(await client.increment('n', 0)).toBe(-3)
  expect(text(await client.get('n'))).toBe('-3')
  for (const value of ['', 'one', '1\n', '1.5', '1e3', '0x10', '9007199254740992', '9007199254740991']) {
    await client.put('n', value)
    await expect(client.increment('n')).rejects.toMatchObject(badRequest)
    expect(text(await client.get('n'))).toBe(value)
  }
  expect(await client.increment('n', -Number.MAX_SAFE_INTEGER)).toBe(0)
  await client.increment('n', 1, { ttlMs: 1_000 })
  await client.increment('long', 1, { ttlMs: 3_600_000 })
  const lease = await client.lease()
  await client.put('a', '1', { lease })
  expect(await client.increment('a')).toBe(2)
  await lease.release()
  await sleep(2_500)
  expect(await client.get('a')).toBeUndefined()
  expect(text(await client.get('n'))).toBe('1')
  expect((await client.getEntry('long'))?.ttlMs).toBeGreaterThan(3_590_000)
})

test('compareAndSet, batch and txn honour a TTL or lease', async () => {
  const { client } = await start()
  const [ttlMs, value, lease] = [2_000, 'v', await client.lease({ ttlMs: 1_000, keepAlive: false })]
  expect(await client.compareAndSet('a', { expect: null, value }, { ttlMs })).toEqual({ succeeded: true })
  expect(await client.compareAndSet('b', { expect: null, value, lease })).toEqual({ succeeded: true })
  expect(text((await client.compareAndSet('a', { expect: 'other', value }, { ttlMs })).current)).toBe(value)
  expect(await client.compareAndSet('c', { expect: 'other', value }, { ttlMs })).toEqual({ succeeded: false })
  await client.batch([{ put: { key: 'd', value } }, { put: { key: 'x', value } }, { delete: { key: 'c' } }], { ttlMs })
  await client.batch([{ put: { key: 'e', value, ttlMs } }, { put: { key: 'stays', value } }])
  await client.txn(
    { writes: [{ put: { key: 'f', value } }, { put: { key: 'stays-too', value, ttlMs: 60_000 } }] },
    { lease },
  )
  await client.txn({ checks: [{ key: 'a', revision: 0 }], otherwise: [{ put: { key: 'g', value } }] }, { ttlMs })
  expect(await client.count()).toBe(10)
  await sleep(5_000)
  expect((await Array.fromAsync(client.scan())).map(({ key }) => text(key))).toEqual(['stays', 'stays-too'])
})

test('transact serializes conflicting transfers, and hides errors from inconsistent reads', async () => {
  const cluster = await start()
  const { client } = cluster
  let runs = 0
  const results = await times(12, () =>
    client.transact(async (tx) => {
      runs++
      const from = Number(text(await tx.get('a')) ?? 0)
      await sleep(cluster.random.below(20))
      const to = Number(text(await tx.get('z')) ?? 0)
      if (from + to !== 0) throw new Error('the accounts do not balance')
      tx.put('a', String(from - 1))
      tx.put('z', String(to + 1))
      return text(await tx.get('z'))
    }),
  )
  expect(new Set(results).size).toBe(12)
  expect(text(await client.get('z'))).toBe('12')
  expect(runs).toBeGreaterThan(12)
  expect(await metric(cluster, 'base_kv_txn_committed_total')).toBeGreaterThanOrEqual(12)
})

test('transact reads and writes JSON', async () => {
  const { client } = await start()
  const seen = await client.transact(async (tx) => {
    const absent = await tx.getJson('basket')
    tx.putJson('basket', { apples: 3 }, { ttlMs: 60_000 })
    return [absent, await tx.getJson('basket')]
  })
  expect(seen).toEqual([undefined, { apples: 3 }])
  expect(await client.getJson('basket')).toEqual({ apples: 3 })
  expect((await client.getEntry('basket'))?.ttlMs).toBeGreaterThan(0)
  await client.put('text', 'red')
  await expect(client.transact((tx) => tx.getJson('text'))).rejects.toThrow('the value of "text" is not valid JSON')
  await expect(client.transact((tx) => tx.putJson('basket', undefined))).rejects.toMatchObject(badRequest)
})

test('transact writes nothing after an error, a lost guard or too many conflicts', async () => {
  const { client } = await start()
  const failure = new Error('insufficient funds')
  const throwing = client.transact(async (tx) => {
    await Promise.all(['a', 'z'].map(tx.get))
    tx.put('out', 'v')
    throw failure
  })
  await expect(throwing).rejects.toBe(failure)
  const lock = await client.lock('lock')
  await client.transact((tx) => tx.put('guarded', 'v'), { guard: lock.guard })
  await lock.release()
  const fenced = client.transact((tx) => tx.put('out', 'v'), { guard: lock.guard })
  await expect(fenced).rejects.toMatchObject({ code: 'LeaseEnded' })
  let runs = 0
  const conflicting = client.transact(
    async (tx) => {
      await tx.get('a')
      await client.put('a', String(++runs))
      tx.put('out', 'v')
    },
    { attemptsMax: 3 },
  )
  await expect(conflicting).rejects.toMatchObject({ code: 'TryLater', applied: 'no' })
  expect(runs).toBe(3)
  const tooMany = client.transact((tx) => times(257, (index) => tx.get(`key${index}`)))
  await expect(tooMany).rejects.toMatchObject(badRequest)
  const escaped = await client.transact((tx) => tx)
  expect(() => escaped.put('out', 'v')).toThrow('has ended')
  expect([await client.get('out'), text(await client.get('guarded'))]).toEqual([undefined, 'v'])
})

test('candidates lead in order, and an observer sees each leader once through a failover', async () => {
  const cluster = await start()
  const crashing = cluster.openClient({})
  const [ada, bob, eve, zoe] = [cluster.client, crashing, cluster.client, cluster.client].map((client) =>
    client.elect('leader', { ttlMs: 4_000 }),
  )
  const seen: (Leader | undefined)[] = []
  const stop = new AbortController()
  const observing = (async () => {
    for await (const leader of ada!.observe({ signal: stop.signal })) seen.push(leader)
  })().catch((thrown) => thrown)
  await until('the observer sees no leader', () => seen.length === 1)
  await ada!.campaign('ada')
  await expect(ada!.campaign('ada')).rejects.toMatchObject(badRequest)
  const bobLeads = bob!.campaign('bob')
  await sleep(100)
  const eveLeads = eve!.campaign('eve').catch((thrown) => thrown)
  await sleep(100)
  const zoeLeads = zoe!.campaign('zoe')
  await sleep(100)
  expect(await metric(cluster, 'base_kv_lock_waiters')).toBe(3)
  await eve!.resign()
  expect(await eveLeads).toMatchObject({ code: 'Cancelled' })
  await ada!.resign()
  await bobLeads
  crashing.close()
  ;(await cluster.leaderOf('leader')).node.crash()
  const { token } = await zoeLeads
  expect(await ada!.leader()).toEqual({ value: new TextEncoder().encode('zoe'), token })
  await until('the observer sees the last leader', () => seen.at(-1)?.token === token)
  expect(seen.map((leader) => text(leader?.value))).toEqual([undefined, 'ada', undefined, 'bob', undefined, 'zoe'])
  stop.abort()
  expect(await observing).toMatchObject({ code: 'Cancelled' })
})

test('a wait for a lock ends at waitMs and at close, and tryLock excludes queued waiters', async () => {
  const cluster = await start()
  const { client } = cluster
  const held = await client.tryLock('lock')
  await expect(client.lock('lock', { waitMs: 500 })).rejects.toMatchObject({ code: 'TryLater' })
  const closing = cluster.openClient({})
  const closed = closing.lock('lock').catch((thrown) => thrown)
  await sleep(100)
  const waiting = client.lock('lock')
  await sleep(100)
  closing.close()
  expect(await closed).toMatchObject({ code: 'Unreachable' })
  await held!.release()
  expect((await waiting).token).toBeGreaterThan(held!.token)
  expect(await client.tryLock('lock')).toBeUndefined()
})

test('without a quorum, a claim ends at its signal or waitMs, and leaves no key', async () => {
  const cluster = await start()
  const { client, nodes } = cluster
  await lead(cluster, 'lock', nodes[0]!)
  for (const node of nodes.slice(1)) node.crash()
  const stop = new AbortController()
  const { signal } = stop
  const codes: string[] = []
  const claims = [client.lock('lock', { signal }), client.tryLock('lock2', { signal }), client.lease({ signal })]
  for (const claim of [...claims, client.lock('other', { waitMs: 1_000 })]) claim.catch(({ code }) => codes.push(code))
  await sleep(500)
  stop.abort()
  await sleep(1_000)
  expect(codes).toEqual(['Cancelled', 'Cancelled', 'Cancelled', 'TryLater'])
  const patient = client.lock('patient', { waitMs: 60_000, timeoutMs: 1_000 })
  await sleep(5_000)
  await Promise.all(nodes.slice(1).map((node) => node.start()))
  await patient
  await sleep(15_000)
  expect(await client.count({ end: 'm' })).toBe(0)
})

for (const stopped of [2, 3]) {
  test(`with ${stopped} of 3 nodes down, a former leader waits to lead again, and a new client fails`, async () => {
    const cluster = await start()
    const timeouts = { timeoutMs: 5_000, unreachablePatienceMs: 1_000 }
    const client = cluster.openClient(timeouts)
    const election = client.elect('leader')
    const first = await election.campaign()
    for (const node of cluster.nodes.slice(0, stopped)) node.crash()
    await until('the leadership is lost', () => first.signal.aborted)
    const waits = Promise.all([election.campaign(), client.lock('lock')])
    await expect(client.lock('limited', { waitMs: 3_000 })).rejects.toMatchObject({ code: 'TryLater' })
    await expect(cluster.openClient(timeouts).elect('leader').campaign()).rejects.toMatchObject({ name: 'KvError' })
    await sleep(10_000)
    await Promise.all(cluster.nodes.slice(0, stopped).map((node) => node.start()))
    const [second] = await waits
    expect(second.token).toBeGreaterThan(first.token)
  })
}

test('only an aborted write that was sent says that it may have been applied', async () => {
  const { client } = await start()
  const stop = new AbortController()
  const { signal } = stop
  const watch = client.watch({ key: 'k' }, { signal })
  await watch.ready
  const sent = client.put('sent', 'v', { signal })
  await sleep(0)
  const calls = [
    watch[Symbol.asyncIterator]().next(),
    client.count({}, { signal }),
    client.get('k', { signal }),
    client.put('unsent', 'v', { signal }),
    sent,
  ]
  stop.abort()
  const errors = await Promise.all(calls.map((call) => call.catch((error) => error)))
  expect(errors.map(({ code }) => code)).toEqual(calls.map(() => 'Cancelled'))
  expect(errors.map(({ hint }) => hint.includes('may have been applied'))).toEqual([false, false, false, false, true])
})

test('metrics show stuck intents, aborted attempts and overdue keys', async () => {
  const cluster = await start()
  const { client, nodes } = cluster
  const [n1, n3] = [nodes[0]!, nodes[2]!]
  await client.changeReplicas({ rangeId: (await cluster.leaderOf('a')).range.id, voters: [n3.id], timeoutMs: 30_000 })
  await lead(cluster, 'x', n1)
  await sleep(2_000)
  await client.put('x', 'v', { ttlMs: 3_000 })
  const txn = (keys: string[]) => client.batch(keys.map((key) => ({ delete: { key } }))).catch(() => {})
  // The decision is lost while `x` is locked.
  const execute = n3.gateway.execute.bind(n3.gateway)
  n3.gateway.execute = (request, reply) => (request.kind === KvCommand.decide ? undefined : execute(request, reply))
  void txn(['a', 'x'])
  await sleep(500)
  n3.crash()
  await txn(['y', 'b'])
  await sleep(5_000)
  expect(await metric(cluster, 'base_kv_txn_intents')).toBe(1)
  expect(await metric(cluster, 'base_kv_txn_aborted_total{reason="unavailable"}')).toBeGreaterThan(0)
  expect(await metric(cluster, 'base_kv_expiry_lag_seconds')).toBeGreaterThan(3)
  await n3.start()
  await sleep(15_000)
  expect([await metric(cluster, 'base_kv_txn_intents'), await metric(cluster, 'base_kv_expiry_lag_seconds')]).toEqual([
    0, 0,
  ])
})
