/** `base-kv cluster recover` against a scripted cluster: every state has a way out, and the hints lead to it. */
import { randomUUID } from 'node:crypto'
import { describe, expect } from '@jest/globals'
import { logIndex, rangeId, replicaId, storeId, term } from '@base-kv/base'
import { LATEST_LEVEL } from '@base-kv/landscape'
import { v1 } from '@base-kv/protocol'
import {
  type ClusterNode,
  noBalancers,
  NodeCluster,
  type Settings,
  sleep,
  startNodes,
  test,
  text,
} from '@base-kv/sim/nodes'
import { emptySnapshot } from '@base-kv/storage'
import { until } from '@base-kv/test-kit'
import * as cli from './simulated-cli.ts'

const run = (c: NodeCluster, line: string) => cli.run(c, `${line} -o table`)
const ok = (c: NodeCluster, line: string) => cli.ok(c, `${line} -o table`)

type Three = [ClusterNode, ClusterNode, ClusterNode]

const RECREATE = 'cluster recover --lost n3 --recreate kv.store --accept-data-loss'
const KEYS = ['a', 'h', 'x']

const values = async (c: NodeCluster) => (await Promise.all(KEYS.map((key) => c.client.get(key)))).map(text)
const status = async (c: NodeCluster) => (await run(c, 'status')).stdout
const healthy = (c: NodeCluster) => until('healthy', async () => (await status(c)).startsWith('healthy'))

async function fill(c: NodeCluster) {
  for (const key of ['g', 'm']) await c.client.split({ key })
  for (const key of KEYS) await c.client.put(key, 'old')
  await sleep(1_500)
}

/** Three ranges, of which those with the given keys have their only replica on n3, which then crashes. */
async function loseRanges(...keys: string[]) {
  const c = await startNodes(3, { settings: noBalancers })
  await fill(c)
  for (const key of keys) {
    await c.client.changeReplicas({ rangeId: (await c.leaderOf(key)).range.id, voters: ['n3'] })
  }
  const [n1, n2, n3] = c.nodes as Three
  await until('the other replicas are gone', () => keys.every((key) => !n1.rangeAt(key) && !n2.rangeAt(key)))
  n3.crash()
  c.giveUp(...keys)
  await sleep(3_000)
  return c
}

async function corrupt(...nodes: ClusterNode[]) {
  for (const node of nodes) await node.stop()
  for (const node of nodes) node.disk.corruptLog()
  for (const node of nodes) await node.start()
  await sleep(5_000)
}

/** kv.store on all of four nodes, and retain.store on n4 only. */
async function startWithRetainOnN4(more: Settings = {}) {
  const c = new NodeCluster(3, { settings: more })
  const n4 = c.add()
  await Promise.all(c.others(n4).map((node) => node.start()))
  await c.client.put('a', 'old')
  n4.settings = { stores: ['kv.store', 'retain.store'], 'bootstrap.expect': 1 }
  await n4.start()
  await until('retain.store serves', () => n4.daemon.stores.get('retain.store')?.epoch?.confirmed)
  await sleep(5_000)
  return { c, n4 }
}

const backedUp = async (c: NodeCluster) =>
  v1.BackupPlanReply.decode(await c.channel(c.named('n1')).unary('/basekv.v1.Backup/Plan', new Uint8Array(0), {}))
    .services

describe('corrupt replicas', () => {
  test.each(['', ' --lost n2,n3'])('a corrupt majority is recovered by "cluster recover%s"', async (lost) => {
    const c = await startNodes(3)
    await c.client.put('a', 'old')
    await sleep(1_500)
    await corrupt(...c.nodes.slice(1))
    expect(await status(c)).toContain('`base-kv cluster recover --dry-run`')
    expect(await ok(c, 'cluster recover --dry-run')).toMatch(/n1 +\d+ +planned/)
    expect(await ok(c, `cluster recover${lost} --accept-data-loss`)).not.toContain('Never start')
    expect(text(await c.client.get('a'))).toBe('old')
    await until('fully replicated', async () => (await status(c)).includes('any one node may fail'))
  })

  test('keys that are corrupt on every node are re-created, and the corrupt replicas deleted', async () => {
    const c = await startNodes(3)
    await c.client.put('a', 'old')
    await sleep(1_500)
    await corrupt(...c.nodes)
    c.giveUp('a')
    expect(await ok(c, 'cluster recover --dry-run')).toContain('add --recreate kv.store')
    await ok(c, 'cluster recover --recreate kv.store --accept-data-loss')
    expect(await c.client.get('a')).toBeUndefined()
    await healthy(c)
    expect(c.nodes.flatMap((node) => node.store.describe().ranges.filter(({ damage }) => damage))).toEqual([])
  })
})

