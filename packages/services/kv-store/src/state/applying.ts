import type { RangeWriter } from '@base-kv/range/internal'
import type { Span } from '../spans.ts'
import type { KvState } from './kv-state.ts'

/** A level 2 range while it applies one command. */
export interface Applying {
  readonly state: KvState
  readonly pairs: RangeWriter
  /** The range's boundary. */
  readonly span: Span
}
