import { createReadStream } from 'node:fs'
import { stat } from 'node:fs/promises'
import { decodeState } from '@base-kv/range'
import { directoryReader, refuseUrl } from './backup-directory.ts'
import type { BackupReader } from './backup-medium.ts'
import { streamReader } from './backup-stream.ts'
import type { Manifest } from './manifest.ts'
import type { Progress } from './range-checker.ts'

/** The path of a directory or of a saved stream, or the bytes of a stream. */
export type BackupSource = string | AsyncIterable<Uint8Array>

/** @throws KvError NotFound, Corrupt, or BadConfig if it needs a newer release */
export async function openBackup(source: BackupSource): Promise<BackupReader> {
  if (typeof source !== 'string') return streamReader(source, 'the input')
  refuseUrl(source, 'rclone cat REMOTE:FILE | zstd -d | base-kv backup verify -')
  const isStream = (await stat(source).catch(() => null))?.isDirectory() === false
  return isStream ? streamReader(createReadStream(source), source) : directoryReader(source)
}

/**
 * Reads and decodes the whole backup.
 * @throws KvError as `openBackup` does
 */
export async function verifyBackup(source: BackupSource, progress: Progress): Promise<Manifest> {
  const reader = await openBackup(source)
  return reader.read((_, part) => void ('state' in part && decodeState(part.state)), progress)
}
