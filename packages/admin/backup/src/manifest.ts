/** manifest.json lists a backup's files with their checksums. It is written last, so it marks a complete backup. */
import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { KvError, parseRangeId, type RangeId } from '@base-kv/base'
import { durableFile } from '@base-kv/storage'

/** Format 2 is a backup that lacks data. */
const FORMAT = 2
const FORMAT_COMPLETE = 1
const MANIFEST_FILE = 'manifest.json'

export interface RangeEntry {
  readonly service: string
  readonly id: RangeId
  readonly file: string
  readonly bytes: number
  readonly keys: number
  readonly sha256: string
}

/** Keys that had no reachable leader. */
export interface MissingKeys {
  readonly service: string
  /** Base64; null means unbounded. The end is exclusive. */
  readonly start: string | null
  readonly end: string | null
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
  /** Services of the cluster that were not chosen. Absent if there are none. */
  readonly omitted?: readonly string[]
  /** Absent if the chosen services are complete. */
  readonly missing?: readonly MissingKeys[]
}

export const rangeFileName = (index: number): string => `${String(index).padStart(6, '0')}.range`

export const corruptBackup = (path: string, problem: string): KvError =>
  new KvError('Corrupt', `${path} ${problem}`, { hint: 'this backup cannot be restored; use another copy' })

const checksum = (value: unknown): string => createHash('sha256').update(JSON.stringify(value)).digest('hex')

const formatOf = ({ omitted, missing }: Manifest): number => (omitted || missing ? FORMAT : FORMAT_COMPLETE)

export const formatManifest = (manifest: Manifest): string =>
  JSON.stringify({ format: formatOf(manifest), sha256: checksum(manifest), ...manifest }, null, 2)

export const writeManifest = (directory: string, manifest: Manifest): Promise<void> =>
  durableFile(join(directory, MANIFEST_FILE)).write(formatManifest(manifest))

/** @throws KvError NotFound, Corrupt, or BadConfig for a newer format */
export async function readManifest(directory: string): Promise<Manifest> {
  if (!existsSync(directory))
    throw new KvError('NotFound', `${directory} does not exist`, {
      hint: 'give a directory written by `base-kv backup create DIR`',
    })
  const path = join(directory, MANIFEST_FILE)
  const text = await durableFile(path).read()
  if (text === undefined) throw corruptBackup(path, 'is missing: this is not a complete backup')
  return parseManifest(path, text)
}

/**
 * @param path what errors call it.
 * @throws KvError Corrupt, or BadConfig for a newer format
 */
export function parseManifest(path: string, text: string): Manifest {
  const { format, sha256, ...manifest } = parse(path, text)
  if (format > FORMAT)
    throw new KvError('BadConfig', `${path} has format ${format}; this release reads format ${FORMAT}`, {
      hint: 'use the release that wrote it',
    })
  if (format !== formatOf(manifest) || sha256 !== checksum(manifest)) throw corruptBackup(path, 'fails its checksum')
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
