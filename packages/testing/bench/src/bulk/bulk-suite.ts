/** `--suite bulk`: large values on three nodes with default settings. Only one cluster runs at a time. */
import { totalmem } from 'node:os'
import { toKvError } from '@base-kv/base'
import type { Children } from '../children.ts'
import { startEtcd } from '../etcd-cluster.ts'
import { killAndRestart } from '../fill-suite.ts'
import { isOurs } from '../growth-suite.ts'
import type { BenchOptions } from '../options.ts'
import { startOurs } from '../our-cluster.ts'
import { untilSettled } from '../quiet.ts'
import { type BenchDeps, withoutMissingEtcd } from '../run-bench.ts'
import { beginRun, checkCheckout, CLONE } from '../suite-run.ts'
import { BULK_MEGABYTES, type BulkPart, bulkParts } from '../suites.ts'
import { LOOPBACK, type System } from '../system.ts'
import { BulkData, measureLoad, memoryBytes } from './bulk-load.ts'
import { type BulkFill, bulkReport, type BulkResults } from './bulk-report.ts'
import { rebuildNode } from './rebuild.ts'
import { measureSmallCalls } from './small-calls.ts'

const NODES = 3
const OVERWRITES = 3
/** etcd keeps every overwritten value unless it is told to compact its history. */
const ETCD_COMPACTION = ['--auto-compaction-mode=periodic', '--auto-compaction-retention=10s']

const FILLS: readonly { readonly valueBytes: number; readonly parts: readonly BulkPart[] }[] = [
  { valueBytes: 20_000, parts: ['20k', 'restart', 'rebuild', 'overwrite', 'small'] },
  { valueBytes: 200_000, parts: ['200k'] },
  { valueBytes: 2 ** 20, parts: ['1m'] },
]

export async function runBulkBench(options: BenchOptions, { say, signal }: BenchDeps): Promise<BulkResults> {
  const { baseline, megabytes = BULK_MEGABYTES, bulkParts: chosen = bulkParts } = options
  if (baseline !== undefined) checkCheckout(baseline)
  const sides = withoutMissingEtcd(options.sides, say)
  const starts = new Map<BulkFill['role'], (children: Children) => Promise<System>>()
  if (sides.includes('ours')) starts.set('ours', (children) => startOurs(children, CLONE, { balances: true }))
  if (baseline !== undefined) starts.set('baseline', (children) => startOurs(children, baseline, { balances: true }))
  // etcd keeps its recent log entries in memory, and with large values its nodes would take more than the machine has.
  if (sides.includes('etcd'))
    starts.set('etcd', (children) => startEtcd(children, NODES, LOOPBACK, totalmem() / NODES, ETCD_COMPACTION))

  await using whole = beginRun(signal)
  const versions: BulkResults['versions'] = {}
  const fills: BulkFill[] = []
  for (const { valueBytes, parts: possible } of FILLS) {
    const parts = possible.filter((part) => chosen.includes(part))
    if (parts.length === 0) continue
    for (const [role, start] of starts) {
      await using run = beginRun(signal)
      const data = new BulkData(megabytes, valueBytes)
      const result: BulkFill = { role, valueBytes, liveBytes: data.bytes }
      try {
        const system = await start(run.children)
        versions[role] = system.version
        await measureParts(system, data, result, { ...options, bulkParts: parts }, { children: run.children, say })
      } catch (thrown) {
        signal.throwIfAborted()
        // A run takes hours, so the other clusters are still measured.
        result.error = toKvError(thrown).message
      }
      fills.push(result)
      say(`${bulkReport({ fills: [result] })}\n`)
    }
  }
  return { startedAt: whole.startedAt, machine: whole.machine, versions, megabytes, fills }
}

/** Enters each part in `result` as soon as it is measured. */
async function measureParts(
  started: System,
  data: BulkData,
  result: BulkFill,
  options: BenchOptions & { readonly bulkParts: readonly BulkPart[] },
  { children, say }: { readonly children: Children; readonly say: BenchDeps['say'] },
): Promise<void> {
  let system = started
  const label = `${system.side === 'etcd' ? 'etcd' : 'base-kv'} ${system.version}`
  const begins = (part: BulkPart): boolean => {
    const isChosen = options.bulkParts.includes(part)
    if (isChosen) say(`${label}: ${part}`)
    return isChosen
  }
  try {
    say(`${label}: filling with values of ${result.valueBytes} bytes`)
    result.fill = await measureLoad(system, data.pairs(), children)
    if (begins('restart')) {
      const restart = await killAndRestart(system)
      system = restart.system
      await untilSettled(system)
      result.restart = { seconds: restart.seconds, memoryBytes: memoryBytes(system) }
    }
    if (isOurs(system) && begins('rebuild')) {
      result.rebuildSeconds = await rebuildNode(system, children)
      await untilSettled(system)
    }
    if (begins('overwrite')) result.overwrite = await measureLoad(system, data.overwrite(OVERWRITES), children)
    if (begins('small')) result.small = await measureSmallCalls(system, data, options)
    await data.check(system)
  } finally {
    await system.close()
  }
}
