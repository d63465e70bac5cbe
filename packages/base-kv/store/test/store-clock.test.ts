import { expect, test } from '@jest/globals'
import { VirtualTime } from '@base-kv/test-kit'
import { StoreClock } from '../src/scheduler/store-clock.ts'

const TICK_MS = 50

/** `idleMs`: what the store returns after each tick. */
function start(idleMs: () => number) {
  const time = new VirtualTime()
  const ticks: number[] = []
  const begunMs = time.monotonicMs()
  const clock = new StoreClock(
    TICK_MS,
    { clock: time, timers: time },
    { tick: (nowMs) => void ticks.push(nowMs - begunMs), idleMs },
  )
  return { time, ticks, clock }
}

test('ticks regularly while a range is awake, then only when something is due', () => {
  const { time, ticks } = start(() => (ticks.length < 3 ? 0 : 10_000))
  time.advance(20_000)
  expect(ticks).toEqual([50, 100, 150, 10_150])
})

test('work that is due before the next tick waits for it', () => {
  const { time, ticks } = start(() => -5)
  time.advance(120)
  expect(ticks).toEqual([50, 100])
})

test('activity resumes regular ticks, with a single timer', () => {
  let idleMs = 10_000
  const { time, ticks, clock } = start(() => idleMs)
  time.advance(1_000)
  idleMs = 0
  clock.resume()
  time.advance(20)
  clock.resume()
  time.advance(100)
  expect(ticks).toEqual([50, 1_050, 1_100])
})

test('activity during a tick starts no second timer', () => {
  const time = new VirtualTime()
  let ticks = 0
  const clock: StoreClock = new StoreClock(
    TICK_MS,
    { clock: time, timers: time },
    {
      tick: () => {
        ticks++
        clock.resume()
      },
      idleMs: () => 200,
    },
  )
  time.advance(1_000)
  expect(ticks).toBe(5)
})

test('a stopped clock never ticks again', () => {
  const { time, ticks, clock } = start(() => 10_000)
  time.advance(60)
  clock.stop()
  clock.resume()
  time.advance(20_000)
  expect(ticks).toEqual([50])
})
