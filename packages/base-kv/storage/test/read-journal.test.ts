/** The reader of journals tells a torn write from corruption, and lost entries from lost records. */
import { readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { type FoundJournal, readJournal } from '../src/journal/read-journal.ts'
import { temporaryFolder } from './fixtures.ts'
import { unpackJournal } from './journal-archive.ts'

const SECTOR = 512
const read = (directory: string): Promise<FoundJournal> => readJournal(join(directory, 'log'))

const linesOf = ({ contents }: FoundJournal, pageBytes = 100): string[] =>
  [...contents.pages(pageBytes)]
    .flat()
    .map(([key, value]) => `${key.toHex()}=${value.toHex()}`)
    .toSorted()

test.each(['intact', 'torn', 'corrupt'] as const)(
  'the %s journal has the pairs that its release found',
  async (name) => {
    await using folder = await temporaryFolder()
    const { directory, expected } = unpackJournal(name, folder.path)
    const found = await read(directory)
    for (const pageBytes of [1, 100, Infinity]) expect(linesOf(found, pageBytes)).toEqual(expected().log.toSorted())
    expect(found.corruptions).toHaveLength(name === 'corrupt' ? 1 : 0)
    expect(found.lacksRecords).toBe(false)
  },
)

test('a last write that is torn anywhere is left out, and is no corruption', async () => {
  await using folder = await temporaryFolder()
  const before = unpackJournal('torn', folder.path).expected().log.toSorted()
  const { directory, files } = unpackJournal('intact', folder.path)
  const whole = readFileSync(files.at(-1)!)
  const from = whole.lastIndexOf('bkvj')
  for (let size = from; size < whole.length; size += 37) {
    // A process crash tears anywhere. A power cut tears at a sector boundary, and can leave zeros.
    const written = Math.max(from, size - (size % SECTOR))
    for (const remains of [whole.subarray(0, size), Buffer.concat([whole.subarray(0, written)], whole.length + 1024)]) {
      writeFileSync(files.at(-1)!, remains)
      const found = await read(directory)
      expect({ size, corruptions: found.corruptions }).toEqual({ size, corruptions: [] })
      expect(linesOf(found)).toEqual(before)
    }
  }
})

test('a flipped bit is found anywhere, and records count as lost only if no later file has a checkpoint', async () => {
  await using folder = await temporaryFolder()
  const { directory, files } = unpackJournal('intact', folder.path)
  const lacking = new Set<string>()
  for (const path of files) {
    const whole = readFileSync(path)
    for (let at = 5; at < whole.length; at += 29) {
      writeFileSync(path, whole.with(at, whole[at]! ^ (1 << (at % 8))))
      const { corruptions, lacksRecords } = await read(directory)
      expect({ at, corruption: corruptions[0] }).toEqual({ at, corruption: expect.stringContaining(path) })
      if (lacksRecords) lacking.add(path)
    }
    writeFileSync(path, whole)
  }
  expect([...lacking]).toEqual([files.at(-1)])
})

test.each([
  ['missing', (path: string) => rmSync(path)],
  ['truncated', (path: string) => truncateSync(path, readFileSync(path).length - 5)],
])('a %s file is corruption if others follow', async (_, damage) => {
  await using folder = await temporaryFolder()
  const { directory, files } = unpackJournal('intact', folder.path)
  damage(files[0]!)
  const { corruptions, lacksRecords } = await read(directory)
  expect(corruptions).not.toEqual([])
  expect(lacksRecords).toBe(false)
})

test('a truncated file lacks records if only an empty one follows', async () => {
  await using folder = await temporaryFolder()
  const { directory } = unpackJournal('torn', folder.path)
  writeFileSync(join(directory, 'log', '0000000000001000-00000001.log'), '')
  expect((await read(directory)).lacksRecords).toBe(true)
})
