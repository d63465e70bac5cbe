/** Merges under faults: each key stays in exactly one range, and no acknowledged write is lost. */
import { describe, expect } from '@jest/globals'
import { KvError, type RangeId } from '@base-kv/base'
import { KvCommand } from '@base-kv/kv-store'
import { MergeMessageKind, type Range, RangeCommand } from '@base-kv/range'
import {
  bytes,
  changeReplicas,
  commands,
  converged,
  type Delivery,
  eagerCompaction,
  ids,
  KeyLoad,
  lead,
  mergeAt,
  put,
  retry,
  sleep,
  splitAt,
  startKeys,
  startStores,
  type StoreCluster,
  type StoreNode,
  test,
} from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { carries, isAbout, letters, mergeKind, putLetters, starve } from './reshaping.ts'

interface TwoRanges {
  readonly left: Range
  readonly leftNode: StoreNode
  readonly right: RangeId
  readonly rightNode: StoreNode
}

/** Two ranges that meet at `m`, with all letters in them. `apart`: led by different nodes. */
async function twoRanges(c: StoreCluster, apart = false): Promise<TwoRanges> {
  await putLetters(c)
  const right = await splitAt(c, 'm')
  await converged(c)
  const { node: leftNode, range: left } = await c.leaderOf('a')
  if (apart) await lead(c, 'm', c.others(leftNode)[0]!)
  return { left, leftNode, right, rightNode: (await c.leaderOf('m')).node }
}

const stateAt = (node: StoreNode, id: RangeId) => node.store.range(id)?.describe().state

/** The stores converge on all letters. Each has the value `1`, unless it is in `changed`. */
async function expectAllLetters(c: StoreCluster, changed: readonly string[] = []): Promise<void> {
  const pairs = await converged(c)
  expect(pairs.map((pair) => pair[0])).toEqual(letters)
  for (const pair of pairs) if (!changed.includes(pair[0]!)) expect(pair).toMatch(/=1$/)
}

describe('while a range is frozen', () => {
  test('only stale reads are served, and both ranges refuse changes', async () => {
    const c = await startStores(3)
    const { left, leftNode, right, rightNode } = await twoRanges(c, true)
    c.filter = (delivery) => mergeKind(delivery) !== MergeMessageKind.frozen
    const merged = leftNode.store.merge(left, right)
    await until('the right range is frozen', () => stateAt(rightNode, right) === 'WaitingForMerge')
    const mergee = rightNode.store.range(right)!
    const refused = { code: 'TryLater' }
    const read = (how: 'linearizable' | 'lease' | 'stale') =>
      new Promise<unknown>((resolve) => mergee.read(how, (error) => resolve(error)))
    expect(await read('linearizable')).toMatchObject(refused)
    expect(await read('lease')).toMatchObject(refused)
    expect(await read('stale')).toBeNull()
    const written = await new Promise((resolve) =>
      mergee.propose(KvCommand.put, commands.put('z', '2'), (error) => resolve(error)),
    )
    expect(written).toMatchObject(refused)
    for (const range of [left, mergee]) {
      const other = c.others(leftNode, rightNode)[0]!
      expect(() => range.admin.transferLeader(other.id)).toThrow(expect.objectContaining(refused))
      await expect(range.admin.split(bytes(range === left ? 'c' : 'p'))).rejects.toMatchObject(refused)
      await expect(
        range.admin.changeReplicas({ voters: [leftNode.id, rightNode.id], learners: [] }),
      ).rejects.toMatchObject(refused)
    }
    await expect(leftNode.store.merge(left, right)).rejects.toMatchObject(refused)
    // The left range keeps serving.
    await put(c, 'a', '1')
    c.filter = () => true
    expect(await merged).toEqual({ high: 2, low: 0 })
    await expectAllLetters(c)
  })
})

test('a waiting merge does not block writes to other ranges', async () => {
  const c = await startStores(3)
  const { left, leftNode, right, rightNode } = await twoRanges(c, true)
  await splitAt(c, 't')
  await until('the leader of the left range has applied the split', () => startKeys(leftNode).length === 3)
  c.filter = (delivery) => mergeKind(delivery) !== MergeMessageKind.frozen
  const merged = leftNode.store.merge(left, right)
  await until('the right range is frozen', () => stateAt(rightNode, right) === 'WaitingForMerge')
  await put(c, 'z', '2')
  const { range: other } = await c.leaderOf('z')
  await until('the third range is applied everywhere', () =>
    c.nodes.every(({ store }) => store.range(other.id)!.applied === other.applied),
  )
  expect(stateAt(rightNode, right)).toBe('WaitingForMerge')
  c.filter = () => true
  await merged
  expect(startKeys(leftNode)).toEqual(['', 't'])
})

