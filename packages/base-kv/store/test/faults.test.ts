import { describe, expect } from '@jest/globals'
import { KvError, limits } from '@base-kv/base'
import { KvCommand } from '@base-kv/kv-store'
import { MessageType } from '@base-kv/raft'
import {
  changeReplicas,
  commands,
  converged,
  get,
  getAt,
  type Outcome,
  propose,
  put,
  putAt,
  sleep,
  startStores,
  type StoreCluster,
  type StoreNode,
  test,
} from '@base-kv/sim/stores'
import { MemoryDisk, memoryEngine, openStorageOver } from '@base-kv/storage'
import { until } from '@base-kv/test-kit'

/** Concurrent writers of distinct keys, which record each outcome. */
class Load {
  readonly acknowledged = new Set<string>()
  readonly unknown = new Set<string>()
  readonly refused = new Set<string>()
  #stopped = false
  readonly #done: Promise<unknown>

  constructor(c: StoreCluster, writers = 4) {
    let next = 0
    const write = async () => {
      while (!this.#stopped) {
        const key = `load-${next++}`
        const leader = c.running.find((node) => node.hasRange && node.range.isLeader)
        if (!leader) {
          await sleep(50)
          continue
        }
        const error = await putAt(leader, key, key)
        if (error === null) this.acknowledged.add(key)
        else if (error.applied === 'unknown') this.unknown.add(key)
        else this.refused.add(key)
        await sleep(c.random.gap(10))
      }
    }
    this.#done = Promise.all(Array.from({ length: writers }, write))
  }

  reached(count: number): Promise<true> {
    const from = this.acknowledged.size
    return until(`${count} more writes`, () => this.acknowledged.size >= from + count).then(() => true)
  }

  async stop(): Promise<void> {
    this.#stopped = true
    await this.#done
  }

  /** Every acknowledged key exists, and no refused key does. */
  async check(c: StoreCluster): Promise<void> {
    const pairs = new Set(await converged(c))
    for (const key of this.acknowledged) expect(pairs).toContain(`${key}=${key}`)
    for (const key of this.refused) expect(pairs).not.toContain(`${key}=${key}`)
  }
}

describe('a leader failure', () => {
  test('loses no acknowledged write, and applies no refused one', async () => {
    const c = await startStores(3)
    const load = new Load(c)
    for (let round = 0; round < 3; round++) {
      await load.reached(30)
      const leader = await c.leader()
      leader.crash()
      await c.leader()
      await load.reached(20)
      await leader.start()
    }
    await load.stop()
    await load.check(c)
  })

  test('a write that the old leader alone has is unknown, not failed', async () => {
    const c = await startStores(3)
    await put(c, 'k', 'v')
    const old = await c.leader()
    c.isolate(old)
    const outcome = putAt(old, 'lonely', 'v')
    const rest = c.others(old)
    const next = await c.leader(rest)
    expect(await outcome).toMatchObject({ code: 'OutcomeUnknown', applied: 'unknown' })
    expect(await putAt(next, 'k', 'w')).toBeNull()
    c.heal()
    await converged(c)
    expect(await getAt(old, 'lonely', 'stale')).toBeUndefined()
  })

  test('a write whose entry was overwritten is reported as not applied', async () => {
    const c = await startStores(3)
    await converged(c)
    const old = await c.leader()
    const { lastIndex } = old.range.describe()
    c.isolate(old)
    const outcome = putAt(old, 'lonely', 'v')
    await until('the entry is in its log', () => old.range.describe().lastIndex > lastIndex)
    // While paused it cannot step down, after which it would wait only one election timeout for the outcome.
    old.pause()
    await put(c, 'k', 'w')
    c.heal()
    old.resume()
    await put(c, 'k', 'x')
    expect(await outcome).toMatchObject({ code: 'TryLater', applied: 'no' })
    await converged(c)
    expect(await getAt(old, 'lonely', 'stale')).toBeUndefined()
  })

  test('writes that were not proposed yet are refused, so that the client retries them', async () => {
    const c = await startStores(3)
    const leader = await c.leader()
    const outcomes = [putAt(leader, 'a', '1'), putAt(leader, 'b', '2')]
    const closed = leader.stop()
    for (const error of await Promise.all(outcomes)) expect(error).toMatchObject({ code: 'TryLater', applied: 'no' })
    await closed
    await c.leader()
    await leader.start()
    await converged(c)
    expect(await getAt(await c.leader(), 'a')).toBeUndefined()
  })
})

