import { expect, test } from '@jest/globals'
import { diskSize } from '../src/disk-size.ts'

test.each([
  ['a bind mount of Docker Desktop', { bsize: 1_048_576, frsize: 4_096 }],
  ['a Node.js without frsize', { bsize: 4_096 }],
  ['a file system that reports no frsize', { bsize: 4_096, frsize: 0 }],
])('the size of a disk on %s', (_, sizes) => {
  expect(diskSize({ ...sizes, blocks: 100, bavail: 10 })).toEqual({ freeBytes: 40_960, totalBytes: 409_600 })
})
