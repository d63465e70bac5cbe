import { expect, test } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { type KvClient, recoverCluster } from '../src/index.ts'

const member = (service: string, node: string) => ({ id: `${service}-${node}`, service, node, address: node })

/** A service with one range, of whose voters only node a answers. */
function service(name: string, nodes: readonly string[]) {
  const members = nodes.map((node) => member(name, node))
  const ranges = [{ id: '1_0', config: { voters: members.map(({ id }) => id) }, lastIndex: 5 }]
  const store = { id: `${name}-a`, name, node: 'a', epoch: '1', ranges }
  return { members, client: { describe: async () => ({ nodes: [{ store }] }) } as unknown as KvClient }
}

test('a service with an unnamed member, or without an answer, does not hold up another', async () => {
  const services = [service('one', ['a', 'b']), service('two', ['a', 'c'])]
  const silent = { describe: () => Promise.reject(new KvError('Unreachable', 'no answer')) } as unknown as KvClient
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
