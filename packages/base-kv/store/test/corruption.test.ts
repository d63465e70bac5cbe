import { describe, expect, jest } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { KvCommand, KvCoprocessor } from '@base-kv/kv-store'
import { v1 } from '@base-kv/protocol'
import { MessageType } from '@base-kv/raft'
import { type Coprocessor } from '@base-kv/range'
import {
  changeReplicas,
  commands,
  compactPast,
  converged,
  eagerCompaction,
  fill,
  get,
  getAt,
  ids,
  propose,
  put,
  putAt,
  sleep,
  startStores,
  type StoreCluster,
  type StoreNode,
  test,
  voters,
} from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'

/** Writes often enough that the range does not hibernate. */
async function keepAwake(c: StoreCluster, durationMs: number) {
  for (const endMs = performance.now() + durationMs; performance.now() < endMs; await sleep(100))
    await put(c, 'awake', 'v')
}

describe('lost or corrupt data', () => {
  test('a wiped store has no vote until it is added again', async () => {
    const c = await startStores(3)
    await fill(c, 20, 'a')
    const leader = await c.leader()
    const [wiped, other] = c.others(leader) as [StoreNode, StoreNode]
    const before = wiped.id
    await wiped.stop()
    wiped.disk.wipe()
    await wiped.start()
    expect(wiped.id).not.toBe(before)
    await put(c, 'k', 'v')
    // The new store does not count towards a quorum.
    await other.stop()
    await until('no majority, no leader', () => !leader.range.isLeader)
    expect(wiped.hasRange).toBe(false)
    await other.start()
    await put(c, 'k', 'w')
    await changeReplicas(c, c.nodes)
    await converged(c)
    await other.stop()
    await put(c, 'k', 'x')
  })

  test('a corrupt replica never votes; the leader replaces it, and the new replica counts', async () => {
    const c = await startStores(3)
    await fill(c, 60, 'a')
    await converged(c)
    const leader = await c.leader()
    const [corrupt, other] = c.others(leader) as [StoreNode, StoreNode]
    const { replica } = corrupt.range.self
    await corrupt.stop()
    // Without a quorum the replica cannot be replaced, so its corrupt state can be inspected.
    await other.stop()
    await until('no majority, no leader', () => !leader.range.isLeader)
    corrupt.disk.corruptLog()
    const votes: v1.RaftMessage[] = []
    c.filter = ({ from, message }) => {
      if (
        from === corrupt &&
        message.fromReplica <= replica &&
        message.type !== MessageType.gone &&
        message.type < 100
      ) {
        votes.push(message)
      }
      return true
    }
    await corrupt.start()
    expect(corrupt.described?.damage).not.toBe('')
    expect(corrupt.hasRange).toBe(false)
    const { term } = leader.range.describe()
    await until('the leader is alone', () => leader.range.describe().role !== 'Leader' && leader.logged('follows'))
    expect(await putAt(leader, 'k', 'v')).toMatchObject({ code: 'TryLater' })
    expect(leader.range.describe().term).toBeGreaterThanOrEqual(term)

    await other.start()
    await until('it is replaced', () => corrupt.hasRange && corrupt.range.self.replica > replica)
    await until('it votes again', async () => voters(await c.leader()).includes(corrupt.id))
    expect(corrupt.described?.damage).toBe('')
    expect(votes).toEqual([])
    await converged(c)
    await other.stop()
    await put(c, 'k', 'v')
  })

  test('a member that is merely down is not replaced', async () => {
    const c = await startStores(3)
    await fill(c, 20, 'a')
    const leader = await c.leader()
    const down = c.follower(leader)
    const { config } = leader.range.describe()
    await down.stop()
    await fill(c, 20, 'b')
    const { term } = leader.range.describe()
    await keepAwake(c, 5_000)
    expect(leader.range.describe()).toMatchObject({ config, term })
    await down.start()
    await converged(c)
    expect(leader.range.describe().config).toEqual(config)
  })

  describe('found while serving', () => {
    /** On these nodes, reading the key `corrupt` fails its checksum, as after a bit flip in a table. */
    const failing = new Set<string>()
    const start = (count: number) => {
      failing.clear()
      return startStores(count, { makeCoprocessor })
    }
    const makeCoprocessor = (node: StoreNode): Coprocessor => {
      const kv = new KvCoprocessor({ valueBytesMax: 1024 }, node.kv)
      const check = (key: Uint8Array) => {
        if (failing.has(node.name) && Buffer.from(key).toString() === 'corrupt') {
          throw new KvError('Corrupt', 'the value of a key fails its checksum')
        }
      }
      const guarded = <T extends { get(key: Uint8Array): Uint8Array | undefined }>(state: T): T => ({
        ...state,
        boundary: { start: null, end: null },
        get: (key: Uint8Array) => {
          check(key)
          return state.get(key)
        },
      })
      return {
        check: (kind, body) => kv.check(kind, body),
        mutate: (kind, body, state) => kv.mutate(kind, body, guarded(state)),
        toSplitKey: (key) => kv.toSplitKey(key),
        query: (kind, body, state) => kv.query(kind, body, guarded(state)),
      }
    }

    test.each(['leader', 'follower'])('a %s that finds corruption while applying is replaced', async (who) => {
      const c = await start(3)
      const leader = await c.leader()
      // After entries with a single command, the next command would get an entry of its own.
      await Promise.all(['a', 'b', 'corrupt'].map((key) => putAt(leader, key, '1')))
      const corrupt = who === 'leader' ? leader : c.follower(leader)
      const { replica } = corrupt.range.self
      failing.add(corrupt.name)
      // The put precedes the failing command in the same entry.
      const outcomes = await Promise.all([
        putAt(leader, 'before', '1'),
        propose(leader, KvCommand.compareAndSet, commands.cas('corrupt', '1', '2')).then(({ error }) => error),
      ])
      for (const error of outcomes) {
        if (who === 'leader') expect(error).toMatchObject({ code: 'OutcomeUnknown' })
        else expect(error).toBeNull()
      }
      await until('it is replaced', () => corrupt.hasRange && corrupt.range.self.replica > replica)
      failing.clear()
      await until('it votes again', async () => voters(await c.leader()).includes(corrupt.id))
      expect(await get(c, 'corrupt')).toBe('2')
      expect(await get(c, 'before')).toBe('1')
      await converged(c)
    })

    test('a read fails instead of returning corrupt bytes, and the next leader answers', async () => {
      const c = await start(3)
      await put(c, 'corrupt', '1')
      await converged(c)
      const leader = await c.leader()
      failing.add(leader.name)
      await expect(getAt(leader, 'corrupt')).rejects.toMatchObject({ code: 'Corrupt' })
      expect(await get(c, 'corrupt')).toBe('1')
      failing.clear()
      await until('it is replaced', async () => voters(await c.leader()).includes(leader.id) && leader.hasRange)
      await converged(c)
    })

    test('the only replica keeps serving its intact keys', async () => {
      const c = await start(1)
      await put(c, 'corrupt', '1')
      await put(c, 'intact', '1')
      failing.add(c.nodes[0]!.name)
      await expect(getAt(c.nodes[0]!, 'corrupt')).rejects.toMatchObject({ code: 'Corrupt' })
      expect(await get(c, 'intact')).toBe('1')
      expect(await putAt(c.nodes[0]!, 'corrupt', '2')).toBeNull()
    })
  })

  test('a hibernating leader that finds corruption is deposed and replaced, and the group hibernates again', async () => {
    // The check reports an unreadable replica as diverged.
    const c = await startStores(3, { mayDiverge: true })
    await put(c, 'a', '1')
    const leader = await c.leader()
    const others = c.others(leader)
    const { replica } = leader.range.self
    // A consistency check scans all data, so the group can hibernate before it ends.
    const { promise: page, reject } = Promise.withResolvers<never>()
    let isReading = false
    const next = () => {
      isReading = true
      return page
    }
    const close = async () => {}
    const data = leader.storage.data.range(leader.range.id)
    const view = { scan: () => ({ next, close, [Symbol.asyncDispose]: close }), close }
    const readView = jest.spyOn(data, 'readView').mockImplementation(() => ({ ...view, record: data.record }) as never)
    leader.range.driver.check.begin()
    await until(
      'the group hibernates during the scan',
      () => isReading && others.every(({ store }) => store.awakeCount === 0),
    )
    readView.mockRestore()
    reject(new KvError('Corrupt', 'the value of a key fails its checksum'))
    await until('another one leads', () => others.some((node) => node.range.isLeader))
    await until('it is replaced', () => leader.hasRange && leader.range.self.replica > replica)
    await until('it votes again', async () => voters(await c.leader()).includes(leader.id))
    await converged(c)
    await until('all hibernate', () => c.nodes.every(({ store }) => store.awakeCount === 0))
  })

  test('a replica that is fenced during a snapshot install is destroyed only after the install', async () => {
    const c = await startStores(3, eagerCompaction)
    await fill(c, 20, 'a')
    const leader = await c.leader()
    // The leader keeps the log after the initial snapshot of a follower until it replicates.
    await until('all follow', () => leader.range.describe().progress.every(({ state }) => state === 'replicate'))
    const late = c.follower(leader)
    const { id, self } = late.range
    c.isolate(late)
    await fill(c, 60, 'b')
    await compactPast(c, late)
    const { storage } = late
    const install = storage.install.bind(storage)
    const { promise: released, resolve: release } = Promise.withResolvers<void>()
    let isInstalling = false
    storage.install = async (range, installation) => {
      isInstalling = true
      await Promise.all([install(range, installation), released])
      isInstalling = false
    }
    const destroyReplica = storage.destroyReplica.bind(storage)
    const destroyedWhileInstalling: boolean[] = []
    storage.destroyReplica = (range, replica) => {
      destroyedWhileInstalling.push(isInstalling)
      return destroyReplica(range, replica)
    }
    c.heal()
    await until('a snapshot is being installed', () => isInstalling)
    late.store.heardRenewed(self.store, [{ range: id, generation: 1 }])
    await keepAwake(c, 2_000)
    release()
    await until('it begins', () => late.hasRange && late.range.self.replica > self.replica)
    expect(destroyedWhileInstalling).toEqual([false])
  })

  test('a repair that a leader began is finished by the next one', async () => {
    const c = await startStores(3)
    await fill(c, 20, 'a')
    await converged(c)
    const leader = await c.leader()
    const [corrupt, other] = c.others(leader) as [StoreNode, StoreNode]
    await corrupt.stop()
    corrupt.disk.corruptLog()
    // Only messages for the old replica arrive, so the new one cannot join yet.
    let open = false
    c.filter = ({ to, message }) => open || to !== corrupt || message.toReplica <= 1
    await corrupt.start()
    await until('the old replica is removed', () => !voters(leader).includes(corrupt.id))
    await leader.store.handOver(3_000)
    await until('another leads', () => other.range.isLeader)
    open = true
    await until('it is a voter again', () => voters(other).includes(corrupt.id))
    await converged(c)
  })

  test('a corrupt store that an operator has removed is not added back', async () => {
    const c = await startStores(3)
    await fill(c, 20, 'a')
    await converged(c)
    const leader = await c.leader()
    const [corrupt, other] = c.others(leader) as [StoreNode, StoreNode]
    await corrupt.stop()
    corrupt.disk.corruptLog()
    await changeReplicas(c, [leader, other])
    await corrupt.start()
    expect(corrupt.described?.damage).not.toBe('')
    await until('it learns of its removal', () => corrupt.described === undefined)
    expect(voters(leader)).toEqual(ids([leader, other]).sort())
  })
})
