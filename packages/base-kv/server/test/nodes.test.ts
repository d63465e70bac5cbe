/** Complete nodes: the peer protocol and the administrative RPCs. */
import { describe, expect } from '@jest/globals'
import { storeId } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { RpcChannel } from '@base-kv/rpc'
import { type ClusterNode, noBalancers, NodeCluster, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'

const call = {
  put: (channel: RpcChannel, key: string, value: string) =>
    channel.unary(
      '/basekv.v1.KV/Put',
      v1.PutRequest.encode({ key: Buffer.from(key), value: Buffer.from(value) }).finish(),
      { deadlineMs: 10_000 },
    ),
  async get(channel: RpcChannel, key: string): Promise<string | undefined> {
    const body = v1.GetRequest.encode({ key: Buffer.from(key) }).finish()
    const { value } = v1.GetReply.decode(await channel.unary('/basekv.v1.KV/Get', body, { deadlineMs: 10_000 }))
    return value ? Buffer.from(value).toString() : undefined
  },
  async describe(channel: RpcChannel, metadata = {}) {
    const bytes = await channel.unary('/basekv.v1.BaseKVStore/Describe', new Uint8Array(0), {
      deadlineMs: 5_000,
      metadata,
    })
    return v1.DescribeReply.decode(bytes)
  },
  async transfer(channel: RpcChannel, request: v1.TransferLeadershipRequest.$Properties) {
    const body = v1.TransferLeadershipRequest.encode(request).finish()
    return v1.ManagementReply.decode(
      await channel.unary('/basekv.v1.BaseKVStore/TransferLeadership', body, { deadlineMs: 10_000 }),
    )
  },
  async change(channel: RpcChannel, request: v1.ChangeReplicaConfigRequest.$Properties) {
    const body = v1.ChangeReplicaConfigRequest.encode(request).finish()
    return v1.ManagementReply.decode(
      await channel.unary('/basekv.v1.BaseKVStore/ChangeReplicaConfig', body, { deadlineMs: 10_000 }),
    )
  },
}

async function startThree() {
  const c = new NodeCluster(3, { settings: noBalancers })
  for (const node of c.nodes) node.settings = { 'kvStoreConfig.attributes': { zone: `zone-${node.name}` } }
  await Promise.all(c.nodes.map((node) => node.start()))
  await until('all three serve', () => c.nodes.every((node) => node.rangeAt('')?.confirmed))
  const leader = await c.leader()
  return { c, leader, others: c.others(leader), range: leader.range }
}

/** Bootstraps a cluster of this node alone, writes its name to the key `k`, and stops it. */
async function bootstrapAlone(node: ClusterNode) {
  node.settings = { 'cluster.seeds': [], 'bootstrap.expect': 1 }
  await node.start()
  await node.cluster.leader([node])
  await call.put(node.cluster.channel(node), 'k', node.name)
  await node.stop()
  node.settings = {}
}

const logged = (c: NodeCluster, text: string) => until(text, () => c.nodes.some((node) => node.logged(text)))

describe('a cluster of three', () => {
  test('any node takes any request; a node that stops hands over, and one that restarts catches up', async () => {
    const { c, leader, others } = await startThree()
    const channels = [leader, ...others].map((node) => c.channel(node))
    for (const [i, channel] of channels.entries()) await call.put(channel, `k${i}`, `v${i}`)
    for (const channel of channels) for (const i of [0, 1, 2]) expect(await call.get(channel, `k${i}`)).toBe(`v${i}`)

    await leader.stop()
    await call.put(c.channel(others[0]!), 'after', 'v')
    const { range } = await c.leader()
    await leader.start()
    await until('it catches up', () => leader.range.describe().applied >= range.describe().commit)
    expect(await call.get(c.channel(leader), 'after')).toBe('v')
  })

  test('a request waits briefly for a leader, and fails with TryLater if there is none', async () => {
    const c = new NodeCluster(3, { settings: noBalancers })
    const node = await c.nodes[0]!.start()
    await expect(call.put(c.channel(node), 'k', 'v')).rejects.toMatchObject({ code: 'TryLater' })
    await Promise.all([call.put(c.channel(node), 'k', 'v'), ...c.others(node).map((other) => other.start())])
    expect(await call.get(c.channel(node), 'k')).toBe('v')
  })
})

describe('nodes that do not belong together', () => {
  test('of clusters with different names refuse each other', async () => {
    const c = new NodeCluster(2)
    c.nodes[1]!.settings = { 'cluster.name': 'others' }
    for (const node of c.nodes) await node.start()
    await logged(c, 'check cluster.name')
    expect(c.nodes[0]!.hasRange).toBe(false)
  })

  test('of different epochs never merge', async () => {
    const c = new NodeCluster(2, { mayDiverge: true })
    for (const node of c.nodes) await bootstrapAlone(node)
    await Promise.all(c.nodes.map((node) => node.start()))
    await logged(c, 'separate clusters cannot merge')
    for (const node of c.nodes) expect(await call.get(c.channel(node), 'k')).toBe(node.name)
  })

  test('with copied stores refuse each other', async () => {
    const c = new NodeCluster(2, { mayDiverge: true })
    const [original, copy] = c.nodes as [ClusterNode, ClusterNode]
    await bootstrapAlone(original)
    copy.disk.restore({ ...original.disk.save(), files: new Map() })
    await Promise.all(c.nodes.map((node) => node.start()))
    await logged(c, 'one data directory is a copy of the other')
  })

  test('a node reports a seed that is another address of itself', async () => {
    const c = new NodeCluster(1)
    const node = c.nodes[0]!
    c.wiring.aliases.set('alias:7701', node.address)
    node.settings = { 'cluster.seeds': [node.address, 'alias:7701'], 'bootstrap.expect': 2 }
    await node.start()
    await logged(c, 'this node connected to itself')
  })
})

describe('management', () => {
  test('Describe shows the store, its range, the leader and the peers', async () => {
    const { c, leader, others, range } = await startThree()
    const described = await call.describe(c.channel(leader))
    expect(described.store).toMatchObject({ id: leader.id, name: 'kv.store', node: leader.name, epochConfirmed: true })
    expect(described.store!.ranges).toHaveLength(1)
    expect(described.store!.ranges![0]).toMatchObject({ id: range.id, role: 'Leader', leader: leader.id })
    expect(described.store!.attributes).toEqual({ zone: `zone-${leader.name}` })
    expect(Object.keys(described.store!.statistics!).sort()).toEqual([
      'cpu.usage',
      'disk.free',
      'disk.stalledMs',
      'disk.syncMs',
      'disk.total',
    ])
    const [shown] = described.store!.ranges!
    expect(shown!.statistics).toMatchObject({ dataSize: 0, keys: 0 })
    expect(BigInt(shown!.hlc!)).toBeGreaterThan(0n)
    await call.put(c.channel(leader), 'key', 'value')
    await until('the statistics include the write', async () => {
      const again = await call.describe(c.channel(leader))
      return (
        again.store!.ranges![0]!.statistics!.keys === 1 && BigInt(again.store!.hlc!) > BigInt(described.store!.hlc!)
      )
    })
    const known = described.peers!.map((peer) => [peer.storeId, peer.connected])
    expect(known.sort()).toEqual(others.map((node) => [node.id, true]).sort())
    await expect(call.describe(c.channel(leader), { store_name: 'dist.worker' })).rejects.toMatchObject({
      code: 'NotFound',
    })
  })

  test('any node transfers leadership, and refuses an invalid transfer', async () => {
    const { c, leader, others, range } = await startThree()
    const [a, b] = others as [ClusterNode, ClusterNode]
    const target = a.id
    const reply = await call.transfer(c.channel(b), { rangeId: range.id, storeId: target })
    expect(reply.code).toBe('Ok')
    await until('it leads', () => a.range.isLeader)

    const at = c.channel(a)
    expect(await call.transfer(at, { rangeId: range.id, storeId: target })).toMatchObject({ code: 'BadRequest' })
    const unknown = storeId('00000000-0000-4000-8000-00000000dead')
    expect(await call.transfer(at, { rangeId: range.id, storeId: unknown })).toMatchObject({ code: 'BadRequest' })
    expect(await call.transfer(at, { rangeId: range.id, storeId: 'nonsense' })).toMatchObject({ code: 'BadRequest' })
    await expect(call.transfer(at, { rangeId: 'nonsense', storeId: target })).rejects.toMatchObject({
      code: 'BadRequest',
    })
    await expect(call.transfer(at, { rangeId: '1_99', storeId: target })).rejects.toMatchObject({ code: 'TryLater' })
    await expect(
      at.unary('/basekv.v1.BaseKVStore/TransferLeadership', Buffer.from([0x0a, 0x7f]), { deadlineMs: 5_000 }),
    ).rejects.toMatchObject({ code: 'BadRequest' })
    await leader.stop()
    const gone = await call.transfer(at, { rangeId: range.id, storeId: leader.id })
    expect(gone).toMatchObject({ code: 'TryLater' })
  })

  test('any node changes replicas, but only at the expected version', async () => {
    const { c, leader, others, range } = await startThree()
    const [a, b] = others as [ClusterNode, ClusterNode]
    const { ver } = range.describe()
    const voters = [leader.id, a.id]
    const at = c.channel(b)
    const removed = await call.change(at, { rangeId: range.id, verHigh: ver.high, verLow: ver.low, voters })
    expect(removed.code).toBe('Ok')
    expect([...removed.range!.config!.voters!].sort()).toEqual([...voters].sort())
    await until('the removed replica is gone', () => !b.hasRange)

    const late = await call.change(at, { rangeId: range.id, verHigh: 0, verLow: 1, voters: [...voters, b.id] })
    expect(late.code).toBe('BadVersion')
    expect(late.range!.verLow).toBeGreaterThan(1)
    const { verHigh, verLow } = late.range!
    const back = await call.change(at, {
      rangeId: range.id,
      verHigh: verHigh ?? 0,
      verLow: verLow ?? 0,
      voters: [...voters, b.id],
    })
    expect(back.code).toBe('Ok')
    await until('it is back', () => b.rangeAt('')?.confirmed)
    expect(await call.change(at, { rangeId: range.id, voters: [] })).toMatchObject({ code: 'BadRequest' })
    await call.put(at, 'k', 'v')
    expect(await call.get(at, 'k')).toBe('v')
  })
})
