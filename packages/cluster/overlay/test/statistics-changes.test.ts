import { expect, test } from '@jest/globals'
import { isReplicaDue, isStoreDue } from '../src/statistics-changes.ts'

const replica = (rate: number, load = {}, statistics = {}) => ({
  hints:
    rate > 0 ? [{ type: 'kv_io_query', load: { rate, reads: 5 * rate, ...load }, splitKey: Uint8Array.of(1) }] : [],
  statistics: { dataSize: 1e6, ...statistics },
})
const large = { ageMs: 5_000, members: 50 }

test.each([
  ['load that doubles', replica(2_000), true],
  ['load that ends', replica(0), true],
  ['load that no key divides any more', replica(1_000, { splitShare: 0.4 }), true],
  ['more data', replica(1_000, {}, { dataSize: 1.2e6 }), true],
  ['noise in the load', replica(1_150), false],
  ['another latency', replica(1_000, { ioLatencyNanos: 9_000 }), false],
])('%s is published at once in a large cluster: %#', (_name, now, isDue) => {
  expect(isReplicaDue(replica(1_000), now, large)).toBe(isDue)
  expect(isReplicaDue(replica(1_000), now, { ...large, ageMs: 4_000 })).toBe(false)
  expect(isReplicaDue(replica(1_000), now, { ...large, ageMs: 135_000 })).toBe(true)
  expect(isReplicaDue(replica(1_000), now, { ...large, members: 6 })).toBe(true)
})

test('free disk space is published at each fiftieth of the disk, and CPU usage after a clear change', () => {
  const store = { 'disk.total': 100, 'disk.free': 50, 'cpu.usage': 0.3 }
  const isDue = (changed: object) => isStoreDue(store, { ...store, ...changed }, large)
  expect([{ 'disk.free': 47 }, { 'cpu.usage': 0.5 }, { 'disk.stalledMs': 9 }].map(isDue)).toEqual([true, true, true])
  expect([{ 'disk.free': 49 }, { 'cpu.usage': 0.35 }, { 'node.delayMs': 5 }].map(isDue)).toEqual([false, false, false])
})

test.each(['calls.load', 'reads.checks'])(
  '%s is published when it appears or doubles, but not for its noise',
  (name) => {
    const isDue = (before: number | undefined, now: number) => isStoreDue({ [name]: before }, { [name]: now }, large)
    expect([isDue(undefined, 1_000), isDue(1_000, 2_000)]).toEqual([true, true])
    expect([isDue(undefined, 2), isDue(1_000, 1_200)]).toEqual([false, false])
  },
)
