// A work queue: each job is completed once, and the job of a worker that has crashed goes to another.
// Jobs start in approximately the order in which they were added.
//   base-kv cluster up --detach
//   node examples/work-queue/queue.ts                      # in a built clone
//   node node_modules/base-kv/dist/examples/work-queue.js  # in a project that has installed base-kv
import { setTimeout as sleep } from 'node:timers/promises'
import { decodeText, type KeyAt, type KeyValue, openClient, type SnapshotClient } from 'base-kv/client'

const QUEUE = 'work-queue/'
const [JOBS, CLAIMS, COMPLETED] = [`${QUEUE}jobs/`, `${QUEUE}claims/`, `${QUEUE}completed`]
const CLAIM_TTL_MS = 2_000
const endpoints = (process.env.BASE_KV_ENDPOINTS ?? '127.0.0.1:7701,127.0.0.1:7702,127.0.0.1:7703').split(',')

interface Job {
  readonly id: string
  readonly task: string
  /** A key with a TTL. Once it has expired, another worker may claim the job. */
  readonly claim: KeyAt
}

const idOf = (key: Uint8Array): string => decodeText(key).split('/').at(-1) ?? ''

async function enqueue(client: SnapshotClient, task: string): Promise<void> {
  const id = String(await client.increment(`${QUEUE}last-id`)).padStart(16, '0')
  await client.put(JOBS + id, task)
}

/** The oldest jobs that no worker had a moment ago. The more workers are busy, the more jobs it returns. */
async function freeJobs(client: SnapshotClient): Promise<KeyValue[]> {
  const claimed = new Set<string>()
  for await (const { key } of client.scan({ prefix: CLAIMS, keysOnly: true })) claimed.add(idOf(key))
  const free: KeyValue[] = []
  for await (const job of client.scan({ prefix: JOBS, limit: 2 * claimed.size + 1 })) {
    if (!claimed.has(idOf(job.key))) free.push(job)
  }
  return free
}

/**
 * Claims one of the oldest free jobs, so jobs start only approximately in order. The scans are outside the transaction,
 * and each worker picks at random; otherwise every claim would conflict with every other.
 * @returns undefined if there is none
 */
async function claim(client: SnapshotClient): Promise<Job | undefined> {
  for (;;) {
    const free = await freeJobs(client)
    const job = free[Math.floor(Math.random() * free.length)]
    if (!job) return undefined
    const id = idOf(job.key)
    const key = CLAIMS + id
    const { succeeded, revision } = await client.txn({
      // The job has not been completed, and has no claim.
      checks: [
        { key: job.key, relation: '>', revision: 0 },
        { key, revision: 0 },
      ],
      writes: [{ put: { key, value: '', ttlMs: CLAIM_TTL_MS } }],
    })
    if (succeeded) return { id, task: decodeText(job.value), claim: { key, revision } }
  }
}

/** Asks for more time. @returns false if the claim has expired */
const extend = (client: SnapshotClient, job: Job, ttlMs: number): Promise<boolean> => client.renew(job.claim, { ttlMs })

/** Add the job's own writes here to make them happen once. @returns false if the claim has expired */
async function complete(client: SnapshotClient, { id, claim: { key, revision } }: Job): Promise<boolean> {
  const { succeeded } = await client.txn({
    checks: [{ key, revision }],
    writes: [{ delete: { key: JOBS + id } }, { delete: { key } }, { increment: { key: COMPLETED } }],
  })
  return succeeded
}

async function work(client: SnapshotClient): Promise<void> {
  while ((await client.count({ prefix: JOBS })) > 0) {
    const job = await claim(client)
    if (!job) {
      await sleep(100)
      continue
    }
    if (job.task === 'render video') {
      if (!(await extend(client, job, 60_000))) continue
      await sleep(1.5 * CLAIM_TTL_MS)
    }
    if (await complete(client, job)) console.log(`completed: ${job.task}`)
  }
}

using client = openClient({ endpoints })
await client.deleteRange({ prefix: QUEUE })
for (const task of ['send invoice', 'render video', 'resize image', 'send reminder']) await enqueue(client, task)
console.log(`a worker crashes while it has: ${(await claim(client))?.task}`)
await Promise.all([work(client), work(client), work(client)])
console.log(`jobs completed: ${await client.getText(COMPLETED)}`)
