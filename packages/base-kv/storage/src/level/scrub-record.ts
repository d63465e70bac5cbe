/**
 * What the scrub of a store's data carries over a restart, in `scrub.json`. It is only a hint, so it is not synced, and a
 * file that cannot be read or written costs nothing but some repeated work.
 */
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { readIfThere } from '../durable-file.ts'

export class ScrubRecord {
  /** The pass has verified the tables with lower file numbers. */
  nextTable = 0
  /** The same for the value files. */
  nextValueFile = 0
  readonly #file: string
  #saved = this.#text
  #saving = Promise.resolve()

  static async read(directory: string): Promise<ScrubRecord> {
    const record = new ScrubRecord(join(directory, 'scrub.json'))
    try {
      const { nextTable, nextValueFile } = JSON.parse((await readIfThere(record.#file)) ?? '{}') as Partial<ScrubRecord>
      record.nextTable = Number(nextTable) || 0
      record.nextValueFile = Number(nextValueFile) || 0
      record.#saved = record.#text
    } catch {
      // The scrub then starts a new pass.
    }
    return record
  }

  private constructor(file: string) {
    this.#file = file
  }

  save(): Promise<void> {
    this.#saving = this.#saving.then(async () => {
      const text = this.#text
      if (text === this.#saved) return
      await writeFile(this.#file, text).then(
        () => (this.#saved = text),
        () => {},
      )
    })
    return this.#saving
  }

  get #text(): string {
    return `${JSON.stringify({ nextTable: this.nextTable, nextValueFile: this.nextValueFile })}\n`
  }
}
