/** Checks scripts/jest-environment.ts, which relies on how Jest calls `node:vm`. */
import { createRequire } from 'node:module'
import vm from 'node:vm'
import { afterEach, expect, jest, test } from '@jest/globals'

const require = createRequire(import.meta.url)
const fixture = require('./environment-fixture.cjs')

afterEach(() => {
  jest.useRealTimers()
  jest.restoreAllMocks()
})

test('the global object is an ordinary object, without interceptors', () => {
  // Only with DONT_CONTEXTIFY is the global object itself the context.
  expect(vm.isContext(globalThis)).toBe(true)
})

test('CommonJS files keep their line and column numbers', () => {
  expect(fixture.stack.split('\n')[1]).toMatch(/environment-fixture\.cjs:2:17\)$/)
})

test('import() in a CommonJS file loads into the context of the current test file', async () => {
  expect((await fixture.load('@base-kv/base')).KvError).toBe((await import('@base-kv/base')).KvError)
})

test.each([
  'setTimeout',
  'setImmediate',
  'setInterval',
  'clearTimeout',
  'clearImmediate',
  'clearInterval',
  'queueMicrotask',
])('other modules see a replaced %s', (name) => {
  const original = globalThis[name]
  const replacement = () => {}
  globalThis[name] = replacement
  const seen = fixture.timers()[name]
  globalThis[name] = original
  expect(seen).toBe(replacement)
})

test('other modules see a replaced Date.now, performance.now and Math.random', () => {
  jest.spyOn(Date, 'now').mockReturnValue(1)
  jest.spyOn(performance, 'now').mockReturnValue(2)
  jest.spyOn(Math, 'random').mockReturnValue(0.5)
  expect(fixture.readings()).toEqual([1, 2, 0.5])
})

test("Jest's fake timers replace the clocks", () => {
  jest.useFakeTimers({ now: 1000 })
  jest.advanceTimersByTime(5)
  expect(fixture.readings().slice(0, 2)).toEqual([1005, 5])
})
