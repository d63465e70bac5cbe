/** `--suite disk`: reads and writes of more data than the nodes' memory limit, which includes their page cache. */
import { setTimeout as sleep } from 'node:timers/promises'
import { KvError, toKvError } from '@base-kv/base'
import type { Children } from '../children.ts'
import { startEtcd } from '../etcd-cluster.ts'
import { fillPairs, type FillStep } from '../fill-load.ts'
import { diskBytes } from '../growth-suite.ts'
import type { Machine } from '../machine.ts'
import { type BenchOptions, MEMORY_LIMIT_MIB } from '../options.ts'
import { levelDbBinaryOf, startOurs } from '../our-cluster.ts'
import { anonymousBytes, cpuSeconds, deviceBytes } from '../process-stat.ts'
import { untilQuiet } from '../quiet.ts'
import { count, mb, ms } from '../report.ts'
import { type BenchDeps, withoutMissingEtcd } from '../run-bench.ts'
import { sum } from '../statistics.ts'
import { beginRun, checkCheckout, CLONE } from '../suite-run.ts'
import { diskTarget } from '../suites.ts'
import { LOOPBACK, type System } from '../system.ts'
import { type DiskWorkload, diskWorkloads, runDiskLoad } from './disk-load.ts'
import { findMemoryParent, limitServers, outOfMemoryKills } from './memory-groups.ts'
import { PAIR_BYTES, valueAt, VersionedPairs } from './versioned-pairs.ts'

/** A killed process closes its connections before the kernel has freed its memory and reported its exit. */
const EXIT_NOTICED_MS = 2_000

export interface DiskRound {
  readonly workload: DiskWorkload
  readonly perSecond: number
  readonly p50Ms: number
  readonly p99Ms: number
  readonly bystanderP50Ms: number
  readonly bystanderMaxMs: number
  /** Of the workload and the bystander. */
  readonly failedCalls: number
  readonly elections: number
  /** Per operation, summed over the nodes. They include compaction and the bystander's puts. */
  readonly readBytes: number
  readonly writtenBytes: number
  readonly cpuMicroseconds: number
  /** Of the largest node, at the end of the round. The rest of the limit is available to the page cache. */
  readonly anonymousBytes: number
}

export interface DiskSystem {
  readonly role: 'ours' | 'baseline' | 'etcd'
  readonly version: string
  /** base-kv only: `stock` or `patched`. */
  readonly leveldb?: string
  /** `diskBytes` is that of the largest node. */
  fill?: FillStep & { readonly elections: number; readonly diskBytes: number }
  readonly rounds: DiskRound[]
  outOfMemoryKills: number
  /** Present if a node exited, which ends the system's part in the run. */
  exit?: { readonly during: string; readonly message: string }
}

export interface DiskResults {
  readonly startedAt: string
  readonly machine: Machine
  readonly versions: { readonly etcd?: string }
  readonly nodes: number
  readonly limitBytes: number
  /** The size of the keys and values, all of which each node holds. */
  readonly dataBytes: number
  readonly seconds: number
  readonly rounds: number
  readonly warmUpSeconds: number
  readonly systems: readonly DiskSystem[]
}

interface Subject {
  readonly label: string
  readonly system: System
  readonly pairs: VersionedPairs
  readonly result: DiskSystem
}

type Say = BenchDeps['say']

/**
 * @returns null if this process cannot create memory cgroups, after saying why
 * @throws KvError Corrupt if a get returns a wrong value
 */
export async function runDiskBench(options: BenchOptions, { say, signal }: BenchDeps): Promise<DiskResults | null> {
  const { seconds, rounds, warmUpSeconds, baseline, megabytes } = options
  const { nodes, limitMib } = options.disk ?? { nodes: 1, limitMib: MEMORY_LIMIT_MIB.default }
  if (baseline !== undefined) checkCheckout(baseline)
  const limitBytes = limitMib * 2 ** 20
  const parent = findMemoryParent(limitBytes)
  if ('reason' in parent) {
    say(`skipped: the suite limits each node's memory through cgroups, but ${parent.reason}`)
    return null
  }
  const sides = withoutMissingEtcd(options.sides, say)
  const keys = Math.ceil((megabytes ? megabytes * 1e6 : diskTarget.dataFactor * limitBytes) / PAIR_BYTES)

  await using run = beginRun(signal)
  const { children, startedAt, machine } = run
  limitServers(parent, limitBytes, children)
  const subjects: Subject[] = []
  const add = async (role: DiskSystem['role'], label: string, system: System): Promise<void> => {
    const binary = role !== 'etcd' && { leveldb: await levelDbBinaryOf(system, children) }
    const result = { role, version: system.version, ...binary, rounds: [], outOfMemoryKills: 0 }
    subjects.push({ label, system, pairs: new VersionedPairs(keys), result })
  }
  const start = (clone: string, prefix: string): Promise<System> =>
    startOurs(children, clone, { prefix, count: nodes, balances: true })
  if (sides.includes('ours')) await add('ours', 'base-kv', await start(CLONE, 'n'))
  if (baseline !== undefined) await add('baseline', 'baseline', await start(baseline, 'b'))
  if (sides.includes('etcd')) await add('etcd', 'etcd', await startEtcd(children, nodes, LOOPBACK, limitBytes))

  const inTurn = async (step: string, work: (subject: Subject) => Promise<void>): Promise<void> => {
    for (const subject of subjects) {
      await unlessExited(subject, step, work, say)
      signal.throwIfAborted()
    }
  }
  await inTurn('the fill', (subject) => fill(subject, children, say))
  await inTurn('the warm-up', async (subject) => {
    const { label, system, pairs } = subject
    say(`${label}: warming up for ${warmUpSeconds} s`)
    for (const workload of diskWorkloads)
      await runDiskLoad(system, pairs, workload, warmUpSeconds / diskWorkloads.length)
    await settle(subject, true, say)
  })
  for (const workload of diskWorkloads) {
    for (let round = 0; round < rounds; round++) {
      await inTurn(`the workload "${workload}"`, (subject) => measureRound(subject, workload, seconds, say))
    }
  }
  for (const { system, result } of subjects) {
    result.outOfMemoryKills = outOfMemoryKills(parent, system.nodes)
    await system.close()
  }
  const systems = subjects.map(({ result }) => result)
  const etcd = systems.find(({ role }) => role === 'etcd')?.version
  const sizes = { nodes, limitBytes, dataBytes: keys * PAIR_BYTES, seconds, rounds, warmUpSeconds }
  return { startedAt, machine, versions: etcd ? { etcd } : {}, ...sizes, systems }
}

