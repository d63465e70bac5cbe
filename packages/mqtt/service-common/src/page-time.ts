import type { Clock } from '@base-kv/base'

/**
 * A seek takes two passes of the event loop, which are long on a busy node. A broker that gets no reply in time asks again, and each
 * query that it has abandoned keeps a read view, with the old values of all later writes, until it ends.
 */
const PAGE_MS = 1_000

/** @returns a function that tells whether the page that starts now has used up its time, and should end with a cursor even if it is empty */
export function startPage(clock: Clock): () => boolean {
  const endMs = clock.monotonicMs() + PAGE_MS
  return () => clock.monotonicMs() >= endMs
}
