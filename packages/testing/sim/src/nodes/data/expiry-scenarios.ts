import { KvCommand } from '@base-kv/kv-store'
import { v1 } from '@base-kv/protocol'
import { lead, mergeAt } from '../../scripted/range-changes.ts'
import { bytes } from '../../scripted/requests.ts'
import { sleep } from '../../scripted/simulation.ts'
import { command, expectEqual, outcomeOf, restartAll, type Scenario, split, values } from './scenario-steps.ts'

const DAY_MS = 86_400_000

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

  async 'keys that overflow the timer queue still expire, and not early'(cluster) {
    const { client } = cluster
    // The queue weighs keys by their length: fewer than 800 of these fit.
    for (let batch = 0; batch < 5; batch++) {
      const keys = Array.from({ length: 170 }, (_, index) => `${batch}/${index}`.padEnd(16_384))
      await client.txn({ writes: keys.map((key) => ({ put: { key, value: '', ttlMs: 5_000 } })) })
    }
    await sleep(3_000)
    const late = 'late'.padEnd(16_384)
    await client.put(late, 'v', { ttlMs: 8_000 })
    await sleep(7_500)
    expectEqual('before its end', await values(cluster, late), ['v'])
    await sleep(15_000)
    expectEqual('keys left', await client.count(), 0)
  },
}
