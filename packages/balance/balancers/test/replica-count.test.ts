import { describe, expect, test } from '@jest/globals'
import { initialRules, problemsOf } from '@base-kv/runtime/internal'
import { BalancerHarness, ModelCluster, spread, voterCounts } from '@base-kv/test-kit'
import { replicaCount, replicaCountRules } from '../src/index.ts'

const specs = replicaCountRules({ votersPerRange: 3, learnersPerRange: 0 })
const rules = (changed: Record<string, number> = {}) => ({ ...initialRules(specs), ...changed })
const newEvaluator = (changed?: Record<string, number>) => new BalancerHarness(replicaCount, rules(changed))
const sorted = (numbers: readonly number[]) => [...numbers].sort((a, b) => a - b)

/** Adds a store, and passes the time in which further ones may join. */
function join(model: ModelCluster, evaluator: ReturnType<typeof newEvaluator>, n: number): void {
  model.addStore(n)
  expect(evaluator.look(model)).toMatchObject({ moves: [], waitMs: 10_000 })
  model.nowMs += 10_000
}

describe('replica count balancer: missing replicas', () => {
  test('one voter becomes three', () => {
    const model = new ModelCluster(3)
    model.addRanges(1, () => [1])
    expect(newEvaluator().settle(model)).toBe(1)
    expect(sorted(model.range(1).voters)).toEqual([1, 2, 3])
  })

  test('a learner is promoted to replace a missing voter, because it has the log', () => {
    const model = new ModelCluster(5)
    model.addRanges(
      1,
      () => [1, 2],
      () => [5],
    )
    newEvaluator().settle(model)
    expect(sorted(model.range(1).voters)).toEqual([1, 2, 5])
    expect(model.range(1).learners).toEqual([])
  })

  test('learners -1: one on every other live store, including one that joins later', () => {
    const model = new ModelCluster(5)
    model.addRanges(1, () => [1, 2, 3])
    const evaluator = newEvaluator({ learnersPerRange: -1 })
    evaluator.settle(model)
    expect(sorted(model.range(1).learners)).toEqual([4, 5])
    model.addStore(6)
    evaluator.settle(model)
    expect(sorted(model.range(1).learners)).toEqual([4, 5, 6])
  })

  test('too many voters: the leader stays', () => {
    const model = new ModelCluster(5)
    model.addRanges(1, () => [3, 1, 2, 4, 5])
    newEvaluator().settle(model)
    expect(model.range(1).voters).toHaveLength(3)
    expect(model.range(1).voters).toContain(3)
    expect(model.range(1).leader).toBe(3)
  })

  test('seventeen voters, given enough stores', () => {
    const votersPerRange = 17
    expect(problemsOf(specs, { votersPerRange })).toEqual([])
    const model = new ModelCluster(18)
    model.addRanges(1, () => [1])
    newEvaluator({ votersPerRange }).settle(model)
    expect(model.range(1).voters).toHaveLength(17)
  })

  test('with fewer stores than the target, every store is a voter', () => {
    const model = new ModelCluster(2)
    model.addRanges(1, () => [1])
    newEvaluator().settle(model)
    expect(sorted(model.range(1).voters)).toEqual([1, 2])
  })
})

describe('replica count balancer: stores that leave', () => {
  test('permanently: all replicas move at once, and none returns', () => {
    const model = new ModelCluster(4)
    model.addRanges(6, (i) => [0, 1, 2].map((n) => ((i + n) % 4) + 1))
    model.stores.get(2)!.leaving = 'forGood'
    newEvaluator().settle(model)
    expect(voterCounts(model).toSorted()).toEqual([0, 6, 6, 6])
    for (const range of model.ranges) expect(range.voters).not.toContain(2)
  })

  test('permanently, without a replacement: the range continues with the remaining stores', () => {
    const model = new ModelCluster(3)
    model.addRanges(1, () => [3, 1, 2])
    model.stores.get(3)!.leaving = 'forGood'
    newEvaluator().settle(model)
    expect(sorted(model.range(1).voters)).toEqual([1, 2])
  })

  test('permanently, while another voter is dead: the store stays while the quorum needs it', () => {
    const model = new ModelCluster(3)
    model.addRanges(1, () => [1, 2, 3])
    const evaluator = newEvaluator()
    evaluator.look(model)
    model.kill(2)
    model.stores.get(3)!.leaving = 'forGood'
    model.nowMs += 600_000
    evaluator.settle(model)
    expect(model.range(1).voters).toContain(3)
  })

  test('for a restart: no replica moves away, and none is added', () => {
    const model = new ModelCluster(4)
    model.addRanges(4, () => [1, 2, 3])
    for (const n of [3, 4]) model.stores.get(n)!.leaving = 'pauses'
    newEvaluator().settle(model)
    expect(voterCounts(model)).toEqual([4, 4, 4, 0])
  })
})

