/**
 * The guided tour: shows on real processes that a cluster survives `kill -9` of its leader, how long writes wait, and that
 * nothing acknowledged is lost.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { KvError } from '@base-kv/base'
import { type SnapshotClient, openClient } from '@base-kv/client/internal'
import { loadNodeConfig } from '@base-kv/daemon'
import type { ClusterView } from '@base-kv/health'
import { callAdmin } from '../call-admin.ts'
import { configPath } from '../cluster/cluster-folder.ts'
import { type Interruption, interruption } from '../cluster/interruption.ts'
import { fetchView } from '../cluster/readiness.ts'
import { type TemporaryCluster, temporaryCluster } from '../cluster/temporary-cluster.ts'
import { poll } from '../poll.ts'
import { cores, watchMachine } from './machine-load.ts'
import { markChildrenAsNodesOfTour } from './tour-nodes.ts'
import { startWriteLoad, type WriteLoad } from './write-load.ts'

export interface TourOptions {
  readonly rounds: number
  readonly keys: number
}

type Say = (text: string) => void

const NODES = 3
const POLL_MS = 40
const STEP_WITHIN_MS = 30_000
/** Below this utilization, the machine counts as otherwise idle. */
const IDLE_BUSY_MAX = 0.2

/** @returns 0 only if nothing acknowledged was lost */
export async function tour(options: TourOptions, say: Say): Promise<number> {
  const machine = watchMachine()
  await sleep(500)
  const busyBefore = machine.busy()
  const begun = performance.now()
  say(`1. Starting ${NODES} node processes in a temporary directory on free ports …\n`)
  const interrupted = interruption()
  markChildrenAsNodesOfTour()
  const cluster = await temporaryCluster(NODES, interrupted)
  closeOnSignal(cluster, interrupted)
  let isKept = false
  const client = openClient({ endpoints: cluster.endpoints, timeoutMs: 15_000, unreachablePatienceMs: 15_000 })
  try {
    const view = await fetchView(cluster.endpoints)
    say(`   ready after ${seconds(performance.now() - begun)}: ${leaderName(view)} is the leader\n\n`)
    // The tour follows the leader of one range, so its load must not split that range.
    await callAdmin(
      { endpoints: cluster.endpoints.join(), timeout: '15s' },
      { method: 'PUT', path: '/store/balancer/disable', query: { balancer_factory_class: 'range-split' } },
    )
    const written = await writeKeys(client, options.keys, say)

    const minimumMs = loadNodeConfig({ file: configPath(cluster.folder, 'n1'), env: {} }).raft.electionTimeoutMs
    say(`3. Killing the leader (SIGKILL) under load and restarting it, ${options.rounds} times …\n`)
    say('   round  killed  new leader  writes waited  caught up after  acknowledged\n')
    machine.busy()
    const load = startWriteLoad(client)
    const gaps: number[] = []
    try {
      for (let round = 1; round <= options.rounds; round++) gaps.push(await failOver(cluster, load, round, say))
    } finally {
      await load.stop()
    }
    const busyDuring = machine.busy()

    say('\n4. Reading everything back …\n')
    const lost = await readBack(client, new Map([...written, ...load.acknowledged]), say)
    const view2 = await untilCaughtUp(cluster)
    say(`   every node has applied the same index: ${view2.ranges[0]?.appliedIndex}\n\n`)
    const acknowledged = written.size + load.acknowledged.size
    isKept = lost > 0
    say(verdict({ gaps, minimumMs, lost, acknowledged, unknown: load.unknown.size, busyBefore, busyDuring }))
    if (isKept) say(`node data is kept in ${cluster.folder}\n`)
    return lost === 0 ? 0 : 1
  } finally {
    client.close()
    await cluster.close({ keep: isKept })
  }
}

async function writeKeys(client: SnapshotClient, count: number, say: Say): Promise<Map<string, string>> {
  say(`2. Writing ${count} keys …\n`)
  const begun = performance.now()
  const keys = new Map(Array.from({ length: count }, (_, i) => [`tour/${String(i).padStart(6, '0')}`, `value of ${i}`]))
  await Promise.all(Array.from(keys, ([key, value]) => client.put(key, value)))
  const took = performance.now() - begun
  say(`   each acknowledged after a majority synced it to disk; ${Math.round(took)} ms in total\n\n`)
  return keys
}

