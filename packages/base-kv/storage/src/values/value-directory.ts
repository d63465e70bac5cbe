/** Value files in the file system. */
import { closeSync, openSync, readSync } from 'node:fs'
import { type FileHandle, open, rm, stat } from 'node:fs/promises'
import { constants } from 'node:os'
import { join } from 'node:path'
import { getSystemErrorMessage, getSystemErrorName } from 'node:util'
import { KvError } from '@base-kv/base'
import { makeDirectoryDurably, syncDirectory } from '../durable-file.ts'
import { loadLevelDb } from '../level/level-library.ts'
import type { FileRead } from '../level/patched/read-files.ts'
import { poolReads } from '../level/pool-reads.ts'
import { namesIn } from '../raw/check-database.ts'
import { type ValueDisk, valueFileName, type ValueReader } from './value-disk.ts'

/** Files that stay open for reads on the event loop. A read on the thread pool opens its file itself. */
const DESCRIPTORS_MAX = 64

export class ValueDirectory implements ValueDisk {
  readonly #directory: string
  readonly #appending = new Map<number, FileHandle>()
  readonly #descriptors = new Map<number, number>()
  readonly #lines: Partial<Record<ValueReader, (read: FileRead) => Promise<number>>> = {}

  /** @param database the directory of the `data` database, so that a quarantine keeps the files with their references */
  constructor(database: string) {
    this.#directory = join(database, 'values')
  }

  async list(): Promise<Map<number, number>> {
    const files = (await namesIn(this.#directory)).filter((name) => /^\d+\.val$/.test(name)).map(Number.parseFloat)
    return new Map(await Promise.all(files.map(async (file) => [file, (await stat(this.#path(file))).size] as const)))
  }

  async append(file: number, values: readonly Uint8Array[]): Promise<void> {
    try {
      const handle = this.#appending.get(file) ?? (await this.#create(file))
      const { bytesWritten } = await handle.writev(values)
      // A write that fills the disk is short, and only the next one has the error.
      if (bytesWritten < values.reduce((sum, { length }) => sum + length, 0))
        await handle.writeFile(Buffer.concat(values).subarray(bytesWritten))
      await handle.datasync()
    } catch (thrown) {
      throw this.#failure('write', file, thrown)
    }
  }

  async seal(file: number): Promise<void> {
    const handle = this.#appending.get(file)
    this.#appending.delete(file)
    await handle?.close()
  }

  read(file: number, offset: number, into: Uint8Array): boolean {
    try {
      return readSync(this.#descriptor(file), into, 0, into.length, offset) === into.length
    } catch (thrown) {
      if ((thrown as NodeJS.ErrnoException).code === 'ENOENT') return false
      throw this.#failure('read', file, thrown)
    }
  }

  async load(file: number, offset: number, into: Uint8Array, reader: ValueReader): Promise<boolean> {
    const { readFiles } = await loadLevelDb()
    // The stock binary serves only the temporary data of tests and the tour.
    if (!readFiles) return this.read(file, offset, into)
    const line = (this.#lines[reader] ??= poolReads.lineOfValues(readFiles))
    const errno = await line({ path: this.#path(file), offset, into })
    if (errno === 0 || errno === constants.errno.ENOENT) return errno === 0
    throw this.#failure('read', file, `${getSystemErrorName(-errno)}: ${getSystemErrorMessage(-errno)}`)
  }

  async remove(file: number): Promise<void> {
    try {
      // The space is freed by the last close, which can take long and so must not be the one on the event loop.
      this.#closeDescriptor(file)
      await this.seal(file)
      await rm(this.#path(file), { force: true })
      // A read whose pin is broken may have opened it again meanwhile.
      this.#closeDescriptor(file)
    } catch (thrown) {
      throw this.#failure('remove', file, thrown)
    }
  }

  async close(): Promise<void> {
    for (const file of this.#descriptors.keys()) this.#closeDescriptor(file)
    for (const file of this.#appending.keys()) await this.seal(file)
  }

  async #create(file: number): Promise<FileHandle> {
    await makeDirectoryDurably(this.#directory)
    const handle = await open(this.#path(file), 'wx')
    this.#appending.set(file, handle)
    await syncDirectory(this.#directory)
    return handle
  }

  #descriptor(file: number): number {
    return this.#descriptors.getOrInsertComputed(file, () => {
      const [oldest = 0] = this.#descriptors.keys()
      if (this.#descriptors.size >= DESCRIPTORS_MAX) this.#closeDescriptor(oldest)
      return openSync(this.#path(file), 'r')
    })
  }

  #closeDescriptor(file: number): void {
    const descriptor = this.#descriptors.get(file)
    if (descriptor !== undefined) closeSync(descriptor)
    this.#descriptors.delete(file)
  }

  #path(file: number): string {
    return `${this.#directory}/${valueFileName(file)}`
  }

  #failure(verb: 'read' | 'write' | 'remove', file: number, cause: unknown): KvError {
    return new KvError('StorageFailed', `cannot ${verb} ${this.#path(file)}: ${String(cause)}`, { cause })
  }
}
