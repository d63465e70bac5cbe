import { expect } from '@jest/globals'
import { type ClusterNode, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { run } from './simulated-cli.ts'

test('with a link down, can-stop answers alike in every order of the endpoints', async () => {
  const c = await startNodes(3)
  await c.client.put('key', 'value')
  const [n1, n2, n3] = c.nodes as [ClusterNode, ClusterNode, ClusterNode]
  await sleep(10_000)
  // Under another leader, one end of the link would lag, and the other could not stop either.
  await run(c, 'range transfer --to n3')
  c.partition(n1, n2)
  await sleep(30_000)
  for (const order of [
    [n1, n2, n3],
    [n2, n1, n3],
    [n3, n1, n2],
  ]) {
    const endpoints = order.map(({ address }) => address).join()
    const codes: number[] = []
    for (const { name } of c.nodes) codes.push((await run(c, `node can-stop ${name} --endpoints ${endpoints}`)).code)
    expect(codes).toEqual([0, 0, 3])
  }
})

test('a voter that is low on disk space does not approve the stop of one that it cannot reach', async () => {
  const c = await startNodes(3)
  await c.client.put('key', 'value')
  const [n1, n2] = c.nodes as [ClusterNode, ClusterNode]
  await run(c, 'range transfer --to n3')
  n2.disk.fill('low')
  c.partition(n1, n2)
  await sleep(10_000)
  expect((await n2.admin.request('/node/can-stop?node=n1')).json).toMatchObject({
    canStop: false,
    reasons: [expect.stringContaining('low on disk space')],
  })
})
