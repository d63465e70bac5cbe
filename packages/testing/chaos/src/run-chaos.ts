/**
 * A chaos run: a cluster under load and faults, then a quiet period in which it must heal itself. Finally it checks that the
 * history is linearizable and that all replicas are equal.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { interruption, type TemporaryCluster, temporaryCluster } from '@base-kv/cli'
import { openClient } from '@base-kv/client/internal'
import { DataLoad } from '@base-kv/data-load'
import { loadLevelDb } from '@base-kv/storage'
import { checkLinearizability, type GetOperation, seededRandom } from '@base-kv/test-kit'
import { compactionEnvironment, corruptionEnvironment, runCompaction } from './compaction/run-compaction.ts'
import { describePlan } from './fault-tally.ts'
import { hastenReplacement } from './hasten-replacement.ts'
import { LETTERS } from './letters.ts'
import { Load } from './load.ts'
import { DRIFT_MAX, Nemesis } from './nemesis.ts'
import { problemsInLogs } from './node-logs.ts'
import type { ChaosOptions } from './options.ts'
import { Pace } from './pace.ts'
import { countDuringFaults, type RunFindings, type Work } from './run-context.ts'
import { hasCompactionWorkload, type Need, needOf, planFaults } from './schedule.ts'
import { sharedClock } from './shared-clock.ts'
import { longestSilence, SILENCE_MS_MAX, timesWithoutMajority } from './silence.ts'
import { StarvationWatch } from './starvation.ts'
import { leftOut, Surroundings } from './surroundings.ts'
import { judge, showLeaderChanges, summarize } from './verdict.ts'
import { watchCluster } from './watch.ts'
import { asReads, compareWhenIdle, whyUnhealthy, waitFor } from './health.ts'

const NODES = 4
const CLIENT_PROCESSES = 3
const HEALTHY_WITHIN_MS = 30_000
const OPERATIONS_PER_SECOND_MIN = 20
const PROGRESS_INTERVAL_MS = 5_000
const SHOWN_MAX = 5

type Say = (line: string) => void

/** @returns the exit code: 0 only if every guarantee was exercised and held */
export async function runChaos(options: ChaosOptions, say: Say): Promise<number> {
  const { seconds, seed, profile } = options
  const missing = leftOut(profile)
  const schedule = planFaults(options).filter(({ kind }) => !missing.has(needOf(kind) as Need))
  say(`chaos: ${seconds} s, seed ${seed}, profile ${profile}: ${describePlan(schedule)}`)
  for (const text of missing.values()) say(`skipped: ${text}`)
  await loadLevelDb()
  const interrupted = interruption()
  const isCompaction = hasCompactionWorkload(profile)
  const environment = profile === 'corruption' ? corruptionEnvironment : compactionEnvironment
  if (isCompaction) for (const [name, value] of Object.entries(environment)) process.env[name] ??= value
  // Short enough that every range is checked during a run.
  process.env.BASE_KV_STORAGE_REPLICA_CHECK_MS ??= '5000'
  using around = new Surroundings(NODES, new Set(schedule.flatMap(({ kind }) => needOf(kind) ?? [])))
  const cluster = await temporaryCluster(NODES, interrupted, around)
  const signalled = new Promise<null>((resolve) => {
    interrupted.onSignal = () => resolve(null)
    if (interrupted.exitCode !== null) resolve(null)
  })
  const beganMs = performance.now()
  const log: string[] = []
  const note = (text: string): void => {
    if (interrupted.exitCode !== null) return
    const line = `${((performance.now() - beganMs) / 1_000).toFixed(1).padStart(6)} s  ${text}`
    log.push(line)
    say(line)
  }
  const starvation = new StarvationWatch({ nodes: () => cluster.nodes() })
  const closing = new AbortController()
  let isKept = true
  try {
    const clients = isCompaction ? 'the compaction workload' : `${CLIENT_PROCESSES} client processes`
    note(`${NODES} nodes run in ${cluster.folder}; starting ${clients}`)
    const work: Work = { seconds, seed, schedule, around, starvation, signal: closing.signal, note }
    const findings = await Promise.race([(isCompaction ? runCompaction : breakAndCheck)(cluster, work), signalled])
    if (findings === null) {
      isKept = false
      say('interrupted: stopping and removing the cluster')
      return interrupted.exitCode ?? 1
    }
    for (const violation of findings.broken.slice(0, SHOWN_MAX)) note(`BROKEN: ${violation}`)
    log.push('', ...findings.broken)
    const all = { ...findings, leftOut: [...missing.values()], starvedMs: starvation.totalMs }
    const { passed, line } = judge(all)
    say(`faults: ${[...findings.faults].map(([kind, count]) => `${kind} ${count}`).join(', ') || 'none'}`)
    for (const result of summarize(all)) say(result)
    isKept = !passed
    if (isKept) say(whatIsKept(cluster.folder, options))
    say(line)
    return passed ? 0 : 1
  } catch (thrown) {
    say(whatIsKept(cluster.folder, options))
    throw thrown
  } finally {
    closing.abort()
    // It reads the cluster's folder, which is about to be removed.
    starvation.stop()
    if (isKept) writeFileSync(join(cluster.folder, 'chaos.log'), log.map((line) => `${line}\n`).join(''))
    around.letGo()
    await cluster.close({ keep: isKept })
  }
}

