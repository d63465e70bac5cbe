/** How long complete nodes remember idempotency keys. The data scenarios add a restart with one wrong clock. */
import { expect } from '@jest/globals'
import { KEYED_WRITE_SEEN, limits } from '@base-kv/base'
import { LATEST_LEVEL } from '@base-kv/landscape'
import { v1 } from '@base-kv/protocol'
import {
  bytes,
  changeReplicas,
  type ClusterNode,
  floodRequestTable,
  incrementOnce,
  lead,
  mergeAt,
  noBalancers,
  type NodeCluster,
  sleep,
  smallRequestTables,
  splitAt,
  startNodes,
  test,
} from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { encodeExpiredRecords } from '../../../services/kv-store/src/commands/idempotency.ts'
import { KvCommand } from '../../../services/kv-store/src/kv-commands.ts'
import { reaches, startAtLevel } from '../../cli/test/upgrade-cluster.ts'

const MINUTE_MS = 60_000
const options = { settings: noBalancers, limits: smallRequestTables }

/** The keys of the idempotency records in all replicas of a node. */
const recordsOf = (node: ClusterNode): Promise<Uint8Array[]> =>
  node.run(async () => {
    const keys: Uint8Array[] = []
    const { data } = node.machine.process!.storage!
    for (const range of data.ranges) {
      await using view = data.range(range).readView()
      await using scan = view.scan('idempotency', { start: null, end: null })
      for (let page = await scan.next(); page.length > 0; page = await scan.next())
        keys.push(...page.map(([key]) => key))
    }
    return keys
  })

const recordCounts = async (c: NodeCluster) => (await Promise.all(c.running.map(recordsOf))).map(({ length }) => length)

const call = (node: ClusterNode, method: string, body: Uint8Array, key: string) =>
  node.cluster
    .channel(node)
    .unary(`/basekv.v1.KV/${method}`, body, { metadata: { 'idempotency-key': key }, deadlineMs: 5_000 })

/** A simulation cannot last for more than an hour. */
function advanceClocks(c: NodeCluster, byMs: number): void {
  for (const { machine } of c.nodes) machine.wallSkewMs += byMs
}

test('a key is remembered for an hour, and its record is deleted in the next quarter of an hour', async () => {
  const c = await startNodes(3, options)
  const [node] = c.nodes as [ClusterNode]
  expect(await incrementOnce(node, 'a', 'old')).toBe(1)
  await floodRequestTable(c)
  // The sweep in the 31st minute then comes in the last minute of the window.
  advanceClocks(c, 28.5 * MINUTE_MS)
  await sleep(31.25 * MINUTE_MS - c.stage.world.heap.now)
  expect([await incrementOnce(node, 'a', 'old'), await incrementOnce(node, 'a', 'new')]).toEqual([1, 2])
  await sleep(16 * MINUTE_MS)
  expect(await recordCounts(c)).toEqual([1, 1, 1])
  expect([await incrementOnce(node, 'a', 'new'), await incrementOnce(node, 'a', 'old')]).toEqual([2, 3])
})

test('a sweep deletes several pages of records, and continues after a failover', async () => {
  const c = await startNodes(3, options)
  const leader = await c.leader()
  const put = v1.PutRequest.encode({ key: Buffer.alloc(limits.keyBytesMax) }).finish()
  await Promise.all(Array.from({ length: 100 }, (_, n) => call(leader, 'Put', put, `${n}`)))
  advanceClocks(c, limits.idempotencyWindowMs)
  await sleep(55_000)
  const { applied } = leader.range
  await until('the sweep begins', () => leader.range.applied > applied)
  leader.crash()
  expect(Math.min(...(await recordCounts(c)))).toBeGreaterThan(0)
  await sleep(10_000)
  expect(await recordCounts(c)).toEqual([0, 0])
})

test('a delayed command deletes no record that is still needed, nor one of another range', async () => {
  const c = await startNodes(1, options)
  const node = await c.leader()
  for (const key of ['a', 'z']) await incrementOnce(node, key, 'one')
  await splitAt(c, 'm')
  const keys = await recordsOf(node)
  const expire = async (inMs: number) => {
    const body = encodeExpiredRecords(keys, Math.floor(c.clock.wallMs()) + inMs)
    const { range } = await c.leaderOf('a')
    await node.run(() => new Promise((done) => range.propose(KvCommand.expireIdempotencyRecords, body, done)))
    return (await recordsOf(node)).map(([first]) => String.fromCharCode(first!))
  }
  expect(await expire(59 * MINUTE_MS)).toEqual(['a', 'z'])
  expect(await expire(61 * MINUTE_MS)).toEqual(['z'])
})

