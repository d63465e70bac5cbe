import { expect, test } from '@jest/globals'
import { type Clock, logIndex, rangeId, replicaId, silentLog, term, wholeKeySpace } from '@base-kv/base'
import { EntryType, initialConfig } from '@base-kv/raft'
import { MemoryDisk, openMemoryStorage } from '@base-kv/storage'
import { encodeCommands } from '../src/log/command-batch.ts'
import type { Coprocessor } from '../src/apply/coprocessor.ts'
import { unknownCommand } from '../src/format/unsupported-format.ts'
import { encodeState, firstState } from '../src/range-state.ts'
import { StateMachine } from '../src/apply/state-machine.ts'

const RANGE = rangeId(1n, 1n)
const clock: Clock = { monotonicMs: () => 0, wallMs: () => 0 }

/** Knows one command: it counts. */
const counter: Coprocessor = {
  check: () => null,
  mutate(kind, key, state) {
    if (kind !== 1) throw unknownCommand(kind)
    state.put(key, Uint8Array.of((state.get(key)?.[0] ?? 0) + 1))
    return new Uint8Array(0)
  },
  query: () => new Uint8Array(0),
  toSplitKey: (key) => key,
}

test('of an entry with a command that only a later release knows nothing reaches the disk: that release applies all of it', async () => {
  const disks = { log: new MemoryDisk(), data: new MemoryDisk() }
  // No flush comes by itself.
  const deps = { clock, timers: { after: () => () => {} }, log: silentLog }
  const storage = await openMemoryStorage(disks, { cluster: 'test', onPoison: () => {} }, deps)
  const state = { ...firstState(initialConfig([storage.identity.store])), confirmed: true }
  const applied = { index: logIndex(1), term: term(1) }
  await storage.createReplica(RANGE, {
    replica: replicaId(1),
    hardState: { term: term(1), vote: null, commit: logIndex(1) },
    snapshot: { ...applied, config: state.config },
    data: { boundary: wholeKeySpace, applied, state: encodeState(state) },
  })
  const machine = new StateMachine(storage.replica(RANGE), {
    ...deps,
    storage,
    coprocessor: counter,
    random: { below: () => 0 },
    changed: () => {},
    mergee: () => ({ records: () => [], end: () => {}, absorbed: () => {} }),
  })
  const command = (kind: number) => ({ kind, body: Buffer.from('k'), requestId: null })
  const data = encodeCommands([command(1), command(2)], 64)
  const entry = { index: logIndex(2), term: term(1), type: EntryType.command, data }
  expect(() => machine.apply(entry)).toThrow(expect.objectContaining({ code: 'BadConfig' }))
  // Whatever would write it meets the half of an entry first.
  expect(() => storage.data.range(RANGE).readView()).toThrow('an entry is applied and its position set in one turn')
})
