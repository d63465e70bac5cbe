/** Liveness of expiry, leases and locks: what should expire does, what should live does, and waiters are served. */
import type { SnapshotClient } from '@base-kv/client/internal'
import type { ClusterNode, NodeCluster } from '../../scripted/node-cluster.ts'
import { lead } from '../../scripted/range-changes.ts'
import { sleep } from '../../scripted/simulation.ts'
import { expectEqual, outcomeOf, type Scenario, split, values } from './scenario-steps.ts'

/** The bound in docs/data-api.md. */
const EXPIRY_DELAY_MAX_MS = 8_000

/** Repeats `step` in several workers until the returned function is called. */
function repeat(workers: number, step: (worker: number) => Promise<unknown>): () => Promise<void> {
  const state = { isRunning: true }
  const all = Array.from({ length: workers }, async (_, worker) => {
    await sleep(worker)
    while (state.isRunning) await step(worker)
  })
  return async () => {
    state.isRunning = false
    await Promise.all(all)
  }
}

async function durationMs(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now()
  await work()
  return performance.now() - startMs
}

async function expectExpiry(cluster: NodeCluster, ttlMs: number, disturb: () => Promise<unknown>): Promise<void> {
  const startMs = performance.now()
  await cluster.client.put('a', 'v', { ttlMs })
  const stop = repeat(1, disturb)
  await sleep(startMs + ttlMs - 500 - performance.now())
  expectEqual('before the end', await values(cluster, 'a'), ['v'])
  await sleep(startMs + ttlMs + EXPIRY_DELAY_MAX_MS - performance.now())
  expectEqual('after the bound', await values(cluster, 'a'), [undefined])
  await stop()
}

/** Leaves the range of `key` with one replica, and crashes its node. */
async function loseRange(cluster: NodeCluster, key: string, node: ClusterNode): Promise<void> {
  const { range } = await cluster.leaderOf(key)
  await cluster.client.changeReplicas({ rangeId: range.id, voters: [node.id], timeoutMs: 30_000 })
  await sleep(2_000)
  node.crash()
}

/** Queues waiters one after another. Each holds the lock for `holdMs`. */
async function queueUp(client: SnapshotClient, count: number, holdMs: number): Promise<{ served: Promise<number[]> }> {
  const order: number[] = []
  const all: Promise<void>[] = []
  for (let waiter = 0; waiter < count; waiter++) {
    all.push(
      client.lock('lock').then(async (lock) => {
        order.push(waiter)
        await sleep(holdMs)
        await lock.release()
      }),
    )
    await sleep(50)
  }
  return { served: Promise.all(all).then(() => order) }
}

const upTo = (count: number): number[] => Array.from({ length: count }, (_, index) => index)