test('writes of every kind are remembered through a split, a snapshot, a merge and a recovery', async () => {
  const c = await startNodes(3, options)
  const [a, z] = [bytes('a'), bytes('z')]
  const lease = await c.client.lease({ key: 'session', ttlMs: 600_000, keepAlive: false })
  await c.client.put('large', Buffer.alloc(2 * limits.requestAnswerBytesMax))
  const requests = Object.entries({
    Put: v1.PutRequest.encode({ key: a, value: a }),
    CompareAndSet: v1.CompareAndSetRequest.encode({ key: a, expect: a, value: z }),
    Delete: v1.DeleteRequest.encode({ key: a }),
    Increment: v1.IncrementRequest.encode({ key: z }),
    Batch: v1.BatchRequest.encode({ ops: [z, a].map((key) => ({ put: { key, value: a } })) }),
    Txn: v1.TxnRequest.encode({ writes: [z, a].map((key) => ({ key, value: z })) }),
    Renew: v1.KeyAt.encode({ key: bytes('session'), revision: lease.revision }),
  }).map(([method, body]) => [method, body.finish()] as const)
  const large = v1.TxnRequest.encode({ writes: [{ key: a, value: a }], gets: [bytes('large')] }).finish()
  const sendAll = async (node: ClusterNode) => {
    const responses: Uint8Array[] = []
    for (const [method, body] of requests) responses.push(await call(node, method, body, 'one'))
    return responses
  }
  const first = await sendAll(c.nodes[0]!)
  await call(c.nodes[0]!, 'Txn', large, 'one')
  await floodRequestTable(c)
  await c.client.batch([a, z].map((key) => ({ put: { key, value: '7' } })))
  const expectRemembered = async (node: ClusterNode) => {
    expect(await sendAll(node)).toEqual(first)
    await expect(call(node, 'Txn', large, 'one')).rejects.toThrow('the write was applied')
    expect([await c.client.getText(a), await c.client.getText(z)]).toEqual(['7', '7'])
  }

  const survivor = c.add()
  await survivor.start()
  await changeReplicas(c, [c.nodes[0]!, c.nodes[1]!, survivor])
  await splitAt(c, 'm')
  for (const key of ['a', 'z']) await lead(c, key, survivor)
  await expectRemembered(survivor)
  await mergeAt(c, 'm')
  await expectRemembered(survivor)
  await sleep(2_000)
  for (const node of c.nodes.slice(0, 2)) node.crash()
  await sleep(30_000)
  await survivor.run(() => survivor.store.recover(survivor.range.id))
  await c.leader()
  await expectRemembered(survivor)
})

test('a full disk refuses a new key, and still answers a repeat', async () => {
  const c = await startNodes(3, options)
  const node = await c.leader()
  const increment = v1.IncrementRequest.encode({ key: bytes('a') }).finish()
  const first = await call(node, 'Increment', increment, 'old')
  await floodRequestTable(c)
  for (const { disk } of c.nodes) disk.fill('low')
  await sleep(20_000)
  expect(await call(node, 'Increment', increment, 'old')).toEqual(first)
  await expect(call(node, 'Increment', increment, 'new')).rejects.toMatchObject({ code: 'NoSpace' })
  advanceClocks(c, limits.idempotencyWindowMs)
  await sleep(MINUTE_MS)
  expect(await recordCounts(c)).toEqual([0, 0, 0])
})

test('level 5 writes no records, and its keys are still remembered after the upgrade', async () => {
  const c = await startAtLevel(5, 3, options)
  const [node] = c.nodes as [ClusterNode]
  expect(await incrementOnce(node, 'n', 'evicted')).toBe(1)
  await floodRequestTable(c)
  for (const key of ['before', 'before']) expect(await incrementOnce(node, 'n', key)).toBe(2)
  expect(await incrementOnce(node, 'n', 'evicted')).toBe(3)
  expect(await recordCounts(c)).toEqual([0, 0, 0])
  await node.admin.request('/cluster/upgrade', { method: 'PUT' })
  await reaches(c, LATEST_LEVEL)
  expect([await incrementOnce(node, 'n', 'before'), await incrementOnce(node, 'n', 'after')]).toEqual([2, 4])
  await floodRequestTable(c)
  expect(await incrementOnce(node, 'n', 'after')).toBe(4)
})

test('only keyed writes get a record, and one whose routing key is not in its body is refused', async () => {
  const c = await startNodes(1, options)
  const node = await c.leader()
  await splitAt(c, 'm')
  await c.client.increment('a')
  const body = v1.PutRequest.encode({ key: bytes('z') }).finish()
  const request = { key: bytes('a'), kind: KvCommand.put, write: true, body }
  const ops = [{ id: 1, call: request, sequence: 1, seen: KEYED_WRITE_SEEN, retry: true, timeoutMs: 500 }]
  const frame = v1.PipelineRequest.encode({ ops }).finish()
  const reply = await c
    .channel(node)
    .unary('/basekv.v1.KV/Pipeline', frame, { metadata: { client_id: 'ab'.repeat(16) } })
  expect(v1.PipelineReply.decode(reply).results).toMatchObject([{ code: v1.ReplyCode.BAD_VERSION }])
  expect(await recordCounts(c)).toEqual([0])
})
