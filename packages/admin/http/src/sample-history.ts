import type { Clock, Log } from '@base-kv/base'
import { SAMPLE_INTERVAL_MS } from '@base-kv/history'
import { throttledWarn } from '@base-kv/rpc'
import type { AdminNode } from './admin-node.ts'

/** Timers can fire slightly early by the wall clock. */
const MARGIN_MS = 5

/**
 * Samples on whole seconds, so that the intervals of all nodes line up.
 * @returns a function that stops it
 */
export function sampleHistory({ node, clock, log }: { node: AdminNode; clock: Clock; log: Log }): () => void {
  const warn = throttledWarn(log)
  const schedule = (): NodeJS.Timeout =>
    setTimeout(sample, SAMPLE_INTERVAL_MS - (clock.wallMs() % SAMPLE_INTERVAL_MS) + MARGIN_MS).unref()
  let timer = schedule()
  function sample(): void {
    try {
      node.history()?.sample()
    } catch (error) {
      warn('cannot sample the history', { error: String(error) })
    }
    timer = schedule()
  }
  return () => clearTimeout(timer)
}