/** Runs a step, unless a node of the subject has exited earlier. A step that fails because a node exits records that instead. */
async function unlessExited(
  subject: Subject,
  step: string,
  work: (subject: Subject) => Promise<void>,
  say: Say,
): Promise<void> {
  const { label, system, result } = subject
  if (result.exit) return
  try {
    await work(subject)
    for (const node of system.nodes) node.check()
  } catch (thrown) {
    const error = toKvError(thrown)
    if (error.code === 'Corrupt') throw new KvError('Corrupt', `${label}: ${error.message}`, { cause: thrown })
    await sleep(EXIT_NOTICED_MS)
    const message = exitMessage(system)
    if (message === undefined) throw thrown
    result.exit = { during: step, message }
    say(`${label} is left out from here on, because during ${step} ${message}`)
  }
}

function exitMessage({ nodes }: System): string | undefined {
  try {
    for (const node of nodes) node.check()
    return undefined
  } catch (thrown) {
    return toKvError(thrown).message
  }
}

async function fill({ label, system, pairs, result }: Subject, children: Children, say: Say): Promise<void> {
  say(`${label}: filling with ${mb(pairs.count * PAIR_BYTES)}`)
  const electionsBefore = await system.elections()
  const step = await fillPairs(system, 0, pairs.count, valueAt)
  const elections = (await system.elections()) - electionsBefore
  result.fill = { ...step, elections, diskBytes: diskBytes(system, children) }
  say(`${label}: filled in ${count(step.seconds)} s, ${mb(result.fill.diskBytes)} on disk`)
}

async function measureRound(subject: Subject, workload: DiskWorkload, seconds: number, say: Say): Promise<void> {
  const { label, system, pairs, result } = subject
  const electionsBefore = await system.elections()
  const before = usage(system)
  const { load, bystander } = await runDiskLoad(system, pairs, workload, seconds)
  const after = usage(system)
  const perOperation = (name: keyof typeof after): number => (after[name] - before[name]) / load.acknowledged
  const round: DiskRound = {
    workload,
    perSecond: load.acknowledged / load.seconds,
    p50Ms: load.p50Ms,
    p99Ms: load.p99Ms,
    bystanderP50Ms: bystander.p50Ms,
    bystanderMaxMs: bystander.maxMs,
    failedCalls: load.failed + bystander.failed,
    elections: (await system.elections()) - electionsBefore,
    readBytes: perOperation('readBytes'),
    writtenBytes: perOperation('writtenBytes'),
    cpuMicroseconds: perOperation('cpuSeconds') * 1e6,
    anonymousBytes: Math.max(...system.nodes.map(({ pid }) => anonymousBytes(pid))),
  }
  result.rounds.push(round)
  say(
    `${workload}, ${label}: ${count(round.perSecond)}/s, p99 ${ms(round.p99Ms)} ms, ` +
      `${count(round.readBytes)} bytes read from the device per operation, ${round.failedCalls} failed calls`,
  )
  await settle(subject, workload !== 'Gets', say)
}

/** Keeps a system's background work out of the next round. */
async function settle({ label, system }: Subject, hasWritten: boolean, say: Say): Promise<void> {
  if (!(await untilQuiet(system, hasWritten)))
    say(`warning: ${label} is still busy without load, which slows the next round`)
}

function usage({ nodes }: System): { readBytes: number; writtenBytes: number; cpuSeconds: number } {
  const devices = nodes.map(({ pid }) => deviceBytes(pid))
  return {
    readBytes: sum(devices.map(({ read }) => read)),
    writtenBytes: sum(devices.map(({ written }) => written)),
    cpuSeconds: sum(nodes.map(({ pid }) => cpuSeconds(pid))),
  }
}
