/** `--suite mqtt`: two brokers on three base-kv nodes, alternately with two aedes brokers on one Redis that syncs every write. */
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { freePorts } from '@base-kv/test-kit/internal'
import type { Child, Children } from '../children.ts'
import type { Machine } from '../machine.ts'
import type { BenchOptions } from '../options.ts'
import { startOurs } from '../our-cluster.ts'
import { cpuSeconds } from '../process-stat.ts'
import { columns, count, type Table } from '../report.ts'
import type { BenchDeps } from '../run-bench.ts'
import { median } from '../statistics.ts'
import { beginRun, CLONE } from '../suite-run.ts'
import { until } from '../until.ts'
import { BACKLOG, type BrokerPorts, connect, connectIdle, drainBacklog, runTraffic, type Traffic } from './mqtt-load.ts'

type Store = 'base-kv' | 'redis'

const TRAFFIC: readonly Traffic[] = [
  { pairs: 10, inFlight: 20 },
  { pairs: 50, inFlight: 1 },
]
const IDLE_CLIENTS = 10_000
/** Lets compactions and the compiler finish. */
const IDLE_SETTLE_MS = 15_000
const IDLE_SECONDS = 60
const BROKER = fileURLToPath(new URL('./broker-process.ts', import.meta.url))

export interface MqttResults {
  readonly startedAt: string
  readonly machine: Machine
  readonly seconds: number
  /** One value per round. */
  readonly samples: Record<string, Record<Store, number[]>>
  /** Messages per second of base-kv with MQTT 5, under the names of `samples`. */
  readonly mqtt5?: Record<string, number[]>
  /** Percent of a core, for each node. */
  readonly idle: { readonly clients: number; readonly without: number[]; readonly with: number[] }
}

export async function runMqttBench(
  { seconds, rounds, warmUpSeconds }: BenchOptions,
  { say, signal }: BenchDeps,
): Promise<MqttResults> {
  await using run = beginRun(signal)
  const { children, machine } = run
  const startedAt = new Date().toISOString()
  const samples: MqttResults['samples'] = {}
  const mqtt5: Record<string, number[]> = {}
  const [port] = await freePorts(1)
  const settings = { bind: '127.0.0.1', port, dir: children.folder, appendonly: 'yes', appendfsync: 'always', save: '' }
  const redis = children.start(
    'redis',
    'redis-server',
    Object.entries(settings).flatMap(([name, value]) => [`--${name}`, `${value}`]),
  )
  const cluster = await startOurs(children, CLONE)
  await cluster.close()
  const sides = [
    await startBrokers(children, 'base-kv', cluster.endpoints, cluster.nodes),
    await startBrokers(children, 'redis', [`${port}`], [redis]),
  ] as const
  for (const { ports, cpu } of sides)
    for (const traffic of TRAFFIC) await runTraffic(ports, traffic, warmUpSeconds / TRAFFIC.length, cpu)
  for (const traffic of TRAFFIC) await runTraffic(sides[0].ports, { ...traffic, version: 5 }, seconds, sides[0].cpu)
  for (let round = 1; round <= rounds; round++) {
    for (const { store, ports, cpu } of sides) {
      say(`round ${round} of ${rounds}: ${store}`)
      const record = (name: string, value: number) =>
        (samples[name] ??= { 'base-kv': [], redis: [] })[store].push(value)
      for (const traffic of TRAFFIC) {
        const { perSecond, cpuMicroseconds } = await runTraffic(ports, traffic, seconds, cpu)
        const name = `${traffic.pairs} publishers, ${traffic.inFlight} in flight each`
        record(`${name}: CPU µs per message`, cpuMicroseconds)
        record(`${name}: messages/s`, perSecond)
        if (store === 'redis') continue
        const newer = await runTraffic(ports, { ...traffic, version: 5 }, seconds, cpu)
        ;(mqtt5[`${name}: messages/s`] ??= []).push(newer.perSecond)
      }
      record(`Backlog of ${count(BACKLOG)} messages: ms to drain`, await drainBacklog(ports))
    }
  }
  say(`${count(IDLE_CLIENTS)} idle clients`)
  return { startedAt, machine, seconds, samples, mqtt5, idle: await measureIdle(sides[0].ports, cluster.nodes) }
}

async function measureIdle(ports: BrokerPorts, nodes: readonly Child[]): Promise<MqttResults['idle']> {
  const percentOfCore = async (): Promise<number[]> => {
    await sleep(IDLE_SETTLE_MS)
    const before = nodes.map(({ pid }) => cpuSeconds(pid))
    await sleep(IDLE_SECONDS * 1_000)
    return nodes.map(({ pid }, at) => (100 * (cpuSeconds(pid) - (before[at] ?? 0))) / IDLE_SECONDS)
  }
  const without = await percentOfCore()
  const end = await connectIdle(ports, IDLE_CLIENTS)
  const idle = { clients: IDLE_CLIENTS, without, with: await percentOfCore() }
  await end()
  return idle
}

async function startBrokers(children: Children, store: Store, endpoints: readonly string[], servers: readonly Child[]) {
  const [one, other, ...admins] = (await freePorts(4)) as [number, number, number, number]
  const ports: BrokerPorts = [one, other]
  const brokers = ports.map((port, at) => {
    const args =
      store === 'redis'
        ? ['--no-warnings', BROKER, `${port}`, ...endpoints]
        : [join(CLONE, 'bin/base-kv.mjs'), 'mqtt', 'start', '--endpoints', endpoints.join()]
    return children.start(`broker-${port}`, process.execPath, args, children.folder, {
      BASE_KV_MQTT_TCP_BIND: `127.0.0.1:${port}`,
      BASE_KV_MQTT_ADMIN_BIND: `127.0.0.1:${admins[at]}`,
    })
  })
  const all = [...servers, ...brokers]
  await until(`the start of the brokers on ${store}`, 60_000, async () => {
    for (const child of all) child.check()
    for (const port of ports) await (await connect(port, `probe-${port}`)).endAsync()
    return true
  })
  return { store, ports, cpu: () => all.reduce((sum, { pid }) => sum + cpuSeconds(pid), 0) }
}

export function mqttTables({ samples, mqtt5 = {}, idle }: MqttResults): Table[] {
  const rows = Object.entries(samples).map(([name, sides]) => {
    const [ours, redis] = [median(sides['base-kv']), median(sides.redis)]
    return [name, count(ours), count(redis), (ours / redis).toFixed(2)]
  })
  const versions = Object.entries(mqtt5).map(([name, rates]) => {
    const [newer, older] = [median(rates), median(samples[name]?.['base-kv'] ?? [])]
    return [name, count(newer), count(older), (newer / older).toFixed(2)]
  })
  const busiest = (nodes: readonly number[]): string => `${Math.max(...nodes).toFixed(1)} %`
  return [
    [['QoS 1', 'base-kv', 'aedes on Redis', 'Ratio'], ...rows],
    [['QoS 1 on base-kv', 'MQTT 5', 'MQTT 3.1.1', 'Ratio'], ...versions],
    [
      ['Idle clients', 'Busiest node, share of a core'],
      ['0', busiest(idle.without)],
      [count(idle.clients), busiest(idle.with)],
    ],
  ]
}

export const mqttReport = (results: MqttResults): string =>
  mqttTables(results)
    .map((table) => columns(table).join('\n'))
    .join('\n\n')
