import { describe, expect, test } from '@jest/globals'
import { logIndex, replicaId, type StoreId, storeId } from '@base-kv/base'
import { type ChangeResult, type Member, type RaftStatus, type Role } from '@base-kv/raft'
import {
  changeReplicas,
  NewReplicaFailed,
  type ReplicaChangeHost,
  type ReplicaTarget,
} from '../src/membership/replica-change.ts'

const id = (n: number): StoreId => storeId(`00000000-0000-4000-8000-00000000000${n}`)
const [A, B, C, D] = [id(1), id(2), id(3), id(4)]

/** A leader on A that commits every change at once. The test decides when followers catch up. */
class Leader implements ReplicaChangeHost {
  voters: StoreId[] = [A, B, C]
  learners: StoreId[] = []
  role: Role = 'leader'
  readonly behind = new Map<StoreId, number>()
  readonly gone = new Set<StoreId>()
  readonly changes: ReplicaTarget[] = []
  result: (() => ChangeResult | null) | null = null
  onTurn: () => void = () => {}
  ms = 0
  turnMs = 60_000
  index = 5
  silentMs = 1
  dataBytes = 0

  status(): RaftStatus {
    const member = (store: StoreId): Member => ({ store, replica: replicaId(1) })
    return {
      self: member(A),
      role: this.role,
      commit: logIndex(this.index),
      configIndex: logIndex(this.index),
      lastIndex: logIndex(10_000),
      config: {
        voters: this.voters.map(member),
        learners: this.learners.map(member),
        nextVoters: [],
        nextLearners: [],
      },
      progress: [...this.voters, ...this.learners]
        .filter((store) => store !== A)
        .map((store) => ({
          member: member(store),
          voter: this.voters.includes(store),
          match: logIndex(10_000 - (this.behind.get(store) ?? 0)),
          next: logIndex(10_001),
          state: 'replicate',
          inflight: 0,
          silentMs: this.silentMs,
        })),
    } as unknown as RaftStatus
  }

  changeMembers(target: ReplicaTarget): ChangeResult {
    const refused = this.result?.()
    if (refused) return refused
    this.changes.push(target)
    for (const store of [...target.voters, ...target.learners]) {
      if (!this.voters.includes(store) && !this.learners.includes(store)) this.behind.set(store, 5_000)
    }
    this.voters = [...target.voters]
    this.learners = [...target.learners]
    this.index++
    if (!target.voters.includes(A)) this.role = 'follower'
    return { ok: true, index: logIndex(this.index), term: 1 as never }
  }

  nodeOf = (store: string) => `n${store.at(-1)}`
  isGone({ store }: Member): boolean {
    return this.gone.has(store)
  }

  sendProgress = () => ({ begun: 0, atMs: 0 })
  cancellation = () => null
  lags = (_store: StoreId) => false

  async nextTurn(): Promise<void> {
    this.ms += this.turnMs
    this.onTurn()
  }

  nowMs(): number {
    return this.ms
  }
}

