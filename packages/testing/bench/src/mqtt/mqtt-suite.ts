/** `--suite mqtt`: two brokers on three base-kv nodes, alternately with two aedes brokers on one Redis that syncs every write. */
import { existsSync, readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { freePorts } from '@base-kv/test-kit'
import type { Child, Children } from '../children.ts'
import type { Machine } from '../machine.ts'
import { type BenchOptions, mqttCases } from '../options.ts'
import { startOurs } from '../our-cluster.ts'
import { cpuSeconds } from '../process-stat.ts'
import { columns, count, roughRatio, type Table } from '../report.ts'
import type { BenchDeps } from '../run-bench.ts'
import { median } from '../statistics.ts'
import { beginRun, checkCheckout, CLONE, versionOf } from '../suite-run.ts'
import { BACKLOG, type BrokerPorts, connectIdle, drainBacklog, runTraffic, type Traffic } from './mqtt-load.ts'
import { type Brokers, FAN_OUT_MESSAGES, runFanOut, runReconnect, type ScaleSample } from './mqtt-scale.ts'
import { startBrokers } from './start-brokers.ts'

type Store = 'base-kv' | 'redis'

const TRAFFIC: readonly Traffic[] = [
  { pairs: 10, inFlight: 20 },
  { pairs: 50, inFlight: 1 },
]
const SESSIONS = 5_000
/** The subscribers of the fan-out, as a share of the sessions that reconnect. */
const SUBSCRIBERS_SHARE = 0.4
const IDLE_CLIENTS = 10_000
/** Lets compactions and the compiler finish. */
const IDLE_SETTLE_MS = 15_000
const IDLE_SECONDS = 60

type Sample = Record<Store, number[]>

interface ScaleResult {
  readonly clients: number
  /** One per round. */
  readonly samples: ScaleSample[]
}

/** A case that has not been measured is absent. */
export interface MqttResults {
  readonly startedAt: string
  readonly machine: Machine
  readonly seconds: number
  /** One value per round. */
  readonly samples?: Record<string, Sample>
  /** Messages per second of base-kv with MQTT 5, under the names of `samples`. */
  readonly mqtt5?: Record<string, number[]>
  /** The same workloads on `--baseline`, under the names of `samples`. Null if the last run had none. */
  readonly baseline?: { readonly version: string; readonly samples: Record<string, number[]> } | null
  /** Percent of a core, for each node. */
  readonly idle?: { readonly clients: number; readonly without: number[]; readonly with: number[] }
  /** The smaller size first. */
  readonly fanOut?: ScaleResult[]
  readonly reconnect?: ScaleResult[]
}

export async function runMqttBench(options: BenchOptions, deps: BenchDeps): Promise<MqttResults> {
  const { seconds, baseline, mqttCases: cases = mqttCases, sessions = SESSIONS } = options
  if (baseline) checkCheckout(baseline)
  await using run = beginRun(deps.signal)
  const { children, machine, startedAt } = run
  const ours = await startCluster(children, CLONE, 'n')
  const traffic = cases.includes('traffic') && (await measureTraffic(children, ours, options, deps))
  if (cases.includes('idle')) deps.say(`${count(IDLE_CLIENTS)} idle clients`)
  const idle = cases.includes('idle') && (await measureIdle(ours.ports, ours.nodes))
  const measure = async (name: string, largest: number, runCase: typeof runFanOut): Promise<ScaleResult[]> => {
    const results = [Math.ceil(largest / 10), largest].map((clients): ScaleResult => ({ clients, samples: [] }))
    // Without a warm-up, the compiler would make the smaller size look more expensive.
    await runCase(ours, Math.ceil(largest / 2))
    for (let round = 1; round <= options.rounds; round++) {
      deps.say(`round ${round} of ${options.rounds}: ${name}`)
      for (const { clients, samples } of results) samples.push(await runCase(ours, clients))
    }
    return results
  }
  const fanOut =
    cases.includes('fan-out') && (await measure('fan-out', Math.ceil(sessions * SUBSCRIBERS_SHARE), runFanOut))
  const reconnect = cases.includes('reconnect') && (await measure('reconnect', sessions, runReconnect))
  const results = {
    startedAt,
    machine,
    seconds,
    ...traffic,
    ...(idle && { idle }),
    ...(fanOut && { fanOut }),
    ...(reconnect && { reconnect }),
  }
  if (cases.length === mqttCases.length || !existsSync(options.output)) return results
  // The other cases keep their results, and the version and the machine stay those of the first table.
  const { version, ...before } = JSON.parse(readFileSync(options.output, 'utf8')) as MqttResults & { version: string }
  return {
    ...before,
    ...results,
    ...(!traffic && { version, startedAt: before.startedAt, machine: before.machine, seconds: before.seconds }),
  }
}

async function startCluster(
  children: Children,
  clone: string,
  prefix: string,
): Promise<Brokers & { readonly nodes: readonly Child[] }> {
  const cluster = await startOurs(children, clone, { prefix })
  await cluster.close()
  return { ...(await startBrokers(children, clone, cluster.endpoints, cluster.nodes)), nodes: cluster.nodes }
}

async function startRedis(children: Children): Promise<Brokers> {
  const [port] = await freePorts(1)
  const settings = { bind: '127.0.0.1', port, dir: children.folder, appendonly: 'yes', appendfsync: 'always', save: '' }
  const redis = children.start(
    'redis',
    'redis-server',
    Object.entries(settings).flatMap(([name, value]) => [`--${name}`, `${value}`]),
  )
  return startBrokers(children, null, [`${port}`], [redis])
}

async function measureTraffic(
  children: Children,
  ours: Brokers,
  { seconds, rounds, warmUpSeconds, baseline: checkout, sides: systems }: BenchOptions,
  { say }: BenchDeps,
): Promise<Pick<MqttResults, 'samples' | 'mqtt5' | 'baseline'>> {
  const samples: Record<string, Sample> = {}
  const mqtt5: Record<string, number[]> = {}
  const ofBaseline: Record<string, number[]> = {}
  const sides: (readonly [Store | 'baseline', Brokers])[] = [['base-kv', ours]]
  if (systems.length > 1) sides.push(['redis', await startRedis(children)])
  if (checkout) sides.push(['baseline', await startCluster(children, checkout, 'old')])
  for (const [, { ports, cpu }] of sides)
    for (const traffic of TRAFFIC) await runTraffic(ports, traffic, warmUpSeconds / TRAFFIC.length, cpu)
  for (const [store, { ports, cpu }] of sides)
    for (const traffic of store === 'redis' ? [] : TRAFFIC)
      await runTraffic(ports, { ...traffic, version: 5 }, seconds, cpu)
  for (let round = 1; round <= rounds; round++) {
    for (const [store, { ports, cpu }] of sides) {
      say(`round ${round} of ${rounds}: ${store}`)
      const record = (name: string, value: number) =>
        (store === 'baseline'
          ? (ofBaseline[name] ??= [])
          : (samples[name] ??= { 'base-kv': [], redis: [] })[store]
        ).push(value)
      for (const traffic of TRAFFIC) {
        const { perSecond, cpuMicroseconds } = await runTraffic(ports, traffic, seconds, cpu)
        const name = `${traffic.pairs} publishers, ${traffic.inFlight} in flight each`
        record(`${name}: CPU µs per message`, cpuMicroseconds)
        record(`${name}: messages/s`, perSecond)
        if (store === 'redis') continue
        // The baseline runs it too, so that both clusters are equally warm and full.
        const newer = await runTraffic(ports, { ...traffic, version: 5 }, seconds, cpu)
        if (store === 'base-kv') (mqtt5[`${name}: messages/s`] ??= []).push(newer.perSecond)
      }
      record(`Backlog of ${count(BACKLOG)} messages: ms to drain`, await drainBacklog(ports))
    }
  }
  return { samples, mqtt5, baseline: checkout ? { version: versionOf(checkout), samples: ofBaseline } : null }
}

async function measureIdle(ports: BrokerPorts, nodes: readonly Child[]): Promise<NonNullable<MqttResults['idle']>> {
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

const ratioRow = (name: string, one: readonly number[], other: readonly number[] = []): string[] => [
  name,
  count(median(one)),
  ...(other.length > 0 ? [count(median(other)), roughRatio(median(one), median(other))] : ['-', '-']),
]

const scaleRows = (results: readonly ScaleResult[] = []): string[][] =>
  results.map(({ clients, samples }) => [
    count(clients),
    median(samples.map(({ seconds }) => seconds)).toFixed(2),
    count(median(samples.map(({ cpuMicroseconds }) => cpuMicroseconds))),
    count(Math.max(...samples.map(({ refused }) => refused))),
  ])

export function mqttTables({ samples = {}, mqtt5 = {}, baseline, idle, fanOut, reconnect }: MqttResults): Table[] {
  const ours = (name: string): number[] => samples[name]?.['base-kv'] ?? []
  const busiest = (nodes: readonly number[]): string => `${Math.max(...nodes).toFixed(1)} %`
  const tables: Table[] = [
    [
      ['QoS 1', 'base-kv', 'aedes on Redis', 'Ratio'],
      ...Object.entries(samples).map(([name, { redis }]) => ratioRow(name, ours(name), redis)),
    ],
    [
      ['QoS 1 on base-kv', 'MQTT 5', 'MQTT 3.1.1', 'Ratio'],
      ...Object.entries(mqtt5).map(([name, rates]) => ratioRow(name, rates, ours(name))),
    ],
    [
      ['QoS 1', 'base-kv', `Release ${baseline?.version}`, 'Ratio'],
      ...Object.entries(baseline?.samples ?? {}).map(([name, old]) => ratioRow(name, ours(name), old)),
    ],
    [
      ['Idle clients', 'Busiest node, share of a core'],
      ...(idle
        ? [
            ['0', busiest(idle.without)],
            [count(idle.clients), busiest(idle.with)],
          ]
        : []),
    ],
    [
      ['Persistent subscribers of one topic', `Seconds for ${FAN_OUT_MESSAGES} messages`, 'CPU µs per delivery'],
      ...scaleRows(fanOut).map((row) => row.slice(0, -1)),
    ],
    [['Sessions that reconnect at once', 'Seconds', 'CPU µs per session', 'Refused attempts'], ...scaleRows(reconnect)],
  ]
  return tables.filter((table) => table.length > 1)
}

export const mqttReport = (results: MqttResults): string =>
  mqttTables(results)
    .map((table) => columns(table).join('\n'))
    .join('\n\n')
