/** Replica GC in the cases where no member of the replica's own range would answer it. */
import { expect } from '@jest/globals'
import { KvError } from '@base-kv/base'
import {
  changeReplicas,
  converged,
  eagerCompaction,
  lead,
  mergeAt,
  splitAt,
  startKeys,
  startStores,
  test,
} from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { peerMessageType } from '../src/transport/peer-messages.ts'
import { letters, putLetters, starve } from './reshaping.ts'

test('an empty replica learns of its removal although its store knows no member of any range', async () => {
  const c = await startStores(3)
  const voters = [...c.nodes]
  const removed = await c.add().start()
  c.onChunk = () => {
    throw new KvError('OutcomeUnknown', 'the snapshot stream broke')
  }
  await changeReplicas(c, voters, [removed])
  await until('it has an empty replica', () => removed.hasRange)
  await removed.stop()
  await changeReplicas(c, voters)
  await until('the leader has stopped sending', () => voters.every(({ store }) => store.awakeCount === 0))

  await removed.start()
  expect([...removed.store.ranges].map(({ boundary, members }) => ({ boundary, members }))).toEqual([
    { boundary: null, members: [] },
  ])
  await until('the replica is deleted', () => !removed.hasRange)
})

test('the replica of an absorbed range is deleted if its own store leads the range that now has its start key', async () => {
  const c = await startStores(3, eagerCompaction)
  await putLetters(c)
  const absorbed = await splitAt(c, 'm')
  await converged(c)
  const { node: leader, range: left } = await c.leaderOf('a')
  const late = c.follower(leader)
  c.filter = starve(late, left.id)
  await mergeAt(c, 'm')
  // Neither half covers the absorbed range, so neither snapshot replaces its replica.
  await splitAt(c, 't')
  const { lastIndex } = left.describe()
  await until('the log is compacted past the split', async () => {
    await putLetters(c)
    return left.describe().snapshotIndex > lastIndex
  })
  // Other stores get no query, so only the store itself can answer.
  c.filter = ({ message }) => message.type !== peerMessageType('removalQuery')
  await until('it has both halves', () => late.rangeAt('m')?.id === left.id && startKeys(late).includes('t'))
  expect(startKeys(late)).toEqual(['', 'm', 't'])

  await lead(c, 'm', late)
  await until('the replica is deleted', () => !late.store.range(absorbed))
  expect(await converged(c)).toEqual(letters.map((key) => `${key}=1`))
})
