import { expect, test } from '@jest/globals'
import * as fc from 'fast-check'
import { parse } from 'yaml'
import { parseBytes, showText } from '@base-kv/client/internal'
import { jsonLine } from '../src/commands/key-flags.ts'
import { jsonText, yamlText } from '../src/output/print.ts'
import { table } from '../src/output/table.ts'

test.each([
  ['server {\r\n\tlisten 80;\n}\n', 'server {\r\n\tlisten 80;\n}\n'],
  ['hex:00', 'hex:6865783a3030'],
  ['base64:\n', 'hex:6261736536343a0a'],
  ['a\nhex:00', 'a\nhex:00'],
  ['\x1b[2J\n', 'hex:1b5b324a0a'],
  ['\0', 'hex:00'],
])('%j is shown as %j', (text, shown) => expect(showText(Buffer.from(text))).toBe(shown))

test('JSON, JSON Lines and YAML contain no raw control character and give the same bytes back', async () => {
  const words = ['\n', '\r', '\t', ' ', 'hex:', 'base64:', '00', '"', '\\', '#', ': ', 'é', '\ufeff', '\u202e', '---']
  const text = fc.array(fc.constantFrom(...words, 'a'.repeat(30)), { maxLength: 40, size: 'max' })
  const bytes = fc.oneof(
    text.map((parts) => Buffer.from(parts.join(''))),
    fc.uint8Array().map((array) => Buffer.from(array)),
  )
  await fc.assert(
    fc.property(bytes, async (original) => {
      const json = { value: showText(original) }
      const outputs = [
        [jsonText(json), JSON.parse],
        [jsonLine(json), JSON.parse],
        [await yamlText(json), parse],
      ] as const
      for (const [output, read] of outputs) {
        expect(output).not.toMatch(/[^\P{Cc}\n]|\u202e/u)
        expect(Buffer.from(parseBytes(read(output).value))).toEqual(original)
      }
    }),
    { numRuns: 500 },
  )
})

test('a table shows text with line breaks on one line', () => {
  expect(table(['VALUE'], [[showText(Buffer.from('a\r\n\tb'))]])).toBe('VALUE\na\\r\\n\\tb\n')
})
