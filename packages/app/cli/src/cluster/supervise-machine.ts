/** `node start --processes`: runs the nodes of one machine as child processes, restarts them when they end, and stops them. */
import { setTimeout as sleep } from 'node:timers/promises'
import { errorCodes, KvError, type Log } from '@base-kv/base'
import { checkNode, type NodeConfig, refuseUnfinishedRestore } from '@base-kv/daemon'
import { listenError } from '@base-kv/rpc'
import { nodeProcess } from '../startup/node-process.ts'
import { interruption } from './interruption.ts'
import { showExit } from './node-exit.ts'
import { listenFailure, portOf } from './ports.ts'
import { identify } from './process-identity.ts'
import { main, type SpawnedNode, spawnSupervised } from './spawn-node.ts'
import { stopNodes } from './stop-nodes.ts'

/** Tells a child which of the machine's nodes it is, from 1. */
export const NODE_NUMBER_VARIABLE = 'BASE_KV_PROCESS_NUMBER'
const RESTART_MIN_MS = 500
/** A node that has run this long is restarted after the shortest pause again. */
const RESTART_MAX_MS = 30_000
/** A node gives up its graceful stop after 9 s. */
const STOP_WITHIN_MS = 10_000

/**
 * @param nodes in the order of their numbers
 * @returns the exit code, after a signal or when no node can run
 * @throws KvError BadConfig if none may start, or TryLater if this machine does not have their address
 */
export async function superviseMachine(
  nodes: readonly [NodeConfig, ...NodeConfig[]],
  file: string | undefined,
  log: Log,
): Promise<number> {
  const interrupted = interruption(['SIGINT', 'SIGTERM'])
  const stopping = new AbortController()
  const running = new Map<string, SpawnedNode>()
  process.on('SIGHUP', () => running.forEach(({ child }) => child.kill('SIGHUP')))
  // The nodes log the warnings themselves.
  await checkNode(nodes[0], () => {})
  // A restore completes the first node last, and may yet rebuild the others.
  await refuseUnfinishedRestore(nodes[0].dataDir)
  await requireFreePorts(nodes)
  const keepRunning = async (config: NodeConfig, number: number): Promise<void> => {
    const node = config.node.name
    for (let pauseMs = 0; !stopping.signal.aborted;) {
      const spawned = spawnOne(config, number, file)
      const startMs = performance.now()
      running.set(node, spawned)
      spawned.child.ref()
      log.info('started a node', { node, pid: spawned.pid, rpc: config.rpc.bind, admin: config.admin.bind })
      const [code, signal] = await new Promise<[number | null, string | null]>((resolve) =>
        spawned.child.once('exit', (...exit) => resolve(exit)),
      )
      if (stopping.signal.aborted) return
      const exit = showExit({ code, signal, at: '' })
      const hasRun = performance.now() - startMs > RESTART_MAX_MS
      pauseMs = Math.min(RESTART_MAX_MS, Math.max(RESTART_MIN_MS, hasRun ? 0 : 2 * pauseMs))
      if (code === errorCodes.BadConfig.exit) {
        // While another node runs, ending the service could cost a quorum. The first node's readiness shows the fault.
        log.error('a node cannot run with its configuration or data', { node, exit })
        if ([...running.values()].every(({ child }) => child.exitCode === code)) return stopping.abort()
      }
      log.warn('a node ended and will be restarted', { node, exit, afterMs: pauseMs })
      await sleep(pauseMs, undefined, { signal: stopping.signal }).catch(() => {})
    }
  }
  if (interrupted.exitCode !== null) return 0
  try {
    await Promise.race([
      new Promise<void>((resolve) => (interrupted.onSignal = resolve)),
      Promise.all(nodes.map((config, at) => keepRunning(config, at + 1))),
    ])
  } finally {
    stopping.abort()
  }
  if (interrupted.exitCode === null) return errorCodes.BadConfig.exit
  const killed = await stopNodes(
    Array.from(running, ([name, spawned]) => ({ ...spawned, name })),
    STOP_WITHIN_MS,
  )
  for (const node of killed) log.error('a node did not stop in time and was killed', { node })
  return killed.length > 0 ? 1 : 0
}

function spawnOne({ node, limits }: NodeConfig, number: number, file: string | undefined): SpawnedNode {
  const { flags, environment } = nodeProcess(limits.memoryBytes ?? null)
  // The launcher has set these variables for the memory of the whole machine, unless the user had set them.
  const launcher = nodeProcess().environment
  const inherited = Object.entries(process.env).filter(([name, value]) => launcher[name] !== value)
  const command = [process.execPath, ...flags, main, 'node', 'start', ...(file ? ['--config', file] : [])]
  return spawnSupervised(node.name, command, identify(process.pid), {
    output: 'inherit',
    env: {
      ...environment,
      ...Object.fromEntries(inherited),
      BASE_KV_EXIT_FILE: '',
      BASE_KV_NODE_PROCESSES: String(node.processes),
      [NODE_NUMBER_VARIABLE]: String(number),
    },
  })
}

/** Otherwise only the node with the taken port would fail, and the others would run without it. */
async function requireFreePorts(nodes: readonly NodeConfig[]): Promise<void> {
  const addresses = nodes.flatMap(({ node, rpc, admin }) => [rpc.bind, admin.bind].map((bind) => ({ node, bind })))
  for (const { node, bind } of addresses) {
    const failure = await listenFailure(bind)
    if (!failure) continue
    const error = listenError(bind, portOf(bind), failure)
    if (error.code !== 'BadConfig') throw error
    throw new KvError('BadConfig', `${node.name} cannot listen on ${bind}`, {
      hint: `${nodes.length} ports from each of rpc.bind and admin.bind must be free on this machine`,
    })
  }
}
