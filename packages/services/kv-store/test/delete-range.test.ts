/** Deleting a span, through the client library and the unary call, on simulated nodes. */
import { afterEach, describe, expect, jest } from '@jest/globals'
import { KvError, limits } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { lead, noBalancers, NodeCluster, sleep, splitAt, test, text } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { KvCommand, KvCoprocessor } from '../src/index.ts'

const numbered = (count: number) => Array.from({ length: count }, (_, number) => `p/${10_000 + number}`)
const puts = (keys: readonly string[]) => keys.map((key) => ({ put: { key, value: 'v' } }))
const keysIn = async ({ client }: NodeCluster) => (await Array.fromAsync(client.scan({}))).map(({ key }) => text(key))

afterEach(() => void jest.restoreAllMocks())

async function start(keys: readonly string[], level = 6): Promise<NodeCluster> {
  const cluster = new NodeCluster(3, { settings: noBalancers, latencyMs: 1 })
  for (const node of cluster.nodes) node.supportedLevel = level
  await Promise.all(cluster.nodes.map((node) => node.start()))
  await until('the range has its level', () => cluster.nodes.every((node) => node.rangeAt('')?.level === level))
  for (let at = 0; at < keys.length; at += 1_000) await cluster.client.batch(puts(keys.slice(at, at + 1_000)))
  return cluster
}

/** Runs `before` ahead of the first write of this kind that a node sends, and can replace the answer to that write. */
function intercept({ nodes }: NodeCluster, kind: number, before: () => Promise<unknown>, failure?: KvError): void {
  let isFirst = true
  for (const { gateway } of nodes) {
    const execute = gateway.execute.bind(gateway)
    gateway.execute = (request, reply) => {
      if (!isFirst || !request.write || request.kind !== kind) return execute(request, reply)
      isFirst = false
      void before().then(() => execute(request, failure ? () => reply(failure) : reply))
    }
  }
}

const callers = {
  library: ({ client }: NodeCluster) => client.deleteRange({ prefix: 'p/' }),
  async unary(cluster: NodeCluster) {
    const body = v1.DeleteRangeRequest.encode({ start: Buffer.from('p/'), end: Buffer.from('p0') }).finish()
    const reply = await cluster.channel(cluster.nodes[1]!).unary('/basekv.v1.KV/DeleteRange', body)
    return v1.CountReply.decode(reply).count
  },
}

describe.each(['library', 'unary'] as const)('%s', (name) => {
  const deletePrefix = callers[name]

  test.each([5, 6])('a span of several pages and ranges is deleted at level %i', async (level) => {
    const keys = numbered(limits.scanPageKeysMax + 500)
    const cluster = await start(['p', ...keys, 'p0'], level)
    for (const key of ['p/0', 'p/10100']) await splitAt(cluster, key)
    await lead(cluster, 'p/10100', cluster.nodes[2]!)
    await cluster.client.put(keys.at(-1)!, 'v', { ttlMs: 600_000 })
    const { mutate } = KvCoprocessor.prototype
    let reads = 0
    jest.spyOn(KvCoprocessor.prototype, 'mutate').mockImplementation(function (this: KvCoprocessor, kind, body, state) {
      const counting = Object.create(state, {
        get: { value: (key: string) => (reads++, state.get(key)) },
        unindex: { value: (key: string) => (reads++, state.unindex(key)) },
        getStored: { value: (key: string) => (reads++, state.getStored!(key)) },
      })
      this.rehearse(kind, body, counting)
      return mutate.call(this, kind, body, counting)
    })
    expect(await deletePrefix(cluster)).toBe(keys.length)
    expect(await keysIn(cluster)).toEqual(['p', 'p0'])
    expect(reads > 0).toBe(level === 5)
    expect(await deletePrefix(cluster)).toBe(0)
  })

  test.each(['p/1', 'p/10005'])('a split at %s after the listing leaves no key', async (key) => {
    const cluster = await start(numbered(10))
    intercept(cluster, KvCommand.deleteRange, () => splitAt(cluster, key))
    expect([await deletePrefix(cluster), await keysIn(cluster)]).toEqual([10, []])
  })

  test('it does not follow a writer that appends keys', async () => {
    const cluster = await start(numbered(10))
    intercept(cluster, KvCommand.deleteRange, () => cluster.client.put('p/2', ''))
    expect([await deletePrefix(cluster), await keysIn(cluster)]).toEqual([10, ['p/2']])
  })
})

test('a page whose answer was lost is counted once', async () => {
  const cluster = await start(numbered(10))
  intercept(cluster, KvCommand.deleteRange, async () => {}, new KvError('OutcomeUnknown', 'the answer was lost'))
  expect(await callers.library(cluster)).toBe(10)
})

test('a watch gets one event for each key, also if another caller deletes one first', async () => {
  const keys = numbered(limits.scanPageKeysMax + 500)
  const cluster = await start(keys)
  const watch = cluster.client.watch({ prefix: 'p/' })
  await watch.ready
  intercept(cluster, KvCommand.deleteRange, () => cluster.client.delete(keys[0]!))
  const deleting = callers.library(cluster).then(() => cluster.client.put('p/end', ''))
  const deleted: string[] = []
  for await (const { type, key } of watch) {
    if (type === 'put') break
    deleted.push(text(key)!)
  }
  await deleting
  expect(deleted).toEqual(keys)
})

test('a page of watched keys is shorter', async () => {
  const { client } = await start(numbered(600))
  await client.watch({ prefix: 'p/' }).ready
  const progress: number[] = []
  await client.deleteRange({ prefix: 'p/' }, { onProgress: (count) => progress.push(count) })
  expect(progress).toEqual([512, 600])
})

test.each([0, 5])('it waits for a transaction that locks key %i after the listing', async (at) => {
  const keys = numbered(10)
  const cluster = await start(keys)
  await splitAt(cluster, 'p')
  const order: string[] = []
  let committed: Promise<unknown> | undefined
  intercept(cluster, KvCommand.decide, () => sleep(300).then(() => order.push('decided')))
  intercept(cluster, KvCommand.deleteRange, async () => {
    committed = cluster.client.batch(puts(['a', keys[at]!]))
    await sleep(100)
  })
  order.push(`deleted ${await callers.library(cluster)}`)
  await committed
  expect([order, await keysIn(cluster)]).toEqual([['decided', 'deleted 10'], ['a']])
})

test('it frees a lock for its waiter, and ends a lease', async () => {
  const { client } = await start([])
  const lease = await client.lease({ key: 'p/lease', ttlMs: 600_000, keepAlive: false })
  await client.put('leased', '', { lease })
  await client.lock('p/lock', { ttlMs: 600_000 })
  const waiting = client.lock('p/lock', { timeoutMs: 1_500 })
  await sleep(1_000)
  expect(await client.deleteRange({ prefix: 'p/' })).toBe(2)
  await (await waiting).release()
  await sleep(5_000)
  expect(await client.get('leased')).toBeUndefined()
})
