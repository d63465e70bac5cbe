/**
 * The loop of `cluster recover` and `range recover --all`. A recovered replica applies the rest of its log, which can split
 * off a range that needs recovery too, or absorb one. So recovery proceeds in rounds, and plans again after each.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { inParallel, type KvError, ProgressTimer, toKvError } from '@base-kv/base'
import type { ClusterDescription, RecoverOptions, RecoveryClient } from '../description.ts'

export const RECOVERY_CONCURRENCY = 16
/** How long to keep trying after the last progress. */
const STALL_TIMEOUT_MS = 20_000
/** How long the recovered replicas may apply no entry. */
const APPLY_TIMEOUT_MS = 10_000
const POLL_MS = 200

/** The ranges to recover, with `store` as a full ID, or another step that returns whether it made progress. */
export type RecoveryRound = readonly RecoverOptions[] | (() => Promise<boolean>)

export interface RecoveryPlanner {
  describe(): Promise<ClusterDescription>
  /** An empty round ends the recovery. */
  plan(description: ClusterDescription): RecoveryRound
  /** Reports one attempt. `error` is null if it succeeded. */
  attempted(rangeId: string, error: KvError | null): void
}

export async function runRecovery(
  client: RecoveryClient,
  first: RecoveryRound,
  planner: RecoveryPlanner,
): Promise<void> {
  const timer = new ProgressTimer({ timeoutMs: STALL_TIMEOUT_MS }, () => performance.now())
  for (let round = first; !timer.isOver();) {
    /** The last log index of each replica that this round recovered. */
    const logEnds = new Map<string, number>()
    const recover = async (options: RecoverOptions): Promise<void> => {
      try {
        logEnds.set(`${options.store} ${options.rangeId}`, (await client.recover(options)).lastIndex ?? 0)
        planner.attempted(options.rangeId, null)
      } catch (thrown) {
        planner.attempted(options.rangeId, toKvError(thrown))
      }
    }
    if (typeof round === 'function') {
      if (await round()) timer.advanced()
    } else if (round.length > 0) await inParallel(round, RECOVERY_CONCURRENCY, recover)
    else return

    round = planner.plan(await untilApplied(planner, logEnds))
    if (logEnds.size > 0) timer.advanced()
  }
}

async function untilApplied(
  planner: RecoveryPlanner,
  logEnds: ReadonlyMap<string, number>,
): Promise<ClusterDescription> {
  const timer = new ProgressTimer({ timeoutMs: APPLY_TIMEOUT_MS }, () => performance.now())
  for (;;) {
    await sleep(POLL_MS)
    const description = await planner.describe()
    const left = stepsLeft(description, logEnds).reduce((sum, steps) => sum + steps, 0)
    timer.reached(-left)
    if (left === 0 || timer.isOver()) return description
  }
}

/** For each recovered replica, the entries that it has yet to apply, plus one until it leads. */
const stepsLeft = ({ nodes }: ClusterDescription, logEnds: ReadonlyMap<string, number>): number[] =>
  nodes.flatMap(({ store }) =>
    (store?.ranges ?? []).map(({ id, role, appliedIndex }) => {
      const end = logEnds.get(`${store?.id} ${id}`)
      return end === undefined ? 0 : Number(role !== 'Leader') + Math.max(0, end - (appliedIndex ?? 0))
    }),
  )
