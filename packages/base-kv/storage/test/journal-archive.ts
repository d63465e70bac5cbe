/** The store directories in test/fixtures/0.8.0/journals.tar.gz. write-journals.ts beside it says what they contain. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { extractSync } from 'tar'

const ARCHIVE = join(import.meta.dirname, '../../../../test/fixtures/0.8.0/journals.tar.gz')

export type JournalName = 'intact' | 'torn' | 'corrupt' | 'first-start'

export interface ArchivedStore {
  readonly directory: string
  /** The paths of the journal's files, oldest first. */
  readonly files: readonly string[]
  /** The replicas that release 0.8.0 found, and the pairs of the log as `KEY=VALUE` in hexadecimal. */
  expected(): { readonly found: Record<string, unknown>[]; readonly log: readonly string[] }
}

export function unpackJournal(name: JournalName, folder: string): ArchivedStore {
  extractSync({ file: ARCHIVE, cwd: folder, strict: true, filter: (path) => path.startsWith(name) })
  const directory = join(folder, name)
  return {
    directory,
    files: readdirSync(join(directory, 'log'))
      .toSorted()
      .map((file) => join(directory, 'log', file)),
    expected: () => JSON.parse(readFileSync(`${directory}.json`, 'utf8')),
  }
}
