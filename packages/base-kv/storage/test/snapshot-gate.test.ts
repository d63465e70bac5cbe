import { setImmediate } from 'node:timers/promises'
import { expect, test } from '@jest/globals'
import { SnapshotGate } from '../src/level/snapshot-gate.ts'
import { seededRandom } from './fixtures.ts'

type Kind = 'read' | 'write' | 'compact'
const REQUESTS: Kind[] = ['read', 'read', 'write', 'write', 'compact']

/** An operation that runs until the test ends it. */
function request(gate: SnapshotGate, kind: Kind, onStart = () => {}) {
  let finish = () => {}
  const operation = { kind, isRunning: false, end: () => ((operation.isRunning = false), finish(), done) }
  const done = gate[kind](() => {
    operation.isRunning = true
    onStart()
    return new Promise<void>((resolve) => (finish = resolve))
  })
  return operation
}

test('a read does not wait for a write, but the next write waits for that read', async () => {
  const gate = new SnapshotGate()
  const first = request(gate, 'write')
  const read = request(gate, 'read')
  await setImmediate()
  expect([first.isRunning, read.isRunning]).toEqual([true, true])
  await first.end()
  const second = request(gate, 'write')
  const later = request(gate, 'read')
  await setImmediate()
  expect([second.isRunning, later.isRunning]).toEqual([false, true])
  await read.end()
  await setImmediate()
  expect(second.isRunning).toBe(true)
})

test('during a manual compaction, reads and writes alternate', async () => {
  const gate = new SnapshotGate()
  request(gate, 'compact')
  const first = request(gate, 'write')
  const read = request(gate, 'read')
  await setImmediate()
  expect([first.isRunning, read.isRunning]).toEqual([true, false])
  await first.end()
  const second = request(gate, 'write')
  await setImmediate()
  expect([second.isRunning, read.isRunning]).toEqual([false, true])
})

test('a manual compaction waits for the write in flight', async () => {
  const gate = new SnapshotGate()
  const write = request(gate, 'write')
  const compaction = request(gate, 'compact')
  await setImmediate()
  expect(compaction.isRunning).toBe(false)
  await write.end()
  await setImmediate()
  expect(compaction.isRunning).toBe(true)
})

test('in random schedules no snapshot is older than a table, and every operation runs', async () => {
  for (let seed = 1; seed <= 200; seed++) {
    const below = seededRandom(seed)
    const gate = new SnapshotGate()
    const pending = new Set<ReturnType<typeof request>>()
    const snapshots = new Map<object, number>()
    // LevelDB's last sequence number, and the highest one that may be in a table.
    let [written, flushed, isWriteVisible] = [0, 0, false]
    const running = (kind: Kind) => [...pending].some((one) => one.kind === kind && one.isRunning)
    for (let step = 0; step < 60 || pending.size > 0; step++) {
      const kind = step < 60 ? REQUESTS[below(2 * REQUESTS.length)] : undefined
      if (kind !== undefined && !(kind === 'write' && [...pending].some((one) => one.kind === 'write'))) {
        const key = {}
        const operation = request(gate, kind, () => {
          if (kind === 'read') snapshots.set(key, written)
          if (kind === 'write') [flushed, isWriteVisible] = [written, false]
        })
        const { end } = operation
        operation.end = () => {
          snapshots.delete(key)
          if (kind === 'write' && !isWriteVisible) written++
          return end()
        }
        pending.add(operation)
      } else {
        const candidates = [...pending].filter(({ isRunning }) => isRunning)
        expect({ seed, isStuck: pending.size > 0 && candidates.length === 0 }).toEqual({ seed, isStuck: false })
        const operation = candidates[below(candidates.length || 1)]
        if (operation) await (pending.delete(operation), operation.end())
      }
      await setImmediate()
      if (running('write') && !isWriteVisible && below(2) === 0) [written, isWriteVisible] = [written + 1, true]
      if (running('compact')) flushed = written
      expect({ seed, older: [...snapshots.values()].filter((at) => at < flushed) }).toEqual({ seed, older: [] })
    }
  }
})
