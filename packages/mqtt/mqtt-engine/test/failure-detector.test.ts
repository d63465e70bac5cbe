import { expect, test } from '@jest/globals'
import { FailureDetector } from '../src/sessions/failure-detector.ts'
import type { Listener } from '../src/host.ts'

const HEARTBEAT_MS = 2_000

function start() {
  let nowMs = 1_000_000_000
  const listeners = new Map<string, Listener>()
  const mq = { on: (topic: string, listener: Listener) => listeners.set(topic, listener) }
  const detector = new FailureDetector({ id: 'b1', heartbeatMs: HEARTBEAT_MS, mq }, () => nowMs)
  const hear = (event: string, name: string) => listeners.get(`$SYS/+/${event}`)!({ payload: name }, () => {})
  const advance = (heartbeats: number) => void (nowMs += heartbeats * HEARTBEAT_MS)
  /** Delivers a heartbeat of this broker and of each of the others. */
  const receive = (...others: string[]) => {
    for (const name of ['b1', ...others]) hear('heartbeat', name)
  }
  const beat = (times: number, ...others: string[]) => {
    for (let i = 0; i < times; i++) {
      advance(1)
      receive(...others)
    }
  }
  return { detector, receive, advance, beat, hear }
}

test('a new broker declares no other dead until it has listened for a full timeout', () => {
  const { detector, receive, beat } = start()
  expect(detector.isDead('b2')).toBe(false)
  receive()
  beat(3, 'b3')
  expect(detector.isDead('b2')).toBe(false)
  beat(1, 'b3')
  expect([detector.isDead('b2'), detector.liveBrokers]).toEqual([true, ['b3']])
})

test.each([
  { what: 'a pause or a forward clock step', heartbeats: 10 },
  { what: 'a backward clock step', heartbeats: -10 },
])('after $what, a broker waits a full timeout before it declares another dead', ({ heartbeats }) => {
  const { detector, receive, advance, beat } = start()
  receive('b2', 'b3')
  beat(5, 'b2', 'b3')
  advance(heartbeats)
  expect(detector.liveBrokers).toEqual(['b2', 'b3'])
  receive()
  expect(detector.liveBrokers).toEqual(['b2', 'b3'])
  beat(3, 'b3')
  expect(detector.liveBrokers).toEqual(['b2', 'b3'])
  beat(1, 'b3')
  expect([detector.liveBrokers, detector.isDead('b2')]).toEqual([['b3'], true])
})

test('a broker that has stopped is dead at once, until it starts again', () => {
  const { detector, beat, hear } = start()
  beat(5, 'b2')
  hear('stopped', 'b2')
  expect([detector.isDead('b2'), detector.deadForMs('b2')]).toEqual([true, 0])
  beat(5)
  expect(detector.deadForMs('b2')).toBe(4 * HEARTBEAT_MS)
  hear('birth', 'b2')
  expect([detector.isDead('b2'), detector.deadForMs('b2')]).toEqual([false, 0])
})
