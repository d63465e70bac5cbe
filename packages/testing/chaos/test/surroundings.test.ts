import { expect, test } from '@jest/globals'
import { leftOut } from '../src/surroundings.ts'

const why = {
  networks: () => null,
  links: () => null,
  disks: () => 'only root may mount a disk',
  clocks: () => null,
}

test('a profile is rejected if its faults are unsupported, unless it may skip them', () => {
  expect(() => leftOut('disks', why)).toThrow(/does not support profile disks: full disk, .*\(only root may mount/)
  expect([...leftOut('all', why).keys()]).toEqual(['disks'])
  expect(leftOut('clocks', why).size).toBe(0)
  expect(leftOut('mixed', why).size).toBe(0)
})