describe('replica count balancer: dead stores', () => {
  test('a restart moves no data: only after the grace period is a voter replaced', () => {
    const model = new ModelCluster(4)
    model.addRanges(1, () => [1, 2, 3])
    const evaluator = newEvaluator()
    evaluator.look(model)
    model.kill(3)
    const first = evaluator.look(model)
    expect(first.moves).toEqual([])
    expect(first.waitMs).toBe(60_000)
    model.nowMs += 59_999
    expect(evaluator.look(model).moves).toEqual([])
    model.nowMs += 1
    expect(evaluator.look(model).moves).toHaveLength(1)
    evaluator.settle(model)
    expect(sorted(model.range(1).voters)).toEqual([1, 2, 4])
  })

  test('a grace period of three days ends after three days', () => {
    const hourMs = 3_600_000
    const model = new ModelCluster(4)
    model.addRanges(1, () => [1, 2, 3])
    const evaluator = newEvaluator({ replaceDeadAfterMs: 72 * hourMs })
    evaluator.look(model)
    model.kill(3)
    let hours = 0
    while (hours < 100 && evaluator.look(model).moves.length === 0) {
      // During an election, no leader reports the range's members.
      model.range(1).leader = hours % 2 === 0 ? 0 : 1
      model.nowMs += hourMs
      hours++
    }
    expect(hours).toBe(72)
  })

  test('a constantly changing landscape does not postpone the replacement', () => {
    const model = new ModelCluster(4)
    model.addRanges(1, () => [1, 2, 3])
    const evaluator = newEvaluator()
    evaluator.look(model)
    model.kill(3)
    let asked = 0
    while (evaluator.look(model).moves.length === 0) {
      model.nowMs += 1_000
      model.range(1).size++
      asked++
    }
    expect(asked).toBe(60)
  })

  test('a store that has just joined repairs a range at once', () => {
    const model = new ModelCluster(2)
    model.addRanges(1, () => [1, 2])
    const evaluator = newEvaluator()
    evaluator.look(model)
    model.addStore(3)
    expect(evaluator.look(model).moves).toHaveLength(1)
  })

  test('a cluster with fewer nodes than the target is asked for another only while a voter is down', () => {
    const model = new ModelCluster(4)
    model.addRanges(1, () => [1, 2, 3, 4])
    const evaluator = newEvaluator({ votersPerRange: 5 })
    expect(evaluator.look(model).reason).toMatch(/4 voters and the target is 5, but every node already has a replica$/)
    model.kill(4)
    expect(evaluator.look(model).reason).toMatch(/start or add one$/)
  })

  test('without a store to replace it, the dead voter stays a member', () => {
    const model = new ModelCluster(3)
    model.addRanges(1, () => [1, 2, 3])
    const evaluator = newEvaluator()
    evaluator.look(model)
    model.kill(3)
    expect(evaluator.look(model).reason).toMatch(/is down, but there is no spare node; start or add one$/)
    model.nowMs += 600_000
    const { moves, reason } = evaluator.look(model)
    expect(moves).toEqual([])
    expect(reason).toMatch(/is down, but there is no spare node; start or add one$/)
    expect(model.range(1).voters).toEqual([1, 2, 3])
  })

  test('a store with a nearly full disk is no replacement until it has room, and the reason reports that', () => {
    const model = new ModelCluster(4)
    model.addRanges(1, () => [1, 2, 3])
    const evaluator = newEvaluator()
    expect(evaluator.look(model).reason).toBe('every range has its target number of replicas')
    model.stores.get(4)!.free = 0.05
    model.kill(3)
    evaluator.look(model)
    model.nowMs += 600_000
    expect(evaluator.look(model)).toMatchObject({
      moves: [],
      reason: expect.stringContaining('n4 is low on disk space'),
    })
    model.stores.get(4)!.free = 0.5
    evaluator.settle(model)
    expect(evaluator.look(model).reason).toBe('every range has its target number of replicas')
  })

  test('a flapping store takes the replica of a dead one after the usual wait', () => {
    const model = new ModelCluster(4)
    model.addRanges(1, () => [1, 2, 3])
    const evaluator = newEvaluator()
    evaluator.look(model)
    for (let i = 0; i < 3; i++) {
      model.kill(4)
      evaluator.look(model)
      model.nowMs += 5_000
      model.addStore(4)
      evaluator.look(model)
      model.nowMs += 5_000
    }
    model.kill(3)
    evaluator.look(model)
    model.nowMs += 59_000
    expect(evaluator.look(model)).toMatchObject({ moves: [], reason: expect.stringContaining('can be replaced') })
    model.nowMs += 2_000
    expect(evaluator.look(model).moves).toHaveLength(1)
  })

  test('a flapping store does not take the replica of a live one that is decommissioned', () => {
    const model = new ModelCluster(4)
    model.addRanges(1, () => [1, 2, 3])
    const evaluator = newEvaluator()
    evaluator.look(model)
    model.addStore(4)
    model.stores.get(3)!.leaving = 'forGood'
    expect(evaluator.look(model)).toMatchObject({ moves: [], reason: expect.stringContaining('n4 restarted recently') })
  })

  test('a flapping store becomes a voter of a range that has only two members', () => {
    const model = new ModelCluster(4)
    model.addRanges(1, () => [1, 2, 3])
    const evaluator = newEvaluator()
    evaluator.look(model)
    for (const n of [3, 4]) {
      model.kill(n)
      evaluator.look(model)
      model.nowMs += 5_000
      model.addStore(n)
      evaluator.look(model)
    }
    // An operator removed the voter of a dead store.
    Object.assign(model.range(1), { voters: [1, 2], ver: 1 })
    expect(evaluator.look(model).moves).toHaveLength(1)
    evaluator.settle(model)
    expect(model.range(1).voters).toHaveLength(3)
  })

  test('the voter count does not oscillate while a store flaps', () => {
    const model = new ModelCluster(4)
    model.addRanges(5, (i) => [(i % 3) + 1, ((i + 1) % 3) + 1, ((i + 2) % 3) + 1])
    const evaluator = newEvaluator()
    evaluator.settle(model, 60_000)
    const ver = model.ranges.map((range) => range.ver)
    for (let i = 0; i < 20; i++) {
      model.kill(2)
      evaluator.look(model)
      model.nowMs += 20_000
      expect(evaluator.look(model).moves).toEqual([])
      model.addStore(2)
      evaluator.look(model)
      model.nowMs += 20_000
      expect(evaluator.look(model).moves).toEqual([])
    }
    expect(model.ranges.map((range) => range.ver)).toEqual(ver)
  })
})

