/**
 * A stored value: the value, a version byte, and a CRC-32 over slot, key, value and version. LevelDB's own checksums do not cover
 * its memtable or its cache. In version 2 the value ends in a metadata trailer (pair-meta.ts).
 *
 * Encoding is the flush's hot loop. Key and value are adjacent in one scratch buffer, and views on it are cached by
 * length, so a pair needs no allocation.
 */
import { crc32 } from 'node:zlib'
import { KvError, limits } from '@base-kv/base'
import { asBuffer, newerFormat } from '../byte-codec.ts'
import type { EngineBatch } from '../engine.ts'
import { decodeReference, isReference } from '../values/reference.ts'
import { SLOT_PREFIX_BYTES, writeSlotPrefix } from './data-keys.ts'
import { isPlain, metaBytes, readVersioned, type StoredValue, valueOf, writeMeta } from './pair-meta.ts'

const PLAIN = 1
const VERSION = 2
const TRAILER = 5
/** The key of an idempotency record can be twice as long as its user key. */
const KEY_ROOM = SLOT_PREFIX_BYTES + 2 * limits.keyBytesMax + 1024
const CACHED_VIEWS = 2048
const CACHED_KEY_LENGTH = 64
const NO_BYTES = new Uint8Array(0)

export class PairEncoder {
  #scratch = Buffer.allocUnsafe(KEY_ROOM + 64 * 1024)
  #keyViews: Buffer[] = []
  #valueViews: Buffer[] = []
  /** Key, value and version in one, by key length and value length. */
  #pairViews: Buffer[][] = []
  /** The encoded pair; valid until the next call. */
  key: Uint8Array = this.#scratch
  value: Uint8Array = this.#scratch

  /** `key` holds one character a byte. */
  encode(slot: number, key: string, content: StoredValue): void {
    const value = valueOf(content)
    const meta = isPlain(content) ? undefined : content
    const length = value.length + metaBytes(meta)
    const stored = length + TRAILER
    if (KEY_ROOM + stored > this.#scratch.length) this.#grow(stored)
    this.keyOnly(slot, key)
    const scratch = this.#scratch
    scratch.set(value, KEY_ROOM)
    if (meta) writeMeta(scratch, KEY_ROOM + value.length, meta)
    scratch[KEY_ROOM + length] = meta ? VERSION : PLAIN
    const checked = KEY_ROOM + length + 1
    scratch.writeUInt32LE(crc32(this.#pairView(this.key.length, length + 1)), checked)
    this.value = this.#valueViews[stored] ?? this.#cache(this.#valueViews, stored, KEY_ROOM)
  }

  /** Adds the pair to the batch. From `largeBytesMin` on, its value may go to a value file. */
  put(batch: EngineBatch, slot: number, key: string, content: StoredValue, largeBytesMin: number): void {
    const value = valueOf(content)
    if (value.length < largeBytesMin || !batch.putLarge) {
      this.encode(slot, key, content)
      return batch.put(this.key, this.value)
    }
    const meta = isPlain(content) ? undefined : content
    const tail = Buffer.allocUnsafe(metaBytes(meta) + TRAILER)
    const versionAt = meta ? writeMeta(tail, 0, meta) : 0
    tail[versionAt] = meta ? VERSION : PLAIN
    this.keyOnly(slot, key)
    const checksum = crc32(value, crc32(this.key))
    tail.writeUInt32LE(crc32(tail.subarray(0, versionAt + 1), checksum), versionAt + 1)
    batch.putLarge(this.key, { head: NO_BYTES, value, tail, checksum })
  }

  /** Sets `key` alone, for a delete. */
  keyOnly(slot: number, key: string): void {
    const length = SLOT_PREFIX_BYTES + key.length
    const from = KEY_ROOM - length
    writeSlotPrefix(this.#scratch, slot, from)
    this.#scratch.write(key, from + SLOT_PREFIX_BYTES, 'latin1')
    this.key = this.#keyViews[length] ?? this.#cache(this.#keyViews, length, from)
  }

  #pairView(keyLength: number, checkedLength: number): Buffer {
    const known = this.#pairViews[keyLength]?.[checkedLength]
    if (known !== undefined) return known
    const view = this.#scratch.subarray(KEY_ROOM - keyLength, KEY_ROOM + checkedLength)
    // The combinations of lengths multiply, so cache views only for short keys.
    if (keyLength <= CACHED_KEY_LENGTH && checkedLength <= CACHED_VIEWS)
      (this.#pairViews[keyLength] ??= [])[checkedLength] = view
    return view
  }

  #cache(views: Buffer[], length: number, from: number): Buffer {
    const view = this.#scratch.subarray(from, from + length)
    if (length <= CACHED_VIEWS) views[length] = view
    return view
  }

  #grow(stored: number): void {
    this.#scratch = Buffer.allocUnsafe(KEY_ROOM + 2 * stored)
    this.#keyViews = []
    this.#valueViews = []
    this.#pairViews = []
  }
}

/**
 * The value of a stored pair.
 * @throws KvError Corrupt
 */
export function decodeValue(slotKey: Uint8Array, stored: Uint8Array): StoredValue {
  const length = stored.length - TRAILER
  if (length < 0) throw corruptValue(slotKey, 'are too short')
  const checked = stored.subarray(0, length + 1)
  if (asBuffer(stored).readUInt32LE(length + 1) !== crc32(checked, crc32(slotKey))) {
    throw corruptValue(slotKey, 'fail their checksum')
  }
  const version = stored[length] as number
  if (version > VERSION && isReference(stored)) throw corruptValue(slotKey, 'refer to a missing value file')
  if (version > VERSION) throw newerFormat('a stored pair', version, VERSION)
  return version === VERSION ? readVersioned(stored, length) : stored.subarray(0, length)
}

/**
 * Like `decodeValue`, for a read that keeps references. The value of a reference is left empty.
 * @throws KvError Corrupt
 */
export function decodeOmitting(slotKey: Uint8Array, stored: Uint8Array): StoredValue {
  if (!isReference(stored)) return decodeValue(slotKey, stored)
  const { tail, size } = decodeReference(slotKey, stored)
  return tail.length > TRAILER ? { ...readVersioned(tail, tail.length - TRAILER), omittedBytes: size } : NO_BYTES
}

function corruptValue(slotKey: Uint8Array, how: string): KvError {
  const key = asBuffer(slotKey).subarray(SLOT_PREFIX_BYTES)
  return new KvError('Corrupt', `the stored bytes of key hex:${key.subarray(0, 64).toString('hex')} ${how}`, {
    hint: 'this replica is corrupt; read from another replica',
  })
}
