/** The compaction and corruption profiles: overwrites and deletes under open read views and faults, checked against a model. */
import { setTimeout as sleep } from 'node:timers/promises'
import { KvError } from '@base-kv/base'
import type { TemporaryCluster } from '@base-kv/cli'
import { type SnapshotClient, openClient } from '@base-kv/client/internal'
import { Nemesis } from '../nemesis.ts'
import { countConsistencyChecks, problemsInLogs } from '../node-logs.ts'
import { countDuringFaults, type RunFindings, type Work } from '../run-context.ts'
import { sharedClock } from '../shared-clock.ts'
import { watchCluster } from '../watch.ts'
import { whyUnhealthy, waitFor } from '../health.ts'
import { Checker } from './checker.ts'
import { compareReplicas, readAllReplicas } from './compare-replicas.ts'
import { LevelTracker } from './levels.ts'
import { Model } from './model.ts'
import { type Coverage, coverageGaps, describeCoverage, describeWorkload } from './report.ts'
import { Workload } from './workload.ts'
import { allKeys } from './write-plan.ts'

/** Defaults for the nodes. The buffers are the smallest that the configuration allows. */
export const compactionEnvironment: Readonly<Record<string, string>> = {
  BASE_KV_STORAGE_MEMORY_BYTES: '16MiB',
  BASE_KV_STORAGE_FLUSH_BYTES: '64KiB',
  BASE_KV_STORAGE_REPLICA_CHECK_MS: '10000',
  BASE_KV_STORES: 'kv.store',
  // A consistency check that passes is logged at this level.
  BASE_KV_LOG_LEVEL: 'info',
}

/** Each store starts as a large one does, and its scrub is too slow to reach a table before a compaction does. */
export const corruptionEnvironment: Readonly<Record<string, string>> = {
  ...compactionEnvironment,
  BASE_KV_STORAGE_VERIFY_AT_START_BYTES_MAX: '1KiB',
  BASE_KV_STORAGE_SCRUB_BYTES_PER_SECOND: '64KiB',
}

/** Four ranges, so that every node soon has replicas. */
const SPLIT_KEYS: readonly string[] = ['h', 'n', 't']
/** Outlasts most faults: a write with an unknown outcome weakens every later check of its key. */
const CLIENT_TIMEOUT_MS = 30_000
/** Includes copying replicas at the throttled snapshot rate. */
const RECOVERY_TIMEOUT_MS = 60_000
const COMPARISON_TIMEOUT_MS = 120_000
const FOUND_TIMEOUT_MS = 60_000
const PROGRESS_INTERVAL_MS = 5_000
const OPERATIONS_PER_SECOND_MIN = 5

