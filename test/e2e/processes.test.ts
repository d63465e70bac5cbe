/** `node start --processes`: several nodes from one file. */
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import type { ClusterHealth } from '@base-kv/health'
import { until } from '@base-kv/test-kit'
import { identify, isAlive } from '../../packages/app/cli/src/cluster/process-identity.ts'
import type { RunningCli } from '../harness/cli.ts'
import { TestCluster } from '../harness/cluster.ts'

/** The PIDs that the supervisor has started for a node, oldest first. */
const pidsOf = ({ stdout }: RunningCli, node: string): number[] =>
  stdout
    .split('\n')
    .filter((line) => line.includes('"started a node"') && line.includes(`"node":"${node}"`))
    .map((line) => JSON.parse(line).pid)

const nodesOf = async (cluster: TestCluster): Promise<ClusterHealth['nodes']> =>
  JSON.parse(await cluster.ok(['node', 'list', '-o', 'json']))

test('one node grows into three, which are restarted, stopped together and not abandoned', async () => {
  await using cluster = await TestCluster.reserve({ nodes: 3 })
  const settings = { cluster: { seeds: [] }, bootstrap: { expect: 1 } }
  cluster.startNode('n1', { settings })
  await until('the first write', () => cluster.ok(['put', 'k', 'v']))
  await cluster.stop('n1')

  const start = (...flags: string[]) =>
    cluster.spawn(['node', 'start', '--config', cluster.writeConfig('n1', settings), ...flags], { withinMs: 300_000 })
  const machine = start('--processes', '3')
  const allHaveReplicas = async () =>
    (await nodesOf(cluster)).filter(({ state, replicas }) => state === 'up' && replicas > 0).length === 3
  await until('three nodes with replicas', allHaveReplicas)
  expect((await nodesOf(cluster)).map(({ name, address, machine }) => [name, address, machine])).toEqual([
    ['n1', cluster.endpoints[0], 'n1'],
    ['n1-2', cluster.endpoints[1], 'n1'],
    ['n1-3', cluster.endpoints[2], 'n1'],
  ])
  expect(existsSync(join(cluster.dataDir('n1'), 'nodes/3/stores/kv.store'))).toBe(true)
  const metrics = await (await fetch(`http://${cluster.adminAddress('n3')}/metrics`)).text()
  expect(metrics).toMatch(/^base_kv_fault_tolerance_machines 0$/m)
  expect(await start('--processes', '3').ended).toMatchObject({
    code: 78,
    stderr: expect.stringContaining('n1 cannot listen on'),
  })

  process.kill(pidsOf(machine, 'n1-2')[0]!, 'SIGKILL')
  await until('its restart', async () => pidsOf(machine, 'n1-2').length === 2 && (await allHaveReplicas()))
  expect((await cluster.ok(['get', 'k', '-o', 'raw'])).trim()).toBe('v')

  const running = ['n1', 'n1-2', 'n1-3'].map((node) => identify(pidsOf(machine, node).at(-1)!))
  machine.child.kill('SIGTERM')
  expect(await machine.ended).toMatchObject({ code: 0 })
  expect(machine.stdout.match(/"msg":"stops"/g)).toHaveLength(3)
  expect(running.filter(isAlive)).toEqual([])
  expect(await start().ended).toMatchObject({ code: 78, stderr: expect.stringContaining('start with --processes 3') })
  const check = ['node', 'check', '--config', cluster.writeConfig('n1', settings), '--processes', '3', '-o', 'table']
  expect(await cluster.ok(check)).toMatch(/^n1-3 .*nodes\/3$/m)

  for (const node of ['', 'nodes/2', 'nodes/3']) writeFileSync(join(cluster.dataDir('n1'), node, 'node-name'), 'other')
  expect(await start('--processes', '3').ended).toMatchObject({ code: 78 })
})

test('three machines bootstrap with one voter each, and the nodes end with a killed supervisor', async () => {
  await using cluster = await TestCluster.reserve({ nodes: 6 })
  const firsts = ['n1', 'n3', 'n5']
  const settings = {
    node: { processes: 2 },
    cluster: { seeds: firsts.map((name) => cluster.rpcAddress(name)) },
    bootstrap: { expect: 3 },
  }
  const [first] = firsts.map((name) => cluster.startNode(name, { settings }))
  await until('six nodes that survive the loss of a machine', async () => {
    const health: ClusterHealth = await (await fetch(`http://${cluster.adminAddress('n2')}/cluster/health`)).json()
    return health.nodes.length === 6 && health.machineFaultTolerance === 1
  })
  const decommission = (node: string) => cluster.run(['node', 'decommission', node, '--no-wait'])
  expect((await decommission('n1')).stderr).toContain('node decommission --machine n1')
  const orphans = ['n1', 'n1-2'].map((node) => identify(pidsOf(first!, node)[0]!))
  first!.child.kill('SIGKILL')
  await until('its nodes end', () => !orphans.some(isAlive))
  await until('a write', () => cluster.ok(['put', 'k', 'v']))
  // A script can remove a dead machine one node at a time.
  for (const node of ['n1', 'n1-2'])
    await until(`the removal of ${node}`, async () => (await decommission(node)).code === 0)
})
