import { expect, test } from '@jest/globals'
import { KvError, logIndex, rangeId, replicaId, silentLog, storeId } from '@base-kv/base'
import { initialConfig } from '@base-kv/raft'
import { Membership } from '../src/membership/membership.ts'
import type { Done } from '../src/write/proposals.ts'
import { firstState } from '../src/range-state.ts'
import type { ReplicaTarget } from '../src/membership/replica-change.ts'

const [A, B, C] = [1, 2, 3].map((n) => storeId(`00000000-0000-4000-8000-00000000000${n}`)) as [never, never, never]
const parts = {
  merge: { underWay: false },
  waiters: { next: async () => {} },
  snapshots: { sendProgress: { begun: 0, atMs: 0 } },
} as never

const config = initialConfig([A, B])
const self = { store: A, replica: replicaId(1) }

/** The membership of a leader on A, with voters A and B. `overrides` is read lazily, so it may have getters. */
function leaderWith(changeMembers: (nowMs: number, target: ReplicaTarget) => object, overrides: object) {
  const status = () => ({ self, role: 'leader', config, commit: logIndex(9), configIndex: logIndex(5), progress: [] })
  const context = {
    id: rangeId(1n, 1n),
    aliveMs: 500,
    status,
    machine: { applied: 9 },
    raft: { wake: () => {}, role: 'leader', commit: logIndex(9), config, status, changeMembers },
    logger: silentLog,
    self,
    nowMs: () => 0,
    state: firstState(config),
    proposeRangeCommand: () => {},
    descriptorChanged: () => {},
    schedule: () => {},
    wake: () => {},
  }
  return new Membership(Object.setPrototypeOf(overrides, context), parts)
}

test('a store that an operator leaves out while it is being replaced is not brought back meanwhile', async () => {
  const changes: ReplicaTarget[] = []
  let state = { ...firstState(config), repair: { store: C, voter: true } as { store: never; voter: boolean } | null }
  let applied: Done = () => {}
  const changeMembers = (_nowMs: number, target: ReplicaTarget) => {
    changes.push(target)
    return { ok: false, reason: 'changeUnderWay' }
  }
  const membership = leaderWith(changeMembers, {
    get state() {
      return state
    },
    proposeRangeCommand: (_kind: number, _body: Uint8Array, done: Done) => void (applied = done),
  })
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
  let asked = 0
  let scheduled = 0
  const membership = leaderWith(() => ({ ok: false, reason: ++asked < 4 ? 'termNotCommitted' : 'notLeader' }), {
    schedule: () => void scheduled++,
    wake: () => void scheduled++,
  })
  await expect(membership.change({ voters: [A], learners: [] })).rejects.toMatchObject({ code: 'TryLater' })
  expect(asked).toBe(4)
  // Only to wake the group.
  expect(scheduled).toBe(1)
})

test('a store that is left out while it is being replaced counts as gone only when that is certain', async () => {
  const changeMembers = () => {
    throw new Error('the configuration must not change')
  }
  const membership = leaderWith(changeMembers, {
    state: { ...firstState(config), repair: { store: C, voter: true } },
    proposeRangeCommand: (_kind: number, _body: Uint8Array, done: Done) =>
      done(new KvError('TryLater', 'the queue is full'), null),
  })
  await expect(membership.change({ voters: [A, B], learners: [] })).rejects.toMatchObject({ code: 'TryLater' })
})
