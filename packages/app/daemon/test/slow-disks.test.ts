import { describe, expect } from '@jest/globals'
import { lead, mergeAt, NodeCluster, noBalancers, sleep, splitAt, startNodes, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'

const elections = (c: NodeCluster) => c.nodes.reduce((sum, { store }) => sum + store.counters.electionsWon, 0)

async function startSlow(syncMs: number, { nodes = 3, settings = {} } = {}): Promise<NodeCluster> {
  const c = await startNodes(nodes, { settings })
  await c.client.put('key', 'value')
  for (const node of c.nodes) node.disk.slow(syncMs)
  return c
}

describe.each([600, 2_000])('when every sync takes %i ms', (syncMs) => {
  test('the leader stays, and requests succeed within the default timeout', async () => {
    const c = await startSlow(syncMs)
    const client = c.openClient({ timeoutMs: 5_000 })
    const before = elections(c)
    for (let i = 0; i < 20; i++) {
      await client.put('key', `${i}`)
      expect(await client.getText('key')).toBe(`${i}`)
    }
    expect(elections(c)).toBe(before)
  })

  test('writes succeed after pauses, in which the disks are probed', async () => {
    const c = await startSlow(syncMs)
    const client = c.openClient({ timeoutMs: 5_000 })
    for (let i = 0; i < 20; i++) {
      await client.put('key', `${i}`)
      await sleep(1_700 * i)
    }
    expect(await client.getText('key')).toBe('19')
  })

  test('concurrent writers to several ranges are served', async () => {
    const c = await startNodes(3, { settings: noBalancers })
    for (const key of 'ceg') await splitAt(c, key)
    for (const [at, node] of c.nodes.entries()) await lead(c, 'ceg'[at]!, node)
    for (const node of c.nodes) node.disk.slow(syncMs)
    const client = c.openClient({ timeoutMs: 5 * syncMs })
    const before = elections(c)
    const write = async (key: string, at: number) => {
      await sleep(130 * at)
      for (let i = 0; i < 10; i++) await client.put(key, `${i}`)
    }
    await Promise.all('abcdefgh'.split('').map(write))
    expect(elections(c)).toBe(before)
  })

  test('a crashed leader is replaced', async () => {
    const c = await startSlow(syncMs)
    await c.client.put('key', 'slow')
    const leader = await c.leader()
    leader.crash()
    await c.client.put('key', 'after', { timeoutMs: 2_000 + 8 * syncMs })
  })

  test('a cluster bootstraps, and restarts', async () => {
    const c = new NodeCluster(3)
    for (const node of c.nodes) node.disk.slow(syncMs)
    await Promise.all(c.nodes.map((node) => node.start()))
    await c.client.put('key', 'value', { timeoutMs: 120_000 })
    for (const node of c.nodes) node.crash()
    await Promise.all(c.nodes.map((node) => node.start()))
    expect(await c.client.getText('key', { timeoutMs: 60_000 })).toBe('value')
  })

  test('ranges split, merge and change leaders, and batches across them commit', async () => {
    const c = await startSlow(syncMs, { settings: noBalancers })
    const client = c.openClient({ timeoutMs: 60_000 })
    await splitAt(c, 'm')
    await lead(c, 'z', c.follower((await c.leaderOf('z')).node))
    const put = (key: string) => ({ put: { key, value: 'both' } })
    await client.batch([put('a'), put('z')])
    await mergeAt(c, 'm')
    expect([await client.getText('a'), await client.getText('z')]).toEqual(['both', 'both'])
  })

  test('contended transactions across ranges make progress', async () => {
    const c = await startNodes(3, { settings: noBalancers })
    await splitAt(c, 'm')
    await lead(c, 'z', c.follower(await c.leader()))
    for (const node of c.nodes) node.disk.slow(syncMs)
    const client = c.openClient({ timeoutMs: 100 * syncMs })
    const increment = () =>
      client.transact(async (tx) => {
        for (const key of 'az') tx.put(key, `${Number(Buffer.from((await tx.get(key)) ?? '0')) + 1}`)
      })
    await Promise.all(Array.from({ length: 4 }, async () => (await increment(), increment())))
    expect([await client.getText('a'), await client.getText('z')]).toEqual(['8', '8'])
  })

  test('a transaction across ranges succeeds over HTTP', async () => {
    const c = await startNodes(3, { settings: noBalancers })
    await splitAt(c, 'm')
    await c.client.put('z', 'elected')
    for (const node of c.nodes) node.disk.slow(syncMs)
    // The timeout of an HTTP request depends on the syncs that its node has measured.
    for (const key of 'azaz') await c.client.put(key, 'slow')
    const body = JSON.stringify({ writes: ['a', 'z'].map((key) => ({ put: { key, value: 'both' } })) })
    const headers = { 'content-type': 'application/json' }
    expect(await (await c.leader()).admin.request('/txn', { method: 'POST', headers, body })).toMatchObject({
      status: 200,
    })
    // The node's retries have joined the first attempt.
    await sleep(20 * syncMs)
    const { text } = await (await c.leader()).admin.request('/metrics')
    expect(text.match(/^base_kv_txn_(committed|aborted)_total.* [1-9].*/gm)).toEqual(['base_kv_txn_committed_total 1'])
  })

  test('a dead node is replaced', async () => {
    const c = await startSlow(syncMs, { nodes: 4 })
    const voters = async () => (await c.leaderOf('')).range.describe().config.voters
    await until('three voters', async () => (await voters()).length === 3)
    const dead = c.follower(await c.leader())
    dead.crash()
    await until(
      'a new voter',
      async () => (await voters()).length === 3 && !(await voters()).includes(dead.id),
      200_000,
    )
  })

  test('a lock is kept', async () => {
    const c = await startSlow(syncMs)
    const lock = await c.openClient({ timeoutMs: 30_000 }).lock('lock', { ttlMs: 15_000 })
    await sleep(60_000)
    expect(lock.signal.aborted).toBe(false)
  })
})

test('a cluster whose syncs take 2.5 s is not reported as unavailable while its writes succeed', async () => {
  const c = await startSlow(2_500)
  const client = c.openClient({ timeoutMs: 30_000 })
  const statuses = new Set()
  const puts = []
  for (let i = 0; i < 60; i++, await sleep(700)) {
    if (i % 2 === 0) puts.push(client.put('key', `${i}`))
    statuses.add((await c.nodes[0]!.admin.request('/cluster/health')).json.status)
  }
  await Promise.all(puts)
  expect(statuses).not.toContain('unavailable')
})

test('two fast voters of five elect a leader with the votes of slow ones', async () => {
  const c = await startNodes(5, { settings: noBalancers })
  const { range } = await c.leaderOf('')
  await c.client.changeReplicas({ rangeId: range.id, voters: c.nodes.map(({ name }) => name) })
  const leader = await c.leader()
  for (const node of c.others(leader).slice(2)) node.disk.slow(2_000)
  leader.crash()
  await c.client.put('key', 'value')
})

test.each(['log', 'data'] as const)('a leader whose %s database hangs gives way to healthy voters', async (which) => {
  const c = await startNodes(3, { settings: noBalancers })
  const leader = await c.leader()
  using _ = leader.disk.hold(which)
  for (let i = 0; i < 40; i++) await c.client.put(`key${i}`, Buffer.alloc(500_000))
  expect(await c.leader()).not.toBe(leader)
  expect(leader.lines.find(({ message }) => message === 'follows')).toMatchObject({
    level: 'warn',
    fields: { reason: 'slowDisk' },
  })
})

test('if every link drops large messages, the probes do not stop small writes', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  await c.client.put('key', 'value')
  for (const node of c.nodes) c.degradeLinks(node, { messageBytesMax: 8_000 })
  const before = elections(c)
  for (let i = 0; i < 30; i++) {
    await c.client.put('key', `${i}`, { timeoutMs: 500 })
    await sleep(1_000)
  }
  expect(elections(c)).toBe(before)
})

