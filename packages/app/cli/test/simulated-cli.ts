/** Runs commands in this process against a scripted cluster: the clients and channels that they open are the simulator's. */
import { jest } from '@jest/globals'
import * as client from '@base-kv/client'
import * as rpc from '@base-kv/rpc'
import type { NodeCluster } from '@base-kv/sim/nodes'

let cluster: NodeCluster

jest.unstable_mockModule('@base-kv/client', () => ({
  ...client,
  openClient: (options: client.ClientOptions) => client.openClient(options, cluster.clientDeps),
}))
jest.unstable_mockModule('@base-kv/rpc', () => ({
  ...rpc,
  openChannel: (address: string) => cluster.clientDeps.openChannel(address, {}),
}))

const { runCli } = await import('../src/run-cli.ts')
const preSplitting = await import('../src/cluster/pre-split.ts')
// The program loads a command when it runs. Loading is real I/O, which a script must not wait for.
for (const name of [
  'balancer',
  'balancer-explain',
  'balancer-pins',
  'data',
  'inspect',
  'load',
  'manage',
  'recover',
  'cluster-recover',
  'lifecycle',
  'upgrade',
  'watch',
]) {
  await import(`../src/commands/${name}.ts`)
}

const endpointsOf = (c: NodeCluster) => c.nodes.map(({ address }) => address)

/** Runs `base-kv LINE` with its output redirected. Only one command may run at a time. */
export async function run(c: NodeCluster, line: string) {
  cluster = c
  const output = { stdout: '', stderr: '' }
  const streamTo = (name: keyof typeof output) => ({
    write(chunk: string | Uint8Array, done?: () => void) {
      output[name] += Buffer.from(chunk).toString()
      done?.()
      return true
    },
  })
  const streams = { stdin: {}, stdout: streamTo('stdout'), stderr: streamTo('stderr') }
  const originals = Object.keys(streams).map((name) => [name, Object.getOwnPropertyDescriptor(process, name)!] as const)
  for (const [name, value] of Object.entries(streams))
    Object.defineProperty(process, name, { value, configurable: true })
  process.env.BASE_KV_ENDPOINTS = endpointsOf(c).join()
  try {
    const code = await runCli(line.split(' '))
    return { code, ...output }
  } finally {
    for (const [name, original] of originals) Object.defineProperty(process, name, original)
  }
}

/** As `run`, for a command that must succeed. @returns its standard output */
export async function ok(c: NodeCluster, line: string) {
  const { code, stdout, stderr } = await run(c, line)
  if (code !== 0) throw new Error(`base-kv ${line}: exit code ${code}\n${stdout}\n${stderr}`)
  return stdout
}

/** The part of `cluster up --ranges` that follows the start of the nodes. */
export function preSplit(c: NodeCluster, ranges: number) {
  cluster = c
  return preSplitting.preSplit({ endpoints: endpointsOf(c), ranges, check() {}, say() {} })
}
