/** Commands that control the nodes and brokers of a running local cluster. */
import { existsSync, rmSync } from 'node:fs'
import { KvError, shortRangeId } from '@base-kv/base'
import { loadLevelDb } from '@base-kv/storage'
import { servicesOf, viewOf } from '../cluster-health.ts'
import { poll } from '../poll.ts'
import { programName } from '../program-name.ts'
import { spawnBrokers, stopBrokersAndNodes, untilBrokersReady } from './brokers.ts'
import {
  clusterCommand,
  type ClusterNode,
  type ClusterProcess,
  dataPath,
  endpointsFlag,
  exitPath,
  findBroker,
  findNode,
  isBrokerName,
  needCluster,
  processesOf,
  showFolder,
  withFolderLock,
  writeCluster,
} from './cluster-folder.ts'
import { requireSurvivors } from './lost-nodes.ts'
import { namedNode } from './named-node.ts'
import { requireAllAlive, noteExit, readExit, showExit, startProgress } from './node-exit.ts'
import { writeNodeConfig } from './node-config-file.ts'
import { type BrokerPorts, requireFreePorts, numberOf, portsOfBroker, portsOfNode } from './ports.ts'
import { isAlive, isPaused, signal } from './process-identity.ts'
import { nodeAnswers } from './readiness.ts'
import { type SpawnedNode, spawnNode } from './spawn-node.ts'
import { STALL_TIMEOUT_MS, StallTimer } from './stall-timer.ts'
import { stopNodes, untilGone } from './stop-nodes.ts'

type Say = (text: string) => void

const SUPERVISOR_ENDS_WITHIN_MS = 12_000
const KILLED_WITHIN_MS = 5_000
const POLL_MS = 50

/** Stops everything; the data stays. */
export async function down(folder: string, say: Say): Promise<void> {
  const before = needCluster(folder, { suggestsStart: false })
  const { supervisor } = before
  const running = processesOf(before).filter(isAlive)
  if (supervisor && isAlive(supervisor)) {
    // A foreground supervisor stops the processes in order and exits. If it is suspended, it must resume first.
    signal(supervisor, 'SIGTERM')
    signal(supervisor, 'SIGCONT')
    await untilGone([supervisor], SUPERVISOR_ENDS_WITHIN_MS)
  }
  const killed = await withFolderLock(folder, async () => {
    // Another command may have started or added one meanwhile.
    const cluster = needCluster(folder)
    const stubborn = await stopBrokersAndNodes(cluster)
    writeCluster(folder, { ...cluster, supervisor: null })
    return stubborn
  })
  await requireGone(running)
  if (killed.length > 0) say(`${killed.join(', ')} did not stop in time and had to be killed\n`)
  const stopped =
    running.length === 0 ? 'no node was running' : `stopped ${running.map((node) => node.name).join(', ')}`
  say(`${stopped}; data is kept in ${showFolder(folder)}\n`)
}

/** SIGKILL, without a graceful shutdown. Kills nothing unless all targets are running. */
export async function kill(folder: string, targets: readonly string[], say: Say): Promise<void> {
  const named = await Promise.all(targets.map((target) => runningNode(folder, target)))
  const nodes = [...new Map(named.map((node) => [node.name, node])).values()]
  for (const node of nodes) {
    noteExit(exitPath(folder, node.name), null, 'SIGKILL')
    signal(node, 'SIGKILL')
  }
  await requireGone(nodes)
  for (const { name, pid } of nodes)
    say(`killed ${name} (pid ${pid}); to restart: ${clusterCommand(folder, `start ${name}`)}\n`)
}

/** Applies a command to each target in order. Like `kill`, it changes nothing if a name is wrong. */
export async function onNodes(
  command: 'stop' | 'start' | 'pause' | 'resume',
  folder: string,
  targets: readonly string[],
  say: Say,
): Promise<void> {
  const nameOf = async (target: string): Promise<string> => {
    if (command === 'stop' || command === 'pause') return (await runningNode(folder, target)).name
    // `resume` has its own meaning of "leader".
    return target === 'leader' ? target : (await namedNode(needCluster(folder), target)).name
  }
  for (const name of new Set(await Promise.all(targets.map(nameOf))))
    await { stop, start, pause, resume }[command](folder, name, say)
}

/** SIGTERM: leaderships are handed over first. */
export async function stop(folder: string, target: string, say: Say): Promise<void> {
  const node = await runningNode(folder, target)
  const killed = await stopNodes([node])
  await requireGone([node])
  say(`stopped ${node.name}${killed.length > 0 ? ' (it had to be killed)' : ''}\n`)
}

/** @throws KvError TryLater if a process outlasts its SIGKILL */
async function requireGone(processes: readonly ClusterProcess[]): Promise<void> {
  await untilGone(processes, KILLED_WITHIN_MS)
  const survivor = processes.find(isAlive)
  if (!survivor) return
  throw new KvError('TryLater', `${survivor.name} (pid ${survivor.pid}) is still running after SIGKILL`, {
    hint: 'it may be waiting for its disk; see `dmesg`',
  })
}

