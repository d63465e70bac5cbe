/** The values of the `log` database. */
import { crc32 } from 'node:zlib'
import {
  KvError,
  logIndex,
  replicaId,
  storeIdFromBytes,
  storeIdToBytes,
  term,
  type RangeId,
  type ReplicaId,
} from '@base-kv/base'
import {
  decodeConfig,
  emptyConfig,
  encodeConfig,
  type Entry,
  type EntryType,
  type HardState,
  type Member,
  type SnapshotMeta,
} from '@base-kv/raft'
import {
  asBuffer,
  ByteWriter,
  newerFormat,
  decodeRecord,
  readU64,
  encodeRecord,
  writeU64,
  type ByteReader,
} from '../byte-codec.ts'
import type { LargeRecord } from '../engine.ts'
import { logKeys } from './log-keys.ts'

const VERSION = 1

// ---- entries: version, CRC-32 over (range, index, version, term, type, payload), term, type, payload -----------------

const ENTRY_HEADER = 14

/** Range and index: the checksum covers them, but the record does not hold them. */
const IDENTITY = 24
/** In the scratch buffer, a record's checksum field ends where the checksummed version is. */
const RECORD_AT = IDENTITY - 4

/** Encodes entries one after another into one scratch buffer. */
export class EntryEncoder {
  #scratch = Buffer.allocUnsafe(64 * 1024)

