import { spawnSync } from 'node:child_process'
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { openBrokerState } from '@base-kv/state-client'
import { loadNodeConfig, restoreNode } from '@base-kv/daemon'
import { until } from '@base-kv/test-kit'
import { ownEnvironment, root, runCli } from '../harness/cli.ts'
import { allStores, still, TestCluster } from '../harness/cluster.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

const ACCOUNTS = ['a', 'c', 'e', 'g', 'i', 'k']
const FAILOVER_CODES = /TryLater|Unreachable|OutcomeUnknown|DeadlineExceeded|BadVersion/
const folder = temporaryFolder()
const backup = join(folder.path, 'backup')
const number = (bytes?: Uint8Array | null) => Number(Buffer.from(bytes!).toString())
/** What the original cluster had acknowledged. */
const original = { counterBefore: 0, fixedRevision: 0, lastRevision: 0, exported: '' }

const missingTools = ['zstd', 'age', 'rclone'].filter((tool) => spawnSync(tool, ['--version']).error)
if (missingTools.length > 0)
  process.stderr.write(`skipped, the backup pipeline: ${missingTools.join(', ')} not on PATH\n`)
const withTools = missingTools.length === 0 ? test : test.skip

/** Runs a script in the test's directory. `base-kv` is this checkout, and rclone's `remote:` is a directory there. */
function shell(script: string, env: Record<string, string> = {}) {
  const prelude = `set -e -o pipefail; base-kv() { "${process.execPath}" "${root}packages/app/cli/main.mjs" "$@"; }`
  const remote = {
    RCLONE_CONFIG: '/dev/null',
    RCLONE_CONFIG_REMOTE_TYPE: 'alias',
    RCLONE_CONFIG_REMOTE_REMOTE: join(folder.path, 'remote'),
  }
  const options = { cwd: folder.path, env: { ...ownEnvironment(), ...remote, ...env }, encoding: 'utf8' } as const
  return spawnSync('bash', ['-c', `${prelude}\n${script}`], options)
}

/** The code block of the guide that has this text. */
const guideBlock = (text: string): string =>
  [...readFileSync(join(root, 'docs/backup.md'), 'utf8').matchAll(/```sh\n(.*?)```/gs)].find(([, block]) =>
    block!.includes(text),
  )![1]!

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

  const leaseKey = { key: 'zz-lease', revision: 0 }
  await client.put(leaseKey.key, 'x', { ttlMs: 7_200_000 })
  leaseKey.revision = (await client.getEntry(leaseKey.key))!.revision
  await client.put('f-leased', Buffer.from([0, 255]), { lease: leaseKey })
  original.exported = await nodes.ok(['export', '--start', 'c', '--end', 'j'])
  const env = { BASE_KV_ENDPOINTS: nodes.endpoints.join() }
  expect(shell('base-kv backup create - > stream', env)).toMatchObject({ status: 0, stdout: '' })
  if (missingTools.length === 0) expect(shell(guideBlock('rclone rcat'), env)).toMatchObject({ status: 0 })
  expect(shell('base-kv backup create - | true', env)).toMatchObject({
    status: 74,
    stderr: expect.stringContaining('incomplete'),
  })
}, 180_000)

afterAll(() => folder.remove())

