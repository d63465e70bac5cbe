/** Large values on real nodes: where they are written, and how their space comes back. */
import { randomBytes } from 'node:crypto'
import { globSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { still, TestCluster } from '../harness/cluster.ts'

const VALUE_BYTES = 200_000
const KEYS = Array.from({ length: 200 }, (_, at) => `large/${100 + at}`)
const TOTAL = KEYS.length * VALUE_BYTES
const values = new Map(KEYS.map((key) => [key, randomBytes(VALUE_BYTES)]))

let nodes: TestCluster
beforeAll(async () => {
  nodes = await TestCluster.start({ env: still, failover: true })
})
afterAll(() => nodes?.close())

const filesOf = (node: string, pattern: string) => globSync(join(nodes.dataDir(node), 'stores/kv.store', pattern))
const bytesOf = (node: string, pattern: string) =>
  filesOf(node, pattern).reduce((sum, path) => sum + (statSync(path, { throwIfNoEntry: false })?.size ?? 0), 0)

test('each node writes a put, a batch, a transaction and a put with a TTL once, and none of them to LevelDB', async () => {
  const { kv } = nodes
  for (const [at, [key, value]] of [...values].entries()) {
    if (at % 4 === 0) await kv.put(key, value)
    else if (at % 4 === 1) await kv.batch([{ put: { key, value } }])
    else if (at % 4 === 2) await kv.txn({ writes: [{ put: { key, value } }] })
    else await kv.put(key, value, { ttlMs: 3_600_000 })
  }
  await nodes.replicated()
  // This also flushes the data.
  await kv.compact()
  for (const node of nodes.names) {
    expect(bytesOf(node, 'data/values/*') / TOTAL).toBeCloseTo(1, 2)
    expect(bytesOf(node, '{log,data}/*.{ldb,log}')).toBeLessThan(TOTAL / 20)
  }
  expect(await kv.count({ prefix: 'large/' })).toBe(KEYS.length)
})

test('a node with a corrupt value file exits, is then rebuilt, and its other values can be salvaged', async () => {
  await nodes.stop('n1')
  const [file] = filesOf('n1', 'data/values/*').sort()
  const bytes = readFileSync(file!)
  bytes[VALUE_BYTES / 2]! ^= 1
  writeFileSync(file!, bytes)
  expect(await nodes.startNode('n1').ended).toMatchObject({ code: 74 })
  nodes.startNode('n1')
  await nodes.ready('n1')
  await nodes.replicated()
  await until('the values are copied', () => bytesOf('n1', 'data/values/*') >= TOTAL)

  const { stdout, stderr } = await nodes.run(['node', 'salvage', filesOf('n1', 'data.damaged')[0]!])
  expect(stderr).toContain(`"${KEYS[0]}"`)
  expect(stdout.match(/^\{"key":"large\//gm)).toHaveLength(KEYS.length - 1)
})

test('the space of deleted values comes back, except for the entries that the Raft log still holds', async () => {
  const [kept, value] = [...values][1]!
  await nodes.kv.deleteRange({ start: KEYS[2]!, end: 'm' })
  await nodes.replicated()
  await nodes.kv.compact()
  for (const node of nodes.names) expect(bytesOf(node, 'data/values/*')).toBeLessThan(TOTAL / 3)
  expect(value.equals((await nodes.kv.get(kept))!)).toBe(true)
})
