/** A small buffer that outlives its request must not keep a block of Node.js's pool alive. */
import { readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { until } from '@base-kv/test-kit'
import { afterAll, beforeAll, test } from '@jest/globals'
import { startBroker } from '../harness/broker-process.ts'
import { allStores, TestCluster } from '../harness/cluster.ts'
import { preload } from '../harness/preload.ts'

const COUNT = 60

/**
 * Starts a new block of the pool every millisecond, as other traffic would. On SIGUSR2, it writes how many of these blocks
 * are still alive. A WeakRef keeps its target until the end of the task.
 */
const PROBE = `
  import { renameSync, writeFileSync } from 'node:fs'
  import { setFlagsFromString } from 'node:v8'
  import { runInNewContext } from 'node:vm'
  setFlagsFromString('--expose-gc')
  const collect = runInNewContext('gc')
  let blocks = []
  setInterval(() => {
    const { buffer } = Buffer.allocUnsafe(1)
    while (Buffer.allocUnsafe(Buffer.poolSize / 4).buffer === buffer);
    blocks.push(new WeakRef(buffer))
  }, 1).unref()
  process.on('SIGUSR2', () => {
    collect()
    blocks = blocks.filter((block) => block.deref())
    const file = process.env.PROBE_FOLDER + '/' + process.pid
    writeFileSync(file + '.new', String(blocks.length))
    renameSync(file + '.new', file)
  })
`

let cluster: TestCluster
let env: Record<string, string>

beforeAll(async () => {
  cluster = await TestCluster.reserve({ nodes: 1, env: allStores })
  env = { NODE_OPTIONS: preload(PROBE), PROBE_FOLDER: cluster.folder }
  cluster.startNode('n1', { env })
  await cluster.ready()
}, 300_000)
afterAll(() => cluster?.close())

async function liveBlocks(pid: number): Promise<number> {
  const file = join(cluster.folder, String(pid))
  await rm(file, { force: true })
  process.kill(pid, 'SIGUSR2')
  return Number(await until('the probe answers', () => readFile(file, 'utf8').catch(() => false)))
}

/** The Raft log and the write buffer keep recent blocks for a while, so the count is awaited. */
async function expectNoBlockEach(pids: readonly number[], open: (index: number) => Promise<unknown>): Promise<void> {
  const before = await Promise.all(pids.map(liveBlocks))
  for (let index = 0; index < COUNT; index++) await open(index)
  for (const [at, pid] of pids.entries()) {
    const countMax = before[at]! + COUNT / 2
    await until(`at most ${countMax} blocks are alive`, async () => (await liveBlocks(pid)) <= countMax)
  }
}

test('watches', async () => {
  using client = cluster.client()
  await expectNoBlockEach([cluster.node('n1').pid], async (index) => {
    await client.put(`watched/${index}`, 'v')
    await client
      .watch({ key: `watched/${index}` }, { initial: true })
      [Symbol.asyncIterator]()
      .next()
  })
}, 300_000)

test('lock waiters', async () => {
  using client = cluster.client()
  await expectNoBlockEach([cluster.node('n1').pid], async (index) => {
    await client.lock(`locks/${index}`, { ttlMs: 600_000 })
    client.lock(`locks/${index}`).catch(() => {})
  })
}, 300_000)

test('MQTT connections, wills and subscriptions', async () => {
  await using broker = await startBroker(cluster, { env })
  await expectNoBlockEach([broker.cli.child.pid!, cluster.node('n1').pid], async (index) => {
    const will = { topic: 'wills', payload: Buffer.from('gone'), properties: { contentType: 'text/plain' } }
    const properties = { sessionExpiryInterval: 600, userProperties: { site: 'a' } }
    const client = await broker.connect(`c${index}`, { protocolVersion: 5, will, properties })
    await client.subscribeAsync([`own/${index}`, `$share/group/jobs/${index}`], { qos: 1 })
    await client.publishAsync(`own/${index}`, 'v', { qos: 1 })
    await until('the message arrives', () => client.packets.length === 1)
  })
}, 300_000)
