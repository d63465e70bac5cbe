import { expect, test } from '@jest/globals'
import { hostId, KvError, storeId } from '@base-kv/base'
import { realTimers } from '@base-kv/process'
import type { Gateway } from '@base-kv/server'
import { ClusterCursorBases, serveCursorBases } from '../src/cursor-bases.ts'

type Query = Parameters<Gateway['addStoreQuery']>[2]

function setUp(count: number, bytesMax?: number) {
  const nodes = Array.from({ length: count }, (_, index) => {
    const queries = new Map<number, Query>()
    serveCursorBases({ addStoreQuery: (_service, kind, query) => void queries.set(kind, query) }, bytesMax)
    const id = storeId(`00000000-0000-4000-8000-00000000000${index}`)
    return { id, host: hostId(`run-${index}`), queries, error: null as KvError | null, isLive: true }
  })
  const queryAt: Gateway['queryAt'] = (id, { kind, body }, reply) => {
    const { error, queries } = nodes.find((node) => node.id === id)!
    if (error) reply(error)
    else reply(null, queries.get(kind)!(body) as Uint8Array)
  }
  const deps = { gateway: { queryAt }, timers: realTimers, liveStores: () => nodes.filter(({ isLive }) => isLive) }
  return nodes.map((node) => Object.assign(node, { bases: new ClusterCursorBases(node, deps) }))
}

const cursorOf = (byte: number) => new Uint8Array(100).fill(byte)
const unreachable = new KvError('Unreachable', 'not connected')

test('a base outlives two of its nodes, and counts as lost only once all three are known to be dead', async () => {
  const nodes = setUp(5)
  const hash = (await nodes[3]!.bases.keep(cursorOf(1)))!
  const find = () => nodes[1]!.bases.find(hash)
  nodes[3]!.error = nodes[4]!.error = unreachable
  expect(await find()).toEqual(cursorOf(1))
  nodes[0]!.error = unreachable
  await expect(find()).rejects.toMatchObject({ code: 'TryLater' })
  for (const node of nodes) node.isLive = !node.error
  expect(await find()).toBeNull()
})

test('no base is used if no other node answers', async () => {
  const nodes = setUp(5)
  const keep = () => nodes[0]!.bases.keep(cursorOf(1))
  nodes[4]!.error = unreachable
  expect(await keep()).not.toBeNull()
  for (const node of nodes.slice(1)) node.error = unreachable
  expect(await keep()).toBeNull()
})

test("a busy watch evicts its own earlier bases, not another watch's", async () => {
  const { bases } = setUp(1, 300)[0]!
  const quiet = (await bases.keep(cursorOf(0)))!
  const busy: Uint8Array[] = []
  for (let byte = 1; byte <= 4; byte++) busy.push((await bases.keep(cursorOf(byte), busy.at(-1)))!)
  const found = await Promise.all([quiet, ...busy].map((hash) => bases.find(hash)))
  expect(found.map((cursor) => cursor?.[0])).toEqual([0, undefined, undefined, 3, 4])
})
