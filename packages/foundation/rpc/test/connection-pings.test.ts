/** Idle clients must not keep a node busy, and vanished ones must not keep their connection slot. */
import type { Http2Session } from 'node:http2'
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { ConnectionPings } from '../src/connection-pings.ts'

const TURN_MS = 1_000

class Connection {
  socket = { bytesRead: 0, bytesWritten: 0 }
  pings = 0
  destroyed = false
  answers = true

  ping(answered: () => void): void {
    this.pings++
    if (this.answers) answered()
  }

  destroy(): void {
    this.destroyed = true
  }
}

beforeEach(() => void jest.useFakeTimers())
afterEach(() => void jest.useRealTimers())

function watched(busy: readonly Connection[], idle: readonly Connection[]): ConnectionPings {
  const sessions = new Set(busy as unknown as readonly Http2Session[])
  const pings = new ConnectionPings(TURN_MS, (session) => sessions.has(session))
  for (const connection of [...busy, ...idle]) pings.watch(connection as unknown as Http2Session)
  return pings
}

test('a connection with calls is pinged every interval, an idle one less and less often', () => {
  const [busy, idle] = [new Connection(), new Connection()]
  watched([busy], [idle])
  jest.advanceTimersByTime(160 * TURN_MS)
  expect(busy.pings).toBe(160)
  expect(idle.pings).toBeGreaterThan(8)
  expect(idle.pings).toBeLessThan(15)
})

test('a connection that does not answer is closed at the next interval, idle or not', () => {
  const [busy, idle] = [new Connection(), new Connection()]
  busy.answers = idle.answers = false
  watched([busy], [idle])
  jest.advanceTimersByTime(TURN_MS)
  expect([busy.destroyed, idle.destroyed]).toEqual([false, false])
  jest.advanceTimersByTime(TURN_MS)
  expect([busy.destroyed, idle.destroyed]).toEqual([true, true])
})

test('no timer runs without connections', () => {
  const connection = new Connection()
  watched([], [connection]).forget(connection as unknown as Http2Session)
  expect(jest.getTimerCount()).toBe(0)
})

test('a client gets time to download what was sent before the ping, but not forever', () => {
  const slow = new Connection()
  slow.answers = false
  slow.socket.bytesWritten = 800_000
  watched([slow], [])
  jest.advanceTimersByTime(90 * TURN_MS)
  expect(slow.destroyed).toBe(false)
  jest.advanceTimersByTime(20 * TURN_MS)
  expect(slow.destroyed).toBe(true)
})
