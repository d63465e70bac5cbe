import { describe, expect, test } from '@jest/globals'
import { initialRules } from '@base-kv/runtime/internal'
import { BalancerHarness, ModelCluster, modelStore } from '@base-kv/test-kit'
import { unreachableReplica, unreachableReplicaRules } from '../src/index.ts'

function lost(): { model: ModelCluster; evaluator: BalancerHarness<unknown> } {
  const model = new ModelCluster(3)
  model.addRanges(2, () => [1, 2, 3])
  model.lost.add('1/3')
  return {
    model,
    evaluator: new BalancerHarness(
      unreachableReplica,
      initialRules(unreachableReplicaRules),
    ) as BalancerHarness<unknown>,
  }
}

describe('unreachable replica balancer', () => {
  test('a member whose live store has no replica is removed after a delay', () => {
    const { model, evaluator } = lost()
    expect(evaluator.look(model)).toMatchObject({ moves: [], waitMs: 15_000 })
    model.nowMs += 15_000
    const [move] = evaluator.look(model).moves
    expect(move?.command).toMatchObject({
      kind: 'changeReplicas',
      range: '1_1',
      voters: [modelStore(1), modelStore(2)],
    })
  })

  test('a constantly changing landscape does not postpone the removal', () => {
    const { model, evaluator } = lost()
    for (let s = 0; s < 15; s++) {
      model.range(2).size++
      expect(evaluator.look(model).moves).toEqual([])
      model.nowMs += 1_000
    }
    expect(evaluator.look(model).moves).toHaveLength(1)
  })

  test('an absent store is ignored', () => {
    const { model, evaluator } = lost()
    model.kill(3)
    evaluator.look(model)
    model.nowMs += 60_000
    expect(evaluator.look(model).moves).toEqual([])
  })

  test('a replica that appears meanwhile resets the delay', () => {
    const { model, evaluator } = lost()
    evaluator.look(model)
    model.nowMs += 14_000
    model.lost.clear()
    evaluator.look(model)
    model.lost.add('1/3')
    model.nowMs += 1_000
    expect(evaluator.look(model).moves).toEqual([])
  })
})
