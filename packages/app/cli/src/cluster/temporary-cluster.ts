/** A cluster in a temporary directory and on free ports, which lasts for one command. */
import { mkdtemp, readdir, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type ClusterNode, dataPath, findNode, needCluster, nodeFolder, updateNode } from './cluster-folder.ts'
import { type Interruption, throwIfInterrupted } from './interruption.ts'
import { exitCleanup } from './exit-cleanup.ts'
import { LOOPBACK, numberOf, portsOf, reserveBasePort } from './ports.ts'
import { identify, isAlive, signal } from './process-identity.ts'
import { untilReady } from './readiness.ts'
import { spawnNode } from './spawn-node.ts'
import { stopNodes, untilGone } from './stop-nodes.ts'
import { requireAllAlive } from './node-exit.ts'
import { startNodes } from './up.ts'

export interface TemporaryCluster {
  readonly folder: string
  /** The nodes with their current processes. */
  nodes(): readonly ClusterNode[]
  readonly endpoints: readonly string[]
  /** SIGKILL; returns when the process is gone. */
  kill(name: string): Promise<void>
  /** SIGTERM, which transfers leaderships first; returns when the process is gone. */
  stop(name: string): Promise<void>
  /** SIGSTOP: silent, with open connections, until it is resumed or this process ends. */
  pause(name: string): void
  resume(name: string): void
  /** SIGKILL, then deletes the data, so that the node restarts with a new store. */
  wipe(name: string): Promise<void>
  /** A new process on the node's data. */
  start(name: string): Promise<void>
  /** Stops everything; removes the folder unless it is to be kept. */
  close(options?: { readonly keep: boolean }): Promise<void>
}

/** The environment of nodes that do not run directly on this host. Node numbers start at 0. */
export interface NodeSurroundings {
  /** By number; without one a node is on loopback. */
  readonly addresses: readonly string[]
  /** The wrapper command for a node, requested before each start. `folder` is the node's directory. */
  within(number: number, folder: string): readonly string[]
  /** All nodes have stopped permanently. Their directories are deleted next, unless they are kept. */
  stopped(areKept: boolean): void
}

/**
 * The nodes exit with this process, however it ends.
 * @throws KvError Cancelled on a signal during start-up
 */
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
  /** Resumes each paused node if this process dies, because a paused node cannot notice that. */
  const cleanups = new Map<string, Disposable>()
  const cancelCleanup = (name: string): void => {
    cleanups.get(name)?.[Symbol.dispose]()
    cleanups.delete(name)
  }
  let isClosed = false
  const close = async ({ keep } = { keep: false }): Promise<void> => {
    isClosed = true
    await stopNodes(nodes())
    await release()
    for (const name of cleanups.keys()) cancelCleanup(name)
    around?.stopped(keep)
    if (!keep) await rm(folder, { recursive: true, force: true })
  }
  try {
    const check = () => {
      throwIfInterrupted(interrupted)
      requireAllAlive(folder, spawned)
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
    cancelCleanup(name)
  }
  return {
    folder,
    nodes,
    endpoints,
    close,
    async stop(name) {
      await stopNodes([find(name)])
      cancelCleanup(name)
    },
    pause(name) {
      const node = find(name)
      if (!cleanups.has(name)) cleanups.set(name, exitCleanup('kill', '-CONT', String(node.pid)))
      signal(node, 'SIGSTOP')
    },
    resume(name) {
      signal(find(name), 'SIGCONT')
      cancelCleanup(name)
    },
    kill,
    async wipe(name) {
      await kill(name)
      const data = dataPath(folder, name)
      // Keep the directory itself, which may be a mount point.
      for (const entry of await readdir(data)) await rm(join(data, entry), { recursive: true, force: true })
    },
    async start(name) {
      if (isClosed || isAlive(find(name))) return
      const { pid, startTicks } = spawnNode(folder, name, supervisor, through(name))
      await updateNode(folder, name, { pid, startTicks })
    },
  }
}
