import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { hostname, tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from '@jest/globals'
import { VirtualTime } from '@base-kv/test-kit'
import { loadMachineConfig } from '../src/config/index.ts'
import { CpuSpeed } from '../src/cpu/cpu-speed.ts'
import { readNodeList } from '../src/restore/node-list.ts'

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

test('a new node avoids the name of another host, and an existing one keeps it with a warning', () => {
  const used = join(dataDir, 'db')
  const seeds = ['db.example.com:7701', 'db-2.example.com:7701', 'db-3:7701']
  const overrides = {
    dataDir: used,
    'node.name': 'db',
    'node.processes': 4,
    'cluster.seeds': seeds,
    'bootstrap.expect': 3,
  }
  const warnings: string[] = []
  const names = () =>
    loadMachineConfig({ env: {}, overrides, onWarning: (text) => warnings.push(text) }).map(({ node }) => node.name)
  expect(names()).toEqual(['db', 'db.2', 'db.3', 'db-4'])
  expect(warnings).toEqual([])
  for (const name of ['db-2', 'db.4']) {
    mkdirSync(join(used, 'nodes', name.slice(3)), { recursive: true })
    writeFileSync(join(used, 'nodes', name.slice(3), 'node-name'), `${name}\n`)
  }
  expect(names()).toEqual(['db', 'db-2', 'db.3', 'db.4'])
  expect(warnings).toEqual([expect.stringContaining('write db.2 into')])
})

const placesOf = (list: string, processes = 2, onWarning: (text: string) => void = () => {}) =>
  [...readNodeList(list.split(','), load({ 'node.name': 'a', 'node.processes': processes }), onWarning).values()]
    .map(({ machine = '', zone = '' }) => `${machine}:${zone}`)
    .join()

test.each([
  ['a,b,c', ':,:,:'],
  ['a:east,a-2,b:west,b-2,c@m:north', 'a:east,a:east,b:west,b:west,m:north'],
  ['a,db,db.2,db-2,db-2-2,db-3@db-3', ':,db:,db:,db-2:,db-2:,db-3:'],
])('a restore finds the machines and zones of %s', (list, places) => {
  expect(placesOf(list)).toBe(places)
})

test('a restore refuses a list that contradicts the machine, and only warns a single node', () => {
  expect(() => placesOf('a,a-2,a-3')).toThrow('this machine runs a, a-2')
  expect(() => placesOf('a,a-2@a-2,a-3@a-3')).toThrow('runs both')
  expect(() => placesOf('a,a:east')).toThrow('repeated')
  expect(() => placesOf('a@')).toThrow('malformed')
  const warnings: string[] = []
  placesOf('a,a-2,a-3', 1, (text) => warnings.push(text))
  expect(warnings).toEqual([expect.stringContaining('--processes')])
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
