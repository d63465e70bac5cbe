/** Every table fits a terminal of 80 columns, whether or not its command says how to narrow it. */
import { expect, test as plainTest } from '@jest/globals'
import stringWidth from 'string-width'
import { converged, noBalancers, NodeCluster, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { start } from './simulated-cli.ts'

await import('../src/commands/node-list.ts')
const { localClusterTable } = await import('../src/cluster/cluster-status.ts')

const terminal = { isTTY: true, columns: 80 }

async function onTerminal(c: NodeCluster, line: string): Promise<string> {
  const { result } = start(c, line)
  Object.assign(process.stdout, terminal)
  return (await result).stdout
}

/** The terminal wraps the sentences around a table, which have no gap between columns. */
function expectToFit(command: string, output: string): void {
  const lines = output.split('\n').filter((line) => /\S {2,}\S/.test(line))
  const tooWide = lines.filter((line) => stringWidth(line) > terminal.columns)
  expect({ command, hasTable: lines.length > 0, tooWide }).toEqual({ command, hasTable: true, tooWide: [] })
}

test('with long keys and machine names, and during an outage', async () => {
  const c = new NodeCluster(3)
  for (const node of c.nodes) {
    const machine = `ip-10-0-0-${node.name === 'n3' ? 2 : 1}.eu-central-1.compute.internal`
    node.settings = { ...noBalancers, 'node.machine': machine, 'node.zone': 'eu-central-1a' }
  }
  await Promise.all(c.nodes.map((node) => node.start()))
  const key = 'customers/語/0123456789/orders/0123456789'
  await c.client.put(key, 'some words '.repeat(30))
  await converged(c)
  const check = async (...commands: string[]) => {
    for (const command of commands) expectToFit(command, await onTerminal(c, command))
  }
  const views = ['status', 'range list', 'range compact', 'landscape', 'members', 'node list']
  await check(`range split --key ${key}`, 'range replicas --range r0 --voters n1,n2,n3')
  await sleep(3_000)
  await check(...views, 'scan', `get ${key} -o table`, 'cluster upgrade --dry-run')
  await check(...['list', 'state', 'why', 'pins', 'what-if --add-nodes 1'].map((verb) => `balancer ${verb}`))
  expect(await onTerminal(c, 'status')).toMatch(/^NODE +MACHINE .*\nn1 +ip-10-0-0-1\./m)
  expect(await onTerminal(c, 'range list -o wide')).toMatch(/^RANGE.{100,}APPLIED$/m)

  for (const node of c.others(c.named('n1'))) node.crash()
  await sleep(10_000)
  await check(...views, 'cluster recover --lost n2,n3 --dry-run')
})

test('status has no machine column unless nodes share a machine', async () => {
  const c = await startNodes(1, { settings: { 'node.machine': 'm1' } })
  expect(await onTerminal(c, 'status')).toMatch(/^NODE +STORE/m)
})

plainTest('the nodes of a local cluster keep their addresses and process IDs', () => {
  const node = {
    name: 'n1',
    store: '710dc192',
    state: 'starting',
    role: 'leads 100 of 300',
    rpc: '127.0.0.1:17701',
    admin: '127.0.0.1:18091',
    pid: 4_194_303,
    appliedIndex: 1_000_000,
    uptimeMs: 3_599_000,
    exit: null,
    lastLogLine: '',
  } as const
  const { isTTY, columns } = process.stdout
  using _ = { [Symbol.dispose]: () => void Object.assign(process.stdout, { isTTY, columns }) }
  Object.assign(process.stdout, terminal)
  const output = localClusterTable({ nodes: [node], brokers: [], view: undefined, health: '', healthy: true })
  expectToFit('cluster status', output)
  expect(output).toMatch(/^NODE +STATE +ROLE +GRPC +ADMIN +PID\n.*\n$/)
})
