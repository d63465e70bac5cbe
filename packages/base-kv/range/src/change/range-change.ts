/** Applies range commands and configuration entries to the replicated state. Deterministic. */
import { assert, KvError, logIndex, type RangeId, rangeIdToBytes } from '@base-kv/base'
import type { RangeVersion } from '@base-kv/landscape'
import { decodeConfig } from '@base-kv/raft'
import { RangeCommand } from '../log/command-batch.ts'
import {
  cancelled,
  cancelledNow,
  decodeCancel,
  decodeFreeze,
  decodeCommitMerge,
  decodePrepare,
  frozen,
  type MergePlan,
  planMerge,
  prepared,
  thawed,
} from '../merge/merge-apply.ts'
import type { Place } from '../merge/merge-task.ts'
import { unknownCommand } from '../format/unsupported-format.ts'
import type { ReplicatedState } from '../range-state.ts'
import { recovered } from './recover-command.ts'
import { decodeRepair } from '../membership/repair.ts'
import { decodeVerdict } from '../check/replica-verdict.ts'
import { decodeSplit, planSplit, type SplitPlan } from './split.ts'
import { decodeUpgrade, upgraded } from './upgrade.ts'
import { readWide, writeWide } from '../format/uint53.ts'

export interface RangeChange {
  readonly state: ReplicatedState
  /** The result for the command's proposer. */
  readonly reply: Uint8Array
  readonly split: SplitPlan | null
  readonly merge: MergePlan | null
}

const NOTHING = new Uint8Array(0)

/**
 * @returns the change, or the error that rejects the command
 * @throws KvError Corrupt, or BadConfig for an unknown kind
 */
export function changeRange(
  id: RangeId,
  state: ReplicatedState,
  kind: number,
  body: Uint8Array,
  at: Place,
): RangeChange | KvError {
  switch (kind) {
    case RangeCommand.confirmEpoch:
      return changed({ ...state, confirmed: true })
    case RangeCommand.repair:
      return changed({ ...state, repair: decodeRepair(body) })
    case RangeCommand.recover:
      return changed(recovered(state, body))
    case RangeCommand.upgrade:
      return changed(upgraded(id, state, decodeUpgrade(body)))
    case RangeCommand.split: {
      const split = planSplit(id, state, decodeSplit(body), at)
      if (split instanceof KvError) return split
      return { state: split.left, reply: rangeIdToBytes(split.rightId), split, merge: null }
    }
    case RangeCommand.prepareMerge:
      return changed(prepared(id, state, decodePrepare(body), at), placeToBytes(at.index))
    case RangeCommand.freeze:
      return changed(frozen(id, state, decodeFreeze(body), at))
    case RangeCommand.merge: {
      const merge = planMerge(id, state, decodeCommitMerge(body))
      return merge instanceof KvError ? merge : { state: merge.state, reply: NOTHING, split: null, merge }
    }
    case RangeCommand.cancelMerge:
      return changed(cancelled(id, state, decodeCancel(body)))
    case RangeCommand.thaw:
      return changed(thawed(id, state, decodeFreeze(body)))
    case RangeCommand.digest:
      return changed(state, placeToBytes(at.index))
    case RangeCommand.verdict:
      return changed({ ...state, replicasDiffer: decodeVerdict(body).differ })
    default:
      throw unknownCommand(kind)
  }
}

function changed(state: ReplicatedState | KvError, reply: Uint8Array = NOTHING): RangeChange | KvError {
  return state instanceof KvError ? state : { state, reply, split: null, merge: null }
}

/** Applies a committed configuration. It cancels a merge that this range prepared; a frozen mergee stays frozen. */
export function changeConfig(before: ReplicatedState, data: Uint8Array): ReplicatedState {
  const config = decodeConfig(data)
  assert(config, 'a committed configuration decodes')
  const state = cancelledNow(before)
  const ver: RangeVersion = { high: state.ver.high, low: state.ver.low + 1 }
  if (state.state === 'WaitingForMerge') return { ...state, config, ver }
  return { ...state, config, state: config.nextVoters.length > 0 ? 'ConfigChanging' : 'Normal', ver }
}

/** Encodes the command's log index, which serves as the ID of a merge or consistency check. */
function placeToBytes(index: number): Uint8Array {
  const out = new Uint8Array(8)
  writeWide(new DataView(out.buffer), 0, index)
  return out
}

export const placeFromBytes = (bytes: Uint8Array) =>
  logIndex(readWide(new DataView(bytes.buffer, bytes.byteOffset, bytes.length), 0))
