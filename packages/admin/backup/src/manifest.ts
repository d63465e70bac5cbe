/** manifest.json lists a backup's files with their checksums. It is written last, so it marks a complete backup. */
import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { KvError, parseRangeId, type RangeId } from '@base-kv/base'
import { durableFile } from '@base-kv/storage'

const FORMAT = 1
const MANIFEST_FILE = 'manifest.json'

export interface RangeEntry {
  readonly service: string
  readonly id: RangeId
  readonly file: string
  readonly bytes: number
  readonly keys: number
  readonly sha256: string
}

export interface Manifest {
  readonly cluster: string
  /** The release that the cluster ran. */
  readonly version: string
  /** ISO 8601, by the clock of the machine that took the backup. */
  readonly takenAt: string
  /** Balancer overrides and pins; the values are base64. */
  readonly overrides: Readonly<Record<string, string>>
  readonly ranges: readonly RangeEntry[]
}

export const rangeFileName = (index: number): string => `${String(index).padStart(6, '0')}.range`

export const corruptBackup = (path: string, problem: string): KvError =>
  new KvError('Corrupt', `${path} ${problem}`, { hint: 'this backup cannot be restored; use another copy' })

const checksum = (value: unknown): string => createHash('sha256').update(JSON.stringify(value)).digest('hex')

export function writeManifest(directory: string, manifest: Manifest): Promise<void> {
  const text = JSON.stringify({ format: FORMAT, sha256: checksum(manifest), ...manifest }, null, 2)
  return durableFile(join(directory, MANIFEST_FILE)).write(text)
}

/** @throws KvError NotFound, Corrupt, or BadConfig for a newer format */
export async function readManifest(directory: string): Promise<Manifest> {
  if (!existsSync(directory))
    throw new KvError('NotFound', `${directory} does not exist`, {
      hint: 'give a directory written by `base-kv backup create`',
    })
  const path = join(directory, MANIFEST_FILE)
  const text = await durableFile(path).read()
  if (text === undefined) throw corruptBackup(path, 'is missing: this is not a complete backup')
  const { format, sha256, ...manifest } = parse(path, text)
  if (format > FORMAT)
    throw new KvError('BadConfig', `${path} has format ${format}; this release reads format ${FORMAT}`, {
      hint: 'use the release that wrote it',
    })
  if (format !== FORMAT || sha256 !== checksum(manifest)) throw corruptBackup(path, 'fails its checksum')
  // Fixed file names keep a manifest from pointing outside its directory.
  if (!manifest.ranges.every(({ file, id }, index) => file === rangeFileName(index) && parseRangeId(id))) {
    throw corruptBackup(path, 'lists an invalid range')
  }
  return manifest
}

function parse(path: string, text: string): Manifest & { readonly format: number; readonly sha256: string } {
  try {
    return { ...JSON.parse(text) }
  } catch {
    throw corruptBackup(path, 'is not valid JSON')
  }
}
