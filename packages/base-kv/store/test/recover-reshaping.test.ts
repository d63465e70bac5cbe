/** Permanent quorum loss during a split or merge: one replica of each range recovers all keys, unfrozen. */
import { describe, expect } from '@jest/globals'
import { KvError, type RangeId } from '@base-kv/base'
import { MergeMessageKind, RangeCommand } from '@base-kv/range'
import {
  changeReplicas,
  converged,
  get,
  ids,
  lead,
  mergeAt,
  put,
  sleep,
  splitAt,
  startEmptyStores,
  startKeys,
  startStores,
  type StoreCluster,
  type StoreNode,
  test,
} from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { carries, isAbout, letters, mergeKind, putLetters, starve } from './reshaping.ts'

const PAIRS = letters.map((key) => `${key}=1`)

/** Writes all letters and splits at `m`. @returns the leader of the left range, and the ID of the right one */
async function splitInTwo(c: StoreCluster) {
  await putLetters(c)
  const right = await splitAt(c, 'm')
  await converged(c)
  return { ...(await c.leaderOf('a')), right }
}

/** Recovers ranges in the given order until none is left, as `range recover --all` does. */
async function recoverAll(node: StoreNode, order: 'left first' | 'right first'): Promise<void> {
  const isDone = () =>
    node.store
      .describe()
      .ranges.every(
        ({ role, state, applied, lastIndex }) => role === 'Leader' && state === 'Normal' && applied === lastIndex,
      )
  await until('every range leads alone', async () => {
    const ranges = node.store.describe().ranges.map(({ id }) => id)
    for (const id of order === 'left first' ? ranges : ranges.reverse()) {
      if (node.store.range(id)?.leader !== null) continue
      await node.store.recover(id).catch((thrown: unknown) => {
        if (!(thrown instanceof KvError) || !['TryLater', 'NotFound', 'BadRequest'].includes(thrown.code)) throw thrown
      })
    }
    return isDone()
  })
}

/** Crashes all other stores. The survivor must serve all keys, split, merge and add a replica. */
async function continuesAlone(
  c: StoreCluster,
  survivor: StoreNode,
  order: 'left first' | 'right first',
): Promise<void> {
  for (const node of c.running) if (node !== survivor) node.crash()
  // Their messages in flight still meet the filter.
  await sleep(10)
  c.filter = () => true
  await recoverAll(survivor, order)
  expect(await converged(c)).toEqual(PAIRS)
  expect(survivor.lines.filter(({ message }) => message.includes('corrupt'))).toEqual([])
  await putLetters(c)
  await splitAt(c, 'f')
  for (const key of startKeys(survivor).slice(1)) await mergeAt(c, key)
  const fresh = await c.add().start()
  await changeReplicas(c, [survivor, fresh])
  expect(await converged(c)).toEqual(PAIRS)
}

describe.each(['left first', 'right first'] as const)('two of three stores are lost during a merge, %s:', (order) => {
  const steps: Record<string, (c: StoreCluster, survivor: StoreNode, left: RangeId, right: RangeId) => Promise<void>> =
    {
      'before the right range is frozen': async (c, survivor, left) => {
        c.filter = (delivery) => mergeKind(delivery) !== MergeMessageKind.freeze
        await until('it is prepared', () => survivor.store.range(left)!.describe().state === 'PreparedMerging')
      },
      'when the right range is frozen': async (c, survivor, _, right) => {
        c.filter = (delivery) => mergeKind(delivery) !== MergeMessageKind.frozen
        await until('it is frozen', () => survivor.store.range(right)!.isFrozen)
      },
      'when the commit-merge entry is in the log': async (c, survivor, left) => {
        let hasEntry = false
        c.filter = (delivery) => {
          if (delivery.to !== survivor || !isAbout(delivery, left) || mergeKind(delivery) !== undefined) return true
          if (hasEntry) return false
          hasEntry = carries(delivery, RangeCommand.merge)
          return true
        }
        await until('the entry has arrived', () => hasEntry)
        await survivor.storage.log.flush()
      },
    }
  test.each(Object.keys(steps))('%s', async (step) => {
    const c = await startStores(3)
    const { node, range, right } = await splitInTwo(c)
    // With different leaders, the messages between the ranges can be dropped.
    const survivor = c.follower(node)
    await lead(c, 'm', survivor)
    const reached = steps[step]!(c, survivor, range.id, right)
    node.store.merge(range, right).catch(() => {})
    await reached
    await continuesAlone(c, survivor, order)
  })
})

