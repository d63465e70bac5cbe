/** Ranges of one store have one log sync and one stream to each peer among them. */
import { afterEach, expect, test } from '@jest/globals'
import { KvCommand } from '@base-kv/kv-store'
import { MessageType } from '@base-kv/raft'
import { until } from '@base-kv/test-kit'
import { commands, startServing, type TestCluster } from './cluster.ts'
import { lead, rangeAt, splitAt, starts } from './many-ranges.ts'

let cluster: TestCluster
afterEach(() => cluster[Symbol.asyncDispose]())

test('what is written to many ranges at once shares a sync on each node, and a frame on each way', async () => {
  const c = (cluster = await startServing(3, { raft: { electionTimeoutMs: 1_500 } }))
  const letters = 'abcdefghijklmnopqrstuvwxyz'.split('')
  for (const letter of letters.slice(1)) await splitAt(c, letter)
  const leader = await c.leader()
  const ranges = () => letters.map((letter) => rangeAt(leader, letter))
  // On a busy machine another one may have taken over some.
  for (const letter of letters) await lead(c, letter, leader)
  await until('all nodes have all ranges, and these sleep', () =>
    c.nodes.every((node) => starts(node).length === letters.length && node.store.awakeCount === 0),
  )
  const syncs = () => c.nodes.map(({ storage }) => storage.log.stats.flushes)
  const [framesBefore, syncsBefore] = [c.frames, syncs()]
  let appends = 0
  c.passes = ({ message }) => {
    if (message.type === MessageType.append && message.entries.length > 0) appends++
    return true
  }
  const written = letters.map(
    (letter, at) =>
      new Promise((resolve) => {
        ranges()[at]!.propose(KvCommand.put, commands.put(letter, '1'), (error) => resolve(error))
      }),
  )
  expect(await Promise.all(written)).toEqual(letters.map(() => null))
  expect(appends).toBeGreaterThanOrEqual(2 * letters.length)
  // Each on its own: 26 syncs a node, and 104 frames with the answers.
  expect(c.frames - framesBefore).toBeLessThan(40)
  for (const [at, count] of syncs().entries()) expect(count - syncsBefore[at]!).toBeLessThan(8)
})
