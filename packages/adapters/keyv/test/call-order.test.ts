/** The order of calls that are not awaited, and what they wait for, on a client whose requests take any time. */
import { expect, test } from '@jest/globals'
import { KvError } from '@base-kv/client/internal'
import { seededRandom } from '@base-kv/test-kit'
import { KeyvBaseKv } from '../src/index.ts'

const nextTurn = (): Promise<void> => new Promise(setImmediate)

/** A request takes effect and is answered only when the test says so. */
function start(Store = KeyvBaseKv) {
  const data = new Map<string, string>()
  const requests: { apply(): void; fail(): void }[] = []
  const request = <Result>(effect: () => Result): Promise<Result> =>
    new Promise((resolve, reject) =>
      requests.push({
        apply: () => resolve(effect()),
        fail: () => reject(new KvError('DeadlineExceeded', 'no quorum')),
      }),
    )
  type Write = { put: { key: string; value: string } } | { delete: { key: string } }
  const client = {
    get: (key: string) => request(() => (data.has(key) ? Buffer.from(data.get(key)!) : undefined)),
    put: (key: string, value: string) => request(() => data.set(key, value)),
    txn: ({ writes: [write] }: { writes: [Write] }) =>
      request(() => {
        if ('delete' in write) return { succeeded: data.delete(write.delete.key) }
        const succeeded = data.has(write.put.key)
        data.set(write.put.key, write.put.value)
        return { succeeded }
      }),
    deleteRange: () => request(() => data.clear()),
  }
  /** Ends all requests that are in flight, until no more follow. @returns how often it had to */
  async function rounds(end: 'apply' | 'fail'): Promise<number> {
    for (let count = 0; ; count++) {
      await nextTurn()
      if (requests.length === 0) return count
      for (const one of requests.splice(0)) one[end]()
    }
  }
  return { store: new Store(client as never), requests, rounds, data }
}

test.each([1, 2, 3, 4, 5])(
  'calls give the results that they would give one after another, with seed %i',
  async (seed) => {
    const { store, requests, rounds } = start()
    const random = seededRandom(seed)
    const model = new Map<string, string>()
    const key = (): string => `k${random.below(3)}`
    const calls: ((value: string, key: string, keys: string[]) => [actual: Promise<unknown>, expected: unknown])[] = [
      (_, key) => [store.get(key), model.get(key)],
      (_, key) => [store.has(key), model.has(key)],
      (_, key) => [store.delete(key), model.delete(key)],
      (value, key) => [store.set(key, value), model.set(key, value).has(key)],
      (_, __, keys) => [store.getMany(keys), keys.map((key) => model.get(key))],
      (_, __, keys) => [store.deleteMany(keys), keys.map((key) => model.delete(key)).every(Boolean)],
      (value, _, keys) => [
        store.setMany(keys.map((key, at) => ({ key, value: value + at }))),
        keys.map((key, at) => model.set(key, value + at).has(key)),
      ],
    ]
    const results: [Promise<unknown>, unknown][] = []
    for (let step = 0; step < 1_000; step++) {
      const keys = Array.from({ length: random.below(50) === 0 ? 200 : 2 }, key)
      if (random.below(40) === 0) results.push([store.clear(), model.clear()])
      else results.push(calls[random.below(calls.length)]!(`v${step}-`, key(), keys))
      while (requests.length > 0 && random.below(3) > 0) {
        requests.splice(random.below(requests.length), 1)[0]!.apply()
        // The next call can come at any point of the store's reaction.
        for (let ticks = random.below(12); ticks > 0; ticks--) await Promise.resolve()
      }
      if (random.below(4) === 0) await nextTurn()
    }
    await rounds('apply')
    expect(await Promise.all(results.map(([actual]) => actual))).toEqual(results.map(([, expected]) => expected))
  },
)

test.each([1, 2, 3])(
  'large calls give the results that they would give one after another, with seed %i',
  async (seed) => {
    const { store, requests, rounds } = start()
    const random = seededRandom(seed)
    const model = new Map<string, string>()
    const all = Array.from({ length: 600 }, (_, at) => `k${at}`)
    // As Keyv 6 does, for which deleteMany reports each key.
    void store.capabilities
    const calls: Promise<unknown>[] = []
    for (let step = 0; step < 100; step++) {
      const [key, value] = [all[random.below(600)]!, `v${step}`]
      const keys = all.filter(() => random.below(3) > 0)
      const expected = model.get(key)
      const pick = [
        () => store.get(key).then((actual) => expect(actual).toBe(expected)),
        () => (model.set(key, value), store.set(key, value)),
        () => (model.delete(key), store.delete(key).then((existed) => expect(existed).toBe(expected !== undefined))),
        () => {
          const values = keys.map((key) => model.get(key))
          return store.getMany(keys).then((actual) => expect(actual).toEqual(values))
        },
        () => store.setMany(keys.map((key) => (model.set(key, value), { key, value }))),
        () => {
          const existed = keys.map((key) => model.delete(key))
          return store.deleteMany(keys).then((actual) => expect(actual).toEqual(existed))
        },
      ][random.below(10)]
      if (pick) calls.push(pick())
      else if (random.below(30) === 0) calls.push((model.clear(), store.clear()))
      for (let left = random.below(200); left > 0 && requests.length > 0; left--)
        requests.splice(random.below(requests.length), 1)[0]!.apply()
      if (random.below(2) === 0) await nextTurn()
    }
    await rounds('apply')
    await Promise.all(calls)
    const values = store.getMany(all)
    await rounds('apply')
    expect(await values).toEqual(all.map((key) => model.get(key)))
  },
)

