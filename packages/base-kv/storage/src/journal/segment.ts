/** One journal file. Only the newest is written to. */
import { closeSync, constants, fdatasync, openSync, readSync, write } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { KvError } from '@base-kv/base'
import type { FileName } from './frame.ts'
import type { Place } from './positions.ts'

/** A write returns once its data and the file's new length are on disk, which is a third faster than a separate sync. */
const WRITE_FLAGS = constants.O_RDWR | constants.O_CREAT | constants.O_DSYNC
/** Entries at most this far apart are fetched with one read. */
const GAP_MAX = 4 * 1024
const READ_MAX = 1024 * 1024

const textOf = ({ first, salt }: FileName): string =>
  `${String(first).padStart(16, '0')}-${salt.toString(16).padStart(8, '0')}.log`

/** The journal files among `names`, oldest first. */
export function journalFiles(names: readonly string[]): (FileName & { readonly text: string })[] {
  return names.toSorted().flatMap((text) => {
    const [, first, salt] = /^(\d{16})-([0-9a-f]{8})\.log$/.exec(text) ?? []
    return first && salt ? [{ text, first: Number(first), salt: Number.parseInt(salt, 16) }] : []
  })
}

export class Segment {
  /** Counts from 1 in one process. */
  readonly id: number
  readonly name: FileName
  readonly path: string
  /** Bytes of whole frames. */
  size = 0
  /** Bytes of the entries in it that are still needed. */
  live = 0
  /** Kept open only while it is written to, since there may be thousands of files. */
  #file: number | null = null

  constructor(id: number, name: FileName, directory: string) {
    this.id = id
    this.name = name
    this.path = join(directory, textOf(name))
  }

  /** At the end; durable when resolved. */
  async append(bytes: Uint8Array): Promise<void> {
    this.#file ??= openSync(this.path, WRITE_FLAGS, 0o644)
    const file = this.#file
    for (let done = 0; done < bytes.length;) {
      done += await new Promise<number>((resolve, reject) =>
        write(file, bytes, done, bytes.length - done, this.size + done, (error, count) =>
          error === null ? resolve(count) : reject(error),
        ),
      )
    }
    // There, O_DSYNC leaves the data in the drive's cache, and Node.js's sync flushes it.
    if (process.platform === 'darwin') await promisify(fdatasync)(file)
    this.size += bytes.length
  }

  /** Entries of this segment, in the order of `places`; neighbours come with one read. */
  read(places: readonly Place[]): Buffer[] {
    const file = this.#file ?? openSync(this.path, 'r')
    try {
      return this.#readFrom(file, places)
    } finally {
      if (file !== this.#file) closeSync(file)
    }
  }

  close(): void {
    if (this.#file !== null) closeSync(this.#file)
    this.#file = null
  }

  #readFrom(file: number, places: readonly Place[]): Buffer[] {
    const found: Buffer[] = []
    for (let from = 0; from < places.length;) {
      const start = (places[from] as Place).at
      let to = from
      let end = endOf(places[from] as Place)
      for (; to + 1 < places.length; to++) {
        const next = places[to + 1] as Place
        if (next.at < end || next.at > end + GAP_MAX || endOf(next) - start > READ_MAX) break
        end = endOf(next)
      }
      const bytes = this.#bytes(file, start, end - start)
      for (; from <= to; from++) {
        const { at, length } = places[from] as Place
        found.push(bytes.subarray(at - start, at - start + length))
      }
    }
    return found
  }

  #bytes(file: number, at: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafeSlow(length)
    const count = readSync(file, bytes, 0, length, at)
    if (count < length) throw new KvError('Corrupt', `${this.path} ends at ${at + count}, expected ${at + length}`)
    return bytes
  }
}

const endOf = ({ at, length }: Place): number => at + length
