import { describe, expect, test } from '@jest/globals'
import {
  defaultSnapshotPace,
  noCopyRates,
  SnapshotPace,
  type SnapshotPaceOptions,
} from '../src/snapshot/snapshot-pace.ts'

const KIB = 1024
const MIB = 1024 * KIB
const CHUNK = 256 * KIB

/** A simulated event loop shared by snapshots and a foreground load. */
class Loop {
  nowMs = 0
  busyMs = 0
  othersShare = 0
  /** The real cost of a snapshot, unknown to the throttle. */
  msPerMib = 7
  /** Work that a snapshot leaves for later, such as a flush: 8 ms in each of the next pauses. */
  deferredPauses = 0
  #deferred = 0
  readonly #due: { readonly atMs: number; readonly run: () => void }[] = []
  readonly pace: SnapshotPace

  constructor(options: Partial<SnapshotPaceOptions> = {}, rates = {}) {
    this.pace = new SnapshotPace(
      { ...defaultSnapshotPace, ...options },
      {
        clock: { monotonicMs: () => this.nowMs, wallMs: () => this.nowMs },
        timers: {
          after: (delayMs, run) => {
            this.#due.push({ atMs: this.nowMs + delayMs, run })
            return () => {}
          },
        },
        loopCpuMs: () => this.busyMs,
      },
      { ...noCopyRates, ...rates },
    )
  }

  /** Sends for the given time. @returns bytes per second */
  async send(forMs: number, streams = 1, isUrgent: boolean | 'scan' = false): Promise<number> {
    const endMs = this.nowMs + forMs
    let bytes = 0
    const stream = async () => {
      while (this.nowMs < endMs) {
        await (isUrgent === 'scan' ? this.pace.takeForScan(CHUNK) : this.pace.take(CHUNK, isUrgent))
        bytes += CHUNK
        this.#deferred = this.deferredPauses
        const costMs = (CHUNK / MIB) * this.msPerMib
        this.busyMs += costMs
        this.#pass(costMs)
      }
    }
    let sending = streams
    const all = Promise.all(Array.from({ length: streams }, () => stream().finally(() => sending--)))
    while (sending > 0) {
      // Let pending promises run before time advances.
      for (let i = 0; i < 10; i++) await Promise.resolve()
      const next = this.#due.toSorted((a, b) => a.atMs - b.atMs)[0]
      if (!next) continue
      this.#due.splice(this.#due.indexOf(next), 1)
      if (next.atMs > this.nowMs) this.#pass(next.atMs - this.nowMs)
      if (this.#deferred-- > 0) this.busyMs += 8
      next.run()
    }
    await all
    return (1_000 * bytes) / forMs
  }

  #pass(ms: number): void {
    this.nowMs += ms
    this.busyMs += this.othersShare * ms
  }
}

describe('the pace of snapshots', () => {
  test('without foreground load they run at the rate limit, whatever they cost', async () => {
    const slow = new Loop()
    slow.msPerMib = 20
    // At most 50, less the pauses for measurement.
    expect(await slow.send(10_000)).toBeGreaterThan(45 * MIB)
    const quick = new Loop()
    quick.msPerMib = 1
    const bytesPerSecond = await quick.send(10_000)
    expect(bytesPerSecond).toBeLessThan(129 * MIB)
    expect(bytesPerSecond).toBeGreaterThan(115 * MIB)
    expect(await new Loop({ bytesPerSecondMax: 10 * MIB }).send(10_000)).toBeLessThan(10.5 * MIB)
  })

  test('their own deferred work is not taken for foreground load', async () => {
    const loop = new Loop()
    loop.msPerMib = 1
    // The wait before the samples, and two of the three samples.
    loop.deferredPauses = 3
    expect(await loop.send(10_000)).toBeGreaterThan(100 * MIB)
  })

  test('under heavy load they get a fifth of the loop, whatever their number and cost', async () => {
    for (const [streams, msPerMib] of [
      [1, 7],
      [4, 7],
      [1, 2],
      [1, 20],
    ] as const) {
      const loop = new Loop()
      loop.othersShare = 0.15
      loop.msPerMib = msPerMib
      const bytesPerSecond = await loop.send(10_000, streams)
      // A fifth of a second at 25 ms a MiB.
      expect(bytesPerSecond).toBeLessThan(8.5 * MIB)
      expect(bytesPerSecond).toBeGreaterThan(7 * MIB)
    }
  })

  test('under light load they get more, and yield when the load returns', async () => {
    const loop = new Loop()
    loop.othersShare = 0.08
    const beside = await loop.send(10_000)
    expect(beside).toBeGreaterThan(25 * MIB)
    expect(beside).toBeLessThan(31 * MIB)
    loop.othersShare = 0.8
    expect(await loop.send(10_000)).toBeLessThan(14 * MIB)
    loop.othersShare = 0
    expect(await loop.send(10_000)).toBeGreaterThan(100 * MIB)
  })

  test('an outlier has only a brief effect', async () => {
    const behind = async (usual: number, once: number): Promise<readonly number[]> => {
      const rates: number[] = []
      for (let sinceMs = 2_000; sinceMs < 4_000; sinceMs += 100) {
        const loop = new Loop()
        loop.othersShare = usual
        await loop.send(sinceMs)
        loop.othersShare = once
        await loop.send(200)
        loop.othersShare = usual
        rates.push(await loop.send(1_500))
      }
      return rates
    }
    // A spike, as from garbage collection, then a gap in the foreground load.
    expect(Math.min(...(await behind(0, 0.5)))).toBeGreaterThan(60 * MIB)
    expect(Math.max(...(await behind(0.5, 0)))).toBeLessThan(45 * MIB)
  })

  test('a small snapshot never pauses', async () => {
    const loop = new Loop()
    await loop.pace.take(CHUNK)
    expect(loop.nowMs).toBe(0)
  })
})

test.each([
  ['a move of a busy node', 0.15, false, 8],
  ['a repair of a busy node', 0.15, true, 40],
  ['a move of an idle node', 0, false, 128],
])('the rate of %s', async (_what, othersShare, isUrgent, expected) => {
  const loop = new Loop({}, { repairBytesPerSecond: 40 * MIB })
  loop.othersShare = othersShare
  const share = (await loop.send(30_000, 1, isUrgent)) / MIB / expected
  expect(share).toBeGreaterThan(0.85)
  expect(share).toBeLessThan(1.05)
})

test.each([
  [2, 40, false, 2],
  [2, 40, true, 40],
  [64, 40, false, 64],
  [64, 40, true, 64],
])(
  'with rates of %i and %i MiB/s, a busy node sends a snapshot (urgent: %s) at %i MiB/s',
  async (copy, repair, isUrgent, expected) => {
    const loop = new Loop({}, { copyBytesPerSecond: copy * MIB, repairBytesPerSecond: repair * MIB })
    loop.othersShare = 0.5
    const share = (await loop.send(30_000, 1, isUrgent)) / MIB / expected
    expect(share).toBeGreaterThan(0.9)
    expect(share).toBeLessThan(1.05)
  },
)

test.each([
  [0.5, 8],
  [0, 128],
])('at a load of %d, backups and consistency checks read %i MiB/s although moves get 32', async (load, expected) => {
  const loop = new Loop({}, { copyBytesPerSecond: 32 * MIB, scanBytesPerSecond: 8 * MIB })
  loop.othersShare = load
  const share = (await loop.send(30_000, 1, 'scan')) / MIB / expected
  expect(share).toBeGreaterThan(0.85)
  expect(share).toBeLessThan(1.05)
})
