/** A cluster of its own for the length of one command: temporary folder, free ports, gone afterwards. */
import { mkdtemp, readdir, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type ClusterNode, dataPath, findNode, needCluster, nodeFolder, updateNode } from './cluster-folder.ts'
import { type Interruption, needNoSignal } from './interruption.ts'
import { lastWill } from './last-will.ts'
import { LOOPBACK, numberOf, portsOf, reserveBasePort } from './ports.ts'
import { identify, isAlive, signal } from './process-identity.ts'
import { untilReady } from './readiness.ts'
import { spawnNode } from './spawn-node.ts'
import { stopNodes, untilGone } from './stop-nodes.ts'
import { needAllAlive } from './node-exit.ts'
import { startNodes } from './up.ts'

export interface TemporaryCluster {
  readonly folder: string
  /** As they run now. */
  nodes(): readonly ClusterNode[]
  readonly endpoints: readonly string[]
  /** SIGKILL; returns when the process is gone. */
  kill(name: string): Promise<void>
  /** SIGTERM: it hands over what it leads; returns when the process is gone. */
  stop(name: string): Promise<void>
  /** SIGSTOP: silent, with open connections, until it is resumed or this process ends. */
  pause(name: string): void
  resume(name: string): void
  /** SIGKILL, and its disk is emptied: what starts next is another store. */
  wipe(name: string): Promise<void>
  /** A new process on the node's data. */
  start(name: string): Promise<void>
  /** Stops everything; removes the folder unless it is to be kept. */
  close(options?: { readonly keep: boolean }): Promise<void>
}

/** What a node runs in, when that is not simply this machine. Numbers begin with 0. */
export interface NodeSurroundings {
  /** By number; without one a node is on loopback. */
  readonly addresses: readonly string[]
  /** What to put before the command of a node; asked before each start. `folder` is the node's own. */
  within(number: number, folder: string): readonly string[]
  /** All nodes have stopped for good; their folders go next, unless they are kept. */
  stopped(areKept: boolean): void
}

/** Ends with this process, whatever ends that. @throws KvError Cancelled when a signal comes before it is ready */
export async function temporaryCluster(
  count: number,
  interrupted: Interruption,
  around?: NodeSurroundings,
): Promise<TemporaryCluster> {
  const folder = await mkdtemp(join(tmpdir(), 'base-kv-'))
  const supervisor = identify(process.pid)
  const { basePort, release } = await reserveBasePort(count)
  const through = (name: string): readonly string[] =>
    around?.within(numberOf({ name }) - 1, nodeFolder(folder, name)) ?? []
  const ports = portsOf(basePort, count).map((node, at) => {
    const address = around?.addresses[at]
    return address === undefined ? node : { ...node, rpc: node.rpc.replace(LOOPBACK, address) }
  })
  const { cluster, spawned } = await startNodes({ folder, ports, basePort, supervisor, through })
  const nodes = () => needCluster(folder).nodes
  const endpoints = cluster.nodes.map((node) => node.rpc)
  /** By node that stands still: it can not notice itself that this process is gone. */
  const wills = new Map<string, Disposable>()
  const revoke = (name: string): void => {
    wills.get(name)?.[Symbol.dispose]()
    wills.delete(name)
  }
  let isClosed = false
  const close = async ({ keep } = { keep: false }): Promise<void> => {
    isClosed = true
    await stopNodes(nodes())
    await release()
    for (const name of wills.keys()) revoke(name)
    around?.stopped(keep)
    if (!keep) await rm(folder, { recursive: true, force: true })
  }
  try {
    const check = () => {
      needNoSignal(interrupted)
      needAllAlive(folder, spawned)
    }
    await untilReady({ endpoints, check })
  } catch (thrown) {
    await close()
    throw thrown
  }
  const find = (name: string): ClusterNode => findNode(needCluster(folder), name)
  const kill = async (name: string): Promise<void> => {
    const node = find(name)
    signal(node, 'SIGKILL')
    await untilGone([node], 5_000)
    revoke(name)
  }
  return {
    folder,
    nodes,
    endpoints,
    close,
    async stop(name) {
      await stopNodes([find(name)])
      revoke(name)
    },
    pause(name) {
      const node = find(name)
      if (!wills.has(name)) wills.set(name, lastWill('kill', '-CONT', String(node.pid)))
      signal(node, 'SIGSTOP')
    },
    resume(name) {
      signal(find(name), 'SIGCONT')
      revoke(name)
    },
    kill,
    async wipe(name) {
      await kill(name)
      const data = dataPath(folder, name)
      // Not the folder itself: it may be a disk.
      for (const entry of await readdir(data)) await rm(join(data, entry), { recursive: true, force: true })
    },
    async start(name) {
      if (isClosed || isAlive(find(name))) return
      const { pid, startTicks } = spawnNode(folder, name, supervisor, through(name))
      await updateNode(folder, name, { pid, startTicks })
    },
  }
}
