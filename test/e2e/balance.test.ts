/** A cluster that keeps its own shape: nobody gives a command here but for splits, a new node and a kill. */
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { type Range, TestCluster } from '../harness/cluster.ts'

const RANGES = 30
/** The grace period is a minute by default; a test need not wait for that. */
const BALANCERS = '{"replica-count": {"replaceDeadAfterMs": 3000}, "range-leader": {}}'

let cluster: TestCluster
beforeAll(async () => {
  cluster = await TestCluster.up({ env: { BASE_KV_KV_STORE_CONFIG_BALANCE_CONFIG_BALANCERS: BALANCERS } })
}, 60_000)
afterAll(() => cluster.close(), 30_000)

/** How many ranges each running node leads, or has a voter of. */
function counts(ranges: readonly Range[], nodes: readonly string[], of: (range: Range) => readonly string[]): number[] {
  return nodes.map((name) => ranges.filter((range) => of(range).includes(name)).length)
}
const leaders = (range: Range) => (range.leader ? [range.leader.node] : [])
const voters = (range: Range) => range.voters.map(({ node }) => node)
const isEven = (all: readonly number[]) => Math.max(...all) - Math.min(...all) <= 1

test('ranges that were split on one node get leaders on all, evenly', async () => {
  using client = cluster.client()
  for (let i = 1; i < RANGES; i++) await client.split({ key: Buffer.from([i * 8]) })
  await until('leaders are even', async () => {
    const ranges = await cluster.ranges()
    const led = counts(ranges, ['n1', 'n2', 'n3'], leaders)
    return ranges.length === RANGES && led.reduce((sum, count) => sum + count) === RANGES && isEven(led)
  })
}, 90_000)

test('a fourth node gets its share of replicas and leaders', async () => {
  await cluster.ok(['cluster', 'add'])
  const nodes = ['n1', 'n2', 'n3', 'n4']
  await until(
    'voters and leaders are even',
    async () => {
      const ranges = await cluster.ranges()
      return (
        ranges.every((range) => range.voters.length === 3) &&
        isEven(counts(ranges, nodes, voters)) &&
        isEven(counts(ranges, nodes, leaders))
      )
    },
    90_000,
  )
}, 120_000)

test('a killed node’s replicas are replaced on those that live, and nothing that was written is lost', async () => {
  using client = cluster.client()
  const keys = Array.from({ length: RANGES }, (_, i) => Buffer.from([i * 8, 1]))
  await Promise.all(keys.map((key) => client.put(key, key)))
  cluster.signal('n2', 'SIGKILL')
  await until(
    'every range has three living voters',
    async () => {
      const ranges = await cluster.ranges()
      return ranges.every((range) => range.leader && range.voters.length === 3 && !voters(range).includes('n2'))
    },
    90_000,
  )
  const found = await Promise.all(keys.map((key) => client.get(key)))
  expect(found.map((value) => Buffer.from(value ?? []).toString('hex'))).toEqual(keys.map((key) => key.toString('hex')))
}, 120_000)
