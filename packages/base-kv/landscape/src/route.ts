/** What a client knows about where a range is. */
import type { Boundary } from '@base-kv/base'

/** One store's view of one range. */
export interface RangeReport {
  readonly rangeId: string
  readonly boundary: Boundary
  readonly epochConfirmed: boolean
  readonly verHigh: number
  readonly verLow: number
  readonly term: number
  /** Store id; empty while no leader is known. */
  readonly leader: string
  /** The range's deduplication position, sent with writes as `PipelineOp.seen`. */
  readonly position: number
}

export interface Route extends RangeReport {
  /** Latest known deduplication position. Decreases only to correct a value that came from another range. */
  position: number
  /** Leader hint (host:port) from a reply. Valid for this version and term only. */
  movedTo: string | undefined
}
