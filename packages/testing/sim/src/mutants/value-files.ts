import type { Mutant } from './mutant.ts'

const inValues = (file: string) => ({ package: 'storage', file: `values/${file}.ts` })
const database = inValues('separated-database')

/** One bug per safety rule of value files. */
export const valueFileMutants: readonly Mutant[] = [
  {
    id: 'values-synced-late',
    bug: 'a batch is written before its values are synced',
    among: 'stores',
    edits: [
      { ...database, find: 'await this.#appender.sync()', replace: 'const synced = this.#appender.sync()' },
      { ...database, find: 'await batch.write(SYNC)', replace: 'await Promise.all([synced, batch.write(SYNC)])' },
    ],
    seed: 115,
  },
  {
    id: 'value-file-ignores-pins',
    bug: 'a value file is removed although a read view pins it',
    among: 'stores',
    edits: [{ ...inValues('value-files'), find: 'this.#pins.has(pin)', replace: 'false' }],
    seed: 123,
  },
  {
    id: 'value-file-retired-early',
    bug: 'a value file is retired before the data has left it',
    among: 'stores',
    edits: [
      { ...inValues('value-reclaimer'), find: 'await leaveFile(databases.data,', replace: 'await ((..._) => 0)(' },
    ],
    seed: 106,
  },
  {
    id: 'value-move-overwrites',
    bug: 'the move of a value ignores that its key has changed',
    among: 'stores',
    edits: [
      {
        ...database,
        find: 'referenceOf(entry, this.#deps.engine.get(key))',
        replace: 'values.find((one) => one.entry === entry).reference',
      },
    ],
    seed: 115,
  },
]
