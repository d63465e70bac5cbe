/** A backup, a replaced disk, a recovery and a restore. A few keys stand for 10 GiB on disks of 125 MiB/s. The bystander makes small puts. */
import { restoreStore, verifyBackup } from '@base-kv/backup'
import { decodeText } from '@base-kv/client/internal'
import { revisionFloorAt } from '@base-kv/range'
import { until } from '@base-kv/test-kit'
import { stopTimeDuringFileIo } from '../../packages/testing/sim/src/scripted/file-io.ts'
import { NodeCluster } from '../../packages/testing/sim/src/scripted/node-cluster.ts'
import { cli, temporaryPath } from './cli.ts'
import {
  Calls,
  type Case,
  connect,
  figuresOf,
  type Measured,
  padded,
  simulated,
  smallPuts,
  startCluster,
  times,
} from './scenario.ts'

const DATA_MIB = 10 * 1_024
const KEYS = 1_000
const DONE_WITHIN_MS = 20 * 60_000
const valueOf = (at: number): string => padded(at).repeat(100)

async function startFilled(): Promise<NodeCluster> {
  // A chunk then stands for about half a second of reading.
  const cluster = await startCluster(3, { limits: { snapshotChunkBytes: 4_096 } })
  await cluster.client.batch(times(KEYS, (at) => ({ put: { key: `data/${padded(at)}`, value: valueOf(at) } })))
  await until('the nodes have the keys', () => cluster.nodes.every(({ machine }) => machine.data.size >= KEYS))
  for (const { disk } of cluster.nodes) disk.enlargeTables(DATA_MIB * 2 ** 20)
  return cluster
}

const untilServes = ({ client }: NodeCluster): Promise<unknown> =>
  until('the cluster serves', () => client.put('served', '').then(() => true), DONE_WITHIN_MS)

async function checkKeys({ client, nodes }: NodeCluster, calls: Calls): Promise<void> {
  for (const { disk } of nodes) disk.enlargeTables(0)
  let intact = 0
  for await (const { key, value } of client.scan({ prefix: 'data/' }))
    intact += Number(decodeText(value) === valueOf(Number(decodeText(key).slice('data/'.length))))
  calls.fail('a key is lost', KEYS - intact)
}

async function timed(
  calls: Calls,
  what: string,
  work: () => Promise<unknown>,
): Promise<Pick<Measured, 'rate' | 'unit'>> {
  const startMs = performance.now()
  await calls.measure(what, work)
  return { rate: DATA_MIB / ((performance.now() - startMs) / 1_000), unit: 'MiB/s' }
}

/** The restore is only checked. It runs offline, on real directories, so the simulator cannot time it. */
async function backUpAndRestore(): Promise<Measured> {
  const [cluster, calls, directory] = [await startFilled(), new Calls(), temporaryPath('backup')]
  const bystander = smallPuts(await connect(cluster), 1_000)
  const speed = await timed(calls, 'the backup', () => cli(cluster, 'backup', 'create', directory))
  await bystander.stop()
  for (const node of cluster.nodes) node.crash()
  await calls.measure('the restore', async () => checkKeys(await restore(directory), calls))
  return { ...figuresOf(calls, bystander), ...speed }
}

async function restore(directory: string): Promise<NodeCluster> {
  using _files = stopTimeDuringFileIo()
  const cluster = new NodeCluster(1, { mayDiverge: true, settings: { 'bootstrap.expect': 0 } })
  const node = await cluster.nodes[0]!.start()
  const { ranges } = await verifyBackup(directory, () => {})
  const options = {
    directory,
    ranges,
    epoch: BigInt(Date.now()) << 16n,
    floor: revisionFloorAt(Date.now()),
    progress() {},
  }
  await node.run(() => restoreStore(node.storage, options))
  node.crash()
  await node.start()
  return cluster
}

async function replaceDisk(): Promise<Measured> {
  const [cluster, calls] = [await startFilled(), new Calls()]
  const bystander = smallPuts(await connect(cluster), 1_000)
  const node = cluster.follower(await cluster.leader())
  node.crash()
  node.disk.wipe()
  node.disk.enlargeTables(0)
  await node.start()
  const isVoter = async (): Promise<boolean> =>
    (await cluster.leaderOf('')).range.describe().config.voters.includes(node.id)
  const speed = await timed(calls, 'the repair', () => until('the node votes again', isVoter, DONE_WITHIN_MS))
  await bystander.stop()
  await checkKeys(cluster, calls)
  return { ...figuresOf(calls, bystander), ...speed }
}

/** No call can succeed without a quorum, so there is no bystander. The time ends when the survivor serves. */
async function recover(): Promise<Measured> {
  const [cluster, calls] = [await startFilled(), new Calls()]
  for (const name of ['n2', 'n3']) cluster.named(name).crash()
  await until(
    'the survivor has no leader',
    async () => (await cluster.named('n1').admin.request('/readyz?strict')).status !== 200,
  )
  const speed = await timed(calls, 'the recovery', async () => {
    await calls.measure('cluster recover', () =>
      cli(cluster, 'cluster', 'recover', '--lost', 'n2,n3', '--accept-data-loss'),
    )
    await untilServes(cluster)
  })
  await checkKeys(cluster, calls)
  return { ...figuresOf(calls, new Calls()), ...speed }
}

export const badDay: Case[] = [
  simulated('bad-day/backup', backUpAndRestore),
  simulated('bad-day/replaced-disk', replaceDisk),
  simulated('bad-day/recovery', recover),
]
