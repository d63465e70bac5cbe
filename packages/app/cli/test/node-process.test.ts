import { expect, test } from '@jest/globals'
import { nodeProcess } from '../src/startup/node-process.ts'

test('the young generation shrinks only under a limit below 1 GiB', () => {
  expect(nodeProcess(null).flags).toContain('--max-semi-space-size=16')
  expect(nodeProcess(2 ** 30)).toEqual(nodeProcess(null))
  expect(nodeProcess(2 ** 28).flags).toContain('--max-semi-space-size=2')
})

test('buffers count towards the heap limit only with 512 MiB or more', () => {
  const flag = '--external-memory-accounted-in-global-limit'
  expect(nodeProcess(null).flags).toContain(flag)
  expect(nodeProcess(2 ** 29).flags).toContain(flag)
  expect(nodeProcess(2 ** 28).flags).not.toContain(flag)
})
