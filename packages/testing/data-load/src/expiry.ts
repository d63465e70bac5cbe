/** Locks, TTLs and leases. */
import { text, type Workload } from './workload.ts'

/** In the name of every key that must eventually expire. */
export const EXPIRING = 'expiring'

const TTL_MS = 2_000

/** @returns a step that several workers run concurrently */
export function lockContest({ client, random, sleep, key, check }: Workload, signal: AbortSignal): () => Promise<void> {
  const lockKey = key(`${EXPIRING}-lock`)
  const fence = key('fence')
  let highest = 0
  return async () => {
    const earlier = highest
    const isPaused = random.below(8) === 0
    const lock = await client.lock(lockKey, { ttlMs: TTL_MS, keepAlive: !isPaused, signal })
    try {
      check(lock.token > earlier, `lock token ${lock.token} was issued after ${earlier}`)
      highest = Math.max(highest, lock.token)
      await sleep(isPaused ? 2 * TTL_MS : random.below(TTL_MS / 2))
      const writes = [{ put: { key: fence, value: String(lock.token) } }]
      const { succeeded, entries } = await client.txn({ checks: [lock.guard], writes, gets: [fence] })
      check(
        !succeeded || Number(text(entries[0]?.value)) < lock.token,
        'a former lock holder wrote after its successor',
      )
    } finally {
      await lock.release()
    }
  }
}

/** Renews a lease at about the time of its expiry, and abandons it with a key bound to it. */
export async function abandonLease({
  client,
  clock,
  clockRateMax,
  random,
  sleep,
  key,
  check,
}: Workload): Promise<void> {
  const id = `${EXPIRING}-${random.below(2 ** 32)}`
  const leaseKey = key(`${id}-lease`)
  const bound = key(`${id}-bound`)
  let sentMs = clock.monotonicMs()
  const { revision } = await client.txn({ writes: [{ put: { key: leaseKey, value: '', ttlMs: TTL_MS } }] })
  const lease = { key: leaseKey, revision }
  await client.put(bound, '', { lease })
  await sleep(TTL_MS / 2 + random.below(TTL_MS))
  const renewedMs = clock.monotonicMs()
  if (await client.renew(lease)) {
    sentMs = renewedMs
    await sleep(random.below(TTL_MS))
  }
  const [hasLease, hasBound] = (await client.txn({ gets: [leaseKey, bound] })).entries.map(Boolean)
  check(hasLease || clock.monotonicMs() - sentMs >= TTL_MS / clockRateMax, 'a key expired early')
  check(hasBound || !hasLease, 'a key expired before its lease')
  if (hasLease) return
  await sleep(random.below(TTL_MS))
  check(!(await client.renew(lease)), 'a key that was seen as expired could be renewed')
  check(hasBound || !(await client.get(bound)), 'a key that was seen as expired has returned')
}

/** Updates a key with a TTL and a leased one at about the time of their expiry. Both must still expire, and not early. */
export async function keepLifetimes({
  client,
  clock,
  clockRateMax,
  random,
  sleep,
  key,
  check,
}: Workload): Promise<void> {
  const id = `${EXPIRING}-${random.below(2 ** 32)}`
  const leaseKey = key(`${id}-lease`)
  const timed = key(`${id}-timed`)
  const bound = key(`${id}-bound`)
  const keys = [timed, bound]
  const sentMs = clock.monotonicMs()
  const { revision } = await client.txn({ writes: [{ put: { key: leaseKey, value: '', ttlMs: TTL_MS } }] })
  await client.batch([
    { put: { key: timed, value: 'old', ttlMs: TTL_MS } },
    { put: { key: bound, value: 'old', lease: { key: leaseKey, revision } } },
  ])
  await sleep(random.below(1.5 * TTL_MS))
  // Without the checks, a put after the expiry would create a permanent key.
  const { succeeded } = await client.txn({
    checks: keys.map((one) => ({ key: one, value: 'old' })),
    writes: keys.map((one) => ({ put: { key: one, value: 'new', keepTtl: true } })),
  })
  const { entries } = await client.txn({ gets: keys })
  const mayHaveEnded = clock.monotonicMs() - sentMs >= TTL_MS / clockRateMax
  check(mayHaveEnded || (succeeded && entries.every(Boolean)), 'a key that kept its lifetime expired early')
  for (const entry of entries)
    check(!entry || entry.ttlMs !== undefined || entry.lease !== undefined, 'a put with keepTtl made a key permanent')
}
