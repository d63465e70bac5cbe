/** A node that is to leave may be needed: it goes only once others have what it has, and can go on without it. */
import { expect, test } from '@jest/globals'
import { still, TestCluster } from '../harness/cluster.ts'

test('a node with the only replica of something is not removed while it is stopped', async () => {
  await using cluster = await TestCluster.up({ nodes: 1, env: { ...still, BASE_KV_STORES: 'kv.store' } })
  await cluster.ok(['put', 'greeting', 'hello'])
  await cluster.ok(['cluster', 'add', 'n2'])
  await cluster.ok(['cluster', 'stop', 'n1'])
  const refused = await cluster.run(['cluster', 'remove', 'n1'])
  expect(refused).toMatchObject({ code: 69, stderr: expect.stringContaining('base-kv cluster start n1') })
  await cluster.ok(['cluster', 'start', 'n1'])
  expect(await cluster.ok(['cluster', 'remove', 'n1'])).toContain('removed n1')
  expect(await cluster.ok(['get', 'greeting', '--endpoints', cluster.node('n2').rpc])).toBe('hello\n')
})

test('with another node dead nothing is moved; one that was wiped is not waited for when all start again', async () => {
  await using cluster = await TestCluster.up({ env: { BASE_KV_STORES: 'kv.store' } })
  await cluster.ok(['put', 'greeting', 'hello'])
  // The balancer would replace the wiped store before `cluster up` can report it.
  await cluster.ok(['balancer', 'disable', 'replica-count'])
  await cluster.ok(['cluster', 'kill', 'n2'])
  const refused = await cluster.run(['cluster', 'remove', 'n3'])
  expect(refused).toMatchObject({ code: 69, stderr: expect.stringContaining('base-kv cluster start n2') })
  await cluster.ok(['put', 'greeting', 'hello again'])
  expect((await cluster.range()).voters).toHaveLength(3)

  await cluster.ok(['cluster', 'stop', 'n3'])
  const needed = await cluster.run(['cluster', 'wipe', 'n3'])
  expect(needed).toMatchObject({ code: 69, stderr: expect.stringContaining('1 of 3 voters are reachable without n3') })
  await cluster.ok(['cluster', 'down'])
  await cluster.ok(['cluster', 'wipe', 'n2'])
  expect(await cluster.ok(['cluster', 'up', '--detach'])).toMatch(/^some ranges are under-replicated: /m)
  expect(await cluster.ok(['get', 'greeting'])).toBe('hello again\n')
})
