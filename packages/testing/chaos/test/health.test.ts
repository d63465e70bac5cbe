import { expect, test } from '@jest/globals'
import { checkLinearizability, type RegisterOperation } from '@base-kv/test-kit'
import { asReads, whyUnhealthy } from '../src/health.ts'

type View = Parameters<typeof whyUnhealthy>[0]

/** Only the fields that the check reads. */
function view(up: number, voters: number, votersUp = voters): View {
  const ref = (at: number) => ({ node: `n${at + 1}`, store: `s${at + 1}` })
  const nodes = Array.from({ length: up }, (_, at) => ({ ...ref(at), state: 'up' }))
  const range = { id: 'r1', startKey: null, endKey: null, leader: ref(0), votersUp }
  return {
    nodes,
    ranges: [{ ...range, voters: Array.from({ length: voters }, (_, at) => ref(at)) }],
  } as unknown as View
}

test('a cluster is healthy when all nodes respond and each range has three voters', () => {
  expect(whyUnhealthy(view(4, 3), 4)).toBeNull()
  // The view omits a dead node that holds nothing.
  expect(whyUnhealthy(view(3, 3), 4)).toBe('3 of 4 nodes answer')
  expect(whyUnhealthy(view(4, 2), 4)).toBe('range r1 has 2 of 3 voters')
  expect(whyUnhealthy(view(4, 4, 3), 4)).toBe('range r1 has 3 of 4 voters')
})

test('a write that all replicas lost and a value that no client wrote are not linearizable', () => {
  const put = (key: string): RegisterOperation => {
    return { kind: 'put', key, client: 'c', beginMs: 1, value: `of ${key}`, endMs: 2 }
  }
  const history = [put('b/0'), put('d/0')]
  const judged = (items: readonly (readonly [string, string])[]) => {
    const reads = asReads({ items: new Map(items), fromMs: 3, toMs: 4 }, ['b/0', 'd/0'])
    return checkLinearizability([...history, ...reads]).flaws
  }
  const both = [['b/0', 'of b/0'] as const, ['d/0', 'of d/0'] as const]
  expect(judged(both)).toEqual([])
  expect(judged(both.slice(1))).toEqual([expect.stringMatching(/^key "b\/0": replicas .* get = nothing cannot/)])
  expect(judged([...both, ['f/0', 'x']])).toEqual([expect.stringMatching(/^key "f\/0": replicas .* get = "x" cannot/)])
})
