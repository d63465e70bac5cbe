import { expect, test } from '@jest/globals'
import { clusterFolder } from '../src/cluster/cluster-folder.ts'
import { everyKeyIsLed, movesAway, needMajorities } from '../src/cluster/remove.ts'
import type { ClusterView, RangeView } from '@base-kv/client'

const ref = (store: string) => ({ node: `n${store}`, store })

function view(stores: string, ranges: Record<string, string>): ClusterView {
  return {
    nodes: stores.split('').map((store) => ({ ...ref(store), state: 'up' })),
    ranges: Object.entries(ranges).map(([id, voters]) => ({ id, voters: voters.split('').map(ref), learners: [] })),
    healthy: true,
    health: '',
  } as unknown as ClusterView & { ranges: RangeView[] }
}

const inWords = (moves: ReturnType<typeof movesAway>) =>
  moves.map(({ range, voters }) => `${range} ${voters.join('')}`).join(', ')

test('its replicas go to the stores that hold the least, each range once', () => {
  const ranges = { r1: 'abc', r2: 'abc', r3: 'bcd', r4: 'abd' }
  expect(inWords(movesAway(view('abcde', ranges), 'c'))).toBe('r1 abe, r2 abe, r3 bed')
})

test('where there is no other store the range has one member less', () => {
  expect(inWords(movesAway(view('abc', { r1: 'abc' }), 'b'))).toBe('r1 ac')
})

test('ranges that it does not hold are left alone, and stores that do not answer get nothing', () => {
  const some = view('abcd', { r1: 'abc', r2: 'abd' })
  const nodes = some.nodes.map((node) => (node.store === 'd' ? { ...node, state: 'unreachable' as const } : node))
  expect(inWords(movesAway({ ...some, nodes }, 'c'))).toBe('r1 ab')
})

test('of two that leave at once neither gets what the other had', () => {
  const some = view('abcd', { r1: 'abc' })
  const nodes = some.nodes.map((node) => (node.store === 'd' ? { ...node, isLeaving: true } : node))
  expect(inWords(movesAway({ ...some, nodes }, 'c'))).toBe('r1 ab')
})

test('who would leave a range without a majority stays until the node that is missing has started', () => {
  const without = (stores: string, down: string) => {
    const some = view(stores, { r1: 'abc' })
    const nodes = some.nodes.map((node) => (node.store === down ? { ...node, state: 'unreachable' as const } : node))
    return () => needMajorities({ ...some, nodes }, clusterFolder(undefined), 'nc')
  }
  expect(without('abc', 'b')).toThrow(
    expect.objectContaining({
      code: 'TryLater',
      message: 'cannot remove nc now: range r1 would lose its quorum, with only 1 of 2 voters',
      hint: 'nb is unreachable; start it first: base-kv cluster start nb',
    }),
  )
  expect(without('abc', '')).not.toThrow()
  expect(without('abc', 'c')).not.toThrow()
  expect(without('abcd', 'b')).not.toThrow()
})

test('who holds what is known only when each key is in a range with a leader', () => {
  const range = (startKey: string | null, endKey: string | null, leader = 'a') => ({
    startKey: startKey === null ? null : Buffer.from(startKey),
    endKey: endKey === null ? null : Buffer.from(endKey),
    leader: leader === '' ? null : ref(leader),
  })
  const isKnown = (...ranges: ReturnType<typeof range>[]) => everyKeyIsLed({ ranges } as unknown as ClusterView)
  expect(isKnown(range(null, 'm'), range('m', null))).toBe(true)
  expect(isKnown(range(null, 'm'), range('m', null, ''))).toBe(false)
  expect(isKnown(range(null, 'm'), range('n', null))).toBe(false)
  expect(isKnown(range(null, 'm'))).toBe(false)
  expect(isKnown(range('m', null))).toBe(false)
  expect(isKnown()).toBe(false)
})
