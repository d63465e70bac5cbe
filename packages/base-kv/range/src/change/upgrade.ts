/**
 * The upgrade command raises the feature level of a range. It also raises `ver.low`, so a split or merge that was
 * planned at the old level is rejected when it is applied.
 *
 * Body: ver.high u32, ver.low u32, level u8, floor u64; little-endian.
 */
import { KvError, type RangeId, shortRangeId } from '@base-kv/base'
import { LATEST_LEVEL, type RangeVersion, sameVersion } from '@base-kv/landscape'
import { otherFormat } from '../format/unsupported-format.ts'
import type { ReplicatedState } from '../range-state.ts'
import * as refuse from '../refusals.ts'

export interface UpgradeTarget {
  readonly level: number
  /** The revision floor; see `revisionFloorAt`. */
  readonly floor: number
}

export interface UpgradeCommand extends UpgradeTarget {
  /** The exact version that the range must have when the command is applied. */
  readonly ver: RangeVersion
}

/** Leaves 2^52 revisions before they stop being safe integers. */
export const REVISION_FLOOR_MAX = 2 ** 52
const BODY_BYTES = 17

/** Wall time in microseconds. A range applies less than one command per microsecond, so it exceeds earlier revisions. */
export const revisionFloorAt = (wallMs: number): number =>
  Math.min(REVISION_FLOOR_MAX, Math.max(1, Math.floor(wallMs) * 1000))

/** @returns the state after the command, or why the command changes nothing */
export function upgraded(id: RangeId, state: ReplicatedState, command: UpgradeCommand): ReplicatedState | KvError {
  const { ver, level, floor } = command
  if (!sameVersion(ver, state.ver)) return refuse.otherVersion(id, state.ver)
  if (state.state !== 'Normal') return refuse.notNormal(id, state.state)
  if (state.merge || state.repair) return refuse.changeInProgress()
  if (!Number.isInteger(level) || level <= state.level || level > LATEST_LEVEL) {
    return new KvError(
      'BadRequest',
      `range ${shortRangeId(id)} cannot go from feature level ${state.level} to ${level}`,
    )
  }
  if (!Number.isInteger(floor) || floor < 0 || floor > REVISION_FLOOR_MAX) {
    return new KvError('BadRequest', `the revision floor must be an integer from 0 to 2^52, not ${floor}`)
  }
  // No split or merge can have been planned before the bootstrap is confirmed.
  const low = state.confirmed ? ver.low + 1 : ver.low
  return { ...state, level, floor: Math.max(state.floor, floor), ver: { high: ver.high, low } }
}

export function encodeUpgrade({ ver, level, floor }: UpgradeCommand): Uint8Array {
  const out = Buffer.alloc(BODY_BYTES)
  out.writeUInt32LE(ver.high, 0)
  out.writeUInt32LE(ver.low, 4)
  out.writeUInt8(level, 8)
  out.writeBigUInt64LE(BigInt(floor), 9)
  return out
}

/** @throws KvError Corrupt, or BadConfig for a level that this release does not support */
export function decodeUpgrade(body: Uint8Array): UpgradeCommand {
  if (body.length < BODY_BYTES) throw new KvError('Corrupt', 'an upgrade command is truncated')
  const data = Buffer.from(body.buffer, body.byteOffset, body.length)
  const level = data.readUInt8(8)
  if (level > LATEST_LEVEL) throw otherFormat('an upgraded range', level, LATEST_LEVEL)
  const ver = { high: data.readUInt32LE(0), low: data.readUInt32LE(4) }
  return { ver, level, floor: Number(data.readBigUInt64LE(9)) }
}
