/** A temporary file of pages of pairs. It has no name, so that no process leaves keys behind, however it ends. */
import { randomUUID } from 'node:crypto'
import { type FileHandle, open, unlink } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { packPairs, type Pair, unpackPairs } from '@base-kv/storage'

export interface SpooledPage {
  readonly at: number
  readonly length: number
}

export class PairSpool implements AsyncDisposable {
  readonly #file: FileHandle
  #bytes = 0

  static async open(): Promise<PairSpool> {
    const path = join(tmpdir(), `base-kv-${randomUUID()}`)
    const file = await open(path, 'ax+', 0o600)
    await unlink(path)
    return new PairSpool(file)
  }

  private constructor(file: FileHandle) {
    this.#file = file
  }

  /** One call at a time. */
  async add(pairs: readonly Pair[]): Promise<SpooledPage> {
    const bytes = packPairs(pairs)
    await this.#file.appendFile(bytes)
    this.#bytes += bytes.length
    return { at: this.#bytes - bytes.length, length: bytes.length }
  }

  async read({ at, length }: SpooledPage): Promise<readonly Pair[]> {
    return unpackPairs((await this.#file.read(Buffer.alloc(length), 0, length, at)).buffer)
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#file.close()
  }
}
