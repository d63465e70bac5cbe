/** The MQTT services, for a program that has only the .proto files. */
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import grpc from '@grpc/grpc-js'
import { loadSync } from '@grpc/proto-loader'
import { until } from '@base-kv/test-kit'
import { root } from '../harness/cli.ts'
import { allStores, TestCluster } from '../harness/cluster.ts'
import { fastClock } from '../harness/fast-clock.ts'

type Service = 'DistWorker' | 'InboxStore' | 'RetainStore'

const files = ['dist', 'inbox', 'retain'].map((name) => `basekv/v1/${name}.proto`)
const includeDirs = [join(root, 'proto')]
const { basekv } = grpc.loadPackageDefinition(
  loadSync(files, { includeDirs, defaults: true, enums: String, longs: Number }),
) as unknown as { readonly basekv: { readonly v1: Readonly<Record<Service, grpc.ServiceClientConstructor>> } }

const tenant = 'house'

let cluster: TestCluster
beforeAll(async () => {
  cluster = await TestCluster.start({ nodes: 1, env: allStores })
})
afterAll(() => cluster?.close())

async function call<Reply>(service: Service, method: string, request: object, at = cluster): Promise<Reply> {
  const client = new basekv.v1[service](at.endpoints[0]!, grpc.credentials.createInsecure())
  try {
    return await new Promise<Reply>((resolve, reject) => {
      const done = (error: grpc.ServiceError | null, reply: Reply) => (error ? reject(error) : resolve(reply))
      client[method]!({ tenant, ...request }, done)
    })
  } finally {
    client.close()
  }
}

test('a route is found for exactly the topics that its filter matches', async () => {
  const route = { filter: 'news/+/de', receiver: 'broker 1', incarnation: 7, qos: 1, options: Buffer.from('mine') }
  expect(await call('DistWorker', 'AddRoutes', { routes: [route] })).toEqual({ results: ['ROUTE_DONE'] })
  const topics = ['news/sport', 'news/sport/de']
  expect(await call('DistWorker', 'MatchTopics', { topics })).toMatchObject({ routes: [{ route, topics: [1] }] })
})

test('a message for a disconnected client stays queued until it is committed', async () => {
  const client = 'phone'
  const subscriptions = [{ filter: 'news/#', qos: 1 }]
  expect(await call('InboxStore', 'Subscribe', { client, subscriptions, create: true })).toMatchObject({
    result: 'INBOX_DONE',
    session: { subscriptions: 1 },
  })
  const message = { topic: 'news/sport', qos: 1, packet: Buffer.from('2:1') }
  const targets = [{ client, messages: [0], filter: 'news/#' }]
  expect(await call('InboxStore', 'Insert', { messages: [message], targets })).toEqual({ results: ['INBOX_DONE'] })
  const { messages } = await call<{ messages: { sequence: number }[] }>('InboxStore', 'Fetch', { client })
  expect(messages).toMatchObject([message])
  const upTo = messages[0]!.sequence
  expect(await call('InboxStore', 'Commit', { client, upTo })).toMatchObject({ result: 'INBOX_DONE', hasMore: false })
  expect(await call('InboxStore', 'Fetch', { client })).toMatchObject({
    result: 'INBOX_DONE',
    messages: [],
    isEnd: true,
  })
})

test('a wildcard finds the last retained message of each matching topic', async () => {
  const messages = [
    { topic: 'lamp/hall', packet: Buffer.from('off') },
    { topic: 'door/hall', packet: Buffer.from('shut') },
    { topic: 'lamp/hall', packet: Buffer.from('on') },
  ]
  const results = messages.map(() => 'RETAIN_DONE')
  expect(await call('RetainStore', 'Retain', { messages })).toEqual({ results })
  expect(await call('RetainStore', 'MatchRetained', { filter: 'lamp/+' })).toMatchObject({ messages: [messages[2]] })
})

