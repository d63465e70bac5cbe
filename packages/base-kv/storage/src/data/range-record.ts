/** The range record: applied position, state, boundary and segments. It is written in the same batch as the data. */
import { logIndex, replicaId, term, type Boundary, type RangeId, type ReplicaId } from '@base-kv/base'
import { ByteWriter, decodeRecord, encodeRecord, type ByteReader } from '../byte-codec.ts'
import { dataKeys } from './data-keys.ts'
import type { RangeRecord } from './data-port.ts'
import { decodeProvenance, encodeProvenance, type Provenance, unknownProvenance } from './provenance.ts'
import { checkSegments, type Segment, type Segments } from './segments.ts'

const VERSION = 1

/** Slots, segments and the provenance are local to this store and are never replicated. */
export interface StoredRange {
  readonly replica: ReplicaId
  readonly record: RangeRecord
  readonly segments: Segments
  readonly localSlot: number
  readonly provenance: Provenance
}

export function encodeRange(key: Uint8Array, stored: StoredRange): Uint8Array {
  const { replica, record, segments, localSlot, provenance } = stored
  const writer = new ByteWriter().u64(replica).u64(record.applied.index).u64(record.applied.term)
  writeBoundary(writer, record.boundary)
  writer.u64(localSlot).u32(segments.length)
  for (const { boundary, slot } of segments) {
    writer.u64(slot)
    writeBoundary(writer, boundary)
  }
  // A record that a release up to 0.4.0 wrote ends with the state.
  return encodeRecord(VERSION, key, writer.bytes(record.state).bytes(encodeProvenance(provenance)).take())
}

/** @throws KvError Corrupt */
export function decodeRange(range: RangeId, bytes: Uint8Array): StoredRange {
  const reader = decodeRecord(`the record of range ${range}`, VERSION, dataKeys.range(range), bytes)
  const replica = replicaId(reader.u64())
  const applied = { index: logIndex(reader.u64()), term: term(reader.u64()) }
  const boundary = readBoundary(reader)
  const localSlot = reader.u64()
  const segments: Segment[] = []
  for (let left = reader.u32(); left > 0; left--) {
    const slot = reader.u64()
    segments.push({ slot, boundary: readBoundary(reader) })
  }
  checkSegments(segments, boundary)
  const record = { boundary, applied, state: reader.bytes() }
  const provenance = reader.isAtEnd ? unknownProvenance : decodeProvenance(reader.bytes())
  return { replica, record, segments, localSlot, provenance }
}

/** Marks an absorbed replica. Once this is durable its log is deleted, and then this record. */
export function encodeAbsorbed(range: RangeId, replica: ReplicaId): Uint8Array {
  return encodeRecord(VERSION, dataKeys.absorbed(range), new ByteWriter().u64(replica).take())
}

/** @throws KvError Corrupt */
export function decodeAbsorbed(range: RangeId, bytes: Uint8Array): ReplicaId {
  return replicaId(decodeRecord(`the end of range ${range}`, VERSION, dataKeys.absorbed(range), bytes).u64())
}

function writeBoundary(writer: ByteWriter, { start, end }: Boundary): void {
  writer.bytesOrNull(start).bytesOrNull(end)
}

function readBoundary(reader: ByteReader): Boundary {
  return { start: reader.bytesOrNull(), end: reader.bytesOrNull() }
}
