/** `base-kv mqtt session del` passes the jobs of a worker that will not return to the other members of its group. */
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { type BrokerProcess, leaveSubscribed, payloadsUpTo, startBroker } from '../harness/broker-process.ts'
import { allStores, TestCluster } from '../harness/cluster.ts'

const JOBS = Array.from({ length: 50 }, (_, at) => `job ${at}`)

let cluster: TestCluster
beforeAll(async () => void (cluster = await TestCluster.start({ nodes: 1, env: allStores })))
afterAll(() => cluster?.close())

/** Queues the jobs for the only member of a group, beside a message that is no job. @returns the group's filter */
async function queueJobs(broker: BrokerProcess, worker: string): Promise<string> {
  const filter = `$share/workers/${worker}/jobs`
  const client = await broker.connect(worker)
  await client.subscribeAsync(`${worker}/own`, { qos: 1 })
  await leaveSubscribed(client, filter)
  const publisher = await broker.connect(`publisher-${worker}`)
  await publisher.publishAsync(`${worker}/own`, 'own', { qos: 1 })
  await Promise.all(JOBS.map((job) => publisher.publishAsync(`${worker}/jobs`, job, { qos: 1 })))
  return filter
}

async function deleteSession(worker: string): Promise<void> {
  await cluster.ok(['mqtt', 'session', 'del', worker])
  expect((await cluster.run(['mqtt', 'session', 'show', worker], { inProcess: true })).code).toBe(3)
}

test('a connected member gets the jobs', async () => {
  await using broker = await startBroker(cluster)
  const filter = await queueJobs(broker, 'first')
  const heir = await broker.connect('connected')
  await heir.subscribeAsync(filter, { qos: 1 })
  await deleteSession('first')
  expect(await payloadsUpTo(heir, JOBS.at(-1)!)).toEqual(JOBS)
}, 120_000)

test('an offline member gets the jobs, although no broker runs', async () => {
  await using before = await startBroker(cluster)
  const filter = await queueJobs(before, 'second')
  await leaveSubscribed(await before.connect('offline'), filter)
  await before.kill()
  await deleteSession('second')
  await using after = await startBroker(cluster)
  expect(await payloadsUpTo(await after.connect('offline'), JOBS.at(-1)!)).toEqual(JOBS)
}, 120_000)
