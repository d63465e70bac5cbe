/** Appends the values of one database to its active file, and starts another when that is full or closed. */
import type { Place } from './reference.ts'
import type { ValueFile, ValueFiles } from './value-files.ts'

export interface FileAppenderOptions {
  readonly fileBytes: number
  /** Whether the other database may refer to the values. */
  readonly shares: boolean
}

interface Queued {
  readonly value: Uint8Array
  readonly place: Place
}

export class FileAppender {
  readonly #options: FileAppenderOptions
  readonly #files: ValueFiles
  #active: ValueFile | null = null
  /** The file of the latest sync, which the disk holds open. */
  #unsealed: number | null = null
  #queue: Queued[] = []

  constructor(options: FileAppenderOptions, files: ValueFiles) {
    this.#options = options
    this.#files = files
  }

  /** The value is not copied, and is written by the next `sync`. */
  append(value: Uint8Array): Place {
    if (!this.#active || this.#active.isClosed || this.#active.bytes >= this.#options.fileBytes) {
      if (this.#active) this.#active.isActive = false
      this.#active = this.#files.create()
    }
    const place = { file: this.#active.id, offset: this.#active.bytes, length: value.length }
    this.#active.bytes += value.length
    this.#queue.push({ value, place })
    return place
  }

  /**
   * Makes all appends so far durable. One call at a time, and none after a failure.
   * @throws KvError StorageFailed
   */
  async sync(): Promise<void> {
    const { disk } = this.#files
    const queue = this.#queue
    this.#queue = []
    for (const [file, queued] of Map.groupBy(queue, ({ place }) => place.file)) {
      if (this.#unsealed !== null && this.#unsealed !== file) await disk.seal(this.#unsealed)
      this.#unsealed = file
      const values = queued.map(({ value }) => value)
      await disk.append(file, values)
    }
    if (this.#options.shares) for (const { value, place } of queue) this.#files.share(value, place)
  }
}
