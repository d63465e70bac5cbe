/**
 * What the scrub of a store's data carries over a restart, in `scrub.json`. It is only a hint, so it is not synced, and a
 * file that cannot be read or written costs nothing but some repeated work.
 */
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { readIfThere } from '../durable-file.ts'

/** LevelDB aborts the process on some corrupt blocks, as soon as it resumes the compaction that met them. */
const EARLY_ENDS_MAX = 3

export class ScrubRecord {
  /** The pass has verified the tables with lower file numbers. */
  nextTable = 0
  /** How many consecutive runs skipped the tables at start, and then died within moments. The current run counts until it has lasted. */
  earlyEnds = 0
  readonly #file: string
  #saved = this.#text
  #saving = Promise.resolve()

  static async read(directory: string): Promise<ScrubRecord> {
    const record = new ScrubRecord(join(directory, 'scrub.json'))
    try {
      const { nextTable, earlyEnds } = JSON.parse((await readIfThere(record.#file)) ?? '{}') as Partial<ScrubRecord>
      record.nextTable = Number(nextTable) || 0
      record.earlyEnds = Number(earlyEnds) || 0
      record.#saved = record.#text
    } catch {
      // The scrub then starts a new pass.
    }
    return record
  }

  private constructor(file: string) {
    this.#file = file
  }

  /** Whether only a full verification at start can end a crash loop. */
  get suspectsCorruption(): boolean {
    return this.earlyEnds >= EARLY_ENDS_MAX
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
    return `${JSON.stringify({ nextTable: this.nextTable, earlyEnds: this.earlyEnds })}\n`
  }
}
