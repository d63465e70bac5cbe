/** Runs commands in this process against a scripted cluster: the clients and channels that they open are the simulator's. */
import { jest } from '@jest/globals'
import * as brokerState from '@base-kv/state-client'
import * as client from '@base-kv/client/internal'
import { v1 } from '@base-kv/protocol'
import * as rpc from '@base-kv/rpc'
import { ClientProcess, type NodeCluster, stopTimeDuringFileIo } from '@base-kv/sim/nodes'

let deps: client.ClientDeps

jest.unstable_mockModule('@base-kv/client/internal', () => ({
  ...client,
  openClient: (options: client.ClientOptions) => client.openClient(options, deps),
}))
jest.unstable_mockModule('@base-kv/state-client', () => ({
  ...brokerState,
  openBrokerState: (options: client.ClientOptions) => brokerState.openBrokerState(options, deps),
}))
jest.unstable_mockModule('@base-kv/rpc', () => ({
  ...rpc,
  openChannel: (address: string) => deps.openChannel(address, {}),
}))

const { runCli } = await import('../src/run-cli.ts')
const preSplitting = await import('../src/cluster/pre-split.ts')
// The program loads a command when it runs. Loading is real I/O, which a script must not wait for.
for (const name of [
  'accept-size',
  'backup',
  'balancer',
  'balancer-explain',
  'balancer-pins',
  'brokers',
  'compact',
  'data',
  'inspect',
  'load',
  'manage',
  'recover',
  'cluster-recover',
  'lifecycle',
  'scan',
  'upgrade',
  'watch',
]) {
  await import(`../src/commands/${name}.ts`)
}

const endpointsOf = (c: NodeCluster) => c.nodes.map(({ address }) => address)

export const KILLED = 137

export interface Result {
  readonly code: number
  readonly stdout: string
  readonly stderr: string
}

export interface RunningCommand {
  readonly result: Promise<Result>
  /** The requests so far. `name` is the gRPC method, such as `Merge`, or the admin route, such as `PUT /node/drain`. */
  readonly calls: readonly { readonly name: string; readonly address: string }[]
  readonly hasEnded: boolean
  /** As SIGKILL. The exit code is `KILLED`. */
  kill(): void
}

/** Starts `base-kv LINE` with its output redirected. Only one command may run at a time. */
export function start(c: NodeCluster, line: string, { hasTerminal = false } = {}): RunningCommand {
  const cli = new ClientProcess(c)
  const calls: RunningCommand['calls'][number][] = []
  deps = { ...cli.deps, openChannel: (address) => recording(cli.deps.openChannel(address, {}), calls) }
  const output = { stdout: '', stderr: '' }
  const restore = redirect(output)
  if (hasTerminal) process.stderr.isTTY = true
  process.env.BASE_KV_ENDPOINTS = endpointsOf(c).join()
  // Only where it is needed, because it slows the simulation down.
  const fileIo = line.startsWith('backup') ? stopTimeDuringFileIo() : null
  const exit = Promise.withResolvers<number>()
  const command = {
    calls,
    hasEnded: false,
    kill: () => exit.resolve(KILLED),
    result: exit.promise
      .then((code) => ({ code, ...output }))
      .finally(() => {
        command.hasEnded = true
        cli.kill()
        fileIo?.[Symbol.dispose]()
        restore()
      }),
  }
  cli.enter(() => void runCli(line.split(' ')).then(exit.resolve, exit.reject))
  return command
}

function recording(channel: rpc.RpcChannel, calls: RunningCommand['calls'][number][]): rpc.RpcChannel {
  const { address } = channel
  const record = (path: string, request: Uint8Array) => {
    const admin = path === '/basekv.v1.Admin/Call' && v1.AdminRequest.decode(request)
    calls.push({ name: admin ? `${admin.method} ${admin.path.split('?')[0]}` : path.split('/')[2]!, address })
  }
  return {
    address,
    unary: (path, request, options) => (record(path, request), channel.unary(path, request, options)),
    serverStream: (path, request, options) => (record(path, request), channel.serverStream(path, request, options)),
    bidi: (...args) => channel.bidi(...args),
    close: () => channel.close(),
  }
}

/** Also keeps the backup commands from changing the umask and signal handlers of the test process. @returns the undo */
function redirect(output: { stdout: string; stderr: string }): () => void {
  const streamTo = (name: keyof typeof output) => ({
    write(chunk: string | Uint8Array, done?: () => void) {
      output[name] += Buffer.from(chunk).toString()
      done?.()
      return true
    },
  })
  const values = { stdin: {}, stdout: streamTo('stdout'), stderr: streamTo('stderr'), umask() {}, once() {} }
  const originals = Object.keys(values).map((name) => [name, Object.getOwnPropertyDescriptor(process, name)] as const)
  for (const [name, value] of Object.entries(values))
    Object.defineProperty(process, name, { value, configurable: true })
  return () => {
    for (const [name, original] of originals) {
      if (original) Object.defineProperty(process, name, original)
      else Reflect.deleteProperty(process, name)
    }
  }
}

/** Runs `base-kv LINE` to its end. */
export const run = (c: NodeCluster, line: string): Promise<Result> => start(c, line).result

/** As `run`, for a command that must succeed. @returns its standard output */
export async function ok(c: NodeCluster, line: string) {
  const { code, stdout, stderr } = await run(c, line)
  if (code !== 0) throw new Error(`base-kv ${line}: exit code ${code}\n${stdout}\n${stderr}`)
  return stdout
}

/** For calling a part of the CLI directly. */
export function useCluster(c: NodeCluster): void {
  deps = c.clientDeps
}

/** The part of `cluster up --ranges` that follows the start of the nodes. */
export function preSplit(c: NodeCluster, ranges: number) {
  useCluster(c)
  return preSplitting.preSplit({ endpoints: endpointsOf(c), ranges, check() {}, say() {} })
}
