/** A backup as a directory: one file for each range, and the manifest. */
import { existsSync } from 'node:fs'
import { type FileHandle, open, readdir, rm, rmdir } from 'node:fs/promises'
import { join } from 'node:path'
import { KvError } from '@base-kv/base'
import type { SnapshotPart } from '@base-kv/range'
import { makeDirectoryDurably, syncDirectory } from '@base-kv/storage'
import type { BackupReader, BackupWriter } from './backup-medium.ts'
import { corruptBackup, type RangeEntry, rangeFileName, readManifest, writeManifest } from './manifest.ts'
import { CHUNK_BYTES_MAX, LENGTH_BYTES, lengthOf, type Progress, RangeChecker } from './range-checker.ts'

/** One large sync at the end would stall a node that shares the disk. */
const SYNC_EVERY_BYTES = 16 * 1024 * 1024

/**
 * A URL would otherwise become a local directory, and the backup would stay on this machine unnoticed.
 * @throws KvError BadRequest
 */
export function refuseUrl(path: string, example: string): void {
  // A single letter is a drive on Windows. `remote:bucket` is how rclone and scp name other machines.
  if (!/^[\w+.@-]{2,}:(?!\d\d)/.test(path) || existsSync(path)) return
  throw new KvError('BadRequest', `${path} looks like a URL, but only a local path or - is supported`, {
    hint: `use a pipe, such as \`${example}\`; for a local path with this name, put ./ before it`,
  })
}

/** @throws KvError BadRequest unless the directory is new or empty */
export async function directoryWriter(directory: string): Promise<BackupWriter> {
  refuseUrl(directory, 'base-kv backup create - | zstd | rclone rcat REMOTE:FILE')
  const existed = existsSync(directory)
  if (existed && (await readdir(directory)).some((name) => name !== 'lost+found')) {
    throw new KvError('BadRequest', `${directory} is not empty`, { hint: 'give a new or empty directory' })
  }
  await makeDirectoryDurably(directory)
  const created: string[] = []
  return {
    begin: async () => {},
    async writeRange(index, messages) {
      const path = join(directory, rangeFileName(index))
      const file = await open(path, 'wx', 0o600)
      created.push(path)
      await writeMessages(file, messages).finally(() => file.close())
    },
    async finish(manifest) {
      await syncDirectory(directory)
      await writeManifest(directory, manifest)
    },
    async discard() {
      await Promise.allSettled(created.map((path) => rm(path)))
      if (!existed) await rmdir(directory).catch(() => {})
    },
  }
}

async function writeMessages(file: FileHandle, messages: AsyncIterable<Uint8Array>): Promise<void> {
  let unsyncedBytes = 0
  for await (const message of messages) {
    await file.writeFile(Buffer.concat([lengthOf(message), message]))
    unsyncedBytes += message.length
    if (unsyncedBytes < SYNC_EVERY_BYTES) continue
    await file.datasync()
    unsyncedBytes = 0
  }
  await file.sync()
}

/** @throws KvError NotFound, Corrupt, or BadConfig for a newer format */
export async function directoryReader(directory: string): Promise<BackupReader> {
  const manifest = await readManifest(directory)
  return {
    header: manifest,
    async read(visit, progress) {
      for (const [index, entry] of manifest.ranges.entries())
        for await (const part of readRangeFile(directory, entry, progress)) await visit(index, part)
      return manifest
    },
  }
}

/**
 * The file's SHA-256 is checked last, so the caller must read to the end.
 * @throws KvError Corrupt
 */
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
    const checker = new RangeChecker()
    for await (const message of readMessages(file, entry.bytes)) {
      progress(LENGTH_BYTES + message.length)
      const part = checker.add(message)
      if (part) yield part
    }
    checker.verify(entry)
  } catch (thrown) {
    const isCorrupt = thrown instanceof KvError && thrown.code === 'Corrupt'
    throw isCorrupt ? corruptBackup(path, `is corrupt: ${thrown.message}`) : thrown
  } finally {
    await file.close()
  }
}

async function* readMessages(file: FileHandle, expectedBytes: number): AsyncGenerator<Buffer> {
  const { size } = await file.stat()
  if (size !== expectedBytes) throw new KvError('Corrupt', `it has ${size} bytes instead of ${expectedBytes}`)
  let position = 0
  const take = async (length: number): Promise<Buffer> => {
    if (length > CHUNK_BYTES_MAX) throw new KvError('Corrupt', 'a chunk has an invalid length')
    const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(length), 0, length, position)
    if (bytesRead < length) throw new KvError('Corrupt', 'a chunk is truncated')
    position += length
    return buffer
  }
  while (position < size) yield await take((await take(LENGTH_BYTES)).readUInt32LE())
}
