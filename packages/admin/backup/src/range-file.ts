/** A range file holds the `SnapshotChunk` messages of one range, each after its length (u32, little-endian). */
import { createHash } from 'node:crypto'
import { type FileHandle, open } from 'node:fs/promises'
import { join } from 'node:path'
import { KvError } from '@base-kv/base/internal'
import { v1 } from '@base-kv/protocol/internal'
import type { SnapshotPart } from '@base-kv/range/internal'
import { snapshotFromChunks } from '@base-kv/store/internal'
import { corruptBackup, type RangeEntry } from './manifest.ts'

const LENGTH_BYTES = 4
/** Above any real chunk; bounds the allocation for a corrupt length. */
const CHUNK_BYTES_MAX = 32 * 1024 * 1024
/** One large sync at the end would stall a node that shares the disk. */
const SYNC_EVERY_BYTES = 16 * 1024 * 1024

/** Called for each chunk with its size. Throwing aborts the operation. */
export type Progress = (bytes: number) => void

const unpaced = async (): Promise<void> => {}

/** Writes and syncs the chunks, checking their CRCs and their count of pairs on the way. @throws KvError */
export async function writeRangeFile(
  file: FileHandle,
  messages: AsyncIterable<Uint8Array>,
  progress: Progress,
): Promise<Pick<RangeEntry, 'bytes' | 'keys' | 'sha256'>> {
  const hash = createHash('sha256')
  let [bytes, syncedBytes, keys] = [0, 0, 0]
  async function* written(): AsyncGenerator<v1.SnapshotChunk> {
    for await (const message of messages) {
      const frame = Buffer.allocUnsafe(LENGTH_BYTES + message.length)
      frame.set(message, frame.writeUInt32LE(message.length))
      hash.update(frame)
      await file.writeFile(frame)
      bytes += frame.length
      if (bytes - syncedBytes >= SYNC_EVERY_BYTES) {
        await file.datasync()
        syncedBytes = bytes
      }
      progress(frame.length)
      yield v1.SnapshotChunk.decode(message)
    }
  }
  for await (const part of partsOf(written())) if ('pairs' in part && part.space === 'user') keys += part.pairs.length
  await file.sync()
  return { bytes, keys, sha256: hash.digest('hex') }
}

/** The file's SHA-256 is checked last, so the caller must read to the end. @throws KvError Corrupt */
export async function* readRangeFile(
  directory: string,
  entry: RangeEntry,
  progress: Progress,
): AsyncGenerator<SnapshotPart> {
  const path = join(directory, entry.file)
  const file = await open(path).catch((thrown: NodeJS.ErrnoException) => {
    throw thrown.code === 'ENOENT' ? corruptBackup(path, 'is missing') : thrown
  })
  try {
    yield* partsOf(readChunks(file, entry, progress))
  } catch (thrown) {
    const isCorrupt = thrown instanceof KvError && (thrown.code === 'Corrupt' || thrown.code === 'OutcomeUnknown')
    throw isCorrupt ? corruptBackup(path, `is corrupt: ${thrown.message}`) : thrown
  } finally {
    await file.close()
  }
}

/** Unlike `snapshotFromChunks`, lets the source run to its end, where it may still report an error. */
async function* partsOf(chunks: AsyncGenerator<v1.SnapshotChunk>): AsyncGenerator<SnapshotPart> {
  try {
    yield* snapshotFromChunks({ [Symbol.asyncIterator]: () => ({ next: () => chunks.next() }) }, unpaced)
    if (!(await chunks.next()).done) throw new KvError('Corrupt', 'data follows the last chunk')
  } finally {
    await chunks.return(undefined)
  }
}

async function* readChunks(file: FileHandle, entry: RangeEntry, progress: Progress): AsyncGenerator<v1.SnapshotChunk> {
  const { size } = await file.stat()
  if (size !== entry.bytes) throw new KvError('Corrupt', `it has ${size} bytes instead of ${entry.bytes}`)
  const hash = createHash('sha256')
  let position = 0
  const take = async (length: number): Promise<Buffer> => {
    if (length > CHUNK_BYTES_MAX) throw new KvError('Corrupt', 'a chunk has an invalid length')
    const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(length), 0, length, position)
    if (bytesRead < length) throw new KvError('Corrupt', 'a chunk is truncated')
    position += length
    hash.update(buffer)
    return buffer
  }
  while (position < size) {
    const message = await take((await take(LENGTH_BYTES)).readUInt32LE())
    progress(LENGTH_BYTES + message.length)
    yield decodeChunk(message)
  }
  if (hash.digest('hex') !== entry.sha256) throw new KvError('Corrupt', 'its SHA-256 differs from the manifest')
}

function decodeChunk(message: Uint8Array): v1.SnapshotChunk {
  try {
    return v1.SnapshotChunk.decode(message)
  } catch (cause) {
    throw new KvError('Corrupt', 'a chunk cannot be decoded', { cause })
  }
}
