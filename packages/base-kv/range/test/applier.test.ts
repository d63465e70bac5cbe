/** The apply loop, with a stub state machine. */
import { expect, test } from '@jest/globals'
import { type LogIndex, logIndex, rangeId, replicaId, storeIdFromBytes, term } from '@base-kv/base'
import { type Entry, EntryType, type LogReader } from '@base-kv/raft'
import { Applier } from '../src/apply/applier.ts'

const log: LogReader = {
  entries: (from, to) =>
    Array.from({ length: to - from + 1 }, (_, i): Entry => {
      return { index: logIndex(from + i), term: term(1), type: EntryType.command, data: new Uint8Array(0) }
    }),
  term: () => term(1),
  outline: () => [],
}

test('a large apply backlog yields to other ranges, then continues', () => {
  let nowMs = 0
  let scheduled = 0
  const machine = {
    applied: 0 as LogIndex,
    state: null,
    service: { committed() {} },
    apply(entry: Entry) {
      nowMs += 20
      machine.applied = entry.index
      return { answers: [], needsPosition: null, stateChanged: false, split: null, absorbed: null }
    },
  }
  const deps = {
    nowMs: () => nowMs,
    machine,
    raftLog: log,
    proposals: { applied: () => null },
    storage: { data: { hasRoom: true } },
    schedule: () => scheduled++,
    closed: null,
    isLeader: true,
  }
  const self = { store: storeIdFromBytes(new Uint8Array(16)), replica: replicaId(1) }
  const applier = new Applier({ ...deps, id: rangeId(1n, 0n), self } as never, {} as never)
  applier.queue.push(log.entries(logIndex(1), logIndex(10), 1_000))
  const turns: number[] = []
  for (let before = 0; applier.run(); before = machine.applied) turns.push(machine.applied - before)
  expect(turns).toEqual([3, 3, 3, 1])
  expect(scheduled).toBe(3)
})
