/** Moves the live values out of a value file, in steps that each hold up the database's other writes only briefly. */
import { killPoint } from '@base-kv/base'
import { compress } from './compression.ts'
import type { IndexEntry } from './reverse-index.ts'
import type { LiveValue, MovedValue, SeparatedDatabase } from './separated-database.ts'
import { recordsIn } from './separated-view.ts'
import type { ValueFile, ValueFiles } from './value-files.ts'

const STEP_KEYS = 256
const STEP_BYTES = 4 * 1024 * 1024
/** Compressing this much blocks the event loop for about a millisecond. */
const COMPRESSED_AT_ONCE_BYTES = 256 * 1024

export interface RewriteDeps {
  readonly files: ValueFiles
  readonly compresses: boolean
  /**
   * Awaited before each step.
   * @param bytes that the step will write
   * @throws KvError to end the rewrite
   */
  beforeStep(bytes: number): Promise<void>
}

/**
 * Closes the file. When this resolves, the database durably has no reference to it.
 * @returns the bytes that were copied
 * @throws KvError Corrupt, StorageFailed
 */
export async function leaveFile(database: SeparatedDatabase, file: ValueFile, deps: RewriteDeps): Promise<number> {
  file.isClosed = true
  // A batch is written in the turn of the event loop in which it gets its references.
  await database.settled()
  const { entries, parts } = await database.index.read(file.id)
  let copiedBytes = 0
  for await (const live of liveSteps(database, entries, () => deps.beforeStep(0))) {
    await deps.beforeStep(bytesOf(live))
    const read = await readValues(database, live, deps.files)
    const values = deps.compresses ? await compressAll(read, deps) : read
    await database.move(values)
    killPoint('values.moved')
    for (const { value } of values) copiedBytes += value.length
  }
  if (parts.length > 0) await database.deleteIndex(parts)
  database.batchesByFile.delete(file.id)
  return copiedBytes
}

export const bytesOf = (live: readonly LiveValue[]): number => live.reduce((sum, { entry }) => sum + entry.length, 0)

/** The live values among `entries`, a step at a time. `pause` is awaited between the lookups of two groups of keys. */
export async function* liveSteps(
  database: SeparatedDatabase,
  entries: readonly IndexEntry[],
  pause: () => Promise<void>,
): AsyncGenerator<readonly LiveValue[]> {
  let step: LiveValue[] = []
  let bytes = 0
  for (let at = 0; at < entries.length; at += STEP_KEYS) {
    if (at > 0) await pause()
    for (const live of await database.live(entries.slice(at, at + STEP_KEYS))) {
      step.push(live)
      bytes += live.entry.length
      if (step.length < STEP_KEYS && bytes < STEP_BYTES) continue
      yield step
      step = []
      bytes = 0
    }
  }
  if (step.length > 0) yield step
}

async function compressAll(values: readonly MovedValue[], deps: RewriteDeps): Promise<MovedValue[]> {
  const compressed: MovedValue[] = []
  let bytes = 0
  for (const moved of values) {
    compressed.push(compress(moved))
    bytes += moved.value.length
    if (bytes < COMPRESSED_AT_ONCE_BYTES) continue
    await deps.beforeStep(0)
    bytes = 0
  }
  return compressed
}

/** Reads them as they are stored, compressed or not. */
async function readValues(
  { reads }: SeparatedDatabase,
  live: readonly LiveValue[],
  files: ValueFiles,
): Promise<MovedValue[]> {
  const byReference = new Map(live.map((one) => [{ ...one.reference, size: one.reference.length }, one]))
  const values: MovedValue[] = []
  await reads.each(recordsIn(files), [...byReference.keys()], (record, reference) => {
    const { head, length } = reference
    const value = (record as Uint8Array).subarray(head.length, head.length + length)
    values.push({ ...(byReference.get(reference) as LiveValue), value })
  })
  return values
}
