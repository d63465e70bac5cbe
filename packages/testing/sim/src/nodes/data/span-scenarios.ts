/** The locks on the spans that a transaction checks, and the increments that it has prepared. */
import { KvCommand } from '@base-kv/kv-store'
import { until } from '@base-kv/test-kit'
import { mergeAt } from '../../scripted/range-changes.ts'
import { expectEqual, type Scenario, split, values } from './scenario-steps.ts'
import { hold, splitAndLead } from './txn-steps.ts'

export const spanScenarios: Record<string, Scenario> = {
  async 'a checked span stays locked through a split and a merge, until its transaction commits'(cluster, [n1]) {
    const { client } = cluster
    await splitAndLead(cluster, n1, 'm')
    await client.put('n', '40', { ttlMs: 3_600_000 })
    const decide = hold(n1, KvCommand.decide, 'b')
    const committing = client.txn(
      { checks: [{ start: 'b', end: 'n', keys: [] }], writes: [{ increment: { key: 'n', delta: 2 } }] },
      { timeoutMs: 30_000 },
    )
    const { send } = await decide
    await split(cluster, 'f')
    await mergeAt(cluster, 'm')
    const written: string[] = []
    const write = (key: string) => client.put(key, '', { timeoutMs: 30_000 }).then(() => written.push(key))
    const inside = ['b', 'g', 'm1'].map(write)
    await write('a')
    await write('o')
    await until(
      'the writes in the span wait',
      () => written.length > 2 || cluster.nodes.some((one) => one.gateway.parkedCount > 0),
    )
    expectEqual('the keys written before the commit', written, ['a', 'o'])
    await send()
    expectEqual('the transaction succeeded', (await committing).succeeded, true)
    await Promise.all(inside)
    expectEqual('the counter', await values(cluster, 'n'), ['42'])
    expectEqual('the counter has its TTL', ((await client.getEntry('n'))?.ttlMs ?? 0) > 3_000_000, true)
  },

  async 'a span check waits for a transaction that has locked a new key in the span'(cluster, [n1]) {
    const { client } = cluster
    await splitAndLead(cluster, n1, 'm')
    const decide = hold(n1, KvCommand.decide, 'a')
    const adding = client.batch([{ put: { key: 'a', value: '' } }, { put: { key: 'x1', value: '' } }])
    const { send } = await decide
    let isAnswered = false
    const checking = client.txn({ checks: [{ prefix: 'x', keys: [] }] }).finally(() => (isAnswered = true))
    await until('the check waits', () => isAnswered || n1.gateway.parkedCount > 0)
    await send()
    await adding
    expectEqual('the span is empty', (await checking).succeeded, false)
  },
}
