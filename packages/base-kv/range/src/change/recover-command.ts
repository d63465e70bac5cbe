/** The command that ends an unsafe recovery (recovery-plan.ts): its body, and its effect on the replicated state. */
import { replayLevels } from '@base-kv/landscape'
import type { ReplicatedState } from '../range-state.ts'

/** Added to `ver.high`: more than the lost replicas could add by themselves. */
export const HIGH_STEP = 2 ** 16

/** The body of the recover command: the new revision floor as u64, or nothing. A range at level 1 ignores it. */
export function encodeFloor(floor: number): Uint8Array {
  const out = Buffer.alloc(floor > 0 ? 8 : 0)
  if (floor > 0) out.writeBigUInt64LE(BigInt(floor))
  return out
}

const decodeFloor = (body: Uint8Array): number => (body.length < 8 ? 0 : Number(Buffer.from(body).readBigUInt64LE()))

/**
 * Applies the recover command, which abandons a pending repair and thaws a frozen mergee. Only the lost replicas may
 * have known that the merge was cancelled, and nothing else would thaw it. The preceding configuration entry has
 * already cancelled a merge in which this range is the merger.
 */
export const recovered = (state: ReplicatedState, body: Uint8Array): ReplicatedState => ({
  ...state,
  // The lost replicas may have issued revisions that the survivor never saw.
  floor: state.level >= replayLevels.revisions ? Math.max(state.floor + 1, decodeFloor(body)) : state.floor,
  ver: { high: state.ver.high + HIGH_STEP, low: 0 },
  repair: null,
  ...(state.merge?.role === 'mergee' ? { state: 'Normal' as const, merge: null } : {}),
})
