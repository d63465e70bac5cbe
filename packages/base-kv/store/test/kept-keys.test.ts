/** A replica that has not applied a split keeps the right half's keys until the store has that range or is not needed for it. */
import { describe, expect } from '@jest/globals'
import type { RangeId } from '@base-kv/base'
import { MessageType } from '@base-kv/raft'
import { RangeCommand } from '@base-kv/range'
import {
  bytes,
  converged,
  type Delivery,
  eagerCompaction,
  get,
  getAt,
  ids,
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
import { carries, isAbout, putLetters } from './reshaping.ts'

/** Longer than replica GC takes to ask and to retry. */
const SETTLE_MS = 8_000

/** Every node has flushed the letters, and the first one leads. */
async function start(count = 3, options = {}) {
  const c = await startStores(count, { ...eagerCompaction, ...options })
  const [leader, other, late] = c.nodes as [StoreNode, StoreNode, StoreNode]
  await lead(c, '', leader)
  await putLetters(c)
  await converged(c)
  await sleep(100)
  return { c, leader, other, late, left: leader.range.id }
}

const isAboutOther = (delivery: Delivery, id: RangeId): boolean =>
  delivery.message.range.length > 0 && !isAbout(delivery, id)

/** A filter under which `node` is offered no snapshot of any range but `allowed`. */
const onlySnapshotsOf =
  (node: StoreNode, allowed: RangeId) =>
  (delivery: Delivery): boolean =>
    delivery.to !== node || delivery.message.type !== MessageType.snapshotOffer || isAbout(delivery, allowed)

const setVoters = (c: StoreCluster, key: string, voters: readonly StoreNode[]): Promise<void> =>
  retry('the membership change', async () => {
    const { node, range } = await c.leaderOf(key)
    await node.run(() => range.admin.changeReplicas({ voters: ids(voters), learners: [] }))
  })

/** Writes to the left half until `late` needs a snapshot of it. */
const outrun = (c: StoreCluster, late: StoreNode): Promise<unknown> =>
  until('the log is compacted', async () => {
    await put(c, 'a', 'x'.repeat(200))
    const { id, snapshotIndex } = (await c.leaderOf('a')).range.describe()
    return snapshotIndex > late.storage.log.lastIndex(id)
  })

/** What the node's own disk has for the key. */
const copyAt = async (node: StoreNode, key: string): Promise<string | undefined> =>
  node.rangeAt(key) && getAt(node, key, 'stale')

/** Splits at `m` while `node` logs the entry and never learns that it is committed. The node is down afterwards. */
async function splitUnnoticed(c: StoreCluster, node: StoreNode): Promise<RangeId> {
  const { id } = node.range
  let hasEntry = false
  c.filter = (delivery) => {
    if (delivery.to !== node) return true
    if (hasEntry || isAboutOther(delivery, id)) return false
    hasEntry = carries(delivery, RangeCommand.split)
    return true
  }
  const right = await splitAt(c, 'm')
  await until('it has logged the split', () => hasEntry)
  await sleep(50)
  node.crash()
  c.filter = () => true
  return right
}

describe('a follower that missed a split', () => {
  async function missSplit() {
    const started = await start()
    const { c, late } = started
    await late.stop()
    const right = await splitAt(c, 'm')
    await outrun(c, late)
    return { ...started, right }
  }

  test('keeps the keys, across a restart, until it has the right half', async () => {
    const { c, leader, late, left } = await missSplit()
    c.filter = onlySnapshotsOf(late, left)
    for (let starts = 0; starts < 2; starts++) {
      late.crash()
      await late.start()
      const { pulls } = c
      await sleep(SETTLE_MS)
      expect(await copyAt(late, 'z')).toBe('1')
      // It reads one header, and refuses the repeated offers without another.
      expect(c.pulls - pulls).toBe(1)
    }
    expect(late.logged('keeping an outdated replica')).toBe(true)
    expect(late.store.counters.snapshotsFailed).toBe(0)
    c.filter = () => true
    expect(await converged(c)).toContain('z=1')
    await until('the old copy is deleted', () => late.machine.data.size <= leader.machine.data.size)
  })

  test('keeps the keys while its removal from the right half is not committed', async () => {
    const { c, leader, other, late, left, right } = await missSplit()
    await lead(c, 'z', leader)
    const { range } = await c.leaderOf('z')
    const isLogged = () => range.members.length === 2
    c.filter = (delivery) =>
      onlySnapshotsOf(late, left)(delivery) &&
      !(isLogged() && isAbout(delivery, right) && delivery.message.type === MessageType.append)
    await late.start()
    await until('it asks about the keys', () => late.logged('keeping an outdated replica'))
    const removed = setVoters(c, 'z', [leader, other])
    await until('the removal is logged', isLogged)
    await sleep(1_500)
    expect(await copyAt(late, 'z')).toBe('1')
    c.filter = () => true
    await removed
    await until('it discards the keys', () => late.rangeAt('z') === undefined)
  })

  test('restores the quorum of both halves', async () => {
    const { c, other, late } = await missSplit()
    other.crash()
    await late.start()
    await put(c, 'a', '2')
    await put(c, 'z', '2')
  })

  test('keeps the keys of each later split of the right half', async () => {
    const { c, late, left, right } = await missSplit()
    await splitAt(c, 't')
    const [first, second] = [onlySnapshotsOf(late, left), onlySnapshotsOf(late, right)]
    c.filter = (delivery) => first(delivery) || second(delivery)
    await late.start()
    await sleep(SETTLE_MS)
    expect(late.rangeAt('m')!.id).toBe(right)
    expect(await copyAt(late, 'z')).toBe('1')
    c.filter = () => true
    await converged(c)
  })

  test('catches up if the right half has left its store, and was split and merged there', async () => {
    const { c, leader, other, late } = await missSplit()
    await setVoters(c, 'z', [leader, other])
    for (const key of ['p', 't', 'w']) await splitAt(c, key)
    await mergeAt(c, 't')
    await late.start()
    await until('it has only the left half', () => late.rangeAt('a')!.ver.high === 1 && !late.rangeAt('z'))
  })

  test('keeps the keys after its removal from the left half, until it has the right half', async () => {
    const { c, leader, other, late, left } = await missSplit()
    await setVoters(c, 'a', [leader, other])
    c.filter = onlySnapshotsOf(late, left)
    await late.start()
    await sleep(SETTLE_MS)
    expect(await copyAt(late, 'z')).toBe('1')
    c.filter = () => true
    await until('the left replica is deleted', () => startKeys(late).join() === 'm')
  })

  test('keeps the keys when the left half adds it again, until it has the right half', async () => {
    const { c, leader, other, late, left } = await missSplit()
    await setVoters(c, 'a', [leader, other])
    c.filter = onlySnapshotsOf(late, left)
    await late.start()
    const added = setVoters(c, 'a', c.nodes)
    await sleep(SETTLE_MS)
    expect(await copyAt(late, 'z')).toBe('1')
    c.filter = () => true
    await added
    await converged(c)
  })

  test('deletes its replica if both halves have left its store', async () => {
    const { c, leader, other, late } = await missSplit()
    for (const key of ['a', 'z']) await setVoters(c, key, [leader, other])
    await late.start()
    await until('it has no replica', () => !late.hasRange)
  })

  test('fetches a large right half on a low disk, but not on a critical one', async () => {
    const { c, late } = await missSplit()
    await put(c, 'zz', 'x'.repeat(200_000))
    late.disk.fill('critical')
    await late.start()
    await sleep(SETTLE_MS)
    expect([await copyAt(late, 'z'), await copyAt(late, 'zz')]).toEqual(['1', undefined])
    await late.stop()
    late.disk.fill('low')
    await late.start()
    await converged(c)
  })
})

describe('a follower that logged a split without applying it', () => {
  test('has the acknowledged writes after the loss of the only disk with the right half', async () => {
    const { c, leader, other, late, left } = await start()
    await late.stop()
    await outrun(c, late)
    await put(c, 'z', '2')
    await splitUnnoticed(c, other)
    c.filter = (delivery) => onlySnapshotsOf(late, left)(delivery) && onlySnapshotsOf(other, left)(delivery)
    await late.start()
    // The left half moves on if it can, so that both followers need its snapshot.
    outrun(c, other).catch(() => {})
    await sleep(SETTLE_MS)
    await other.start()
    await sleep(SETTLE_MS)
    leader.crash()
    leader.disk.wipe()
    c.filter = () => true
    expect(await get(c, 'z')).toBe('2')
  })

  test.each(['the term of the snapshot', 'a replica of the right half'])(
    'applies it without a download, when %s proves it',
    async (proof) => {
      const { c, other, late, left } = await start()
      await splitUnnoticed(c, late)
      const byTerm = proof.includes('term')
      if (!byTerm) await lead(c, 'a', other)
      await outrun(c, late)
      const filter = onlySnapshotsOf(late, left)
      c.filter = (delivery) => filter(delivery) && !(byTerm && delivery.to === late && isAboutOther(delivery, left))
      await late.start()
      await until('it has both halves', () => startKeys(late).join() === ',m')
      expect(await copyAt(late, 'z')).toBe('1')
    },
  )

  test('applies it when a later membership change proves it', async () => {
    const { c, leader, other, late, left } = await start()
    const added = await c.addKnown()
    await late.stop()
    // Only the leader flushes the split, so the right half commits nothing.
    const hold = other.disk.hold('data')
    c.filter = (delivery) => !isAboutOther(delivery, left)
    await splitAt(c, 'm')
    await setVoters(c, 'a', [leader, other, added])
    await until('it has synced the new members', () => other.storage.log.busySinceMs === null)
    other.crash()
    hold[Symbol.dispose]()
    await lead(c, 'a', added)
    await outrun(c, other)
    leader.crash()
    leader.disk.wipe()
    c.filter = () => true
    await Promise.all([other.start(), late.start()])
    expect(await get(c, 'z')).toBe('1')
    await put(c, 'a', '3')
  })

  test('discards it if another split took its place', async () => {
    const { c, leader, other, late } = await start()
    c.isolate(leader)
    leader.range.admin.split(bytes('m')).catch(() => {})
    await sleep(50)
    leader.crash()
    c.heal()
    const right = await splitAt(c, 'm')
    await setVoters(c, 'z', [other, late])
    await outrun(c, leader)
    await leader.start()
    await until('it has only the left half', () => !leader.rangeAt('z'))
    expect(leader.logged('"here":true')).toBe(false)
    expect((await c.leaderOf('z')).range.id).toBe(right)
  })
})

describe('after a merge and another split', () => {
  /** `late` has the frozen range from `m`, and missed its merge and the split at `t`. It gets no snapshot from `t` on. */
  async function missMerge(options = {}) {
    const started = await start(3, options)
    const { c, late, left } = started
    const mergee = await splitAt(c, 'm')
    await converged(c)
    c.filter = (delivery) => delivery.to !== late || !carries(delivery, RangeCommand.merge)
    await mergeAt(c, 'm')
    await late.stop()
    await splitAt(c, 't')
    await outrun(c, late)
    c.filter = onlySnapshotsOf(late, left)
    await late.start()
    await sleep(SETTLE_MS)
    return { ...started, mergee }
  }

  test('a store keeps the absorbed replica until it has the new right half', async () => {
    const { c, late } = await missMerge()
    expect(await copyAt(late, 'z')).toBe('1')
    c.filter = () => true
    await converged(c)
    expect(startKeys(late)).toEqual(['', 't'])
  })

  test('a recovery saves the keys that only the kept replica has, and does not revive it', async () => {
    const { late, mergee } = await missMerge({ mayDiverge: true })
    await expect(late.store.recover(mergee)).rejects.toMatchObject({ code: 'NotFound' })
    await until('the replica is gone', () => !late.store.range(mergee))
    expect(startKeys(late)).toEqual(['', 't'])
    expect(await copyAt(late, 'z')).toBe('1')
  })

  test('a follower that logged both applies the merge, to keep the writes between them', async () => {
    const { c, other, late, left } = await start()
    await splitAt(c, 'm')
    await converged(c)
    await sleep(100)
    const hold = late.disk.hold('data')
    await mergeAt(c, 'm')
    await put(c, 'z', '2')
    await splitAt(c, 't')
    await sleep(100)
    late.crash()
    hold[Symbol.dispose]()
    await lead(c, 'a', other)
    await outrun(c, late)
    c.filter = onlySnapshotsOf(late, left)
    await late.start()
    await sleep(SETTLE_MS)
    expect(await copyAt(late, 'z')).toBe('2')
  })
})
