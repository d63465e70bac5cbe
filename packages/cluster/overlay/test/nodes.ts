/** Overlays on real sockets of this machine, each with the gRPC server that a node has. */
import { randomInt, randomUUID } from 'node:crypto'
import { type Clock, hostId, type Log, type LogFields, type Timers } from '@base-kv/base'
import { type RpcServer, startRpcServer } from '@base-kv/rpc'
import { freePorts, until } from '@base-kv/test-kit'
import { type DatagramsOpener, type DescribedStore, Overlay, type OverlayOptions } from '../src/index.ts'

const realClock: Clock = { monotonicMs: () => performance.now(), wallMs: () => Date.now() }
const timers: Timers = {
  after(delayMs, run) {
    const timer = setTimeout(run, delayMs)
    return () => clearTimeout(timer)
  },
}

export interface TestNode {
  readonly overlay: Overlay
  readonly address: string
  readonly host: string
  readonly lines: string[]
  stores: DescribedStore[]
  /** Supplies the descriptors that the node publishes. */
  describe(): DescribedStore[]
  kill(): Promise<void>
  leave(): Promise<void>
}

const running = new Set<TestNode>()

export interface TestNodeOptions extends Partial<OverlayOptions> {
  readonly bind?: string
  readonly clock?: Clock
  readonly openDatagrams?: DatagramsOpener
}

export async function startNode({
  openDatagrams,
  clock = realClock,
  ...options
}: TestNodeOptions = {}): Promise<TestNode> {
  const bind = options.bind ?? `127.0.0.1:${await freePort()}`
  const host = hostId(randomUUID())
  const lines: string[] = []
  const log = collect(lines)
  const store = { id: randomUUID(), hostId: host, name: 'kv.store', node: bind, address: bind }
  const overlay = new Overlay(
    { cluster: 'test', seeds: [], secret: null, address: bind, ...options, host },
    {
      clock,
      timers,
      random: { below: (bound) => randomInt(bound) },
      log,
      describe: () => node.describe(),
      ...(openDatagrams ? { openDatagrams } : {}),
    },
  )
  const server: RpcServer = await startRpcServer({ bind, services: [overlay.service], log })
  const stop = async (): Promise<void> => {
    running.delete(node)
    await server.close(0)
  }
  const node: TestNode = {
    overlay,
    address: bind,
    host,
    lines,
    stores: [store],
    describe: () => node.stores,
    async kill() {
      await overlay.close()
      await stop()
    },
    async leave() {
      await overlay.leave()
      await stop()
    },
  }
  running.add(node)
  await overlay.start(server.address).catch(async (thrown: unknown) => {
    await node.kill()
    throw thrown
  })
  return node
}

/** Starts `count` nodes with the first as their seed, and waits until membership converges. */
export async function startCluster(count: number, options: Partial<OverlayOptions> = {}): Promise<TestNode[]> {
  const first = await startNode(options)
  const others = Array.from({ length: count - 1 }, () => startNode({ ...options, seeds: [first.address] }))
  const nodes = [first, ...(await Promise.all(others))]
  await until(() => nodes.every((node) => alive(node).length === count))
  return nodes
}

export async function stopAll(): Promise<void> {
  await Promise.all([...running].map((node) => node.kill()))
}

export const alive = (node: TestNode): string[] =>
  node.overlay
    .members()
    .filter(({ state }) => state === 'alive')
    .map(({ address }) => address)
    .sort()

export const stateOf = (seer: TestNode, of: TestNode): string | undefined =>
  seer.overlay.members().find(({ host }) => host === of.host)?.state

export const freePort = async (): Promise<number> => (await freePorts(1))[0]!

function collect(lines: string[]): Log {
  const say = (message: string, fields?: LogFields) => void lines.push(`${message} ${JSON.stringify(fields ?? {})}`)
  const log: Log = { debug() {}, info: say, warn: say, error: say, child: () => log }
  return log
}
