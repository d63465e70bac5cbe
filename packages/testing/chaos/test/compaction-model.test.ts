import { describe, expect, test } from '@jest/globals'
import type { RangeView } from '@base-kv/health'
import { Checker } from '../src/compaction/checker.ts'
import { compareReplicas, type ReplicaContents } from '../src/compaction/compare-replicas.ts'
import { HISTORY_MS, type KeyState, Model } from '../src/compaction/model.ts'

/** Records a write that is acknowledged 1 ms after it begins. @returns its version */
function write(model: Model, kind: 'put' | 'delete', beginMs: number, key = 'a'): number | null {
  const begun = model.begin(key, kind, beginMs)
  model.acknowledge(begun, beginMs + 1)
  return begun.version
}

const violationOf = (model: Model, found: KeyState, fromMs: number, toMs = fromMs): string | null =>
  model.check('a', found, { fromMs, toMs })?.kind ?? null

describe('a read', () => {
  test('of a deleted key that returns a value is a resurrected key', () => {
    const model = new Model(['a'])
    const version = write(model, 'put', 10)
    write(model, 'delete', 20)
    expect(violationOf(model, null, 30)).toBeNull()
    expect(violationOf(model, version, 30)).toBe('resurrected key')
  })

  test('that returns an overwritten value is stale', () => {
    const model = new Model(['a'])
    const [first, second] = [write(model, 'put', 10), write(model, 'put', 20)]
    expect(violationOf(model, second, 30)).toBeNull()
    expect(violationOf(model, first, 30)).toBe('stale value')
  })

  test('that misses an acknowledged put is a lost write', () => {
    const model = new Model(['a'])
    write(model, 'put', 10)
    expect(violationOf(model, null, 5)).toBeNull()
    expect(violationOf(model, null, 30)).toBe('lost write')
  })

  test('may return any state that the key had while it ran, but no later one', () => {
    const model = new Model(['a'])
    const states = [10, 20, 30, 40].map((beginMs) => write(model, 'put', beginMs))
    expect(states.map((state) => violationOf(model, state, 25, 30.5))).toEqual([
      'stale value',
      null,
      null,
      'unexpected value',
    ])
  })

  test('may return either of two concurrent writes', () => {
    const model = new Model(['a'])
    const states = [write(model, 'put', 10), write(model, 'delete', 10.5)]
    expect(states.map((state) => violationOf(model, state, 30))).toEqual([null, null])
  })

  test('must not return corrupt bytes, a refused put or a version that was never written', () => {
    const model = new Model(['a'])
    const refused = model.begin('a', 'put', 10)
    model.reject(refused)
    for (const state of ['corrupt', refused.version, 99] as const) {
      expect(violationOf(model, state, 30)).toBe('unexpected value')
    }
  })
})

test('a write with an unknown outcome may apply never or after later writes, and excuses nothing else', () => {
  const model = new Model(['a'])
  const first = write(model, 'put', 10)
  const unknown = model.begin('a', 'put', 20).version
  expect([first, unknown, null].map((state) => violationOf(model, state, 30))).toEqual([null, null, 'lost write'])
  write(model, 'delete', 40)
  expect([first, unknown, null].map((state) => violationOf(model, state, 50))).toEqual(['resurrected key', null, null])
})

test('the history is bounded, and pruned versions are still violations', () => {
  const model = new Model(['a'])
  const first = write(model, 'put', 0)
  const unknown = model.begin('a', 'put', 5).version
  for (let step = 1; step <= 1_000; step++) write(model, 'put', (step * HISTORY_MS) / 10)
  expect(model.size).toBeLessThan(20)
  expect(violationOf(model, first, 101 * HISTORY_MS)).toBe('stale value')
  expect(violationOf(model, unknown, 101 * HISTORY_MS)).toBeNull()
  // A read from before the horizon cannot be judged.
  expect(violationOf(model, first, 2)).toBeNull()
})

test('a listing is checked for missing, deleted and foreign keys, and each is reported once', () => {
  const model = new Model(['a', 'b', 'c'])
  write(model, 'put', 10, 'a')
  const deleted = write(model, 'put', 10, 'b')
  write(model, 'delete', 20, 'b')
  const reported: string[] = []
  const checker = new Checker(model, (text) => reported.push(text))
  const items = new Map(Object.entries({ b: deleted, z: 7 }))
  for (const fromMs of [30, 40]) checker.checkListing('a backup', items, { fromMs, toMs: 50 })
  expect(reported).toEqual([
    'lost write a in a backup: found no value, expected version 1',
    'resurrected key b in a backup: found version 2, expected no value',
    'unexpected value z in a backup: found version 7, expected no value',
  ])
  expect(checker.violations).toEqual(reported)
})

describe('the final comparison', () => {
  const range = { id: 'r1', startKey: null, endKey: Buffer.from('m') } as Partial<RangeView> as RangeView

  function replica(node: string, scanned: KeyState, fetched: KeyState): ReplicaContents {
    return {
      replica: { node, range },
      scanned: new Map(scanned === null ? [] : [['a', scanned]]),
      fetched: new Map([['a', fetched]]),
    }
  }

  function compare(model: Model, contents: readonly ReplicaContents[]): readonly string[] {
    const checker = new Checker(model, () => {})
    compareReplicas(contents, 30, { model, checker })
    return checker.violations
  }

  test('finds a deleted key that only a get on one follower returns, and ignores keys of other ranges', () => {
    const model = new Model(['a', 'x'])
    const version = write(model, 'put', 10)
    write(model, 'put', 10, 'x')
    write(model, 'delete', 20)
    expect(compare(model, [replica('n1', null, null), replica('n2', null, null)])).toEqual([])
    expect(compare(model, [replica('n1', null, null), replica('n2', null, version)])).toContain(
      'resurrected key a in the final get from the replica on n2: found version 1, expected no value',
    )
  })

  test('requires replicas to agree on a write with an unknown outcome', () => {
    const model = new Model(['a'])
    const { version } = model.begin('a', 'put', 10)
    expect(compare(model, [replica('n1', version, version), replica('n2', version, version)])).toEqual([])
    expect(compare(model, [replica('n1', version, version), replica('n2', null, null)])).toEqual([
      'replicas of range r1 differ on a: n1 returned version 1, n2 returned no value',
    ])
  })
})
