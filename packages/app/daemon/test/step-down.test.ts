/** A leader survives short stalls. When it does step down, it logs why. */
import { expect } from '@jest/globals'
import {
  changeReplicas,
  type ClusterNode,
  lead,
  noBalancers,
  type NodeCluster,
  sleep,
  splitAt,
  startNodes,
  test,
} from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'

const ELECTION_TIMEOUT_MS = 500

const stepDowns = ({ lines }: ClusterNode) =>
  lines.filter(({ message }) => message === 'follows').map(({ level, fields }) => ({ level, ...fields }))

const nextStepDown = (node: ClusterNode, seen = stepDowns(node).length) =>
  until(`${node.name} steps down`, () => stepDowns(node)[seen])

async function pause(nodes: readonly ClusterNode[], durationMs: number) {
  for (const node of nodes) node.pause()
  await sleep(durationMs)
  for (const node of nodes) node.resume()
}

async function startAwake(): Promise<{ c: NodeCluster; leader: ClusterNode }> {
  const c = await startNodes(3, { settings: noBalancers })
  await c.client.put('k', 'x')
  return { c, leader: await c.leader() }
}

test.each([0, 60])(
  'pauses of a leader and then of its followers, overlapping by %i ms, depose no leader',
  async (overlapMs) => {
    const c = await startNodes(3, { settings: noBalancers })
    const keys = Array.from('abcdefghijkl')
    const leader = await c.leader()
    for (const key of keys.slice(1)) await splitAt(c, key)
    for (const key of keys) await lead(c, key, leader)
    const before = c.nodes.map(stepDowns)
    const timeouts = () => c.nodes.map(({ store }) => store.counters.electionTimeouts)
    const timeoutsBefore = timeouts()
    for (let round = 0; round < 6; round++) {
      await Promise.all(keys.map((key) => c.client.put(key, 'x')))
      await sleep(100 + 20 * round)
      await Promise.all([pause([leader], 340), sleep(340 - overlapMs).then(() => pause(c.others(leader), 340))])
      await sleep(200)
    }
    expect(c.nodes.map(stepDowns)).toEqual(before)
    expect(timeouts()).toEqual(timeoutsBefore)
  },
)

test('a leader that can send but not receive steps down after two election timeouts, and is replaced', async () => {
  const { c, leader } = await startAwake()
  const startMs = performance.now()
  c.partitionOneWay(c.others(leader), leader)
  await pause([leader], 300)
  const stepDown = await nextStepDown(leader)
  expect(performance.now() - startMs).toBeGreaterThan(1.8 * ELECTION_TIMEOUT_MS)
  expect(performance.now() - startMs).toBeLessThan(2.3 * ELECTION_TIMEOUT_MS)
  expect(stepDown).toMatchObject({ level: 'warn', reason: 'noQuorum' })
  expect(stepDown.stallMs).toBeGreaterThanOrEqual(300)
  expect(stepDown.stallMs).toBeLessThanOrEqual(360)
  await c.leader(c.others(leader))
  expect(performance.now() - startMs).toBeLessThan(4.5 * ELECTION_TIMEOUT_MS)
})

test('a leader that was replaced while it was frozen logs how long it stalled', async () => {
  const { leader } = await startAwake()
  await pause([leader], 2_000)
  const stepDown = await nextStepDown(leader)
  expect(stepDown).toMatchObject({ level: 'warn', reason: 'newerTerm' })
  expect(stepDown.stallMs).toBeGreaterThanOrEqual(2_000)
})

test('a transfer logs no warning, and neither an earlier stall nor hibernation counts as a stall', async () => {
  const { c, leader } = await startAwake()
  await pause([leader], 300)
  await sleep(5_000)
  const seen = stepDowns(leader).length
  await lead(c, 'k', c.follower(leader))
  const stepDown = await nextStepDown(leader, seen)
  expect(stepDown).toMatchObject({ level: 'info', reason: 'transfer' })
  expect(stepDown.stallMs).toBeLessThan(100)
})

test('a leader that removes itself logs no warning', async () => {
  const { c, leader } = await startAwake()
  await changeReplicas(c, c.others(leader))
  expect(await nextStepDown(leader, 0)).toMatchObject({ level: 'info', reason: 'removed' })
})
