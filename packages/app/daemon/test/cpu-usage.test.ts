import { expect, test } from '@jest/globals'
import { VirtualTime } from '@base-kv/test-kit'
import { cpuLimitCores } from '../src/cpu/cpu-limit.ts'
import { CpuUsage, silenceFactor } from '../src/cpu/cpu-usage.ts'

const v1 = (group: string, quota: string) => ({
  [`/sys/fs/cgroup/cpu${group}/cpu.cfs_quota_us`]: `${quota}\n`,
  [`/sys/fs/cgroup/cpu${group}/cpu.cfs_period_us`]: '100000\n',
})

test.each<[string, string, Record<string, string>, number]>([
  ['no cgroups', '', {}, Infinity],
  ['version 2 without a limit', '0::/a\n', { '/sys/fs/cgroup/a/cpu.max': 'max 100000\n' }, Infinity],
  ['version 2 in a container', '0::/\n', { '/sys/fs/cgroup/cpu.max': '50000 100000\n' }, 0.5],
  [
    'a lower limit of the parent',
    '0::/a/b\n',
    { '/sys/fs/cgroup/a/cpu.max': '20000 100000', '/sys/fs/cgroup/a/b/cpu.max': '300000 100000' },
    0.2,
  ],
  [
    'version 1',
    '3:cpuset:/x\n2:cpu,cpuacct:/a\n0::/\n',
    { ...v1('', '-1'), ...v1('/a', '150000'), ...v1('/x', '1000') },
    1.5,
  ],
])('the CPU limit with %s', (_name, groups, files, expected) => {
  expect(cpuLimitCores((path) => (path === '/proc/self/cgroup' ? groups : (files[path] ?? '')))).toBe(expected)
})

test('usage is that of the main thread or of the limit, whichever is higher, and follows a new limit', () => {
  const time = new VirtualTime(0)
  let limit = Infinity
  const usage = new CpuUsage({
    clock: time,
    timers: time,
    loopBusyMs: () => 0.15 * time.monotonicMs(),
    processCpuMs: () => 0.2 * time.monotonicMs(),
    limitCores: () => limit,
  })
  time.advance(5_000)
  expect(usage.share).toBe(0.15)
  limit = 0.25
  time.advance(5_000)
  expect(usage).toMatchObject({ share: 0.8, limitCores: 0.25 })
})

test.each([
  [1, Infinity, 500, 1],
  [1, 2, 500, 1],
  [0.1, 0.5, 500, 1],
  [0.5, 0.5, 500, 2],
  [0.5, 0.1, 500, 4],
  [0.5, 0.1, 3_000, 1],
])(
  'at usage %d of %d cores, an election timeout of %d ms is stretched by %d',
  (share, limitCores, timeoutMs, factor) => {
    expect(silenceFactor({ share, limitCores }, timeoutMs)).toBe(factor)
  },
)
