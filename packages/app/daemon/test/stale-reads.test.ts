/** Stale reads use the first endpoint whenever it is fit for them, and never wait for it otherwise. */
import { expect } from '@jest/globals'
import { type SnapshotClient, openClient } from '@base-kv/client/internal'
import { type ClusterNode, noBalancers, type NodeCluster, sleep, startNodes, test } from '@base-kv/sim/nodes'

/** The delay that a far node adds to each call of the client. */
const FAR_MS = 100

function openNear(c: NodeCluster, first: ClusterNode, near = first): SnapshotClient {
  const { clientDeps } = c
  const openChannel: typeof clientDeps.openChannel = (address, options) => {
    const channel = clientDeps.openChannel(address, options)
    if (address === near.address) return channel
    const unary = channel.unary.bind(channel)
    channel.unary = (...args) => unary(...args).finally(() => sleep(FAR_MS))
    return channel
  }
  const endpoints = [first, ...c.others(first)].map(({ address }) => address)
  return openClient({ endpoints }, { ...clientDeps, openChannel })
}

async function start() {
  const c = await startNodes(3, { settings: noBalancers })
  await c.client.put('key', 'old')
  const first = c.follower(await c.leader())
  const client = openNear(c, first)
  await client.get('key', { consistency: 'stale' })
  return { c, first, client }
}

const get = (client: SnapshotClient): Promise<unknown> => client.getText('key', { consistency: 'stale' })
const scan = (client: SnapshotClient): Promise<unknown> => Array.fromAsync(client.scan({}, { consistency: 'stale' }))

/** Reads ten times a second. */
async function read(client: SnapshotClient, seconds: number, call = get) {
  const seen = { results: new Set<unknown>(), slowestMs: 0 }
  for (let count = 0; count < 10 * seconds; count++) {
    const startMs = performance.now()
    seen.results.add(await call(client))
    seen.slowestMs = Math.max(seen.slowestMs, performance.now() - startMs)
    await sleep(100)
  }
  return seen
}

const readsAt = ({ gateway }: ClusterNode): number => gateway.carriedOut.get('kv.store')!.reads

async function isUsed(node: ClusterNode, client: SnapshotClient, call = get): Promise<boolean> {
  const before = readsAt(node)
  await read(client, 1, call)
  return readsAt(node) - before >= 10
}

test.each([
  ['gets', get],
  ['scans', scan],
])('stale %s return to the first endpoint after each restart', async (_, call) => {
  const { first, client } = await start()
  for (let round = 0; round < 2; round++) {
    await first.stop()
    expect((await read(client, 10, call)).slowestMs).toBeLessThan(50)
    await first.start()
    expect((await read(client, 6, call)).slowestMs).toBeLessThan(50)
    expect(await isUsed(first, client, call)).toBe(true)
  }
})

test('a frozen first endpoint delays one read, and is used again when it resumes', async () => {
  const { first, client } = await start()
  first.pause()
  await get(client)
  expect((await read(client, 15)).slowestMs).toBeLessThan(50)
  first.resume()
  await read(client, 6)
  expect(await isUsed(first, client)).toBe(true)
})

test('a first endpoint that lags is not used until it has caught up', async () => {
  const { c, first, client } = await start()
  await first.stop()
  await c.client.put('key', 'new')
  await sleep(1_000)
  c.isolate(first)
  await get(client)
  await first.start()
  expect([...(await read(client, 10)).results]).toEqual(['new'])
  c.heal()
  await read(client, 20)
  expect(await isUsed(first, client)).toBe(true)
})

test('a first endpoint without a replica is not used', async () => {
  const { c } = await start()
  const first = c.add()
  const client = openNear(c, first)
  await get(client)
  await first.start()
  await read(client, 10)
  first.pause()
  expect((await read(client, 1)).slowestMs).toBeLessThan(50)
})

test('a first endpoint that is farther away than the node in use is tested ever less often', async () => {
  const { c, first } = await start()
  const near = c.others(first)[1]!
  const client = openNear(c, first, near)
  const before = readsAt(first)
  await read(client, 40)
  expect(readsAt(first) - before).toBeLessThanOrEqual(6)
  expect(await isUsed(near, client)).toBe(true)
})
