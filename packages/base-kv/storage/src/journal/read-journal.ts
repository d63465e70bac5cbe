/** Reads the journal at startup. Corruption is reported, and the frames after it are still read. */
import { open, readdir, readFile } from 'node:fs/promises'
import { KvError } from '@base-kv/base'
import { asBuffer, readU64 } from '../byte-codec.ts'
import { removeDurably, syncDirectory } from '../durable-file.ts'
import { Contents, OWN } from './contents.ts'
import { type FileEnd, readFrames } from './frame.ts'
import { journalFiles, type Segment } from './segment.ts'

export interface FoundJournal {
  readonly contents: Contents
  /** Number of the frame that is to follow. */
  readonly next: number
  readonly corruptions: readonly string[]
  readonly lacksRecords: boolean
}

/** @throws KvError BadConfig for a folder of another kind */
export async function readJournal(directory: string): Promise<FoundJournal> {
  const names = await readdir(directory)
  if (names.includes('CURRENT')) {
    throw new KvError('BadConfig', `${directory} is a LevelDB database, but identity.json specifies a journal`, {
      hint: 'move the data directory away and start again: the node joins as a new store',
    })
  }
  const contents = new Contents()
  const corruptions: string[] = []
  // Cleared by the next intact record checkpoint.
  let lacksRecords = false
  let next = 1
  const files = journalFiles(names)
  for (const [i, { first, salt }] of files.entries()) {
    const segment = contents.addSegment(directory, { first, salt })
    if (i > 0 && first !== next) {
      corruptions.push(missing(directory, next, first))
      lacksRecords = true
    }
    const bytes = await readFile(segment.path)
    const found = readFrames(bytes, { first, salt }, ({ number, entriesAt, entries, records }) => {
      if (number === first && records !== null) lacksRecords = false
      contents.apply({ segment, entriesAt, entries, records })
    })
    segment.size = found.end
    lacksRecords ||= found.hidesRecords
    const isLast = i === files.length - 1
    const endsEarly = !isLast && (found.end < bytes.length || found.end === 0)
    if (found.corruption !== null || endsEarly) {
      corruptions.push(`${segment.path}: ${found.corruption ?? `it ends at ${found.end}, and others follow`}`)
      lacksRecords ||= endsEarly
    }
    next = found.next
    if (isLast && corruptions.length === 0) await settleEnd(segment, bytes, found)
    // The next file needs a name of its own.
    else next = Math.max(next, first + 1)
    if (isLast && segment.size === 0 && corruptions.length === 0) contents.segments.delete(segment.id)
  }
  await syncDirectory(directory)
  const [oldest] = files
  const needed = contents.records.get(OWN.oldest)
  const from = needed === undefined ? 1 : readU64(asBuffer(needed), 0)
  if (oldest !== undefined && oldest.first > from) corruptions.push(missing(directory, from, oldest.first))
  const lack = contents.records.get(OWN.lack)
  if (lack !== undefined) corruptions.push(Buffer.from(lack).toString())
  else if (lacksRecords)
    contents.records.set(OWN.lack, Buffer.from(`records are missing since ${corruptions.join('; ')}`))
  return { contents, next, corruptions, lacksRecords: lacksRecords || lack !== undefined }
}

const missing = (directory: string, from: number, to: number): string =>
  `${directory}: batches ${from} to ${to - 1} are missing`

/**
 * After a process crash, the last complete frame may be only in the page cache. Rewrites and syncs it before anything
 * depends on it, and truncates any torn frame after it.
 */
async function settleEnd({ path }: Segment, bytes: Uint8Array, { last, end }: FileEnd): Promise<void> {
  if (end === 0) return removeDurably(path)
  const file = await open(path, 'r+')
  try {
    await file.truncate(end)
    await file.write(bytes, last, end - last, last)
    await file.sync()
  } finally {
    await file.close()
  }
}
