/** The check of a large file ends with a result or a clear error, and does not exhaust a small heap. */
import { spawnSync } from 'node:child_process'
import { expect, test } from '@jest/globals'

const moduleUrl = (name: string): string => JSON.stringify(new URL(`../src/import/${name}.ts`, import.meta.url))
const CHECK = `
  import { openInput } from ${moduleUrl('input')}
  import { openSource } from ${moduleUrl('source')}
  const source = openSource(openInput('-'), { from: process.argv[1], keyField: process.argv[2] }, () => {})
  console.log(await source.then(({ summary }) => summary.count + ' keys', ({ message }) => message))
  process.exit()`

const joined = (length: number, separator: string, item: (at: number) => string): string =>
  Array.from({ length }, (_, at) => item(at)).join(separator)

test.each<[string, string, () => string, string]>([
  ['csv', 'many rows', () => joined(300_000, '\n', (at) => `customer/${at},person${at}`), '300000 keys'],
  ['csv', 'large values', () => joined(50, '\n', (at) => `k/${at},${'x'.repeat(300_000)}`), '50 keys'],
  ['csv', 'no line breaks', () => 'abc,'.repeat(2_000_000), 'more than 100000 cells'],
  ['json', 'many members', () => `{${joined(300_000, ',', (at) => `"customer/${at}":"person${at}"`)}}`, '300000 keys'],
  ['json', 'a huge array', () => `{"a":[${joined(2_000_000, ',', () => '{}')}]}`, 'too long'],
  [
    'json id',
    'many records',
    () => `[${joined(300_000, ',', (at) => `{"id":${at},"text":"${'x'.repeat(200)}"}`)}]`,
    '300000 keys',
  ],
  [
    'csv id',
    'many records',
    () => `id,text\n${joined(300_000, '\n', (at) => `${at},${'x'.repeat(200)}`)}`,
    '300000 keys',
  ],
  ['env', 'many lines', () => joined(350_000, '\n', (at) => `K${at}=ab`), '350000 keys'],
])('%s with %s', (format, _shape, content, expected) => {
  const args = [
    '--max-old-space-size=40',
    '--conditions=source',
    '--input-type=module',
    '--eval',
    CHECK,
    ...format.split(' '),
  ]
  expect(spawnSync(process.execPath, args, { input: content(), encoding: 'utf8' }).stdout).toContain(expected)
})
