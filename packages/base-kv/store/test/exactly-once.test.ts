/** Request deduplication: a retried write is applied once, and returns the result of the first attempt. */
import { describe, expect } from '@jest/globals'
import { KvError, limits, type RangeId } from '@base-kv/base'
import { KvCommand, KvCoprocessor } from '@base-kv/kv-store'
import { v1 } from '@base-kv/protocol'
import type { ClientId, Coprocessor, Range, RangeWriter, RequestId } from '@base-kv/range'
import {
  commands,
  compactPast,
  converged,
  eagerCompaction,
  get,
  lead,
  mergeAt,
  put,
  sleep,
  splitAt,
  startStores,
  type StoreCluster,
  type StoreClusterOptions,
  type StoreNode,
  test,
  text,
} from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'

const serve = (count: number, options: StoreClusterOptions = {}) =>
  startStores(count, { makeCoprocessor: (node) => new AppendCoprocessor(node), ...options })

const APPEND = 9

/** kv.store with an append command, which makes a second application visible. */
class AppendCoprocessor implements Coprocessor {
  readonly #kv: KvCoprocessor

  constructor(node: StoreNode) {
    this.#kv = new KvCoprocessor({ valueBytesMax: 1024 * 1024 }, node.kv)
  }

  check(kind: number, body: Uint8Array): KvError | null {
    return kind === APPEND ? null : this.#kv.check(kind, body)
  }

  mutate(kind: number, body: Uint8Array, state: RangeWriter): Uint8Array | KvError {
    if (kind !== APPEND) return this.#kv.mutate(kind, body, state)
    const { key, value } = v1.PutRequest.decode(body)
    const before = state.get(key) ?? new Uint8Array(0)
    state.put(key, Buffer.concat([before, value]))
    return Buffer.from(`was ${Buffer.from(before)}`)
  }

  query(kind: number, body: Uint8Array, state: Parameters<Coprocessor['query']>[2]) {
    return this.#kv.query(kind, body, state)
  }

  toSplitKey(key: Uint8Array): Uint8Array {
    return key
  }
}

interface Replica {
  readonly node: StoreNode
  readonly range: Range
}

interface Answer {
  /** Undefined on success. */
  readonly code: string | undefined
  readonly reply: string | undefined
  readonly position: number | undefined
}

/** Proposes through the node, so that a crash ends the call as a broken connection would. */
async function send({ node, range }: Replica, kind: number, body: Uint8Array, requestId: RequestId): Promise<Answer> {
  const call = () =>
    new Promise<Answer>((resolve) =>
      range.propose(
        kind,
        body,
        (error, reply, position) => resolve({ code: error?.code, reply: text(reply), position }),
        requestId,
      ),
    )
  return node.run(call).catch(({ code }: KvError) => ({ code, reply: undefined, position: undefined }))
}

/** Retries until the state machine of a leader answers. */
function ask(find: () => Promise<Replica>, kind: number, body: Uint8Array, first: RequestId): Promise<Answer> {
  let requestId = first
  return until('an answer', async () => {
    const answer = await send(await find(), kind, body, requestId)
    if (answer.position !== undefined) return answer
    if (answer.code === 'OutcomeUnknown') requestId = asRetry(requestId)
    return answer.code === 'OutcomeUnknown' || answer.code === 'TryLater' ? undefined : answer
  })
}

/** The retry rules of the client library. */
class Writer {
  readonly client: ClientId
  seen = 0
  #sequence = 0

  constructor(name: string) {
    this.client = name.padEnd(16, '.') as ClientId
  }

