/** How many tables a node keeps open, and how many descriptors they take. */
import { readdirSync, readlinkSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { isLinuxFor } from '@base-kv/test-kit'
import { LevelDatabase } from '../../packages/base-kv/storage/src/level/level-database.ts'
import { TestCluster } from '../harness/cluster.ts'

/** On its own, this `storage.memoryBytes` allows 64 open tables. */
const settings = { stores: 'kv.store', storage: { memoryBytes: '16MiB' } }
const keys = Array.from({ length: 100 }, (_, i) => `table/${i}`)
const onLinux = isLinuxFor('open tables', '/proc') ? test : test.skip
let cluster: TestCluster
let directory: string

beforeAll(async () => {
  cluster = await TestCluster.start({ nodes: 1, settings })
  await Promise.all(keys.map((key) => cluster.kv.put(key, key)))
  await cluster.stop('n1')

  // Gives each key a table of its own, as if the values were large.
  directory = join(cluster.dataDir('n1'), 'stores/kv.store/data')
  const database = await LevelDatabase.open({ directory, writeBufferBytes: 1 << 20, cacheBytes: 0, compression: false })
  const slots = { start: Buffer.from('s'), end: Buffer.from('t') }
  const { pairs } = await database.readRun({
    ...slots,
    limit: 1_000,
    reverse: false,
    keysOnly: false,
    fillCache: false,
    isFirst: false,
  })
  // LevelDB would merge tables that overlap an older one.
  const removal = database.batch()
  for (const [key] of pairs) removal.del(key)
  await removal.write({ sync: false })
  await database.compactRange(slots.start, slots.end)
  for (const [key, value] of pairs) {
    const batch = database.batch()
    batch.put(key, value)
    await batch.write({ sync: false })
    await database.flushMemtable()
  }
  await database.close()
})
afterAll(() => cluster?.close())

/** Starts the node and reads every key. @returns the number of its descriptors for tables */
async function descriptorsAfterGets(openFilesMax: number): Promise<number> {
  cluster.startNode('n1', { through: ['sh', '-c', `ulimit -n ${openFilesMax} && exec "$@"`, '-'] })
  try {
    await cluster.ready()
    expect(await Promise.all(keys.map((key) => cluster.kv.getText(key)))).toEqual(keys)
    const folder = `/proc/${cluster.node('n1').pid}/fd`
    const files = readdirSync(folder).map((fd) => {
      try {
        return readlinkSync(join(folder, fd))
      } catch {
        return 'closed meanwhile'
      }
    })
    return new Set(files.filter((file) => file.startsWith(directory) && file.endsWith('.ldb'))).size
  } finally {
    await cluster.stop('n1')
  }
}

onLinux("the open tables follow the node's memory, and not storage.memoryBytes", async () => {
  expect(await descriptorsAfterGets(1_024)).toBeGreaterThanOrEqual(keys.length)
})

onLinux('they take only a fifth of a low limit on files, and all keys can still be read', async () => {
  // A background task may have one more table open.
  expect(await descriptorsAfterGets(200)).toBeLessThanOrEqual(200 / 5 + 1)
})