async function breakAndCheck(cluster: TemporaryCluster, work: Work): Promise<RunFindings> {
  const { seconds, seed, schedule, around, starvation, note } = work
  const { endpoints, folder } = cluster
  if (schedule.some(({ kind }) => kind === 'wipe one')) await hastenReplacement(endpoints)
  const nemesis = new Nemesis(cluster, around, note)
  const watch = watchCluster(cluster, (name) => nemesis.isFree(name))
  const fromMs = sharedClock.monotonicMs()
  const load = new Load({ count: CLIENT_PROCESSES, seed, endpoints, folder })
  using client = openClient({ endpoints, timeoutMs: 10_000 })
  const data = new DataLoad(
    { name: 'chaos', letters: LETTERS, pauseMs: 100, clockRateMax: 1 + DRIFT_MAX },
    { client, clock: sharedClock, random: seededRandom(seed), sleep },
  )
  const progress = setInterval(() => note(progressOf(load, watch.leaderChanges)), PROGRESS_INTERVAL_MS)
  // A fault proves nothing while the clients are still starting. One that never starts fails the recovery below.
  await waitFor(cluster, starvation.deadlineIn(HEALTHY_WITHIN_MS), () =>
    load.reports.every(({ operations }) => operations > 0) ? null : 'the clients are starting',
  )
  const operationsMin = OPERATIONS_PER_SECOND_MIN * seconds
  let postponedMs = 0
  const execute = async (completed: () => number): Promise<void> => {
    const deadlineMs = starvation.deadlineIn(seconds * 1_000)
    const pace = new Pace({ schedule, seconds, operationsMin }, { completed, deadlineMs })
    await nemesis.execute(schedule, pace)
    postponedMs = pace.postponedMs
  }
  const duringFaults = await countDuringFaults(schedule, execute, () =>
    load.reports.reduce((sum, { operations }) => sum + operations, 0),
  )

  note('faults have stopped; waiting for the cluster to recover')
  const broken: string[] = []
  const unavailable: string[] = []
  const healedMs = performance.now()
  const before = load.reports.map(({ operations }) => operations)
  const unhealthy = await waitFor(cluster, starvation.deadlineIn(HEALTHY_WITHIN_MS), (view) => {
    const waiting = load.reports.filter(({ operations }, at) => operations <= (before[at] ?? 0)).length
    return whyUnhealthy(view, NODES) ?? (waiting > 0 ? `${waiting} client processes get no responses` : null)
  })
  if (unhealthy === null) note(`recovered after ${((performance.now() - healedMs) / 1_000).toFixed(1)} s`)
  else unavailable.push(`not recovered after ${HEALTHY_WITHIN_MS / 1_000} s: ${unhealthy}`)
  clearInterval(progress)
  const toMs = sharedClock.monotonicMs()
  const [history] = await Promise.all([load.stop(), data.stop()])
  await watch.stop()
  for (const name of watch.endedAlone) broken.push(`${name} exited unexpectedly`)
  for (const { flaws } of load.reports) broken.push(...flaws)
  const requests = [...history, ...load.reports.flatMap(({ failures }) => failures)]
  const hindrances = await nemesis.hindrances()
  const silence = longestSilence(requests, { fromMs, toMs }, timesWithoutMajority(hindrances))
  const blamedMs =
    longestSilence(requests, { fromMs, toMs }, timesWithoutMajority([...hindrances, ...starvation.hindrances]))
      ?.lastedMs ?? 0
  let availability = silence
    ? `the longest outage with a healthy majority was ${(silence.lastedMs / 1_000).toFixed(2)} s`
    : 'no request waited'
  if (blamedMs > SILENCE_MS_MAX)
    unavailable.push(
      `${availability} (key prefix "${silence?.letter}" in the histories), and the limit is ${SILENCE_MS_MAX / 1_000} s`,
    )
  else if (silence && silence.lastedMs > SILENCE_MS_MAX) availability += ', while the machine starved the nodes'

  let replicas = 0
  if (unhealthy === null) {
    await data.verify()
    const used = new Set(history.map(({ key }) => key))
    for (const read of await readAll(endpoints, used)) history.push(read)
    const comparison = await compareWhenIdle(cluster, starvation.deadlineIn(HEALTHY_WITHIN_MS))
    if (typeof comparison === 'string') unavailable.push(`replicas did not converge: ${comparison}`)
    else {
      broken.push(...comparison.differences)
      replicas = comparison.replicas
      for (const read of asReads(comparison, used)) if (!data.owns(read.key)) history.push(read)
      note(`compared ${comparison.items.size} keys on ${replicas} replicas: ${comparison.differences.length} differ`)
    }
  }
  note(`checked ${data.operations} transaction, watch, lease and lock steps: ${data.violations.length} violations`)
  broken.push(...data.violations)
  broken.push(...(await problemsInLogs(folder, cluster.nodes(), nemesis.corrupted)))
  const { operations, keys, flaws, undecided } = checkLinearizability(history)
  note(`checked ${operations} operations on ${keys} keys for linearizability: ${flaws.length} violations`)
  return {
    broken: [...broken, ...flaws],
    unavailable,
    availability,
    operations: duringFaults,
    operationsMin,
    postponedMs,
    leaderChanges: watch.leaderChanges,
    undecided: undecided.length,
    faults: nemesis.counts,
    replicas,
  }
}