describe('a restart', () => {
  test('keeps all data, after a stop or a crash', async () => {
    const c = await startStores(1)
    const [node] = c.nodes as [StoreNode]
    for (let round = 0; round < 4; round++) {
      for (let i = 0; i < 20; i++) await put(c, `k${i}`, `${round}`)
      if (round % 2) await node.stop()
      else node.crash()
      await node.start()
      expect(await get(c, 'k0')).toBe(`${round}`)
      expect(await get(c, 'k19')).toBe(`${round}`)
    }
  })

  test('of all nodes at once loses nothing', async () => {
    const c = await startStores(3)
    const load = new Load(c)
    await load.reached(60)
    for (const node of c.nodes) node.crash()
    await load.stop()
    for (const node of c.nodes) await node.start()
    await load.check(c)
  })

  test('of both followers at once loses nothing', async () => {
    const c = await startStores(3)
    const load = new Load(c)
    await load.reached(40)
    const followers = c.others(await c.leader())
    for (const node of followers) node.crash()
    await Promise.all(followers.map((node) => node.start()))
    await load.reached(40)
    await load.stop()
    await load.check(c)
  })

  test('a leader that stops hands over first: the others need no election timeout', async () => {
    const c = await startStores(3)
    await put(c, 'k', 'v')
    const leader = await c.leader()
    const { term } = leader.range.describe()
    await leader.store.handOver(2_000)
    expect(leader.range.isLeader).toBe(false)
    await leader.stop()
    const next = await c.leader()
    expect(next.range.describe().term).toBe(term + 1)
    await put(c, 'k', 'w')
  })

  test('a leader that stops waits for its successor, but not once its replica is gone', async () => {
    const c = await startStores(3)
    await put(c, 'k', 'v')
    const leader = await c.leader()
    const fromLeader: readonly number[] = [MessageType.append, MessageType.heartbeat]
    c.filter = ({ to, message }) => to !== leader || !fromLeader.includes(message.type)
    let hasEnded = false
    void leader.run(() => leader.store.handOver(Infinity)).then(() => (hasEnded = true))
    await c.leader(c.others(leader))
    await sleep(100)
    expect(hasEnded).toBe(false)
    await changeReplicas(c, c.others(leader))
    await until('the replica is removed', () => !leader.hasRange)
    await sleep(100)
    expect(hasEnded).toBe(true)
  })

  test('a hibernating leader whose followers are all down does not wait for them when it stops', async () => {
    const c = await startStores(3)
    const leader = await c.leader()
    await until('all hibernate', () => c.running.every((node) => node.store.awakeCount === 0))
    for (const node of c.running) {
      if (node === leader) continue
      await node.stop()
      leader.store.peerDown(node.id)
    }
    // With no timeout to wait out, the call returns only if the leader notices that it has no successor.
    await leader.store.handOver(Infinity)
    expect(leader.range.isLeader).toBe(false)
  })
})

describe('queues', () => {
  test('a full write queue returns TryLater at once, and accepts writes again when it has drained', async () => {
    const c = await startStores(3)
    await put(c, 'k', 'v')
    const leader = await c.leader()
    c.isolate(leader)
    const body = commands.put('k', 'w')
    const settled: Outcome[] = []
    const all: Promise<Outcome>[] = []
    for (let i = 0; i < limits.pendingCommandsMax + 100; i++) {
      const outcome = propose(leader, KvCommand.put, body)
      all.push(outcome)
      void outcome.then((one) => settled.push(one))
    }
    await Promise.resolve()
    expect(settled).toHaveLength(100)
    expect(settled.every(({ error }) => error?.code === 'TryLater')).toBe(true)
    const outcomes = await Promise.all(all)
    expect(outcomes.every(({ error }) => error !== null)).toBe(true)
    c.heal()
    await put(c, 'k', 'x')
    expect(await get(c, 'k')).toBe('x')
  })

  test('a write queue is bounded by bytes too', async () => {
    const c = await startStores(3)
    const leader = await c.leader()
    c.isolate(leader)
    const body = commands.put('k', 'w'.repeat(1024 * 1024))
    let refused = 0
    const all = Array.from({ length: 80 }, () => propose(leader, KvCommand.put, body))
    for (const outcome of all) void outcome.then(({ error }) => error?.code === 'TryLater' && refused++)
    await Promise.resolve()
    expect(refused).toBe(80 - Math.floor(limits.pendingBytesMax / body.length))
    await Promise.all(all)
  })

  test('a full read queue returns TryLater at once, and accepts reads again', async () => {
    const c = await startStores(3)
    const leader = await c.leader()
    c.isolate(leader)
    const outcomes: (KvError | null)[] = []
    for (let i = 0; i < limits.pendingReadsMax + 10; i++)
      leader.range.read('linearizable', (error) => outcomes.push(error))
    expect(outcomes).toHaveLength(10)
    expect(outcomes[0]).toMatchObject({ code: 'TryLater' })
    await until('all reads end', () => outcomes.length === limits.pendingReadsMax + 10)
    expect(outcomes.every((error) => error !== null)).toBe(true)
    c.heal()
    await put(c, 'k', 'v')
    expect(await get(c, 'k')).toBe('v')
  })
})

