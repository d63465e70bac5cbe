import { KvCommand } from '@base-kv/kv-store'
import { v1 } from '@base-kv/protocol'
import { bytes, expectEqual, outcomeOf, type Scenario } from './scenario-cluster.ts'

const DAY_MS = 86_400_000

export const expiryScenarios: Record<string, Scenario> = {
  async 'a TTL keeps running through split, merge and failover'(cluster) {
    const startMs = cluster.nowMs
    for (const key of ['x', 'y']) await cluster.client.put(key, 'v', { ttlMs: 15_000 })
    await cluster.client.put('y', 'permanent')
    await cluster.sleep(5_000)
    await cluster.split('m', 't')
    await cluster.merge('m', 'x')
    await cluster.lead('x', 1)
    await cluster.outside(() => cluster.machine(1).crash('kill'))
    await cluster.sleep(startMs + 14_800 - cluster.nowMs)
    expectEqual('before the end', await cluster.values('x'), ['v'])
    await cluster.sleep(4_500)
    expectEqual('after the end', await cluster.values('x', 'y'), [undefined, 'permanent'])
  },

  async 'a long TTL survives a restart, and one wrong clock does not shorten it'(cluster) {
    await cluster.lead('a', 0)
    cluster.machine(0).wallSkewMs = -DAY_MS
    const startMs = cluster.nowMs
    await cluster.client.put('a', 'v', { ttlMs: 70_000 })
    await cluster.sleep(30_000)
    cluster.machine(0).wallSkewMs = DAY_MS
    await cluster.restartAll()
    await cluster.values('a')
    await cluster.lead('a', 0)
    await cluster.sleep(startMs + 69_500 - cluster.nowMs)
    expectEqual('before the end', await cluster.values('a'), ['v'])
    await cluster.sleep(5_000)
    expectEqual('after the end', await cluster.values('a'), [undefined])
  },

  async 'a renewal defeats an expire command that is already on its way'(cluster) {
    const lease = await cluster.client.lease({ key: 'a', value: 'v', keepAlive: false })
    await lease.renew()
    const keys = [{ key: bytes('a'), revision: lease.revision }]
    await cluster.command('a', KvCommand.expire, v1.RemoveRequest.encode({ keys }).finish())
    expectEqual('the key', await cluster.values('a'), ['v'])
  },

  async 'leased keys live as long as their lease, which never returns'(cluster) {
    const { client } = cluster
    await cluster.split('m')
    const lease = await client.lease({ key: 'a', ttlMs: 8_000 })
    await client.put('x', 'v', { lease })
    await cluster.restartAll()
    await cluster.sleep(15_000)
    expectEqual('while it is renewed', await cluster.values('x'), ['v'])
    await client.put('a', 'another lease', { ttlMs: 60_000 })
    expectEqual('a put with the ended lease', await outcomeOf(client.put('y', 'v', { lease })), 'LeaseEnded')
    await cluster.sleep(3_000)
    expectEqual('afterwards', await cluster.values('x', 'y'), [undefined, undefined])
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
    await cluster.sleep(3_000)
    const late = 'late'.padEnd(16_384)
    await client.put(late, 'v', { ttlMs: 8_000 })
    await cluster.sleep(7_500)
    expectEqual('before its end', await cluster.values(late), ['v'])
    await cluster.sleep(15_000)
    expectEqual('keys left', await client.count(), 0)
  },
}