/** Reads every key that was used once more, because nothing else would reveal the loss of its last write. */
async function readAll(endpoints: readonly string[], used: ReadonlySet<string>): Promise<GetOperation[]> {
  using client = openClient({ endpoints, timeoutMs: HEALTHY_WITHIN_MS })
  return await Promise.all(
    Array.from(used, async (key): Promise<GetOperation> => {
      const beginMs = sharedClock.monotonicMs()
      const value = await client.get(key)
      const found = value === undefined ? null : Buffer.from(value).toString()
      return { kind: 'get', key, client: 'last', beginMs, found, endMs: sharedClock.monotonicMs() }
    }),
  )
}

const whatIsKept = (folder: string, { seconds, seed, profile }: ChaosOptions): string =>
  `kept: ${folder} (chaos.log, client histories, each node's log and data)\n` +
  `replay: npm run chaos -- --seconds ${seconds} --seed ${seed} --profile ${profile}`

function progressOf({ reports }: Load, leaderChanges: number): string {
  const sum = (of: (report: Load['reports'][number]) => number): number =>
    reports.reduce((total, report) => total + of(report), 0)
  return (
    `${sum(({ operations }) => operations)} operations, ${sum(({ unknown }) => unknown)} with unknown outcome, ` +
    `${sum(({ refused }) => refused)} refused; ${showLeaderChanges(leaderChanges)}`
  )
}
