/** The quorum is lost for good while ranges split or merge: with one replica of each they go on, whole and unfrozen. */
import { afterEach, describe, expect, test } from '@jest/globals'
import { KvError, type RangeId, rangeIdFromBytes } from '@base-kv/base'
import { MergeMessageKind, RangeCommand } from '@base-kv/range'
import { until } from '@base-kv/test-kit'
import { type ClusterOptions, startServing, type TestCluster, type TestNode, type Wire } from './cluster.ts'
import { lead, leaderOf, mergeAt, put, splitAt, starts, whole } from './many-ranges.ts'
import { change } from './operator.ts'

let cluster: TestCluster
afterEach(() => cluster[Symbol.asyncDispose]())
const serve = async (count: number, options: ClusterOptions = {}) => (cluster = await startServing(count, options))

const letters = 'abcdefghijklmnopqrstuvwxyz'.split('')
const PAIRS = letters.map((key) => `${key}=1`)

const mergeWord = ({ message }: Wire): number | undefined => (message.type === 110 ? message.body[1] : undefined)
const isAbout = ({ message }: Wire, id: RangeId): boolean => rangeIdFromBytes(message.range) === id
const carries = ({ message }: Wire, kind: number): boolean =>
  (message.entries ?? []).some(({ data }) => data?.[1] === kind)

/** As `range recover --all` does, from the last range to the first or the other way round, until there is nothing to do. */
async function recoverAll(node: TestNode, order: 'left first' | 'right first'): Promise<void> {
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

/** The others are gone for good; what is left serves all keys, takes changes, and gets new replicas. */
async function goesOnAlone(c: TestCluster, survivor: TestNode, order: 'left first' | 'right first'): Promise<void> {
  for (const node of c.running) if (node !== survivor) await node.crash()
  c.passes = () => true
  await recoverAll(survivor, order)
  expect(await whole(c)).toEqual(PAIRS)
  expect(survivor.lines.filter(({ message }) => message.includes('corrupt'))).toEqual([])
  for (const key of letters) await put(c, key, '1')
  await splitAt(c, 'f')
  for (const key of starts(survivor).slice(1)) await mergeAt(c, key)
  const fresh = await c.add('fresh').start()
  await change(c, [survivor, fresh])
  expect(await whole(c)).toEqual(PAIRS)
}

describe.each(['left first', 'right first'] as const)('two of three stores are lost during a merge, %s:', (order) => {
  const steps: Record<string, (c: TestCluster, survivor: TestNode, left: RangeId, right: RangeId) => Promise<void>> = {
    'before the right range is frozen': async (c, survivor, left) => {
      c.passes = (wire) => mergeWord(wire) !== MergeMessageKind.freeze
      await until('it is prepared', () => survivor.store.range(left)!.describe().state === 'PreparedMerging')
    },
    'when the right range is frozen': async (c, survivor, _, right) => {
      c.passes = (wire) => mergeWord(wire) !== MergeMessageKind.frozen
      await until('it is frozen', () => survivor.store.range(right)!.isFrozen)
    },
    'when the marker is in the log': async (c, survivor, left) => {
      let hasMarker = false
      c.passes = (wire) => {
        if (wire.to !== survivor || !isAbout(wire, left) || mergeWord(wire) !== undefined) return true
        if (hasMarker) return false
        hasMarker = carries(wire, RangeCommand.merge)
        return true
      }
      await until('the marker has come', () => hasMarker)
      const { lastIndex } = survivor.store.range(left)!.describe()
      await until('and is there', () => survivor.storage.log.lastIndex(left) >= lastIndex)
    },
  }
  test.each(Object.keys(steps))(
    '%s',
    async (step) => {
      const c = await serve(3)
      for (const key of letters) await put(c, key, '1')
      const right = await splitAt(c, 'm')
      await whole(c)
      const { node, range } = await leaderOf(c, 'a')
      // Led apart, so that what they say to each other can be lost.
      const survivor = c.follower(node)
      const reached = steps[step]!(c, survivor, range.id, right)
      await lead(c, 'm', survivor)
      node.store.merge(range, right).catch(() => {})
      await reached
      await goesOnAlone(c, survivor, order)
    },
    60_000,
  )
})

test('two of three stores are lost after a merge was cancelled; the survivor never heard that the right range thawed', async () => {
  const c = await serve(3, { raft: { electionTimeoutMs: 1_000 } })
  for (const key of letters) await put(c, key, '1')
  const right = await splitAt(c, 'm')
  await whole(c)
  const { node, range } = await leaderOf(c, 'a')
  const survivor = c.follower(node)
  await lead(
    c,
    'm',
    c.nodes.find((other) => other !== node && other !== survivor)!,
  )
  // It is frozen, which the left range does not hear; of the thaw the survivor does not.
  c.passes = (wire) =>
    mergeWord(wire) !== MergeMessageKind.frozen &&
    !(wire.to === survivor && isAbout(wire, right) && survivor.store.range(right)!.isFrozen)
  await expect(node.store.merge(range, right)).rejects.toMatchObject({ code: 'TryLater' })
  expect(survivor.store.range(right)!.isFrozen).toBe(true)
  // Only when the left range has forgotten the merge it takes another change.
  await splitAt(c, 'c')
  await until('the survivor knows that', () => starts(survivor).includes('c'))
  await goesOnAlone(c, survivor, 'left first')
}, 60_000)

test('two of three stores are lost during a merge of which the left range on the survivor knows nothing', async () => {
  const c = await serve(3)
  for (const key of letters) await put(c, key, '1')
  const right = await splitAt(c, 'm')
  await whole(c)
  const { node, range } = await leaderOf(c, 'a')
  const survivor = c.follower(node)
  await lead(c, 'm', survivor)
  c.passes = (wire) => !(wire.to === survivor && isAbout(wire, range.id) && mergeWord(wire) === undefined)
  // Far more entries than a recovery makes.
  for (let i = 0; i < 40; i++) await put(c, 'a', '1')
  node.store.merge(range, right).catch(() => {})
  await until('the right range is frozen', () => survivor.store.range(right)!.isFrozen)
  await goesOnAlone(c, survivor, 'left first')
}, 60_000)

describe('two of three stores are lost during a split', () => {
  test.each([
    ['when it is in the log', true],
    ['of which the survivor knows nothing', false],
  ])(
    '%s',
    async (_, isInLog) => {
      const c = await serve(3)
      for (const key of letters) await put(c, key, '1')
      await whole(c)
      const { node, range } = await leaderOf(c, 'a')
      const survivor = c.follower(node)
      let hasSplit = false
      c.passes = (wire) => {
        if (wire.to !== survivor) return true
        if (hasSplit) return false
        hasSplit = carries(wire, RangeCommand.split)
        return !hasSplit || isInLog
      }
      await range.split(Buffer.from('m'))
      await until('the survivor was told', () => hasSplit)
      await goesOnAlone(c, survivor, 'left first')
    },
    60_000,
  )
})