describe('replica count balancer: evenness', () => {
  test('a fourth store gets its share of thirty ranges with the fewest moves', () => {
    const model = new ModelCluster(3)
    model.addRanges(30, () => [1, 2, 3])
    const evaluator = newEvaluator()
    evaluator.settle(model)
    model.addStore(4)
    // 90 voters on 4 stores: 22 go to the new one.
    expect(evaluator.settle(model)).toBeLessThanOrEqual(Math.ceil(22 * 1.2))
    expect(spread(voterCounts(model))).toBeLessThanOrEqual(1)
  })

  test('a move in progress counts as done, and the others go on beside it', () => {
    const model = new ModelCluster(3)
    model.addRanges(30, () => [1, 2, 3])
    const evaluator = newEvaluator()
    evaluator.settle(model)
    join(model, evaluator, 4)
    const before = evaluator.look(model).moves.length
    for (const range of model.ranges.slice(0, 20))
      Object.assign(range, { learners: [4], ver: 1, target: { voters: [1, 2, 4], learners: [], term: 1 } })
    expect(before).toBe(8)
    // The share of the new store is 22.
    expect(evaluator.look(model).moves.map(({ command }) => command.range)).toEqual(['1_21', '1_22'])
  })

  test('a range below the serving level gets its missing voter', () => {
    const model = new ModelCluster(3)
    model.addRanges(1, () => [1, 2])
    model.range(1).level = 1
    newEvaluator().settle(model)
    expect(model.range(1).voters).toEqual([1, 2, 3])
  })

  test('a range that gets no third voter does not keep the others from being spread', () => {
    const model = new ModelCluster(4)
    model.addRanges(9, (i) => (i === 0 ? [1, 2] : [1, 2, 3]))
    const evaluator = newEvaluator()
    for (let seconds = 0; seconds < 300; seconds++) {
      for (const { command } of evaluator.look(model).moves) if (command.range !== '1_1') model.carryOut(command)
      model.nowMs += 1_000
    }
    expect(model.range(1).voters).toEqual([1, 2])
    // The missing voter's share is reserved.
    expect(spread(voterCounts(model))).toBeLessThanOrEqual(2)
  })

  test('learners on every store do not stop voters from spreading', () => {
    const model = new ModelCluster(3)
    model.addRanges(30, () => [1, 2, 3])
    const evaluator = newEvaluator({ learnersPerRange: -1 })
    evaluator.settle(model)
    model.addStore(4)
    evaluator.settle(model)
    expect(spread(voterCounts(model))).toBeLessThanOrEqual(1)
    for (const { voters, learners } of model.ranges) expect(sorted([...voters, ...learners])).toEqual([1, 2, 3, 4])
  })

  test('learners too: two, none, none becomes one, one, none', () => {
    const model = new ModelCluster(4)
    model.addRanges(
      2,
      () => [1],
      () => [2],
    )
    newEvaluator({ votersPerRange: 1, learnersPerRange: 1 }).settle(model)
    expect(new Set(model.ranges.flatMap(({ learners }) => learners)).size).toBe(2)
  })

  test('the voters of a range are in different zones', () => {
    const model = new ModelCluster(0)
    for (let n = 1; n <= 6; n++) model.addStore(n, `zone-${(n - 1) % 3}`)
    model.addRanges(12, () => [1, 4, 2])
    newEvaluator().settle(model)
    for (const { voters } of model.ranges) expect(new Set(voters.map((n) => (n - 1) % 3)).size).toBe(3)
    expect(spread(voterCounts(model))).toBeLessThanOrEqual(1)
  })

  test('a full disk takes no replica', () => {
    const model = new ModelCluster(4)
    model.addRanges(8, () => [1, 2, 3])
    const full = model.stores.get(4)
    if (full) full.free = 0.05
    expect(newEvaluator().settle(model)).toBe(0)
  })

  test('nor does a small disk that is a tenth free but rejects writes', () => {
    const model = new ModelCluster(4)
    model.addRanges(8, () => [1, 2, 3])
    model.stores.get(4)!.lowSpace = true
    expect(newEvaluator().settle(model)).toBe(0)
  })
})

