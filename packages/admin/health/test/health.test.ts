import { describe, expect, test } from '@jest/globals'
import type { SnapshotClient } from '@base-kv/client/internal'
import type { v1 } from '@base-kv/protocol'
import {
  assessHealth,
  type ClusterObservation,
  decommissionObstacles,
  drainObstacles,
  missingReplicas,
  planRemoval,
  type RangeView,
  recoverCluster,
  recoveryRefusal,
  stopObstacles,
} from '../src/index.ts'

interface RangeSpec {
  voters: string
  next?: string
  start?: string
  end?: string
  on?: Record<string, v1.RangeDescriptor.$Properties>
}

/** Each letter is a store. `A` is the store that node `a` had before its disk was replaced. The first live voter leads. */
function cluster(up: string, ...ranges: RangeSpec[]): ClusterObservation {
  const replicasOn = (store: string) =>
    ranges.flatMap(({ voters, next = '', start, end, on }, at) => {
      if (!(voters + next).includes(store)) return []
      return {
        id: `1_${at}`,
        role: voters.split('').find((voter) => up.includes(voter)) === store ? 'Leader' : 'Follower',
        startKey: start ? Buffer.from(start) : null,
        endKey: end ? Buffer.from(end) : null,
        config: { voters: voters.split(''), nextVoters: next.split('') },
        commitIndex: 9_000,
        lastIndex: 9_000,
        ...on?.[store],
      }
    })
  const known = ranges.flatMap(({ voters, next = '' }) => (voters + next).split(''))
  return {
    stores: up.split('').map((id) => ({ id, name: 'kv', node: id, address: id, epoch: '1', ranges: replicasOn(id) })),
    members: known.map((id) => ({ id, service: 'kv', node: id.toLowerCase(), address: id })),
    votersPerRange: new Map([['kv', 3]]),
  }
}

describe('health', () => {
  test.each([
    ['active', 'node decommission c'],
    ['drained', 'node decommission c'],
    ['decommissioning', 'need not be started'],
  ] as const)('a missing %s node can be given up only with a quorum and a spare node', (lifecycle, advice) => {
    const hintWith = (up: string) =>
      assessHealth({ ...cluster(up, { voters: 'abc' }), lifecycles: new Map([['c', lifecycle]]) }).problems.find(
        ({ node }) => node === 'c',
      )?.hint
    expect(hintWith('abd')).toContain(advice)
    expect(hintWith('ab')).not.toContain('node decommission')
    expect(hintWith('a')).toMatch(/^start it; /)
  })

  test('a spare node without disk space cannot take the place of a missing one', () => {
    const observation = cluster('abd', { voters: 'abc' })
    Object.assign(observation.stores[2]!, { lowSpace: true })
    expect(assessHealth(observation).problems[0]?.hint).toMatch(/add a node to take its replicas$/)
  })

  test.each(['abc', 'abC', 'abd'])('an election among a quorum of %s does not suggest a recovery', (voters) => {
    const [problem] = assessHealth(cluster('abc', { voters, on: { a: { role: 'Candidate', stalled: true } } })).problems
    expect(problem).toMatchObject({ code: 'RangeUnavailable', hint: expect.stringContaining('an election') })
  })

  test.each([
    ['all voters', cluster('abc', { voters: 'abc' }), 'healthy', 1, []],
    ['a single node', cluster('a', { voters: 'a' }), 'healthy', 0, []],
    ['a dead voter', cluster('ab', { voters: 'abc' }), 'degraded', 0, ['NodeDown', 'UnderReplicated']],
    ['an empty replacement', cluster('abc', { voters: 'abC' }), 'degraded', 0, ['UnderReplicated']],
    ['too few voters', cluster('abc', { voters: 'a' }), 'degraded', 0, ['UnderReplicated']],
    [
      'a corrupt voter',
      cluster('abc', { voters: 'abc', on: { c: { damage: 'x' } } }),
      'degraded',
      0,
      ['ReplicaCorrupt', 'UnderReplicated'],
    ],
    [
      'a leader without a quorum',
      cluster('abc', { voters: 'aBC' }),
      'unavailable',
      0,
      ['RangeUnavailable', 'UnderReplicated'],
    ],
  ])('%s', (_, observation, status, faultTolerance, codes) => {
    expect(assessHealth(observation)).toMatchObject({
      status,
      faultTolerance,
      problems: codes.map((code) => ({ code })),
    })
  })

  test.each([
    ['bc', null, 'g'],
    ['ac', 'g', 'm'],
    ['ab', 'm', null],
    ['', null, null],
  ])('with "%s" up, the keys from %s to %s are unserved', (up, startKey, endKey) => {
    const ranges = [
      { voters: 'a', end: 'g' },
      { voters: 'b', start: 'g', end: 'm' },
      { voters: 'c', start: 'm' },
    ]
    const { status, problems } = assessHealth(cluster(up, ...ranges))
    expect(status).toBe('unavailable')
    expect(problems[0]).toMatchObject({ code: 'KeysUnserved', startKey, endKey })
  })

  test.each([
    ['LowDisk', { lowSpace: true }],
    ['IdentityConflict', { node: 'a' }],
    ['IdentityConflict', { epoch: '2' }],
  ])('%s for a store with %j', (code, change) => {
    const observation = cluster('abcd', { voters: 'abc' })
    Object.assign(observation.stores[3]!, change)
    expect(assessHealth(observation)).toMatchObject({ status: 'degraded', problems: [{ code }] })
  })
})

