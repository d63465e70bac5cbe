/**
 * Snapshots are pulled: the leader offers an index, the follower requests it or a later one, and the leader or another
 * replica streams a read view of its applied state. The transport verifies the chunks, and snapshot-in.ts installs them.
 */
import { keyAfter, limits, type LogIndex } from '@base-kv/base'
import type { SnapshotMeta } from '@base-kv/raft'
import {
  type KeySpace,
  keySpaces,
  type LoadPosition,
  type Pair,
  type Provenance,
  type RangeView,
} from '@base-kv/storage'
import { encodeState, type ReplicatedState } from '../range-state.ts'

export interface SnapshotRequest {
  /** The snapshot must be at this index or newer. */
  readonly indexMin: LogIndex
  /** Where an interrupted pull stopped. The sender resumes after it if it still has that view. */
  readonly resume: SnapshotResume | null
}

export interface SnapshotResume {
  /** `SnapshotHead.view` of the interrupted pull. */
  readonly view: string
  /** The last pair that is durable at the receiver. */
  readonly position: LoadPosition
}

export interface SnapshotHead {
  readonly snapshot: SnapshotMeta
  /** Encoded ReplicatedState as of the snapshot's index. */
  readonly state: Uint8Array
  /** Names the sender's process and its read view. */
  readonly view: string
  /** Whether the pairs start after the requested resume position. */
  readonly resumed: boolean
  /** The provenance of the sender's replica. Absent means unknown. */
  readonly provenance?: Provenance | undefined
}

export interface SnapshotPairs {
  readonly space: KeySpace
  readonly pairs: readonly Pair[]
}

export type SnapshotPart = SnapshotHead | SnapshotPairs

/** The head, then pairs. An interrupted stream throws. */
export type SnapshotStream = AsyncIterable<SnapshotPart>

/** Sends what `view` shows, with the replicated state of the same moment. The view stays open. */
export async function* sendSnapshot(
  of: { readonly id: string; readonly view: RangeView; readonly state: ReplicatedState } & Pick<
    SnapshotHead,
    'provenance'
  >,
  after: LoadPosition | null,
  spaces: readonly KeySpace[] = keySpaces,
): AsyncGenerator<SnapshotPart> {
  const { id, view, state, provenance } = of
  const { applied } = view.record
  yield {
    snapshot: { index: applied.index, term: applied.term, config: state.config },
    state: encodeState(state),
    view: id,
    resumed: after !== null,
    provenance,
  }
  for (const space of spaces.slice(after ? spaces.indexOf(after.space) : 0)) {
    const start = after?.space === space ? keyAfter(after.key) : null
    await using iterator = view.scan(space, { start, end: null, pageBytes: limits.snapshotChunkBytes })
    for (let pairs = await iterator.next(); pairs.length > 0;) {
      // Read ahead by one page. Its failure is ignored if the consumer stops early.
      const next = iterator.next()
      next.catch(() => {})
      yield { space, pairs }
      pairs = await next
    }
  }
}

export interface LoadedSnapshot {
  readonly snapshot: SnapshotMeta
  readonly state: ReplicatedState
}
