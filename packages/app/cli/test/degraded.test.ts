import { randomBytes } from 'node:crypto'
import { describe, expect } from '@jest/globals'
import { type ClusterNode, lead, type NodeCluster, noBalancers, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { ok, run } from './simulated-cli.ts'

type Three = [ClusterNode, ClusterNode, ClusterNode]

/** n1 leads, and the range has been idle for a while. */
async function startIdle(): Promise<[NodeCluster, ...Three]> {
  const c = await startNodes(3, { settings: noBalancers })
  const [n1, n2, n3] = c.nodes as Three
  await c.client.put('key', 'value')
  await lead(c, '', n1)
  await sleep(5_000)
  return [c, n1, n2, n3]
}

async function write(c: NodeCluster, megabytes: number): Promise<void> {
  const value = randomBytes(500_000)
  for (let i = 0; i < 2 * megabytes; i++) await c.client.put(`big/${i}`, value)
}

async function canStop(c: NodeCluster): Promise<string[]> {
  const approved = []
  for (const { name } of c.nodes) if ((await run(c, `node can-stop ${name}`)).code === 0) approved.push(name)
  return approved
}

const isReady = async (node: ClusterNode) => (await node.admin.request('/readyz?strict')).status === 200

interface Symptom {
  /** @returns the repair */
  inject(c: NodeCluster, n3: ClusterNode): Promise<() => void> | (() => void)
  readonly status: RegExp
}

const holding = (node: ClusterNode, which: 'log' | 'data') => {
  const hold = node.disk.hold(which)
  return () => hold[Symbol.dispose]()
}

const symptoms: Record<string, Symptom> = {
  'a hung disk in an idle cluster': {
    inject: (_, n3) => holding(n3, 'log'),
    status: /node n3 has a stalled disk/,
  },
  'a slow disk': {
    inject: (_, n3) => (n3.disk.slow(800), () => n3.disk.repair()),
    status: /node n3 has a slow disk: a sync takes 800 ms/,
  },
  'a blocked apply': {
    async inject(c, n3) {
      const release = holding(n3, 'data')
      await write(c, 20)
      await sleep(2_500)
      return release
    },
    status: /node n3 (has a stalled disk|lags: it has not applied)/,
  },
  'a link that drops large messages': {
    inject: (c, n3) => (c.degradeLinks(n3, { messageBytesMax: 1_400 }), () => c.heal()),
    status: /node n3 has a slow link to n1/,
  },
  'a link that is too slow for an election': {
    inject: (c, n3) => (c.degradeLinks(n3, { delayMs: 600 }), () => c.heal()),
    status: /node n3 has a slow link to n2/,
  },
  'a backlog of few entries': {
    async inject(c, n3) {
      await n3.stop()
      await write(c, 20)
      c.degradeLinks(n3, { bytesPerSecond: 200_000 })
      await n3.start()
      return () => c.heal()
    },
    status: /node n3 lags: it (has not acknowledged entries|lacks over 16 MiB)/,
  },
}

describe('a follower that answers but cannot commit', () => {
  test.each(Object.keys(symptoms))('with %s does not count until it is repaired', async (name) => {
    const { inject, status } = symptoms[name]!
    const [c, n1, , n3] = await startIdle()
    const repair = await inject(c, n3)
    expect(await canStop(c)).toEqual(['n3'])
    expect((await run(c, 'node can-stop n2 -o table')).stdout).toMatch(/would lose its quorum[^]*hint: .*\bn3\b/)
    const text = await ok(c, 'status -o table')
    expect(text).toMatch(/^degraded: .*no further node may fail/)
    expect(text).toMatch(status)
    expect(await isReady(n3)).toBe(false)
    await until('the metric', async () =>
      /^base_kv_member_degraded\{member="n3"\} 1$/m.test((await n1.admin.request('/metrics')).text),
    )

    repair()
    await until('n3 is ready', () => isReady(n3))
    await ok(c, 'node can-stop n2 --wait')
    await until('a healthy status', async () => (await ok(c, 'status -o table')).startsWith('healthy'))
  })

  test('is noticed in an idle cluster without any command', async () => {
    const [, n1, , n3] = await startIdle()
    using _ = n3.disk.hold()
    const health = async () => (await n1.admin.request('/cluster/health')).text
    await until('the problem', async () => (await health()).includes('node n3 has a stalled disk'), 40_000)
  })

  test('is not needed by a drain, a decommission or a change of replicas', async () => {
    const [c, , n2, n3] = await startIdle()
    using _ = n3.disk.hold()
    await ok(c, 'node drain n1')
    expect((await c.leader()).name).toBe(n2.name)
    expect((await run(c, 'node drain n2')).stderr).toMatch(/has no other active voter/)
    await ok(c, 'node undrain n1')
    expect((await run(c, 'node decommission n1')).stderr).toMatch(/would have no quorum: 1 of 2 voters/)
    expect((await run(c, 'range replicas --key key --voters n2,n3')).stderr).toMatch(/node n3 has a stalled disk/)
    await c.client.put('key', 'again')
  })
})

test('a leader may not stop if the link between its followers drops large messages', async () => {
  const [c, , n2, n3] = await startIdle()
  c.degradeLinks(n3, { messageBytesMax: 1_400 }, [n2])
  expect(await canStop(c)).toEqual(['n2', 'n3'])
})

test.each(['the balancer', 'a drain'])('%s takes leadership off a node whose links drop large messages', async (by) => {
  const c = await startNodes(3, by === 'a drain' ? { settings: noBalancers } : {})
  await sleep(20_000)
  const leader = await c.leader()
  c.degradeLinks(leader, { messageBytesMax: 8_000 })
  if (by === 'a drain') await ok(c, `node drain ${leader.name}`)
  await until('another leader', async () => (await c.leader()) !== leader)
})

test('a node that receives no large messages learns it from its peers, and only it is unready', async () => {
  const c = await startNodes(3)
  await sleep(20_000)
  const sick = await c.leader()
  for (const { machine } of c.others(sick))
    c.stage.world.network.degrade(machine.number, sick.machine.number, { messageBytesMax: 8_000 })
  await until('another leader', async () => (await c.leader()) !== sick)
  await sleep(10_000)
  for (const node of c.nodes) expect(await isReady(node)).toBe(node !== sick)
})

test('a refusal names the gravest problem of another node', async () => {
  const [c, n1, n2, n3] = await startIdle()
  for (const node of [n1, n2]) node.disk.slow(600)
  using _ = n3.disk.hold()
  expect((await run(c, 'node can-stop n2 -o table')).stdout).toMatch(/hint: node n3 has a stalled disk/)
})

test('a range whose quorum needs a hung disk is unavailable, and is not offered for recovery', async () => {
  const [c, , n2, n3] = await startIdle()
  using _two = n2.disk.hold()
  using _three = n3.disk.hold()
  expect(await canStop(c)).toEqual([])
  const { code, stdout } = await run(c, 'status -o table')
  expect([code, stdout]).toEqual([69, expect.stringMatching(/cannot commit writes; stalled: n2, n3/)])
  expect((await run(c, 'cluster recover --dry-run -o table')).stdout).toMatch(/No reachable range has lost its quorum/)
  expect(await c.client.getText('key')).toBe('value')
})

test.each([600, 2_000])('if every sync takes %i ms, status says so, and a rolling restart works', async (ms) => {
  const [c] = await startIdle()
  for (const node of c.nodes) node.disk.slow(ms)
  await sleep(15_000)
  const text = await ok(c, 'status -o table')
  for (const { name } of c.nodes) expect(text).toContain(`node ${name} has a slow disk`)
  for (const node of c.nodes) {
    await ok(c, `node drain ${node.name}`)
    await ok(c, `node can-stop ${node.name} --wait`)
    await node.stop()
    await c.client.put('key', node.name)
    await node.start()
    await until('it is ready', () => isReady(node))
    await ok(c, `node undrain ${node.name}`)
  }
})