/** SIGSTOP: the process stops responding, but its connections stay open. */
export async function pause(folder: string, target: string, say: Say): Promise<void> {
  const node = await runningNode(folder, target)
  signal(node, 'SIGSTOP')
  await poll(() => !isAlive(node) || isPaused(node), { intervalMs: POLL_MS })
  if (!isAlive(node)) throw notRunning(folder, node)
  say(`paused ${node.name} (pid ${node.pid}); to resume: ${clusterCommand(folder, `resume ${node.name}`)}\n`)
}

export async function resume(folder: string, target: string, say: Say): Promise<void> {
  const [paused, ...others] = needCluster(folder).nodes.filter(isPaused)
  if (target === 'leader' && paused && others.length > 0) {
    const names = [paused, ...others].map(({ name }) => name).join(', ')
    throw new KvError('BadRequest', `"leader" is ambiguous, because several nodes are paused: ${names}`, {
      hint: `name one of them: ${clusterCommand(folder, `resume ${paused.name}`)}`,
    })
  }
  // After `pause leader`, `resume leader` means the paused node, although another one leads by now.
  const isFormerLeader = target === 'leader' && paused !== undefined
  const node = isFormerLeader ? paused : await runningNode(folder, target)
  if (!isPaused(node)) {
    say(`${node.name} is not paused: nothing was changed\n`)
    return
  }
  await requireSurvivors(folder, needCluster(folder).nodes, node.name)
  signal(node, 'SIGCONT')
  say(`resumed ${node.name}\n`)
}

/** Restarts a node on its existing data. Returns when it responds. */
export async function start(folder: string, target: string, say: Say): Promise<void> {
  const named = await namedNode(needCluster(folder), target)
  const { name } = named
  if (isPaused(named)) {
    throw new KvError('BadRequest', `${name} is paused, not stopped`, {
      hint: `resume it with \`${clusterCommand(folder, `resume ${name}`)}\``,
    })
  }
  if (isBrokerName(name)) return startBroker(folder, findBroker(needCluster(folder), name), say)
  await requireSurvivors(folder, needCluster(folder).nodes, name)
  await loadLevelDb()
  const { node, spawned } = await withFolderLock(folder, () => spawnStopped(folder, name))
  if (spawned === null) {
    say(`${name} is already running (pid ${node.pid}): nothing was changed\n`)
    return
  }
  const stall = new StallTimer(say)
  const answers = async (): Promise<boolean> => {
    requireAllAlive(folder, new Map([[name, spawned]]))
    if (await nodeAnswers(node)) return true
    const progress = startProgress(folder, name)
    if (progress) stall.continues(progress)
    if (!stall.isOver()) return false
    throw new KvError('TryLater', `${name} did not respond within ${STALL_TIMEOUT_MS / 1_000} s`, {
      hint: `see its log with \`${clusterCommand(folder, `logs ${name}`)}\``,
    })
  }
  await poll(answers, { intervalMs: POLL_MS })
  say(`${name} is serving (pid ${spawned.pid})\n`)
}

async function startBroker(folder: string, ports: BrokerPorts, say: Say): Promise<void> {
  const spawned = await spawnBrokers(folder, [ports])
  await untilBrokersReady(folder, spawned)
  const { name, pid, mqtt } = findBroker(needCluster(folder), ports.name)
  if (spawned.size === 0) say(`${name} is already running (pid ${pid}): nothing was changed\n`)
  else say(`${name} is serving (pid ${pid}) on ${mqtt}\n`)
}

/** Requires the directory lock: if two processes started on one disk, the file would record only one of them. */
export async function spawnStopped(
  folder: string,
  name: string,
): Promise<{ readonly node: ClusterNode; readonly spawned: SpawnedNode | null }> {
  const cluster = needCluster(folder)
  const node = findNode(cluster, name)
  if (isAlive(node)) return { node, spawned: null }
  await requireFreePorts([node])
  // In a foreground cluster, the node ends with the supervisor, like the others.
  const supervisor = cluster.supervisor && isAlive(cluster.supervisor) ? cluster.supervisor : null
  const spawned = spawnNode(folder, name, supervisor)
  const { pid, startTicks } = spawned
  try {
    const nodes = cluster.nodes.map((one) => (one === node ? { ...one, pid, startTicks } : one))
    writeCluster(folder, { ...cluster, nodes })
  } catch (thrown) {
    spawned.child.kill('SIGKILL')
    throw thrown
  }
  return { node, spawned }
}

