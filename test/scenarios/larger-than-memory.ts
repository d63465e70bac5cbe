/**
 * The data exceeds the nodes' memory, and a read that misses the cache takes 1 ms. The bystander makes small puts and holds a
 * lock that it must renew. A leader change is a failure, unless a read of the leader hangs.
 */
import { openBrokerState } from '@base-kv/state-client'
import { type SnapshotClient, decodeText } from '@base-kv/client/internal'
import { v1 } from '@base-kv/protocol'
import type { NodeCluster } from '../../packages/testing/sim/src/scripted/node-cluster.ts'
import {
  Callers,
  Calls,
  type Case,
  connect,
  figuresOf,
  type Measured,
  padded,
  rateOf,
  simulated,
  sleep,
  smallPuts,
  startCluster,
  times,
} from './scenario.ts'

const KEYS = 10_000
const DEVICES = 1_000
const MISS_MS = 1
const BURSTS = 3
const PAUSE_MS = 600
/** Until the write buffers have been flushed and dropped. */
const COOLING_MS = 3_000
const BYSTANDER_MS_MAX = 250
/** A small cloud volume. */
const READS_PER_SECOND = 300
const STALL_MS = 30_000
const FAILOVER_MS_MAX = 2_000

const keyOf = (at: number): string => `data/${padded(at)}`
const randomIndex = (): number => Math.floor(Math.random() * KEYS)

const termsOf = (cluster: NodeCluster): number =>
  cluster.nodes
    .flatMap(({ daemon }) => [...daemon.stores.values()].flatMap((store) => [...store.ranges]))
    .reduce((sum, range) => sum + range.describe().term, 0)

/** @param step makes one burst of calls, and returns how many operations it has completed */
async function measure(cluster: NodeCluster, unit: string, step: () => Promise<number>): Promise<Measured> {
  await sleep(COOLING_MS)
  const other = await connect(cluster)
  const lock = await other.lock('lock', { ttlMs: 2_000 })
  for (const { disk } of cluster.nodes) disk.slowReads(MISS_MS)
  const terms = termsOf(cluster)
  const [application, bystander] = [new Calls(), smallPuts(other, 20)]
  let [done, busyMs] = [0, 0]
  for (let burst = 0; burst < BURSTS; burst++, await sleep(PAUSE_MS)) {
    const startMs = performance.now()
    await application.measure('the application', async () => void (done += await step()))
    busyMs += performance.now() - startMs
  }
  await bystander.stop()
  if (lock.signal.aborted) bystander.fail('the lock was lost')
  if (termsOf(cluster) > terms) bystander.fail('a range held an election')
  return { ...figuresOf(application, bystander), rate: (1_000 * done) / busyMs, unit, slowestMsMax: BYSTANDER_MS_MAX }
}

/** Each key's value is its name. */
async function startFilled(): Promise<{ readonly cluster: NodeCluster; readonly client: SnapshotClient }> {
  const cluster = await startCluster()
  const client = await connect(cluster)
  for (let from = 0; from < KEYS; from += 1_000)
    await client.batch(times(1_000, (at) => ({ put: { key: keyOf(from + at), value: keyOf(from + at) } })))
  return { cluster, client }
}

/** Runs `callers` calls at once. */
async function onKeys(
  unit: string,
  callers: number,
  call: (client: SnapshotClient) => Promise<boolean>,
  readsPerSecond = Infinity,
): Promise<Measured> {
  const { cluster, client } = await startFilled()
  for (const { disk } of cluster.nodes) disk.limitReads(readsPerSecond)
  return measure(cluster, unit, async () => {
    if ((await Promise.all(times(callers, () => call(client)))).includes(false)) throw new Error('a value is wrong')
    return callers
  })
}

const gets = (): Promise<Measured> =>
  onKeys('gets/s', 2_000, async (client) => {
    const key = keyOf(randomIndex())
    return decodeText(await client.get(key)) === key
  })

async function scanTen(client: SnapshotClient, first = Math.min(randomIndex(), KEYS - 10)): Promise<boolean> {
  let intact = 0
  for await (const { value } of client.scan({ start: keyOf(first), limit: 10 }))
    intact += Number(decodeText(value) === keyOf(first + intact))
  return intact === 10
}

const scans = (): Promise<Measured> => onKeys('scans/s', 300, scanTen, READS_PER_SECOND)

