/**
 * Reads a journal without changing it. Corruption is reported, and the frames after it are still read.
 *
 * Each file begins with a checkpoint of all records. Files were deleted oldest first, so their sequence must be unbroken.
 */
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { readU64 } from '../byte-codec.ts'
import { Contents, OWN } from './contents.ts'
import { readFrames } from './frame.ts'
import { journalFiles } from './segment.ts'

export interface FoundJournal {
  readonly contents: Contents
  readonly corruptions: readonly string[]
  /** Whether the corruption may have lost records, such as votes, and not only entries. */
  readonly lacksRecords: boolean
}

/** @throws KvError Corrupt */
export async function readJournal(directory: string): Promise<FoundJournal> {
  const files = journalFiles(await readdir(directory))
  const contents = new Contents(files.map(({ text }) => join(directory, text)))
  const corruptions: string[] = []
  // Cleared by the next intact record checkpoint.
  let lacksRecords = false
  let next = 1
  for (const [i, { text, first, salt }] of files.entries()) {
    const path = join(directory, text)
    if (i > 0 && first !== next) {
      corruptions.push(missing(directory, next, first))
      lacksRecords = true
    }
    const bytes = await readFile(path)
    const found = readFrames(bytes, { first, salt }, (frame) => {
      if (frame.number === first && frame.records !== null) lacksRecords = false
      contents.apply(i + 1, frame)
    })
    lacksRecords ||= found.hidesRecords
    const endsEarly = i < files.length - 1 && (found.end < bytes.length || found.end === 0)
    if (found.corruption !== null || endsEarly) {
      corruptions.push(`${path}: ${found.corruption ?? `it ends at ${found.end}, and others follow`}`)
      lacksRecords ||= endsEarly
    }
    // No two files begin with the same number, even if the first has no frame.
    next = Math.max(found.next, first + 1)
  }
  const [oldest] = files
  const needed = contents.records.get(OWN.oldest)
  const from = needed === undefined ? 1 : readU64(needed, 0)
  if (oldest !== undefined && oldest.first > from) corruptions.push(missing(directory, from, oldest.first))
  const lack = contents.records.get(OWN.lack)
  if (lack !== undefined) corruptions.push(lack.toString())
  return { contents, corruptions, lacksRecords: lacksRecords || lack !== undefined }
}

const missing = (directory: string, from: number, to: number): string =>
  `${directory}: batches ${from} to ${to - 1} are missing`
