import { expect, test } from '@jest/globals'
import { KvError, logIndex, rangeId, replicaId, silentLog, storeId } from '@base-kv/base'
import { initialConfig, type RaftMachine } from '@base-kv/raft'
import { Membership } from '../src/membership/membership.ts'
import type { Done } from '../src/write/proposals.ts'
import { firstState } from '../src/range-state.ts'
import type { ReplicaTarget } from '../src/membership/replica-change.ts'

const [A, B, C] = [1, 2, 3].map((n) => storeId(`00000000-0000-4000-8000-00000000000${n}`)) as [never, never, never]
const parts = { merge: { underWay: false }, waiters: { next: async () => {} } } as never

test('a store that an operator leaves out while it is being replaced is not brought back meanwhile', async () => {
  const config = initialConfig([A, B])
  const self = { store: A, replica: replicaId(1) }
  const changes: ReplicaTarget[] = []
  const status = { self, role: 'leader', config, commit: logIndex(9), configIndex: logIndex(5), progress: [] }
  const raft = {
    wake: () => {},
    role: 'leader',
    commit: logIndex(9),
    config,
    status: () => status,
    changeMembers: (_nowMs: number, target: ReplicaTarget) => {
      changes.push(target)
      return { ok: false, reason: 'changeUnderWay' }
    },
  } as unknown as RaftMachine
  let state = { ...firstState(config), repair: { store: C, voter: true } as { store: never; voter: boolean } | null }
  let applied: Done = () => {}
  const membership = new Membership(
    {
      id: rangeId(1n, 1n),
      aliveMs: 500,
      status: () => raft.status(0),
      machine: { applied: 9 },
      raft,
      logger: silentLog,
      self,
      nowMs: () => 0,
      get state() {
        return state
      },
      proposeRangeCommand: (_kind: number, _body: Uint8Array, done: Done) => void (applied = done),
      schedule: () => {},
      wake: () => {},
    } as never,
    parts,
  )
  const changed = membership.change({ voters: [A, B], learners: [] })
  await new Promise((resolve) => setImmediate(resolve))
  membership.repair(0)
  expect(changes).toEqual([])
  state = { ...state, repair: null }
  applied(null, new Uint8Array(0))
  await changed
  membership.repair(0)
  expect(changes).toEqual([])
  expect(membership.idle).toBe(true)
})

test('a change that the core refuses for now waits for a Ready cycle without scheduling one, which would spin', async () => {
  const config = initialConfig([A, B])
  const self = { store: A, replica: replicaId(1) }
  let asked = 0
  let scheduled = 0
  const raft = {
    wake: () => {},
    role: 'leader',
    commit: logIndex(9),
    config,
    status: () => ({ self, role: 'leader', config, commit: logIndex(9), configIndex: logIndex(5), progress: [] }),
    changeMembers: () => ({ ok: false, reason: ++asked < 4 ? 'termNotCommitted' : 'notLeader' }),
  } as unknown as RaftMachine
  const membership = new Membership(
    {
      id: rangeId(1n, 1n),
      aliveMs: 500,
      status: () => raft.status(0),
      machine: { applied: 9 },
      raft,
      logger: silentLog,
      self,
      nowMs: () => 0,
      get state() {
        return firstState(config)
      },
      proposeRangeCommand: () => {},
      schedule: () => void scheduled++,
      wake: () => void scheduled++,
    } as never,
    parts,
  )
  await expect(membership.change({ voters: [A], learners: [] })).rejects.toMatchObject({ code: 'TryLater' })
  expect(asked).toBe(4)
  // Only to wake the group.
  expect(scheduled).toBe(1)
})

test('a store that is left out while it is being replaced counts as gone only when that is certain', async () => {
  const config = initialConfig([A, B])
  const self = { store: A, replica: replicaId(1) }
  const raft = {
    wake: () => {},
    role: 'leader',
    commit: logIndex(9),
    config,
    status: () => ({ self, role: 'leader', config, commit: logIndex(9), configIndex: logIndex(5), progress: [] }),
  } as unknown as RaftMachine
  const membership = new Membership(
    {
      id: rangeId(1n, 1n),
      aliveMs: 500,
      status: () => raft.status(0),
      machine: { applied: 9 },
      raft,
      logger: silentLog,
      self,
      nowMs: () => 0,
      get state() {
        return { ...firstState(config), repair: { store: C, voter: true } }
      },
      proposeRangeCommand: (_kind: number, _body: Uint8Array, done: Done) =>
        done(new KvError('TryLater', 'too much waits already'), null),
      schedule: () => {},
      wake: () => {},
    } as never,
    parts,
  )
  await expect(membership.change({ voters: [A, B], learners: [] })).rejects.toMatchObject({ code: 'TryLater' })
})
