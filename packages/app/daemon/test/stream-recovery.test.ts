/** Watches, mirrors, observers, lock waits and leases recover from a fault, or fail visibly. */
import { afterEach, expect, jest } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { type SnapshotClient, decodeText, mirror, openClient, type WatchStatus } from '@base-kv/client/internal'
import { noBalancers, type NodeCluster, sleep, splitAt, startNodes, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'

afterEach(() => void jest.restoreAllMocks())

function recordWarnings(): string[] {
  const warnings: string[] = []
  jest.spyOn(process, 'emitWarning').mockImplementation((message) => void warnings.push(String(message)))
  return warnings
}

function recordStatus() {
  const statuses: string[] = []
  return { statuses, onStatus: ({ reason }: WatchStatus) => void statuses.push(reason?.code ?? 'connected') }
}

async function msUntil(what: string, condition: () => boolean): Promise<number> {
  const startMs = performance.now()
  await until(what, condition)
  return performance.now() - startMs
}

/** The client's only endpoint is the leader, and it has never needed another. */
async function startWithOneEndpoint() {
  const c = await startNodes(3, { settings: noBalancers })
  const node = await c.leader()
  await c.client.put('key', 'old')
  return { c, node, client: c.openClient({ endpoints: [node.address], timeoutMs: 5_000 }) }
}

/** After `refuse`, the client's streams fail with the error, as if the node had sent it. */
function openRefusable(c: NodeCluster): {
  client: SnapshotClient
  refuse(error: KvError | null, times?: number): void
} {
  const deps = c.clientDeps
  let refusal = { error: null as KvError | null, times: 0 }
  const check = (): void => {
    if (refusal.error && refusal.times-- > 0) throw refusal.error
  }
  const openChannel: typeof deps.openChannel = (address, options) => {
    const channel = deps.openChannel(address, options)
    return {
      address,
      unary: (...args) => channel.unary(...args),
      bidi: (...args) => channel.bidi(...args),
      close: () => channel.close(),
      async *serverStream(...args) {
        check()
        for await (const page of channel.serverStream(...args)) {
          check()
          yield page
        }
      },
    }
  }
  const client = openClient({ endpoints: c.nodes.map(({ address }) => address) }, { ...deps, openChannel })
  return { client, refuse: (error, times = Infinity) => void (refusal = { error, times }) }
}

test('a mirror leaves its only endpoint once that is cut off', async () => {
  const { c, node, client } = await startWithOneEndpoint()
  const { statuses, onStatus } = recordStatus()
  const copy = mirror(client, { key: 'key' }, { onStatus })
  await copy.ready
  c.isolate(node)
  const written = c.client.put('key', 'new')
  expect(await msUntil('the mirror has the write', () => decodeText(copy.get('key')) === 'new')).toBeLessThan(12_000)
  await written
  await until('it is reported as connected', () => statuses.length === 2)
  expect(statuses).toEqual(['TryLater', 'connected'])
})

test('a new watch opens within its timeout although its only endpoint is cut off', async () => {
  const { c, node, client } = await startWithOneEndpoint()
  await client.get('key')
  c.isolate(node)
  await c.client.put('key', 'new')
  await client.watch({ key: 'key' }).ready
})

test('a waiter gets a lock although its only endpoint is cut off', async () => {
  const { c, node, client } = await startWithOneEndpoint()
  const held = await c.client.lock('lock', { ttlMs: 50_000 })
  let hasLock = false
  void client.lock('lock').then(() => (hasLock = true))
  await sleep(1_000)
  c.isolate(node)
  await held.release()
  expect(await msUntil('the waiter has the lock', () => hasLock)).toBeLessThan(8_000)
})

test('a watch with an unavailable range tries each node once, and keeps delivering the other range', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  await splitAt(c, 'm')
  const lost = await c.leader()
  await c.client.changeReplicas({ rangeId: (await c.ranges())[1]!.id, voters: [lost.id] })
  const warnings = recordWarnings()
  const keys: unknown[] = []
  const watch = c.openClient().watch({})
  await watch.ready
  void (async () => {
    for await (const { key } of watch) keys.push(decodeText(key))
  })()
  lost.crash()
  await sleep(30_000)
  for (let count = 1; count <= 5; count++) {
    await c.client.put('a', '')
    expect(await msUntil('the event', () => keys.length === count)).toBeLessThan(500)
    await sleep(1_000)
  }
  expect([watch.connected, warnings]).toEqual([false, [expect.stringContaining('has been disconnected for')]])
})

