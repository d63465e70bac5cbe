/** `base-kv cluster upgrade`: starts the upgrade and reports its progress. The nodes do the work. */
import { KvError, toKvError } from '@base-kv/base'
import type { UpgradeStatus } from '@base-kv/landscape'
import { callAdmin } from '../call-admin.ts'
import { type ClientFlags, clientOptions, parseDuration } from '../client-options.ts'
import { escapeControls } from '../output/escape.ts'
import { parseFormat, print } from '../output/print.ts'
import { printWarning } from '../output/print-warning.ts'
import { table } from '../output/table.ts'
import { asTyped } from '../program-name.ts'

const POLL_MS = 200
/** After a restart, gossip and elections need a moment, during which the upgrade appears to be blocked. */
const SETTLE_MS = 5_000
const CALL_TIMEOUT_MS = 10_000
/** How long a stalled endpoint may delay the choice among the others. */
const SURVEY_TIMEOUT_MS = 2_000
const PATH = '/cluster/upgrade'
const CONTINUES = 'the upgrade continues; run this command again to follow it'

interface UpgradeFlags extends ClientFlags {
  readonly dryRun?: boolean
  readonly level?: string
}

/** @returns the exit code: 1 if a dry run finds the upgrade blocked, or if it leaves out an unavailable service */
export async function upgradeCluster(flags: UpgradeFlags): Promise<number> {
  const format = parseFormat(flags.output)
  const timeoutMs = parseDuration(flags.timeout)
  const startedMs = performance.now()
  const api = new UpgradeApi(flags, timeoutMs)
  let status = await api.read()
  while (!isSettled(status) && performance.now() - startedMs < Math.min(SETTLE_MS, timeoutMs)) {
    await pause()
    status = await api.read()
  }
  if (!flags.dryRun && !status.done) status = await follow(api, await api.start(status), startedMs + timeoutMs)
  const rows = status.services.map(({ name, ranges, upgradedRanges }) => [name, ranges, upgradedRanges])
  const lines = [summary(status), ...status.nextSteps.map((step) => asTyped(`next step: ${step}`))]
  const text = lines.map((line) => `${escapeControls(line)}\n`).join('')
  await print(format, {
    json: status,
    table: () => table(['SERVICE', 'RANGES', 'UPGRADED'], rows) + text,
    raw: () => text,
  })
  for (const warning of status.warnings) printWarning(warning)
  if (Number(flags.level) < status.currentLevel)
    printWarning(`the cluster is already past feature level ${flags.level}, and an upgrade cannot be undone`)
  return status.blockers.length > 0 ? 1 : 0
}

/**
 * Waits for all services but those that were unavailable at the start.
 * @throws KvError DeadlineExceeded
 */
async function follow(api: UpgradeApi, first: UpgradeStatus, deadlineMs: number): Promise<UpgradeStatus> {
  const skipped = first.services.flatMap(({ name, unavailable }) => (unavailable ? name : []))
  const isFinished = ({ done, services }: UpgradeStatus): boolean =>
    done ||
    (services.some(({ unavailable }) => unavailable) &&
      services.every(({ name, unavailable, ranges, upgradedRanges }) =>
        unavailable ? skipped.includes(name) : upgradedRanges === ranges,
      ))
  let status = first
  let shown = ''
  while (!isFinished(status)) {
    const progress = summary(status)
    if (performance.now() >= deadlineMs) {
      const steps = [...status.nextSteps, CONTINUES]
      throw new KvError('DeadlineExceeded', progress, { hint: steps.join('; ') })
    }
    if (progress !== shown) process.stderr.write(`${escapeControls(progress)}\n`)
    shown = progress
    await pause()
    status = await api.read().catch((thrown: unknown) => {
      throw withHint(toKvError(thrown), CONTINUES)
    })
  }
  return status
}

/** Talks to the endpoint with the best view, so that a partitioned, stalled or outdated one does not decide the outcome. */
class UpgradeApi {
  readonly #flags: ClientFlags
  readonly #timeoutMs: number
  /** Fixed once the upgrade starts, so that a node that is replaced meanwhile cannot change the target. */
  #level: string | undefined
  #endpoint: string | undefined

