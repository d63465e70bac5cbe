import { readFile, rm } from 'node:fs/promises'
import { dirname } from 'node:path'
import { expect, test } from '@jest/globals'
import { salvageData } from '../src/salvage.ts'
import { temporaryFolder, text } from './fixtures.ts'
import { breakBlock, writeTwoVersions } from './two-versions.ts'

async function salvage(directory: string) {
  const items = []
  for await (const item of salvageData(directory)) items.push(item)
  return {
    pairs: items.flatMap((item) => (item.kind === 'pair' ? [[text(item.key)!, text(item.value)!] as const] : [])),
    lost: items.filter((item) => item.kind === 'lost'),
    warnings: items.filter((item) => item.kind === 'warning'),
  }
}

test('salvage returns exactly the current pairs outside a corrupt block, and changes nothing', async () => {
  await using folder = await temporaryFolder()
  const table = await writeTwoVersions(folder.path)
  const intact = await salvage(dirname(table))
  expect(intact).toMatchObject({ pairs: { length: 1800 }, lost: [], warnings: [] })
  await breakBlock(table)
  const corrupt = await readFile(table)
  const { pairs, lost } = await salvage(dirname(table))
  expect(lost).toHaveLength(1)
  const [first, last] = [text(lost[0]!.first!)!, text(lost[0]!.last!)!]
  expect(pairs).toEqual(intact.pairs.filter(([key]) => key < first || key > last))
  expect(pairs.length).toBeGreaterThan(1700)
  expect(corrupt.equals(await readFile(table))).toBe(true)

  await rm(table)
  expect(await salvage(dirname(table))).toMatchObject({ pairs: [], lost: { length: 1 }, warnings: { length: 1 } })
  await expect(salvage(folder.path)).rejects.toMatchObject({ code: 'NotFound' })
})
