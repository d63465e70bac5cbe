/** `can-stop`, drain and decommission while a replica is being copied to the node. */
import { expect } from '@jest/globals'
import { changeReplicas, lead, noBalancers, NodeCluster, sleep, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'

/** n1, n2 and n3 vote, and n1 leads. The replica of n3 is moving to n4, which shares its machine with n2. */
async function startMove() {
  const c = new NodeCluster(4, { settings: noBalancers })
  for (const [at, node] of c.nodes.entries()) node.settings = { 'node.machine': ['m1', 'm2', 'm3', 'm2'][at] }
  await Promise.all(c.nodes.map((node) => node.start()))
  const n1 = c.named('n1')
  await changeReplicas(c, c.nodes.slice(0, 3))
  await lead(c, '', n1)
  await sleep(2_000)
  c.named('n4').machine.snapshotPartMs = 4_000
  const move = () => c.client.changeReplicas({ rangeId: n1.range.id, voters: ['n1', 'n2', 'n4'], timeoutMs: 60_000 })
  const outcome = move().then(
    () => 'moved',
    (error: Error) => error.message,
  )
  await until('the copy begins', () => n1.range.describe().config.learners.length > 0)
  const call = async (path: string, body?: object) =>
    (await c.named('n3').admin.request(`/node/${path}`, body && { method: 'PUT', body: JSON.stringify(body) })).json
  const members = () => n1.range.members.map(({ store }) => c.nodes.find(({ id }) => id === store)!.name).sort()
  return { c, move, outcome, call, members }
}

test('can-stop refuses a machine that a move is about to give a second voter', async () => {
  const { outcome, call } = await startMove()
  expect(await call('can-stop?machine=m2')).toMatchObject({
    canStop: false,
    reasons: [expect.stringContaining('would lose its quorum once its move in progress has ended')],
    hint: expect.stringContaining('draining the node'),
  })
  for (const node of ['n2', 'n3', 'n4']) expect(await call(`can-stop?node=${node}`)).toMatchObject({ canStop: true })
  expect(await outcome).toBe('moved')
})

test('a drain cancels the move, so that the machine can stop', async () => {
  const { c, outcome, call, members } = await startMove()
  await call('drain', { machine: 'm2' })
  await until('n4 is drained', async () => (await call('progress?node=n4')).done, 3_000)
  expect(await call('can-stop?machine=m2')).toMatchObject({ canStop: true })
  expect(await outcome).toContain('the move was cancelled')
  await sleep(20_000)
  expect(members()).toEqual(['n1', 'n2', 'n3'])
  await Promise.all([c.named('n2').stop(), c.named('n4').stop()])
  await c.client.put('key', 'value')
})

test('a drain of another node leaves the move alone', async () => {
  const { outcome, call } = await startMove()
  await call('drain', { node: 'n2' })
  expect(await outcome).toBe('moved')
})

test('an operator can still move a replica to a node that is drained', async () => {
  const { move, outcome, call, members } = await startMove()
  await call('drain', { node: 'n4' })
  await outcome
  await sleep(2_000)
  await move()
  expect(members()).toEqual(['n1', 'n2', 'n4'])
})
