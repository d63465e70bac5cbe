import { expect, test } from '@jest/globals'
import { StarvationWatch } from '../src/starvation.ts'

/** Each step lasts `forMs`, in which the node waits for a CPU for `waitsMs`. */
function watch(...steps: [forMs: number, waitsMs: number | undefined][]): StarvationWatch {
  let [nowMs, waitedMs] = [0, 7_000 as number | undefined]
  const starvation = new StarvationWatch({
    nodes: () => [{ name: 'n1', pid: 1 }],
    nowMs: () => nowMs,
    waitedMs: () => waitedMs,
  })
  starvation.stop()
  for (const [forMs, waitsMs] of steps) {
    nowMs += forMs
    waitedMs = waitsMs === undefined ? undefined : (waitedMs ?? 0) + waitsMs
    starvation.sample()
  }
  return starvation
}

test('a node is starved while it waits for a CPU most of the time', () => {
  const { hindrances, totalMs } = watch([500, 0], [500, 200], [500, 450], [500, 10])
  expect({ hindrances, totalMs }).toEqual({ hindrances: [{ name: 'n1', fromMs: 1_000, toMs: 1_500 }], totalMs: 500 })
})

test('a stall of the whole machine counts, also without scheduler statistics', () => {
  expect(watch([500, undefined], [4_000, undefined], [600, undefined]).hindrances).toEqual([
    { name: 'n1', fromMs: 500, toMs: 4_500 },
  ])
})

test('starvation postpones a deadline, but not for ever', () => {
  const starvation = watch([3_000, undefined])
  const deadline = starvation.deadlineIn(1_000)
  const firstMs = deadline()
  starvation.totalMs += 2_000
  expect(deadline() - firstMs).toBeCloseTo(2_000)
  starvation.totalMs += 60_000
  expect(deadline() - firstMs).toBeCloseTo(4_000)
})
