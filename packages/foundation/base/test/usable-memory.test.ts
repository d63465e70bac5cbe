import { expect, test } from '@jest/globals'
import { usableMemoryBytes } from '../src/usable-memory.ts'

const V1_NONE = '9223372036854771712\n'

test.each<[string, string, Record<string, string>, number]>([
  ['v2 in a container', '0::/\n', { 'memory.max': '300\n' }, 300],
  ['v2 without a limit', '0::/a\n', { 'a/memory.max': 'max\n' }, 1000],
  ['v2 with a lower limit on a parent', '0::/a/b\n', { 'a/memory.max': '300\n', 'a/b/memory.max': '400\n' }, 300],
  ['v1 beside v2', '4:memory:/a\n0::/\n', { 'memory/a/memory.limit_in_bytes': '300\n' }, 300],
  ['v1 in a container', '4:cpu,memory:/docker/a\n', { 'memory/memory.limit_in_bytes': '300\n' }, 300],
  [
    'v1 with only a reservation',
    '4:memory:/\n',
    { 'memory/memory.limit_in_bytes': V1_NONE, 'memory/memory.soft_limit_in_bytes': '300\n' },
    1000,
  ],
  ['a limit above the memory of the machine', '0::/\n', { 'memory.max': '2000\n' }, 1000],
  ['a system without cgroups', '', {}, 1000],
])('the usable memory of a machine with 1000 bytes: %s', (_, groups, files, expected) => {
  const readFileSync = (path: string): string => {
    const text = path === '/proc/self/cgroup' ? groups : files[path.replace('/sys/fs/cgroup/', '')]
    if (!text) throw new Error('ENOENT')
    return text
  }
  expect(usableMemoryBytes({ readFileSync, totalmem: () => 1000 })).toBe(expected)
})
