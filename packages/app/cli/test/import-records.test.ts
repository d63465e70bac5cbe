import { Readable } from 'node:stream'
import { expect, test } from '@jest/globals'
import { splitRecords } from '../src/commands/import-records.ts'

async function split(text: string, chunkBytes: number): Promise<string[]> {
  const bytes = Buffer.from(text)
  const chunks = Array.from({ length: Math.ceil(bytes.length / chunkBytes) }, (_, i) =>
    bytes.subarray(i * chunkBytes, (i + 1) * chunkBytes),
  )
  const { unit, texts } = await splitRecords(Readable.from(chunks))
  const found: string[] = [unit]
  for await (const one of texts) found.push(String(one).trim())
  return found
}

const TRICKY = JSON.stringify({ key: 'ü"],{\\', value: [{ a: 1 }, 2] })

test.each([
  ['', ['line', '']],
  ['\n{"a":[1]}\n{}', ['line', '', '{"a":[1]}', '{}']],
  ['[ ]\n', ['item']],
  [`\ufeff \r\n[\n${TRICKY},\n${TRICKY}\n]\n`, ['item', TRICKY, TRICKY]],
])('%j is split alike in chunks of any size', async (text, expected) => {
  for (const chunkBytes of [1, 2, 7, 1_000]) expect(await split(text, chunkBytes)).toEqual(expected)
})

test.each([
  ['[{}', 'not closed'],
  ['[{"a":"]}]', 'not closed'],
  ['[{},]', 'trailing comma'],
  ['[,{}]', 'extra comma'],
  ['[{},,{}]', 'extra comma'],
  ['[{}]\n[{}]', 'text follows'],
])('%j is refused', async (text, message) => {
  for (const chunkBytes of [1, 1_000]) await expect(split(text, chunkBytes)).rejects.toThrow(message)
})
