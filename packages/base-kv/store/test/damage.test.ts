import { afterEach, describe, expect, test } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { KvCommand, KvCoprocessor } from '@base-kv/kv-store'
import { v1 } from '@base-kv/protocol'
import { type Coprocessor } from '@base-kv/range'
import { MessageType } from '@base-kv/raft'
import type { RangeData } from '@base-kv/storage'
import { until } from '@base-kv/test-kit'
import {
  type ClusterOptions,
  commands,
  flipLogByte,
  getAt,
  propose,
  putAt,
  startServing,
  type TestCluster,
  type TestNode,
} from './cluster.ts'
import { change, eager, fill, ids, logIsCut, voters } from './operator.ts'

let cluster: TestCluster
afterEach(() => cluster[Symbol.asyncDispose]())
const serve = async (count: number, options: ClusterOptions = {}) => (cluster = await startServing(count, options))

describe('stores that lost something', () => {
  test('a wiped store has no vote until it is taken in again', async () => {
    const c = await serve(3)
    await fill(c, 20, 'a')
    const leader = await c.leader()
    const [wiped, other] = c.nodes.filter((node) => node !== leader) as [TestNode, TestNode]
    const before = wiped.id
    await wiped.stop()
    await wiped.wipe()
    await wiped.start()
    expect(wiped.id).not.toBe(before)
    await c.put('k', 'v')
    // The leader alone is no majority, whatever the new store says.
    await other.stop()
    await until('no majority, no leader', () => !leader.range.isLeader)
    expect(wiped.hasRange).toBe(false)
    await other.start()
    await c.put('k', 'w')
    await change(c, c.nodes)
    await c.alike()
    await other.stop()
    await c.put('k', 'x')
  })

  test('a damaged replica never votes; the leader replaces it by itself, and then it counts again', async () => {
    const c = await serve(3)
    await fill(c, 60, 'a')
    const leader = await c.leader()
    const [hurt, other] = c.nodes.filter((node) => node !== leader) as [TestNode, TestNode]
    const { replica } = hurt.range.self
    await hurt.stop()
    // Without the other one there is no majority that could replace it, so the damage stays to be seen.
    await other.stop()
    await until('no majority, no leader', () => !leader.range.isLeader)
    flipLogByte(hurt)
    const votes: v1.RaftMessage[] = []
    c.passes = ({ from, message }) => {
      if (from === hurt && message.fromReplica <= replica && message.type !== MessageType.gone && message.type < 100) {
        votes.push(message)
      }
      return true
    }
    await hurt.start()
    expect(hurt.described?.damage).not.toBe('')
    expect(hurt.hasRange).toBe(false)
    const { term } = leader.range.describe()
    await until('the leader is alone', () => leader.range.describe().role !== 'Leader' && leader.logged('follows'))
    expect(await putAt(leader, 'k', 'v')).toMatchObject({ code: 'TryLater' })
    expect(leader.range.describe().term).toBeGreaterThanOrEqual(term)

    await other.start()
    await until('it is replaced', () => hurt.hasRange && hurt.range.self.replica > replica)
    await until('it votes again', async () => voters(await c.leader()).includes(hurt.id))
    expect(hurt.described?.damage).toBe('')
    expect(votes).toEqual([])
    await c.alike()
    await other.stop()
    await c.put('k', 'v')
  })

  test('a member that is merely down is not replaced', async () => {
    const c = await serve(3)
    await fill(c, 20, 'a')
    const leader = await c.leader()
    const down = c.follower(leader)
    const { config } = leader.range.describe()
    await down.stop()
    await fill(c, 20, 'b')
    // Long enough for questions, answers and changes: the other one has heard many heartbeats since.
    const { term } = leader.range.describe()
    let heartbeats = 0
    c.passes = ({ from, message }) => {
      if (from === leader && message.type === MessageType.heartbeat) heartbeats++
      return true
    }
    await until('heartbeats', async () => {
      await c.put('awake', 'v')
      return heartbeats >= 20
    })
    expect(leader.range.describe()).toMatchObject({ config, term })
    await down.start()
    await c.alike()
    expect(leader.range.describe().config).toEqual(config)
  })

  describe('while they serve', () => {
    /** Reads of `rotten` at these nodes find bytes that fail their checksum, as after a bit flip in a table file. */
    const rotten = new Set<string>()
    afterEach(() => rotten.clear())
    const makeCoprocessor = (node: TestNode): Coprocessor => {
      const kv = new KvCoprocessor({ valueBytesMax: 1024 })
      const check = (key: Uint8Array) => {
        if (rotten.has(node.name) && Buffer.from(key).toString() === 'rotten') {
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

    test.each(['leader', 'follower'])('damage that a %s meets while applying gets it replaced', async (who) => {
      const c = await serve(3, { makeCoprocessor })
      await c.put('rotten', '1')
      const leader = await c.leader()
      const hurt = who === 'leader' ? leader : c.follower(leader)
      const { replica } = hurt.range.self
      rotten.add(hurt.name)
      // What comes before it in the same entry is applied there and answered elsewhere.
      const outcomes = await Promise.all([
        putAt(leader, 'before', '1'),
        propose(leader, KvCommand.compareAndSet, commands.cas('rotten', '1', '2')).then(({ error }) => error),
      ])
      for (const error of outcomes) {
        if (who === 'leader') expect(error).toMatchObject({ code: 'OutcomeUnknown' })
        else expect(error).toBeNull()
      }
      await until('it is replaced', () => hurt.hasRange && hurt.range.self.replica > replica)
      rotten.clear()
      await until('it votes again', async () => voters(await c.leader()).includes(hurt.id))
      expect(await c.get('rotten')).toBe('2')
      expect(await c.get('before')).toBe('1')
      await c.alike()
    })

    test('a read never gives wrong bytes: it fails, and the next leader answers', async () => {
      const c = await serve(3, { makeCoprocessor })
      await c.put('rotten', '1')
      await c.alike()
      const leader = await c.leader()
      rotten.add(leader.name)
      await expect(getAt(leader, 'rotten')).rejects.toMatchObject({ code: 'Corrupt' })
      expect(await c.get('rotten')).toBe('1')
      rotten.clear()
      await until('it is replaced', async () => voters(await c.leader()).includes(leader.id) && leader.hasRange)
      await c.alike()
    })

    test('the only replica goes on: what is not damaged can still be read', async () => {
      const c = await serve(1, { makeCoprocessor })
      await c.put('rotten', '1')
      await c.put('sound', '1')
      rotten.add(c.nodes[0]!.name)
      await expect(getAt(c.nodes[0]!, 'rotten')).rejects.toMatchObject({ code: 'Corrupt' })
      expect(await c.get('sound')).toBe('1')
      expect(await putAt(c.nodes[0]!, 'rotten', '2')).toBeNull()
    })
  })

  test('damage that a leader finds while its group sleeps: another one leads, replaces it, and all sleep again', async () => {
    const c = await serve(3)
    await c.put('a', '1')
    const leader = await c.leader()
    const others = c.nodes.filter((node) => node !== leader)
    const { replica } = leader.range.self
    // A check reads through all that it holds, which takes far longer than it takes to fall asleep.
    const { promise: page, reject } = Promise.withResolvers<never>()
    let isReading = false
    const next = () => {
      isReading = true
      return page
    }
    const close = async () => {}
    const { data } = leader.storage
    const range = data.range.bind(data)
    data.range = (id) =>
      ({
        readView: () => ({
          record: range(id).record,
          scan: () => ({ next, close, [Symbol.asyncDispose]: close }),
          close,
        }),
      }) as unknown as RangeData
    leader.range.replicaCheck.begin()
    await until('the group sleeps meanwhile', () => isReading && others.every(({ store }) => store.awakeCount === 0))
    data.range = range
    reject(new KvError('Corrupt', 'the value of a key fails its checksum'))
    await until('another one leads', () => others.some((node) => node.range.isLeader))
    await until('it is replaced', () => leader.hasRange && leader.range.self.replica > replica)
    await until('it votes again', async () => voters(await c.leader()).includes(leader.id))
    await c.alike()
    await until('all sleep', () => c.nodes.every(({ store }) => store.awakeCount === 0))
  }, 30_000)

  test('damage while a snapshot is put in place: the new replica waits until that has ended', async () => {
    const c = await serve(3, eager)
    await fill(c, 20, 'a')
    const leader = await c.leader()
    // The log behind a snapshot that a member began with is kept until it follows.
    await until('all follow', () => leader.range.describe().progress.every(({ state }) => state === 'replicate'))
    const late = c.follower(leader)
    const { id, self } = late.range
    c.isolate(late)
    await fill(c, 60, 'b')
    await logIsCut(c, late)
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
    const destroyedMeanwhile: boolean[] = []
    storage.destroyReplica = (range, replica) => {
      destroyedMeanwhile.push(isInstalling)
      return destroyReplica(range, replica)
    }
    c.heal()
    await until('a snapshot is being put in place', () => isInstalling)
    late.store.heardRenewed(self.store, [{ range: id, generation: 1 }])
    let heartbeats = 0
    c.passes = ({ to, message }) => {
      if (to === late && message.type === MessageType.heartbeat) heartbeats++
      return true
    }
    await until('time enough to replace it', async () => {
      await c.put('k', 'v')
      return heartbeats >= 30 || destroyedMeanwhile.length > 0
    })
    release()
    await until('it begins', () => late.hasRange && late.range.self.replica > self.replica)
    expect(destroyedMeanwhile).toEqual([false])
  }, 30_000)

  test('a repair that a leader began is finished by the next one', async () => {
    const c = await serve(3)
    await fill(c, 20, 'a')
    const leader = await c.leader()
    const [hurt, other] = c.nodes.filter((node) => node !== leader) as [TestNode, TestNode]
    await hurt.stop()
    flipLogByte(hurt)
    // The new replica cannot come in yet: nothing gets to it but what tells it about the old one.
    let open = false
    c.passes = ({ to, message }) => open || to !== hurt || message.toReplica <= 1
    await hurt.start()
    await until('the old replica is removed', () => !voters(leader).includes(hurt.id))
    await leader.store.handOver(3_000)
    await until('another leads', () => other.range.isLeader)
    open = true
    await until('it is a voter again', () => voters(other).includes(hurt.id))
    await c.alike()
  })

  test('an operator who removes a damaged store decides: it does not come back by itself', async () => {
    const c = await serve(3)
    await fill(c, 20, 'a')
    const leader = await c.leader()
    const [hurt, other] = c.nodes.filter((node) => node !== leader) as [TestNode, TestNode]
    await hurt.stop()
    flipLogByte(hurt)
    await change(c, [leader, other])
    await hurt.start()
    expect(hurt.described?.damage).not.toBe('')
    await until('it is told that it is no member', () => hurt.described === undefined)
    expect(voters(leader)).toEqual(ids([leader, other]).sort())
  })
})