test.each([1, 2, 3, 4, 5, 6])(
  'a write succeeds only when the cluster has it or a later write of its key, with seed %i',
  async (seed) => {
    const { store, requests, rounds, data } = start()
    const random = seededRandom(seed)
    const all = Array.from({ length: 600 }, (_, at) => `k${at}`)
    const lastDeletion = new Map<string, number>()
    const stale: string[] = []
    let succeeded = 0
    const calls: Promise<unknown>[] = []
    for (let step = 0; step < 60; step++) {
      const [value, kind] = [String(step), random.below(9)]
      const keys = kind === 0 ? all : kind < 3 ? [all[random.below(600)]!] : all.filter(() => random.below(4) > 0)
      const isDeletion = [0, 1, 3, 4].includes(kind)
      if (isDeletion) for (const key of keys) lastDeletion.set(key, step)
      const call =
        [() => store.clear(), () => store.delete(keys[0]!), () => store.set(keys[0]!, value)][kind]?.() ??
        (isDeletion ? store.deleteMany(keys) : store.setMany(keys.map((key) => ({ key, value }))))
      const stepOf = (key: string) => Number(data.get(`keyv//${key}`)?.slice(1) ?? lastDeletion.get(key) ?? -1)
      const check = () => (succeeded++, stale.push(...keys.filter((key) => stepOf(key) < step)))
      calls.push(call.then(check, () => {}))
      for (let left = random.below(900); left > 0 && requests.length > 0; left--) {
        requests.splice(random.below(requests.length), 1)[0]![random.below(3_000) === 0 ? 'fail' : 'apply']()
        if (left % 100 === 0) await nextTurn()
      }
    }
    await rounds('apply')
    await Promise.all(calls)
    expect(stale.slice(0, 3)).toEqual([])
    expect(succeeded).toBeGreaterThan(20)
  },
)

test('a call on a key that nobody is writing is sent at once', async () => {
  const { store, requests, rounds } = start()
  const cleared = store.clear()
  await rounds('apply')
  await cleared
  void store.set('busy', 'a')
  void store.set('busy', 'b')
  expect(requests).toHaveLength(1)
  for (const call of [store.get('read'), store.get('read'), store.set('set', ''), store.delete('deleted')]) void call
  expect(requests).toHaveLength(5)
})

test.each(['apply', 'fail'] as const)('the calls on a hot key do not pile up when requests %s', async (end) => {
  const { store, rounds } = start()
  const calls = Array.from({ length: 1_000 }, (_, at) => (at % 2 === 0 ? store.set('hot', '') : store.get('hot')))
  const results = Promise.allSettled(calls)
  expect(await rounds(end)).toBe(3)
  expect(new Set((await results).map(({ status }) => status))).toEqual(
    new Set([end === 'fail' ? 'rejected' : 'fulfilled']),
  )
})

test('a write is sent although the call before it has failed', async () => {
  const { store, requests, rounds } = start()
  const results = Promise.allSettled([store.set('k', ''), store.delete('k')])
  requests.pop()!.fail()
  await rounds('apply')
  expect((await results).map(({ status }) => status)).toEqual(['rejected', 'fulfilled'])
})

test('the writes after a failed clear, and the rest of a call with many keys, fail without a timeout of their own', async () => {
  const { store, rounds } = start()
  const keys = Array.from({ length: 1_000 }, (_, at) => String(at))
  const many = Promise.allSettled([store.getMany(keys)])
  expect(await rounds('fail')).toBe(1)
  const afterClear = Promise.allSettled(keys.flatMap((key) => [store.clear(), store.set(key, '')]))
  expect(await rounds('fail')).toBe(1)
  expect([...(await many), ...(await afterClear)].filter(({ status }) => status !== 'rejected')).toEqual([])
})

const manyKeys = Array.from({ length: 10_000 }, (_, at) => `k${at}`)

