/** What the balancers and a decommission do with a range whose replicas have diverged. */
import { expect } from '@jest/globals'
import { type ClusterNode, lead, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'

/** Three voters, of which n1 leads, and a spare node. The check has found an extra key on each damaged node. */
async function startDiverged(...damaged: string[]) {
  const c = await startNodes(3, { mayDiverge: true })
  const [leader, spare] = [c.named('n1'), c.add()]
  await c.client.put('key', 'value')
  spare.settings = { 'bootstrap.expect': 0 }
  await spare.start()
  await sleep(2_000)
  await lead(c, '', leader)
  for (const name of damaged) {
    const data = c.named(name).storage.data.range(leader.range.id)
    data.put('user', Buffer.from('extra'), Buffer.from(name))
    data.setApplied(data.record.applied)
  }
  await leader.run(async () => leader.range.driver.check.begin())
  await until('the check finds the divergence', () => leader.range.replicasDiffer)
  // Gossip tells the balancers, and an outvoted replica is rebuilt.
  await sleep(10_000)
  const isVoter = ({ id }: ClusterNode) => leader.range.describe().config.voters.includes(id)
  return { c, leader, spare, isVoter }
}

test('a node whose disk hangs after its replica was outvoted is replaced', async () => {
  const { c, leader, spare, isVoter } = await startDiverged('n3')
  c.named('n3').disk.hang()
  await until('the spare node votes', () => isVoter(spare), 600_000)
  await until('a check passes', () => !leader.range.replicasDiffer, 120_000)
  expect(isVoter(c.named('n3'))).toBe(false)
})

test('a decommission keeps a version that may be the correct one, and says so', async () => {
  const { c, leader, isVoter } = await startDiverged('n2', 'n3')
  await leader.admin.request('/node/decommission', { method: 'PUT', body: JSON.stringify({ node: 'n2' }) })
  await sleep(20_000)
  expect(isVoter(c.named('n2'))).toBe(true)
  expect((await leader.admin.request('/node/progress?node=n2')).json).toMatchObject({
    waitingFor: expect.stringContaining('diverged replicas'),
  })
})

test('a short stall of its disk does not cost a node its version', async () => {
  const { c, leader, isVoter } = await startDiverged('n2', 'n3')
  await leader.admin.request('/node/decommission', { method: 'PUT', body: JSON.stringify({ node: 'n2' }) })
  c.named('n2').disk.hang()
  await c.client.put('key', 'other')
  await sleep(15_000)
  expect(isVoter(c.named('n2'))).toBe(true)
})

test('an outvoted learner that has no space for a new copy is removed, so that a check can pass', async () => {
  const c = await startNodes(3, { mayDiverge: true })
  const [leader, learner] = [c.named('n1'), c.add()]
  await c.client.put('key', Buffer.alloc(200_000))
  learner.settings = { 'bootstrap.expect': 0 }
  await learner.start()
  await leader.admin.request('/store/balancer/rules', {
    method: 'PUT',
    headers: { store_name: 'kv.store', balancer_factory_class: 'replica-count' },
    body: JSON.stringify({ learnersPerRange: 1 }),
  })
  await until('the learner has the range', () => learner.store.counters.snapshotsInstalled > 0, 120_000)
  await lead(c, '', leader)
  const data = learner.storage.data.range(leader.range.id)
  data.put('user', Buffer.from('extra'), Buffer.from('n4'))
  data.setApplied(data.record.applied)
  await leader.run(async () => leader.range.driver.check.begin())
  await until('the check finds the divergence', () => leader.range.replicasDiffer)
  learner.machine.isLow = true
  await until('a check passes', () => !leader.range.replicasDiffer, 240_000)
})
