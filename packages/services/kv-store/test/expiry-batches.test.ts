/** How many expired keys one command deletes, on simulated nodes. */
import { expect, jest } from '@jest/globals'
import { v1 } from '@base-kv/protocol'
import { noBalancers, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { Expirer } from '../src/expiry/expirer.ts'

/** The number of log entries that delete these keys after their lease has ended. */
async function entriesToExpire(keys: number, valueBytes: number): Promise<number> {
  const { client, nodes } = await startNodes(1, { settings: noBalancers, latencyMs: 1 })
  await until('the range is upgraded', () => nodes.every(({ range }) => range.level >= 4))
  const lease = await client.lease({ ttlMs: 60_000 })
  for (let at = 0; at < keys; at++) await client.put(`key/${at}`, Buffer.alloc(valueBytes), { lease })
  await client.delete(lease.key)
  const before = nodes[0]!.range.applied
  await sleep(5_000)
  expect(await client.count({ prefix: 'key/' })).toBe(0)
  return nodes[0]!.range.applied - before
}

test('small values expire 128 at a time', async () => {
  expect(await entriesToExpire(256, 100)).toBe(2)
})

test('large values expire a few megabytes at a time', async () => {
  expect(await entriesToExpire(24, 1_000_000)).toBe(5)
})

test('readers that find the same overdue keys share their deletes', async () => {
  const { client, nodes } = await startNodes(3, { settings: noBalancers, latencyMs: 20 })
  await until('the range is upgraded', () => nodes.every(({ range }) => range.level >= 4))
  const keys = Array.from({ length: 1_024 }, (_, at) => `key/${at}`)
  await client.batch(keys.map((key) => ({ put: { key, value: '', ttlMs: 5_000 } })))
  const ended = sleep(5_000)
  const sent = jest.spyOn(v1.RemoveRequest, 'encode')
  const behind = jest.spyOn(Expirer.prototype, 'isBehind', 'get').mockReturnValue(true)
  await ended
  const counts = await Promise.all(Array.from({ length: 8 }, () => client.count({ prefix: 'key/' })))
  const deletes = sent.mock.calls.flatMap(([{ keys: named }]) => named)
  for (const spy of [sent, behind]) spy.mockRestore()
  expect(counts).toEqual(Array(8).fill(0))
  expect(deletes).toHaveLength(keys.length)
})
