/** A cluster that has grown from one seed, and whose disks are then lost or copied. */
import { expect } from '@jest/globals'
import type { ClusterHealth } from '@base-kv/health'
import { type ClusterNode, NodeCluster, sleep, test, text } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'

const REPLICATED = /^healthy: 3 of 3 .* any one node may fail/

const ready = (node: ClusterNode) =>
  until(`${node.name} is ready`, async () => {
    await sleep(100)
    return (await node.admin.request('/readyz?strict')).status === 200
  })

const health = (node: ClusterNode, summary: RegExp) =>
  until(`${node.name} reports ${summary}`, async () => {
    await sleep(250)
    const { json } = await node.admin.request<ClusterHealth>('/cluster/health')
    expect(json.summary).toMatch(summary)
    return json
  })

const clientOf = (node: ClusterNode) => node.cluster.openClient({ endpoints: [node.address] })

/** n1 bootstraps alone, and the others join it. */
async function growFromSeed() {
  const c = new NodeCluster(1, { mayDiverge: true, settings: { 'bootstrap.expect': 0 } })
  const [seed, n2, n3] = [c.named('n1'), c.add(), c.add()]
  seed.settings = { 'bootstrap.expect': 1 }
  await Promise.all(c.nodes.map((node) => node.start()))
  for (const node of c.nodes) await ready(node)
  await c.client.put('kept', 'yes')
  await health(n2, REPLICATED)
  return { c, seed, n2, n3 }
}

/** Pauses the other members, so that the wiped seed cannot learn of them before it bootstraps. */
async function bootstrapSecondCluster(seed: ClusterNode) {
  const members = seed.cluster.others(seed)
  seed.crash()
  seed.disk.wipe()
  for (const node of members) node.pause()
  await seed.start()
  await ready(seed)
  return () => members.forEach((node) => node.resume())
}

test('a wiped seed that took no writes abandons its second cluster and gets a replica again', async () => {
  const { seed } = await growFromSeed()
  const resumeMembers = await bootstrapSecondCluster(seed)
  const second = seed.daemon
  resumeMembers()
  expect(await second.evicted).toEqual({ kind: 'rejoin', services: ['kv.store'] })
  await health(seed, /3 of 3 .* any one node may fail/)
  await ready(seed)
  expect(text(await clientOf(seed).get('kept'))).toBe('yes')
})

test('a wiped seed that took writes exits, keeps its data and refuses to restart', async () => {
  const { c, seed } = await growFromSeed()
  const resumeMembers = await bootstrapSecondCluster(seed)
  await clientOf(seed).put('stray', 'yes')
  const store = seed.id
  resumeMembers()
  await seed.ended()
  expect(seed.exitError).toMatchObject({
    code: 'BadConfig',
    hint: expect.stringContaining('set bootstrap.expect to 0'),
  })
  expect(seed.id).toBe(store)
  await expect(seed.start()).rejects.toMatchObject({
    code: 'BadConfig',
    message: expect.stringContaining('second cluster'),
  })
  expect(text(await c.openClient().get('kept'))).toBe('yes')
  expect(await c.openClient().get('stray')).toBeUndefined()
})

test('a majority restarts and finds itself while its only seed is down', async () => {
  const { c, n2, n3 } = await growFromSeed()
  for (const node of c.nodes) node.crash()
  await Promise.all([n2.start(), n3.start()])
  for (const node of [n2, n3]) await ready(node)
  await c.client.put('later', 'yes')
  const { problems } = await health(n2, /^degraded: 2 of 3/)
  expect(problems).toContainEqual(expect.objectContaining({ code: 'NodeDown', node: 'n1' }))
})

test('a stale copy exits and forms no quorum while its original is down, but the original may move', async () => {
  const { c, n2, n3 } = await growFromSeed()
  for (const node of c.nodes) node.crash()
  const stale = n3.disk.save()
  await Promise.all([n2.start(), n3.start()])
  for (const node of [n2, n3]) await ready(node)
  await c.client.put('later', 'yes')
  n3.crash()

  const elsewhere = c.add()
  elsewhere.settings = { 'node.name': 'n3' }
  elsewhere.disk.restore(stale)
  await elsewhere.start()
  await elsewhere.ended()
  expect(elsewhere.exitError).toMatchObject({ code: 'BadConfig', message: expect.stringContaining('is a copy') })
  const { problems } = await health(n2, /^unavailable/)
  expect(JSON.stringify(problems)).toContain(`node n3 at ${elsewhere.address} is rejected`)

  elsewhere.disk.restore(n3.disk.save())
  await elsewhere.start()
  await ready(elsewhere)
  expect(text(await clientOf(elsewhere).get('later'))).toBe('yes')
})
