import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { hostname, tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from '@jest/globals'
import { VirtualTime } from '@base-kv/test-kit/internal'
import { loadMachineConfig } from '../src/config/index.ts'
import { CpuSpeed } from '../src/cpu-speed.ts'

const GIB = 2 ** 30
const dataDir = mkdtempSync(join(tmpdir(), 'base-kv-machine-'))
afterAll(() => rmSync(dataDir, { recursive: true, force: true }))

const load = (settings: Record<string, unknown>, memoryLimitBytes: number | null = null) =>
  loadMachineConfig({ env: {}, overrides: { dataDir, ...settings }, memoryLimitBytes })

test('each further node has the next name, ports and directory, and only joins', () => {
  const seeds = ['m1.example.com:7701', 'm2.example.com:7701', 'm3.example.com:7701']
  const [first, , third] = load({
    'node.name': 'm2',
    'node.processes': 3,
    'rpc.bind': '0.0.0.0:7701',
    'admin.bind': '[::]:8091',
    'cluster.seeds': seeds,
    'bootstrap.expect': 3,
    insecure: true,
  })
  expect(first).toMatchObject({
    node: { name: 'm2', machine: 'm2' },
    dataDir,
    rpc: { advertise: 'm2.example.com:7701' },
    bootstrap: { expect: 3 },
  })
  expect(third).toMatchObject({
    node: { name: 'm2-3', machine: 'm2' },
    dataDir: join(dataDir, 'nodes', '3'),
    rpc: { bind: '0.0.0.0:7703', advertise: 'm2.example.com:7703' },
    admin: { bind: '[::]:8093' },
    cluster: { seeds },
    bootstrap: { expect: 0 },
  })
})

test('the host name stands in for the name and the address, so that machines can share a file', () => {
  const [, second] = load({ 'node.processes': '2', 'rpc.bind': ':7701', insecure: true })
  expect(second).toMatchObject({
    node: { name: `${hostname().split('.')[0]}-2` },
    rpc: { advertise: `${hostname()}:7702` },
    cluster: { seeds: [`${hostname()}:7701`] },
  })
})

test('the nodes share the memory limit with their supervisor, and auto fits it', () => {
  expect(load({ 'node.processes': 4 }, 4 * GIB).map(({ limits }) => limits.memoryBytes! / 2 ** 20)).toEqual([
    1000, 1000, 1000, 1000,
  ])
  expect(load({ 'node.processes': 'auto' }, GIB)).toHaveLength(1)
  expect(() => load({ 'node.processes': 4 }, GIB)).toThrow('4 nodes need at least')
})

test.each([
  [{ 'node.processes': 0 }, 'an integer from 1 to 64, or auto'],
  [{ 'node.processes': 'many' }, 'an integer from 1 to 64, or auto'],
  [{ 'node.processes': 2, 'rpc.bind': '127.0.0.1:65535', 'admin.bind': '127.0.0.1:8091' }, '127.0.0.1:65536'],
  [{ 'node.processes': 2, 'rpc.bind': '127.0.0.1:7701', 'admin.bind': '127.0.0.1:7702' }, 'port 7702 would be'],
  [{ 'node.processes': 2, 'node.name': 'n'.repeat(64) }, 'a name of 1 to 64'],
])('%j is refused', (settings, message) => {
  expect(() => load(settings)).toThrow(message)
})

test('a lower number is refused while a directory has data, and auto keeps that node', () => {
  const used = join(dataDir, 'used')
  mkdirSync(join(used, 'nodes/40'), { recursive: true })
  mkdirSync(join(used, 'nodes/41'))
  writeFileSync(join(used, 'nodes/40/node-name'), 'm-40\n')
  expect(() => load({ dataDir: used, 'node.name': 'm' })).toThrow('holds the data of node number 40')
  expect(() => load({ dataDir: used, 'node.processes': 39 })).toThrow('node.processes is 39')
  expect(load({ dataDir: used, 'node.processes': 'auto' }, 16 * GIB)).toHaveLength(40)
})

test("a processor's speed is that of its best recent probe", () => {
  const time = new VirtualTime()
  let [probeMs, readMs] = [2, 0]
  const cpu = new CpuSpeed({ timers: time, clock: { wallMs: () => 0, monotonicMs: () => (readMs += probeMs) } })
  time.advance(20_000)
  expect(cpu.speed).toBeUndefined()
  probeMs = 5
  time.advance(60_000)
  expect(cpu.speed).toBe(500)
  time.advance(600_000)
  expect(cpu.speed).toBe(200)
})
