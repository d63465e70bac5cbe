/** What puts and deletes report, on simulated nodes. */
import { inspect } from 'node:util'
import { expect, jest } from '@jest/globals'
import { v1 } from '@base-kv/protocol'
import { type NodeCluster, noBalancers, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { KvCoprocessor } from '../src/index.ts'
import { encodePutReply } from '../src/put-reply.ts'

async function start(level: number): Promise<NodeCluster> {
  const cluster = await startNodes(1, { settings: noBalancers, latencyMs: 1, level })
  await until('the range is upgraded', () => cluster.nodes[0]!.range.level === level)
  return cluster
}

test('each put reports the revision of its key', async () => {
  const { client } = await start(6)
  const results = await Promise.all([
    client.put('a', '1'),
    client.putJson('b', {}),
    client.put('c', '', { ttlMs: 60_000 }),
    client.put('d', '1', { keepTtl: true }),
  ])
  const entries = await Array.fromAsync(client.scan({ metadata: true }))
  expect(results).toEqual(entries.map(({ revision }) => ({ revision })))
})

test('the reply to a put is encoded as protobufjs would, at every length', () => {
  for (let bits = 1; bits <= 53; bits++) {
    for (const revision of [2 ** (bits - 1), 2 ** bits - 1])
      expect([...encodePutReply(revision)]).toEqual([...v1.PutReply.encode({ revision }).finish()])
  }
})

test('of concurrent deletes, exactly one finds the key, even if its value is empty', async () => {
  const { client } = await start(6)
  await client.put('a', '')
  const results = await Promise.all([client.delete('a'), client.delete('a'), client.delete('absent')])
  expect(results).toEqual([{ found: true }, { found: false }, { found: false }])
})

test('a delete reads its value once, also to take it out of the expiry index', async () => {
  const { client, nodes } = await start(6)
  await client.put('a', '1', { ttlMs: 60_000 })
  // Until a new leader has caught up with expiry, it also checks whether the key is overdue.
  await sleep(10_000)
  const { machine, range } = nodes[0]!
  using reads = jest.spyOn(machine.process!.storage!.data.range(range.id), 'getStored')
  expect(await client.delete('a')).toEqual({ found: true })
  expect(reads.mock.calls.filter(([space]) => space === 'user')).toHaveLength(1)
})

test('at level 5, where a delete reports nothing, its key is not loaded in advance', async () => {
  const { client } = await start(5)
  // Only commands of some size are sampled while reads are fast.
  const key = 'k'.repeat(1_000)
  await client.put(key, '1')
  using rehearsals = jest.spyOn(KvCoprocessor.prototype, 'rehearse')
  await client.delete(key)
  expect(rehearsals).not.toHaveBeenCalled()
  await client.increment(key)
  expect(rehearsals).toHaveBeenCalled()
})

test('a retry gets the result of the attempt whose reply was lost', async () => {
  const { client, nodes } = await start(6)
  const { gateway } = nodes[0]!
  const execute = gateway.execute.bind(gateway)
  let lost = 0
  gateway.execute = (request, reply) =>
    execute(request, request.requestId?.isRetry === false ? () => void lost++ : reply)
  const { revision } = await client.put('a', '1', { timeoutMs: 60_000 })
  expect(revision).toBe((await client.getEntry('a'))!.revision)
  expect([await client.delete('a', { timeoutMs: 60_000 }), lost]).toEqual([{ found: true }, 2])
})

test('at level 5 the writes succeed, and only reading a result that is unknown fails', async () => {
  const { client } = await start(5)
  const [put, deleted] = [await client.put('a', '1'), await client.delete('a')]
  expect(() => put.revision).toThrow('the write was applied, but "revision" needs feature level 6')
  expect(() => deleted.found).toThrow('"found" needs feature level 6')
  expect([JSON.stringify(put), inspect(deleted), { ...deleted }]).toEqual(['{}', '{}', {}])
  expect((await client.put('a', '1', { ttlMs: 60_000 })).revision).toBeGreaterThan(0)
})
