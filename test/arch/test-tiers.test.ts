import { globSync } from 'node:fs'
import { expect, test } from '@jest/globals'
import { longFilesInCi, quickEndToEndFiles, slowUnitFiles, tiers } from '../../scripts/tasks/test-tiers.ts'
import { root } from '../harness/cli.ts'

const files = globSync(['packages/*/*/test/**/*.test.ts', 'test/**/*.test.ts'], { cwd: root })
const runs = (tier: string, file: string) => tiers[tier].some(({ includes }) => includes(file))

test('every listed file exists', () => {
  expect([...slowUnitFiles, ...quickEndToEndFiles, ...longFilesInCi].filter((file) => !files.includes(file))).toEqual(
    [],
  )
})

test('each file belongs to either `npm test` or `test:long`, and to `test:release`', () => {
  expect(files.filter((file) => runs('default', file) === runs('long', file) || !runs('release', file))).toEqual([])
})

test('CI runs no file twice, and omits only long files', () => {
  expect(files.filter((file) => runs('default', file) && runs('ci', file))).toEqual([])
  expect(files.filter((file) => !runs('default', file) && !runs('ci', file) && !file.includes('.long.'))).toEqual([])
})
