/**
 * Encodes a pending merge in the replicated state; empty if there is none. Little-endian: role u8 (0 merger, 1 mergee),
 * task u64, the other range's ID (16). A merger adds cancelled u8, the mergee's ver.high u32 and ver.low u32, has-end
 * u8 and the end key. A mergee adds the freeze's index u64 and term u64.
 */
import {
  KvError,
  type LogIndex,
  logIndex,
  type RangeId,
  rangeIdFromBytes,
  rangeIdToBytes,
  type Term,
} from '@base-kv/base'
import type { RangeVersion } from '@base-kv/landscape'
import { readWide, writeWide } from '../format/uint53.ts'

/** A log position, which identifies one entry. */
export interface Place {
  readonly index: LogIndex
  readonly term: Term
}

/** A pending merge. `task` is the index of its prepareMerge entry in the merger's log. */
export type MergeTask = MergerTask | MergeeTask

export interface MergerTask {
  readonly role: 'merger'
  readonly task: LogIndex
  readonly right: RangeId
  /** The version that the freeze requires. */
  readonly rightVer: RangeVersion
  /** Where the merged range will end. */
  readonly rightEnd: Uint8Array | null
  /** The merge is cancelled, but the mergee may not know yet. */
  readonly cancelled: boolean
}

export interface MergeeTask {
  readonly role: 'mergee'
  readonly task: LogIndex
  readonly left: RangeId
  readonly frozenAt: Place
}

const HEAD = 1 + 8 + 16
const MERGER = HEAD + 1 + 8 + 1
const MERGEE = HEAD + 16

export function encodeMergeTask(task: MergeTask | null): Uint8Array {
  if (!task) return new Uint8Array(0)
  const end = task.role === 'merger' ? task.rightEnd : null
  const out = Buffer.alloc(task.role === 'merger' ? MERGER + (end?.length ?? 0) : MERGEE)
  const view = new DataView(out.buffer, out.byteOffset, out.length)
  out[0] = task.role === 'merger' ? 0 : 1
  writeWide(view, 1, task.task)
  out.set(rangeIdToBytes(task.role === 'merger' ? task.right : task.left), 9)
  if (task.role === 'merger') {
    out[HEAD] = task.cancelled ? 1 : 0
    out.writeUInt32LE(task.rightVer.high, HEAD + 1)
    out.writeUInt32LE(task.rightVer.low, HEAD + 5)
    out[HEAD + 9] = end ? 1 : 0
    if (end) out.set(end, MERGER)
  } else {
    writeWide(view, HEAD, task.frozenAt.index)
    writeWide(view, HEAD + 8, task.frozenAt.term)
  }
  return out
}

/** @throws KvError Corrupt */
export function decodeMergeTask(bytes: Uint8Array): MergeTask | null {
  if (bytes.length === 0) return null
  const [role] = bytes
  if (bytes.length < (role === 0 ? MERGER : MERGEE)) throw new KvError('Corrupt', 'a pending merge record is truncated')
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  const task = logIndex(readWide(view, 1))
  const other = rangeIdFromBytes(bytes.subarray(9, HEAD))
  if (role !== 0) {
    const frozenAt = { index: logIndex(readWide(view, HEAD)), term: readWide(view, HEAD + 8) as Term }
    return { role: 'mergee', task, left: other, frozenAt }
  }
  return {
    role: 'merger',
    task,
    right: other,
    cancelled: bytes[HEAD] === 1,
    rightVer: { high: view.getUint32(HEAD + 1, true), low: view.getUint32(HEAD + 5, true) },
    rightEnd: bytes[HEAD + 9] === 1 ? Uint8Array.from(bytes.subarray(MERGER)) : null,
  }
}