export async function runCompaction(cluster: TemporaryCluster, work: Work): Promise<RunFindings> {
  const { seconds, seed, schedule, around, starvation, signal, note } = work
  const { endpoints, folder } = cluster
  using client = openClient({ endpoints, timeoutMs: CLIENT_TIMEOUT_MS, unreachablePatienceMs: CLIENT_TIMEOUT_MS })
  await splitRanges(cluster, client, work)

  const model = new Model(allKeys)
  const checker = new Checker(model, (text) => note(`VIOLATION: ${text}`))
  const nodes = cluster.nodes().map(({ name }) => name)
  const levels = new LevelTracker(folder, nodes, (node) => note(`VIOLATION: ${dividedKeyOn(node)}`))
  const nemesis = new Nemesis(cluster, around, note)
  const { flips } = nemesis
  const isFree = (name: string): boolean => nemesis.isFree(name)
  const watch = watchCluster(
    cluster,
    (name) => isFree(name) && flips.hidden?.node !== name,
    () => flips.supervise(isFree),
  )
  const workload = new Workload({ seed, endpoints, folder }, { client, model, checker, flips, signal, note })
  const progress = setInterval(() => {
    note(describeWorkload(workload.counts))
    levels.sample().catch((thrown: unknown) => note(`cannot read LevelDB's files: ${String(thrown)}`))
  }, PROGRESS_INTERVAL_MS)
  const { counts } = workload
  const duringFaults = countDuringFaults(
    schedule,
    () => nemesis.execute(schedule),
    () => counts.puts + counts.deletes + counts.reads,
  )
  try {
    // The last fault may end well before the time is over.
    await Promise.all([duringFaults, sleep(seconds * 1_000)])
  } finally {
    clearInterval(progress)
    await workload.stop()
  }
  const stoppedMs = sharedClock.monotonicMs()

  note('faults and writes have stopped; waiting for the cluster to recover')
  const problems: string[] = []
  if (flips.hidden) {
    // A requested compaction reads every table.
    await client.compact({}).catch(() => {})
    const untilMs = performance.now() + FOUND_TIMEOUT_MS
    while (flips.hidden && performance.now() < untilMs) await sleep(200)
  }
  if (flips.hidden) problems.push(`${flips.hidden.node} never found the flipped bit in ${flips.hidden.table}`)
  const notRecovered = await waitForRecovery(cluster, work)
  await watch.stop()
  const unavailable: string[] = []
  let replicas = 0
  if (notRecovered !== null) unavailable.push(`not recovered after ${RECOVERY_TIMEOUT_MS / 1_000} s: ${notRecovered}`)
  else {
    const contents = await readAllReplicas(starvation.deadlineIn(COMPARISON_TIMEOUT_MS), { cluster, client, model })
    if (typeof contents === 'string') unavailable.push(`replicas did not converge: ${contents}`)
    else {
      compareReplicas(contents, stoppedMs, { model, checker })
      replicas = contents.length
      note(`compared ${allKeys.length} keys (${countDeleted(model)} deleted) on ${replicas} replicas with the model`)
    }
  }
  for (const name of watch.endedAlone) problems.push(`${name} exited unexpectedly`)
  problems.push(...(await problemsInLogs(folder, cluster.nodes(), nemesis.corrupted)))

  await levels.sample()
  const coverage: Coverage = {
    ...workload.counts,
    moves: watch.replicaMoves,
    checks: await countConsistencyChecks(folder, cluster.nodes()),
    kills: [...nemesis.counts].reduce((sum, [kind, count]) => sum + (kind.startsWith('kill') ? count : 0), 0),
    levels: levels.deepest,
  }
  const shouldFlip = schedule.some(({ kind }) => kind === 'flip a bit')
  for (const line of describeCoverage(coverage)) note(line)
  return {
    broken: [...checker.violations, ...[...levels.divided].map(dividedKeyOn), ...problems],
    unavailable,
    operations: await duringFaults,
    operationsMin: OPERATIONS_PER_SECOND_MIN * seconds,
    leaderChanges: watch.leaderChanges,
    undecided: 0,
    faults: nemesis.counts,
    replicas,
    property: 'consistent with the model',
    gaps: [...coverageGaps(coverage), ...(shouldFlip && flips.count === 0 ? ['no bit was flipped'] : [])],
  }
}

const dividedKeyOn = (node: string): string => `divided key: ${node} has versions of one key in two tables of a level`

async function splitRanges(cluster: TemporaryCluster, client: SnapshotClient, work: Work): Promise<void> {
  const problem = await waitForRecovery(cluster, work)
  if (problem !== null) throw new KvError('InternalError', `the cluster did not start: ${problem}`)
  for (const key of SPLIT_KEYS) await client.split({ key })
}

const waitForRecovery = (cluster: TemporaryCluster, { starvation }: Work): Promise<string | null> =>
  waitFor(cluster, starvation.deadlineIn(RECOVERY_TIMEOUT_MS), (view) => whyUnhealthy(view, cluster.endpoints.length))

const countDeleted = (model: Model): number =>
  model.keys
    .map((key) => model.lastAcknowledged(key))
    .filter(({ version, beginMs }) => version === null && beginMs > -Infinity).length
