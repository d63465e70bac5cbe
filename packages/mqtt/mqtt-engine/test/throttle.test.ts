import { expect } from '@jest/globals'
import { sleep, test } from '@base-kv/sim/stores'
import { Throttle } from '../src/throttle.ts'

test('steps start in order and in bounded numbers, and fail separately', async () => {
  const [throttle, started] = [new Throttle(), [] as number[]]
  let [running, most] = [0, 0]
  const step = async (at: number): Promise<number> => {
    started.push(at)
    most = Math.max(most, ++running)
    await sleep(600)
    running--
    if (at === 700) throw new Error('failed')
    return at
  }
  const all = Array.from({ length: 2_000 }, (_, at) => at)
  const results = await Promise.all(all.map((at) => throttle.run(() => step(at)).catch(() => -1)))
  expect({ started, most, results }).toEqual({ started: all, most: 512, results: all.with(700, -1) })
})

test('steps that hang do not block the others', async () => {
  const throttle = new Throttle()
  for (let at = 0; at < 600; at++) void throttle.run(() => new Promise(() => {}))
  const startMs = performance.now()
  expect((await throttle.run(async () => performance.now())) - startMs).toBeLessThan(1_100)
})
