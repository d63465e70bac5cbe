/** Who is in the cluster and what its stores say, as each of its processes sees it. */
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { v1 } from '@base-kv/protocol'
import { openChannel, type RpcChannel } from '@base-kv/rpc'
import { until } from '@base-kv/test-kit'
import { TestCluster } from '../harness/cluster.ts'

interface Member {
  readonly node: string
  readonly hostId: string
  readonly state: string
  readonly incarnation: number
}

const names = ['n1', 'n2', 'n3', 'n4', 'n5']
const allAlive = names.map((name) => `${name} alive`).join(', ')

describe('a cluster of five that knows itself', () => {
  let cluster: TestCluster
  let channel: RpcChannel
  beforeAll(async () => {
    cluster = await TestCluster.up({ nodes: 5, env: { BASE_KV_STORES: 'kv.store,dist.worker' } })
    channel = openChannel(at('n1'), {})
  })
  afterAll(async () => {
    channel?.close()
    await cluster?.close()
  })

  const at = (name: string) => cluster.node(name).rpc
  const members = async (endpoint: string): Promise<Member[]> =>
    JSON.parse(await cluster.ok(['members', '--endpoints', endpoint])) as Member[]
  const inWords = (all: readonly { readonly node?: string | null; readonly state?: string | null }[]): string =>
    all
      .map(({ node, state }) => `${node} ${state}`)
      .sort()
      .join(', ')
  const sees = (endpoint: string, wanted: string) =>
    until(`${endpoint} sees ${wanted}`, async () => inWords(await members(endpoint)) === wanted)
  /** As n1 sees it, without the time that a command takes. */
  const seenSoon = async (name: string, state: string): Promise<number> => {
    const sinceMs = performance.now()
    await until(`n1 sees ${name} ${state}`, async () => {
      const reply = await channel.unary('/basekv.v1.Cluster/Members', new Uint8Array(0), { deadlineMs: 5_000 })
      return v1.MembersReply.decode(reply).members.some((member) => member.node === name && member.state === state)
    })
    return performance.now() - sinceMs
  }

  test('all nodes tell the same members and the same stores', async () => {
    for (const name of names) await sees(at(name), allAlive)
    await until('all landscapes are equal', async () => {
      const all = []
      for (const name of names) all.push(await cluster.ok(['landscape', '--endpoints', at(name), '-o', 'raw']))
      // Two stores a node, and the end of the last line.
      return all[0]?.split('\n').length === 11 && new Set(all).size === 1
    })
  })

  test('kill shows as dead within 5 s, the next start as alive under a new id', async () => {
    const before = (await members(at('n1'))).find(({ node }) => node === 'n3')
    cluster.signal('n3', 'SIGKILL')
    expect(await seenSoon('n3', 'dead')).toBeLessThan(5_000)
    await cluster.ok(['cluster', 'start', 'n3'])
    await sees(at('n1'), allAlive)
    const after = (await members(at('n1'))).find(({ node }) => node === 'n3')
    expect(after?.hostId).not.toBe(before?.hostId)
  })

  test('stop shows as left at once', async () => {
    await cluster.ok(['cluster', 'stop', 'n2'])
    expect(inWords(await members(at('n1')))).toBe(allAlive.replace('n2 alive', 'n2 left'))
    await cluster.ok(['cluster', 'start', 'n2'])
    await sees(at('n1'), allAlive)
  })

  test('pause shows as suspect, then dead, and back with a higher incarnation', async () => {
    await cluster.ok(['cluster', 'pause', 'n4'])
    await seenSoon('n4', 'suspect')
    await seenSoon('n4', 'dead')
    await cluster.ok(['cluster', 'resume', 'n4'])
    await sees(at('n1'), allAlive)
    const back = (await members(at('n1'))).find(({ node }) => node === 'n4')
    expect(back?.incarnation).toBeGreaterThan(0)
  })

  test('a further node joins, becomes known to all, and gets a replica', async () => {
    expect(await cluster.ok(['cluster', 'add', 'n6'])).toContain('n6 is serving')
    for (const name of [...names, 'n6']) await sees(at(name), `${allAlive}, n6 alive`)
    await cluster.ok(['put', 'early', 'here'])
    const { id } = await cluster.range()
    const args = ['range', 'replicas', '--range', id, '--voters', 'n2,n3,n6', '--timeout', '20s']
    await cluster.ok([...args, '--endpoints', [...cluster.endpoints, at('n6')].join(',')])
    await until('the new node has the data', async () => {
      const get = ['get', 'early', '--consistency', 'stale', '--endpoints', at('n6')]
      return (await cluster.run(get)).stdout === 'here\n'
    })
  })

  test('a node that is removed gives its replicas to others first, and the rest starts again without it', async () => {
    expect(await cluster.ok(['cluster', 'remove', 'n3'])).toContain('removed n3')
    const { voters, replicas } = await cluster.range()
    expect(voters).toHaveLength(3)
    expect([...voters, ...replicas].map(({ node }) => node)).not.toContain('n3')
    // Of the other store too, of which most nodes are learners.
    expect(await cluster.ok(['range', 'list', '--store', 'dist.worker', '-o', 'json'])).not.toContain('"n3"')
    expect(existsSync(join(cluster.folder, 'n3'))).toBe(false)
    await sees(at('n1'), 'n1 alive, n2 alive, n3 left, n4 alive, n5 alive, n6 alive')
    await cluster.ok(['cluster', 'down'])
    await cluster.ok(['cluster', 'up', '--detach'])
    expect(cluster.nodes().map(({ name }) => name)).toEqual(['n1', 'n2', 'n4', 'n5', 'n6'])
    expect(await cluster.ok(['get', 'early'])).toBe('here\n')
  })
})
