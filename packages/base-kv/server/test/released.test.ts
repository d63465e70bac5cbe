/** Runs the released entry points with only the arguments that the first release accepted. */
import { expect, test } from '@jest/globals'
import { hostId, logIndex, rangeId, replicaId, silentLog, storeId, term, wholeKeySpace } from '@base-kv/base'
import { defaultRaftOptions, initialConfig } from '@base-kv/raft'
import {
  changeReplicas,
  clientIdAt,
  commandBytes,
  type Coprocessor,
  decodeCommands,
  decodeState,
  defaultCompactionOptions,
  encodeCommands,
  encodeState,
  firstState,
  Range,
  type ReplicaTarget,
} from '@base-kv/range'
import { MemoryDisk, openMemoryStorage, type Storage } from '@base-kv/storage'
import { Store } from '@base-kv/store'
import { seededRandom, until, VirtualTime } from '@base-kv/test-kit/internal'
import { defaultGatewayOptions, Gateway } from '../src/index.ts'

const ID = rangeId(1n, 0n)
const testStore = (digit: string) => storeId('00000000-0000-0000-0000-00000000000' + digit)
const BODY = Buffer.from('body')
const rangeOptions = { raft: defaultRaftOptions, compaction: defaultCompactionOptions }
const echo: Coprocessor = {
  check: () => null,
  mutate: (_kind, body) => body,
  query: (_kind, body) => body,
  toSplitKey: (key) => key,
}

async function setUp() {
  const time = new VirtualTime()
  const deps = { clock: time, timers: time, log: silentLog, random: seededRandom(1) }
  const disks = { log: new MemoryDisk(), data: new MemoryDisk() }
  const storage = await openMemoryStorage(disks, { cluster: 'test', onPoison() {} }, deps)
  const config = initialConfig([storage.identity.store])
  const { level: _level, floor: _floor, ...state } = firstState(config)
  return { time, deps: { ...deps, storage }, config, state }
}

test('encodeState puts a state without a level at the first level', async () => {
  const { deps, state } = await setUp()
  expect(decodeState(encodeState(state))).toMatchObject({ level: 1, floor: 0 })
  await deps.storage.close()
})

test('encodeCommands takes the request ID from `stamp`', () => {
  const stamp = { client: clientIdAt(Buffer.alloc(16, 1), 0), sequence: 7, seen: 3, isRetry: true }
  const command = { kind: 1, body: Buffer.from('a'), stamp }
  const decoded = []
  decodeCommands(encodeCommands([command], commandBytes(command)), (_kind, _body, found) => decoded.push(found))
  expect(decoded).toEqual([stamp])
})