describe('lost keys', () => {
  test.each([['a'], ['h'], ['x'], ['a,x'], ['a,h,x']])(
    'the hints lead to re-creating the ranges of %s',
    async (lost) => {
      const c = await loseRanges(...lost.split(','))
      expect(await status(c)).toContain('`base-kv cluster recover --dry-run`')
      const first = await run(c, 'cluster recover --dry-run')
      expect(first.stdout).toContain('add --recreate kv.store')
      expect((await run(c, 'cluster recover --recreate kv.store --dry-run')).stderr).toContain('add them to --lost: n3')
      expect((await run(c, 'cluster recover --lost n3 --recreate kv.store')).stderr).toContain('--accept-data-loss')
      expect(await ok(c, 'cluster recover --lost n3 --recreate kv.store --dry-run')).toContain('planned')
      expect((await run(c, 'status')).code).toBe(69)

      expect(await ok(c, RECREATE)).toContain('recreated')
      expect(await values(c)).toEqual(KEYS.map((key) => (lost.includes(key) ? undefined : 'old')))
      for (const key of KEYS) await c.client.put(key, 'new')
      await sleep(5_000)
      expect(await ok(c, RECREATE)).not.toContain('recreated')
      expect(await values(c)).toEqual(['new', 'new', 'new'])
    },
  )

  test('nothing is re-created while the holder runs', async () => {
    const c = await loseRanges('h')
    await c.named('n3').start()
    await sleep(3_000)
    expect((await run(c, RECREATE)).stderr).toContain('node n3 is running')
    await ok(c, 'cluster recover --recreate kv.store --accept-data-loss')
    expect(await values(c)).toEqual(['old', 'old', 'old'])
  })

  describe('whose holder returns during the command', () => {
    /** Starts n3 when the creating store is about to take the step. */
    function returnBefore(c: NodeCluster, step: 'askOthers' | 'publish', meanwhile = (): void => {}): void {
      const n3 = c.named('n3')
      const start = async (): Promise<void> => {
        if (n3.up) return
        meanwhile()
        await n3.start()
        await sleep(4_000)
      }
      for (const { store } of c.running) {
        const recreate = store.recreate.bind(store)
        store.recreate = (keys, steps) =>
          recreate(keys, {
            askOthers: (high) => (step === 'askOthers' ? start() : Promise.resolve()).then(() => steps.askOthers(high)),
            publish: (record) => start().then(() => steps.publish(record)),
          })
      }
    }

    test('are intact if it returns before the last check', async () => {
      const c = await loseRanges('h')
      returnBefore(c, 'askOthers')
      const { stdout } = await run(c, RECREATE)
      expect(stdout).not.toContain('recreated')
      await sleep(5_000)
      expect(await values(c)).toEqual(['old', 'old', 'old'])
    })

    test('are re-created if it returns after the last check', async () => {
      const c = await loseRanges('h')
      // Without gossip it does not learn of the fence by itself, and would lose the keys at its next handshake.
      c.named('n3').settings = { 'cluster.secret': 'a secret that the other nodes do not have' }
      returnBefore(c, 'publish')
      expect(await ok(c, RECREATE)).toContain('recreated')
      expect(c.named('n3').rangeAt('h')).toBeUndefined()
      expect(await values(c)).toEqual(['old', undefined, 'old'])
    })

    test('are reported as given up if the command fails after the last check', async () => {
      const c = await loseRanges('h')
      returnBefore(c, 'publish', () => c.partition(c.named('n1'), c.named('n2')))
      const { code, stdout } = await run(c, RECREATE)
      expect([code === 0, stdout]).toEqual([false, expect.stringContaining('the keys are given up')])
      c.heal()
      await sleep(15_000)
      await ok(c, 'cluster recover --recreate kv.store --accept-data-loss')
      expect(await values(c)).toEqual(['old', undefined, 'old'])
    })
  })

  test('a lost quorum that returns is fenced, after the other ranges were recovered in the same run', async () => {
    const c = await startNodes(3, { settings: noBalancers })
    const [n1, n2, n3] = c.nodes as Three
    await fill(c)
    await c.client.changeReplicas({ rangeId: (await c.leaderOf('h')).range.id, voters: ['n2', 'n3'] })
    await until('the replica of n1 is gone', () => !n1.rangeAt('h'))
    for (const node of [n2, n3]) node.crash()
    c.giveUp('h')
    await sleep(5_000)
    await ok(c, 'cluster recover --lost n2,n3 --recreate kv.store --accept-data-loss')
    expect(await values(c)).toEqual(['old', undefined, 'old'])
    await c.client.put('h', 'new')
    for (const node of [n2, n3]) await node.start()
    await until('the old replicas are fenced', () => !n2.rangeAt('h') && !n3.rangeAt('h'))
    for (const { address } of [n2, n3]) expect(text(await c.openClient({ endpoints: [address] }).get('h'))).toBe('new')
  })

  test('the fence survives a restart of all nodes, and the new range merges with its neighbours', async () => {
    const c = await loseRanges('a')
    const [n1, n2, n3] = c.nodes as Three
    await ok(c, RECREATE)
    await c.client.put('a', 'new')
    for (const node of [n1, n2]) node.crash()
    for (const node of [n1, n2, n3]) await node.start()
    await until('the old replica is deleted', () => n3.store.describe().ranges.length === 2)
    await sleep(5_000)
    await ok(c, 'node undrain n3')
    const [left, right] = await c.ranges()
    await c.client.changeReplicas({ rangeId: left!.id, voters: ['n1', 'n2', 'n3'] })
    await ok(c, `range merge --left ${left!.id} --right ${right!.id}`)
    await sleep(3_000)
    expect(await values(c)).toEqual(['new', 'old', 'old'])
    expect(c.nodes.map((node) => node.rangeAt('h')?.id)).toEqual([left!.id, left!.id, left!.id])
  })

  test.each([1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 12])(
    'a power failure %i ms into the creation is repaired by repeating',
    async (ms) => {
      const c = await loseRanges('a', 'x')
      const survivors = c.running
      const body = JSON.stringify({ lost: ['n3'], recreate: ['kv.store'], acceptDataLoss: true })
      const request = survivors[0]!.admin.request('/cluster/recover', { method: 'PUT', body }).catch(() => null)
      const isAsked = () => survivors.some((node) => node.store.recreations.length > 0)
      while (!isAsked()) await sleep(0.2)
      await sleep(ms - 1)
      for (const node of survivors) node.crash()
      await request
      await Promise.all(survivors.map((node) => node.start()))
      await sleep(8_000)
      await ok(c, RECREATE)
      expect(await values(c)).toEqual([undefined, 'old', undefined])
      await until('no empty replica is left', () =>
        survivors.every((node) => [...node.store.ranges].every(({ boundary }) => boundary !== null)),
      )
    },
  )
})

