/**
 * The `owner` of an `absorbedNotice`, which describes the range that owns the queried key. It is empty if the query
 * named no key.
 *
 *   range ID (16 bytes), flags u8 (1: the receiver's store is a voter), end key (what is left; empty if unbounded)
 */
import { type RangeId, rangeIdFromBytes, rangeIdToBytes } from '@base-kv/base'

export interface KeyOwner {
  readonly id: RangeId
  /** Whether the store that asked is one of its voters. */
  readonly isVoter: boolean
  readonly end: Uint8Array | null
}

const ID_BYTES = 16
const END_AT = ID_BYTES + 1

export const encodeOwner = ({ id, isVoter, end }: KeyOwner): Uint8Array =>
  Buffer.concat([rangeIdToBytes(id), Uint8Array.of(isVoter ? 1 : 0), end ?? new Uint8Array(0)])

/** Null if the notice has no body. */
export function decodeOwner(body: Uint8Array): KeyOwner | null {
  if (body.length < END_AT) return null
  return {
    id: rangeIdFromBytes(body.subarray(0, ID_BYTES)),
    isVoter: ((body[ID_BYTES] ?? 0) & 1) !== 0,
    end: body.length > END_AT ? Uint8Array.from(body.subarray(END_AT)) : null,
  }
}
