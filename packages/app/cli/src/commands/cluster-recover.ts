/** cluster recover: restores the quorum of every range that lost it, and re-creates or retires what no replica survives of. */
import { KvError, shortRangeId } from '@base-kv/base'
import type { RecoveryReport } from '@base-kv/health'
import { dataWork } from '@base-kv/landscape'
import { callAdmin } from '../call-admin.ts'
import { chooseCoordinator, withRepeatHint } from '../choose-coordinator.ts'
import { type ClientFlags, describeRanges } from '../client-options.ts'
import { names } from '../endpoints.ts'
import { type Format, parseFormat, print } from '../output/print.ts'
import { table } from '../output/table.ts'
import { SHOW_EVERY_MS, showProgress } from '../show-progress.ts'

interface RecoverFlags extends ClientFlags {
  readonly lost?: string
  readonly lostMachine?: string
  readonly recreate?: string
  readonly retire?: string
  readonly dryRun?: boolean
  readonly acceptDataLoss?: boolean
}

export async function recoverCluster(flags: RecoverFlags): Promise<void> {
  const format = parseFormat(flags.output)
  if (!flags.dryRun && !flags.acceptDataLoss) {
    const givesUp = flags.recreate || flags.retire
    const loss = givesUp
      ? 'gives up all keys without a surviving replica'
      : 'may lose writes that only the lost nodes had'
    throw new KvError('BadRequest', `recovery ${loss}`, {
      hint: 'add --dry-run to see the plan, or --accept-data-loss if those nodes will never return',
    })
  }
  const coordinator = await chooseCoordinator(flags)
  const request = {
    lost: flags.lost ? names(flags.lost) : [],
    ...(flags.lostMachine && { lostMachines: names(flags.lostMachine) }),
    ...(flags.recreate && { recreate: names(flags.recreate) }),
    ...(flags.retire && { retire: names(flags.retire) }),
  }
  const call = (mode: object, at = coordinator) =>
    callAdmin<RecoveryReport>(at, {
      method: 'PUT',
      path: '/cluster/recover',
      body: { ...request, ...mode },
    }).catch((thrown: unknown) => {
      throw withRepeatHint(thrown)
    })
  let report = await call({ dryRun: true })
  if (!flags.dryRun) {
    const { length } = report.ranges
    if (length > 0) process.stderr.write(`recovering ${length} ${length === 1 ? 'range' : 'ranges'}\n`)
    // The coordinator itself gives up on a range that makes no progress.
    const at = flags.isTimeoutDefault ? { ...coordinator, timeout: '24h' } : coordinator
    report = await showingVerification(coordinator, report, call({ acceptDataLoss: true }, at))
  }
  await print(format, { json: report, table: () => showReport(report, format), raw: () => `${report.ranges.length}\n` })
  const failed = [...report.ranges, ...(report.recreated ?? [])].filter(({ outcome }) => outcome === 'failed')
  if (failed.length > 0) {
    const verb = report.dryRun ? 'cannot be' : 'were not'
    throw new KvError('TryLater', `${failed.length} ranges ${verb} recovered: ${failed[0]?.error}`, {
      hint: 'remove that cause if it persists, and repeat the command',
    })
  }
  if (!report.dryRun && report.unrecoverable.length > 0) {
    throw new KvError('Unreachable', `no replica survives of ${report.unrecoverable.join('; ')}`, {
      hint: lostKeysHint(report),
    })
  }
}

/** The coordinator answers only at the end, so the command asks the survivors how far they are. */
function showingVerification<T>(flags: ClientFlags, { ranges }: RecoveryReport, recovery: Promise<T>): Promise<T> {
  const { onWork } = showProgress()
  let isDone = false
  const show = async (service: string): Promise<void> => {
    const ids = ranges.flatMap((one) => (one.service === service ? one.range : []))
    const description = await describeRanges(flags, service, ids)
    if (description && !isDone) onWork(dataWork(description, ids))
  }
  const services = new Set(ranges.map(({ service }) => service))
  const timer = setInterval(() => services.forEach((one) => void show(one)), SHOW_EVERY_MS)
  return recovery.finally(() => {
    isDone = true
    clearInterval(timer)
  })
}

function lostKeysHint({ unrecoverable }: RecoveryReport): string {
  const services = new Set(unrecoverable.map((span) => span.slice(0, span.indexOf(':'))))
  return `start a node that holds those keys, restore a backup, or add --recreate ${[...services].join()} to continue without them (--retire for a service that you no longer run); \`base-kv node salvage DIRECTORY\` extracts keys from a corrupt replica`
}

function showReport(report: RecoveryReport, format: Format): string {
  const { dryRun, ranges, unrecoverable, recreated = [], retired = [] } = report
  const rows = ranges.map((one) => [
    one.service,
    format === 'wide' ? one.range : shortRangeId(one.range),
    one.keys,
    one.survivor,
    one.lastIndex,
    one.error || one.outcome,
  ])
  const emptied = recreated.map(({ service, keys, node, error, outcome }) => [service, keys, node, error || outcome])
  const withLostStores = report.lost.filter(({ stores }) => stores.length > 0)
  const gone = withLostStores.flatMap(({ node, isRunning }) => (isRunning ? [] : node))
  const running = withLostStores.flatMap(({ node, isRunning }) => (isRunning ? node : []))
  const lines = [
    rows.length > 0
      ? table(['SERVICE', 'RANGE', 'KEYS', 'SURVIVOR', 'LAST INDEX', 'RESULT'], rows)
      : 'No reachable range has lost its quorum.',
    ...(emptied.length > 0 ? [table(['SERVICE', 'KEYS RE-CREATED AS EMPTY', 'ON', 'RESULT'], emptied)] : []),
    ...retired.map((service) => `${service} ${dryRun ? 'would be' : 'is'} retired.`),
    ...unrecoverable.map((span) => `No surviving replica: ${span}`),
  ]
  if (dryRun && unrecoverable.length > 0) lines.push(`To serve them again, ${lostKeysHint(report)}.`)
  if (dryRun) lines.push('Dry run: nothing was changed.')
  else if (gone.length > 0 && unrecoverable.length > 0)
    lines.push(
      `Keep the data of ${gone.join(', ')} until those keys are back or given up. Start such a node only while the survivors are running.`,
    )
  else if (gone.length > 0)
    lines.push(`Never start ${gone.join(', ')} on the old data again; use empty data directories.`)
  if (!dryRun && running.length > 0)
    lines.push(`Keep ${running.join(', ')} running as they are, and never put their lost stores back.`)
  return `${lines.join('\n')}\n`
}
