import { expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { allStores, TestCluster } from '../harness/cluster.ts'

test('shrinking from five nodes to one causes no client error', async () => {
  await using nodes = await TestCluster.start({
    nodes: 5,
    env: allStores,
    failover: true,
    settings: { bootstrap: { expect: 3 } },
  })
  const client = nodes.client({ timeoutMs: 30_000 })
  for (const key of '37') await client.split({ key })

  const errors: unknown[] = []
  let written = 0
  const finished = new AbortController()
  const writing = (async () => {
    while (!finished.signal.aborted) {
      await client.put(`${written % 10}/${written++}`, 'v').catch((error: unknown) => errors.push(error))
      await new Promise((resolve) => setTimeout(resolve, 20))
    }
  })()
  try {
    for (const name of ['n1', 'n2', 'n3', 'n4']) {
      // One of them is removed after its death.
      if (name === 'n2') {
        await nodes.ok(['node', 'can-stop', 'n2', '--wait'])
        await nodes.stop('n2', 'SIGKILL')
      }
      expect(JSON.parse(await nodes.ok(['node', 'decommission', name]))).toMatchObject({
        lifecycle: 'decommissioned',
        replicas: 0,
      })
      await nodes.stop(name)
    }
  } finally {
    finished.abort()
    await writing
  }

  expect(errors).toEqual([])
  let stored = 0
  for await (const _ of client.scan({})) stored++
  expect(stored).toBe(written)
  const health = await nodes.health('n5', /^degraded: 1 of 1 .* under-replicated/)
  expect(health.nodes.map(({ name }) => name)).toEqual(['n5'])
  expect(await nodes.run(['node', 'decommission', 'n5'])).toMatchObject({
    code: 69,
    stderr: expect.stringContaining('no other node'),
  })
  expect(await nodes.run(['node', 'drain', 'n5'])).toMatchObject({
    code: 69,
    stderr: expect.stringContaining('no other active'),
  })
  expect(await nodes.run(['node', 'can-stop', 'n5'])).toMatchObject({
    code: 3,
    stdout: expect.stringContaining('lose its quorum'),
  })
}, 400_000)

test('an empty replacement is not ready, and keys without a reachable replica are an outage', async () => {
  await using nodes = await TestCluster.start({ failover: true })
  const strict = async (name: string) => (await nodes.admin<{ detail?: string }>(name, '/readyz?strict')).json.detail

  await nodes.ok(['balancer', 'disable', 'replica-count'])
  expect((await nodes.run(['node', 'decommission', 'n3'])).stderr).toContain('enable replica-count --service')
  expect(JSON.parse(await nodes.ok(['node', 'drain', 'n3']))).toMatchObject({ lifecycle: 'drained', leaders: 0 })
  await nodes.wipe('n3')
  nodes.startNode('n3')
  await until(async () => (await strict('n3'))?.includes('still counts the replaced store'))
  expect((await nodes.health('n3', /^degraded: 3 of 3/)).nodes[2]).toMatchObject({ name: 'n3', lifecycle: 'active' })
  expect((await nodes.run(['node', 'can-stop', 'n2'])).code).toBe(3)

  await nodes.ok(['range', 'replicas', '--voters', 'n1,n2,n3'])
  await nodes.ok(['range', 'split', '--key', 'm'])
  await nodes.ok(['range', 'replicas', '--key', 'z', '--voters', 'n3'])
  await nodes.stop('n3')
  await until(async () => (await strict('n1'))?.includes('keys from "m" on'))
  expect(await nodes.run(['status', '-o', 'table'])).toMatchObject({
    code: 69,
    stdout: expect.stringContaining('keys from "m" on'),
  })
})
