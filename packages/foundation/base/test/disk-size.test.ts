import { expect, test } from '@jest/globals'
import { diskSize } from '../src/disk-size.ts'

test('the size of a bind mount of Docker Desktop is counted in fragments', () => {
  const mount = { bsize: 1_048_576, frsize: 4_096, blocks: 100, bavail: 10 }
  expect(diskSize(mount)).toEqual({ freeBytes: 40_960, totalBytes: 409_600 })
})
