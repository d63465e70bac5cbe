import { expect } from '@jest/globals'
import { rangeId, silentLog } from '@base-kv/base'
import { memoryNetwork } from '@base-kv/rpc'
import { put, splitAt, startStores, test } from '@base-kv/sim/stores'
import { BackupService, RestoreLayout, streamWriter, verifyBackup, writeBackup } from '../src/index.ts'

const ADDRESS = 'node:1'

/** The stream of a store with two ranges, and how often the cluster has recorded a backup. */
async function createStream(write?: (bytes: Uint8Array) => Promise<void>) {
  const cluster = await startStores(1)
  for (const key of ['a', 'z']) await put(cluster, key, 'value')
  await splitAt(cluster, 'm')
  const { node } = await cluster.leaderOf('z')
  const recorded: unknown[] = []
  const service = new BackupService({
    stores: new Map([['kv.store', node.store]]),
    timers: { after: () => () => {} },
    log: silentLog,
    plan: () => ({ cluster: 'test', address: ADDRESS, services: ['kv.store'], leaders: [ADDRESS] }),
    record: async (services) => void recorded.push(services),
  })
  const network = memoryNetwork()
  network.serve(ADDRESS, [service.table])
  const parts: Uint8Array[] = []
  const failure = await writeBackup(
    streamWriter(write ?? (async (bytes) => void parts.push(bytes))),
    { endpoints: [ADDRESS], timeoutMs: 5_000 },
    {
      openChannel: () => network.openChannel('client', ADDRESS),
      progress: () => {},
      signal: new AbortController().signal,
    },
  ).then(
    () => null,
    (thrown: unknown) => thrown,
  )
  return { stream: Buffer.concat(parts), recorded, failure }
}

async function* inPieces(bytes: Buffer, size: number): AsyncGenerator<Buffer> {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size)
}

const verify = (bytes: Buffer, size = 65_536) => verifyBackup(inPieces(bytes, size), () => {})

test('a stream verifies in pieces of any size, but not if it is truncated, extended or changed anywhere', async () => {
  const { stream, recorded } = await createStream()
  expect(recorded).toHaveLength(1)
  for (const size of [1, 7, 65_536])
    expect((await verify(stream, size)).ranges).toMatchObject([{ keys: 1 }, { keys: 1 }])
  const codeOf = (bytes: Buffer) =>
    verify(bytes).then(
      () => 'intact',
      ({ code }) => code,
    )
  const codes = new Set([await codeOf(Buffer.concat([stream, stream]))])
  for (let at = 0; at < stream.length; at++) {
    codes.add(await codeOf(stream.subarray(0, at)))
    const changed = Buffer.from(stream)
    changed[at]! ^= 0x10
    codes.add(await codeOf(changed))
  }
  // A changed version reads as a newer format.
  expect(codes).toEqual(new Set(['Corrupt', 'BadConfig']))
})

test('a backup whose reader has gone fails, and is not recorded', async () => {
  let writes = 0
  const { failure, recorded } = await createStream(async () => {
    if (++writes > 3) throw new Error('EPIPE')
  })
  expect([failure, recorded]).toEqual([new Error('EPIPE'), []])
})

test('every node derives the same even layout, and other arguments give another cluster', async () => {
  const ranges = Array.from({ length: 40 }, (_, i) => ({
    service: 'kv.store',
    id: rangeId(1n, BigInt(i)),
    bytes: (1 + (i % 7)) * 1e9,
  }))
  const header = { cluster: 'c', version: '', takenAt: new Date(1e12).toISOString(), overrides: {}, ranges }
  const target = { nodes: ['n1', 'n2', 'n3', 'n4', 'n5'], services: ['kv.store'], atMs: 2e12 }
  const describe = (changed = {}) => {
    const layout = new RestoreLayout(header, { ...target, ...changed })
    return {
      epoch: layout.epochOf('kv.store'),
      floor: layout.floor,
      voters: ranges.map((_, at) => layout.votersOf('kv.store', at)),
    }
  }
  const { epoch, voters } = describe()
  expect(describe({ nodes: target.nodes.toReversed() })).toEqual(describe())
  for (const changed of [
    { atMs: 2e12 + 1_000 },
    { nodes: ['n1', 'n2', 'n3'] },
    { services: ['kv.store', 'retain.store'] },
  ])
    expect(describe(changed).epoch).not.toBe(epoch)
  const loads = new Map<string, number>()
  for (const [at, stores] of voters.entries()) {
    expect(new Set(stores).size).toBe(3)
    for (const store of stores) loads.set(store, (loads.get(store) ?? 0) + ranges[at]!.bytes)
  }
  expect(loads.size).toBe(5)
  expect(Math.max(...loads.values()) / Math.min(...loads.values())).toBeLessThan(1.05)
})

test.each([3, 6])('the voters of a range are in different zones and on different machines, of %i', (machines) => {
  const ranges = Array.from({ length: 12 }, (_, i) => ({ service: 'kv.store', id: rangeId(1n, BigInt(i)), bytes: 1e9 }))
  const header = { cluster: 'c', version: '', takenAt: new Date(1e12).toISOString(), overrides: {}, ranges }
  const nodes = Array.from({ length: 2 * machines }, (_, i) => `n${i}`)
  const places = new Map(
    nodes.map((node, i) => [node, { machine: `m${i >> 1}`, zone: machines > 3 ? `z${i >> 2}` : undefined }]),
  )
  const layout = new RestoreLayout(header, { nodes, places, services: ['kv.store'], atMs: 2e12 })
  const domainOf = new Map(
    [...places].map(([node, { machine, zone }]) => [layout.storeOf(node, 'kv.store'), zone ?? machine]),
  )
  const voters = [...ranges.keys(), undefined].map((at) => layout.votersOf('kv.store', at))
  for (const stores of voters) expect(new Set(stores.map((store) => domainOf.get(store))).size).toBe(3)
  expect(new Set(voters.flat()).size).toBe(nodes.length)
})
