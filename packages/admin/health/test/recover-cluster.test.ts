import { expect, test } from '@jest/globals'
import { KvError } from '@base-kv/base'
import type { SnapshotClient } from '@base-kv/client/internal'
import { recoverCluster } from '../src/index.ts'

const member = (service: string, node: string) => ({ id: `${service}-${node}`, service, node, address: node })

/** A service with one range, of whose voters only node a answers. */
function service(name: string, nodes: readonly string[]) {
  const members = nodes.map((node) => member(name, node))
  const ranges = [{ id: '1_0', config: { voters: members.map(({ id }) => id) }, lastIndex: 5 }]
  const store = { id: `${name}-a`, name, node: 'a', epoch: '1', ranges }
  return { members, client: { describe: async () => ({ nodes: [{ store }] }) } as unknown as SnapshotClient }
}

test('a service with an unnamed member, or without an answer, does not hold up another', async () => {
  const services = [service('one', ['a', 'b']), service('two', ['a', 'c'])]
  const silent = {
    describe: () => Promise.reject(new KvError('Unreachable', 'no answer')),
  } as unknown as SnapshotClient
  const report = await recoverCluster(
    { lost: ['b'], dryRun: true },
    {
      clients: [...services.map(({ client }) => client), silent],
      members: [...services.flatMap(({ members }) => members), member('three', 'd')],
    },
  )
  expect(report).toMatchObject({
    ranges: [
      { service: 'one', outcome: 'planned' },
      { service: 'two', outcome: 'failed', error: expect.stringContaining('not named as lost: c') },
    ],
    incomplete: ['three', 'two'],
  })
})

test('a range that the recovered log splits off late is recovered too', async () => {
  const lost = { voters: ['kv-a', 'kv-b'] }
  const alone = { role: 'Leader', config: { voters: ['kv-a'] }, lastIndex: 5 }
  const splitKey = Buffer.from('m')
  const recovered: string[] = []
  let polls = 0
  const ranges = () => {
    if (recovered.length === 0) return [{ id: '1_0', config: lost, lastIndex: 5 }]
    if (++polls === 1) return [{ id: '1_0', ...alone, appliedIndex: 4 }]
    const right = recovered.length === 1 ? { config: lost } : { ...alone, appliedIndex: 5 }
    return [
      { id: '1_0', ...alone, appliedIndex: 5, endKey: splitKey },
      { id: '1_1', ...right, startKey: splitKey },
    ]
  }
  const client = {
    describe: async () => ({ nodes: [{ store: { id: 'kv-a', name: 'kv', node: 'a', epoch: '1', ranges: ranges() } }] }),
    recover: async ({ rangeId }: { rangeId: string }) => (recovered.push(rangeId), { lastIndex: 5 }),
  } as unknown as SnapshotClient
  const members = [member('kv', 'a'), member('kv', 'b')]
  expect(await recoverCluster({ lost: ['b'], dryRun: false }, { clients: [client], members })).toMatchObject({
    incomplete: [],
  })
  expect(recovered).toEqual(['1_0', '1_1'])
})
