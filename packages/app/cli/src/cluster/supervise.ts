/** The foreground of `cluster up`: prints one line per event until it is interrupted. */
import { setTimeout as sleep } from 'node:timers/promises'
import { escapeControls } from '../output/escape.ts'
import { brokerProblem } from './broker-status.ts'
import { stopBrokersAndNodes } from './brokers.ts'
import { clusterCommand, type ClusterFile, exitPath, readCluster } from './cluster-folder.ts'
import type { Interruption } from './interruption.ts'
import { lastLogLine, mayHaveFailed, noteExit, readExit, showExit } from './node-exit.ts'
import { isAlive, isPaused, type ProcessIdentity } from './process-identity.ts'
import { RangeEvents } from './range-events.ts'
import { nodeAnswers } from './readiness.ts'
import type { SpawnedNode } from './spawn-node.ts'

export interface SuperviseOptions {
  readonly folder: string
  readonly spawned: ReadonlyMap<string, SpawnedNode>
  readonly interrupted: Interruption
  say(text: string): void
}

const POLL_MS = 500

/** The last reported state of each process. */
interface Reported {
  readonly states: Map<string, string>
  /** The names of those that have served, including all that this command started. */
  readonly served: Set<string>
}

/** @returns the exit code */
export async function supervise({ folder, spawned, interrupted, say }: SuperviseOptions): Promise<number> {
  for (const [name, { child }] of spawned) {
    // A killed process leaves no note of its own.
    child.on('exit', (code, signal) => {
      if (signal !== null) noteExit(exitPath(folder, name), code, signal)
    })
  }
  const reported: Reported = {
    states: new Map(Array.from(spawned, ([name, { pid }]) => [name, `serves ${pid}`])),
    served: new Set(spawned.keys()),
  }
  const rangeEvents = new RangeEvents()
  const report = (text: string): void => say(`${new Date().toISOString().slice(11, 19)} ${text}\n`)
  while (interrupted.exitCode === null) {
    const cluster = readCluster(folder)
    if (!cluster) {
      report(`${folder} was deleted: stopping`)
      break
    }
    reportRemovals(cluster, reported, report)
    const running = cluster.nodes.filter((node) => isAlive(node) && !isPaused(node))
    const endpoints = running.map((node) => node.rpc)
    // Polled before the processes are checked, so that an exit is printed before its effects.
    const events = await unlessInterrupted(rangeEvents.poll(endpoints), interrupted)
    if (!events) break
    for (const node of cluster.nodes) {
      const serves = () => reported.states.get(node.name) === `serves ${node.pid}` || nodeAnswers(node)
      reportState(folder, node, await stateOf(node, serves), reported, report)
    }
    for (const broker of cluster.brokers ?? []) {
      // Only a starting broker is asked: whether the cluster can serve it is reported with the ranges.
      const hasServed = [`serves ${broker.pid}`, `paused ${broker.pid}`].includes(
        reported.states.get(broker.name) ?? '',
      )
      const serves = async () => hasServed || (running.length > 0 && (await brokerProblem(broker)) === null)
      reportState(folder, broker, await stateOf(broker, serves), reported, report)
    }
    for (const event of events) report(escapeControls(event))
    await unlessInterrupted(sleep(POLL_MS), interrupted)
  }
  report('stopping every node')
  const begun = performance.now()
  const killed = await stopBrokersAndNodes(readCluster(folder) ?? { nodes: [] })
  for (const name of killed) report(`${name} did not stop in time and was killed`)
  report(
    `stopped in ${((performance.now() - begun) / 1_000).toFixed(1)} s; start again with: ${clusterCommand(folder, 'up')}`,
  )
  return interrupted.exitCode ?? 1
}

const stateOf = async (one: ProcessIdentity, serves: () => boolean | Promise<boolean>): Promise<string> =>
  !isAlive(one) ? 'stopped' : isPaused(one) ? 'paused' : (await serves()) ? 'serves' : 'starting'

const isListed = ({ nodes, brokers = [] }: ClusterFile, name: string): boolean =>
  [...nodes, ...brokers].some((one) => one.name === name)

function reportRemovals(cluster: ClusterFile, { states, served }: Reported, report: (text: string) => void): void {
  for (const name of states.keys()) {
    if (isListed(cluster, name)) continue
    states.delete(name)
    served.delete(name)
    report(`${name} was removed`)
  }
}

function reportState(
  folder: string,
  { name, pid }: { readonly name: string; readonly pid: number },
  state: string,
  { states, served }: Reported,
  report: (text: string) => void,
): void {
  const key = `${state} ${pid}`
  const before = states.get(name)
  if (before === key) return
  states.set(name, key)
  const again = served.has(name) ? ' again' : ''
  if (state === 'serves') served.add(name)
  if (state === 'stopped') {
    // A node without a process has not exited: `cluster add` is about to start it, or it must stay down.
    if (pid === 0) return
    // Read again, because a removal may have begun or ended during this poll.
    const cluster = readCluster(folder)
    if (!cluster || cluster.removingPid === pid || !isListed(cluster, name)) return
    const exit = readExit(folder, name)
    const cause = mayHaveFailed(exit) ? `; last log line: ${lastLogLine(folder, name) || '(none)'}` : ''
    report(`${name} exited: ${showExit(exit)}${cause}`)
    report(`  to restart: ${clusterCommand(folder, `start ${name}`)}`)
  } else if (state === 'serves') {
    report(before === `paused ${pid}` ? `${name} resumed` : `${name} is serving${again} (pid ${pid})`)
  } else {
    report(`${name} is ${state} (pid ${pid})`)
  }
}

/** Resolves to undefined as soon as a signal comes. */
function unlessInterrupted<T>(work: Promise<T>, interrupted: Interruption): Promise<T | undefined> {
  return new Promise((resolve, reject) => {
    work.then(resolve, reject)
    interrupted.onSignal = () => resolve(undefined)
    if (interrupted.exitCode !== null) interrupted.onSignal()
  })
}
