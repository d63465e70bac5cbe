/** Commands for a range's leader. Each carries the range version that its author saw, so a stale one is rejected. */
import type { RangeId, StoreId } from '@base-kv/base'
import type { RangeVersion } from './descriptors.ts'

interface RangeCommand {
  /** The range's leader, which executes the command. */
  readonly store: StoreId
  readonly range: RangeId
  readonly ver: RangeVersion
}

export interface ChangeReplicas extends RangeCommand {
  readonly kind: 'changeReplicas'
  readonly voters: readonly StoreId[]
  readonly learners: readonly StoreId[]
}

export interface TransferLeader extends RangeCommand {
  readonly kind: 'transferLeader'
  readonly target: StoreId
}

export interface SplitRange extends RangeCommand {
  readonly kind: 'split'
  readonly key: Uint8Array
}

export interface MergeRanges extends RangeCommand {
  readonly kind: 'merge'
  /** The adjacent range on the right. */
  readonly right: { readonly range: RangeId; readonly ver: RangeVersion }
}

export type Command = ChangeReplicas | TransferLeader | SplitRange | MergeRanges

/** The ranges that a command changes. No other command may run on them meanwhile. */
export const rangesOf = (command: Command): readonly RangeId[] =>
  command.kind === 'merge' ? [command.range, command.right.range] : [command.range]
