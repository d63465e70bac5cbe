import { expect, test } from '@jest/globals'
import { list, parseOptions } from '../src/options.ts'

test('defaults and valid options', () => {
  expect(parseOptions([])).toEqual({ seconds: 60, seed: 1, profile: 'mixed' })
  expect(parseOptions(['--seconds', '20', '--seed', '9', '--profile', 'kills'])).toEqual({
    seconds: 20,
    seed: 9,
    profile: 'kills',
  })
  expect(parseOptions(['--list'])).toBe('list')
  expect(list()).toContain('kill leader')
})

test('wrong usage says what is allowed', () => {
  expect(() => parseOptions(['--seconds', 'soon'])).toThrow('--seconds is "soon"; allowed: 5 to 86400')
  expect(() => parseOptions(['--profile', 'tea'])).toThrow(/allowed: mixed, all, kills/)
})