test('leadership stays where it is while every disk is low', async () => {
  const c = await startNodes(3)
  await c.client.put('key', 'value')
  for (const node of c.nodes) node.disk.fill('low')
  await sleep(15_000)
  const before = elections(c)
  for (let i = 0; i < 15; i++) {
    await c.client.delete('key')
    await sleep(10_000)
  }
  expect(elections(c)).toBe(before)
})

test('a shortage of space that a restart has ended no longer blocks writes', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  const followers = c.others(await c.leader())
  for (const node of followers) node.disk.fill('low')
  await sleep(12_000)
  await expect(c.client.put('key', 'value')).rejects.toMatchObject({ code: 'NoSpace' })
  for (const node of followers) {
    await node.stop()
    node.disk.repair()
    await node.start()
    await sleep(1_500)
  }
  await c.client.put('key', 'value')
})

describe('a leader that commits nothing', () => {
  test.each(['log', 'data'] as const)(
    'gives way if its %s database hangs and it reaches only one follower',
    async (which) => {
      const c = await startNodes(3, { settings: noBalancers })
      const leader = await c.leader()
      c.partition(leader, c.others(leader)[0]!)
      using _ = leader.disk.hold(which)
      // Applying stops only once the write buffer is full.
      const [count, timeoutMs] = which === 'log' ? [1, 5_500] : [80, 10_000]
      for (let i = 0; i < count; i++) await c.client.put(`key${i}`, Buffer.alloc(1_000_000), { timeoutMs })
      expect(leader.range.isLeader).toBe(false)
    },
  )

  test.each([0, 3_000])(
    'gives way if the hung write is of another range, after %i ms without requests',
    async (idleMs) => {
      const c = await startNodes(3, { settings: noBalancers })
      await splitAt(c, 'm')
      const leader = c.nodes[0]!
      for (const key of 'am') await lead(c, key, leader)
      for (const key of 'am') await c.client.put(key, 'old')
      c.partition(leader, c.nodes[1]!)
      await sleep(idleMs)
      using _ = leader.disk.hold('log')
      for (const key of 'am') await c.client.put(key, 'new', { timeoutMs: 4_000 })
    },
  )

  test('gives way if its links pass heartbeats but no entries', async () => {
    const c = await startNodes(3, { settings: noBalancers })
    const leader = await c.leader()
    for (const { store } of c.others(leader)) {
      const receive = store.handleFrame.bind(store)
      store.handleFrame = (messages) =>
        receive(messages.filter((one) => !one.entries?.length || one.from.store !== leader.id))
    }
    await c.client.put('key', 'value', { timeoutMs: 10_000 })
    expect(leader.range.isLeader).toBe(false)
  })

  test.each([
    ['both followers have hung disks', [1, 2], []],
    ['it and one follower have hung disks', [0, 1], []],
    ['one follower has a hung disk and the other is down', [1], [2]],
  ])('keeps its term and serves reads if %s', async (_, hung, down) => {
    const c = await startNodes(3, { settings: noBalancers })
    await c.client.put('key', 'value')
    const leader = await c.leader()
    const nodes = [leader, ...c.others(leader)]
    const { term } = leader.range.describe()
    for (const at of hung) nodes[at]!.disk.hold('log')
    for (const at of down) nodes[at]!.crash()
    await expect(c.client.put('other', 'value', { timeoutMs: 2_000 })).rejects.toThrow()
    for (let i = 0; i < 60; i++, await sleep(1_000))
      expect(await c.client.getText('key', { timeoutMs: 3_000 })).toBe('value')
    expect(leader.range.describe()).toMatchObject({ role: 'Leader', term })
  })
})