test('two of three stores are lost after a cancelled merge whose thaw the survivor missed', async () => {
  const c = await startStores(3)
  const { node, range, right } = await splitInTwo(c)
  const survivor = c.follower(node)
  await lead(c, 'm', c.others(node, survivor)[0]!)
  // The left range misses the report of the freeze, and the survivor misses the thaw.
  c.filter = (delivery) =>
    mergeKind(delivery) !== MergeMessageKind.frozen &&
    !(delivery.to === survivor && isAbout(delivery, right) && survivor.store.range(right)!.isFrozen)
  await expect(node.store.merge(range, right)).rejects.toMatchObject({ code: 'TryLater' })
  expect(survivor.store.range(right)!.isFrozen).toBe(true)
  // The left range accepts a split only after it has finished cancelling the merge.
  await splitAt(c, 'c')
  await until('the survivor knows that', () => startKeys(survivor).includes('c'))
  await continuesAlone(c, survivor, 'left first')
})

test('two of three stores are lost during a merge of which the left range on the survivor knows nothing', async () => {
  // The recovery discards entries that the others have applied.
  const c = await startStores(3, { mayDiverge: true })
  const { node, range, right } = await splitInTwo(c)
  const survivor = c.follower(node)
  await lead(c, 'm', survivor)
  c.filter = starve(survivor, range.id)
  // Far more entries than a recovery makes.
  for (let i = 0; i < 40; i++) await put(c, 'a', '1')
  node.store.merge(range, right).catch(() => {})
  await until('the right range is frozen', () => survivor.store.range(right)!.isFrozen)
  await continuesAlone(c, survivor, 'left first')
})

describe('two of three stores are lost during a split', () => {
  test.each([
    ['when it is in the log', true],
    ['of which the survivor knows nothing', false],
  ])('%s', async (_, isInLog) => {
    // The recovery discards a split that the others have applied.
    const c = await startStores(3, { mayDiverge: !isInLog })
    await putLetters(c)
    await converged(c)
    const { node, range } = await c.leaderOf('a')
    const survivor = c.follower(node)
    let hasSplit = false
    c.filter = (delivery) => {
      if (delivery.to !== survivor) return true
      if (hasSplit) return false
      hasSplit = carries(delivery, RangeCommand.split)
      return !hasSplit || isInLog
    }
    await range.admin.split(Buffer.from('m'))
    await until('the entry was sent to the survivor', () => hasSplit)
    await continuesAlone(c, survivor, 'left first')
  })
})

test('a survivor that missed the end of the bootstrap is recovered if it holds a later range', async () => {
  const c = await startEmptyStores(3, { mayDiverge: true })
  const [first, second, survivor] = c.nodes as [StoreNode, StoreNode, StoreNode]
  c.filter = (delivery) => !carries(delivery, RangeCommand.confirmEpoch)
  await first.store.bootstrap(ids(c.nodes))
  const stale = await until('it has the first range', () => survivor.rangeAt('a'))
  c.filter = starve(survivor, stale.id)
  await put(c, 'z', 'kept')
  const right = await splitAt(c, 'm')
  await until('it has the right half', () => survivor.rangeAt('z')?.id === right)
  expect(stale.confirmed).toBe(false)
  for (const node of [first, second]) node.crash()
  await recoverAll(survivor, 'left first')
  await put(c, 'a', 'new')
  expect([await get(c, 'a'), await get(c, 'z')]).toEqual(['new', 'kept'])
})

test('a store lists a replica while it recovers it, so that no other store reclaims its keys', async () => {
  const c = await startStores(3)
  const { node, right } = await splitInTwo(c)
  for (const other of c.others(node)) other.crash()
  await sleep(20_000)
  let recovered
  {
    using _ = node.disk.hold('log')
    recovered = node.store.recover(right)
    await until('the replica is closed', () => node.store.range(right) === undefined)
    await sleep(100)
    expect(node.store.describe().ranges.map(({ id }) => id)).toContain(right)
  }
  await recovered
  expect(node.store.describe().ranges).toHaveLength(2)
})
