import { decodeState } from '@base-kv/range/internal'
import { type Manifest, readManifest } from './manifest.ts'
import { type Progress, readRangeFile } from './range-file.ts'

/** Reads and decodes the whole backup. @throws KvError NotFound, Corrupt, or BadConfig if it needs a newer release */
export async function verifyBackup(directory: string, progress: Progress): Promise<Manifest> {
  const manifest = await readManifest(directory)
  for (const entry of manifest.ranges) {
    for await (const part of readRangeFile(directory, entry, progress)) if ('state' in part) decodeState(part.state)
  }
  return manifest
}
