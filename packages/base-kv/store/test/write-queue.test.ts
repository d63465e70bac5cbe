import { expect, test } from '@jest/globals'
import { KvError, storeId } from '@base-kv/base/internal'
import { initialConfig } from '@base-kv/raft/internal'
import { VirtualTime } from '@base-kv/test-kit/internal'
import { rangeWriteLimit } from '../src/pacing/write-pacer.ts'
import { WriteQueue } from '../src/pacing/write-queue.ts'

const MIB = 1024 * 1024

/** Writers that each keep one write of their size in flight, at a limit of 4 MiB/s. */
function run(sizes: readonly number[], seconds: number) {
  const time = new VirtualTime()
  const queue = new WriteQueue({ clock: time, timers: time })
  const bySize = new Map(sizes.map((size) => [size, { bytes: 0, refused: 0, slowestMs: 0 }]))
  const write = (bytes: number): void => {
    const sentMs = time.monotonicMs()
    const proceed = (refusal: KvError | null): void => {
      const sum = bySize.get(bytes)!
      if (refusal) sum.refused++
      else sum.bytes += bytes
      sum.slowestMs = Math.max(sum.slowestMs, time.monotonicMs() - sentMs)
      time.after(2, () => write(bytes))
    }
    if (!queue.add({ bytes, bytesPerSecond: 4 * MIB, timeoutMs: 3_000, proceed })) proceed(null)
  }
  for (const size of sizes) write(size)
  time.advance(seconds * 1_000)
  return bySize
}

test('writes get the limit, and small ones do not wait for large ones', () => {
  const results = run([...Array<number>(8).fill(MIB), 100], 20)
  expect(results.get(MIB)).toMatchObject({ refused: 0 })
  expect(results.get(MIB)!.bytes / (20 * 4 * MIB)).toBeCloseTo(1, 1)
  expect(results.get(100)!.slowestMs).toBeLessThanOrEqual(10)
})

test('large writes are not starved by many small ones', () => {
  const results = run([...Array<number>(512).fill(2_048), 3 * MIB], 10)
  expect(results.get(3 * MIB)).toMatchObject({ refused: 0 })
  expect(results.get(3 * MIB)!.bytes / results.get(2_048)!.bytes).toBeGreaterThan(0.8)
})

test('more than the limit allows within the timeout is refused, and the rest still gets the limit', () => {
  const { bytes, refused, slowestMs } = run(Array<number>(100).fill(MIB), 20).get(MIB)!
  expect(refused).toBeGreaterThan(0)
  expect(slowestMs).toBeLessThanOrEqual(3_010)
  expect(bytes / (20 * 4 * MIB)).toBeGreaterThan(0.9)
})

test('closing refuses what waits', () => {
  const time = new VirtualTime()
  const queue = new WriteQueue({ clock: time, timers: time })
  const ends: unknown[] = []
  queue.add({
    bytes: MIB,
    bytesPerSecond: MIB,
    timeoutMs: Infinity,
    proceed: (refusal) => void ends.push(refusal?.code),
  })
  queue.close(new KvError('TryLater', 'stopping'))
  time.advance(5_000)
  expect(ends).toEqual(['TryLater'])
})

test.each([
  ['no debt', [Infinity, Infinity, Infinity], Infinity],
  ["the leader's debt, however deep", [0.25, Infinity, Infinity], 0.25],
  ["one follower's debt", [Infinity, Infinity, 8], 8],
  ['not a follower that has all but stopped', [Infinity, 16, 1], 16],
  ['such a follower if the quorum needs it', [Infinity, 0.5, 1], 0.5],
  ['such a follower if all are slow', [1.5, 1.5, 0.5], 0.5],
])('a range is limited by %s', (_, limitsMib, expectedMib) => {
  const stores = limitsMib.map((_, at) => storeId(`00000000-0000-4000-8000-00000000000${at}`))
  const limitOf = (store: string) => ({ bytesPerSecond: limitsMib[Number(store.at(-1))]! * MIB, writers: 1 })
  expect(rangeWriteLimit(initialConfig(stores), stores[0]!, limitOf)).toBe(expectedMib * MIB)
})

test('a range takes a window of large writes at a time, and a full one does not hold up the others', () => {
  const time = new VirtualTime()
  const queue = new WriteQueue({ clock: time, timers: time })
  const [full, other] = [{ bytes: 4 * MIB }, { bytes: 0 }]
  const refused: unknown[] = []
  for (const range of [...Array<typeof full>(10).fill(full), other]) {
    const proceed = (refusal: KvError | null): void =>
      void (refusal ? refused.push(refusal.code) : (range.bytes += MIB))
    expect(queue.add({ bytes: MIB, bytesPerSecond: Infinity, range, timeoutMs: 3_000, proceed })).toBe(true)
  }
  time.advance(10)
  expect([full.bytes, other.bytes]).toEqual([4 * MIB, MIB])
  full.bytes = 0
  time.advance(100)
  expect([full.bytes, refused]).toEqual([4 * MIB, []])
  time.advance(3_000)
  expect(refused).toEqual(Array(6).fill('TryLater'))
})
