/** `base-kv cluster upgrade`: starts the upgrade and reports its progress. The nodes do the work. */
import { setTimeout as sleep } from 'node:timers/promises'
import { KvError } from '@base-kv/base'
import type { UpgradeStatus } from '@base-kv/landscape'
import { callAdmin } from '../call-admin.ts'
import { type ClientFlags, parseDuration } from '../client-options.ts'
import { escapeControls } from '../output/escape.ts'
import { parseFormat, print } from '../output/print.ts'
import { table } from '../output/table.ts'

const POLL_MS = 200
/** After a restart, gossip and elections need a moment, during which the upgrade appears to be blocked. */
const SETTLE_MS = 5_000
const CALL_TIMEOUT_MS = 10_000

/** @returns the exit code: 1 if a dry run finds the upgrade blocked */
export async function upgradeCluster(flags: ClientFlags & { readonly dryRun?: boolean }): Promise<number> {
  const format = parseFormat(flags.output)
  const timeoutMs = parseDuration(flags.timeout)
  const startedMs = performance.now()
  const call = (method: 'GET' | 'PUT') =>
    callUpgrade({ ...flags, timeout: `${Math.min(timeoutMs, CALL_TIMEOUT_MS)}ms` }, method)
  let status = await call('GET')
  while (status.blockers.length > 0 && performance.now() - startedMs < Math.min(SETTLE_MS, timeoutMs)) {
    await sleep(POLL_MS)
    status = await call('GET')
  }
  if (!flags.dryRun && !status.done) status = await call('PUT')
  for (let shown = ''; !flags.dryRun && !status.done; status = await call('GET')) {
    const progress = summary(status)
    if (performance.now() - startedMs >= timeoutMs) {
      throw new KvError('DeadlineExceeded', progress, {
        hint: 'the upgrade continues; run this command again to follow it',
      })
    }
    if (progress !== shown) process.stderr.write(`${escapeControls(progress)}\n`)
    shown = progress
    await sleep(POLL_MS)
  }
  const rows = status.services.map(({ name, ranges, upgradedRanges }) => [name, ranges, upgradedRanges])
  const line = `${summary(status)}\n`
  await print(format, {
    json: status,
    table: () => table(['SERVICE', 'RANGES', 'UPGRADED'], rows) + line,
    raw: () => line,
  })
  return status.blockers.length > 0 ? 1 : 0
}

async function callUpgrade(flags: ClientFlags, method: 'GET' | 'PUT'): Promise<UpgradeStatus> {
  try {
    return await callAdmin<UpgradeStatus>(flags, { method, path: '/cluster/upgrade' })
  } catch (cause) {
    if (!(cause instanceof KvError) || cause.code !== 'NotFound') throw cause
    throw new KvError('TryLater', 'cannot upgrade: the contacted node runs an older release', {
      hint: 'run this release on every node first',
      cause,
    })
  }
}

function summary({ targetLevel, started, done, blockers, services }: UpgradeStatus): string {
  if (done) return `the cluster is at feature level ${targetLevel}`
  if (blockers.length > 0) return `the upgrade is blocked: ${blockers.join('; ')}`
  if (!started) return `ready to upgrade to feature level ${targetLevel}; a rollback is still possible`
  const left = services.reduce((sum, { ranges, upgradedRanges }) => sum + ranges - upgradedRanges, 0)
  return `upgrading to feature level ${targetLevel}; ranges left: ${left}`
}
