import { expect, test } from '@jest/globals'
import { KvError, storeId } from '@base-kv/base'
import { initialConfig } from '@base-kv/raft'
import { seededRandom, VirtualTime } from '@base-kv/test-kit'
import { rangeLimit } from '../src/pacing/range-limit.ts'
import { TOO_FAST, WriteQueue } from '../src/pacing/write-queue.ts'

const MIB = 1024 * 1024

const queueAt = (bytesPerSecond: number, time: VirtualTime, refusal: KvError | null = TOO_FAST) =>
  new WriteQueue({ bytesPerSecond, refusal }, { clock: time, timers: time })
const rangeWith = (bytes: number) => ({ isLeader: true, driver: { unanswered: { bytes } } })

/** Writers that each keep one write of their size in flight, at a limit of 4 MiB/s. */
function run(sizes: readonly number[], seconds: number) {
  const time = new VirtualTime()
  const queue = queueAt(4 * MIB, time)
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
    if (!queue.add({ bytes, timeoutMs: 3_000, proceed })) proceed(null)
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
  const queue = queueAt(MIB, time)
  const ends: unknown[] = []
  queue.add({
    bytes: MIB,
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
  expect(rangeLimit(initialConfig(stores), stores[0]!, limitOf).bytesPerSecond).toBe(expectedMib * MIB)
})

test('a range takes a window of large writes at a time, and a full one does not hold up the others', () => {
  const time = new VirtualTime()
  const queue = queueAt(Infinity, time)
  const [full, other] = [rangeWith(4 * MIB), rangeWith(0)]
  const refused: unknown[] = []
  for (const range of [...Array<typeof full>(10).fill(full), other]) {
    const proceed = (refusal: KvError | null): void =>
      void (refusal ? refused.push(refusal.code) : (range.driver.unanswered.bytes += MIB))
    expect(queue.add({ bytes: MIB, range, timeoutMs: 3_000, proceed })).toBe(true)
  }
  time.advance(10)
  expect([full.driver.unanswered.bytes, other.driver.unanswered.bytes]).toEqual([4 * MIB, MIB])
  full.driver.unanswered.bytes = 0
  time.advance(100)
  expect([full.driver.unanswered.bytes, refused]).toEqual([4 * MIB, []])
  time.advance(3_000)
  expect(refused).toEqual(Array(6).fill('TryLater'))
})

test.each([
  ['the limit ends', (queue: WriteQueue) => (queue.pace = { bytesPerSecond: Infinity, refusal: null })],
  ['their range gets another leader', (_: WriteQueue, range: { isLeader: boolean }) => (range.isLeader = false)],
])('waiting writes proceed at once when %s', (_, change) => {
  const time = new VirtualTime()
  const [queue, range] = [queueAt(1_000, time), rangeWith(0)]
  const ends: unknown[] = []
  for (let left = 10; left > 0; left--)
    queue.add({ bytes: 1_000, range, timeoutMs: 3_000, proceed: (refusal) => void ends.push(refusal) })
  change(queue, range)
  time.advance(10)
  expect(ends).toEqual(Array(10).fill(null))
})

test('a full queue refuses the range that filled it, and still takes a write of another', () => {
  const queue = queueAt(1_000, new VirtualTime())
  const [busy, other] = [rangeWith(0), rangeWith(0)]
  const refused: unknown[] = []
  for (const range of [...Array<typeof busy>(5).fill(busy), other])
    queue.add({ bytes: 1_000, range, timeoutMs: 3_000, queueBytesMax: 4_000, proceed: () => void refused.push(range) })
  expect(refused).toHaveLength(1)
  expect(refused[0]).toBe(busy)
})

test('a stalled range that fills the queue leaves room for a burst of another', () => {
  const time = new VirtualTime()
  const queue = queueAt(Infinity, time)
  const [stalled, other] = [rangeWith(Infinity), rangeWith(0)]
  const write = { bytes: MIB / 32, timeoutMs: 3_000 }
  const ends: unknown[] = []
  for (let left = 3_000; left > 0; left--) queue.add({ ...write, range: stalled, proceed() {} })
  for (let left = 20; left > 0; left--) queue.add({ ...write, range: other, proceed: (end) => void ends.push(end) })
  time.advance(10)
  expect(ends).toEqual(Array(20).fill(null))
})

test('many ranges that fill the queue leave room for a write of another', () => {
  const queue = queueAt(1_000, new VirtualTime())
  const busy = Array.from({ length: 128 }, () => rangeWith(0))
  const other = rangeWith(0)
  const refused = new Set<unknown>()
  for (const range of [...Array<typeof busy>(10).fill(busy).flat(), other])
    queue.add({ bytes: MIB / 8, range, timeoutMs: 3_000, proceed: () => void refused.add(range) })
  expect([refused.size, refused.has(other)]).toEqual([128, false])
})

test('a range whose writes time out keeps its share', () => {
  const time = new VirtualTime()
  const queue = queueAt(4_000, time)
  const admitted = [0, 0, 0]
  // Together the ranges want more than the limit, and the last one retries eagerly.
  for (const [at, intervalMs] of [1_000, 1_000, 250].entries()) {
    const range = rangeWith(0)
    const proceed = (refusal: KvError | null) => void (admitted[at]! += Number(refusal === null))
    const write = (): void => {
      if (!queue.add({ bytes: 2_000, range, timeoutMs: 3_000, proceed })) proceed(null)
      time.after(intervalMs, write)
    }
    write()
  }
  time.advance(60_000)
  expect(Math.min(...admitted)).toBeGreaterThan(35)
})

test('a range that has been without room for long does not starve the others afterwards', () => {
  const time = new VirtualTime()
  const queue = queueAt(40_000, time)
  const [stuck, healthy] = [rangeWith(Infinity), rangeWith(0)]
  let refused = 0
  for (const [range, intervalMs] of [
    [stuck, 40],
    [healthy, 125],
  ] as const) {
    const proceed = (refusal: KvError | null) => void (refused += Number(range === healthy && refusal !== null))
    const write = (): void => {
      queue.add({ bytes: 2_000, range, timeoutMs: 3_000, proceed })
      time.after(intervalMs, write)
    }
    write()
  }
  time.advance(60_000)
  stuck.driver.unanswered.bytes = 0
  time.advance(30_000)
  expect(refused).toBe(0)
})

test.each([1, 2, 3, 4, 5, 6, 7, 8])('no range is served twice while another with room waits, seed %i', (seed) => {
  const [time, random] = [new VirtualTime(), seededRandom(seed)]
  const queue = queueAt(20_000, time)
  const ranges = [20, 50, 200, 1_000].map((intervalMs) => ({
    ...rangeWith(0),
    intervalMs,
    waiting: 0,
    overtakenBy: new Set<unknown>(),
  }))
  let [admitted, unfair] = [0, 0]
  for (const range of ranges) {
    const proceed = (refusal: KvError | null): void => {
      if (--range.waiting === 0 || !refusal) range.overtakenBy.clear()
      if (refusal) return
      admitted++
      for (const other of ranges) {
        if (other === range || other.waiting === 0 || other.driver.unanswered.bytes > 0) continue
        if (other.overtakenBy.has(range)) unfair++
        other.overtakenBy.add(range)
      }
    }
    const write = (): void => {
      range.waiting += Number(queue.add({ bytes: 2_000, range, timeoutMs: 3_000, proceed }))
      time.after(1 + random.below(2 * range.intervalMs), write)
    }
    write()
  }
  for (let left = 8; left > 0; left--) {
    const stalled = ranges[random.below(ranges.length)]!
    stalled.driver.unanswered.bytes = Infinity
    stalled.overtakenBy.clear()
    time.advance(10_000)
    stalled.driver.unanswered.bytes = 0
  }
  expect(unfair).toBe(0)
  expect(admitted).toBeGreaterThan(790)
})
