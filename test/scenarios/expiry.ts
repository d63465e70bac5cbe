/** A rate limiter whose counters all end together, beside documents, and a lock whose holders die while nodes restart. */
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
  smallPuts,
  startCluster,
  times,
} from './scenario.ts'

const DOCUMENTS = 200
const COUNTERS = 5_000
const COUNTER_TTL_MS = 8_000
const LOCK_TTL_MS = 2_000

async function expire(isRestarted: boolean): Promise<Measured> {
  const cluster = await startCluster()
  const client = await connect(cluster)
  await client.batch(
    times(DOCUMENTS, (at) => ({ put: { key: `documents/${padded(at)}`, value: Buffer.alloc(2_048) } })),
  )
  for (let from = 0; from < COUNTERS; from += 1_000)
    await client.batch(
      times(1_000, (at) => ({ increment: { key: `rate/${padded(from + at)}`, ttlMs: COUNTER_TTL_MS } })),
    )
  const bystander = smallPuts(await connect(cluster))
  const lateMsMax = isRestarted ? 8_000 : 2_000
  let endsMs = Number.POSITIVE_INFINITY
  const holders = new Callers().repeat('the lock', async () => {
    await client.lock('lock', { ttlMs: LOCK_TTL_MS, keepAlive: false })
    const lateMs = performance.now() - endsMs
    endsMs = performance.now() + LOCK_TTL_MS
    if (lateMs > lateMsMax) throw new Error('the lock of a dead holder was freed late')
  })
  const rate = await rateOf(
    () => holders.succeeded,
    async () => {
      await sleep(3_000)
      for (const node of isRestarted ? cluster.nodes : []) {
        await node.stop()
        await node.start()
        await sleep(2_000)
      }
      await sleep(15_000)
    },
  )
  if ((await client.count({ prefix: 'rate/' })) > 0) holders.fail('counters have outlived their TTL')
  await Promise.all([holders.stop(), bystander.stop()])
  return { ...figuresOf(holders, bystander), rate: 60 * rate, unit: 'locks/min' }
}

export const expiry: Case[] = [
  simulated('expiry/steady', () => expire(false)),
  simulated('expiry/restarts', () => expire(true)),
]
