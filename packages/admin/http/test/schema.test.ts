import { expect, test } from '@jest/globals'
import { Type } from '@sinclair/typebox'
import { record, text } from '../src/schema.ts'

test('a record requires only the fields that are always present', () => {
  const schema = record({ code: text('Always'), node: Type.Optional(text('Sometimes')) }, { range: text('Sometimes') })
  expect(schema.required).toEqual(['code'])
  expect(Object.keys(schema.properties)).toEqual(['code', 'node', 'range'])
})
