/** Idempotency keys on complete nodes. */
import { expect } from '@jest/globals'
import { isRetryableIfIdempotent, retry } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { bytes, type ClusterNode, mergeAt, noBalancers, sleep, splitAt, startNodes, test } from '@base-kv/sim/nodes'

const [a, z] = [bytes('a'), bytes('z')]
const increment = v1.IncrementRequest.encode({ key: a }).finish()

function call(node: ClusterNode, method: string, body: Uint8Array, key: string, name = 'idempotency-key') {
  const options = { metadata: { [name]: key }, deadlineMs: 5_000 }
  return retry(() => node.cluster.channel(node).unary(`/basekv.v1.KV/${method}`, body, options), {
    shouldRetry: isRetryableIfIdempotent,
    pause: () => sleep(100),
  })
}

const counted = async (...args: Parameters<typeof call>) => v1.IncrementReply.decode(await call(...args)).value

test('every node answers the repeat of any unary write with the first response, and writes nothing', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  await splitAt(c, 'm')
  const value = bytes('1')
  const requests: Record<string, (revision: number) => { finish(): Uint8Array }> = {
    Put: () => v1.PutRequest.encode({ key: a, value }),
    Delete: () => v1.DeleteRequest.encode({ key: a }),
    CompareAndSet: () => v1.CompareAndSetRequest.encode({ key: a, expect: bytes('0'), value }),
    Batch: () => v1.BatchRequest.encode({ ops: [a, z].map((key) => ({ put: { key, value } })) }),
    Txn: () => v1.TxnRequest.encode({ writes: [a, z].map((key) => ({ key, value })), gets: [z] }),
    Increment: () => v1.IncrementRequest.encode({ key: a }),
    Renew: (revision) => v1.KeyAt.encode({ key: a, revision }),
  }
  for (const [method, request] of Object.entries(requests)) {
    await c.client.put(a, '0', { ttlMs: 50_000 })
    const body = request((await c.client.getEntry(a))!.revision).finish()
    const first = await call(c.nodes[0]!, method, body, 'same for all')
    await c.client.put(a, '7')
    for (const node of c.nodes)
      expect([method, await call(node, method, body, 'same for all')]).toEqual([method, first])
    expect([method, await c.client.getText(a)]).toEqual([method, '7'])
  }
})

test('concurrent repeats are applied once through crashes, splits and merges', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  const everywhere = (key: string) => Promise.all(c.nodes.map((node) => counted(node, 'Increment', increment, key)))
  for (let round = 1; round <= 4; round++) {
    const leader = await c.leader()
    const repeats = everywhere(`round ${round}`)
    await sleep(round)
    leader.crash()
    await leader.start()
    expect(await repeats).toEqual([round, round, round])
    await (round % 2 === 1 ? splitAt(c, 'm') : mergeAt(c, 'm'))
    expect(await everywhere('round 1')).toEqual([1, 1, 1])
  }
})

test('another key or request is another write, and an invalid key is refused', async () => {
  const node = await (await startNodes(1, { settings: noBalancers })).leader()
  expect(await counted(node, 'Increment', increment, 'one')).toBe(1)
  expect(await counted(node, 'Increment', increment, '"one"', 'idempotency_key')).toBe(1)
  expect(await counted(node, 'Increment', increment, 'two')).toBe(2)
  expect(await counted(node, 'Increment', v1.IncrementRequest.encode({ key: a, delta: 5 }).finish(), 'one')).toBe(7)
  for (const key of ['', 'x'.repeat(256)])
    await expect(call(node, 'Increment', increment, key)).rejects.toThrow('must have 1 to 255 characters')
})

test('a repeat gets the first response although a new request would be refused', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  await splitAt(c, 'm')
  const lease = await c.client.lease({ key: 'session' })
  const leased = v1.TxnRequest.encode({ writes: [{ key: bytes('b'), value: a, lease }] }).finish()
  const batch = v1.BatchRequest.encode({ ops: [z, a].map((key) => ({ increment: { key } })) }).finish()
  const http = (method: string, path: string, body: string) => async (node: ClusterNode, key: string) => {
    const { status, json } = await node.admin.request(path, { method, headers: { 'idempotency-key': key }, body })
    return status === 200 ? json : Promise.reject(Object.assign(new Error(json.detail), json))
  }
  const requests: ((node: ClusterNode, key: string) => Promise<unknown>)[] = [
    (node, key) => call(node, 'Txn', leased, key),
    (node, key) => call(node, 'Batch', batch, key),
    http('PUT', '/kv/c?lease=session', 'v'),
    http('POST', '/txn', '{"checks":[{"prefix":"n","keys":[]}],"writes":[{"increment":{"key":"z"}}]}'),
  ]
  const first = await Promise.all(requests.map((send) => send(c.nodes[0]!, 'one')))
  await lease.release()
  await c.client.put(z, 'text')
  for (const node of c.nodes) {
    expect(await Promise.all(requests.map((send) => send(node, 'one')))).toEqual(first)
    for (const send of requests) await expect(send(node, 'two')).rejects.toMatchObject({ applied: 'no' })
  }
  // The refusals were not recorded.
  await c.client.put(z, '0')
  await call(c.nodes[0]!, 'Batch', batch, 'two')
  expect([await c.client.getText(a), await c.client.getText(z)]).toEqual(['2', '1'])
  for (const node of c.nodes.slice(1)) node.crash()
  await sleep(5_000)
  await expect(requests[3]!(c.nodes[0]!, 'one')).rejects.toMatchObject({ status: 503, applied: 'unknown' })
})
