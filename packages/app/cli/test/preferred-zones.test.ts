/** The rule `preferredZones`, from the configuration, the command line and HTTP, against a scripted cluster. */
import { expect } from '@jest/globals'
import { type ClusterNode, NodeCluster, sleep, splitAt, test, withBalancers } from '@base-kv/sim/nodes'
import { ok, run } from './simulated-cli.ts'

const RULES = '/store/balancer/rules?store_name=kv.store&balancer_factory_class=range-leader'

async function start(zones: readonly string[], rules?: object): Promise<NodeCluster> {
  const c = new NodeCluster(zones.length, rules ? { settings: withBalancers({ 'range-leader': rules }) } : {})
  for (const [at, node] of c.nodes.entries()) node.settings = { 'node.zone': zones[at]! }
  await Promise.all(c.nodes.map((node) => node.start()))
  await c.leaderOf('')
  await sleep(5_000)
  return c
}

const leadersOn = ({ store }: ClusterNode): number => [...store.ranges].filter(({ isLeader }) => isLeader).length

test('hibernating leaders gather in the configured zone, leave it for an outage and a drain, and return', async () => {
  const c = await start(['far', 'west', 'east'], { preferredZones: ['east', 'west'] })
  const [far, west, east] = c.nodes as [ClusterNode, ClusterNode, ClusterNode]
  for (const key of 'gn') await splitAt(c, key)
  await sleep(30_000)
  expect(c.nodes.map(leadersOn)).toEqual([0, 0, 3])
  expect((await far.admin.request('/cluster/health')).json).toMatchObject({ status: 'healthy', problems: [] })
  east.crash()
  await sleep(30_000)
  expect([far, west].map(leadersOn)).toEqual([0, 3])
  await east.start()
  await sleep(30_000)
  expect(c.nodes.map(leadersOn)).toEqual([0, 0, 3])
  await ok(c, `node drain ${east.name}`)
  await sleep(30_000)
  expect(c.nodes.map(leadersOn)).toEqual([0, 3, 0])
}, 120_000)

test('the command line sets, shows, simulates and explains the rule', async () => {
  const c = await start(['1', '2', '3'])
  const whatIf = JSON.parse((await run(c, 'balancer what-if --rule preferredZones=3 -o json')).stdout)
  expect(whatIf.nodes.find(({ node }: { node: string }) => node === 'n3').leaders).toBe(1)
  expect((await run(c, 'balancer rules set range-leader preferredZones=4,2 -o table')).stdout).toBe(
    'range-leader: set preferredZones=4,2\nno live node is in the zone 4; check its name against node.zone\n',
  )
  await sleep(5_000)
  const table = async (command: string): Promise<string> => (await run(c, `balancer ${command} -o table`)).stdout
  expect((await c.leader()).name).toBe('n2')
  expect(await table('rules get range-leader')).toMatch(/preferredZones +4,2/)
  expect(await table('list')).toMatch(/range-leader +enabled +preferredZones=4,2/)
  expect(await table('why')).toContain('no live node is in the preferred zone 4 (the live nodes are in 1, 2, 3)')
  expect((await run(c, 'balancer rules set range-leader preferedZones=a')).stderr).toContain(
    'did you mean preferredZones?',
  )
  await ok(c, 'balancer rules unset range-leader preferredZones')
  await sleep(3_000)
  expect(await table('list')).not.toContain('preferredZones')
}, 120_000)

test('HTTP takes a list or its text, refuses other values, and keeps lists out of the numeric rules', async () => {
  const c = await start(['east', 'west', 'far'])
  const { admin } = c.nodes[0]!
  const put = (preferredZones: unknown) =>
    admin.request(RULES, { method: 'PUT', body: JSON.stringify({ preferredZones }) })
  const nine = 'abcdefghi'.split('')
  for (const value of ['', 'east,,west', 'east west', ['east', 'east'], [['east']], [null], true, 1.5, {}, nine]) {
    expect(await put(value)).toMatchObject({
      status: 422,
      json: { detail: expect.stringContaining('expected a list of up to 8 different zone names') },
    })
  }
  for (const [value, stored] of [
    ['2', ['2']],
    ['01', ['01']],
    [[], []],
    ['far, west', ['far', 'west']],
  ]) {
    expect((await put(value)).status).toBe(200)
    expect((await admin.request(RULES)).json).toEqual({ preferredZones: stored })
  }
  await sleep(3_000)
  const { json } = await admin.request<Record<string, object>>(`${RULES.replace('/rules', '')}&details`)
  const state = expect.objectContaining({ loadRules: {}, listRules: { preferredZones: ['far', 'west'] } })
  expect(Object.values(json).flatMap(Object.values)).toEqual([state, state, state])
}, 120_000)

test('a zone name with a leading zero keeps it in the configuration and in JSON on the command line', async () => {
  const c = await start(['01', '02', '03'], { preferredZones: '02' })
  expect(await ok(c, 'balancer list -o table')).toContain('preferredZones=02')
  expect(await ok(c, 'balancer rules set range-leader {"preferredZones":"03"} -o table')).toBe(
    'range-leader: set preferredZones=03\n',
  )
})

test('a trailing comma is ignored, and status reports a list in which no zone has a node', async () => {
  const c = await start(['east', 'west', 'far'], { preferredZones: 'eats,wets,' })
  expect(await ok(c, 'status -o table')).toMatch(/^healthy[^]*no live node is in a preferred zone \(eats, wets\)/)
  expect(await ok(c, 'balancer rules set range-leader preferredZones=eats,west, -o table')).toContain('=eats,west\n')
  await sleep(3_000)
  expect(await ok(c, 'status -o table')).not.toContain('preferred')
  expect((await run(c, 'balancer rules set range-leader preferredZones=,')).stderr).toContain('expected a list')
}, 120_000)
