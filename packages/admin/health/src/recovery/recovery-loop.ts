/**
 * The loop of `cluster recover` and `range recover --all`. A recovered replica applies the rest of its log, which can split
 * off a range that needs recovery too, or absorb one. So recovery proceeds in rounds, and plans again after each.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { inParallel, type KvError, toKvError } from '@base-kv/base/internal'
import type { ClusterDescription, RecoverOptions, RecoveryClient } from '../description.ts'

export const RECOVERY_CONCURRENCY = 16
/** How long to keep trying after the last progress. */
const STALL_TIMEOUT_MS = 20_000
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
  let progressMs = performance.now()
  for (let round = first; performance.now() - progressMs < STALL_TIMEOUT_MS;) {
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
    if (typeof round === 'function') progressMs = (await round()) ? performance.now() : progressMs
    else if (round.length > 0) await inParallel(round, RECOVERY_CONCURRENCY, recover)
    else return

    const deadlineMs = performance.now() + APPLY_TIMEOUT_MS
    let description: ClusterDescription
    do {
      await sleep(POLL_MS)
      description = await planner.describe()
    } while (!areApplied(description, logEnds) && performance.now() < deadlineMs)
    round = planner.plan(description)
    if (logEnds.size > 0) progressMs = performance.now()
  }
}

const areApplied = ({ nodes }: ClusterDescription, logEnds: ReadonlyMap<string, number>): boolean =>
  nodes.every(({ store }) =>
    (store?.ranges ?? []).every(({ id, role, appliedIndex }) => {
      const end = logEnds.get(`${store?.id} ${id}`)
      return end === undefined || (role === 'Leader' && (appliedIndex ?? 0) >= end)
    }),
  )