describe('node checks', () => {
  const lagging = cluster('abc', { voters: 'abc', on: { c: { applyLagMs: 10_000 } } })

  test('a node is ready only with its replicas', () => {
    expect(missingReplicas(cluster('abc', { voters: 'abC' }), 'c', false)).toHaveLength(1)
    expect(missingReplicas(cluster('abc', { voters: 'abC', next: 'abc' }), 'c', false)).toHaveLength(1)
    expect(missingReplicas(lagging, 'c', false)).toHaveLength(1)
    expect(missingReplicas(cluster('abd', { voters: 'abc' }), 'd', true)).toHaveLength(1)
    expect(missingReplicas(cluster('abd', { voters: 'abc' }), 'd', false)).toEqual([])
    expect(missingReplicas(cluster('abcd', { voters: 'abc' }), 'd', true)).toEqual([])
  })

  test('a node can stop only if caught-up voters keep every majority', () => {
    expect(stopObstacles(cluster('abc', { voters: 'abc' }), 'a')).toEqual([])
    expect(stopObstacles(cluster('ab', { voters: 'abc' }), 'c')).toEqual([])
    expect(stopObstacles(cluster('ab', { voters: 'abc' }), 'a')).toHaveLength(1)
    expect(stopObstacles(lagging, 'b')).toHaveLength(1)
    expect(stopObstacles(cluster('abc', { voters: 'abc', next: 'abd' }), 'b')).toHaveLength(1)
  })

  test('a decommission must leave a quorum', () => {
    expect(decommissionObstacles(cluster('ab', { voters: 'abc' }), 'c')).toEqual([])
    expect(decommissionObstacles(cluster('abd', { voters: 'abc' }), 'b')).toEqual([])
    expect(decommissionObstacles(cluster('ab', { voters: 'abc' }), 'b')).toHaveLength(1)
    expect(decommissionObstacles(cluster('a', { voters: 'abc' }), 'b')).toHaveLength(1)
  })

  test('the last active voter can be neither drained nor decommissioned', () => {
    const observation = { ...cluster('ab', { voters: 'ab' }), lifecycles: new Map([['b', 'decommissioning' as const]]) }
    expect(drainObstacles(observation, 'a')).toHaveLength(1)
    expect(decommissionObstacles(observation, 'a')).toHaveLength(1)
  })
})

