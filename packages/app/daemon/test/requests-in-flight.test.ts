/** A request that a frozen or partitioned leader holds goes to the new leader, if a retry is safe. */
import { expect } from '@jest/globals'
import { type SnapshotClient, openClient } from '@base-kv/client/internal'
import { v1 } from '@base-kv/protocol'
import {
  bytes,
  type ClusterNode,
  lead,
  noBalancers,
  type NodeCluster,
  sleep,
  startNodes,
  test,
  text,
} from '@base-kv/sim/nodes'

/** From the election of the new leader. The connection timers would take about 1,300 ms. */
const FOLLOWS_WITHIN_MS = 400
/** After a late election, the client's pause between route queries is a fifth of its wait, and a retry takes up to 250 ms. */
const followsWithinMs = (waitedMs: number): number => Math.max(FOLLOWS_WITHIN_MS, waitedMs / 5 + 250)

interface Site {
  readonly c: NodeCluster
  /** Leads the keys from `m` on. */
  readonly leader: ClusterNode
  /** Leads the other keys. */
  readonly survivor: ClusterNode
  readonly client: SnapshotClient
}

async function start(): Promise<Site> {
  const c = await startNodes(3, { settings: noBalancers })
  await c.client.split({ key: 'm' })
  const { node: leader } = await c.leaderOf('m')
  const survivor = c.follower(leader)
  await c.client.transfer({ rangeId: (await c.leaderOf('a')).range.id, to: survivor.name })
  await sleep(2_000)
  const client = c.openClient({ endpoints: [leader.address] })
  await Promise.all([client.put('a', '0'), client.put('x', '0')])
  await sleep(10)
  return { c, leader, survivor, client }
}

const unary = ({ c, survivor }: Site, method: string, request: { finish(): Uint8Array }, key?: string) =>
  c.channel(survivor).unary(`/basekv.v1.KV/${method}`, request.finish(), {
    metadata: key ? { 'idempotency-key': key } : {},
  })

const incrementRequest = () => v1.IncrementRequest.encode({ key: bytes('x') })

async function http({ survivor }: Site, method: string, path: string, body = '', headers = {}): Promise<void> {
  expect((await survivor.admin.request(path, { method, body, headers })).status).toBeLessThan(300)
}

/** Each call, and the value that it leaves at `x`. */
const calls: Record<string, readonly [(site: Site) => Promise<unknown>, string]> = {
  'a put': [({ client }) => client.put('x', 'new'), 'new'],
  'an increment': [({ client }) => client.increment('x'), '1'],
  'a get': [({ client }) => client.get('x'), '0'],
  'a scan': [({ client }) => Array.fromAsync(client.scan({ prefix: 'x' })), '0'],
  'a snapshot': [({ client }) => client.snapshot({ prefix: 'x' }), '0'],
  'a transaction': [({ client }) => client.transact(async (tx) => tx.put('x', (await tx.get('x'))!)), '0'],
  'a transaction that another node coordinates': [
    ({ client }) => client.batch(['a', 'x'].map((key) => ({ put: { key, value: 'new' } }))),
    'new',
  ],
  'an HTTP put': [(site) => http(site, 'PUT', '/kv/x', 'new'), 'new'],
  'an HTTP get': [(site) => http(site, 'GET', '/kv/x'), '0'],
  'an HTTP write with an idempotency key': [
    (site) => http(site, 'POST', '/increment', '{"key":"x"}', { 'idempotency-key': 'once' }),
    '1',
  ],
  'a gRPC get': [(site) => unary(site, 'Get', v1.GetRequest.encode({ key: bytes('x') })), '0'],
  'a gRPC write with an idempotency key': [(site) => unary(site, 'Increment', incrementRequest(), 'once'), '1'],
}

const faults: Record<string, (site: Site) => void> = {
  frozen: ({ leader }) => leader.pause(),
  'cut off': ({ c, leader }) => c.isolate(leader),
  // The followers get the write, so the retry must be recognised.
  deaf: ({ c, leader }) => c.partitionOneWay(c.others(leader), leader),
}

const electedMs = ({ c, leader }: Site): Promise<number> =>
  c.leaderOf('x', c.others(leader)).then(() => performance.now())

test.each(Object.keys(faults).flatMap((fault) => Object.keys(calls).map((call) => [call, fault] as const)))(
  '%s follows the successor of a leader that is %s',
  async (name, fault) => {
    const site = await start()
    const [call, value] = calls[name]!
    await http(site, 'GET', '/kv/x')
    faults[fault]!(site)
    const [faultMs, elected] = [performance.now(), electedMs(site)]
    await call(site)
    expect(performance.now() - (await elected)).toBeLessThan(followsWithinMs((await elected) - faultMs))
    expect(await site.client.getText('x')).toBe(value)
  },
)

