/** The finish and forget commands of cross-range transactions share log entries, and delay no request. */
import { expect } from '@jest/globals'
import {
  lead,
  mergeAt,
  noBalancers,
  type NodeCluster,
  sleep,
  splitAt,
  startNodes,
  test,
  text,
} from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { KvCommand } from '../src/index.ts'

/** Well below the 50 ms for which a finish may be deferred. */
const PROMPT_MS = 30
const prefix = (range: number) => String(range).padStart(2, '0')
const puts = (keys: readonly string[]) => keys.map((key) => ({ put: { key, value: 'new' } }))
const [HOME, OTHER] = ['00/key', '01/key']

/** Three nodes that lead the ranges alternately. */
async function startSharded(ranges: number): Promise<NodeCluster> {
  const cluster = await startNodes(3, { settings: noBalancers, latencyMs: 1 })
  await until('the range is upgraded', () => cluster.nodes.every(({ range }) => range.level >= 2))
  for (let range = 1; range < ranges; range++) await splitAt(cluster, prefix(range))
  for (let range = 0; range < ranges; range++) await lead(cluster, prefix(range), cluster.nodes[range % 3]!)
  await cluster.client.batch(puts(Array.from({ length: ranges }, (_, range) => `${prefix(range)}/warm-up`)))
  await sleep(300)
  return cluster
}

/** Commits a batch, and returns when the leader of `OTHER` has deferred its finish. */
async function commit(cluster: NodeCluster): Promise<void> {
  await cluster.client.batch(puts([HOME, OTHER]))
  await sleep(5)
}

/** Counts the commands of one kind that coordinators have seen applied. */
function countApplied({ nodes }: NodeCluster, kind: number): { applied: number } {
  const counted = { applied: 0 }
  for (const { gateway } of nodes) {
    const execute = gateway.execute.bind(gateway)
    gateway.execute = (request, reply) =>
      execute(request, (error, ...answer) => {
        if (!error && request.write && request.kind === kind) counted.applied++
        reply(error, ...answer)
      })
  }
  return counted
}

async function expectPrompt({ clock }: NodeCluster, work: () => Promise<unknown>): Promise<void> {
  const startMs = clock.monotonicMs()
  await work()
  expect(clock.monotonicMs() - startMs).toBeLessThan(PROMPT_MS)
}

test('consecutive batches over 8 ranges make one entry per prepare and decide', async () => {
  const cluster = await startSharded(8)
  const entries = () => [...cluster.nodes[0]!.store.ranges].reduce((sum, { applied }) => sum + applied, 0)
  const before = entries()
  for (let batch = 0; batch < 20; batch++) {
    await cluster.client.batch(puts(Array.from({ length: 8 }, (_, range) => `${prefix(range)}/${batch}`)))
    await sleep(5)
  }
  await sleep(300)
  // Only the last batch has entries for its seven finishes and its forget.
  expect(entries() - before).toBe(20 * (8 + 1) + 7 + 1)
})

test.each<[string, (cluster: NodeCluster) => Promise<unknown>]>([
  ['get', async ({ client }) => expect(text(await client.get(OTHER))).toBe('new')],
  ['scan', async ({ client }) => expect(await client.count({ prefix: OTHER })).toBe(1)],
  ['put', ({ client }) => client.put(OTHER, 'later')],
  ['prepare', ({ client }) => client.batch(puts(['00/next', OTHER]))],
])('a %s that meets the intent does not wait for the timer', async (_name, request) => {
  const cluster = await startSharded(2)
  await commit(cluster)
  await expectPrompt(cluster, () => request(cluster))
})

test.each<[string, number, (cluster: NodeCluster) => Promise<unknown>]>([
  ['get', 200, ({ client }) => client.get(OTHER)],
  ['put', 20, ({ client }) => client.put(OTHER, 'later')],
])('a finish is not deferred if a %s has waited for %i ms', async (_name, waitMs, request) => {
  const cluster = await startSharded(2)
  const { gateway } = cluster.nodes[0]!
  const execute = gateway.execute.bind(gateway)
  const { promise: held, resolve } = Promise.withResolvers<() => void>()
  gateway.execute = (one, reply) =>
    one.write && one.kind === KvCommand.finish ? resolve(() => execute(one, reply)) : execute(one, reply)
  await commit(cluster)
  const waiting = request(cluster)
  await sleep(waitMs)
  await cluster.nodes[0]!.run(await held)
  await expectPrompt(cluster, () => waiting)
})

test('the finish of a watched key is not deferred', async () => {
  const cluster = await startSharded(2)
  const stop = new AbortController()
  const watch = cluster.client.watch({ prefix: OTHER }, { signal: stop.signal })
  const event = watch[Symbol.asyncIterator]().next()
  await watch.ready
  await sleep(300)
  await commit(cluster)
  await expectPrompt(cluster, () => event)
  stop.abort()
})

test.each<[string, (cluster: NodeCluster) => Promise<unknown>]>([
  ['nothing else happens', async () => {}],
  ['leadership moves', (cluster) => lead(cluster, OTHER, cluster.nodes[2]!)],
  ['the range splits', (cluster) => splitAt(cluster, '01/a')],
  ['the range is merged', (cluster) => mergeAt(cluster, '01')],
  ['the leader stops', (cluster) => cluster.nodes[1]!.stop()],
])('the coordinator completes a deferred finish if %s', async (_name, change) => {
  const cluster = await startSharded(2)
  await commit(cluster)
  const forgets = countApplied(cluster, KvCommand.forget)
  const changed = change(cluster)
  // The janitor would not act before 900 ms.
  await sleep(500)
  expect(forgets.applied).toBe(1)
  await changed
  expect(text(await cluster.client.get(OTHER))).toBe('new')
})
