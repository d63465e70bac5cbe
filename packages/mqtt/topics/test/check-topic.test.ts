import { expect, test } from '@jest/globals'
import {
  checkFilter,
  checkTenant,
  checkTopic,
  defaultTopicLimits as limits,
  entityKey,
  pathOf,
  readEntityKey,
  textOfBytes,
} from '../src/index.ts'

test.each(['a', '/', 'a//b', '$SYS/x', 'house/garden ü'])('%j is a topic and a filter', (text) => {
  expect(checkTopic(text, limits)).toBeNull()
  expect(checkFilter(text, limits)).toBeNull()
})

test.each(['#', '+', '+/+', 'a/+/b', 'a/#', '/#'])('%j is a filter but not a topic', (text) => {
  expect(checkFilter(text, limits)).toBeNull()
  expect(checkTopic(text, limits)?.message).toContain('wildcard')
})

test.each([
  ['', 'is empty'],
  ['a#', 'within level 1'],
  ['a/#/b', 'within level 2'],
  ['a/b+', 'within level 2'],
  ['a\u0001b', 'control character'],
  ['a\u0000', 'control character'],
  ['\ud800', 'control character'],
  ['x'.repeat(1025), '1025 bytes'],
  ['/'.repeat(32), '33 levels'],
  [`a/${'ä'.repeat(129)}`, 'level of over 256 bytes'],
])('%j is not a filter', (text, why) => {
  expect(checkFilter(text, limits)?.message).toContain(why)
})

test('a key encodes its tenant and path, and tenants do not overlap', () => {
  expect(readEntityKey(`${textOfBytes(entityKey('acme', pathOf('a/ü')))}rest`)).toEqual({
    tenant: 'acme',
    path: pathOf('a/ü'),
    rest: 'rest',
  })
  expect(checkTenant('acme')).toBeNull()
  expect(checkTenant('')?.message).toContain('empty')
  expect(checkTenant('a\0b')?.message).toContain('NUL')
  expect(checkTenant('x'.repeat(129))?.message).toContain('129 bytes')
})
