/** What an operator can do about wasted space and corrupt files. The tests share one cluster and run in order. */
import { randomBytes } from 'node:crypto'
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { ChildNodes } from '../harness/child-nodes.ts'
import { runCli } from '../harness/cli.ts'

const ENV = { BASE_KV_STORES: 'kv.store', BASE_KV_KV_STORE_CONFIG_BALANCE_CONFIG_BALANCERS: '{}' }
const KEYS = Array.from({ length: 40 }, (_, i) => `k${10 + i}`)
const VALUE_BYTES = 8 * 1024

let nodes: ChildNodes
beforeAll(async () => {
  nodes = await ChildNodes.configure(3)
  nodes.start('n1', { ...ENV, BASE_KV_STORAGE_LOG_ENGINE: 'leveldb' })
  nodes.start('n2', { ...ENV, BASE_KV_STORAGE_LOG_ENGINE: 'journal' })
  nodes.start('n3', ENV)
  for (const name of nodes.names) await nodes.ready(name)
}, 120_000)
afterAll(() => nodes[Symbol.asyncDispose]())

test('range compact frees overwritten values on every node', async () => {
  for (let round = 0; round < 3; round++) {
    await Promise.all(KEYS.map((key) => nodes.client.put(key, randomBytes(VALUE_BYTES))))
    await nodes.whole()
    if (round < 2) await nodes.client.compact()
  }
  const result = JSON.parse(await nodes.ok(['range', 'compact', '--key', 'k', '-o', 'json']))
  expect(result.nodes).toMatchObject(nodes.names.map((node) => ({ node, error: null })))
  for (const { bytesAfter } of result.nodes) {
    expect(bytesAfter).toBeGreaterThan(0.9 * KEYS.length * VALUE_BYTES)
    expect(bytesAfter).toBeLessThan(1.5 * KEYS.length * VALUE_BYTES)
  }
  await expect(nodes.client.compact({ rangeId: '1_99' })).rejects.toMatchObject({ code: 'NotFound' })
  await expect(nodes.client.compact({ rangeId: 'x' })).rejects.toMatchObject({ code: 'BadRequest' })
  const adminPort = Number(nodes.endpoints[0]!.split(':')[1]) + 390
  const response = await fetch(`http://127.0.0.1:${adminPort}/store/range/compact`, {
    method: 'PUT',
    headers: { 'content-type': 'application/json' },
    body: '{"node":"n2"}',
  })
  expect(await response.json()).toMatchObject({ nodes: [{ node: 'n2', error: null }] })
}, 120_000)

test('a node with a corrupt table gets new replicas, and its intact keys can be salvaged', async () => {
  await nodes.stop('n1', 'SIGTERM')
  expect((await nodes.client.compact()).filter(({ error }) => error !== null)).toHaveLength(1)
  const data = join(nodes.folder('n1'), 'data/stores/kv.store/data')
  const tables = readdirSync(data).flatMap((name) => (name.endsWith('.ldb') ? join(data, name) : []))
  const table = tables.sort((a, b) => statSync(b).size - statSync(a).size)[0]!
  writeFileSync(table, readFileSync(table).fill(0, 100_000, 100_512))
  nodes.start('n1', ENV)
  await nodes.ready('n1')
  await nodes.whole()

  const { code, stdout, stderr } = await runCli(['node', 'salvage', `${data}.damaged`])
  expect({ code, stderr }).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/^lost: keys from "k\d+" to "k\d+"/),
  })
  const salvaged = stdout.trim().split('\n')
  expect(salvaged.length).toBeGreaterThanOrEqual(KEYS.length - 3)
  expect((await nodes.ok(['export'])).split('\n')).toEqual(expect.arrayContaining(salvaged))
}, 120_000)
