/** An error's reason reaches its caller. */
import { inspect } from 'node:util'
import { expect } from '@jest/globals'
import { v1 } from '@base-kv/protocol'
import { type ClusterNode, noBalancers, propose, query, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { KvError, limits, toKvError } from '../src/index.ts'

const reasonOf = (call: Promise<unknown>) =>
  call.then(
    () => 'no error',
    (thrown: unknown) => toKvError(thrown).reason,
  )

async function adminReason(node: ClusterNode, path: string) {
  const { json } = await node.admin.request<{ reason?: string }>(path)
  return json.reason
}

const put = (key: string, value = 'v') => ({ put: { key, value } })

test('a reason does not show in comparisons, JSON or inspection', async () => {
  const [plain, classified] = [undefined, 'batchTooLarge' as const].map(
    (reason) => new KvError('TryLater', 'no', { reason }),
  )
  expect([plain?.reason, classified?.reason]).toEqual([undefined, 'batchTooLarge'])
  expect(classified).toStrictEqual(plain)
  expect(Object.keys(classified!)).toEqual(['name', 'code', 'hint'])
  expect(inspect(classified)).not.toContain('reason')
})

test('a program can still put its own reason on an error', async () => {
  const error = Object.assign(new KvError('TryLater', 'no'), { reason: 'mine' })
  expect(Object.entries(error)).toContainEqual(['reason', 'mine'])
})

test('unknownKind from kv.store, which only another node can ask for such a kind', async () => {
  const node = await (await startNodes(1)).leader()
  expect((await propose(node, 90, new Uint8Array())).error?.reason).toBe('unknownKind')
  expect(await reasonOf(query(node, 90, new Uint8Array()))).toBe('unknownKind')
})

test.each(['inbox.store', 'retain.store', 'dist.worker'])('unknownKind from %s', async (store) => {
  const c = await startNodes(1, { settings: { stores: ['kv.store', store] } })
  const client = c.openClient({ storeName: store })
  for (const write of [true, false]) {
    const call = client.call({ key: Buffer.from('k'), kind: 90, write, body: new Uint8Array() })
    expect(await reasonOf(call)).toBe('unknownKind')
  }
})

test('serviceNotHosted, also if another endpoint is down', async () => {
  const c = await startNodes(3)
  const describe = () => c.openClient({ storeName: 'inbox.store', unreachablePatienceMs: 0 }).describe()
  expect(await reasonOf(describe())).toBe('serviceNotHosted')
  c.nodes[0]!.crash()
  expect(await reasonOf(describe())).toBe('serviceNotHosted')
})

test('unknownOperation', async () => {
  const c = await startNodes(1)
  const reply = Promise.withResolvers<Uint8Array>()
  const stream = c.channel(c.nodes[0]!).bidi('/basekv.v1.KV/Pipeline', { onMessage: reply.resolve, onEnd() {} })
  stream.write(v1.PipelineRequest.encode({ ops: [{ id: 1 }] }).finish())
  const [result] = v1.PipelineReply.decode(await reply.promise).results
  expect(result?.reason).toBe('unknownOperation')
})

test('batchTooLarge and transactionTooLarge', async () => {
  const { client } = await startNodes(1)
  const many = Array.from({ length: limits.batchOpsMax + 1 }, (_, i) => put(`k${i}`))
  expect(await reasonOf(client.batch(many))).toBe('batchTooLarge')
  const large = ['a', 'b', 'c', 'd', 'e'].map((key) => put(key, 'v'.repeat(950_000)))
  expect(await reasonOf(client.batch(large))).toBe('batchTooLarge')
  const gets = Array.from({ length: limits.txnReadsMax }, (_, i) => `k${i}`)
  const checks = gets.map((key) => ({ key, revision: 0 }))
  expect(await reasonOf(client.txn({ checks, gets }))).toBe('transactionTooLarge')
})

test('tooManyFeeds', async () => {
  const { client } = await startNodes(1, { settings: noBalancers })
  const watch = (i: number) => client.watch({ key: `${i}`.padEnd(16_000, '.') }, { timeoutMs: 5_000 }).ready
  // This many long keys fill a range.
  for (let i = 0; i < 32; i++) await watch(i)
  expect(await reasonOf(watch(32))).toBe('tooManyFeeds')
})

test('a reason needs no text to cross a call, a forwarding node and a pipeline', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  const leader = await c.leader()
  const refusal = new KvError('BadRequest', 'any text', { reason: 'tooManyFeeds' })
  leader.range.propose = (...args) => args.find((one) => typeof one === 'function')(refusal)
  const request = v1.PutRequest.encode({ key: Buffer.from('k') }).finish()
  for (const node of c.nodes)
    expect(await reasonOf(c.channel(node).unary('/basekv.v1.KV/Put', request))).toBe('tooManyFeeds')
  expect(await reasonOf(c.client.put('k', 'v'))).toBe('tooManyFeeds')
})

test('an error has the reason of its cause, and none that its text suggests', async () => {
  const cause = new KvError('NotFound', 'no', { reason: 'serviceNotHosted' })
  expect(new KvError('TryLater', 'timed out', { cause }).reason).toBe('serviceNotHosted')
  expect(new KvError('NotFound', 'the key "hosts no store" is absent').reason).toBeUndefined()
})

test('replicasMissing', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  const wiped = c.nodes[2]!
  await wiped.stop()
  wiped.disk.wipe()
  await wiped.start()
  await until(async () => (await sleep(100), (await adminReason(wiped, '/readyz?strict')) === 'replicasMissing'))
})

test('decommissioned', async () => {
  const c = await startNodes(4)
  const node = c.nodes[3]!
  await until(async () => (await sleep(100), (await node.admin.request('/readyz?strict')).status === 200))
  const body = JSON.stringify({ node: node.name })
  expect(await node.admin.request('/node/decommission', { method: 'PUT', body })).toMatchObject({ status: 200 })
  await until(async () => (await sleep(100), (await adminReason(node, '/readyz')) === 'decommissioned'))
})
