import { KvCommand } from '@base-kv/kv-store'
import { v1 } from '@base-kv/protocol'
import type { NodeCluster } from '../../scripted/node-cluster.ts'
import { lead, mergeAt } from '../../scripted/range-changes.ts'
import { bytes, text } from '../../scripted/requests.ts'
import { sleep } from '../../scripted/simulation.ts'
import {
  command,
  expectEqual,
  expectWithin,
  outcomeOf,
  restartAll,
  type Scenario,
  split,
  values,
} from './scenario-steps.ts'

const DAY_MS = 86_400_000

/** Stands for a backlog of expired keys: no sweeper gets any further in the index. */
function stallSweepers({ nodes }: NodeCluster): void {
  for (const { store } of nodes) store.expiryIndex.read = () => new Promise(() => {})
}

export const expiryScenarios: Record<string, Scenario> = {
  async 'a TTL keeps running through split, merge and failover'(cluster, [, n2]) {
    const startMs = performance.now()
    for (const key of ['x', 'y']) await cluster.client.put(key, 'v', { ttlMs: 15_000 })
    await cluster.client.put('y', 'permanent')
    await sleep(5_000)
    await split(cluster, 'm', 't')
    await mergeAt(cluster, 't')
    await lead(cluster, 'x', n2)
    n2.crash()
    await sleep(startMs + 14_800 - performance.now())
    expectEqual('before the end', await values(cluster, 'x'), ['v'])
    await sleep(4_500)
    expectEqual('after the end', await values(cluster, 'x', 'y'), [undefined, 'permanent'])
  },

  async 'a long TTL survives a restart, and one wrong clock does not shorten it'(cluster, [n1]) {
    await lead(cluster, 'a', n1)
    n1.machine.wallSkewMs = -DAY_MS
    const startMs = performance.now()
    await cluster.client.put('a', 'v', { ttlMs: 70_000 })
    await sleep(30_000)
    n1.machine.wallSkewMs = DAY_MS
    await restartAll(cluster)
    await values(cluster, 'a')
    await lead(cluster, 'a', n1)
    await sleep(startMs + 69_500 - performance.now())
    expectEqual('before the end', await values(cluster, 'a'), ['v'])
    await sleep(5_000)
    expectEqual('after the end', await values(cluster, 'a'), [undefined])
  },

  async 'a renewal defeats an expire command that is already on its way'(cluster) {
    const lease = await cluster.client.lease({ key: 'a', value: 'v', keepAlive: false })
    await lease.renew()
    const keys = [{ key: bytes('a'), revision: lease.revision }]
    await command(cluster, 'a', KvCommand.expire, v1.RemoveRequest.encode({ keys }).finish())
    expectEqual('the key', await values(cluster, 'a'), ['v'])
  },

  async 'leased keys live as long as their lease, which never returns'(cluster) {
    const { client } = cluster
    await split(cluster, 'm')
    const lease = await client.lease({ key: 'a', ttlMs: 8_000 })
    await client.put('x', 'v', { lease })
    await restartAll(cluster)
    await sleep(15_000)
    expectEqual('while it is renewed', await values(cluster, 'x'), ['v'])
    await client.put('a', 'another lease', { ttlMs: 60_000 })
    expectEqual('a put with the ended lease', await outcomeOf(client.put('y', 'v', { lease })), 'LeaseEnded')
    await sleep(3_000)
    expectEqual('afterwards', await values(cluster, 'x', 'y'), [undefined, undefined])
    expectEqual('the holder is told', lease.signal.aborted, true)
  },

  async 'a paused lock holder is fenced'({ client }) {
    const paused = await client.lock('lock', { ttlMs: 2_000, keepAlive: false })
    await using next = await client.lock('lock')
    expectEqual('the first holder gave up before', paused.signal.aborted, true)
    expectEqual('the token rises', next.token > paused.token, true)
    await paused.release()
    const guards = await Promise.all([paused, next].map(({ guard }) => client.txn({ checks: [guard] })))
    expectEqual(
      'guards',
      guards.map(({ succeeded }) => succeeded),
      [false, true],
    )
  },

  async 'many long keys expire on time, and not early'(cluster, [n1, n2]) {
    const { client } = cluster
    await lead(cluster, 'a', n1)
    // They take several pages of the index.
    for (let batch = 0; batch < 2; batch++) {
      const keys = Array.from({ length: 170 }, (_, index) => `${batch}/${index}`.padEnd(16_384))
      await client.txn({ writes: keys.map((key) => ({ put: { key, value: '', ttlMs: 5_000 } })) })
    }
    await sleep(3_000)
    const late = 'late'.padEnd(16_384)
    await client.put(late, 'v', { ttlMs: 8_000 })
    const writtenMs = performance.now()
    // A new leader judges every key by its age.
    await lead(cluster, 'a', n2)
    await sleep(writtenMs + 7_500 - performance.now())
    expectEqual('before its end', await values(cluster, late), ['v'])
    await sleep(1_000)
    expectEqual('keys left', await client.count(), 0)
  },

  async 'a replica that got its keys in a snapshot expires them without being asked'(cluster, [n1, n2, n3]) {
    const { client } = cluster
    const rangeId = (await cluster.leaderOf('')).range.id
    await client.changeReplicas({ rangeId, voters: [n1.id, n2.id], timeoutMs: 30_000 })
    const lease = await client.lease({ key: 'lease', value: 'v', ttlMs: 40_000, keepAlive: false })
    await client.put('leased', 'v', { lease })
    await client.put('long', 'v', { ttlMs: 61_000 })
    await sleep(15_000)
    await client.changeReplicas({ rangeId, voters: [n1.id, n2.id, n3.id], timeoutMs: 30_000 })
    await lead(cluster, 'a', n3)
    const stored = () => ['lease', 'leased', 'long'].map((key) => client.get(key, { consistency: 'stale' }))
    expectEqual('at first', (await Promise.all(stored())).map(text), ['v', 'v', 'v'])
    await sleep(48_000)
    expectEqual('in the end', await Promise.all(stored()), [undefined, undefined, undefined])
  },

  async 'no request treats a key as alive while its deletion is behind'(cluster) {
    const { client } = cluster
    await split(cluster, 'm')
    const ttlMs = 61_000
    const keys = ['count/1', 'count/2', 'get', 'increment', 'scan/1', 'scan/3', 'set', 'txn', 'up/1', 'up/3', 'wide']
    await client.txn({ writes: keys.map((key) => ({ put: { key, value: '7', ttlMs } })) })
    await client.batch(['scan/2', 'up/2'].map((key) => ({ put: { key, value: 'permanent' } })))
    const lease = await client.lease({ key: 'lease', ttlMs: 60_000, keepAlive: false })
    await client.put('of the lease', 'v', { lease })
    const renewed = await client.lease({ key: 'renewed', ttlMs: 60_000, keepAlive: false })
    await client.lock('lock', { ttlMs: 60_000, keepAlive: false })
    await sleep(59_000)
    stallSweepers(cluster)
    await expectWithin(cluster, 'the waiter for the lock', 3_000, client.lock('lock'))
    await sleep(3_000)

    expectEqual('get', await values(cluster, 'get', 'of the lease'), [undefined, undefined])
    expectEqual('count', await client.count({ prefix: 'count/' }), 0)
    for (const [prefix, reverse] of [
      ['scan/', false],
      ['up/', true],
    ] as const) {
      const found = await Array.fromAsync(client.scan({ prefix, reverse, limit: 1 }), ({ key }) => text(key))
      expectEqual('scan', found, [`${prefix}2`])
    }
    expectEqual('increment', await client.increment('increment'), 1)
    expectEqual('compare and set', (await client.compareAndSet('set', { expect: '7', value: '8' })).succeeded, false)
    expectEqual('renewal', await client.renew(renewed), false)
    expectEqual('transaction', (await client.txn({ checks: [{ key: 'txn', value: '7' }] })).succeeded, false)
    expectEqual('across ranges', (await client.txn({ gets: ['a', 'wide'] })).entries, [undefined, undefined])
  },

  async 'a key that was seen as expired stays so after a failover'(cluster, [n1]) {
    const { client } = cluster
    await lead(cluster, 'a', n1)
    await sleep(4_000)
    const { revision } = await client.txn({
      writes: ['a', 'b'].map((key) => ({ put: { key, value: '', ttlMs: 3_000 } })),
    })
    await sleep(2_000)
    stallSweepers(cluster)
    await sleep(4_000)
    expectEqual('a get', await values(cluster, 'a'), [undefined])
    {
      await using snapshot = await client.snapshot({ prefix: 'b' })
      expectEqual('a snapshot', await snapshot.get('b'), undefined)
    }
    n1.crash()
    for (const key of ['a', 'b'])
      expectEqual('a renewal in the grace period', await client.renew({ key, revision }), false)
  },
}
