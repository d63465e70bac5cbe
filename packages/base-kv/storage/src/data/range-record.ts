/** The range record: applied position, state, boundary and segments. It is written in the same batch as the data. */
import { logIndex, replicaId, term, type Boundary, type RangeId, type ReplicaId } from '@base-kv/base'
import { ByteWriter, decodeRecord, encodeRecord, type ByteReader } from '../byte-codec.ts'
import { dataKeys } from './data-keys.ts'
import type { KeySpace, RangeRecord } from './data-port.ts'
import { decodeProvenance, encodeProvenance, type Provenance, unknownProvenance } from './provenance.ts'
import { idempotencySpan } from './idempotency-keys.ts'
import { checkSegments, type Segment, type Segments } from './segments.ts'

const VERSION = 1

/** Slots, segments and the provenance are local to this store and are never replicated. */
export interface StoredRange {
  readonly replica: ReplicaId
  readonly record: RangeRecord
  readonly segments: Segments
  readonly localSlot: number
  /** Empty until the range has its first idempotency record. They then fill the `idempotencySpan` of its boundary. */
  readonly idempotencySegments: Segments
  readonly provenance: Provenance
}

/** The key spaces that splits divide and merges join. */
export type SegmentedSpace = Exclude<KeySpace, 'local'>

export const segmentsOf = (stored: StoredRange, space: SegmentedSpace): Segments =>
  space === 'user' ? stored.segments : stored.idempotencySegments

export const spanOf = ({ record }: StoredRange, space: SegmentedSpace): Boundary =>
  space === 'user' ? record.boundary : idempotencySpan(record.boundary)

export const allSegments = ({ segments, idempotencySegments }: StoredRange): Segments => [
  ...segments,
  ...idempotencySegments,
]

export const allSlots = (stored: StoredRange): number[] => [
  stored.localSlot,
  ...allSegments(stored).map(({ slot }) => slot),
]

export function encodeRange(key: Uint8Array, stored: StoredRange): Uint8Array {
  const { replica, record, segments, localSlot, idempotencySegments, provenance } = stored
  const writer = new ByteWriter().u64(replica).u64(record.applied.index).u64(record.applied.term)
  writeBoundary(writer, record.boundary)
  writeSegments(writer.u64(localSlot), segments)
  // A record that a release up to 0.4.0 wrote ends with the state.
  writer.bytes(record.state).bytes(encodeProvenance(provenance))
  if (idempotencySegments.length > 0) writeSegments(writer, idempotencySegments)
  return encodeRecord(VERSION, key, writer.take())
}

/** @throws KvError Corrupt */
export function decodeRange(range: RangeId, bytes: Uint8Array): StoredRange {
  const reader = decodeRecord(`the record of range ${range}`, VERSION, dataKeys.range(range), bytes)
  const replica = replicaId(reader.u64())
  const applied = { index: logIndex(reader.u64()), term: term(reader.u64()) }
  const boundary = readBoundary(reader)
  const localSlot = reader.u64()
  const segments = readSegments(reader, boundary)
  const record = { boundary, applied, state: reader.bytes() }
  const provenance = reader.isAtEnd ? unknownProvenance : decodeProvenance(reader.bytes())
  const idempotencySegments = reader.isAtEnd ? [] : readSegments(reader, idempotencySpan(boundary))
  return { replica, record, segments, localSlot, idempotencySegments, provenance }
}

/** Marks an absorbed replica. Once this is durable its log is deleted, and then this record. */
export function encodeAbsorbed(range: RangeId, replica: ReplicaId): Uint8Array {
  return encodeRecord(VERSION, dataKeys.absorbed(range), new ByteWriter().u64(replica).take())
}

/** @throws KvError Corrupt */
export function decodeAbsorbed(range: RangeId, bytes: Uint8Array): ReplicaId {
  return replicaId(decodeRecord(`the end of range ${range}`, VERSION, dataKeys.absorbed(range), bytes).u64())
}

function writeSegments(writer: ByteWriter, segments: Segments): void {
  writer.u32(segments.length)
  for (const { boundary, slot } of segments) writeBoundary(writer.u64(slot), boundary)
}

function readSegments(reader: ByteReader, span: Boundary): Segments {
  const segments: Segment[] = []
  for (let left = reader.u32(); left > 0; left--) {
    const slot = reader.u64()
    segments.push({ slot, boundary: readBoundary(reader) })
  }
  checkSegments(segments, span)
  return segments
}

function writeBoundary(writer: ByteWriter, { start, end }: Boundary): void {
  writer.bytesOrNull(start).bytesOrNull(end)
}

function readBoundary(reader: ByteReader): Boundary {
  return { start: reader.bytesOrNull(), end: reader.bytesOrNull() }
}
