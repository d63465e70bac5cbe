import { expect } from '@jest/globals'
import { sleep, test } from '@base-kv/sim/stores'
import { newReservations } from '../src/call-limits.ts'

test('reservations that hang keep no room, even if they leave some', async () => {
  const reservations = newReservations(() => 10)
  void reservations.run(() => new Promise(() => {}), 9)
  await sleep(3_000)
  const startMs = performance.now()
  await Promise.all(Array.from({ length: 10 }, () => reservations.run(() => sleep(100))))
  expect(performance.now() - startMs).toBeLessThan(200)
})
