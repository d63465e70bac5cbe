/** Nodes in several regions, and clients beside all of them. The bystander makes small puts. */
import { writeFileSync } from 'node:fs'
import { until } from '@base-kv/test-kit'
import { type ClusterNode, NodeCluster } from '../../packages/testing/sim/src/scripted/node-cluster.ts'
import { cli, temporaryPath } from './cli.ts'
import {
  Calls,
  type Case,
  connect,
  figuresOf,
  type Measured,
  padded,
  simulated,
  sleep,
  smallPuts,
  startCluster,
  times,
} from './scenario.ts'

const [KIB, MIB] = [2 ** 10, 2 ** 20]
/** A gigabit per second. */
const BYTES_PER_SECOND = 125e6
const IMPORT = { keys: 1_000, valueBytes: 10_000 }
/** The link has 50 Mbit/s. */
const REPAIR = { mib: 20, link: { delayMs: 15, bytesPerSecond: 6.25e6 }, settlingMs: 15_000, withinMs: 180_000 }

/** Incompressible, as far as base64 allows. */
function randomText({ random }: NodeCluster, length: number): string {
  const words = Uint32Array.from({ length: Math.ceil(length / 4) }, () => random.uint32())
  return Buffer.from(words.buffer).toString('base64').slice(0, length)
}

type Application = (cluster: NodeCluster, calls: Calls) => Promise<{ readonly bytes: number; readonly busyMs: number }>

/** One node in each of three regions. */
async function measure(roundTripMs: number, application: Application): Promise<Measured> {
  const cluster = await startCluster()
  const link = { delayMs: roundTripMs / 2, bytesPerSecond: BYTES_PER_SECOND, slowStart: true }
  for (const node of cluster.nodes) cluster.degradeLinks(node, link)
  await sleep(2_000)
  const term = async (): Promise<number> => (await cluster.leaderOf('')).range.describe().term
  const [calls, bystander, termBefore] = [new Calls(), smallPuts(await connect(cluster)), await term()]
  const { bytes, busyMs } = await application(cluster, calls)
  await bystander.stop()
  calls.fail('the leader was deposed', (await term()) - termBefore)
  return { ...figuresOf(calls, bystander), rate: bytes / MIB / (busyMs / 1_000), unit: 'MiB/s' }
}

/** Values of rising size, each on connections that have been nearly idle. */
const values: Application = async (cluster, calls) => {
  const client = await connect(cluster)
  const total = { bytes: 0, busyMs: 0 }
  for (const bytes of [KIB, 64 * KIB, 256 * KIB, MIB, MIB, MIB]) {
    const startMs = performance.now()
    if (await calls.measure(`a put of ${bytes} bytes`, () => client.put('large', randomText(cluster, bytes))))
      total.bytes += bytes
    total.busyMs += performance.now() - startMs
    await sleep(2_000)
  }
  return total
}

const importFile: Application = async (cluster, calls) => {
  const path = temporaryPath('keys.csv')
  const rows = times(IMPORT.keys, (at) => `imported/${padded(at)},${randomText(cluster, IMPORT.valueBytes)}\n`)
  writeFileSync(path, `key,value\n${rows.join('')}`)
  const startMs = performance.now()
  await calls.measure('the import', () => cli(cluster, 'import', path))
  const busyMs = performance.now() - startMs
  const keys = await cluster.client.count({ prefix: 'imported/' })
  if (calls.failures.length === 0) calls.fail('an imported key is missing', IMPORT.keys - keys)
  return { bytes: keys * IMPORT.valueBytes, busyMs }
}

/**
 * The clients keep the nodes of the preferred region busy, and a voter there is replaced by a spare. The third voter is idle,
 * but remote.
 */
async function repair(): Promise<Measured> {
  const cluster = new NodeCluster(3, { mayDiverge: true, isSteady: true })
  const spare = cluster.add()
  const [first, second, remote] = cluster.nodes as [ClusterNode, ClusterNode, ClusterNode]
  for (const node of cluster.nodes) {
    node.settings = { 'node.zone': node === remote ? 'west' : 'east', ...(node === spare && { 'bootstrap.expect': 0 }) }
    if (node === first || node === second) node.machine.cpuUsage = 0.5
  }
  await Promise.all([first, second, remote].map((node) => node.start()))
  const value = randomText(cluster, MIB)
  for (let at = 0; at < REPAIR.mib; at++) await cluster.client.put(`data/${padded(at)}`, value)
  await cli(cluster, 'balancer', 'rules', 'set', 'range-leader', 'preferredZones=east')
  await until('the east leads', async () => (await cluster.leader()) !== remote, REPAIR.withinMs)
  await spare.start()
  cluster.degradeLinks(remote, REPAIR.link)
  const [calls, bystander] = [new Calls(), smallPuts(await connect(cluster))]
  await sleep(REPAIR.settlingMs)
  ;((await cluster.leader()) === first ? second : first).crash()
  await until('the spare has a replica', () => !spare.store.ranges.next().done, REPAIR.withinMs)
  const startMs = performance.now()
  await calls.measure('the copy', () => until('the spare has the data', () => spare.rangeAt(''), REPAIR.withinMs))
  const rate = REPAIR.mib / ((performance.now() - startMs) / 1_000)
  await bystander.stop()
  return { ...figuresOf(calls, bystander), rate, unit: 'MiB/s', rateMin: (2 * REPAIR.link.bytesPerSecond) / MIB }
}

export const regions: Case[] = [
  ...[2, 30, 150, 300].flatMap((roundTripMs) => [
    simulated(`regions/${roundTripMs}ms/values`, () => measure(roundTripMs, values)),
    simulated(`regions/${roundTripMs}ms/import`, () => measure(roundTripMs, importFile)),
  ]),
  simulated('regions/repair', repair),
]
