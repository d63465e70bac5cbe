import { expect, test } from '@jest/globals'
import { KvError } from '@base-kv/base'
import type { ClusterDescription } from '@base-kv/client/internal'
import { clusterView } from '../src/index.ts'

const stores = ['aaaaaaaa-0', 'bbbbbbbb-0', 'cccccccc-0']

/** Three voters; `leader` is an index or -1, `down` do not answer. */
function description({ leader, down = [] }: { leader: number; down?: number[] }): ClusterDescription {
  const nodes = stores.map((id, i) => {
    const address = `127.0.0.1:${7701 + i}`
    if (down.includes(i)) return { address, error: new KvError('Unreachable', 'refused') }
    const range = {
      id: '1_0',
      role: i === leader ? 'Leader' : 'Follower',
      appliedIndex: 10 - i,
      config: { voters: stores },
    }
    const peers = stores.map((storeId, p) => ({ storeId, node: `n${p + 1}`, address: `127.0.0.1:${7701 + p}` }))
    return { address, peers, store: { id, node: `n${i + 1}`, ranges: [range] } }
  })
  const route = {
    rangeId: '1_0',
    boundary: { start: null, end: null },
    epochConfirmed: true,
    verHigh: 0,
    verLow: 2,
    term: 3,
    leader: leader < 0 ? '' : stores[leader]!,
    movedTo: undefined,
    position: 0,
  }
  return { nodes, ranges: [route] }
}

test('a healthy cluster', () => {
  const view = clusterView(description({ leader: 1 }))
  expect(view.healthy).toBe(true)
  expect(view.health).toBe('healthy: 3 of 3 nodes reachable, every range has a leader, any one node may fail')
  expect(view.ranges[0]).toMatchObject({ leader: { node: 'n2' }, appliedIndex: 9, votersUp: 3 })
})

test('one voter down: writes continue, and its name is known from its peers', () => {
  const view = clusterView(description({ leader: 0, down: [2] }))
  expect(view.healthy).toBe(true)
  expect(view.health).toContain('no further node may fail')
  expect(view.nodes[2]).toMatchObject({
    node: 'n3',
    store: stores[2],
    state: 'unreachable',
    error: 'refused',
  })
  expect(view.ranges[0]?.voters.map((voter) => voter.node)).toEqual(['n1', 'n2', 'n3'])
})

test('no leader: not healthy', () => {
  const view = clusterView(description({ leader: -1, down: [0, 1] }))
  expect(view.healthy).toBe(false)
  expect(view.health).toContain('1 of 1 ranges have no leader')
})

test('a node that does not host the service is not listed as unreachable', () => {
  const { nodes, ranges } = description({ leader: 0, down: [2] })
  const error = new KvError('NotFound', 'this node hosts no store kv.store', { reason: 'serviceNotHosted' })
  const view = clusterView({ nodes: [...nodes, { address: '127.0.0.1:7704', error }], ranges })
  expect(view.nodes.map(({ node, state }) => `${node} ${state}`)).toEqual(['n1 up', 'n2 up', 'n3 unreachable'])
})