describe('rules', () => {
  test.each([
    [{ votersPerRange: 2 }, 'votersPerRange', '2', 'an odd whole number from 1 to 999999'],
    [{ votersPerRange: 1.5 }, 'votersPerRange', '1.5', 'an odd whole number from 1 to 999999'],
    [{ votersPerRange: '3' }, 'votersPerRange', '"3"', 'an odd whole number from 1 to 999999'],
    [{ votersPerRange: Number.NaN }, 'votersPerRange', 'NaN', 'an odd whole number from 1 to 999999'],
    [{ votersPerRange: 1e9 + 1 }, 'votersPerRange', '1000000001', 'an odd whole number from 1 to 999999'],
    [{ learnersPerRange: -2 }, 'learnersPerRange', '-2', 'a whole number from -1 to 1000000000000000'],
    [{ voters: 3 }, 'voters', '3', 'one of votersPerRange, learnersPerRange, replaceDeadAfterMs, copysets'],
    [{ copysets: 3 }, 'copysets', '3', '0, 1 or 2'],
  ])('%j is refused', (given, key, shown, allowed) => {
    expect(problemsOf(specs, given)).toEqual([{ key, given: shown, allowed }])
  })

  test('1 equals 1.0, and a subset of the rules is accepted', () => {
    expect(problemsOf(specs, JSON.parse('{"votersPerRange": 1.0}') as Record<string, unknown>)).toEqual([])
  })
})
