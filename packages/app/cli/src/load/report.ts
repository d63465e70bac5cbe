/** Runs a workload, and prints its progress and result. */
import { codeWord } from '@base-kv/base'
import { callAdmin } from '../call-admin.ts'
import type { ClientFlags } from '../client-options.ts'
import type { NodeLoad } from '../commands/balancer-explain.ts'
import { printWarning } from '../output/print-warning.ts'
import { type Format, isTable, print } from '../output/print.ts'
import { type Cell, pagedTable, table } from '../output/table.ts'
import type { Workload } from './workload.ts'

const PROGRESS_MS = 5_000
const STOP_SIGNALS = ['SIGINT', 'SIGTERM'] as const

export interface Report {
  readonly format: Format
  /** The workload's own results, by their names in JSON. */
  counts(): Readonly<Record<string, number>>
  /** The workload's own columns of the progress table. */
  readonly progressHeader: readonly string[]
  progress(): Promise<readonly Cell[]>
  /** Runs after the last operation, before the counts are read. */
  finish?(): Promise<void>
}

/**
 * @returns the exit code
 * @throws the last error of an operation, after the result is printed, unless the run was interrupted after it had recovered
 */
export async function runAndReport(workload: Workload, report: Report, signal: AbortSignal): Promise<number> {
  const stopProgress = isTable(report.format) ? showProgress(workload, report) : undefined
  const startMs = performance.now()
  await workload.run(signal)
  stopProgress?.()
  const seconds = Math.max(1, Math.round(performance.now() - startMs)) / 1_000
  await report.finish?.()
  const counts = report.counts()
  const json = {
    seconds,
    ...counts,
    errors: workload.errors,
    perSecond: Math.round(workload.succeeded / seconds),
    p50Ms: workload.latencyMs(50),
    p99Ms: workload.latencyMs(99),
  }
  const names = Object.keys(counts).map((name) => name.toUpperCase())
  const row = Object.values(json)
  await print(report.format, {
    json,
    table: () => table(['SECONDS', ...names, 'ERRORS', 'OPS/S', 'P50 MS', 'P99 MS'], [row]),
    raw: () => `${row.join('\t')}\n`,
  })
  if (workload.lastError) {
    const hasRecovered = workload.lastSuccessMs - workload.lastErrorMs >= PROGRESS_MS
    const summary = errorSummary(workload, startMs) + (hasRecovered ? ', and all later operations succeeded' : '')
    if (signal.aborted && hasRecovered) printWarning(summary)
    else {
      printWarning(`${summary}; the last error follows`)
      throw workload.lastError
    }
  }
  return signal.aborted ? 130 : 0
}

function errorSummary({ errorsByCode, firstErrorMs, lastErrorMs }: Workload, startMs: number): string {
  const codes = [...errorsByCode].sort(([, a], [, b]) => b - a).map(([code, count]) => `${count} ${codeWord(code)}`)
  const from = Math.floor((firstErrorMs - startMs) / 1_000)
  const to = Math.ceil((lastErrorMs - startMs) / 1_000)
  return `the errors (${codes.join(', ')}) occurred between ${from} s and ${to} s into the run`
}

/**
 * Gives `work` a signal that aborts on the first of these signals. A second one ends the process.
 * Any other stop signal ends it at once, with a warning, so that a run in the background never ends in silence.
 */
export async function interruptible<T>(
  names: readonly NodeJS.Signals[],
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const interrupted = new AbortController()
  const interrupt = (name: NodeJS.Signals): void => {
    if (names.includes(name)) return interrupted.abort()
    printWarning(`the load stops, because it received ${name}`)
    process.kill(process.pid, name)
  }
  for (const name of STOP_SIGNALS) process.once(name, interrupt)
  try {
    return await work(interrupted.signal)
  } finally {
    for (const name of STOP_SIGNALS) process.off(name, interrupt)
  }
}

/** Null on failure: the workload continues even if the caller may not use the admin API. */
export const storeLoad = (flags: ClientFlags): Promise<{ nodes: NodeLoad[]; ranges: unknown[] } | null> =>
  callAdmin(flags, { path: '/store/load' }).catch(() => null)

/** @returns a function that stops it */
function showProgress(workload: Workload, report: Report): () => void {
  const lines = pagedTable(['SECONDS', 'OPS/S', 'NEW ERRORS', ...report.progressHeader])
  let ticks = 0
  let done = 0
  let failed = 0
  let isStopped = false
  const show = async (): Promise<void> => {
    const { succeeded, errors } = workload
    const row = [
      (++ticks * PROGRESS_MS) / 1_000,
      Math.round((1_000 * (succeeded - done)) / PROGRESS_MS),
      errors - failed,
    ]
    failed = errors
    done = succeeded
    const own = await report.progress()
    if (!isStopped) process.stderr.write(lines([[...row, ...own]]))
  }
  const timer = setInterval(() => void show(), PROGRESS_MS)
  return () => {
    isStopped = true
    clearInterval(timer)
  }
}