describe('a lost service', () => {
  test('is re-created in its epoch on a node with bootstrap.expect 0', async () => {
    const { c, n4 } = await startWithRetainOnN4()
    const { epoch } = n4.daemon.stores.get('retain.store')!.epoch!
    n4.crash()
    await sleep(15_000)
    const line = 'cluster recover --lost n4 --recreate retain.store --accept-data-loss'
    expect((await run(c, line)).stderr).toContain('start a node that has it in its `stores` setting')
    expect((await run(c, 'status --service retain.store')).stdout).toContain('retain.store: no reachable node holds')
    const n5 = c.add()
    n5.settings = { stores: ['kv.store', 'retain.store'], 'bootstrap.expect': 0 }
    await n5.start()
    await sleep(5_000)
    await ok(c, `${line} --endpoints ${n5.address}`)
    expect(n5.daemon.stores.get('retain.store')?.epoch).toEqual({ epoch, confirmed: true })
    await healthy(c)
  })

  test.each([
    { count: 1, service: 'inbox.store', lost: '' },
    { count: 1, service: 'kv.store', lost: '' },
    { count: 3, service: 'inbox.store', lost: ' --lost n1,n2,n3' },
    { count: 3, service: 'kv.store', lost: ' --lost n1,n2,n3' },
  ])('is re-created after all $count nodes lost their store of $service', async ({ count, service, lost }) => {
    const kept = service === 'kv.store' ? 'inbox.store' : 'kv.store'
    const c = await startNodes(count, { mayDiverge: true, settings: { stores: [kept, service] } })
    await healthy(c)
    await sleep(3_000)
    const { epoch } = c.named('n1').daemon.stores.get(service)!.epoch!
    for (const node of c.nodes) await node.stop()
    for (const node of c.nodes) {
      node.machine.otherStores.delete(service)
      Object.assign(node.machine.filesOf(service), { store: storeId(randomUUID()) })
      await node.start()
    }
    await sleep(15_000)
    const hint = '`base-kv cluster recover --dry-run`'
    expect(await c.named('n1').admin.request('/readyz')).toMatchObject({
      status: 503,
      text: expect.stringContaining(hint),
    })
    expect(await status(c)).toContain(hint)

    expect(await ok(c, 'cluster recover --dry-run')).toContain(`add --recreate ${service}`)
    const line = `cluster recover --recreate ${service} --accept-data-loss`
    if (lost) expect((await run(c, line)).stderr).toContain('add them to --lost: n1,n2,n3')
    await ok(c, line + lost)
    await healthy(c)
    for (const node of c.nodes) {
      await until('the node is ready', async () => (await node.admin.request('/readyz?strict')).status === 200)
      expect(node.daemon.stores.get(service)).toMatchObject({ epoch: { epoch }, level: LATEST_LEVEL })
    }
  })

  test('is retired, and returns if its node does', async () => {
    const { c, n4 } = await startWithRetainOnN4()
    const line = 'cluster recover --retire retain.store --accept-data-loss'
    expect((await run(c, line)).stderr).toContain('retain.store is still hosted by n4')
    const { settings } = n4
    await n4.stop()
    n4.settings = {}
    await n4.start()
    await sleep(5_000)
    expect((await run(c, 'status')).code).toBe(69)
    expect(await backedUp(c)).toContain('retain.store')
    for (let times = 0; times < 2; times++) expect(await ok(c, line)).toContain('retain.store is retired')
    await healthy(c)
    expect(await backedUp(c)).toEqual(['kv.store'])

    await n4.stop()
    n4.settings = settings
    await n4.start()
    await sleep(5_000)
    n4.crash()
    await sleep(15_000)
    expect(await status(c)).toContain('retain.store: no reachable node holds')
  })

  test('does not block work on the nodes of other services', async () => {
    const { c, n4 } = await startWithRetainOnN4()
    for (let count = 0; count < 2; count++) await c.add().start()
    n4.crash()
    await sleep(15_000)
    expect((await run(c, 'cluster recover --lost n4 --accept-data-loss')).stderr).toContain('--recreate retain.store')
    await ok(c, 'node can-stop n1 --wait')
    await ok(c, 'node drain n1')
    await ok(c, 'node decommission n2')
    await c.named('n2').stop()
    await until('n2 is forgotten', async () => {
      const { json } = await c.named('n1').admin.request<{ nodes: { name: string }[] }>('/cluster/health')
      return !json.nodes.some(({ name }) => name === 'n2')
    })
    expect((await run(c, 'node decommission n4')).stderr).toContain('`base-kv cluster recover --dry-run`')
    expect(await ok(c, 'node undrain n2')).toContain('n2 is back in service')
  })
})

