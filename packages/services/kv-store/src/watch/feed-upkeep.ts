/** What the janitor does for the feeds of a range that this node leads. */
import { v1 } from '@base-kv/protocol'
import type { Caller } from '../caller.ts'
import { KvCommand } from '../kv-commands.ts'
import { spanId, toBoundary } from '../spans.ts'
import type { Feed } from './feeds.ts'
import type { PolledRange } from './poll.ts'
import type { ReplicaPolls } from './replica-polls.ts'

/** A watcher may disconnect up to a third of its keep time after its last refresh. */
const KEEP_FACTOR = 1.5

/** Runs `task` once `name` has been reported in every sweep for `ageMs`. */
export type WhenOlder = (name: string, ageMs: number, task: () => Promise<unknown>) => void

export function dropLapsedFeeds(
  { state, span, polls }: PolledRange & { readonly polls: ReplicaPolls },
  caller: Caller,
  whenOlder: WhenOlder,
): void {
  const drop = ({ watched, refreshedAt }: Feed): Promise<unknown> =>
    caller.write(
      span.start,
      KvCommand.dropFeed,
      v1.WatchFeed.encode({ watched: toBoundary(watched), refreshedAt }).finish(),
    )
  for (const feed of state.feeds.all) {
    const { watched, refreshedAt, keepMs } = feed
    whenOlder(`feed ${refreshedAt} ${span.start} ${spanId(watched)}`, KEEP_FACTOR * keepMs, () => drop(feed))
  }
  polls.sweep(drop)
}
