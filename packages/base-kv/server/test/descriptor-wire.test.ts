import { expect, test } from '@jest/globals'
import { hostId, logIndex, type RangeId, storeId, term } from '@base-kv/base'
import type { RangeDescriptor } from '@base-kv/landscape'
import { v1 } from '@base-kv/protocol'
import { describedToWire } from '../src/descriptor-wire.ts'
import { storeFromWire } from '../src/index.ts'

const [one, two] = [1, 2].map((n) => storeId(`00000000-0000-4000-8000-00000000000${n}`)) as [never, never]

const range: RangeDescriptor = {
  id: '7_1' as RangeId,
  ver: { high: 3, low: 1 },
  boundary: { start: Uint8Array.of(0, 255), end: null },
  state: 'ConfigChanging',
  role: 'Leader',
  config: { voters: [one], learners: [two], nextVoters: [one, two], nextLearners: [] },
  term: term(4),
  leader: one,
  commit: logIndex(90),
  applied: logIndex(89),
  flushed: logIndex(80),
  lastIndex: logIndex(91),
  lastTerm: term(3),
  snapshotIndex: logIndex(10),
  requestPosition: 12,
  progress: [{ store: two, match: logIndex(5), state: 'snapshot', silentMs: 40 }],
  fact: Uint8Array.of(1),
  hints: [
    {
      type: 'kv_io_mutation',
      load: { ioDensity: 9, ioLatencyNanos: 8, avgLatencyNanos: 7, reads: 6, writes: 5, bytes: 4, keys: 3 },
      splitKey: Uint8Array.of(9),
    },
  ],
  replicasDiffer: true,
  damage: '',
  statistics: { dataSize: 100, keys: 2 },
  hlc: 77n,
}

test('a store descriptor survives encoding and decoding', () => {
  const { id, host, name, node, address, attributes, leaving, lowSpace, statistics, hlc } = {
    id: one,
    host: hostId('run-1'),
    name: 'kv.store',
    node: 'n1',
    address: '127.0.0.1:7701',
    attributes: { zone: 'west' },
    leaving: 'pauses',
    lowSpace: true,
    statistics: { 'cpu.usage': 0.25, 'disk.free': 10, 'disk.total': 20, 'disk.stalledMs': 0 },
    hlc: 78n,
  }
  const wire = { id, hostId: host, name, node, address, attributes, leaving, lowSpace, statistics, hlc: String(hlc) }
  const bytes = v1.StoreDescriptor.encode({ ...wire, ranges: [describedToWire(range)] }).finish()
  const back = storeFromWire(v1.StoreDescriptor.decode(bytes))
  expect(plain(back)).toEqual(
    plain({ id, host, name, node, address, attributes, leaving, lowSpace, statistics, hlc, ranges: [range] }),
  )
})

/** Compares bytes regardless of their class. */
function plain(value: unknown): unknown {
  if (value instanceof Uint8Array) return [...value]
  if (Array.isArray(value)) return value.map(plain)
  if (typeof value !== 'object' || value === null) return value
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, plain(part)]))
}

test('invalid parts are dropped', () => {
  const store = { id: one, hostId: 'run-1', name: 'kv.store', address: '127.0.0.1:7701' }
  expect(storeFromWire({})).toBeUndefined()
  expect(storeFromWire({ ...store, id: 'n1' })).toBeUndefined()
  expect(storeFromWire({ ...store, hostId: 'x'.repeat(65) })).toBeUndefined()
  const ranges = [
    { id: 'none', state: 'Normal', role: 'Leader' },
    { id: '7_1', state: 'Sleeping', role: 'Leader' },
    { id: '7_2', state: 'Normal', role: 'Follower', term: -1, commitIndex: 2 ** 60, leader: 'n1', hlc: 'soon' },
  ]
  const [only, ...others] = storeFromWire({ ...store, ranges })?.ranges ?? []
  expect(others).toEqual([])
  expect(only).toMatchObject({ id: '7_2', term: 0, commit: 0, leader: null, hlc: 0n })
})