export const coordinationScenarios: Record<string, Scenario> = {
  async 'overlapping guard checks delay neither expiry nor a writer'(cluster, [n1, n2]) {
    const { client, random } = cluster
    await split(cluster, 'm')
    await lead(cluster, 'a', n1)
    await lead(cluster, 'x', n2)
    await client.put('flag', 'v')
    // The new leader's grace period passes.
    await sleep(3_000)
    const lock = await client.lock('lock', { ttlMs: 2_000, keepAlive: false })
    // With more time, the key would be deleted even if the command did not wait for its turn.
    const overdue = sleep(2_400)
    const stop = repeat(12, async (worker) => {
      const checks = [lock.guard, { key: 'flag', value: 'v' }]
      await client.txn({ checks, writes: [{ put: { key: `x${worker}`, value: '' } }] })
      await sleep(random.below(4))
    })
    await sleep(500)
    expectEqual('a put is prompt', (await durationMs(() => client.put('flag', 'v'))) < 500, true)
    await overdue
    expectEqual('the lock', await values(cluster, 'lock'), [undefined])
    await stop()
  },

  async 'frequent leader transfers extend a TTL only up to the bound'(cluster, nodes) {
    let transfers = 0
    await expectExpiry(cluster, 5_000, async () => {
      await lead(cluster, 'a', nodes[transfers++ % 3] ?? nodes[0])
      await sleep(2_000)
    })
  },

  async 'a rolling restart extends a TTL only up to the bound'(cluster, nodes) {
    let restarts = 0
    await expectExpiry(cluster, 30_000, async () => {
      const node = nodes[restarts++ % 3] ?? nodes[0]
      if (restarts % 2 === 0) node.crash()
      else await node.stop()
      await node.start()
      await sleep(2_000)
      await lead(cluster, 'a', node)
      await sleep(2_000)
    })
  },

  async 'leases survive an outage longer than their TTL, and a lock reports it on time'(cluster, [n1, n2, n3]) {
    const { client } = cluster
    await lead(cluster, 'a', n1)
    const leases = await Promise.all(upTo(40).map((index) => client.lease({ key: `lease${index}`, ttlMs: 5_000 })))
    const lock = await client.lock('lock', { ttlMs: 5_000 })
    const slow = await client.txn({ writes: [{ put: { key: 'slow', value: 'v', ttlMs: 5_000 } }] })
    n2.crash()
    n3.crash()
    await sleep(5_000)
    expectEqual('the lock has ended', lock.signal.aborted, true)
    await sleep(9_000)
    expectEqual('a lease is not confirmed', leases[0]?.validForMs, 0)
    await Promise.all([n2.start(), n3.start()])
    await values(cluster, 'slow')
    await sleep(2_000)
    expectEqual('a renewal within the grace period', await client.renew({ key: 'slow', revision: slow.revision }), true)
    await sleep(13_000)
    expectEqual('ended leases', leases.filter(({ signal, validForMs }) => signal.aborted || !validForMs).length, 0)
    expectEqual('keys', await client.count(), leases.length)
  },

  async 'transactions that need a lost range do not hold the keys of a healthy one'(cluster, [n1, , n3]) {
    const { client } = cluster
    await split(cluster, 'm')
    await lead(cluster, 'a', n1)
    await loseRange(cluster, 'z', n3)
    const stop = repeat(4, () => outcomeOf(client.batch(['a', 'z'].map((key) => ({ put: { key, value: 'txn' } })))))
    const delaysMs: number[] = []
    for (let round = 0; round < 40; round++) {
      await sleep(400)
      delaysMs.push(await durationMs(() => (round % 2 === 0 ? client.get('a') : client.put('a', 'put'))))
    }
    expectEqual('slow calls', delaysMs.filter((delayMs) => delayMs > 1_000).length, 0)
    await n3.start()
    await client.batch(['a', 'z'].map((key) => ({ put: { key, value: 'txn' } })))
    await stop()
    expectEqual('after the range is back', await values(cluster, 'a', 'z'), ['txn', 'txn'])
  },

  async 'a lease in a lost range does not keep the keys of other leases alive'(cluster, [n1, , n3]) {
    const { client } = cluster
    await split(cluster, 'f', 'm')
    for (const key of ['a', 'x']) await lead(cluster, key, n1)
    const lost = await client.lease({ key: 'g', ttlMs: 60_000, keepAlive: false })
    const ending = await client.lease({ key: 'x', ttlMs: 60_000 })
    await client.put('a', 'v', { lease: lost })
    await client.put('b', 'v', { lease: ending })
    await loseRange(cluster, 'g', n3)
    await sleep(5_000)
    await ending.release()
    await sleep(2_500)
    expectEqual('the leased keys', await values(cluster, 'a', 'b'), ['v', undefined])
    await n3.start()
    await values(cluster, 'g')
  },

  async 'lock waiters are served in order, also by a new leader'(cluster, [n1, n2]) {
    const { client } = cluster
    await lead(cluster, 'lock', n1)
    const first = await client.lock('lock')
    const { served } = await queueUp(client, 20, 400)
    await first.release()
    const again = client.lock('lock')
    await sleep(2_000)
    await lead(cluster, 'lock', n2)
    await sleep(2_000)
    await lead(cluster, 'lock', n1)
    await sleep(1_000)
    // The waiters are connected to this node, and return in any order.
    n1.crash()
    const last = await again
    const order = await Promise.race([served, sleep(1_000)])
    expectEqual('the order before the first holder is served again', order, upTo(20))
    await last.release()
    await n1.start()
  },

  async 'a release wakes one waiter'(cluster, [n1]) {
    const { client } = cluster
    await lead(cluster, 'lock', n1)
    const first = await client.lock('lock', { ttlMs: 60_000 })
    const { served } = await queueUp(client, 30, 0)
    const writes = (): number => n1.gateway.carriedOut.get('kv.store')?.writes ?? 0
    const before = writes()
    const tookMs = await durationMs(() => first.release().then(() => served))
    expectEqual('writes: one claim and one release per waiter', writes() - before, 2 * 30 + 1)
    expectEqual('no handover waits for a timeout', tookMs < 1_500, true)
  },

  async 'increments neither restart a TTL nor keep its key from expiring'(cluster) {
    const seen: number[] = []
    const stop = repeat(4, async () => seen.push(await cluster.client.increment('n', 1, { ttlMs: 1_500 })))
    await sleep(4_000)
    await stop()
    expectEqual('times that the counter began', seen.filter((value) => value === 1).length, 3)
  },
}