test('an empty replica of a right half that only the lost nodes had is deleted', async () => {
  const c = await startNodes(3, { settings: noBalancers, mayDiverge: true })
  const [n1, n2, n3] = c.nodes as Three
  await c.client.put('x', 'old')
  await sleep(1_500)
  // What the first vote request of a half leaves on a node that has not received the split.
  const half = rangeId(BigInt(n1.store.epoch!.epoch), 7n)
  const hardState = { term: term(0), vote: null, commit: logIndex(0) }
  await n1.run(() =>
    n1.storage.createReplica(half, { replica: replicaId(1), hardState, snapshot: emptySnapshot, data: null }),
  )
  for (const node of [n1, n2, n3]) node.crash()
  await n1.start()
  await sleep(5_000)
  expect(n1.store.range(half)).toBeDefined()
  await ok(c, 'cluster recover --lost n2,n3 --accept-data-loss')
  expect(n1.store.range(half)).toBeUndefined()
  expect(text(await c.client.get('x'))).toBe('old')
})

test('status says that nodes without replicas are down', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  const n4 = await c.add().start()
  await sleep(3_000)
  n4.crash()
  await sleep(10_000)
  expect(await status(c)).toContain('1 more node is down, without replicas')
})

test('range replicas refuses a node that is low on disk', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  const n4 = await c.add().start()
  n4.disk.fill('low')
  await sleep(5_000)
  const { stderr } = await run(c, 'range replicas --key a --voters n1,n2,n4')
  expect(stderr).toContain('node n4 is low on disk space')
})

test('nodes that run without their former stores are not called unreachable, nor told to empty their directories', async () => {
  const c = await startNodes(3, { settings: { stores: ['kv.store', 'inbox.store'] } })
  await c.client.put('key', 'value')
  await sleep(3_000)
  const [, ...replaced] = c.nodes
  for (const node of replaced) await node.stop()
  for (const { machine } of replaced) {
    const files = machine.filesOf('inbox.store')
    for (const database of [files.log, files.data]) database.wipe()
    files.store = files.store.replace(/^./, 'f') as typeof files.store
  }
  for (const node of replaced) await node.start()
  await sleep(10_000)
  expect(await status(c)).toMatch(/run with new, empty stores; .*cluster recover --dry-run --lost n2,n3/)
  expect((await run(c, 'cluster recover --dry-run')).stderr).toContain('running without their former stores')
  const said = await ok(c, 'cluster recover --lost n2,n3 --accept-data-loss')
  expect(said).toContain('Keep n2, n3 running as they are')
  expect(said).not.toContain('empty data directories')
  await healthy(c)
  expect(text(await c.client.get('key'))).toBe('value')
})
