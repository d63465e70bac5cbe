// A work queue: each job is completed once, and the job of a worker that has crashed goes to another.
//   base-kv cluster up --detach
//   node examples/work-queue/queue.ts                      # in a built clone, on Node.js 24
//   node node_modules/base-kv/dist/examples/work-queue.js  # in a project that has installed base-kv
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { decodeText, type KeyAt, openClient, type SnapshotClient } from 'base-kv/client'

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

async function enqueue(client: SnapshotClient, task: string): Promise<void> {
  const id = String(await client.increment(`${QUEUE}last-id`)).padStart(16, '0')
  await client.put(JOBS + id, task)
}

/** Claims the oldest job that no worker has. @returns undefined if there is none */
async function claim(client: SnapshotClient): Promise<Job | undefined> {
  const token = randomUUID()
  const job = await client.transact(async (tx) => {
    const claimed = new Set<string>()
    for await (const { key } of tx.scan({ prefix: CLAIMS })) claimed.add(decodeText(key).slice(CLAIMS.length))
    // Only the jobs that were read conflict, so producers can add others meanwhile.
    for await (const { key, value } of tx.scan({ prefix: JOBS, limit: claimed.size + 1 })) {
      const id = decodeText(key).slice(JOBS.length)
      if (claimed.has(id)) continue
      tx.put(CLAIMS + id, token, { ttlMs: CLAIM_TTL_MS })
      return { id, task: decodeText(value) }
    }
    return undefined
  })
  const entry = job && (await client.getEntry(CLAIMS + job.id))
  return job && entry && decodeText(entry.value) === token ? { ...job, claim: entry } : undefined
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
