/** cluster recover: restores a quorum for every range that lost it with the named nodes. */
import { KvError } from '@base-kv/base'
import type { RecoveryReport } from '@base-kv/client'
import { callAdmin } from '../call-admin.ts'
import { chooseCoordinator } from '../choose-coordinator.ts'
import type { ClientFlags } from '../client-options.ts'
import { parseFormat, print } from '../output/print.ts'
import { table } from '../output/table.ts'
import { names } from './manage.ts'

interface RecoverFlags extends ClientFlags {
  readonly lost: string
  readonly dryRun?: boolean
  readonly acceptDataLoss?: boolean
}

export async function recoverCluster(flags: RecoverFlags): Promise<void> {
  const format = parseFormat(flags.output)
  if (!flags.dryRun && !flags.acceptDataLoss) {
    throw new KvError('BadRequest', 'recovery may lose writes that only the lost nodes had', {
      hint: 'add --dry-run to see the plan, or --accept-data-loss if those nodes will never return',
    })
  }
  const coordinator = await chooseCoordinator(flags)
  const call = (mode: object) =>
    callAdmin<RecoveryReport>(coordinator, {
      method: 'PUT',
      path: '/cluster/recover',
      body: { lost: names(flags.lost), ...mode },
    })
  let report = await call({ dryRun: true })
  if (!flags.dryRun) {
    process.stderr.write(`recovering ${report.ranges.length} ranges\n`)
    report = await call({ acceptDataLoss: true })
  }
  await print(format, { json: report, table: () => showReport(report), raw: () => `${report.ranges.length}\n` })
  const failed = report.ranges.filter(({ outcome }) => outcome === 'failed').length
  if (failed > 0) throw new KvError('TryLater', `${failed} ranges were not recovered`, { hint: 'repeat the command' })
  if (!report.dryRun && report.unrecoverable.length > 0) {
    throw new KvError('Unreachable', `no replica survives of ${report.unrecoverable.join('; ')}`, {
      hint: 'start a node that holds those keys, or restore a backup',
    })
  }
}

function showReport({ dryRun, lost, ranges, unrecoverable }: RecoveryReport): string {
  const rows = ranges.map((one) => [
    one.service,
    one.range,
    one.keys,
    one.survivor,
    one.lastIndex,
    one.error || one.outcome,
  ])
  const lines = [
    rows.length > 0
      ? table(['SERVICE', 'RANGE', 'KEYS', 'SURVIVOR', 'LAST INDEX', 'RESULT'], rows)
      : 'No reachable range has lost its quorum.',
    ...unrecoverable.map((span) => `No surviving replica: ${span}`),
    dryRun
      ? 'Dry run: nothing was changed.'
      : `Never start ${lost.map(({ node }) => node).join(', ')} on the old data again; use empty data directories.`,
  ]
  return `${lines.join('\n')}\n`
}
