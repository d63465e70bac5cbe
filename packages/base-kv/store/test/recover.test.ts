/** After permanent quorum loss a range continues with one replica, and the lost replicas are fenced. */
import { describe, expect } from '@jest/globals'
import { generationOf } from '@base-kv/raft'
import {
  changeReplicas,
  converged,
  fill,
  get,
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

/** Retries until the leader has been silent for long enough, as an operator would. */
async function recover(node: StoreNode): Promise<void> {
  const { id } = node.range
  await until('it is recovered', async () => {
    try {
      return await node.store.recover(id)
    } catch (thrown) {
      if ((thrown as { code?: string }).code === 'TryLater' || node.range.leader !== null) return false
      throw thrown
    }
  })
  await until('it leads alone', () => node.range.isLeader && node.range.ver.high >= 2 ** 16)
}

/** Exchanges the recovered ranges, as nodes do when they connect. */
function handshake(a: StoreNode, b: StoreNode): void {
  a.store.heardRenewed(b.id, b.store.renewed)
  b.store.heardRenewed(a.id, a.store.renewed)
}

describe('recover', () => {
  test('a lone survivor serves what it has, durably, under a new replica id and a much higher version', async () => {
    const c = await startStores(3)
    await fill(c, 40, 'a')
    await converged(c)
    const [survivor, ...lost] = c.nodes as [StoreNode, StoreNode, StoreNode]
    const { ver } = survivor.range
    for (const node of lost) node.crash()
    await until('there is no leader', () => survivor.range.leader === null)
    expect(await putAt(survivor, 'k', 'v')).toMatchObject({ code: 'TryLater' })
    await recover(survivor)
    expect(survivor.range.ver).toEqual({ high: ver.high + 2 ** 16, low: 0 })
    expect(voters(survivor)).toEqual([survivor.id])
    expect(generationOf(survivor.range.self.replica)).toBe(1)
    expect(await get(c, 'a-39')).toContain('x')
    await put(c, 'after', 'v')
    for (let again = 0; again < 2; again++) {
      survivor.crash()
      await survivor.start()
      expect(survivor.described?.damage).toBe('')
      expect(await get(c, 'after')).toBe('v')
      expect(survivor.range.ver.high).toBe(ver.high + 2 ** 16)
    }
  })

  test('works after a crash before the first flush of a new cluster', async () => {
    const c = await startStores(3, { storage: { flushAgeMs: 10 * 60_000 } })
    await put(c, 'k', 'v')
    const [survivor, ...lost] = c.nodes as [StoreNode, StoreNode, StoreNode]
    await until('it knows of the write', async () => survivor.range.describe().commit > 2)
    for (const node of lost) node.crash()
    survivor.crash()
    await survivor.start()
    await recover(survivor)
    expect(await get(c, 'k')).toBe('v')
  })

  test('works on a learner', async () => {
    const c = await startStores(2)
    const learner = await c.add().start()
    const voting = c.others(learner)
    await changeReplicas(c, voting, [learner])
    await put(c, 'k', 'v')
    await converged(c, c.nodes)
    for (const node of voting) node.crash()
    await recover(learner)
    expect(voters(learner)).toEqual([learner.id])
    expect(await get(c, 'k')).toBe('v')
  })

  test('entries that were not committed are kept: a lost majority may have acknowledged them', async () => {
    const c = await startStores(3)
    const leader = await c.leader()
    const others = c.others(leader)
    await fill(c, 20, 'a')
    await converged(c)
    c.filter = ({ from }) => from === leader
    const late = putAt(leader, 'late', 'v')
    const { lastIndex } = leader.range.describe()
    const survivor = others[0]!
    await until('a follower has the entry', () => survivor.range.describe().lastIndex > lastIndex)
    leader.crash()
    others[1]!.crash()
    c.filter = () => true
    expect(await late).toMatchObject({ applied: 'unknown' })
    await recover(survivor)
    expect(await get(c, 'late')).toBe('v')
  })

  test('is refused while there is a leader, where there is no replica, and is not done twice', async () => {
    const c = await startStores(3)
    const leader = await c.leader()
    const follower = c.follower(leader)
    const { id } = leader.range
    await expect(leader.store.recover(id)).rejects.toMatchObject({ code: 'BadRequest' })
    await expect(follower.store.recover(id)).rejects.toMatchObject({ code: 'BadRequest' })
    const outsider = await c.add().start()
    await expect(outsider.store.recover(id)).rejects.toMatchObject({ code: 'NotFound' })
    for (const node of c.nodes) if (node !== follower) await node.stop()
    await recover(follower)
    await expect(follower.store.recover(id)).rejects.toMatchObject({ code: 'BadRequest' })
    expect(follower.range.ver.high).toBe(2 ** 16)
  })

  test('returns TryLater, not BadRequest, just after the leader has crashed', async () => {
    const c = await startStores(3)
    const leader = await c.leader()
    const [survivor, other] = c.others(leader) as [StoreNode, StoreNode]
    await until('it follows', () => survivor.range.leader === leader.id)
    for (const node of [leader, other]) node.crash()
    await expect(survivor.store.recover(survivor.range.id)).rejects.toMatchObject({ code: 'TryLater' })
    await recover(survivor)
  })

  test('of two concurrent requests, one succeeds', async () => {
    const c = await startStores(3)
    const [survivor, ...lost] = c.nodes as [StoreNode, StoreNode, StoreNode]
    for (const node of lost) node.crash()
    const { id } = survivor.range
    const both = () => Promise.allSettled([survivor.store.recover(id), survivor.store.recover(id)])
    let outcomes = await both()
    while (outcomes.every(({ status }) => status === 'rejected')) {
      await sleep(50)
      outcomes = await both()
    }
    expect(outcomes.filter(({ status }) => status === 'fulfilled')).toHaveLength(1)
    expect(outcomes.find(({ status }) => status === 'rejected')).toMatchObject({ reason: { code: 'TryLater' } })
    await until('it leads alone', () => survivor.range.isLeader)
    expect(generationOf(survivor.range.self.replica)).toBe(1)
  })

  test('lost replicas that return neither lead nor serve, and are refilled when they are added again', async () => {
    const c = await startStores(3)
    await fill(c, 20, 'a')
    await converged(c)
    const [survivor, ...lost] = c.nodes as [StoreNode, StoreNode, StoreNode]
    const { id } = survivor.range
    const before = new Map(lost.map((node) => [node, node.range.self.replica]))
    for (const node of lost) node.crash()
    await recover(survivor)
    await put(c, 'after', 'v')
    for (const node of lost) {
      await node.start()
      for (const other of c.running) if (other !== node) handshake(node, other)
      expect(node.hasRange).toBe(false)
    }
    await until('the leader has them destroyed', () =>
      lost.every((node) => node.storage.log.tombstone(id) === before.get(node) && !node.described),
    )
    expect(lost.some((node) => node.logged('leads') && node.lines.at(-1)?.message === 'leads')).toBe(false)
    await changeReplicas(c, c.nodes)
    expect(voters(survivor)).toEqual(ids(c.nodes).sort())
    await converged(c)
    expect(lost.map((node) => generationOf(node.range.self.replica))).toEqual([1, 1])
    await survivor.stop()
    await put(c, 'without it', 'v')
    expect(await get(c, 'after')).toBe('v')
  })

  test('a fenced replica stays fenced after a restart, and any member can fence one', async () => {
    const c = await startStores(3)
    const [survivor, back, last] = c.nodes as [StoreNode, StoreNode, StoreNode]
    await fill(c, 20, 'a')
    await converged(c)
    back.crash()
    last.crash()
    await recover(survivor)
    const fresh = await c.add().start()
    await changeReplicas(c, [survivor, fresh])
    c.filter = ({ to, from }) => to !== back && from !== back
    await back.start()
    const { id } = back.range
    handshake(back, fresh)
    expect(back.described?.damage).toContain('recovered without this replica')
    // The replica stops at once, and the store records that in the background.
    await until('it is recorded', () => back.storage.replica(id).state === 'damaged')
    await back.storage.log.flush()
    back.crash()
    await back.start()
    expect(back.described?.damage).toContain('recovered without this replica')
    expect(back.hasRange).toBe(false)
    await changeReplicas(c, [fresh])
    await until('it learns of its removal', () => !survivor.hasRange)
    // The survivor has left the range, but still knows of the recovery.
    await last.start()
    handshake(last, survivor)
    expect(last.hasRange).toBe(false)
    c.filter = () => true
    await changeReplicas(c, [fresh, back, last])
    await converged(c, [fresh, back, last])
  })

  test('Raft messages fence the lost replicas without a handshake', async () => {
    const c = await startStores(3)
    const [survivor, ...lost] = c.nodes as [StoreNode, StoreNode, StoreNode]
    await put(c, 'k', 'v')
    await converged(c)
    for (const node of lost) node.crash()
    await recover(survivor)
    for (const node of lost) await node.start()
    await until('they are fenced', () => lost.every((node) => !node.hasRange))
    await put(c, 'k', 'w')
    await changeReplicas(c, c.nodes)
    await converged(c)
  })

  test('with two survivors of five, the other one is fenced at once and can rejoin', async () => {
    const c = await startStores(5)
    const [first, second, ...lost] = c.nodes as [StoreNode, StoreNode, ...StoreNode[]]
    await fill(c, 20, 'a')
    await converged(c)
    for (const node of lost) node.crash()
    await recover(first)
    await until('the other survivor is fenced', () => !second.hasRange)
    await put(c, 'k', 'v')
    await changeReplicas(c, [first, second])
    await converged(c)
  })
})