describe('a merge is cancelled', () => {
  test('if a member is down; the right range is never frozen', async () => {
    const c = await startStores(3)
    const { left, leftNode, right } = await twoRanges(c)
    const away = c.others(leftNode)[0]!
    await away.stop()
    await until('it is missed', () =>
      leftNode.store
        .range(right)!
        .describe()
        .progress.some(({ silentMs }) => silentMs > 400),
    )
    const load = new KeyLoad(c, ['a', 'z'], 100)
    await expect(leftNode.store.merge(left, right)).rejects.toMatchObject({ code: 'TryLater' })
    expect(load.slowestWriteMs).toBeLessThan(100)
    await load.stop()
    await until('the left range is back to normal', () => left.describe().state === 'Normal')
    await away.start()
    await mergeAt(c, 'm')
    await expectAllLetters(c, ['a', 'z'])
  })

  test('if a member misses the freeze; the right range thaws and can be merged later', async () => {
    const c = await startStores(3)
    const { left, leftNode, right, rightNode } = await twoRanges(c, true)
    const away = c.others(leftNode, rightNode)[0]!
    c.filter = (delivery) => !(delivery.to === away && isAbout(delivery, right))
    await expect(leftNode.store.merge(left, right)).rejects.toMatchObject({ code: 'TryLater' })
    c.filter = () => true
    await put(c, 'z', '1')
    await until('both are as before', () =>
      c.nodes.every((node) => stateAt(node, left.id) === 'Normal' && stateAt(node, right) === 'Normal'),
    )
    expect(startKeys(c.nodes[0]!)).toEqual(['', 'm'])
    // The thaw invalidates the version that the merger named.
    await until('all know the next version', () => c.nodes.every(({ store }) => store.range(right)!.ver.low > 0))
    await mergeAt(c, 'm')
    await expectAllLetters(c)
  })

  test('if the messages between the ranges are lost; the right range thaws when they arrive again', async () => {
    const c = await startStores(3)
    const { left, leftNode, right, rightNode } = await twoRanges(c, true)
    let frozen = false
    // Only the freeze arrives. Its response and the thaw are lost.
    c.filter = (delivery) =>
      mergeKind(delivery) === undefined || (mergeKind(delivery) === MergeMessageKind.freeze && !frozen)
    const merged = leftNode.store.merge(left, right)
    await until('the right range is frozen', () => stateAt(rightNode, right) === 'WaitingForMerge')
    frozen = true
    await expect(merged).rejects.toMatchObject({ code: 'TryLater' })
    expect(stateAt(rightNode, right)).toBe('WaitingForMerge')
    // The left range refuses changes until the right one has thawed.
    await expect(left.admin.split(bytes('c'))).rejects.toMatchObject({ code: 'TryLater' })
    c.filter = () => true
    await put(c, 'z', '1')
    await splitAt(c, 'c')
    await mergeAt(c, 'c')
    await mergeAt(c, 'm')
    await expectAllLetters(c)
  })

  test('if the right range has moved to another store before the freeze', async () => {
    const c = await startStores(3)
    const { left, leftNode, right } = await twoRanges(c)
    const elsewhere = await c.add().start()
    const hold = (held: boolean) => {
      c.filter = (delivery) => !held || mergeKind(delivery) === undefined
    }
    hold(true)
    // On the same store, the freeze would bypass the network.
    await lead(c, 'm', c.others(leftNode)[0]!)
    const merged = leftNode.store.merge(left, right)
    merged.catch(() => {})
    await until('the merge has begun', () => left.describe().state === 'PreparedMerging')
    for (const voters of [c.nodes, [elsewhere]]) {
      await retry('the right range moves', async () => {
        const { node, range } = await c.leaderOf('m')
        await node.run(() => range.admin.changeReplicas({ voters: ids(voters), learners: [] }))
      })
    }
    hold(false)
    await expect(merged).rejects.toMatchObject({ code: 'TryLater' })
    await splitAt(c, 'c')
    await mergeAt(c, 'c')
    await put(c, 'z', '1')
  })
})

