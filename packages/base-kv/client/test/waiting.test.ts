/** A client that has more calls than it may have in progress. */
import { limits } from '@base-kv/base'
import { until } from '@base-kv/test-kit'
import { expect, test } from '@jest/globals'
import { answer, type Fate } from './fake-cluster.ts'
import { errorFrom, open, openOnVirtualTime, startCluster } from './opened.ts'

const silence: Fate = { kind: 'silence', applied: false }

const times = <T>(length: number, call: (index: number) => T): T[] => Array.from({ length }, (_, i) => call(i))

/** No timeout of the client ends, however slow the machine is. */
async function start(options: { readonly inFlightMax?: number } = {}) {
  const cluster = await startCluster(1)
  const patient = { connectTimeoutMs: 60_000, stuckMs: 60_000, timeoutMs: 60_000 }
  return { cluster, ...openOnVirtualTime({ endpoints: cluster.endpoints, ...patient, ...options }) }
}

test('writes beyond inFlightMax wait, and are sent in order', async () => {
  const { cluster, client } = await start({ inFlightMax: 3 })
  await Promise.all(times(50, (i) => client.put('k', `${i}`)))
  expect(cluster.applied).toEqual(times(50, String))
})

test('writes beyond the limit on bytes wait', async () => {
  const { cluster, client } = await start()
  const value = Buffer.alloc(limits.valueBytesMax)
  const countMax = limits.pendingBytesMax / value.length
  cluster.fate = ({ key }) => (key === 'last' ? answer : silence)
  const abort = new AbortController()
  const others = Promise.allSettled(times(countMax, () => client.put('k', value, { signal: abort.signal })))
  const last = client.put('last', 'v')
  await until(() => cluster.nodes[0]!.ops >= countMax)
  expect(cluster.applied).toEqual([])
  abort.abort()
  await Promise.all([others, last])
  expect(cluster.applied).toEqual(['v'])
}, 60_000)

test('a waiting write ends at its deadline, its abort or the close, and is not applied', async () => {
  const { cluster, client, time } = await start({ inFlightMax: 1 })
  cluster.fate = () => silence
  const abort = new AbortController()
  const [sent, aborted] = times(2, () => errorFrom(client.put('k', 'v', { signal: abort.signal })))
  const late = errorFrom(client.put('k', 'v', { timeoutMs: 100 }))
  await until(() => cluster.nodes[0]!.ops === 1)
  time.advance(110)
  expect(await late).toMatchObject({ code: 'TryLater', applied: 'no', message: expect.stringMatching(/overloaded/) })
  abort.abort()
  expect(await sent).toMatchObject({ code: 'Cancelled', applied: 'unknown' })
  expect(await aborted).toMatchObject({ code: 'Cancelled', applied: 'no' })
  const closed = times(3, () => errorFrom(client.put('k', 'v')))
  client.close()
  for (const error of closed) expect(await error).toMatchObject({ code: 'Unreachable', applied: 'no' })
  expect(cluster.nodes[0]!.ops).toBe(1)
})

test('a write whose signal is already aborted is not applied', async () => {
  const { client } = await start()
  const options = { signal: AbortSignal.abort() }
  const calls = [
    () => client.put('k', 'v', options),
    () => client.increment('k', 1, options),
    () => client.txn({ writes: [{ delete: { key: 'k' } }] }, options),
    () => client.transact((tx) => tx.put('k', 'v'), options),
    () => client.deleteRange({ prefix: 'k' }, options),
    () => client.renew({ key: 'k', revision: 1 }, options),
    () => client.tryLock('k', options),
    () => client.lock('k', options),
  ]
  for (const call of calls) expect(await errorFrom(call())).toMatchObject({ code: 'Cancelled', applied: 'no' })
})

test('a renewal waits neither for the queue nor for the pipeline of a bulk load', async () => {
  const { cluster, client } = await start()
  cluster.fate = ({ kind }) => (kind === 'put' ? silence : answer)
  void Promise.allSettled(times(limits.pipelineInFlightMax + 10, () => client.put('k', 'v')))
  await until(() => cluster.nodes[0]!.ops === limits.pipelineInFlightMax)
  await client.renew({ key: 'lock', revision: 1 })
  expect(cluster.nodes[0]!.ops).toBe(limits.pipelineInFlightMax + 1)
}, 60_000)

test('a renewal is repeated after its pipeline has ended, without disturbing the other calls', async () => {
  const { cluster, client } = await start()
  const { promise: after, resolve } = Promise.withResolvers<void>()
  const retries: boolean[] = []
  cluster.fate = ({ kind, retry }) => {
    retries.push(retry)
    if (kind === 'put') return { kind: 'answerLater', after }
    return retries.length === 2 ? { kind: 'endStream' } : answer
  }
  const put = client.put('k', 'v')
  await until(() => retries.length === 1)
  await client.renew({ key: 'lock', revision: 1 })
  resolve()
  await put
  expect(retries).toEqual([false, false, false])
})

test.each(['count', 'describe'] as const)(
  'thousands of calls of %s at once all succeed',
  async (name) => {
    const { client } = await start()
    expect(await Promise.all(times<unknown>(6_000, () => client[name]()))).toHaveLength(6_000)
  },
  120_000,
)

test('scans whose consumers are busy leave room for further scans', async () => {
  const { client } = await start()
  await client.put('k', 'v')
  const scans = times(limits.clientRangeCallsMax + 1, () => client.scan()[Symbol.asyncIterator]())
  await Promise.all(scans.map((scan) => scan.next()))
  expect(await client.count()).toBe(1)
}, 60_000)

test('waiting calls learn that no node is reachable', async () => {
  const cluster = await startCluster(1)
  await cluster.nodes[0]!.kill()
  const client = open({ endpoints: cluster.endpoints, inFlightMax: 2, unreachablePatienceMs: 0, timeoutMs: 60_000 })
  const errors = await Promise.all(times(6, () => errorFrom(client.get('k'))))
  expect(errors.map(({ code }) => code)).toEqual(Array(6).fill('Unreachable'))
})
