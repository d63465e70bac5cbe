import { expect, test } from '@jest/globals'
import { VirtualTime } from '../src/virtual-time.ts'

test('timers fire when they are due, and simultaneous ones in the order in which they were set', () => {
  const time = new VirtualTime(100)
  const fired: string[] = []
  const set = (delayMs: number, name: string) => time.after(delayMs, () => fired.push(`${name} ${time.monotonicMs()}`))
  set(21, 'later')
  set(20, 'first')
  time.after(10, () => set(10, 'third'))
  set(20, 'second')
  set(5, 'cancelled')()
  set(-5, 'overdue')
  time.advance(20)
  expect(fired).toEqual(['overdue 100', 'first 120', 'second 120', 'third 120'])
  time.advance(30)
  expect(fired.slice(4)).toEqual(['later 121'])
  expect([time.monotonicMs(), time.wallMs()]).toEqual([150, 150])
})

test('a timer that advances the clock does not extend the outer advance', () => {
  const time = new VirtualTime(0)
  time.after(5, () => time.advance(100))
  time.advance(10)
  expect(time.monotonicMs()).toBe(10)
})