test('a Range writes and reads with a frozen host that has private fields and no later member', async () => {
  const { time, deps, config, state } = await setUp()
  class Host {
    readonly host = hostId('h1')
    readonly storage = deps.storage
    readonly clock = time
    readonly random = deps.random
    readonly log = silentLog
    readonly coprocessor = echo
    readonly reading = { begin: () => false, end() {}, async pace() {} }
    #isScheduled = false
    send() {}
    changed() {}
    schedule() {
      this.#isScheduled = true
    }
    runIfScheduled(range: Range) {
      if (!this.#isScheduled) return
      this.#isScheduled = false
      range.turn(true)
      range.apply()
    }
  }
  const applied = { index: logIndex(1), term: term(1) }
  await deps.storage.createReplica(ID, {
    replica: replicaId(1),
    hardState: { term: applied.term, vote: null, commit: applied.index },
    snapshot: { ...applied, config },
    data: { boundary: wholeKeySpace, applied, state: encodeState(state) },
  })
  const host = Object.freeze(new Host())
  const range = new Range(deps.storage.replica(ID)!, rangeOptions, host as never)
  const runUntil = (isDone: () => boolean) =>
    until(() => {
      host.runIfScheduled(range)
      return isDone()
    }, 5_000)
  range.campaign()
  await runUntil(() => range.isLeader && range.confirmed)

  const results: unknown[] = []
  range.propose(1, BODY, (error, response) => results.push(error ?? String(Buffer.from(response!))))
  await runUntil(() => results.length === 1)
  range.read('linearizable', (error) => results.push(error ?? range.query(1, BODY)))
  await runUntil(() => results.length === 2)
  expect(results).toEqual(['body', BODY])
  await range.close('the test has ended')
  await deps.storage.close()
})

/** A program's own object, which has the released members of `given`, and `own`. */
const standIn = <T extends object>(given: T, own: object): T =>
  new Proxy(given, {
    get(_, name) {
      const member = Reflect.get(name in own ? own : given, name)
      return typeof member === 'function' ? member.bind(given) : member
    },
    set: (_, name, value) => Reflect.set(given, name, value),
  })

const ownStorage = (storage: Storage): Storage => {
  const range = (id: never) => standIn(storage.data.range(id), { areReadsSlow: undefined, readAhead: undefined })
  return standIn(storage, { data: standIn(storage.data, { range }) })
}

test.each([
  ["the product's storage", (storage: Storage) => storage],
  ["a program's own storage", ownStorage],
])('a Gateway writes and reads through a Store on %s', async (_, wrap) => {
  const { time, deps } = await setUp()
  const options = {
    name: 'echo',
    node: 'n1',
    host: hostId('h1'),
    address: '',
    attributes: {},
    tickMs: 50,
    range: rangeOptions,
  }
  const store = new Store(options, {
    ...deps,
    storage: wrap(deps.storage),
    transport: { send() {}, reachable: () => [], async *pullSnapshot() {} },
    soon: (run) => void setImmediate(run),
    makeCoprocessor: () => echo,
    cpuUsage: () => 0,
    loopBusyMs: () => 0,
    loopCpuMs: () => 0,
    changed() {},
  })
  const gateway = new Gateway(defaultGatewayOptions, {
    ...deps,
    stores: new Map([['echo', store]]),
    forwarder: { forward: () => false, reachable: () => [] },
    directory: { leaderOfKey: () => null, leaderOfRange: () => null, ranges: () => [] },
  })
  await store.bootstrap([store.id], ID)
  await until(() => {
    time.advance(10)
    return store.range(ID)?.confirmed
  }, 5_000)
  expect(store.range(ID)).toBeInstanceOf(Range)
  expect(store.options).toBe(options)

  for (const write of [true, false]) {
    const request = { store: 'echo', key: BODY, write, kind: 1, consistency: 0, body: BODY }
    const result = await new Promise((resolve) =>
      gateway.execute(request, (error, response) => resolve(error ?? String(Buffer.from(response!)))),
    )
    expect(result).toBe('body')
  }
  expect(gateway.carriedOut.get('echo')).toEqual({ reads: 1, writes: 1 })
  // A range reads ahead for a large entry, even while reads are fast.
  const large = { store: 'echo', key: BODY, write: true, kind: 1, consistency: 0, body: Buffer.alloc(500_000) }
  expect(await new Promise((resolve) => gateway.execute(large, resolve))).toBeNull()
  gateway.close()
  await store.close()
})

test('a Gateway whose forwarder has no `hasOutlived` rejects a read that it cannot forward', async () => {
  const { time, deps } = await setUp()
  const [leader, voter] = [testStore('a'), testStore('b')]
  const gateway = new Gateway(defaultGatewayOptions, {
    ...deps,
    stores: new Map([['echo', { id: testStore('c'), rangeOf: () => undefined } as never]]),
    forwarder: { forward: () => false, reachable: () => [] },
    directory: {
      leaderOfKey: () => leader,
      leaderOfRange: () => leader,
      ranges: () => [{ id: ID, config: { voters: [leader, voter] } } as never],
    },
  })
  const errors: unknown[] = []
  gateway.execute({ store: 'echo', key: BODY, write: false, kind: 1, consistency: 0, body: BODY }, (error) =>
    errors.push(error?.code),
  )
  time.advance(4_000)
  expect(errors).toEqual(['TryLater'])
  await deps.storage.close()
})

test('changeReplicas runs on a host without `sendProgress` and `cancellation`', async () => {
  const [leader, joiner] = [testStore('a'), testStore('b')]
  const alone = initialConfig([leader])
  const member = initialConfig([leader, joiner]).voters[1]!
  let config = alone
  const progress = [{ member, state: 'replicate', match: 1, silentMs: 0 }]
  const host = {
    status: () => ({ role: 'leader', term: 1, config, progress, lastIndex: 1, commit: 1, configIndex: 1 }),
    changeMembers({ learners }: ReplicaTarget) {
      config = learners.length > 0 ? { ...alone, learners: [member] } : { ...alone, voters: [...alone.voters, member] }
      return { ok: true, index: 1, term: 1 }
    },
    isGone: () => false,
    async nextTurn() {},
    nowMs: () => 0,
  }
  await changeReplicas(host as never, { voters: [leader, joiner], learners: [] })
  expect(config.voters.map(({ store }) => store)).toEqual([leader, joiner])
})