  /** @returns the record, valid until the next call. */
  encode(rangeBytes: Uint8Array, entry: Entry): Uint8Array {
    const end = RECORD_AT + ENTRY_HEADER + entry.data.length
    if (end > this.#scratch.length) this.#scratch = Buffer.allocUnsafe(2 * end)
    const scratch = this.#scratch
    // Lay out the checksummed bytes contiguously. Version and checksum then overwrite the end of the identity.
    writeIdentity(scratch, rangeBytes, entry.index)
    scratch[IDENTITY] = VERSION
    writeU64(scratch, entry.term, RECORD_AT + 5)
    scratch[RECORD_AT + 13] = entry.type
    scratch.set(entry.data, RECORD_AT + ENTRY_HEADER)
    scratch.writeUInt32LE(crc32(scratch.subarray(0, end)), RECORD_AT + 1)
    scratch[RECORD_AT] = VERSION
    return scratch.subarray(RECORD_AT, end)
  }
}

const identityAndVersion = Buffer.allocUnsafe(IDENTITY + 1)
const NO_TAIL = new Uint8Array(0)

/** The same record in parts, without a copy of the payload. */
export function largeEntry(rangeBytes: Uint8Array, { index, term, type, data }: Entry): LargeRecord {
  const head = Buffer.allocUnsafe(ENTRY_HEADER)
  writeIdentity(identityAndVersion, rangeBytes, index)
  identityAndVersion[IDENTITY] = head[0] = VERSION
  writeU64(head, term, 5)
  head[13] = type
  head.writeUInt32LE(crc32(data, crc32(head.subarray(5), crc32(identityAndVersion))), 1)
  return { head, value: data, tail: NO_TAIL, checksum: 0 }
}

/** @throws KvError Corrupt */
export function decodeEntry(rangeBytes: Uint8Array, index: number, record: Uint8Array): Entry {
  const bytes = asBuffer(record)
  if (bytes.length < ENTRY_HEADER) throw new KvError('Corrupt', `log entry ${index} is too short`)
  const version = bytes[0] as number
  writeIdentity(identityAndVersion, rangeBytes, index)
  identityAndVersion[IDENTITY] = version
  if (bytes.readUInt32LE(1) !== crc32(bytes.subarray(5), crc32(identityAndVersion))) {
    throw new KvError('Corrupt', `log entry ${index} fails its checksum`)
  }
  if (version > VERSION) throw newerFormat('a log entry', version, VERSION)
  const data = bytes.subarray(ENTRY_HEADER)
  return { index: logIndex(index), term: term(readU64(bytes, 5)), type: bytes[13] as EntryType, data }
}

function writeIdentity(bytes: Buffer, rangeBytes: Uint8Array, index: number): void {
  bytes.set(rangeBytes, 0)
  writeU64(bytes, index, 16)
}

/** Where the log of a replica without data begins. */
export const emptySnapshot: SnapshotMeta = { index: logIndex(0), term: term(0), config: emptyConfig }

// ---- the replica record ----------------------------------------------------------------------------------------------

export interface ReplicaRecord {
  readonly replica: ReplicaId
  readonly logId: number
  readonly hardState: HardState
  readonly snapshot: SnapshotMeta
  /** Why the replica is corrupt and must never vote again; empty if it is healthy. */
  readonly corruption: string
}

/** `key`: `logKeys.replica` of its range. */
export function encodeReplica(key: Uint8Array, record: ReplicaRecord): Uint8Array {
  const writer = new ByteWriter().u64(record.replica).u64(record.logId)
  writeHardState(writer, record.hardState)
  writer.raw(snapshotBytes(record.snapshot))
  return encodeRecord(VERSION, key, writer.text(record.corruption).take())
}

export function decodeReplica(range: RangeId, bytes: Uint8Array): ReplicaRecord {
  const reader = decodeRecord(`the replica record of range ${range}`, VERSION, logKeys.replica(range), bytes)
  return {
    replica: replicaId(reader.u64()),
    logId: reader.u64(),
    hardState: readHardState(reader),
    snapshot: readSnapshot(reader),
    corruption: reader.text(),
  }
}

// ---- tombstones, installations, numbers ------------------------------------------------------------------------------

export interface Tombstone {
  /** The highest replica ID destroyed on this store. */
  readonly replica: ReplicaId
  /** Whether another range has taken over its keys. */
  readonly isAbsorbed: boolean
}

export function encodeTombstone(range: RangeId, { replica, isAbsorbed }: Tombstone): Uint8Array {
  const writer = new ByteWriter().u64(replica)
  return encodeRecord(VERSION, logKeys.tombstone(range), (isAbsorbed ? writer.u8(1) : writer).take())
}

export function decodeTombstone(range: RangeId, bytes: Uint8Array): Tombstone {
  const reader = decodeRecord(`the tombstone of range ${range}`, VERSION, logKeys.tombstone(range), bytes)
  return { replica: replicaId(reader.u64()), isAbsorbed: !reader.isAtEnd && reader.u8() === 1 }
}

/** Marks the right half of a split. Until the split's data is durable, only the vote in its log is valid. */
export function encodeHalf(range: RangeId, replica: ReplicaId): Uint8Array {
  return encodeRecord(VERSION, logKeys.half(range), new ByteWriter().u64(replica).take())
}

export function decodeHalf(range: RangeId, bytes: Uint8Array): ReplicaId {
  return replicaId(decodeRecord(`the half of range ${range}`, VERSION, logKeys.half(range), bytes).u64())
}

/** The intent to install `snapshot` into `slot`. Written before `data` is changed, and deleted with the log's reset. */
export interface InstallingRecord {
  readonly replica: ReplicaId
  readonly slot: number
  readonly snapshot: SnapshotMeta
  /** The initial hard state of a new replica; null if an existing one receives a snapshot. */
  readonly newHardState: HardState | null
}

export function encodeInstalling(range: RangeId, record: InstallingRecord): Uint8Array {
  const writer = new ByteWriter().u64(record.replica).u64(record.slot)
  writeSnapshot(writer, record.snapshot)
  writer.u8(record.newHardState === null ? 0 : 1)
  if (record.newHardState !== null) writeHardState(writer, record.newHardState)
  return encodeRecord(VERSION, logKeys.installing(range), writer.take())
}

export function decodeInstalling(range: RangeId, bytes: Uint8Array): InstallingRecord {
  const reader = decodeRecord(`the installation of range ${range}`, VERSION, logKeys.installing(range), bytes)
  const replica = replicaId(reader.u64())
  const slot = reader.u64()
  const snapshot = readSnapshot(reader)
  return { replica, slot, snapshot, newHardState: reader.u8() === 0 ? null : readHardState(reader) }
}

// ---- parts -----------------------------------------------------------------------------------------------------------

function writeHardState(writer: ByteWriter, { term, commit, vote }: HardState): void {
  writer.u64(term).u64(commit)
  if (vote === null) writer.u8(0)
  else writer.u8(1).raw(storeIdToBytes(vote.store)).u64(vote.replica)
}

function readHardState(reader: ByteReader): HardState {
  const at = term(reader.u64())
  const commit = logIndex(reader.u64())
  return { term: at, commit, vote: reader.u8() === 0 ? null : readMember(reader) }
}

function readMember(reader: ByteReader): Member {
  return { store: storeIdFromBytes(reader.raw(16)), replica: replicaId(reader.u64()) }
}

function writeSnapshot(writer: ByteWriter, { index, term, config }: SnapshotMeta): void {
  writer.u64(index).u64(term).bytes(encodeConfig(config))
}

// Nearly every batch has a replica record, whose snapshot point rarely changes.
const snapshots = new WeakMap<SnapshotMeta, Uint8Array>()

function snapshotBytes(snapshot: SnapshotMeta): Uint8Array {
  const known = snapshots.get(snapshot)
  if (known !== undefined) return known
  const writer = new ByteWriter()
  writeSnapshot(writer, snapshot)
  const bytes = writer.take()
  snapshots.set(snapshot, bytes)
  return bytes
}

function readSnapshot(reader: ByteReader): SnapshotMeta {
  const index = logIndex(reader.u64())
  const at = term(reader.u64())
  const config = decodeConfig(reader.bytes())
  if (config === undefined) throw new KvError('Corrupt', 'a stored configuration is malformed')
  return { index, term: at, config }
}