/** One client scans cached keys, while the gets of another saturate the disk. */
async function cachedScans(): Promise<Measured> {
  const { cluster, client } = await startFilled()
  await sleep(COOLING_MS)
  for (const { disk } of cluster.nodes) {
    disk.slowReads(MISS_MS)
    disk.limitReads(READS_PER_SECOND)
  }
  const [application, bystander, other] = [new Callers(), new Callers(), await connect(cluster)]
  const scan = async (): Promise<void> => {
    if (!(await scanTen(other, 0))) throw new Error('a value is wrong')
  }
  await scan()
  for (let left = 200; left > 0; left--) application.repeat('a get', () => client.get(keyOf(randomIndex())))
  await sleep(1_000)
  for (let left = 16; left > 0; left--) bystander.repeat('a scan', scan, 10)
  const rate = await rateOf(
    () => bystander.succeeded,
    () => sleep(2_000),
  )
  await Promise.all([application.stop(), bystander.stop()])
  return { ...figuresOf(application, bystander), rate, unit: 'scans/s', slowestMsMax: BYSTANDER_MS_MAX }
}

async function rewrite(client: SnapshotClient): Promise<boolean> {
  const key = keyOf(randomIndex())
  return (await client.compareAndSet(key, { expect: key, value: key })).succeeded
}

const conditionalWrites = (): Promise<Measured> => onKeys('writes/s', 1_000, rewrite)

/** One read of the leader hangs, as on a bad sector, under a light load of conditional writes. */
async function stalledRead(): Promise<Measured> {
  const { cluster, client } = await startFilled()
  await sleep(COOLING_MS)
  for (const { disk } of cluster.nodes) disk.slowReads(MISS_MS)
  const [application, bystander] = [new Callers(), smallPuts(await connect(cluster), 20)]
  const write = async (): Promise<void> => {
    if (!(await rewrite(client))) throw new Error('a value is wrong')
  }
  for (let left = 8; left > 0; left--) application.repeat('a conditional write', write, 50)
  await sleep(1_000)
  const { disk, machine } = await cluster.leader()
  const rate = await rateOf(
    () => application.succeeded,
    async () => {
      using _stall = disk.stallRead()
      await sleep(STALL_MS)
      if (machine.nextReadStall !== null) throw new Error('no read has stalled')
    },
  )
  await Promise.all([application.stop(), bystander.stop()])
  return { ...figuresOf(application, bystander), rate, unit: 'writes/s', slowestMsMax: FAILOVER_MS_MAX }
}

const largeTransactions = (): Promise<Measured> =>
  onKeys('transactions/s', 1, async (client) => {
    const keys = times(256, () => keyOf(randomIndex()))
    return (await client.txn({ checks: keys.map((key) => ({ key, value: key })) })).succeeded
  })

/** Messages fan out to devices that are offline, and then all of those take their backlog at once. */
async function backlogs(): Promise<Measured> {
  const cluster = await startCluster(3, { settings: { stores: ['kv.store', 'inbox.store'] } })
  const { inboxes } = openBrokerState({ endpoints: cluster.nodes.map(({ address }) => address) }, cluster.clientDeps)
  const devices = times(DEVICES, (at) => ({ tenant: 'site', client: `device-${at}` }))
  const subscriptions = [{ filter: 'commands', qos: 1 }]
  await Promise.all(
    devices.map((one) => inboxes.subscribe({ ...one, subscriptions, create: true, expirySeconds: 600 })),
  )
  const targets = devices.map(({ client }) => ({ client, filter: 'commands', messages: [0, 1] }))
  const publish = async (): Promise<void> => {
    const messages = times(2, () => ({ qos: 1, packet: Buffer.from('command') }))
    const { results } = await inboxes.insert({ tenant: 'site', messages, targets })
    if (results?.some((result) => result !== v1.InboxResult.INBOX_DONE)) throw new Error('a message was refused')
  }
  await publish()
  let from = 0
  return measure(cluster, 'messages/s', async () => {
    await publish()
    const pages = await Promise.all(devices.map((one) => inboxes.deliver({ ...one, from, limit: 2 })))
    if (pages.some(({ deliveries }) => deliveries.length !== 2)) throw new Error('a message is missing')
    from = pages[0]!.next
    return 2 * DEVICES
  })
}

export const largerThanMemory: Case[] = [
  simulated('larger-than-memory/gets', gets),
  simulated('larger-than-memory/scans', scans),
  simulated('larger-than-memory/cached-scans', cachedScans),
  simulated('larger-than-memory/conditional-writes', conditionalWrites),
  simulated('larger-than-memory/stalled-read', stalledRead),
  simulated('larger-than-memory/transactions', largeTransactions),
  simulated('larger-than-memory/mqtt-backlogs', backlogs),
]