test('a put follows the successor of a frozen leader whose range was hibernating', async () => {
  const site = await start()
  await sleep(30_000)
  site.leader.pause()
  const elected = electedMs(site)
  await site.client.put('x', 'new')
  expect(performance.now() - (await elected)).toBeLessThan(FOLLOWS_WITHIN_MS)
})

test('a node without a replica repeats a read once gossip names the new leader', async () => {
  const site = await start()
  const outsider = await site.c.add().start()
  await sleep(3_000)
  // The followers of a hibernating range would notice the failure only when their links time out.
  await site.client.put('x', 'awake')
  site.leader.pause()
  const elected = electedMs(site)
  await unary({ ...site, survivor: outsider }, 'Get', v1.GetRequest.encode({ key: bytes('x') }))
  expect(performance.now() - (await elected)).toBeLessThan(2 * FOLLOWS_WITHIN_MS)
})

test('a put follows the new leader as quickly after its client has waited for turns', async () => {
  const site = await start()
  const clients = Array.from({ length: 8 }, () => site.c.openClient())
  const hold = (client: SnapshotClient) =>
    client.transact(async (tx) => {
      const count = Number(text(await tx.get('x')))
      await sleep(200)
      tx.put('x', `${count + 1}`)
    })
  for (let round = 0; round < 2; round++) await Promise.all(clients.map(hold))
  site.leader.pause()
  const elected = electedMs(site)
  await Promise.all(clients.map((client) => client.put('x', 'new')))
  expect(performance.now() - (await elected)).toBeLessThan(FOLLOWS_WITHIN_MS)
})

test('transfers over long links abort no transaction across ranges', async () => {
  const site = await start()
  const { c, survivor } = site
  for (const node of c.nodes) c.degradeLinks(node, { delayMs: 75 })
  const ops = ['a', 'x'].map((key) => ({ put: { key: bytes(key), value: bytes('new') } }))
  let isDone = false
  const writing = (async () => {
    while (!isDone) await unary(site, 'Batch', v1.BatchRequest.encode({ ops }))
  })()
  const transferring = (async () => {
    for (let count = 1; count <= 24; count++) {
      await sleep(4_000 + 77 * count)
      await lead(c, 'x', c.others(survivor)[count % 2]!)
    }
    isDone = true
  })()
  await Promise.all([writing, transferring])
  expect(await site.client.getText('x')).toBe('new')
})

test('a forwarded write without a request ID keeps waiting for the old leader, and is not sent again', async () => {
  const site = await start()
  site.leader.pause()
  const startMs = performance.now()
  await expect(unary(site, 'Increment', incrementRequest())).rejects.toMatchObject({ code: 'OutcomeUnknown' })
  expect(performance.now() - startMs).toBeGreaterThanOrEqual(2_000)
  expect(await site.client.getText('x')).toBe('0')
})

/** A client that counts what it sends. */
function openCounting(c: NodeCluster) {
  const sent = { describes: 0, operations: 0 }
  const { clientDeps } = c
  const client = openClient(
    { endpoints: c.nodes.map(({ address }) => address), timeoutMs: 20_000 },
    {
      ...clientDeps,
      openChannel(address, options) {
        const channel = clientDeps.openChannel(address, options)
        const [call, open] = [channel.unary.bind(channel), channel.bidi.bind(channel)]
        channel.unary = (...args) => (sent.describes++, call(...args))
        channel.bidi = (...args) => {
          const stream = open(...args)
          const write = stream.write.bind(stream)
          stream.write = (frame) => ((sent.operations += v1.PipelineRequest.decode(frame).ops.length), write(frame))
          return stream
        }
        return channel
      },
    },
  )
  return { client, sent }
}

test.each([
  [600, 1],
  [1_500, 1],
  [300, 20],
])('with syncs of %i ms, %i callers send no put twice, and hardly more route queries', async (syncMs, callers) => {
  const c = await startNodes(3, { settings: noBalancers })
  const { client, sent } = openCounting(c)
  await client.put('x', '0')
  for (const { machine } of c.nodes) machine.syncDelayMs = syncMs
  const seconds = 40
  const endMs = performance.now() + 1_000 * seconds
  let puts = 1
  const repeat = async (_: unknown, caller: number): Promise<void> => {
    for (await sleep(10 * caller); performance.now() < endMs; puts++) await client.put('x', 'slow')
  }
  await Promise.all(Array.from({ length: callers }, repeat))
  expect(sent.operations).toBe(puts)
  // Any client with traffic asks each node once a second.
  expect(sent.describes).toBeLessThan(1.25 * seconds * c.nodes.length)
})

test('a slow write that a former leader forwards is not sent twice', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  const { client, sent } = openCounting(c)
  await client.put('x', '0')
  await lead(c, 'x', c.follower(await c.leader()))
  for (const { machine } of c.nodes) machine.syncDelayMs = 1_000
  await client.put('x', 'slow')
  expect(sent.operations).toBe(2)
})