  next(): RequestId {
    return { client: this.client, sequence: ++this.#sequence, seen: this.seen, isRetry: false }
  }

  /** Retries until the write is answered or its outcome cannot be known. */
  async write(find: () => Promise<Replica>, kind: number, body: Uint8Array): Promise<Answer> {
    let requestId = this.next()
    return until('the answer to a write', async () => {
      const answer = await send(await find(), kind, body, requestId)
      const { code, position } = answer
      if (position !== undefined) this.seen = Math.max(this.seen, position)
      if (code === undefined) return answer
      if (code === 'OutcomeUnknown') {
        requestId = { ...requestId, isRetry: true }
        return position === undefined ? undefined : answer
      }
      if (!requestId.isRetry) requestId = { ...requestId, seen: this.seen }
      return code === 'TryLater' ? undefined : answer
    })
  }
}

const append = (key: string, value: string) => commands.put(key, value)
const asRetry = (requestId: RequestId): RequestId => ({ ...requestId, isRetry: true })
const leading =
  (c: StoreCluster, key = '') =>
  () =>
    c.leaderOf(key)

/** The stored request table of a replica. */
async function requestTable(node: StoreNode, id: RangeId): Promise<string[]> {
  const found: string[] = []
  await using view = node.storage.data.range(id).readView()
  await using iterator = view.scan('local', { start: null, end: null })
  for (let page = await iterator.next(); page.length > 0; page = await iterator.next()) {
    for (const [key, value] of page)
      found.push([key, value].map((bytes) => Buffer.from(bytes).toString('hex')).join('='))
  }
  return found
}

/** Checks that all replicas have the same request table. @returns its number of records */
async function sameRequestTables(c: StoreCluster): Promise<number> {
  await converged(c)
  const { id } = (await c.leader()).range
  const expected = await requestTable(c.running[0]!, id)
  for (const node of c.running.slice(1)) expect(await requestTable(node, id)).toEqual(expected)
  return expected.length
}

/** Applies one write of each kind. `again` retries them. */
async function writeEach(c: StoreCluster) {
  const batch = v1.BatchRequest.encode({
    ops: [{ put: { key: Buffer.from('b'), value: Buffer.from('1') } }, { delete: { key: Buffer.from('nothing') } }],
  }).finish()
  const writes = [
    { kind: KvCommand.put, body: commands.put('p', '1') },
    { kind: KvCommand.compareAndSet, body: commands.cas('c', null, '1') },
    { kind: KvCommand.compareAndSet, body: commands.cas('c', 'other', '2') },
    { kind: KvCommand.batch, body: batch },
    { kind: APPEND, body: append('a', 'x') },
  ]
  const writer = new Writer('each')
  const ids = writes.map(() => writer.next())
  const askEach = (change: (requestId: RequestId) => RequestId) =>
    Promise.all(writes.map(({ kind, body }, i) => ask(leading(c), kind, body, change(ids[i]!))))
  const first = await askEach((requestId) => requestId)
  expect(first.map(({ code }) => code)).toEqual(writes.map(() => undefined))
  expect(first[4]!.reply).toBe('was ')
  // Another client overwrites the keys.
  for (const key of ['p', 'c', 'b']) await put(c, key, 'newer')
  await put(c, 'a', 'newer')
  return {
    async again() {
      const answers = await askEach(asRetry)
      expect(answers.map(({ code, reply }) => ({ code, reply }))).toEqual(
        first.map(({ code, reply }) => ({ code, reply })),
      )
      for (const key of ['p', 'c', 'b', 'a']) expect(await get(c, key)).toBe('newer')
    },
  }
}

test('request IDs that the log cannot encode are refused, and the range keeps serving', async () => {
  const c = await serve(1)
  const writer = new Writer('careless')
  const bad: Partial<RequestId>[] = [{ seen: 2 ** 53 }, { seen: -1 }, { seen: Number.NaN }, { sequence: 2 ** 60 }]
  for (const numbers of bad) {
    const answer = await ask(leading(c), APPEND, append('k', 'bad'), { ...writer.next(), ...numbers })
    expect(answer.code).toBe('BadRequest')
  }
  expect((await writer.write(leading(c), APPEND, append('k', 'good'))).reply).toBe('was ')
})

describe('the retry of an applied write gets the first answer', () => {
  test('from the same leader, from the next one, and after all have crashed', async () => {
    const c = await serve(3)
    const { again } = await writeEach(c)
    await again()
    const before = await c.leader()
    await lead(c, '', c.follower(before))
    await again()
    await sameRequestTables(c)
    for (const node of c.nodes) node.crash()
    for (const node of c.nodes) await node.start()
    await again()
    expect(await sameRequestTables(c)).toBeGreaterThan(0)
  })

  test('from a leader that received the write in a snapshot', async () => {
    const c = await serve(3, eagerCompaction)
    const leader = await c.leader()
    const late = c.follower(leader)
    await late.stop()
    const { again } = await writeEach(c)

    const { id } = leader.range
    await compactPast(c, late)
    const pulls = c.pulls
    await late.start()
    await converged(c)
    expect(c.pulls).toBeGreaterThan(pulls)
    expect(await requestTable(late, id)).toEqual(await requestTable(leader, id))
    await lead(c, '', late)
    await again()
    await sameRequestTables(c)
  })

  test('from both halves of a split', async () => {
    const c = await serve(3)
    const writer = new Writer('splitter')
    const [left, right] = [writer.next(), writer.next()]
    expect((await ask(leading(c), APPEND, append('a', '1'), left)).reply).toBe('was ')
    expect((await ask(leading(c), APPEND, append('z', '1'), right)).reply).toBe('was ')
    await splitAt(c, 'm')
    const halves = [(await c.leaderOf('a')).range, (await c.leaderOf('z')).range] as const

    // A write outside the boundary is not recorded, so the right half still applies it.
    const stray = writer.next()
    expect((await ask(leading(c, 'a'), KvCommand.put, commands.put('z', '2'), stray)).code).toBe('BadVersion')
    expect((await ask(leading(c, 'z'), KvCommand.put, commands.put('zz', '2'), stray)).code).toBe(undefined)
    expect((await ask(leading(c, 'a'), APPEND, append('a', '1'), asRetry(left))).reply).toBe('was ')
    expect((await ask(leading(c, 'z'), APPEND, append('z', '1'), asRetry(right))).reply).toBe('was ')
    const { node } = await c.leaderOf('z')
    for (const { id } of halves) {
      for (const other of c.nodes) {
        await until(
          'the request tables are equal',
          async () => JSON.stringify(await requestTable(other, id)) === JSON.stringify(await requestTable(node, id)),
        )
      }
    }
  })

  test('after a merge, for the writes of both ranges', async () => {
    const c = await serve(3)
    const writer = new Writer('merger')
    await splitAt(c, 'm')

    const writes = ['a', 'z'].flatMap((key) => [1, 2, 3].map((i) => ({ key, requestId: writer.next(), value: `${i}` })))
    for (const { key, requestId, value } of writes) {
      expect((await ask(leading(c, key), APPEND, append(key, value), requestId)).code).toBe(undefined)
    }
    // A write that a frozen range refuses is neither applied nor recorded.
    const right = await c.leaderOf('z')
    const merged = mergeAt(c, 'm')
    while (!right.range.isFrozen) await sleep(0.1)
    const late = writer.next()
    const refused = await send(right, APPEND, append('z', '4'), late)
    expect(refused.code).toBe('TryLater')
    await merged
    expect((await ask(leading(c, 'z'), APPEND, append('z', '4'), asRetry(late))).reply).toBe('was 123')
    for (const [i, { key, requestId, value }] of writes.entries()) {
      const before = '123'.slice(0, i % 3)
      expect((await ask(leading(c, key), APPEND, append(key, value), asRetry(requestId))).reply).toBe(`was ${before}`)
    }
    expect((await ask(leading(c, 'a'), APPEND, append('a', '4'), writer.next())).reply).toBe('was 123')
    await sameRequestTables(c)
    for (const node of c.nodes) node.crash()
    for (const node of c.nodes) await node.start()
    const [first] = writes
    expect((await ask(leading(c, 'a'), APPEND, append('a', '1'), asRetry(first!.requestId))).reply).toBe('was ')
  })

  test('if the first leader was deposed before it learned the outcome', async () => {
    const c = await serve(3)
    const old = await c.leader()
    const requestId = new Writer('deposed').next()
    await converged(c)
    // The entry reaches the followers, but their acknowledgements are lost.
    for (const node of c.nodes) if (node !== old) c.partitionOneWay(node, old)
    const first = send({ node: old, range: old.range }, APPEND, append('a', 'x'), requestId)
    expect((await first).code).toBe('OutcomeUnknown')
    await until('the next leader has applied it', async () => (await get(c, 'a')) === 'x')
    const second = await ask(() => c.leaderOf('', c.others(old)), APPEND, append('a', 'x'), asRetry(requestId))
    expect(second.reply).toBe('was ')
    c.heal()
    await converged(c)
    expect(await get(c, 'a')).toBe('x')
  })
})

test('a full request table evicts the same oldest records on all replicas, and reports their outcome as unknown', async () => {
  const c = await serve(3)
  const writer = new Writer('many')
  const first: RequestId = { ...writer.next(), client: new Writer('first').client }
  const once = (requestId: RequestId, value: string) => ask(leading(c), APPEND, append('a', value), requestId)
  expect((await once(first, 'x')).code).toBe(undefined)
  // `writer` keeps up with the table position; `idle` does not.
  const idle = new Writer('idle').next()
  const body = commands.put('k', 'v')
  const { range } = await c.leaderOf('')
  let acknowledged = 0
  while (acknowledged < limits.requestTableMax + 2_000) {
    const target = acknowledged + 4_000
    // Plain callbacks: a promise and an assertion for each write would take many seconds.
    for (let i = 0; i < 4_000; i++) {
      range.propose(
        KvCommand.put,
        body,
        (error, _reply, position) => {
          if (error) throw error
          acknowledged++
          writer.seen = position ?? writer.seen
        },
        writer.next(),
      )
    }
    await until('the writes are acknowledged', () => acknowledged === target)
  }
  expect((await once(asRetry(first), 'x')).code).toBe('OutcomeUnknown')
  expect(await get(c, 'a')).toBe('x')
  const refused = await once(idle, 'y')
  expect(refused.code).toBe('TryLater')
  expect(refused.position).toBeGreaterThan(limits.requestTableMax)
  expect((await once({ ...idle, seen: refused.position! }, 'y')).reply).toBe('was x')
  expect((await once(asRetry(idle), 'y')).reply).toBe('was x')
  expect((await c.leader()).range.describe().requestPosition).toBe(refused.position! + 1)
  expect(await sameRequestTables(c)).toBeLessThan(1_000)
  // Evicted records stay evicted after a restart.
  for (const node of c.nodes) node.crash()
  for (const node of c.nodes) await node.start()
  await c.leader()
  expect((await once(asRetry(first), 'x')).code).toBe('OutcomeUnknown')
  await sameRequestTables(c)
})

test('every write is applied once and answered while leaders are partitioned, transferred and crashed', async () => {
  const c = await serve(3)
  let stopped = false
  const answers = new Map<string, Answer>()
  const write = async (name: string) => {
    const writer = new Writer(name)
    for (let i = 0; !stopped; i++) {
      const answer = await writer.write(leading(c), APPEND, append(name, `${i},`))
      answers.set(`${name} ${i}`, answer)
      // The reply shows that each earlier write was applied exactly once.
      expect(answer).toMatchObject({ code: undefined, reply: `was ${upTo(i)}` })
      await sleep(c.random.gap(10))
    }
  }
  const writers = Promise.all(Array.from({ length: 8 }, (_, i) => write(`w${i}`)))

  const reached = (count: number) => {
    const from = answers.size
    return until(`${count} more writes`, () => answers.size >= from + count)
  }
  for (let round = 0; round < 6; round++) {
    await reached(30)
    const leader = await c.leader()
    if (round % 3 === 0) {
      c.isolate(leader)
      await c.leader(c.others(leader))
      await reached(15)
      c.heal()
    } else if (round % 3 === 1) {
      await lead(c, '', c.follower(leader))
    } else {
      leader.crash()
      await c.leader()
      await leader.start()
    }
  }
  await reached(30)
  stopped = true
  await writers
  await sameRequestTables(c)
  for (let i = 0; i < 8; i++) {
    const count = [...answers.keys()].filter((key) => key.startsWith(`w${i} `)).length
    expect(await get(c, `w${i}`)).toBe(upTo(count))
  }
})

const upTo = (count: number): string => Array.from({ length: count }, (_, i) => `${i},`).join('')
