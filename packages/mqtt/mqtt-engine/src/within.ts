import { withTimeout } from '@base-kv/base'
import { realDeps } from '@base-kv/client/internal'

/** Waits for `work`, but no longer than `ms`. A rejection after that is ignored. */
export async function within(ms: number, work: Promise<unknown>): Promise<void> {
  await withTimeout(realDeps.timers, ms, work)
}
