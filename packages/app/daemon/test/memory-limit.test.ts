import { expect, test as plainTest } from '@jest/globals'
import { noBalancers, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { loadNodeConfig } from '../src/config/index.ts'
import { nodeMemoryBytes } from '../src/config/memory-plan.ts'

const MIB = 1024 * 1024

function load(limitMib: number | null, settings: Record<string, unknown> = {}) {
  const warnings: string[] = []
  const { storage } = loadNodeConfig({
    env: {},
    overrides: { 'node.name': 'n1', dataDir: 'd', ...settings },
    memoryLimitBytes: limitMib && limitMib * MIB,
    onWarning: (warning) => warnings.push(warning),
  })
  return { storageMib: storage.memoryBytes! / MIB, warnings }
}

plainTest.each([
  [256, 36],
  [512, 132],
  [1024, 320],
  [null, 320],
])('a limit of %s MiB gives storage %d MiB', (limitMib, storageMib) => {
  expect(load(limitMib)).toEqual({ storageMib, warnings: [] })
})

plainTest('a limit that is too small is refused, unless the setting overrides it', () => {
  expect(() => load(255)).toThrow('the memory limit is 255 MiB, and a node needs at least 256 MiB')
  expect(() => load(null, { 'limits.memoryBytes': '100MiB' })).toThrow('needs at least 256 MiB')
  expect(load(255, { 'limits.memoryBytes': '256MiB' }).storageMib).toBe(36)
})

plainTest('explicit settings are kept, with a warning if they cannot fit', () => {
  expect(load(256, { 'storage.memoryBytes': '16MiB' })).toEqual({ storageMib: 16, warnings: [] })
  expect(load(2048, { 'storage.memoryBytes': '1GiB' })).toEqual({ storageMib: 1024, warnings: [] })
  expect(load(256, { 'storage.memoryBytes': '320MiB' })).toEqual({
    storageMib: 320,
    warnings: [expect.stringContaining('needs a memory limit of 1014 MiB, but has 256 MiB')],
  })
  expect(load(256, { 'storage.flushBytes': '16MiB' }).warnings).toEqual([
    expect.stringContaining('with storage.flushBytes as set'),
  ])
})

test('a node bounds the writes in progress by its limit, lets small ones pass, and completes all', async () => {
  const c = await startNodes(1, { settings: { ...noBalancers, 'limits.memoryBytes': '256MiB' } })
  const node = await c.leader()
  const inFlight = async (): Promise<number> =>
    Number(/^base_kv_requests_in_flight.* (\d+)$/m.exec((await node.admin.request('/metrics')).text)?.[1])
  await c.client.put('first', 'value')
  const hold = node.disk.hold('log')
  const puts = Array.from({ length: 12 }, (_, index) => c.client.put(`large/${index}`, Buffer.alloc(MIB)))
  await sleep(200)
  expect(await inFlight()).toBe(4)
  puts.push(c.client.put('small', 'value'))
  await sleep(100)
  expect(await inFlight()).toBe(5)
  hold[Symbol.dispose]()
  await Promise.all(puts)
})

plainTest.each([
  [{}, 8_192],
  [{ 'node.processes': 4 }, 2_048],
  [{ 'limits.memoryBytes': '512MiB' }, 512],
  [{ 'limits.memoryBytes': '2144MiB', 'node.processes': 2 }, 1_024],
])('with %j, a node on a machine of 8 GiB has %d MiB', (settings, nodeMib) => {
  const config = loadNodeConfig({ env: {}, overrides: { 'node.name': 'n1', dataDir: 'd', ...settings } })
  expect(nodeMemoryBytes(config, 8_192 * MIB)).toBe(nodeMib * MIB)
})
