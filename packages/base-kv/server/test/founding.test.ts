/** How nodes that only know a seed begin a cluster, and what further nodes and further services get. */
import { afterEach, expect, test } from '@jest/globals'
import { mkdir, rm, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { RunningNode } from '@base-kv/daemon'
import { v1 } from '@base-kv/protocol'
import { until } from '@base-kv/test-kit'
import { type NodeChanges, Nodes, rangeOf, STORE, storeOf } from './running-nodes.ts'

let nodes: Nodes
afterEach(() => nodes.close())

const holders = (store = STORE): RunningNode[] =>
  [...nodes.running.values()].filter((node) => node.stores.has(store) && rangeOf(node, store)?.confirmed)

/** Ids of the stores that this node sees. */
async function pictured(node: RunningNode): Promise<string[]> {
  const request = v1.LandscapeRequest.encode({}).finish()
  const reply = await nodes.channel(node).unary('/basekv.v1.Cluster/Landscape', request, { deadlineMs: 5_000 })
  return v1.LandscapeReply.decode(reply).stores.flatMap(({ descriptor }) => descriptor?.id ?? [])
}

const startAll = (changes: NodeChanges): Promise<RunningNode[]> =>
  Promise.all(nodes.addresses.map((_, index) => nodes.start(index, changes)))

test('three nodes that know one seed begin one range with three voters', async () => {
  nodes = await Nodes.make(3)
  await startAll({ seeds: [nodes.addresses[1]!], expect: 3 })
  await until('all three serve', () => holders().length === 3)
  expect(new Set(holders().map((node) => rangeOf(node)!.id)).size).toBe(1)
})

test('of more nodes than expected the others join without ranges, and so does one that comes later', async () => {
  nodes = await Nodes.make(6)
  const changes = { seeds: [nodes.addresses[0]!], expect: 3 }
  await Promise.all([1, 2, 3, 4].map((index) => nodes.start(index, changes)))
  // Without the seed they do not even know each other.
  await until('it is said what they wait for', () => nodes.logged('1 of 3 nodes have joined'))
  await nodes.start(0, changes)
  await until('three of them serve', () => holders().length === 3)
  expect(holders().some(({ name }) => name === 'n0')).toBe(true)
  const late = await nodes.start(5, changes)
  await until('all are known', async () => (await pictured(holders()[0]!)).length === 6)
  expect(holders()).toHaveLength(3)
  expect(late.stores.get(STORE)!.epoch).toBeNull()
  // A node without ranges knows who has them.
  const put = v1.PutRequest.encode({ key: Buffer.from('k'), value: Buffer.from('v') }).finish()
  for (let i = 0; i < 20; i++) {
    await nodes.channel(late).unary('/basekv.v1.KV/Put', put, { deadlineMs: 5_000 })
  }
})

test('a service that a running cluster hosts later gets its first range too', async () => {
  nodes = await Nodes.make(3)
  const changes = { seeds: [nodes.addresses[0]!], expect: 3 }
  await startAll(changes)
  await until('all three serve', () => holders().length === 3)
  const before = rangeOf(holders()[0]!)!.id
  for (const index of [0, 1, 2]) {
    await nodes.stop(`n${index}`)
    await nodes.start(index, { ...changes, stores: [STORE, 'retain.store'] })
  }
  await until('the new service serves on all three', () => holders('retain.store').length === 3)
  await until('the old one too', () => holders().length === 3)
  expect(rangeOf(holders()[0]!)!.id).toBe(before)
})

test('a node that cannot read what it promised begins nothing, and says so', async () => {
  nodes = await Nodes.make(1)
  const file = join(nodes.folder, 'n0', 'founding.json')
  await mkdir(dirname(file))
  await writeFile(file, '{"version":1,"serv')
  await nodes.start(0)
  await until('it is said', () => nodes.logged('cannot read bootstrap state'))
  await nodes.stop('n0')
  await rm(file)
  await nodes.start(0)
  await until('it serves', () => holders().length === 1)
})

test('a node whose disk was emptied is a new store, and does not begin a cluster of its own', async () => {
  nodes = await Nodes.make(3)
  const changes = { seeds: [nodes.addresses[0]!], expect: 3 }
  await startAll(changes)
  await until('all three serve', () => holders().length === 3)
  const old = storeOf(nodes.running.get('n0')!)
  await nodes.stop('n0')
  const back = await nodes.start(0, { ...changes, folder: 'emptied' })
  await until('it is known', async () => (await pictured(holders()[0]!)).includes(storeOf(back)))
  expect(storeOf(back)).not.toBe(old)
  expect(back.stores.get(STORE)!.epoch).toBeNull()
  expect(holders()).toHaveLength(2)
})