describe('a lagging store', () => {
  test('applies the commit-merge entry after the right group is gone: the entry proves the freeze', async () => {
    const c = await startStores(3)
    const { left, leftNode, right } = await twoRanges(c)
    const late = c.follower(leftNode)
    const freezeAt = leftNode.store.range(right)!.describe().lastIndex + 1
    // It receives the freeze entry but not its commit, and nothing from the left range.
    let hasFreeze = false
    c.filter = (delivery) => {
      if (delivery.to !== late || mergeKind(delivery) !== undefined) return true
      if (isAbout(delivery, left.id)) return false
      if (!isAbout(delivery, right) || !hasFreeze) {
        hasFreeze ||= isAbout(delivery, right) && carries(delivery, RangeCommand.freeze)
        return true
      }
      return false
    }
    await leftNode.store.merge(left, right)
    expect(late.store.range(right)!.applied).toBeLessThan(freezeAt)
    await until('the others have merged', () => c.nodes.every((node) => node === late || !node.store.range(right)))
    c.filter = () => true
    await put(c, 'z', '1')
    await expectAllLetters(c)
  })

  test.each(['by log', 'by snapshot'])('gets the merged range %s', async (way) => {
    const c = await startStores(3, way === 'by log' ? {} : eagerCompaction)
    const { left, leftNode, right } = await twoRanges(c)
    const late = c.follower(leftNode)
    c.filter = starve(late, left.id)
    await leftNode.store.merge(left, right)
    await putLetters(c)
    if (way === 'by snapshot') {
      const { lastIndex } = left.describe()
      await until('the log is compacted past the commit-merge entry', async () => {
        await putLetters(c)
        return left.describe().snapshotIndex > lastIndex
      })
    }
    const { pulls } = c
    c.filter = () => true
    await expectAllLetters(c)
    expect(startKeys(late)).toEqual([''])
    expect(late.store.range(right)).toBeUndefined()
    expect(c.pulls > pulls).toBe(way === 'by snapshot')
  })

  test('keeps the right range for its pending merge when a later split arrives first by snapshot', async () => {
    const c = await startStores(3)
    const { left, leftNode, right } = await twoRanges(c)
    const late = c.follower(leftNode)
    c.filter = starve(late, left.id)
    await leftNode.store.merge(left, right)
    const half = await splitAt(c, 'c')
    await until('the half has come by snapshot', () => late.store.range(half)?.boundary)
    expect(late.store.range(right)).toBeDefined()
    c.filter = () => true
    await expectAllLetters(c)
    expect(startKeys(late)).toEqual(['', 'c'])
    expect(late.store.range(left.id)!.self.replica).toBe(1)
    expect(late.logged('a replica is corrupt')).toBe(false)
  })

  test('whose replica of the right range is corrupt gets a new replica of the merged range', async () => {
    const c = await startStores(3)
    const { left, leftNode, right } = await twoRanges(c)
    const late = c.follower(leftNode)
    c.filter = starve(late, left.id)
    await leftNode.store.merge(left, right)
    await late.storage.markDamaged(right, 'a test says so')
    await late.stop()
    c.filter = () => true
    await late.start()
    await until('it holds the merged range under a new replica id', () => {
      const found = late.store.range(left.id)
      return found && found.self.replica > 1 && found.boundary?.end === null
    })
    await put(c, 'z', '1')
    await until('it votes again', () => leftNode.store.range(left.id)?.describe().config.voters.length === 3)
  })
})

describe('a store that missed the merge and was removed', () => {
  test('learns from the new owner of the keys that the right range is gone', async () => {
    const c = await startStores(3)
    const { left, leftNode, right } = await twoRanges(c)
    const late = c.follower(leftNode)
    c.filter = starve(late, left.id)
    await leftNode.store.merge(left, right)
    await late.stop()
    await changeReplicas(c, c.others(late))
    c.filter = () => true
    await late.start()
    expect([...late.store.ranges].map(({ id }) => id).sort()).toEqual([left.id, right].sort())
    await until('nothing is left there', () => [...late.store.ranges].length === 0)
    await put(c, 'z', '1')
  })

  test('learns it even if its replica never had data or a boundary', async () => {
    const c = await startStores(3)
    const { right, rightNode } = await twoRanges(c)
    const late = await c.add().start()
    c.onChunk = () => {
      throw new KvError('OutcomeUnknown', 'the snapshot stream broke')
    }
    const voters = ids(c.others(late))
    const hold = (learners: readonly StoreNode[]) =>
      rightNode.store.range(right)!.admin.changeReplicas({ voters, learners: learners.map(({ id }) => id) })
    await hold([late])
    await until('it has an empty replica', () => late.store.range(right))
    c.isolate(late)
    await hold([])
    await mergeAt(c, 'm')
    expect(late.store.range(right)).toMatchObject({ boundary: null })
    c.heal()
    await until('it is gone there', () => !late.store.range(right))
  })
})

