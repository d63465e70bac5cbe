import { expect, test } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { inNodeNames } from '../src/admin/management.ts'

const ids = [
  '00000000-0000-4000-8000-000000000001',
  '00000000-0000-4000-8000-000000000002',
  '710dc192-4641-4b31-bde1-a36329b33273',
]
const nodes = ids.map((id, at) => ({ address: '', store: { id, node: `n${at + 1}` } }))

test.each([
  [`store ${ids[1]}`, 'node n2'],
  ['store 710dc192', 'node n3'],
  ['store 00000000', 'store 00000000'],
  ['store ffffffff', 'store ffffffff'],
])('a management error about %s refers to %s', (sent, shown) => {
  const error = new KvError('TryLater', `${sent} is unreachable`)
  expect(inNodeNames(error, { nodes, ranges: [] }).message).toBe(`${shown} is unreachable`)
})