  constructor(flags: UpgradeFlags, timeoutMs: number) {
    this.#flags = flags
    this.#timeoutMs = timeoutMs
    this.#level = flags.level
  }

  /** @throws KvError */
  async read(): Promise<UpgradeStatus> {
    const survey = (endpoint: string): Promise<{ endpoint: string; status: UpgradeStatus }[]> =>
      this.#call('GET', endpoint, SURVEY_TIMEOUT_MS).then(
        (status) => [{ endpoint, status }],
        () => [],
      )
    const [kept] = this.#endpoint === undefined ? [] : await survey(this.#endpoint)
    if (kept && isSettled(kept.status)) return kept.status
    const { endpoints } = await clientOptions(this.#flags)
    const [best] = (await Promise.all(endpoints.map(survey))).flat().sort((a, b) => compareViews(a.status, b.status))
    this.#endpoint = best?.endpoint
    // If no endpoint has answered in time, an ordinary call waits longer and explains the failure.
    return best?.status ?? this.#call('GET', undefined, CALL_TIMEOUT_MS)
  }

  /**
   * Starts the upgrade that `status` describes.
   * @throws KvError
   */
  start(status: UpgradeStatus): Promise<UpgradeStatus> {
    this.#level = String(status.targetLevel)
    return this.#call('PUT', this.#endpoint, CALL_TIMEOUT_MS).catch((thrown: unknown) => {
      const error = toKvError(thrown)
      throw error.applied === 'unknown'
        ? withHint(error, 'the upgrade may have started; run this command again')
        : error
    })
  }

  /** @param endpoint by default, the first that answers */
  #call(method: 'GET' | 'PUT', endpoint: string | undefined, timeoutMs: number): Promise<UpgradeStatus> {
    const level = this.#level
    const flags = {
      ...this.#flags,
      ...(endpoint && { endpoints: endpoint }),
      timeout: `${Math.min(this.#timeoutMs, timeoutMs)}ms`,
    }
    return callAdmin<UpgradeStatus>(flags, { method, path: PATH, query: level === undefined ? {} : { level } })
  }
}

const withHint = (cause: KvError, hint: string): KvError => new KvError(cause.code, cause.message, { hint, cause })

const pause = (): Promise<void> => new Promise((resolve) => setTimeout(resolve, POLL_MS))

/** A target below the latest level may be due to stale gossip about a node that has just been upgraded. */
const isSettled = ({ blockers, warnings, targetLevel, latestLevel }: UpgradeStatus): boolean =>
  blockers.length === 0 && (targetLevel === latestLevel || warnings.length === 0)

const rangesSeen = ({ services }: UpgradeStatus): number => services.reduce((sum, { ranges }) => sum + ranges, 0)

/** Negative if `a` comes from the better informed node. */
const compareViews = (a: UpgradeStatus, b: UpgradeStatus): number =>
  rangesSeen(b) - rangesSeen(a) || b.latestLevel - a.latestLevel || a.blockers.length - b.blockers.length

function summary(status: UpgradeStatus): string {
  const { targetLevel, currentLevel, started, done, canStart, blockers, services } = status
  if (done) return `the cluster is at feature level ${currentLevel}`
  const available = services.filter(({ unavailable }) => !unavailable)
  const left = available.reduce((sum, { ranges, upgradedRanges }) => sum + ranges - upgradedRanges, 0)
  if (blockers.length > 0) {
    if (!canStart) return `the upgrade is blocked: ${blockers.join('; ')}`
    const verb = left === 0 ? 'upgraded' : started ? 'upgrading' : 'ready to upgrade'
    const names = available.map(({ name }) => name).join(', ')
    return `${verb} ${names} to feature level ${targetLevel}; the rest is blocked: ${blockers.join('; ')}`
  }
  if (!started) return `ready to upgrade to feature level ${targetLevel}; a rollback is still possible`
  return `upgrading to feature level ${targetLevel}; ranges left: ${left}`
}
