/**
 * The soak's key-value workloads. Their live data is bounded, but TTLs, locks and watches keep using new names, so that
 * anything that a node retains per name accumulates.
 */
import assert from 'node:assert'
import { randomBytes } from 'node:crypto'
import type { SnapshotClient } from '@base-kv/client/internal'
import { finishAll, STALL_MS, type Workload } from './workload.ts'

/** The first letters of the keys. Each begins in a range of its own. */
export const LETTERS = ['a', 'b', 'c'] as const
const KEYS = 2_000
const VALUE_BYTES = 1_000
const KEYS_PER_STEP = 15
const TTL_MS = 5_000
const ACCOUNTS = 9
const CHANGES_PER_WATCH = 20

const keyOf = (kind: string, index: number): string => `${LETTERS[index % LETTERS.length]}/${kind}/${index}`
const numberOf = (value: Uint8Array | undefined): number => Number(Buffer.from(value ?? []).toString())

/** Overwrites a fixed set of keys, and reads each value back just before it is replaced. */
export function keysWorkload(client: SnapshotClient): Workload {
  const acknowledged = new Map<string, { readonly value: Buffer; readonly revision: number }>()
  let next = 0
  async function check(key: string): Promise<void> {
    const written = acknowledged.get(key)
    if (!written) return
    const entry = await client.getEntry(key)
    // A higher revision comes from a write whose outcome was unknown.
    const isKept = entry && (entry.revision > written.revision || written.value.equals(entry.value))
    assert(isKept, `an acknowledged write of ${key} was lost`)
  }
  async function overwrite(): Promise<void> {
    const key = keyOf('key', next++ % KEYS)
    const value = randomBytes(VALUE_BYTES)
    await check(key)
    const { revision } = await client.txn({ writes: [{ put: { key, value } }] })
    acknowledged.set(key, { value, revision })
  }
  return {
    name: 'keys',
    intervalMs: 100,
    step: () => finishAll(Array.from({ length: KEYS_PER_STEP }, overwrite)),
    async verify() {
      const keys = [...acknowledged.keys()]
      while (keys.length > 0) await finishAll(keys.splice(0, 100).map(check))
    },
  }
}

/** Writes keys that must exist until their TTL ends, and be gone a minute later. */
function ttlWorkload(client: SnapshotClient): Workload {
  const written: { readonly key: string; readonly goneMs: number }[] = []
  let next = 0
  return {
    name: 'TTLs',
    intervalMs: 200,
    async step() {
      const key = keyOf('ttl', next++)
      const sentMs = performance.now()
      await client.put(key, 'x', { ttlMs: TTL_MS })
      written.push({ key, goneMs: performance.now() + TTL_MS + STALL_MS })
      assert((await client.get(key)) || performance.now() - sentMs >= TTL_MS, `${key} expired early`)
      const due = written.filter(({ goneMs }) => goneMs < performance.now())
      await finishAll(due.map(async ({ key }) => assert(!(await client.get(key)), `${key} did not expire`)))
      written.splice(0, due.length)
    },
  }
}

/** Increments a counter and waits for the event, on one watch that lasts the whole run. Short watches come and go beside it. */
function watchWorkload(client: SnapshotClient, signal: AbortSignal): Workload {
  const key = keyOf('watched', 1)
  const options = { signal, onStatus() {} }
  const watch = client.watch({ prefix: key }, options)
  const events = watch[Symbol.asyncIterator]()
  let seen = 0
  return {
    name: 'watches',
    intervalMs: 200,
    async step() {
      await watch.ready
      const count = await client.increment(key)
      assert(count > seen, `an acknowledged increment was lost: the counter is ${count} again`)
      while (seen < count) {
        const event = await events.next().catch((thrown) => assert.fail(`the watch failed: ${String(thrown)}`))
        assert(!event.done && numberOf(event.value.value) === ++seen, `the watch missed or repeated change ${seen}`)
      }
      if (count % CHANGES_PER_WATCH !== 0) return
      const short = client.watch({ prefix: keyOf('ttl', count) }, { ...options, initial: true, keepMs: STALL_MS })
      for await (const { caughtUp } of short.pages()) if (caughtUp) break
    },
  }
}

/** Two contenders take the same lock. Each adds to a counter without a transaction, which only the lock makes safe. */
function lockWorkload(client: SnapshotClient, signal: AbortSignal): Workload {
  const counter = keyOf('guarded', 2)
  const counts = new Set<number>()
  let next = 0
  async function contend(key: string): Promise<void> {
    const lock = await client.lock(key, { ttlMs: TTL_MS, signal })
    try {
      const count = numberOf(await client.get(counter)) + 1
      const writes = [{ put: { key: counter, value: String(count) } }]
      if (!(await client.txn({ checks: [lock.guard], writes })).succeeded) throw new Error(`${key} expired while held`)
      assert(!counts.has(count), `a write under the lock ${key} was lost`)
      counts.add(count)
    } finally {
      await lock.release()
    }
  }
  return {
    name: 'locks',
    intervalMs: 1_000,
    step() {
      const key = keyOf('lock', next++)
      return finishAll([contend(key), contend(key)])
    },
  }
}

/** Transfers between accounts in different ranges, counts the transfers, and audits both in a snapshot. */
function transactionWorkload(client: SnapshotClient): Workload {
  const counter = keyOf('transfers', 0)
  let acknowledged = 0
  return {
    name: 'transactions',
    intervalMs: 500,
    async step() {
      const amount = acknowledged + 1
      const changes = [
        [keyOf('account', amount % ACCOUNTS), -amount],
        [keyOf('account', (amount + 1) % ACCOUNTS), amount],
        [counter, 1],
      ] as const
      await client.transact(async (tx) => {
        for (const [key, delta] of changes) tx.put(key, String(numberOf(await tx.get(key)) + delta))
      })
      acknowledged++
      await using snapshot = await client.snapshot()
      let sum = 0
      for (const letter of LETTERS)
        for await (const { value } of snapshot.scan({ prefix: `${letter}/account/` })) sum += numberOf(value)
      assert(sum === 0, `transfers changed the sum of the accounts by ${sum}`)
      assert(numberOf(await snapshot.get(counter)) >= acknowledged, 'an acknowledged transfer was lost')
    },
  }
}

export const kvWorkloads = (client: SnapshotClient, signal: AbortSignal): Workload[] => [
  keysWorkload(client),
  ttlWorkload(client),
  watchWorkload(client, signal),
  lockWorkload(client, signal),
  transactionWorkload(client),
]
