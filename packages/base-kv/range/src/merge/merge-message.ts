/**
 * Messages between merging ranges. Each goes to all stores of the other range, and only its leader acts on it. They may
 * be lost, duplicated or delayed, so the waiting side repeats its request. Little-endian layout:
 *
 * version u8 = 1, kind u8, durable u8, sender's range ID (16), task u64, ver.high u32, ver.low u32, index u64, term u64
 */
import { logIndex, type RangeId, rangeIdFromBytes, rangeIdToBytes, type LogIndex, type Term } from '@base-kv/base'
import type { RangeVersion } from '@base-kv/landscape'
import type { Place } from './merge-task.ts'
import { readWide, writeWide } from '../format/uint53.ts'

export const MergeMessageKind = {
  /** Merger: freeze at exactly this version, or report the result. */
  freeze: 1,
  /** Mergee: frozen by entry `at`; with `durable`, every replica has logged it. */
  frozen: 2,
  /** Mergee: the freeze is stale or not allowed now. */
  refused: 3,
  /** Merger: that merge was cancelled. */
  thaw: 4,
  /** Mergee: not frozen for it, and never will be. */
  thawed: 5,
  /** Mergee: asks for the outcome after being frozen for long. */
  ask: 6,
} as const
export type MergeMessageKind = (typeof MergeMessageKind)[keyof typeof MergeMessageKind]

/** One flat shape; `ver` is of freeze and thaw, `at` and `durable` of frozen, `durable` also of thawed. */
export interface MergeMessage {
  readonly kind: MergeMessageKind
  readonly from: RangeId
  readonly task: LogIndex
  readonly ver: RangeVersion
  readonly at: Place
  readonly durable: boolean
}

const BYTES = 3 + 16 + 8 + 8 + 16

export function encodeMergeMessage({ kind, from, task, ver, at, durable }: MergeMessage): Uint8Array {
  const out = new Uint8Array(BYTES)
  const view = new DataView(out.buffer)
  out[0] = 1
  out[1] = kind
  out[2] = durable ? 1 : 0
  out.set(rangeIdToBytes(from), 3)
  writeWide(view, 19, task)
  view.setUint32(27, ver.high, true)
  view.setUint32(31, ver.low, true)
  writeWide(view, 35, at.index)
  writeWide(view, 43, at.term)
  return out
}

/** undefined: not a message that this version understands. */
export function decodeMergeMessage(bytes: Uint8Array): MergeMessage | undefined {
  if (bytes.length < BYTES || bytes[0] !== 1) return undefined
  const kind = KINDS.find((one) => one === bytes[1])
  if (kind === undefined) return undefined
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  try {
    return {
      kind,
      from: rangeIdFromBytes(bytes.subarray(3, 19)),
      task: logIndex(readWide(view, 19)),
      ver: { high: view.getUint32(27, true), low: view.getUint32(31, true) },
      at: { index: logIndex(readWide(view, 35)), term: readWide(view, 43) as Term },
      durable: bytes[2] === 1,
    }
  } catch {
    // An index or term is out of range.
    return undefined
  }
}

const KINDS: readonly MergeMessageKind[] = Object.values(MergeMessageKind)