test.each(['Unauthenticated', 'PermissionDenied', 'InternalError'] as const)(
  'a mirror outlasts a brief %s, and fails visibly if it stays',
  async (code) => {
    const c = await startNodes(1, { settings: noBalancers })
    const { client, refuse } = openRefusable(c)
    const warnings = recordWarnings()
    const { statuses, onStatus } = recordStatus()
    const copy = mirror(client, { key: 'key' }, { onStatus })
    await copy.ready
    for (const value of ['first', 'second']) {
      refuse(new KvError(code, 'refused'))
      await c.client.put('key', value)
      await sleep(40_000)
      refuse(null)
      await until('the mirror has caught up', () => decodeText(copy.get('key')) === value)
    }
    expect([statuses, warnings]).toEqual([[code, 'connected', code, 'connected'], []])
    refuse(new KvError(code, 'refused'))
    await expect(copy.ended).rejects.toMatchObject({ code })
    for (const read of [() => copy.get('key'), () => copy.size, () => [...copy]])
      expect(read).toThrow('the mirror has failed: refused')
    expect([statuses.slice(4), warnings]).toEqual([[code, code], ['the mirror has failed: refused']])
  },
)

test('a mirror reports lost access that first looked like an outage', async () => {
  const { client, refuse } = openRefusable(await startNodes(1, { settings: noBalancers }))
  const { statuses, onStatus } = recordStatus()
  await mirror(client, {}, { onStatus }).ready
  refuse(new KvError('Unreachable', 'the channel was closed'))
  await until('it is disconnected', () => statuses.length === 1)
  refuse(new KvError('PermissionDenied', 'refused'))
  await sleep(10_000)
  expect(statuses).toEqual(['Unreachable', 'PermissionDenied'])
})

test('a refusal ends a plain watch, and a mirror that was never served, at once', async () => {
  const { client, refuse } = openRefusable(await startNodes(1, { settings: noBalancers }))
  const pages = client.watch({}).pages()[Symbol.asyncIterator]()
  await pages.next()
  refuse(new KvError('PermissionDenied', 'refused'))
  const startMs = performance.now()
  await expect(mirror(client, {}, { timeoutMs: Infinity }).ready).rejects.toThrow('refused')
  await expect(Array.fromAsync({ [Symbol.asyncIterator]: () => pages })).rejects.toThrow('refused')
  expect(performance.now() - startMs).toBeLessThan(10_000)
})

test('an observer reports that it is back after an outage that ends with HistoryLost', async () => {
  const c = await startNodes(1, { settings: noBalancers })
  const { client, refuse } = openRefusable(c)
  const { statuses, onStatus } = recordStatus()
  void Array.fromAsync(client.elect('leader').observe({ onStatus }))
  await sleep(1_000)
  refuse(new KvError('TryLater', 'an outage'))
  await until('it is disconnected', () => statuses.length === 1)
  refuse(new KvError('HistoryLost', 'a gap'), 1)
  await until('it is back', () => statuses.length === 2)
  expect(statuses).toEqual(['TryLater', 'connected'])
})

test('nothing waits for a cluster that another one has replaced', async () => {
  const c = await startNodes(1, { settings: noBalancers, mayDiverge: true })
  const node = await c.leader()
  recordWarnings()
  const client = c.openClient({ unreachablePatienceMs: 1_000 })
  const lease = await client.lease()
  await client.lock('lock', { ttlMs: 600_000 })
  const waits = [
    Array.fromAsync(client.watch({})),
    Array.fromAsync(client.elect('leader').observe()),
    mirror(client, {}).ended,
    client.lock('lock'),
  ].map((wait) => wait.then(String, (error: KvError) => error.message))
  await sleep(1_000)
  node.crash()
  node.disk.wipe()
  await node.start()
  for (const wait of waits) expect(await wait).toContain('belongs to another cluster')
  expect(lease.signal.reason).toMatchObject({ message: expect.stringContaining('belongs to another cluster') })
})
