/** The suite `backup`: throughput and memory of the real command at two data sizes, and its cost to writers. */
import { randomBytes } from 'node:crypto'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { SnapshotClient } from '@base-kv/client/internal'
import type { Children } from './children.ts'
import type { BenchOptions } from './options.ts'
import { type OurSystem, startOurs } from './our-cluster.ts'
import { anonymousBytes } from './process-stat.ts'
import { columns, mb, type Table, verdictText } from './report.ts'
import type { BenchDeps } from './run-bench.ts'
import { beginRun, CLONE } from './suite-run.ts'

const TARGET = { bytesPerSecond: 30e6, writerRatio: 0.8 } as const
/** The default of `--seconds 4` gives data sizes of 200 MB and 2 GB. */
const BYTES_PER_SECONDS_OPTION = 500e6
const VALUE_BYTES = 4_000
const BATCH_KEYS = 100
/** One range per node. */
const PREFIXES = ['a', 'b', 'c'] as const
const WRITERS = 32
const BASELINE_MS = 4_000
const CALL = { timeoutMs: 60_000 }

export async function runBackupBench({ seconds }: BenchOptions, { say, signal }: BenchDeps) {
  await using run = beginRun(signal)
  const system = await startOurs(run.children, CLONE)
  const { client } = system
  await spreadLeaders(client)
  const largeBytes = seconds * BYTES_PER_SECONDS_OPTION
  await fill(client, 0, largeBytes / 10)
  const small = await backUp(run.children, system)
  say(`backed up ${mb(small.bytes)}; loading ${mb(largeBytes)}`)
  await fill(client, largeBytes / 10, largeBytes)
  const large = await backUp(run.children, system)
  await writeDuring(client, sleep(BASELINE_MS))
  const before = await writeDuring(client, sleep(BASELINE_MS))
  const loaded = backUp(run.children, system)
  const during = await writeDuring(client, loaded)
  const after = await writeDuring(client, sleep(BASELINE_MS))
  await system.close()
  const backups = { idle: small, 'idle, 10 x the data': large, [`with ${WRITERS} writers`]: await loaded }
  return { startedAt: run.startedAt, machine: run.machine, backups, putsPerSecond: { before, during, after } }
}

async function spreadLeaders(client: SnapshotClient): Promise<void> {
  for (const key of PREFIXES.slice(1)) await client.split({ key, ...CALL })
  for (const key of PREFIXES) await client.put(key, '', CALL)
  const { ranges, nodes } = await client.describe()
  for (const [at, { rangeId, leader }] of ranges.entries()) {
    const to = nodes[at]?.store?.id
    if (to && to !== leader) await client.transfer({ rangeId, to, ...CALL })
  }
}

/** Writes incompressible values. */
async function fill(client: SnapshotClient, fromBytes: number, toBytes: number): Promise<void> {
  let bytes = fromBytes
  await Promise.all(
    PREFIXES.map(async (prefix) => {
      while (bytes < toBytes) {
        bytes += BATCH_KEYS * VALUE_BYTES
        const group = `${prefix}/${String(bytes).padStart(14, '0')}`
        await client.batch(
          Array.from({ length: BATCH_KEYS }, (_, i) => ({
            put: { key: `${group}/${i}`, value: randomBytes(VALUE_BYTES) },
          })),
          CALL,
        )
      }
    }),
  )
}

/** The time includes the start of the command. Memory is the sampled peak of anonymous resident bytes. */
async function backUp(children: Children, { endpoints, nodes }: OurSystem) {
  const directory = join(children.folder, 'backup')
  const peak = { commandBytes: 0, nodeBytes: 0 }
  let sampler: NodeJS.Timeout | undefined
  const sample = (pid: number): void => {
    try {
      peak.nodeBytes = Math.max(peak.nodeBytes, ...nodes.map((node) => anonymousBytes(node.pid)))
      peak.commandBytes = Math.max(peak.commandBytes, anonymousBytes(pid) || 0)
    } catch {
      // The command has just exited.
    }
  }
  const args = [join(CLONE, 'bin/base-kv.mjs'), 'backup', 'create', directory, '--endpoints', endpoints.join()]
  const startedMs = performance.now()
  const output = await children
    .run('backup', process.execPath, args, (pid) => {
      sampler = setInterval(sample, 100, pid)
    })
    .finally(() => clearInterval(sampler))
  const seconds = (performance.now() - startedMs) / 1_000
  const { services } = JSON.parse(output.slice(output.indexOf('{'))) as { services: { bytes: number }[] }
  const bytes = services.reduce((sum, service) => sum + service.bytes, 0)
  await rm(directory, { recursive: true })
  return { bytes, bytesPerSecond: bytes / seconds, ...peak }
}

/** @returns the puts per second of closed-loop writers while `task` ran */
async function writeDuring(client: SnapshotClient, task: Promise<unknown>): Promise<number> {
  const value = randomBytes(256)
  const startedMs = performance.now()
  let isRunning = true
  let puts = 0
  const write = async (writer: number): Promise<void> => {
    for (; isRunning; puts++) await client.put(`${PREFIXES[writer % PREFIXES.length]}/w${puts % 10_000}`, value, CALL)
  }
  await Promise.all([task.finally(() => (isRunning = false)), ...Array.from({ length: WRITERS }, (_, i) => write(i))])
  return (1_000 * puts) / (performance.now() - startedMs)
}

export type BackupResults = Awaited<ReturnType<typeof runBackupBench>>

function backupTables({ backups, putsPerSecond }: BackupResults): Table[] {
  const ratio = (2 * putsPerSecond.during) / (putsPerSecond.before + putsPerSecond.after)
  const rows = Object.entries(backups).map(([name, { bytes, bytesPerSecond, commandBytes, nodeBytes }]) => [
    name,
    mb(bytes),
    mb(commandBytes),
    mb(nodeBytes),
    `${mb(bytesPerSecond)}/s`,
    verdictText({ target: `>= ${mb(TARGET.bytesPerSecond)}/s`, reached: bytesPerSecond >= TARGET.bytesPerSecond }),
  ])
  const verdict = verdictText({ target: `>= ${TARGET.writerRatio} x`, reached: ratio >= TARGET.writerRatio })
  return [
    [['Backup', 'Size', 'Command memory', 'Node memory', 'Speed', 'Target'], ...rows],
    [
      ['During the backup', 'Ratio to no backup', 'Target'],
      ['Put throughput', ratio.toFixed(2), verdict],
    ],
  ]
}

export const backupReport = (results: BackupResults): string =>
  backupTables(results)
    .map((table) => `\n${columns(table).join('\n')}\n`)
    .join('')
