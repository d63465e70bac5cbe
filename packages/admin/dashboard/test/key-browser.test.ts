import { expect, test } from '@jest/globals'
import * as fc from 'fast-check'
import { formatJson } from '../src/browser/format-json.ts'
import { foldersOf, nameParts, nameWithin } from '../src/browser/key-names.ts'
import { bytesOf, draftBytes, draftOf, editDraft } from '../src/browser/value-text.ts'

test('any value survives the editor, whose text area drops carriage returns', async () => {
  const texts = ['a\r\nb', '\ufeffmark', 'a\u202eb', 'hex:00', ' \n\t', ''].map((text) => Buffer.from(text))
  await fc.assert(
    fc.property(fc.oneof(fc.uint8Array(), fc.constantFrom(...texts)), (value) => {
      const draft = draftOf(bytesOf(`hex:${Buffer.from(value).toString('hex')}`))
      expect([...draftBytes(editDraft(draft, draft.text.replace(/\r\n?/g, '\n')))!]).toEqual([...value])
    }),
  )
})

test('hex may contain white space, but no stray or missing digit', () => {
  const parsed = ['ff 0A\n', 'f', 'zz'].map((text) => draftBytes(editDraft(draftOf(Uint8Array.of(0)), text))?.join())
  expect(parsed).toEqual(['255,10', undefined, undefined])
})

const edited = (stored: string, edits: string[]) =>
  Buffer.from(draftBytes(edits.reduce(editDraft, draftOf(Buffer.from(stored))))!).toString()

test.each([
  ['a new line', 'a\r\nb\r\n', ['a\nx\nb\n'], 'a\r\nx\r\nb\r\n'],
  ['no final line end', 'a\r\nb', ['a\nbc'], 'a\r\nbc'],
  ['retyping everything', 'a\r\n', ['', 'x\ny'], 'x\r\ny'],
  ['changes in several lines', 'a\r\nb\nc\rd', ['A\nb\nc\nD'], 'A\r\nb\nc\rD'],
  ['a deleted line', 'a\r\nb\nc\rd\r\n', ['a\nc\nd\n'], 'a\r\nc\rd\r\n'],
  ['a new line after a rare end', 'a\nb\r\nc\r\n', ['a\n\nb\nc\n'], 'a\n\r\nb\r\nc\r\n'],
  ['undoing a deletion', 'a\nb\r\nc\r\n', ['c\n', 'a\nb\nc\n'], 'a\nb\r\nc\r\n'],
  ['an emptied line between CR and LF', 'a\rb\nc', ['a\n\nc'], 'a\r\r\nc'],
  ['a first line end', 'a', ['a\n'], 'a\n'],
])('line ends survive %s', (_, stored, edits, saved) => {
  expect(edited(stored, edits)).toBe(saved)
})

test('the saved text has the lines that the editor showed', async () => {
  const textOf = (...units: string[]) => fc.string({ unit: fc.constantFrom(...units) })
  await fc.assert(
    fc.property(textOf('a', '\r', '\n'), fc.array(textOf('a', 'b', '\n'), { minLength: 1 }), (stored, edits) => {
      expect(edited(stored, edits).replace(/\r\n?/g, '\n')).toBe(edits.at(-1))
    }),
    { numRuns: 2_000 },
  )
})

test('formatting JSON keeps numbers, escapes, duplicate keys and their order', async () => {
  expect(formatJson('{"2":12345678901234567890,"1":1.0E+400,"1":"\\u0041 ,\\"{","e":[ ]}\r\n', 1_000)).toBe(
    '{\n  "2": 12345678901234567890,\n  "1": 1.0E+400,\n  "1": "\\u0041 ,\\"{",\n  "e": []\n}',
  )
  await fc.assert(
    fc.property(fc.array(fc.jsonValue()), (value) => {
      expect(formatJson(JSON.stringify(value, null, '\t'), Infinity)).toBe(JSON.stringify(value, null, 2))
    }),
  )
})

test('only objects and arrays are formatted, and only up to a length', () => {
  for (const text of ['', '12', '"a"', '{"a":1', '[1] [2]', '{a:1}']) expect(formatJson(text, 100)).toBeUndefined()
  expect(formatJson('['.repeat(2_000) + ']'.repeat(2_000), 1_000)?.length).toBeLessThan(1_100)
  expect(formatJson(JSON.stringify(['\n'.repeat(500_000)]), 1_000)).toMatch(/^\[\n {2}"\\n/)
})

test.each([
  ['a b', 'a b'],
  [' a ', '[␣]a[␣]'],
  ['a / b  c', 'a[␣]/[␣]b[␣][␣]c'],
  ['a\u00a0\u200b\u3164\n', 'a[\\u{a0}][\\u{200b}][\\u{3164}][\\u{a}]'],
  ['\u00e9␣', '\u00e9␣'],
  ['e\u0301', 'e[\\u{301}]'],
  ['0123456789abc ', '0123[…]9abc[␣]'],
])('the name %j is shown as %s', (name, shown) => {
  const parts = nameParts(name, 10).map(({ text, isMark }) => (isMark ? `[${text}]` : text))
  expect(parts.join('')).toBe(shown)
})

test('a prefix is divided into folders, also if it is binary', () => {
  expect(foldersOf('ä//b')).toEqual([
    { name: 'ä/', prefix: 'ä/' },
    { name: '/', prefix: 'ä//' },
  ])
  expect(foldersOf('hex:ff2f612f').at(-1)).toEqual({ name: 'a/', prefix: 'hex:ff2f612f' })
  expect(['ä/bc', 'hex:c3a42f62ff'].map((key) => nameWithin('ä/b', key))).toEqual(['bc', 'hex:62ff'])
})