test.each<[Service, string, object, string]>([
  [
    'DistWorker',
    'AddRoutes',
    { routes: [{ filter: 'a/#/b', receiver: 'r' }] },
    'the filter "a/#/b" has a wildcard within level 2',
  ],
  [
    'InboxStore',
    'Subscribe',
    { client: 'c', create: true, subscriptions: [{ filter: 'a+' }] },
    'the filter "a+" has a wildcard within level 1',
  ],
  [
    'RetainStore',
    'Retain',
    { messages: [{ topic: 'a/+', packet: Buffer.from('p') }] },
    'the topic "a/+" has a wildcard',
  ],
])(
  '%s.%s rejects a wildcard where MQTT forbids one, and says where it is',
  async (service, method, request, details) => {
    const refusal = await call(service, method, request).catch((error: grpc.ServiceError) => ({
      code: error.code,
      details: error.details,
      trailer: error.metadata.get('base-kv-code'),
    }))
    expect(refusal).toEqual({ code: grpc.status.INVALID_ARGUMENT, details, trailer: ['BadRequest'] })
  },
)

/** The value of the series with these labels. */
async function measured(series: string, at = cluster): Promise<number> {
  const { text } = await at.admin('n1', '/metrics')
  const line = text.split('\n').find((one) => one.startsWith(`${series} `))
  if (line === undefined) throw new Error(`there is no ${series}`)
  return Number(line.slice(series.length))
}

test('the admin API names all four stores, and counts the ranges of each', async () => {
  const names = ['dist.worker', 'inbox.store', 'kv.store', 'retain.store']
  expect((await cluster.admin('n1', '/stores')).json).toEqual(names)
  for (const name of names) expect(await measured(`base_kv_ranges{store="${name}"}`)).toBe(1)
})

test.each<[string, Service, string, object, string, object]>([
  ['dist.worker', 'DistWorker', 'AddRoutes', { routes: [{ filter: 'm', receiver: 'r' }] }, 'ListRoutes', {}],
  ['inbox.store', 'InboxStore', 'Attach', { client: 'm' }, 'GetSession', { client: 'm' }],
  [
    'retain.store',
    'RetainStore',
    'Retain',
    { messages: [{ topic: 'm', packet: Buffer.from('p') }] },
    'MatchRetained',
    { filter: 'm' },
  ],
])('writes and reads of %s are counted', async (store, service, write, written, read, wanted) => {
  const count = (what: string) => measured(`base_kv_${what}_total{store="${store}"}`)
  const writes = await count('writes')
  await call(service, write, written)
  expect(await count('writes')).toBe(writes + 1)
  // Garbage collection also reads.
  const reads = await count('reads')
  await call(service, read, wanted)
  expect(await count('reads')).toBeGreaterThan(reads)
})

test('messages dropped from a full queue are counted by drop policy', async () => {
  const messages = [1, 2, 3].map((counter) => ({ topic: 'x', packet: Buffer.from('p'), brokerCounter: counter }))
  const dropped = () =>
    Promise.all(['oldest', 'newest'].map((which) => measured(`base_kv_inbox_dropped_total{which="${which}"}`)))
  expect(await dropped()).toEqual([0, 0])
  await call('InboxStore', 'Attach', { client: 'full 1', queueMax: 2, dropOldest: true })
  await call('InboxStore', 'Attach', { client: 'full 2', queueMax: 1 })
  const targets = ['full 1', 'full 2'].map((client) => ({ client, messages: [0, 1, 2] }))
  await call('InboxStore', 'Insert', { messages, targets })
  expect(await dropped()).toEqual([1, 2])
  expect(await measured('base_kv_mqtt_overflows_total{client="full 1",limit="queue"}')).toBe(1)
})

test('expired data is garbage-collected in the background, and counted', async () => {
  // A range is first scanned 30 s after it has a leader.
  await using fast = await TestCluster.start({ nodes: 1, env: { BASE_KV_STORES: 'retain.store', ...fastClock(20) } })
  await call('RetainStore', 'Retain', { messages: [{ topic: 'old', packet: Buffer.from('p'), expiresMs: 1 }] }, fast)
  await until('it is collected', async () => (await measured('base_kv_swept_total{store="retain.store"}', fast)) === 1)
})