test('a read during a clear misses at once, unless its key has been written since', async () => {
  const { store, requests, rounds } = start()
  void store.clear()
  void store.set('new', 'value')
  const written = store.get('new')
  expect([await store.get('old'), requests.length]).toEqual([undefined, 1])
  await rounds('apply')
  expect(await written).toBe('value')
})

test('a call does not wait for the other keys of a large call', async () => {
  const { store, requests, rounds } = start()
  void store.getMany(manyKeys)
  void store.setMany(manyKeys.map((key) => ({ key: `other ${key}`, value: '' })))
  expect(requests).toHaveLength(2 * 256)
  const results = Promise.all([store.set('k9999', ''), store.get('other k9999')])
  // The large calls' requests for these two keys, and then the two calls' own.
  for (let round = 0; round < 2; round++) {
    expect(requests).toHaveLength(2 * 256 + 2)
    for (const one of requests.splice(-2)) one.apply()
    await nextTurn()
  }
  expect(await results).toEqual([true, ''])
  await rounds('apply')
})

test('a large call leaves the other keys alone until it has room for them', async () => {
  let started = 0
  const { store, requests, rounds } = start(
    class extends KeyvBaseKv {
      override get = (key: string) => (started++, super.get(key))
    },
  )
  void store.getMany(manyKeys.slice(0, 1_000))
  await nextTurn()
  expect([started, requests.length]).toEqual([256, 256])
  await rounds('apply')
  expect(started).toBe(1_000)
})

test('a large call keeps its namespace and its arguments', async () => {
  const { store, rounds, data } = start()
  const entries = manyKeys.slice(0, 300).map((key) => ({ key, value: 'first' }))
  void store.setMany(entries)
  store.namespace = 'later'
  entries.pop()!.value = 'changed'
  await rounds('apply')
  expect([data.size, data.get('keyv//k299')]).toEqual([300, ':first'])
})

test('the large calls of an override end, although they share keys with other large calls and a clear follows', async () => {
  const { store, rounds, data } = start(
    class extends KeyvBaseKv {
      override set = async (key: string, value: unknown) => (await this.hasMany([key, 'k599']), super.set(key, value))
    },
  )
  const entries = manyKeys.slice(0, 600).map((key) => ({ key, value: '' }))
  const calls = Promise.all([store.setMany(entries), store.setMany(entries), store.clear()])
  await rounds('apply')
  await calls
  expect(data.size).toBe(0)
})

test('a large call is bounded although an override waits before it calls super', async () => {
  const { store, requests, rounds } = start(
    class extends KeyvBaseKv {
      override get = async (key: string) => (await nextTurn(), super.get(key))
    },
  )
  void store.getMany(manyKeys.slice(0, 1_000))
  await nextTurn()
  await nextTurn()
  expect(requests).toHaveLength(256)
  await rounds('apply')
})

test('a delete is sent although an earlier call with its key fails on another one', async () => {
  const { store, requests, rounds, data } = start()
  data.set('keyv//k256', ':old')
  const many = store.setMany(manyKeys.map((key) => ({ key, value: '' }))).catch(() => 'failed')
  const deleted = store.delete('k256')
  requests.shift()!.fail()
  await rounds('apply')
  expect([await many, await deleted, data.has('keyv//k256')]).toEqual(['failed', true, false])
})

test('the calls with many keys use the methods that a subclass overrides', async () => {
  const calls: string[] = []
  const { store, rounds } = start(
    class extends KeyvBaseKv {
      override get = async (key: string) => (calls.push('get'), super.get(key))
      override has = async (key: string) => (calls.push('has'), super.has(key))
      override set = async (key: string, value: unknown) => (calls.push('set'), super.set(key, value))
      override delete = async (key: string) => (calls.push('delete'), super.delete(key))
    },
  )
  void [store.setMany([{ key: 'k', value: '' }]), store.getMany(['k']), store.hasMany(['k']), store.deleteMany(['k'])]
  await rounds('apply')
  expect(calls).toEqual(['set', 'get', 'has', 'get', 'delete'])
})

test('an override can make a call with many keys of its own', async () => {
  const { store, rounds, data } = start(
    class extends KeyvBaseKv {
      override set = async (key: string, value: unknown) => (
        await this.deleteMany([`${key}:html`]),
        super.set(key, value)
      )
    },
  )
  data.set('keyv//page:html', ':old')
  void store.setMany([{ key: 'page', value: 'new' }])
  await rounds('apply')
  expect([...data.keys()]).toEqual(['keyv//page'])
})

test('disconnect waits for all keys of a large read', async () => {
  const { store, rounds } = start()
  const ended: string[] = []
  void store.getMany(manyKeys).then(() => ended.push('read'))
  void store.disconnect().then(async () => (await nextTurn(), ended.push('disconnect')))
  await rounds('apply')
  await nextTurn()
  expect(ended).toEqual(['read', 'disconnect'])
})
