import { cpSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { KvError } from '@base-kv/base/internal'
import { openBrokerState } from '@base-kv/broker-state/internal'
import { loadNodeConfig, restoreNode } from '@base-kv/daemon/internal'
import { until } from '@base-kv/test-kit/internal'
import { allStores, TestCluster } from '../harness/cluster.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

const ACCOUNTS = ['a', 'c', 'e', 'g', 'i', 'k']
const FAILOVER_CODES = /TryLater|Unreachable|OutcomeUnknown|DeadlineExceeded|BadVersion/
const folder = temporaryFolder()
const backup = join(folder.path, 'backup')
const number = (bytes?: Uint8Array | null) => Number(Buffer.from(bytes!).toString())
/** What the original cluster had acknowledged. */
const original = { counterBefore: 0, fixedRevision: 0, lastRevision: 0 }

async function transfer({ kv: client }: TestCluster, keys: string[]): Promise<void> {
  const entries = await Promise.all(keys.map(async (key) => (await client.getEntry(key))!))
  await client.txn({
    checks: entries.map(({ key, revision }) => ({ key, revision })),
    writes: entries.map(({ key, value }, i) => ({ put: { key, value: String(number(value) + (i === 0 ? -1 : 1)) } })),
  })
}

beforeAll(async () => {
  await using nodes = await TestCluster.start({ env: allStores, failover: true })
  const client = nodes.kv
  await client.batch(ACCOUNTS.map((key) => ({ put: { key, value: '100' } })))
  await client.put('fixed', 'x', { ttlMs: 3_600_000 })
  original.fixedRevision = (await client.getEntry('fixed'))!.revision
  for (const key of ['d', 'h']) await client.split({ key })
  await nodes.ok(['balancer', 'rules', 'set', 'replica-count', 'votersPerRange=7'], { inProcess: true })

  const broker = openBrokerState({ endpoints: nodes.endpoints, timeoutMs: 60_000 })
  let [isRunning, counter, splits] = [true, 0, 0]
  const repeat = async (step: () => Promise<unknown>) => {
    while (isRunning) await step().catch((thrown) => expect(thrown.code).toMatch(FAILOVER_CODES))
  }
  const load = Promise.all([
    ...[
      ['a', 'k'],
      ['c', 'e'],
      ['i', 'g'],
    ].map((keys) => repeat(() => transfer(nodes, keys))),
    // The retained counter is never ahead of the KV counter, and at most one behind.
    repeat(async () => {
      const next = Buffer.from(String(counter + 1))
      await client.put('counter', next)
      await broker.retained.retain({ tenant: 't', messages: [{ topic: 'counter', packet: next }] })
      counter++
    }),
    repeat(async () => {
      await new Promise((resolve) => setTimeout(resolve, 500 * ++splits))
      // A split that races with the failover or a balancer may be refused.
      await client.split({ key: `j${splits}` }).catch(() => {})
    }),
  ])
  try {
    await Promise.race([
      load,
      until('the load is running', async () => counter > 5 && number(await client.get('a')) < 100),
    ])
    original.counterBefore = counter
    await nodes.stop((await nodes.ranges())[0]?.leader?.node ?? 'n1', 'SIGKILL')
    await nodes.ok(['backup', 'create', backup, '--timeout', '60s'])
  } finally {
    isRunning = false
    await load
    broker.close()
  }
  original.lastRevision = (await client.txn({ writes: [{ put: { key: 'after', value: 'x' } }] })).revision
}, 180_000)

afterAll(() => folder.remove())

test('a corrupt backup and a non-empty target are refused with nothing changed', async () => {
  await using nodes = await TestCluster.reserve({ nodes: 1 })
  const data = nodes.dataDir('n1')
  const restore = (from: string) => nodes.run(['restore', from, '--config', nodes.writeConfig('n1')])
  const broken = join(folder.path, 'broken')
  cpSync(backup, broken, { recursive: true })
  truncateSync(join(broken, '000004.range'), 20)
  expect(await restore(broken)).toMatchObject({ code: 74, stderr: expect.stringContaining('000004.range') })
  // This node hosts only kv.store.
  expect(await restore(backup)).toMatchObject({ code: 78, stderr: expect.stringContaining('retain.store') })
  expect(existsSync(data)).toBe(false)
  mkdirSync(join(data, 'stores'), { recursive: true })
  expect(await restore(backup)).toMatchObject({ code: 2, stderr: expect.stringContaining('is not empty') })
  expect(readdirSync(data, { recursive: true })).toEqual(['stores'])
})

test.each(['verify', 'load'])(
  'a node refuses to start until a restore that ended during %s is repeated',
  async (phase) => {
    await using nodes = await TestCluster.reserve({ nodes: 1, env: allStores })
    const [data, killed] = [nodes.dataDir('n1'), join(nodes.folder, 'killed')]
    const config = loadNodeConfig({ file: nodes.writeConfig('n1'), env: allStores })
    const quiet = { verify: (): void => {}, load: (): void => {} }
    const expectRefusal = async (): Promise<void> => {
      const { code, stdout, stderr } = await nodes.startNode('n1').ended
      expect([code, stdout + stderr]).toEqual([78, expect.stringContaining('`base-kv backup restore`')])
    }
    // The copy is what SIGKILL would leave, and the error is what SIGTERM causes.
    const interrupt = (): never => {
      if (!existsSync(killed)) cpSync(data, killed, { recursive: true })
      throw new KvError('Cancelled', 'interrupted')
    }
    await expect(restoreNode(backup, config, { ...quiet, [phase]: interrupt })).rejects.toMatchObject({
      code: 'Cancelled',
      hint: expect.stringContaining('`base-kv backup restore`'),
    })
    await expectRefusal()

    rmSync(data, { recursive: true })
    renameSync(killed, data)
    await expectRefusal()
    await expect(restoreNode(join(folder.path, 'absent'), config, quiet)).rejects.toMatchObject({ code: 'NotFound' })
    await expectRefusal()
    await restoreNode(backup, config, quiet)
    nodes.startNode('n1')
    expect(await nodes.kv.get('fixed')).toBeDefined()
  },
)

test('a restored node that loses a store leaves it to the operator to re-create its keys', async () => {
  await using nodes = await TestCluster.reserve({ nodes: 1, env: allStores })
  await nodes.ok(['restore', backup, '--config', nodes.writeConfig('n1')])
  rmSync(join(nodes.dataDir('n1'), 'stores/retain.store'), { recursive: true })
  nodes.startNode('n1')
  expect(await nodes.kv.get('fixed')).toBeDefined()
  await nodes.health('n1', /retain.store/)
  const { recreated } = JSON.parse(
    await nodes.ok('cluster recover --recreate retain.store --accept-data-loss'.split(' ')),
  )
  expect(recreated).toMatchObject([{ service: 'retain.store', outcome: 'recreated' }])
  await nodes.ready('n1')
})

test('a backup taken during transfers, splits and a failover restores one instant of all services', async () => {
  await using nodes = await TestCluster.reserve({ env: allStores })
  const client = nodes.kv
  expect(JSON.parse(await nodes.ok(['backup', 'verify', backup])).services).toHaveLength(4)

  // What a killed restore leaves behind: the node refuses it, and the next restore replaces it.
  const staging = join(nodes.dataDir('n1'), 'stores.restoring')
  mkdirSync(join(staging, 'kv.store'), { recursive: true })
  writeFileSync(join(staging, 'restore.pid'), String(2 ** 30))
  expect(await nodes.startNode('n1').ended).toMatchObject({ code: 78 })
  await nodes.ok(['restore', backup, '--config', nodes.writeConfig('n1')])
  nodes.startNode('n1')
  await nodes.ready('n1')
  for (const name of ['n2', 'n3']) nodes.startNode(name)

  const balances = await Promise.all(ACCOUNTS.map(async (key) => number(await client.get(key))))
  expect(balances[0]).toBeLessThan(100)
  expect(balances.reduce((sum, balance) => sum + balance)).toBe(100 * ACCOUNTS.length)
  const broker = openBrokerState({ endpoints: nodes.endpoints, timeoutMs: 60_000 })
  const { messages } = await broker.retained.match({ tenant: 't', filter: 'counter' }).finally(() => broker.close())
  const retained = number(messages![0]!.packet)
  expect(retained).toBeGreaterThanOrEqual(original.counterBefore)
  expect([retained, retained + 1]).toContain(number(await client.get('counter')))

  expect(await client.get('after')).toBeUndefined()
  expect(await client.getEntry('fixed')).toMatchObject({ revision: original.fixedRevision, ttlMs: expect.any(Number) })
  await client.put('after', 'y')
  expect((await client.getEntry('after'))!.revision).toBeGreaterThan(original.lastRevision)
  expect(await nodes.ok(['balancer', 'rules', 'get', 'replica-count'], { inProcess: true })).toContain(
    '"votersPerRange": 7',
  )
  await until('the new nodes receive replicas', async () =>
    (await nodes.ranges()).some(({ voters }) => voters.length === 3),
  )
}, 180_000)
