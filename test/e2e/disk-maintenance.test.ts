/** What an operator can do about wasted space and corrupt files. */
import { randomBytes } from 'node:crypto'
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { still, TestCluster } from '../harness/cluster.ts'

const KEYS = Array.from({ length: 80 }, (_, i) => `k${10 + i}`)
/** Just small enough to stay in LevelDB's tables. */
const VALUE_BYTES = 4_000

let nodes: TestCluster
beforeAll(async () => {
  nodes = await TestCluster.reserve({ env: still, failover: true })
  nodes.startNode('n1')
  nodes.startNode('n2')
  nodes.startNode('n3')
  await nodes.ready()
})
afterAll(() => nodes?.close())

async function overwriteKeys(): Promise<void> {
  await Promise.all(KEYS.map((key) => nodes.kv.put(key, randomBytes(VALUE_BYTES))))
  await nodes.replicated()
}

function largestFile(directory: string, suffix: string): string {
  const paths = readdirSync(directory).flatMap((name) => (name.endsWith(suffix) ? join(directory, name) : []))
  return paths.sort((a, b) => statSync(b).size - statSync(a).size)[0]!
}

test('range compact frees overwritten values on every node', async () => {
  for (let round = 0; round < 3; round++) {
    await overwriteKeys()
    if (round < 2) await nodes.kv.compact()
  }
  const result = JSON.parse(await nodes.ok(['range', 'compact', '--key', 'k', '-o', 'json']))
  expect(result.nodes).toMatchObject(nodes.names.map((node) => ({ node, error: null })))
  for (const { bytesAfter } of result.nodes) {
    expect(bytesAfter).toBeGreaterThan(0.9 * KEYS.length * VALUE_BYTES)
    expect(bytesAfter).toBeLessThan(1.5 * KEYS.length * VALUE_BYTES)
  }
  await expect(nodes.kv.compact({ rangeId: '1_99' })).rejects.toMatchObject({ code: 'NotFound' })
  await expect(nodes.kv.compact({ rangeId: 'x' })).rejects.toMatchObject({ code: 'BadRequest' })
  const { json } = await nodes.admin('n1', '/store/range/compact', {
    method: 'PUT',
    headers: { 'content-type': 'application/json' },
    body: '{"node":"n2"}',
  })
  expect(json).toMatchObject({ nodes: [{ node: 'n2', error: null }] })
})

test('a node with a corrupt table gets new replicas, and its intact keys can be salvaged', async () => {
  await overwriteKeys()
  await nodes.kv.compact()
  await nodes.stop('n1')
  expect((await nodes.kv.compact()).filter(({ error }) => error !== null)).toHaveLength(1)
  const data = join(nodes.dataDir('n1'), 'stores/kv.store/data')
  const table = largestFile(data, '.ldb')
  writeFileSync(table, readFileSync(table).fill(0, 100_000, 100_512))
  nodes.startNode('n1')
  await nodes.ready('n1')
  await nodes.replicated()

  const { code, stdout, stderr } = await nodes.run(['node', 'salvage', `${data}.damaged`])
  expect({ code, stderr }).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/^lost: keys from "k\d+" to "k\d+"/),
  })
  const salvaged = stdout.trim().split('\n')
  expect(salvaged.length).toBeGreaterThanOrEqual(KEYS.length - 6)
  expect((await nodes.ok(['export'], { inProcess: true })).split('\n')).toEqual(expect.arrayContaining(salvaged))
})

test('salvaged keys keep their own deadline, or that of their lease', async () => {
  await using lease = await nodes.kv.lease({ key: 'timed/m-lease', ttlMs: 7_200_000 })
  await nodes.kv.put('timed/a-leased', '', { lease })
  await nodes.kv.put('timed/permanent', '')
  await nodes.kv.put('timed/token', '', { ttlMs: 3_600_000 })
  await nodes.replicated()
  await nodes.stop('n2', 'SIGTERM')
  const { stdout } = await nodes.run(['node', 'salvage', join(nodes.dataDir('n2'), 'stores/kv.store/data')])
  nodes.startNode('n2')
  await nodes.ready('n2')
  await nodes.replicated()
  const hoursLeft = stdout
    .split('\n')
    .filter((line) => line.startsWith('{"key":"timed/'))
    .map((line) => JSON.parse(line))
    .map(({ key, expiresAt }) => [key, expiresAt && Math.round((Date.parse(expiresAt) - Date.now()) / 3_600_000)])
  expect(Object.fromEntries(hoursLeft)).toStrictEqual({
    'timed/a-leased': 2,
    'timed/m-lease': 2,
    'timed/permanent': undefined,
    'timed/token': 1,
  })
})

test('a flipped bit in the Raft log is reported, and no write is lost', async () => {
  const keys = Array.from({ length: 10 }, (_, i) => `log${i}`)
  for (const key of keys) await nodes.kv.put(key, key)
  await nodes.replicated()
  await nodes.stop('n3', 'SIGKILL')
  const log = largestFile(join(nodes.dataDir('n3'), 'stores/kv.store/log'), '.log')
  const bytes = readFileSync(log)
  expect(bytes.length).toBeGreaterThan(100)
  bytes[60]! ^= 0x10
  writeFileSync(log, bytes)

  const node = nodes.startNode('n3')
  await until('n3 reports the corruption', () => /damage|corrupt/i.test(node.stdout + node.stderr))
  for (const key of keys) expect(`${Buffer.from((await nodes.kv.get(key))!)}`).toBe(key)
  await nodes.kv.put('log', 'written afterwards')
  await nodes.ready()
  await nodes.replicated()
})
