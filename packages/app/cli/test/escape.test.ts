import { afterEach, expect, jest, test } from '@jest/globals'
import { parse } from 'yaml'
import { KvError } from '@base-kv/base'
import { printError } from '../src/output/print-error.ts'
import { print } from '../src/output/print.ts'
import { table } from '../src/output/table.ts'

const texts = ['a\x1b[2Jb', 'a\nb', 'a\tb', 'a\rb', 'a\x9bb', 'a\x7fb', 'a\u202eb', 'a\u2028b']
const PRINTABLE = /^[\n -~]+$/

afterEach(() => void jest.restoreAllMocks())

function capture(stream: NodeJS.WriteStream): () => string {
  const write = jest.spyOn(stream, 'write').mockReturnValue(true)
  return () => write.mock.calls.map(([chunk]) => String(chunk)).join('')
}

test('a table has one printable line per row', () => {
  const text = table(
    ['CLIENT'],
    texts.map((one) => [one]),
  )
  expect(text).toMatch(PRINTABLE)
  expect(text.trimEnd().split('\n')).toHaveLength(texts.length + 1)
})

test.each(['json', 'yaml'] as const)('%s is printable and parses back to the same text', async (format) => {
  const output = capture(process.stdout)
  await print(format, { json: texts, table: () => '', raw: () => '' })
  expect(output()).toMatch(PRINTABLE)
  expect(format === 'json' ? JSON.parse(output()) : parse(output())).toEqual(texts)
})

test('an error is one printable line', () => {
  const output = capture(process.stderr)
  printError(new KvError('NotFound', texts.join(' ')))
  expect(output()).toMatch(/^[ -~]+\n$/)
})

test('a table may have more rows than a call may have arguments, and one wide cell does not pad them all', () => {
  const rows = Array.from({ length: 200_000 }, (_, i) => [i === 0 ? 'k'.repeat(16_384) : 'k', 'v'])
  expect(table(['KEY', 'VALUE'], rows).split('\n').length).toBe(200_002)
}, 60_000)