describe('a change of replicas', () => {
  test('lets new replicas catch up as learners before they vote', async () => {
    const leader = new Leader()
    let turns = 0
    leader.onTurn = () => {
      if (++turns === 3) leader.behind.set(D, 10)
    }
    await changeReplicas(leader, { voters: [A, B, D], learners: [C] })
    expect(leader.changes).toEqual([
      { voters: [A, B, C], learners: [D] },
      { voters: [A, B, D], learners: [C] },
    ])
    expect(turns).toBe(3)
  })

  test('waits for a learner that is to vote', async () => {
    const leader = new Leader()
    leader.learners = [D]
    leader.behind.set(D, 5_000)
    let changesWhileLagging: number | undefined
    leader.onTurn = () => {
      changesWhileLagging ??= leader.changes.length
      leader.behind.set(D, 0)
    }
    await changeReplicas(leader, { voters: [A, B, C, D], learners: [] })
    expect(changesWhileLagging).toBe(0)
    expect(leader.changes).toEqual([{ voters: [A, B, C, D], learners: [] }])
  })

  test('whose new replica does not catch up is rolled back after ten minutes', async () => {
    const leader = new Leader()
    await expect(changeReplicas(leader, { voters: [A, B, C, D], learners: [] })).rejects.toMatchObject({
      code: 'TryLater',
    })
    expect([leader.voters, leader.learners]).toEqual([[A, B, C], []])
  })

  test('whose new replica is lost is rolled back at once', async () => {
    const leader = new Leader()
    leader.gone.add(D)
    await expect(changeReplicas(leader, { voters: [A, B, C, D], learners: [] })).rejects.toMatchObject({
      message: expect.stringContaining('node n4 cannot hold'),
    })
    expect(leader.ms).toBe(0)
    expect(leader.learners).toEqual([])
  })

  test('is rolled back although the core is not ready for that at once', async () => {
    const leader = new Leader()
    leader.gone.add(D)
    let refusals = 0
    leader.result = () =>
      leader.learners.includes(D) && ++refusals < 4 ? { ok: false, reason: 'termNotCommitted' } : null
    await expect(changeReplicas(leader, { voters: [A, B, C, D], learners: [] })).rejects.toMatchObject({
      message: expect.stringContaining('node n4 cannot hold'),
    })
    expect([refusals, leader.learners]).toEqual([4, []])
  })

  test('whose new replica does not respond is rolled back', async () => {
    const leader = new Leader()
    leader.turnMs = 1_000
    leader.onTurn = () => {
      leader.silentMs = leader.ms
    }
    const change = changeReplicas(leader, { voters: [A, B, C, D], learners: [] })
    await expect(change).rejects.toBeInstanceOf(NewReplicaFailed)
    await expect(change).rejects.toMatchObject({
      code: 'TryLater',
      message: expect.stringContaining('is unreachable'),
    })
    expect(leader.ms).toBeGreaterThan(10_000)
    expect(leader.ms).toBeLessThan(30_000)
    expect(leader.learners).toEqual([])
  })

  test('waits for a new replica that hibernated or restarts meanwhile', async () => {
    const leader = new Leader()
    leader.turnMs = 1_000
    leader.silentMs = 3_600_000
    leader.onTurn = () => {
      if (leader.ms === 10_000) leader.silentMs = 1
      if (leader.ms === 500_000) leader.behind.clear()
    }
    await changeReplicas(leader, { voters: [A, B, C, D], learners: [] })
    expect(leader.voters).toEqual([A, B, C, D])
  })

  test('ends when leadership moves, and touches nothing any more', async () => {
    const leader = new Leader()
    leader.onTurn = () => {
      leader.role = 'follower'
    }
    await expect(changeReplicas(leader, { voters: [A, B, C, D], learners: [] })).rejects.toMatchObject({
      code: 'TryLater',
    })
    expect(leader.changes).toHaveLength(1)
  })

  test('that removes the leader, even the only voter, is committed by that leader', async () => {
    const leader = new Leader()
    leader.voters = [A]
    leader.onTurn = () => leader.behind.clear()
    await changeReplicas(leader, { voters: [D], learners: [] })
    expect(leader.changes).toEqual([
      { voters: [A], learners: [D] },
      { voters: [D], learners: [] },
    ])
  })

  test('to what is there already changes nothing', async () => {
    const leader = new Leader()
    await changeReplicas(leader, { voters: [C, A, B], learners: [] })
    expect(leader.changes).toEqual([])
  })

  test.each([
    ['changeUnderWay', 'TryLater'],
    ['badConfig', 'BadRequest'],
    ['newVoter', 'BadRequest'],
    ['notLeader', 'TryLater'],
  ] as const)('that the core refuses with %s fails with %s', async (reason, code) => {
    const leader = new Leader()
    leader.result = () => ({ ok: false, reason })
    await expect(changeReplicas(leader, { voters: [A, B], learners: [] })).rejects.toMatchObject({ code })
  })

  test('is asked again while the core is not ready', async () => {
    const leader = new Leader()
    let asked = 0
    leader.result = () => (++asked < 4 ? { ok: false, reason: 'termNotCommitted' } : null)
    await changeReplicas(leader, { voters: [A, B], learners: [] })
    expect(leader.voters).toEqual([A, B])
  })
})

test.each([
  ['makes progress finishes', () => 1, 'finished'],
  ['keeps starting again times out', (minutes: number) => minutes, 'TryLater'],
])('a copy of hours that %s', async (_name, begunBy, outcome) => {
  const leader = new Leader()
  const sendProgress = () => ({ begun: begunBy(leader.ms / 60_000), atMs: leader.ms })
  leader.onTurn = () => void leader.behind.set(D, leader.ms < 3 * 3_600_000 ? 5_000 : 0)
  const change = changeReplicas(Object.assign(leader, { sendProgress }), { voters: [A, B, D], learners: [] })
  expect(
    await change.then(
      () => 'finished',
      ({ code }) => code,
    ),
  ).toBe(outcome)
})
