/** The ranges of a store share log syncs, and frames to each peer. */
import { expect } from '@jest/globals'
import { KvCommand } from '@base-kv/kv-store'
import { MessageType } from '@base-kv/raft'
import { commands, splitAt, startKeys, startStores, test } from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'

test('concurrent writes to many ranges share syncs and frames', async () => {
  const c = await startStores(3)
  const letters = 'abcdefghijklmnopqrstuvwxyz'.split('')
  for (const letter of letters.slice(1)) await splitAt(c, letter)
  const leader = await c.leader()
  const ranges = () => letters.map((letter) => leader.rangeAt(letter))

  await until('all nodes have all ranges, and they hibernate', () =>
    c.nodes.every((node) => startKeys(node).length === letters.length && node.store.awakeCount === 0),
  )
  const syncs = () => c.nodes.map(({ storage }) => storage.log.stats.flushes)
  const [framesBefore, syncsBefore] = [c.frames, syncs()]
  let appends = 0
  c.filter = ({ message }) => {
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
  await until('both followers have all entries', () => appends === 2 * letters.length)
  // Without sharing: 26 syncs per node, and 104 frames including the responses.
  expect(c.frames - framesBefore).toBeLessThan(40)
  for (const [at, count] of syncs().entries()) expect(count - syncsBefore[at]!).toBeLessThan(8)
})
