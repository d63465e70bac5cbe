import { describe, expect } from '@jest/globals'
import { type StoreId } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { MessageType } from '@base-kv/raft'
import {
  changeReplicas,
  converged,
  eagerCompaction,
  fill,
  ids,
  put,
  putAt,
  sleep,
  startStores,
  type StoreNode,
  test,
  voters,
} from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'

describe('members', () => {
  test('a removed replica is destroyed; the store rejoins under a new replica ID', async () => {
    const c = await startStores(3)
    await fill(c, 40, 'a')
    const leader = await c.leader()
    const [out, stays] = c.others(leader) as [StoreNode, StoreNode]
    const { replica } = out.range.self
    const { epoch } = out.store.epoch!
    await changeReplicas(c, [leader, stays])
    expect(voters(leader)).toEqual(ids([leader, stays]).sort())
    await until('it learns of its removal', () => [...out.store.ranges].length === 0)
    expect(out.storage.log.tombstone(leader.range.id)).toBe(replica)
    // It still belongs to this cluster, also after a restart.
    expect(out.store.epoch).toEqual({ epoch, confirmed: true })
    await out.stop()
    await out.start()
    expect(out.store.epoch).toEqual({ epoch, confirmed: true })

    await put(c, 'meanwhile', 'v')
    await changeReplicas(c, c.nodes)
    expect(voters(leader)).toEqual(ids(c.nodes).sort())
    await converged(c)
    expect(out.range.self.replica).toBeGreaterThan(replica)
    // The new replica counts for the quorum.
    await stays.stop()
    await put(c, 'k', 'v')
  })

  test('a store that was removed while it was down learns of it when it restarts', async () => {
    const c = await startStores(3)
    const leader = await c.leader()
    const [away, stays] = c.others(leader) as [StoreNode, StoreNode]
    await away.stop()
    await changeReplicas(c, [leader, stays])
    await away.start()
    expect(away.hasRange).toBe(true)
    await until('it learns of its removal', () => [...away.store.ranges].length === 0)
  })

  test('a new store joins as a learner, pulls the data, and becomes a voter', async () => {
    const c = await startStores(3, eagerCompaction)
    await fill(c, 60, 'a')
    const fresh = await c.add().start()
    const leader = await c.leader()
    const seen = new Set<string>()
    const watch = setInterval(() => {
      const { config } = leader.range.describe()
      if (config.learners.includes(fresh.id)) seen.add('learner')
      if (config.voters.includes(fresh.id)) seen.add('voter')
    }, 1)
    await changeReplicas(c, c.nodes)
    clearInterval(watch)
    expect([...seen][0]).toBe('learner')
    expect(voters(await c.leader())).toEqual(ids(c.nodes).sort())
    await converged(c)

    await changeReplicas(c, c.nodes.slice(1), [c.nodes[0]!])
    const { config } = (await c.leader()).range.describe()
    expect(config.learners).toEqual([c.nodes[0]!.id])
  })

  test('a new replica keeps responding during a slow snapshot, so the change is not abandoned', async () => {
    const c = await startStores(1, eagerCompaction)
    await fill(c, 60, 'a')
    const [leader] = c.nodes as [StoreNode]
    const fresh = await c.add().start()
    const { promise: held, resolve: release } = Promise.withResolvers<void>()
    c.onChunk = () => held
    const changing = leader.range.admin.changeReplicas({ voters: ids(c.nodes), learners: [] })
    await until('it fetches', () => c.pulls > 0)
    for (let poll = 0; poll < 50; poll++) {
      await sleep(100)
      expect(leader.range.describe().progress.find(({ store }) => store === fresh.id)!.silentMs).toBeLessThan(300)
    }
    release()
    await changing
    expect(voters(leader)).toEqual(ids(c.nodes).sort())
  })

  test('a learner of a hibernating group becomes a voter', async () => {
    const c = await startStores(4)
    const [first, second, third, learner] = c.nodes as [StoreNode, StoreNode, StoreNode, StoreNode]
    await changeReplicas(c, [first, second, third], [learner])
    await until('all hibernate', () => c.nodes.every(({ store }) => store.awakeCount === 0))
    const leader = await c.leader()
    const replaced = [first, second, third].find((node) => node !== leader)!
    const target = c.others(replaced)
    await leader.range.admin.changeReplicas({ voters: ids(target), learners: [] })
    expect(voters(leader)).toEqual(ids(target).sort())
  })

  test('a new replica that never responds does not block writes', async () => {
    const c = await startStores(1)
    const [node] = c.nodes as [StoreNode]
    const dead = await c.addKnown()
    await dead.stop()
    const changing = node.range.admin.changeReplicas({ voters: ids([node, dead]), learners: [] })
    await until('it is a learner', () => node.range.describe().config.learners.length === 1)
    for (let i = 0; i < 10; i++) expect(await putAt(node, `k${i}`, 'v')).toBeNull()
    await expect(node.range.admin.changeReplicas({ voters: ids([node]), learners: [] })).rejects.toMatchObject({
      code: 'TryLater',
    })
    await dead.start()
    await changing
    expect(voters(node)).toEqual(ids([node, dead]).sort())
  })

  test('a leader removes itself in one step, and hands over', async () => {
    const c = await startStores(3)
    const leader = await c.leader()
    const rest = c.others(leader)
    await leader.range.admin.changeReplicas({ voters: ids(rest), learners: [] })
    const next = await c.leader()
    expect(rest).toContain(next)
    expect(voters(next)).toEqual(ids(rest).sort())
    await until('the old leader learns of its removal', () => [...leader.store.ranges].length === 0)
    await put(c, 'k', 'v')
  })

  test.each<[string, (nodes: readonly StoreNode[]) => { voters: StoreId[]; learners: StoreId[] }]>([
    ['no voters', () => ({ voters: [], learners: [] })],
    ['a duplicate voter', ([a]) => ({ voters: [a!.id, a!.id], learners: [] })],
    ['a voter that is also a learner', ([a, b]) => ({ voters: [a!.id, b!.id], learners: [b!.id] })],
  ])('a target of %s is refused', async (_, target) => {
    const c = await startStores(3)
    const leader = await c.leader()
    await expect(leader.range.admin.changeReplicas(target(c.nodes))).rejects.toMatchObject({ code: 'BadRequest' })
    await put(c, 'k', 'v')
  })

  test('late messages for a former replica are answered `gone` and harm nothing', async () => {
    const c = await startStores(3)
    await fill(c, 20, 'a')
    const leader = await c.leader()
    const [out, stays] = c.others(leader) as [StoreNode, StoreNode]
    const late: { readonly to: StoreNode; readonly message: v1.RaftMessage }[] = []
    c.filter = ({ from, to, message }) => {
      if ((from === out || to === out) && late.length < 400) late.push({ to, message })
      return true
    }
    await fill(c, 20, 'b')
    await changeReplicas(c, [leader, stays])
    await until('it learns of its removal', () => [...out.store.ranges].length === 0)
    await changeReplicas(c, c.nodes)
    const { replica } = out.range.self
    const answers: number[] = []
    c.filter = ({ from, message }) => {
      if (from === out && message.type === MessageType.gone) answers.push(message.fromReplica)
      return true
    }
    for (const { to, message } of late) to.inject(message)
    await until('an answer', () => answers.length > 0)
    expect(answers.every((one) => one < replica)).toBe(true)
    expect(out.range.self.replica).toBe(replica)
    await fill(c, 20, 'c')
    await converged(c)
    expect(voters(await c.leader())).toEqual(ids(c.nodes).sort())
  })

  test('malformed messages are dropped', async () => {
    const c = await startStores(3)
    const [a] = c.nodes as [StoreNode]
    const seen: v1.RaftMessage[] = []
    c.filter = ({ to, message }) => {
      if (to === a) seen.push(message)
      return true
    }
    await fill(c, 20, 'a')
    await until('some messages', async () => {
      await put(c, 'k', 'v')
      return seen.length > 10
    })
    for (const message of seen.slice(0, 10)) {
      for (const bad of [
        { type: 77 },
        { range: Buffer.from('short') },
        { fromStore: new Uint8Array(0) },
        { term: -1 },
        { index: Number.MAX_VALUE },
        { commit: 1.5 },
        { toReplica: Number.NaN },
        { snapshot: { index: -5, term: 1, config: new Uint8Array(3) } },
        { entries: [{ term: 1, type: 9, data: new Uint8Array(0) }] },
      ] as Partial<v1.RaftMessage>[]) {
        a.store.handleFrame([Object.assign(new v1.RaftMessage(message), bad)])
      }
    }
    await fill(c, 20, 'b')
    await converged(c)
  })
})
