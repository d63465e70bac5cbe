import { expect } from '@jest/globals'
import { type ClusterNode, sleep, startNodes, test } from '@base-kv/sim/nodes'

test('undrain cancels a request that its node has not heard of yet', async () => {
  const c = await startNodes(3)
  const leader = await c.leader()
  const [cutOff] = c.others(leader) as [ClusterNode]
  const ask = (at: ClusterNode, action: string) =>
    at.admin.request(`/node/${action}`, {
      method: 'PUT',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ node: cutOff.name }),
    })
  await sleep(5_000)
  c.isolate(cutOff)
  expect((await ask(leader, 'drain')).json.lifecycle).toBe('drained')
  c.heal()
  expect((await ask(cutOff, 'undrain')).status).toBe(200)
  await sleep(10_000)
  expect((await leader.admin.request(`/node/progress?node=${cutOff.name}`)).json.lifecycle).toBe('active')
})
