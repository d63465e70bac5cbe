import { expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { adminCall } from '../harness/admin-call.ts'
import { ALL_STORES, ConfiguredNodes } from '../harness/configured-nodes.ts'

const FIVE = [1, 2, 3, 4, 5]

test('shrinking from five nodes to one causes no client error', async () => {
  await using nodes = await ConfiguredNodes.reserve(5, ALL_STORES)
  for (const i of FIVE) nodes.start(i)
  await nodes.ready(...FIVE)
  const client = nodes.client(...FIVE)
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
    for (const i of [1, 2, 3, 4]) {
      // One of them is removed after its death.
      if (i === 2) {
        await nodes.ok('node can-stop n2 --wait')
        await nodes.stop(2, 'SIGKILL')
      }
      expect(JSON.parse(await nodes.ok(`node decommission n${i}`))).toMatchObject({
        lifecycle: 'decommissioned',
        replicas: 0,
      })
      await nodes.stop(i)
    }
  } finally {
    finished.abort()
    await writing
  }

  expect(errors).toEqual([])
  let stored = 0
  for await (const _ of client.scan({})) stored++
  expect(stored).toBe(written)
  const health = await nodes.health(5, /^healthy: 1 of 1/)
  expect(health.nodes.map(({ name }) => name)).toEqual(['n5'])
  expect(await nodes.run('node decommission n5')).toMatchObject({
    code: 69,
    stderr: expect.stringContaining('no other node'),
  })
  expect(await nodes.run('node drain n5')).toMatchObject({
    code: 69,
    stderr: expect.stringContaining('no other active'),
  })
  expect(await nodes.run('node can-stop n5')).toMatchObject({
    code: 3,
    stdout: expect.stringContaining('lose its quorum'),
  })
}, 400_000)

test('an empty replacement is not ready, and keys without a reachable replica are an outage', async () => {
  await using nodes = await ConfiguredNodes.reserve(3)
  for (const i of [1, 2, 3]) nodes.start(i)
  await nodes.ready(1, 2, 3)
  const strict = async (i: number) =>
    (await adminCall<{ detail?: string }>(nodes.admin(i), '/readyz?strict')).json.detail

  await nodes.ok('balancer disable replica-count')
  expect((await nodes.run('node decommission n3')).stderr).toContain('balancer enable replica-count')
  expect(JSON.parse(await nodes.ok('node drain n3'))).toMatchObject({ lifecycle: 'drained', leaders: 0 })
  await nodes.wipe(3)
  nodes.start(3)
  await until(async () => (await strict(3))?.includes('still counts the replaced store'))
  expect((await nodes.health(3, /^degraded: 3 of 3/)).nodes[2]).toMatchObject({ name: 'n3', lifecycle: 'active' })
  expect((await nodes.run('node can-stop n2')).code).toBe(3)

  await nodes.ok('range replicas --voters n1,n2,n3')
  await nodes.ok('range split --key m')
  await nodes.ok('range replicas --key z --voters n3')
  await nodes.stop(3)
  await until(async () => (await strict(1))?.includes('keys from "m" on'))
  expect(await nodes.run('status -o table')).toMatchObject({
    code: 69,
    stdout: expect.stringContaining('keys from "m" on'),
  })
})
