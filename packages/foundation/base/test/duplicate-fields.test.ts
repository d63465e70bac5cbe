import { expect, test } from '@jest/globals'
import { refuseDuplicateFields } from '../src/duplicate-fields.ts'

test.each(['', '"', '\\', '\\\\', '\\"', '"\\', '","a":"', '\\","a":"'])('a string ends after %j', (value) => {
  const text = JSON.stringify(value)
  expect(() => refuseDuplicateFields(`{"a":${text},"b":${text}}`)).not.toThrow()
  expect(() => refuseDuplicateFields(`{"a":${text},"a":1}`)).toThrow('the field "a" appears twice')
})
