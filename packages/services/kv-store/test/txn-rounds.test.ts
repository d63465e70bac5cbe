/** How long cross-range transactions take in simulated time, alone and under contention. */
import { expect } from '@jest/globals'
import { lead, noBalancers, type NodeCluster, sleep, splitAt, startNodes, test, text } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { KvCommand } from '../src/index.ts'

const RANGES = 16
const prefix = (range: number) => String(range).padStart(2, '0')
const puts = (keys: readonly string[], value = '') => keys.map((key) => ({ put: { key, value } }))
const oneKeyPerRange = (count: number, name: string) => Array.from({ length: count }, (_, i) => `${prefix(i)}/${name}`)
const mean = (numbers: readonly number[]) => numbers.reduce((a, b) => a + b) / numbers.length

/** Three nodes that lead the ranges alternately. */
async function startSharded(ranges = RANGES): Promise<NodeCluster> {
  const cluster = await startNodes(3, { settings: noBalancers, latencyMs: 2 })
  await until('the range is upgraded', () => cluster.nodes.every(({ range }) => range.level >= 2))
  for (let range = 1; range < ranges; range++) await splitAt(cluster, prefix(range))
  for (let range = 0; range < ranges; range++) await lead(cluster, prefix(range), cluster.nodes[range % 3]!)
  await cluster.client.batch(puts(oneKeyPerRange(ranges, 'warm-up')))
  return cluster
}

async function durationMs({ clock }: NodeCluster, work: () => Promise<unknown>): Promise<number> {
  const startMs = clock.monotonicMs()
  await work()
  return clock.monotonicMs() - startMs
}

/** The mean of 20 runs, each with keys of its own. */
async function latencyMs(cluster: NodeCluster, run: (name: string) => Promise<unknown>): Promise<number> {
  const samples: number[] = []
  for (let i = 0; i < 20; i++) {
    await sleep(30)
    samples.push(await durationMs(cluster, () => run(String(cluster.random.below(2 ** 32)))))
  }
  return mean(samples)
}

/** Counts the rounds of prepares that the nodes send. Valid while one transaction runs at a time. */
function countRounds({ nodes }: NodeCluster): { rounds: number } {
  const counted = { rounds: 0 }
  let inFlight = 0
  for (const { gateway } of nodes) {
    const execute = gateway.execute.bind(gateway)
    gateway.execute = (request, reply) => {
      if (!request.write || request.kind !== KvCommand.prepare) return execute(request, reply)
      if (inFlight++ === 0) counted.rounds++
      execute(request, (...answer) => {
        inFlight--
        reply(...answer)
      })
    }
  }
  return counted
}

/** Eight clients send batches. @returns the latencies of each client */
function runBatches(cluster: NodeCluster, forMs: number, keysOf: (client: number) => string[]): Promise<number[][]> {
  const endMs = cluster.clock.monotonicMs() + forMs
  return Promise.all(
    Array.from({ length: 8 }, async (_, client) => {
      const latencies: number[] = []
      while (cluster.clock.monotonicMs() < endMs) {
        const ops = puts(keysOf(client), `${client}/${latencies.length}`)
        latencies.push(await durationMs(cluster, () => cluster.client.batch(ops)))
      }
      return latencies
    }),
  )
}

test('16 ranges take at most 1.5 times as long as two, wherever the home is', async () => {
  const cluster = await startSharded()
  const { client } = cluster
  const txn = (keys: string[]) => client.txn({ writes: puts(keys), gets: keys })
  const twoMs = await latencyMs(cluster, (name) => txn(oneKeyPerRange(2, name)))
  const counted = countRounds(cluster)
  const txnMs = await latencyMs(cluster, (name) => txn(oneKeyPerRange(16, name)))
  const batchMs = await latencyMs(cluster, (name) => client.batch(puts(oneKeyPerRange(16, name).reverse())))
  expect(txnMs / twoMs).toBeLessThan(1.5)
  expect(batchMs / twoMs).toBeLessThan(1.5)
  expect(counted.rounds).toBe(2 * 40)
})

test('a coordinator takes the boundaries of ranges that it does not hold from the landscape', async () => {
  const cluster = await startSharded(1)
  const [n1, n2] = [cluster.nodes[0]!, cluster.nodes[1]!]
  await splitAt(cluster, prefix(1))
  await lead(cluster, prefix(1), n2)
  const right = (await cluster.leaderOf(prefix(1))).range
  await n2.run(() => right.admin.changeReplicas({ voters: [n2.id], learners: [] }))
  await until('n1 has no replica', () => !n1.rangeAt(prefix(1)))
  for (let at = 2; at < 8; at++) await splitAt(cluster, prefix(at))
  await lead(cluster, '', n1)
  await sleep(5_000)
  const counted = countRounds(cluster)
  await cluster.client.batch(puts(oneKeyPerRange(8, 'key')))
  expect(counted.rounds).toBe(2)
})

test('at most 32 ranges read at a time', async () => {
  const cluster = await startSharded(35)
  await sleep(100)
  const counted = countRounds(cluster)
  await cluster.client.batch(puts(oneKeyPerRange(35, 'key')))
  expect(counted.rounds).toBe(2)
  await cluster.client.txn({ gets: oneKeyPerRange(35, 'key') })
  expect(counted.rounds).toBe(2 + 3)
})

test('occasional conflicts between large batches add little latency', async () => {
  const cluster = await startSharded()
  const { random } = cluster
  const keys = () => Array.from({ length: 64 }, () => `${prefix(random.below(RANGES))}/${random.below(12_500)}`)
  const twoMs = await latencyMs(cluster, (name) => cluster.client.batch(puts(oneKeyPerRange(2, name))))
  const latencies = (await runBatches(cluster, 1_000, keys)).flat()
  expect(mean(latencies) / twoMs).toBeLessThan(2.5)
})

test.each([
  [3, 3, 60],
  [4, 100, 420],
])(
  'batches with different homes that each write %i of %i hot keys all make progress',
  async (count, pool, commitsMin) => {
    const cluster = await startSharded()
    const hot = Array.from({ length: pool }, (_, i) => `${prefix((5 * i + 2) % RANGES)}/hot${i}`)
    const pick = () => {
      const left = [...hot]
      return Array.from({ length: count }, () => left.splice(cluster.random.below(left.length), 1)).flat()
    }
    const latencies = await runBatches(cluster, 3_000, (client) => [`${prefix(2 * client)}/own`, ...pick()])
    // With one range at a time, these workloads commit about 90 and 390 batches.
    expect(latencies.flat().length).toBeGreaterThan(commitsMin)
    expect(Math.max(...latencies.flat())).toBeLessThan(3_000)
    if (count < pool) return
    const { entries } = await cluster.client.txn({ gets: hot })
    expect(new Set(entries.map((entry) => text(entry?.value))).size).toBe(1)
  },
)
