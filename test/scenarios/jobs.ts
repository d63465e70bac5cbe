/** Background jobs that use `transact` on spans. The bystander's keys sort before, between and after theirs. */
import { type SnapshotClient, decodeText, openClient, type SpanTx } from '@base-kv/client/internal'
import { ClientProcess } from '../../packages/testing/sim/src/scripted/client-process.ts'
import type { NodeCluster } from '../../packages/testing/sim/src/scripted/node-cluster.ts'
import {
  Callers,
  type Case,
  connect,
  figuresOf,
  type Measured,
  padded,
  rateOf,
  simulated,
  sleep,
  startCluster,
  times,
} from './scenario.ts'

const WORK_MS = 20
const ROWS = 400
const PAGE_ROWS = 20

interface Site {
  readonly cluster: NodeCluster
  readonly client: SnapshotClient
  readonly jobs: Callers
}

const countUp = (key: string) => async (tx: SpanTx) =>
  tx.put(key, String(Number(decodeText(await tx.get(key)) ?? 0) + 1))

const fill = (client: SnapshotClient, prefix: string, count: number): Promise<void> =>
  client.batch(times(count, (at) => ({ put: { key: prefix + padded(at), value: '0' } })))

/** @param begin starts the jobs, and returns the final check */
async function measure(
  { seconds, between = [] }: { readonly seconds: number; readonly between?: readonly string[] },
  begin: (site: Site) => Promise<(() => Promise<void>) | void>,
): Promise<Measured> {
  const cluster = await startCluster()
  const [client, other] = [await connect(cluster), await connect(cluster)]
  const [jobs, bystander] = [new Callers(), new Callers()]
  const check = await begin({ cluster, client, jobs })
  for (const key of ['a', ...between, 'z']) bystander.repeat('a transaction', () => other.transact(countUp(key)), 100)
  const rate = await rateOf(
    () => jobs.succeeded,
    async () => {
      await sleep(1_000 * seconds)
      await Promise.all([jobs.stop(), bystander.stop()])
    },
  )
  await check?.()
  return { ...figuresOf(jobs, bystander), rate, unit: 'jobs/s' }
}

/** Workers move the first job of a queue to its results. */
async function workQueue({ client, jobs }: Site): Promise<() => Promise<void>> {
  await fill(client, 'queue/', 2_000)
  const take = async (tx: SpanTx): Promise<void> => {
    for await (const { key } of tx.scan({ prefix: 'queue/', limit: 1 })) {
      await sleep(WORK_MS)
      tx.delete(key)
      tx.put(`done/${decodeText(key)}`, '')
    }
  }
  for (let worker = 0; worker < 8; worker++) jobs.repeat('a job', () => client.transact(take))
  return () => expectKeys(client, 'done/', jobs)
}

async function append(tx: SpanTx): Promise<void> {
  let last = 0
  for await (const { key } of tx.scan({ prefix: 'log/', reverse: true, limit: 1 }))
    last = Number(decodeText(key).slice(4))
  await new Promise((resolve) => setTimeout(resolve, WORK_MS))
  tx.put(`log/${padded(last + 1)}`, '')
}

async function log({ client, jobs }: Site): Promise<() => Promise<void>> {
  for (let writer = 0; writer < 8; writer++) jobs.repeat('an append', () => client.transact(append))
  return () => expectKeys(client, 'log/', jobs)
}

async function expectKeys(client: SnapshotClient, prefix: string, jobs: Callers): Promise<void> {
  jobs.fail(
    `a job is missing from ${prefix}, or ran twice`,
    Math.abs((await client.count({ prefix })) - jobs.succeeded),
  )
}

/** A job takes a second for each page of rows. Meanwhile another client updates rows of that page, and a counter that the job shares. */
async function pagedJob({ cluster, client, jobs }: Site): Promise<() => Promise<void>> {
  await fill(client, 'rows/', ROWS)
  const rowAt = (offset: number): string => `rows/${padded(PAGE_ROWS * jobs.succeeded + offset)}`
  const writer = await connect(cluster)
  const updates = new Callers().repeat(
    'an update',
    () => writer.transact(countUp(rowAt(cluster.random.below(PAGE_ROWS)))),
    300,
  )
  updates.repeat('a count', () => writer.transact(countUp('statistics')), 300)
  const archive = async (tx: SpanTx): Promise<void> => {
    for await (const { key, value } of tx.scan({ start: rowAt(0), limit: PAGE_ROWS }))
      tx.put(`archived/${decodeText(key)}`, value)
    await countUp('statistics')(tx)
    await sleep(1_000)
  }
  jobs.repeat('a page', () => client.transact(archive))
  return async () => {
    await updates.stop()
    for (const failure of updates.failures) jobs.fail(failure)
    jobs.fail('a row was skipped', PAGE_ROWS * jobs.succeeded - (await client.count({ prefix: 'archived/' })))
  }
}

/** Sums rows, between which another client keeps moving amounts. */
async function report({ cluster, client, jobs }: Site): Promise<() => Promise<void>> {
  await fill(client, 'rows/', ROWS)
  const move = async (tx: SpanTx): Promise<void> => {
    const from = cluster.random.below(ROWS - 1)
    for (const [at, amount] of [
      [from, -1],
      [from + 1, 1],
    ] as const) {
      const key = `rows/${padded(at)}`
      tx.put(key, String(Number(decodeText(await tx.get(key))) + amount))
    }
  }
  const writer = await connect(cluster)
  const transfers = new Callers().repeat('a transfer', () => writer.transact(move), 20)
  jobs.repeat('a report', async () => {
    const total = await client.transact(async (tx) => {
      let sum = 0
      for await (const { value } of tx.scan({ prefix: 'rows/' })) sum += Number(decodeText(value))
      await sleep(200)
      await tx.get('currency')
      return sum
    })
    if (total !== 0) throw new Error(`the rows sum to ${total}`)
  })
  return async () => {
    await transfers.stop()
    for (const failure of transfers.failures) jobs.fail(failure)
  }
}

/** The application is a client with 30 appending callers, and its rate is that before it freezes. The bystander appends afterwards. */
async function frozenClient(): Promise<Measured> {
  const cluster = await startCluster()
  const other = await connect(cluster)
  const process = new ClientProcess(cluster)
  const [appends, bystander] = [new Callers(), new Callers()]
  process.enter(() => {
    const client = openClient({ endpoints: cluster.nodes.map(({ address }) => address) }, process.deps)
    for (let caller = 0; caller < 30; caller++) appends.repeat('an append', () => client.transact(append))
  })
  const rate = await rateOf(
    () => appends.succeeded,
    () => sleep(4_000),
  )
  process.freeze()
  for (let count = 0; count < 5; count++) await bystander.measure('an append', () => other.transact(append))
  // One turn lasts up to 5 s.
  return { ...figuresOf(appends, bystander), rate, unit: 'jobs/s', slowestMsMax: 6_000 }
}

export const jobs: Case[] = [
  simulated('jobs/work-queue', () => measure({ seconds: 4, between: ['m'] }, workQueue)),
  simulated('jobs/log', () => measure({ seconds: 4 }, log)),
  simulated('jobs/paged', async () => ({
    ...(await measure({ seconds: 12, between: ['p', `rows/${padded(ROWS - 1)}`] }, pagedJob)),
    // The bystander must not wait for a page.
    slowestMsMax: 500,
  })),
  simulated('jobs/report', () => measure({ seconds: 6, between: ['m'] }, report)),
  simulated('jobs/frozen-client', frozenClient),
]