/** @returns how long no write was acknowledged, ms */
async function failOver(cluster: TemporaryCluster, load: WriteLoad, round: number, say: Say): Promise<number> {
  const before = await until(cluster, (view) => isSteady(view) && performance.now() - load.lastAckMs < 100)
  const victim = leaderName(before)
  load.resetSilence()
  await cluster.kill(victim)
  await until(cluster, (view) => view.ranges[0]?.leader != null && leaderName(view) !== victim)
  const ledMs = performance.now()
  // An acknowledgement after this moment comes from the new leader and ends the gap.
  const after = await until(cluster, (view) => load.lastAckMs > ledMs && view.ranges[0]?.leader != null)
  const gapMs = load.silenceMs
  const restartedMs = performance.now()
  await cluster.start(victim)
  const target = after.ranges[0]?.appliedIndex ?? 0
  await until(cluster, (view) => {
    const replica = view.ranges[0]?.replicas.find((one) => one.node === victim)
    return replica !== undefined && replica.appliedIndex >= target
  })
  const caughtUpMs = performance.now() - restartedMs
  say(
    `   ${String(round).padStart(5)}  ${victim.padEnd(6)}  ${leaderName(after).padEnd(10)}  ${ms(gapMs).padStart(13)}  ` +
      `${ms(caughtUpMs).padStart(15)}  ${String(load.acknowledged.size).padStart(12)}\n`,
  )
  return gapMs
}

/** All nodes are up and can vote. A restarted node grants no vote for one election timeout. */
function isSteady(view: ClusterView): boolean {
  const [range] = view.ranges
  const isYoung = view.nodes.some((node) => (node.uptimeMs ?? 0) < 1_500)
  return view.nodes.length === NODES && !isYoung && range?.leader != null && range.votersUp === NODES
}

async function readBack(client: SnapshotClient, expected: ReadonlyMap<string, string>, say: Say): Promise<number> {
  const found = new Map<string, string>()
  for await (const { key, value } of client.scan()) {
    found.set(Buffer.from(key).toString(), Buffer.from(value).toString())
  }
  const lost = [...expected].filter(([key, value]) => found.get(key) !== value)
  say(`   ${expected.size - lost.length} of ${expected.size} acknowledged writes verified\n`)
  for (const [key] of lost.slice(0, 5)) say(`   LOST: ${key}\n`)
  return lost.length
}

const untilCaughtUp = (cluster: TemporaryCluster): Promise<ClusterView> =>
  until(cluster, ({ ranges: [range] }) => {
    const indexes = range?.replicas.map((replica) => replica.appliedIndex) ?? []
    return indexes.length === NODES && new Set(indexes).size === 1
  })

async function until(cluster: TemporaryCluster, holds: (view: ClusterView) => boolean): Promise<ClusterView> {
  let health = 'no node is reachable'
  const probe = async (): Promise<ClusterView | undefined> => {
    const view = await fetchView(cluster.endpoints, 500).catch(() => undefined)
    health = view?.health ?? health
    return view && holds(view) ? view : undefined
  }
  const found = await poll(probe, { intervalMs: POLL_MS, timeoutMs: STEP_WITHIN_MS })
  if (found) return found
  throw new KvError('TryLater', `timed out after ${STEP_WITHIN_MS / 1_000} s: ${health}`, {
    hint: 'retry on a less loaded machine',
  })
}

interface Outcome {
  readonly gaps: readonly number[]
  readonly minimumMs: number
  readonly lost: number
  readonly acknowledged: number
  readonly unknown: number
  readonly busyBefore: number
  readonly busyDuring: number
}

export function verdict(outcome: Outcome): string {
  const { gaps, minimumMs, lost, acknowledged, unknown, busyBefore, busyDuring } = outcome
  const sorted = gaps.toSorted((a, b) => a - b)
  const middle = Math.floor(sorted.length / 2)
  const median = sorted.length % 2 === 1 ? sorted[middle] : ((sorted[middle - 1] ?? 0) + (sorted[middle] ?? 0)) / 2
  const idle = busyBefore <= IDLE_BUSY_MAX ? 'otherwise idle' : 'NOT otherwise idle: these timings are unreliable'
  return `How long writes waited after a kill (${gaps.length} kills):
  median ${ms(median ?? 0)}, worst ${ms(sorted.at(-1) ?? 0)}; the election timeout for a silent leader is ${minimumMs} to ${2 * minimumMs} ms
  machine: ${cores()} cores, ${percent(busyBefore)} busy before, ${percent(busyDuring)} during: ${idle}

verdict: ${lost === 0 ? 'PASS' : 'FAIL'} ${lost === 0 ? 'nothing acknowledged was lost' : `${lost} acknowledged writes were lost`} \
(${acknowledged} acknowledged, ${unknown} with unknown outcome, ${gaps.length} kills)
`
}

/** The nodes end with this process anyway; this removes their folder too. */
function closeOnSignal(cluster: TemporaryCluster, interrupted: Interruption): void {
  let closing: Promise<void> | undefined
  interrupted.onSignal = () => {
    closing ??= cluster.close().finally(() => process.exit(interrupted.exitCode ?? 1))
  }
  if (interrupted.exitCode !== null) interrupted.onSignal()
}

const leaderName = (view: ClusterView): string => view.ranges[0]?.leader?.node ?? '?'
const ms = (value: number): string => `${Math.round(value)} ms`
const seconds = (value: number): string => `${(value / 1_000).toFixed(1)} s`
const percent = (share: number): string => `${Math.round(share * 100)} %`