describe('a leader crashes', () => {
  // The first message of each step. Two leaders on one store exchange no messages, so there the next append stands in.
  const steps = {
    'before the freeze': (delivery: Delivery) =>
      mergeKind(delivery) === MergeMessageKind.freeze || carries(delivery, RangeCommand.freeze),
    'before the freeze is reported': (delivery: Delivery) =>
      mergeKind(delivery) === MergeMessageKind.frozen || carries(delivery, RangeCommand.merge),
    'while the commit-merge entry is replicated': (delivery: Delivery) => carries(delivery, RangeCommand.merge),
  }
  const all = Object.keys(steps).flatMap((step) =>
    (['left', 'right'] as const).flatMap((side) =>
      (['apart', 'together'] as const).map((where) => [side, step, where]),
    ),
  )
  test.each(all as [side: 'left' | 'right', step: keyof typeof steps, where: 'apart' | 'together'][])(
    'the %s one, %s (%s)',
    async (side, step, where) => {
      const c = await startStores(3)
      const { left, leftNode, right, rightNode } = await twoRanges(c, where === 'apart')
      const load = new KeyLoad(c, ['b', 'y'], 100)
      const victim = side === 'left' ? leftNode : rightNode
      c.filter = (delivery) => {
        if (!steps[step](delivery)) return true
        victim.crash()
        return step === 'while the commit-merge entry is replicated'
      }
      leftNode.store.merge(left, right).catch(() => {})
      await victim.ended()
      // Messages that were in flight meet the same filter.
      await sleep(10)
      c.filter = () => true
      // The survivors finish or cancel the merge. They can finish only if all members are frozen.
      await put(c, 'z', '1')
      await put(c, 'a', '1')
      await victim.start()
      await mergeAt(c, 'm')
      await load.stop()
      await expectAllLetters(c, ['b', 'y'])
      expect(startKeys(c.nodes[0]!)).toEqual([''])
    },
  )
})

describe('a crash', () => {
  /** Crashes a store at a failed disk write after the merge starts. @returns the number of ranges it restarted with */
  async function crashAt(who: 'leader' | 'follower', writes: number): Promise<number> {
    const c = await startStores(3)
    const { left, leftNode, right } = await twoRanges(c)
    const victim = who === 'leader' ? leftNode : c.follower(leftNode)
    victim.disk.failAfter(writes)
    leftNode.store.merge(left, right).catch(() => {})
    const load = new KeyLoad(c, ['a', 'z'])
    await victim.ended()
    await victim.start()
    const had = victim.store.describe().ranges.length
    for (const { damage } of victim.store.describe().ranges) expect(damage).toBe('')
    await mergeAt(c, 'm')
    await until('all stores have merged', () => c.nodes.every((node) => startKeys(node).length === 1))
    await load.stop()
    await expectAllLetters(c, ['a', 'z'])
    for (const node of c.nodes) node.crash()
    return had
  }

  test.each(['leader', 'follower'] as const)('of the %s at any disk write leaves the merge atomic', async (who) => {
    // The crash moves one write later each time, until it falls after the flush of the merge.
    const outcomes: number[] = []
    while (outcomes.length < 14 || outcomes.at(-1) !== 1) outcomes.push(await crashAt(who, outcomes.length))
    expect(outcomes).toContain(2)
  })

  test('of all stores at any moment leaves the merge atomic', async () => {
    const c = await startStores(3)
    await twoRanges(c)
    for (let round = 0; round < 8; round++) {
      await converged(c)
      const [left, right] = [await c.leaderOf('a'), await c.leaderOf('m')]
      left.node.store.merge(left.range, right.range.id).catch(() => {})
      await sleep(round * 3)
      for (const node of c.nodes) node.crash()
      for (const node of c.nodes) await node.start()
      await put(c, 'a', '1')
      await put(c, 'z', '1')
      await mergeAt(c, 'm')
      await expectAllLetters(c)
      await splitAt(c, 'm')
    }
  })
})
