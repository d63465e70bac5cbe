/** Real nodes join, leave and are evicted. packages/app/daemon/test/{gossip,identity}.test.ts have the protocol cases. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { v1 } from '@base-kv/protocol'
import { openChannel } from '@base-kv/rpc'
import { until } from '@base-kv/test-kit'
import { still, TestCluster } from '../harness/cluster.ts'

const inWords = (members: readonly { node?: string | null; state?: string | null }[]) =>
  members
    .map(({ node, state }) => `${node} ${state}`)
    .sort()
    .join(', ')

async function untilFirstNodeSees(cluster: TestCluster, states: string) {
  const channel = openChannel(cluster.node('n1').rpc, {})
  await until(`n1 sees ${states}`, async () => {
    const reply = await channel.unary('/basekv.v1.Cluster/Members', new Uint8Array(0), { deadlineMs: 5_000 })
    return inWords(v1.MembersReply.decode(reply).members) === states
  }).finally(() => channel.close())
}

function untilForgotten(cluster: TestCluster, name: string) {
  const status = ['status', '-o', 'json', '--endpoints', cluster.node('n2').rpc]
  return until(`status omits ${name}`, async () => !(await cluster.ok(status)).includes(`"${name}"`))
}

test('cluster add, pause, resume and remove, as members and landscape show them', async () => {
  await using cluster = await TestCluster.up({ env: { BASE_KV_STORES: 'kv.store,dist.worker' } })
  await cluster.ok(['put', 'early', 'here'])
  expect(await cluster.ok(['cluster', 'add', 'n4'])).toContain('n4 is serving')
  await cluster.ok(['cluster', 'pause', 'n4'])
  await untilFirstNodeSees(cluster, 'n1 alive, n2 alive, n3 alive, n4 dead')
  await cluster.ok(['cluster', 'resume', 'n4'])
  await untilFirstNodeSees(cluster, 'n1 alive, n2 alive, n3 alive, n4 alive')
  const stores = (await cluster.ok(['landscape', '-o', 'raw'])).trimEnd().split('\n')
  expect(stores.map((line) => line.split('\t')[0]).join()).toBe('n1,n1,n2,n2,n3,n3,n4,n4')

  expect(await cluster.ok(['cluster', 'remove', 'n3'])).toContain('removed n3')
  const { voters, replicas } = await cluster.range()
  expect(voters).toHaveLength(3)
  expect([...voters, ...replicas].map(({ node }) => node)).not.toContain('n3')
  expect(await cluster.ok(['range', 'list', '--service', 'dist.worker', '-o', 'json'])).not.toContain('"n3"')
  expect(existsSync(join(cluster.folder, 'n3'))).toBe(false)
  await untilFirstNodeSees(cluster, 'n1 alive, n2 alive, n3 left, n4 alive')
  expect(inWords(JSON.parse(await cluster.ok(['members'])))).toBe('n1 alive, n2 alive, n3 left, n4 alive')

  await cluster.ok(['cluster', 'add', 'n5'])
  await cluster.ok(['cluster', 'stop', 'n5'])
  await cluster.ok(['cluster', 'remove', 'n5'])
  await cluster.ok(['node', 'decommission', 'n4'])

  await cluster.ok(['cluster', 'down'])
  expect(await cluster.ok(['cluster', 'up', '--detach'])).toContain('warning: n4 is decommissioned')
  await untilForgotten(cluster, 'n5')
  expect(cluster.nodes().map(({ name }) => name)).toEqual(['n1', 'n2', 'n4'])
  expect(await cluster.ok(['get', 'early'])).toBe('here\n')
})

test('cluster remove refuses a stopped node that has the only replica, and an empty node is forgotten', async () => {
  await using cluster = await TestCluster.up({ nodes: 1, env: still })
  await cluster.ok(['put', 'greeting', 'hello'])
  await cluster.ok(['cluster', 'add', 'n2'])
  await cluster.ok(['cluster', 'stop', 'n1'])
  const refused = await cluster.run(['cluster', 'remove', 'n1'])
  expect(refused).toMatchObject({ code: 69, stderr: expect.stringContaining('base-kv cluster start n1') })
  await cluster.ok(['cluster', 'start', 'n1'])
  expect(await cluster.ok(['cluster', 'remove', 'n1'])).toContain('removed n1')
  expect(await cluster.ok(['get', 'greeting', '--endpoints', cluster.node('n2').rpc])).toBe('hello\n')
  await cluster.ok(['cluster', 'add', 'n3'])
  await cluster.ok(['cluster', 'kill', 'n3'])
  await cluster.ok(['cluster', 'remove', 'n3'])
  await untilForgotten(cluster, 'n3')
})
