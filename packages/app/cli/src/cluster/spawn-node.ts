import { type ChildProcess, spawn } from 'node:child_process'
import { closeSync, existsSync, openSync, renameSync, rmSync, statSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { KvError } from '@base-kv/base'
import { nodeProcess } from '../startup/node-process.ts'
import { environmentForBrokers } from './broker-config-file.ts'
import { configPath, exitPath, isBrokerName, logPath } from './cluster-folder.ts'
import { environmentForNodes } from './node-config-file.ts'
import { identify, type ProcessIdentity } from './process-identity.ts'
import { withTrialDefaults } from './trial-defaults.ts'

/** A larger log is rotated when its node starts. One older file is kept. */
const LOG_BYTES_MAX = 64 * 1024 * 1024

/** Nodes run what was built, also where the caller runs the sources. */
export const main = fileURLToPath(new URL('../../main.mjs', import.meta.url))

export interface SpawnedNode extends ProcessIdentity {
  readonly child: ChildProcess
}

/**
 * Starts one node or broker of a local cluster.
 * @param through a command that becomes the node, such as one that enters a network namespace
 * @param isNewCluster the cluster has never run, so the node need not wait for former peers before it bootstraps
 */
export function spawnNode(
  folder: string,
  name: string,
  supervisor: ProcessIdentity | null,
  through: readonly string[] = [],
  isNewCluster = false,
): SpawnedNode {
  const log = logPath(folder, name)
  if (existsSync(log) && statSync(log).size > LOG_BYTES_MAX) renameSync(log, `${log}.1`)
  rmSync(exitPath(folder, name), { force: true })
  const output = openSync(log, 'a')
  try {
    const isBroker = isBrokerName(name)
    const { flags, environment } = nodeProcess()
    const program = [...flags, main, isBroker ? 'mqtt' : 'node', 'start']
    const file = configPath(folder, name)
    const command = [...through, process.execPath, ...program, '--config', file]
    return spawnSupervised(name, command, supervisor ?? inheritedSupervisor(), {
      output,
      env: {
        ...environment,
        ...(isBroker ? environmentForBrokers(process.env) : withTrialDefaults(file, environmentForNodes(process.env))),
        BASE_KV_EXIT_FILE: exitPath(folder, name),
        BASE_KV_NEW_CLUSTER: isNewCluster ? '1' : '',
      },
    })
  } finally {
    closeSync(output)
  }
}

/**
 * Starts a process in a session of its own: a Ctrl-C at the terminal reaches the supervisor only, which then stops the nodes in
 * order. With a `supervisor` the node watches that process and ends with it, however that one ends.
 */
export function spawnSupervised(
  name: string,
  [command = '', ...args]: readonly string[],
  supervisor: ProcessIdentity | null,
  { output, env }: { readonly output: number | 'inherit'; readonly env: NodeJS.ProcessEnv },
): SpawnedNode {
  const child = spawn(command, args, {
    detached: true,
    stdio: ['ignore', output, output],
    env: { ...env, BASE_KV_SUPERVISOR: supervisor ? `${supervisor.pid}:${supervisor.startTicks}` : '' },
  })
  child.unref()
  if (child.pid === undefined) {
    throw new KvError('InternalError', `cannot start ${name}`, { hint: 'is the machine out of processes?' })
  }
  return { child, ...identify(child.pid) }
}

/** Tests and other callers may want even detached nodes to end with a process of theirs. */
export function inheritedSupervisor(): ProcessIdentity | null {
  const match = /^(\d+):(\d+)$/.exec(process.env.BASE_KV_SUPERVISOR ?? '')
  return match ? { pid: Number(match[1]), startTicks: Number(match[2]) } : null
}
