import { v1 } from '@base-kv/protocol'
import { describe, expect, test } from '@jest/globals'
import { answer } from './fake-cluster.ts'
import { open, openCluster, putsUntil, startCluster, textOf } from './opened.ts'

describe('routes', () => {
  test('operations go to the leader once it is known, and follow it when it moves', async () => {
    const { cluster, client } = await openCluster(3, (made) => (made.leader = 2))
    const ops = (): number[] => cluster.nodes.map((node) => node.ops)
    await putsUntil(client, () => cluster.nodes[2]!.ops > 3)
    cluster.moveLeader(0)
    await putsUntil(client, () => cluster.nodes[0]!.ops > 3)
    const before = ops()
    for (let i = 0; i < 10; i++) await client.put('k', 'v')
    expect(ops()).toEqual([before[0]! + 10, before[1], before[2]])
  })

  test('a leader that moved is found even if nodes forward without a leader hint', async () => {
    const { cluster, client } = await openCluster(3, (made) => (made.sendsLeaderHint = false))
    await putsUntil(client, () => cluster.nodes[0]!.ops > 3)
    cluster.moveLeader(2)
    await putsUntil(client, () => cluster.nodes[2]!.ops > 3)
    await cluster.nodes[2]!.kill()
    cluster.moveLeader(1)
    await client.get('k')
    await putsUntil(client, () => cluster.nodes[1]!.ops > 3)
  })

  test('followers that do not forward cost retries, never an error', async () => {
    const cluster = await startCluster(3, (made) => {
      made.leader = 1
      made.followersForward = false
    })
    const client = open({ endpoints: cluster.endpoints.slice(0, 1) })
    await client.put('k', 'v')
    cluster.moveLeader(2)
    expect(textOf(await client.get('k'))).toBe('v')
    await client.put('k', 'w')
    expect(cluster.applied).toEqual(['v', 'w'])
  })

  test('one endpoint is enough: the leader is dialled at its advertised address', async () => {
    const cluster = await startCluster(3, (made) => (made.leader = 1))
    const client = open({ endpoints: cluster.endpoints.slice(0, 1) })
    await putsUntil(client, () => cluster.nodes[1]!.ops > 0)
  })

  test('a leader among nodes that were never dialled is found through gossiped routes', async () => {
    const cluster = await startCluster(3, (made) => {
      made.leader = 2
      made.holds = ({ index }) => index > 0
    })
    const client = open({ endpoints: cluster.endpoints.slice(0, 1) })
    await putsUntil(client, () => cluster.nodes[2]!.ops > 0)
  })

  test('an advertised address that cannot be dialled does not matter', async () => {
    const cluster = await startCluster(3, (made) => (made.leader = 1))
    for (const node of cluster.nodes) node.advertised = `n${node.index + 1}.invalid:7701`
    const some = open({ endpoints: [cluster.endpoints[0]!] })
    for (let i = 0; i < 50; i++) await some.put(`k${i}`, 'v')
    expect(cluster.nodes[0]!.ops).toBe(50)
    // With all endpoints given the leader is found among them, by its store id.
    const all = open({ endpoints: cluster.endpoints })
    await putsUntil(all, () => cluster.nodes[1]!.ops > 0)
  })

  test('a store without a leader is waited for', async () => {
    let refusals = 0
    const { cluster, client } = await openCluster(3, (made) => {
      made.fate = () => (refusals++ < 20 ? { kind: 'refuse', code: v1.ReplyCode.TRY_LATER } : answer)
    })
    await client.put('k', 'v')
    expect(cluster.applied).toEqual(['v'])
    expect(refusals).toBeGreaterThan(20)
  })
})