describe('removal plan', () => {
  const moves = (observation: ClusterObservation) =>
    planRemoval(observation, 'c').map(({ voters, obstacle }) => obstacle ?? voters.join(''))

  test('replicas go to the stores that hold the fewest, and other ranges are left alone', () => {
    const ranges = ['abc', 'abc', 'bcd', 'abd'].map((voters, at) => ({
      voters,
      start: ' gmt'[at]!.trim(),
      end: 'gmt'.charAt(at),
    }))
    expect(moves(cluster('abcde', ...ranges))).toEqual(['abe', 'abe', 'bde'])
  })

  test('without a reachable store that stays, the range loses a voter', () => {
    expect(moves(cluster('abc', { voters: 'abc' }))).toEqual(['ab'])
    const lifecycles = new Map([['d', 'decommissioning' as const]])
    expect(moves({ ...cluster('abcd', { voters: 'abc' }), lifecycles })).toEqual(['ab'])
  })

  test('a move that would leave no quorum is refused', () => {
    expect(moves(cluster('ac', { voters: 'abc' }))).toEqual([
      'kv: range r0 (all keys) would have no quorum: 1 of 2 voters',
    ])
    expect(moves(cluster('ab', { voters: 'abc' }))).toEqual(['ab'])
    expect(moves(cluster('acd', { voters: 'abc' }))).toEqual(['abd'])
  })

  test('a store that is low on disk space or partitioned is passed over', () => {
    for (const fault of [{ lowSpace: true }, { disconnected: ['a'] }]) {
      const observation = cluster('abcde', { voters: 'abc' })
      Object.assign(observation.stores[3]!, fault)
      expect(moves(observation)).toEqual(['abe'])
    }
  })

  test('a learner is replaced by a learner', () => {
    const on = { a: { config: { voters: ['a'], learners: ['b', 'c'] } } }
    expect(planRemoval(cluster('abcd', { voters: 'a', on }), 'c')).toMatchObject([
      { voters: ['a'], learners: ['b', 'd'] },
    ])
  })
})

describe('recovery plan', () => {
  const { stores, members } = cluster(
    'abe',
    { voters: 'abcdE', end: 'g', on: { b: { lastTerm: 2, lastIndex: 8_000 } } },
    { voters: 'abc', start: 'g', end: 'm' },
    { voters: 'cd', start: 'm' },
  )
  const client = { describe: async () => ({ nodes: stores.map((store) => ({ store })) }) } as unknown as SnapshotClient
  const plan = (lost: string) => recoverCluster({ lost: lost.split(''), dryRun: true }, { clients: [client], members })

  test('chooses the most recent replica, skips ranges with a quorum and names lost keys', async () => {
    expect(await plan('cde')).toMatchObject({
      ranges: [{ range: '1_0', survivor: 'b', outcome: 'planned' }],
      unrecoverable: ['kv: keys from "m" on'],
    })
  })

  test('names the option that chooses a more recent replica', () => {
    const replicas = ['a', 'b'].map((node, at) => ({
      node,
      store: node,
      damage: '',
      member: 'voter',
      lastTerm: 1,
      lastIndex: 5 + at,
    }))
    const voters = 'abcde'.split('').map((node) => ({ node, store: node }))
    const range = { id: '1_0', voters, replicas } as unknown as RangeView
    expect(recoveryRefusal(range, 'a')?.hint).toContain('choose --node b')
    expect(recoveryRefusal(range, 'b')).toBeNull()
  })

  test.each([
    ['ce', 'not named as lost: d'],
    ['bcde', 'node b is running'],
    ['x', 'no node named "x"'],
  ])('refuses the nodes "%s"', async (lost, message) => {
    await expect(plan(lost)).rejects.toThrow(message)
  })
})

test('without a leader, the members in the longest log decide whether a range has a quorum', () => {
  const follower = { role: 'Candidate', term: 9, lastTerm: 9 }
  const joint = { voters: ['a', 'b', 'c'], nextVoters: ['b', 'c', 'd'] }
  const on = { a: { ...follower, lastIndex: 14 }, b: { ...follower, lastIndex: 17, config: joint } }
  const { problems } = assessHealth(cluster('ab', { voters: 'abc', on }))
  expect(problems[0]?.message).toContain('has no quorum')
})