/** Adds an empty node, with the existing ones as its seeds. If the cluster has brokers, the node gets one too. */
export async function add(folder: string, target: string | undefined, say: Say): Promise<void> {
  const { name, brokers } = await withFolderLock(folder, async () => {
    const cluster = needCluster(folder)
    if (!cluster.nodes.some(isAlive)) {
      throw new KvError('TryLater', 'cannot add a node: the cluster is not running', {
        hint: `start it first: ${clusterCommand(folder, 'up')}`,
      })
    }
    const node = portsOfNode(cluster.basePort, Math.max(...cluster.nodes.map(numberOf)) + 1)
    if (target !== undefined && target !== node.name) {
      throw new KvError('BadRequest', `the next node is ${node.name}, not "${target}"`, {
        hint: clusterCommand(folder, `add ${node.name}`),
      })
    }
    const brokers = cluster.brokers?.length ? [portsOfBroker(cluster, numberOf(node))] : []
    await requireFreePorts([node, ...brokers])
    const seeds = cluster.nodes.map(({ rpc }) => rpc)
    if (seeds.length > 1) writeNodeConfig(folder, { ...node, seeds, expect: seeds.length })
    // With bootstrap.expect 1, either node could bootstrap a second cluster after a wipe.
    else
      for (const one of [...cluster.nodes, node])
        writeNodeConfig(folder, { ...one, seeds: [...seeds, node.rpc], expect: 2 })
    writeCluster(folder, { ...cluster, nodes: [...cluster.nodes, { ...node, pid: 0, startTicks: 0 }] })
    return { name: node.name, brokers }
  })
  await start(folder, name, say)
  for (const broker of brokers) await startBroker(folder, broker, say)
  say(
    `it gets replicas if a range lacks one, or if that spreads the load or the ranges\nto see what moves if the load stays as it is: ${programName()} balancer what-if${endpointsFlag(needCluster(folder))}\n`,
  )
}

/** Deletes a stopped node's data. With `force`, does so even if a range needs it. */
export async function wipe(
  folder: string,
  name: string,
  { force, say }: { readonly force: boolean; readonly say: Say },
): Promise<void> {
  if (isBrokerName(name)) {
    throw new KvError('BadRequest', `${name} is a broker, which has no data of its own`, {
      hint: `delete a session with \`${programName()} mqtt session del CLIENT\``,
    })
  }
  const requireStopped = (): ClusterNode => {
    const node = findNode(needCluster(folder), name)
    if (!isAlive(node)) return node
    throw new KvError('BadConfig', `cannot wipe ${name} while it is running (pid ${node.pid})`, {
      hint: `stop it first: ${clusterCommand(folder, `stop ${name}`)}`,
    })
  }
  requireStopped()
  if (!force) await requireQuorumWithout(needCluster(folder).nodes.filter(isAlive), name)
  const had = await withFolderLock(folder, () => {
    // Check again under the lock: another command may have started it.
    requireStopped()
    const path = dataPath(folder, name)
    const isThere = existsSync(path)
    rmSync(path, { recursive: true, force: true })
    return isThere
  })
  say(had ? `deleted the data of ${name}\n` : `${name} has no data\n`)
  say(`it will rejoin as a new, empty store, and the balancers will restore its replicas:
  ${clusterCommand(folder, `start ${name}`)}
`)
}

/**
 * Cannot check if no node is running.
 * @throws KvError TryLater if a range would lose its quorum
 */
async function requireQuorumWithout(running: readonly ClusterNode[], name: string): Promise<void> {
  if (running.length === 0) return
  const flags = { endpoints: running.map(({ rpc }) => rpc).join() }
  const services = await servicesOf(flags)
  if (services.length === 0) {
    throw new KvError('TryLater', `cannot check whether a range needs ${name}: no running node answers`, {
      hint: 'resume paused nodes, wait for starting ones, or use --force',
    })
  }
  for (const service of services) {
    const { ranges } = await viewOf(flags, service)
    const needy = ranges.find(
      ({ voters, votersUp }) => voters.some((voter) => voter.node === name) && 2 * votersUp <= voters.length,
    )
    if (!needy) continue
    const { id, voters, votersUp } = needy
    throw new KvError(
      'TryLater',
      `range ${shortRangeId(id)} of ${service} would lose its quorum: ${votersUp} of ${voters.length} voters are reachable ` +
        `without ${name}`,
      { hint: 'start the other nodes, wait until their replicas are replaced, or use --force' },
    )
  }
}

/**
 * A node or broker by its name, or the `leader`.
 * @throws KvError BadRequest, TryLater when it does not run
 */
async function runningNode(folder: string, target: string): Promise<ClusterProcess> {
  const cluster = needCluster(folder)
  const node = await namedNode(cluster, target)
  if (isAlive(node)) return node
  throw notRunning(folder, node)
}

function notRunning(folder: string, node: ClusterProcess): KvError {
  const how = showExit(readExit(folder, node.name))
  return new KvError('TryLater', `${node.name} is not running (${how})`, {
    hint: `start it with \`${clusterCommand(folder, `start ${node.name}`)}\``,
  })
}