test('a corrupt backup and a non-empty target are refused with nothing changed', async () => {
  await using nodes = await TestCluster.reserve({ nodes: 1 })
  const data = nodes.dataDir('n1')
  const restore = (from: string) => nodes.run(['backup', 'restore', from, '--config', nodes.writeConfig('n1')])
  const broken = join(folder.path, 'broken')
  cpSync(backup, broken, { recursive: true })
  truncateSync(join(broken, '000000.range'), 20)
  expect(await restore(broken)).toMatchObject({ code: 74, stderr: expect.stringContaining('000000.range') })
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
      expect([code, stdout + stderr]).toEqual([78, expect.stringContaining('`base-kv backup restore DIR`')])
    }
    // The copy is what SIGKILL would leave, and the error is what SIGTERM causes.
    const interrupt = (): never => {
      if (!existsSync(killed)) cpSync(data, killed, { recursive: true })
      throw new KvError('Cancelled', 'interrupted')
    }
    await expect(restoreNode(backup, config, { ...quiet, [phase]: interrupt })).rejects.toMatchObject({
      code: 'Cancelled',
      hint: expect.stringContaining('`base-kv backup restore DIR`'),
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
  await nodes.ok(['backup', 'restore', backup, '--config', nodes.writeConfig('n1')])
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
  await nodes.ok(['backup', 'restore', backup, '--config', nodes.writeConfig('n1')])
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

withTools('the pipeline of the guide has stored a backup that verifies, unless it is cut short', () => {
  const read = 'rclone cat remote:backups/nightly.zst.age | age --decrypt --identity backup.key | zstd -d'
  expect(shell(`${read} | base-kv backup verify -`)).toMatchObject({ status: 0 })
  expect(shell(`${read} | head -c -1 | base-kv backup verify -`)).toMatchObject({
    status: 74,
    stderr: expect.stringContaining('truncated'),
  })
  expect(shell('base-kv backup verify remote/backups/nightly.zst.age')).toMatchObject({
    status: 74,
    stderr: expect.stringContaining('encrypted'),
  })
})

test.each(['s3://bucket/kv', 'remote:backups/kv'])('%s is refused instead of becoming a local directory', (url) => {
  for (const verb of ['create', 'verify', 'export'])
    expect(shell(`base-kv backup ${verb} ${url}`)).toMatchObject({
      status: 2,
      stderr: expect.stringContaining('rclone'),
    })
  expect(readdirSync(folder.path).filter((name) => name.includes(':'))).toEqual([])
})

test('`backup export` prints what `export` did, with the transactions of the instant settled', async () => {
  const parse = (lines: string) =>
    lines
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line))
  const inMinutes = (lines: string) =>
    parse(lines).map(({ ttlMs, expiresAt, ...pair }) => ({
      ...pair,
      ttl: ttlMs && Math.round(ttlMs / 600_000),
      left: expiresAt && Math.round((Date.parse(expiresAt) - Date.now()) / 600_000),
    }))
  const { stdout } = shell('base-kv backup export - --start c --end j < stream')
  expect(inMinutes(stdout)).toEqual(inMinutes(original.exported))
  expect(inMinutes(stdout)).toContainEqual({ key: 'f-leased', value: 'hex:00ff', ttl: 12, left: 12 })
  const accounts = parse((await runCli(['backup', 'export', backup])).stdout).filter(({ key }) =>
    ACCOUNTS.includes(key),
  )
  expect(accounts.reduce((sum, { value }) => sum + Number(value), 0)).toBe(100 * ACCOUNTS.length)
  expect(shell('head -c -1 stream | base-kv backup export -')).toMatchObject({ status: 74, stdout: '' })
})

test('a stream is restored across four nodes, which tolerate a failure at once and refuse a repeated restore', async () => {
  await using nodes = await TestCluster.reserve({
    nodes: 4,
    env: { ...allStores, ...still, BASE_KV_STORAGE_REPLICA_CHECK_MS: '1000' },
  })
  const names = ['n1', 'n2', 'n3', 'n4']
  const stream = readFileSync(join(folder.path, 'stream'))
  const id = String(Math.ceil(Date.now() / 1_000))
  const restore = (name: string, stdin = stream) =>
    nodes.run(['backup', 'restore', '-', '--config', nodes.writeConfig(name), '--nodes', names.join(), '--id', id], {
      stdin,
    })
  expect(await restore('n1', stream.subarray(0, -1))).toMatchObject({ code: 74 })
  expect(existsSync(nodes.dataDir('n1'))).toBe(false)
  expect(await Promise.all(names.map((name) => restore(name)))).toMatchObject(names.map(() => ({ code: 0 })))

  for (const name of ['n1', 'n2', 'n3']) nodes.startNode(name)
  const client = nodes.kv
  const balances = await Promise.all(ACCOUNTS.map(async (key) => number(await client.get(key))))
  expect(balances.reduce((sum, balance) => sum + balance)).toBe(100 * ACCOUNTS.length)
  const input = ['{"key":"a","value":"old"}', '{"key":"b","value":"1"}', '{"key":"b","value":"2"}'].join('\n')
  expect(JSON.parse(await nodes.ok(['import', '--if-absent'], { stdin: input }))).toEqual({ imported: 1, kept: 2 })
  expect([number(await client.get('a')), number(await client.get('b'))]).toEqual([balances[0], 1])
  expect((await client.getEntry('b'))!.revision).toBeGreaterThan(original.lastRevision)

  nodes.startNode('n4')
  await nodes.ready('n4')
  const ranges = await nodes.ranges()
  for (const name of names) {
    const held = ranges.filter(({ voters }) => voters.some(({ node }) => node === name)).length
    expect(held).toBeGreaterThan(0)
  }
  expect(ranges.map(({ voters }) => voters.length)).toEqual(ranges.map(() => 3))
  const logs = () => names.map((name) => nodes.child(name).stdout + nodes.child(name).stderr).join('')
  await until('every range is checked', () =>
    ranges.every(({ id }) => new RegExp(`"range":"${id}".*all replicas are consistent`).test(logs())),
  )
  expect(logs()).not.toMatch(/diverged|"kv.store".*pulling a snapshot/)

  await nodes.stop('n4')
  rmSync(nodes.dataDir('n4'), { recursive: true })
  expect(await restore('n4')).toMatchObject({ code: 0 })
  expect(await nodes.startNode('n4').ended).toMatchObject({ code: 78 })
}, 180_000)