describe('disks', () => {
  test('on a nearly full disk writes are refused, reads go on, and leadership moves to a store with room', async () => {
    const c = await startStores(3)
    await put(c, 'k', 'v')
    const leader = await c.leader()
    leader.disk.fill('low')
    expect(await putAt(leader, 'k', 'w')).toMatchObject({
      code: 'NoSpace',
      applied: 'no',
      hint: expect.stringContaining('storage.diskFreeBytesMin'),
    })
    expect(await getAt(leader, 'k')).toBe('v')
    await until('it hands over', () => !leader.range.isLeader)
    await put(c, 'k', 'w')

    // When all disks are low, reads continue, and writes resume as soon as there is space.
    for (const node of c.nodes) node.disk.fill('low')
    expect(await get(c, 'k')).toBe('w')
    expect(await putAt(await c.leader(), 'k', 'x')).toMatchObject({ code: 'NoSpace' })
    for (const node of c.nodes) node.disk.repair()
    await put(c, 'k', 'x')
  })

  test('a store acknowledges nothing after a failed disk write; the others continue', async () => {
    // The simulated disk ends the process at the first failure. On this one the store runs on, and could answer.
    const logs = new Map<StoreNode, MemoryDisk>()
    const poisons: KvError[] = []
    const c = await startStores(3, {
      openStorage: (node, deps) => {
        logs.set(node, new MemoryDisk())
        const engines = { log: memoryEngine(logs.get(node)!), data: memoryEngine(new MemoryDisk()) }
        const identity = { store: node.id, cluster: 'sim', formatVersion: 1, created: '' }
        return openStorageOver(engines, { cluster: 'sim', identity, onPoison: (error) => poisons.push(error) }, deps)
      },
    })
    await put(c, 'k', 'v')
    const leader = await c.leader()
    logs.get(leader)!.beforeWrite = () => false
    const answers: (KvError | null)[] = []
    leader.range.propose(KvCommand.put, commands.put('k', 'w'), (error) => answers.push(error))
    await until('the store is poisoned', () => poisons.length > 0)
    expect(poisons).toMatchObject([{ code: 'StorageFailed' }])
    c.isolate(leader)
    expect(await putAt(await c.leader(c.others(leader)), 'k2', 'v')).toBeNull()
    await leader.stop()
    expect(answers).toMatchObject([{ applied: 'unknown' }])
  })

  test('while the data disk stalls, memory is bounded and reads wait for committed writes', async () => {
    const flushBytesMax = 16 * 1024
    const c = await startStores(1, { storage: { flushBytesMax, flushBytesSoft: 1024, flushAgeMs: 1 } })
    const node = c.nodes[0]!
    const value = 'x'.repeat(1024)
    using stall = node.disk.hold('data')
    const writes = []
    for (let i = 0; i < 100; i++) {
      writes.push(putAt(node, `k${i}`, value))
      await sleep(10)
    }
    // The entry that reaches the bound is still applied.
    expect(node.storage.data.pendingBytes).toBeLessThan(flushBytesMax + 4 * value.length)
    const read = getAt(node, 'k99')
    expect(await Promise.race([read, sleep(100).then(() => 'waiting')])).toBe('waiting')
    stall[Symbol.dispose]()
    expect(await read).toBe(value)
    expect(await Promise.all(writes)).toEqual(writes.map(() => null))
  })
})

describe('callers', () => {
  test('an exception in one callback does not affect the others in the same Ready cycle', async () => {
    const c = await startStores(1)
    const [node] = c.nodes as [StoreNode]
    const thrown: unknown[] = []
    const original = globalThis.queueMicrotask
    globalThis.queueMicrotask = (run) =>
      original(() => {
        try {
          run()
        } catch (error) {
          thrown.push(error)
        }
      })
    try {
      const bad = () => {
        throw new Error('a bug in a caller')
      }
      node.range.propose(KvCommand.put, commands.put('bad', '1'), bad)
      const good = putAt(node, 'good', '1')
      node.range.read('linearizable', bad)
      expect(await good).toBeNull()
      expect(await getAt(node, 'good')).toBe('1')
      await until('it is not swallowed', () => thrown.length === 2)
    } finally {
      globalThis.queueMicrotask = original
    }
    expect(await putAt(node, 'after', '1')).toBeNull()
    expect(await getAt(node, 'bad')).toBe('1')
  })

  test('a change of members, a read and a write end when their store closes', async () => {
    const c = await startStores(3)
    await converged(c)
    const leader = await c.leader()
    c.isolate(leader)
    // Not through getAt and putAt, which would be answered by the simulator when the process ends.
    const { range } = leader
    const write = new Promise((resolve) => range.propose(KvCommand.put, commands.put('k', 'v'), resolve))
    // By now the write is in the log.
    await sleep(10)
    const others = Promise.all([
      range.admin.changeReplicas({ voters: [leader.id], learners: [] }).catch((error) => error),
      new Promise((resolve) => range.read('linearizable', resolve)),
      range.admin.nextCycle().catch((error) => error),
    ])
    await leader.stop()
    expect(await write).toMatchObject({ code: 'OutcomeUnknown' })
    expect(await others).toEqual(Array(3).fill(expect.any(KvError)))
    await expect(leader.range.admin.nextCycle()).rejects.toMatchObject({ code: 'TryLater' })
  })
})
