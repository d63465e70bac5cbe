/** A range is stored as its `SnapshotChunk` messages, each after its length (u32, little-endian). */
import { createHash } from 'node:crypto'
import { KvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { SnapshotPart } from '@base-kv/range'
import { ChunkDecoder } from '@base-kv/store'
import type { RangeEntry } from './manifest.ts'

export const LENGTH_BYTES = 4
/** Above any real chunk; bounds the allocation for a corrupt length. */
export const CHUNK_BYTES_MAX = 32 * 1024 * 1024

/** Called for each chunk with its size. Throwing aborts the operation. */
export type Progress = (bytes: number) => void

export type RangeSums = Pick<RangeEntry, 'bytes' | 'keys' | 'sha256'>

export function lengthOf(message: Uint8Array): Buffer {
  const length = Buffer.allocUnsafe(LENGTH_BYTES)
  length.writeUInt32LE(message.length)
  return length
}

/** Checks the messages of one range as they pass, and sums them up for the manifest. */
export class RangeChecker {
  readonly #decoder = new ChunkDecoder()
  readonly #hash = createHash('sha256')
  #bytes = 0
  #keys = 0

  /**
   * @returns null for the last chunk, which has no content.
   * @throws KvError Corrupt
   */
  add(message: Uint8Array): SnapshotPart | null {
    if (this.#decoder.hasEnded) throw new KvError('Corrupt', 'data follows the last chunk')
    const isFirst = this.#bytes === 0
    this.#hash.update(lengthOf(message)).update(message)
    this.#bytes += LENGTH_BYTES + message.length
    const part = this.#decoder.decode(decodeChunk(message))
    if (isFirst !== (part !== null && 'state' in part))
      throw new KvError('Corrupt', 'a range must have one header, at its start')
    if (part && 'pairs' in part && part.space === 'user') this.#keys += part.pairs.length
    return part
  }

  /** @throws KvError OutcomeUnknown if the last chunk is missing */
  end(): RangeSums {
    this.#decoder.end()
    return { bytes: this.#bytes, keys: this.#keys, sha256: this.#hash.digest('hex') }
  }

  /**
   * `end`, for a range that was read back.
   * @throws KvError Corrupt
   */
  verify({ sha256 }: RangeSums): void {
    if (!this.#decoder.hasEnded) throw new KvError('Corrupt', 'a range ends before its last chunk')
    if (this.end().sha256 !== sha256) throw new KvError('Corrupt', 'the SHA-256 of a range differs from the manifest')
  }
}

function decodeChunk(message: Uint8Array): v1.SnapshotChunk {
  try {
    return v1.SnapshotChunk.decode(message)
  } catch (cause) {
    throw new KvError('Corrupt', 'a chunk cannot be decoded', { cause })
  }
}
