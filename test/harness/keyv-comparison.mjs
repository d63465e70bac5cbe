// Sends the same calls through cache-manager to KeyvBaseKv and to @keyv/redis, and prints the results of both as JSON.
// test/e2e/applications.long.test.ts runs it in a project that has installed them.
import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { inspect } from 'node:util'
import KeyvRedis from '@keyv/redis'
import { KeyvBaseKv } from 'base-kv/keyv'
import { createCache } from 'cache-manager'
import { Keyv } from 'keyv'

/**
 * @typedef {import('cache-manager').Cache} Cache
 * @typedef {(open: (options?: { hasMemoryTier?: boolean }) => Promise<{ cache: Cache, keyv: Keyv }>) => Promise<unknown>} Scenario
 * @typedef {{ call: string, args: unknown[], isAwaited: boolean }} Step
 */

/** @type {{ histories: Step[][], redisSocket: string }} */
const { histories, redisSocket } = JSON.parse(readFileSync(process.argv[2], 'utf8'))

const stores = {
  ours: () => new KeyvBaseKv({ endpoints: process.env.ENDPOINTS.split(','), timeoutMs: 300_000 }),
  redis: () => new KeyvRedis({ socket: { path: redisSocket } }),
}

/** @type {(steps: Step[]) => Scenario} */
const replay = (steps) => async (open) => {
  const { cache, keyv } = await open()
  const calls = { ...cache, has: (key) => keyv.has(key), delete: (key) => keyv.delete(key) }
  calls.wrap = (key, value, ttl) => cache.wrap(key, () => value, ttl)
  calls.iterate = async () => (await Array.fromAsync(keyv.iterator())).sort(([a], [b]) => (a < b ? -1 : 1))
  const results = []
  for (const { call, args, isAwaited } of steps) {
    results.push(calls[call](...args))
    // Keyv passes a set on only after some microtasks, in which the next call would overtake it. No response arrives before nextTick.
    await (isAwaited ? results.at(-1) : new Promise(process.nextTick))
  }
  return (await Promise.all(results)).map((result, at) => `${at} ${steps[at].call}: ${inspect(result, { depth: 5 })}`)
}

/** @type {(key: unknown, value: unknown, ttl?: unknown) => Scenario} what an entry holds after it was replaced */
const replace = (key, value, ttl) => async (open) => {
  const { cache } = await open()
  await cache.set(key, 'old')
  await cache.set(key, value, ttl)
  return inspect(await cache.get(key), { maxStringLength: 3 }).split('...')[0]
}

/** @type {(ttl: unknown) => Scenario} */
const expire = (ttl) => async (open) => {
  const { cache } = await open()
  await cache.set('one', 'new', ttl)
  await cache.mset([{ key: 'many', value: 'new', ttl }])
  await sleep(Number(ttl) + 50)
  return cache.mget(['one', 'many'])
}

/** @type {Record<string, (cache: Cache) => Promise<unknown>>} */
const writes = {
  set: (cache) => cache.set('key', 'new'),
  mset: (cache) => cache.mset([{ key: 'key', value: 'new' }]),
}

/** @type {Record<string, (cache: Cache) => Promise<unknown>>} */
const followers = {
  get: (cache) => cache.get('key'),
  mget: async (cache) => (await cache.mget(['key']))[0],
  del: (cache) => cache.del('key').then(() => cache.get('key')),
  clear: (cache) => cache.clear().then(() => cache.get('key')),
}

/** @type {(write: string, follower: string) => Scenario} Keyv can pass the follower to the store before the write. */
const inOneTick = (write, follower) => async (open) => {
  const { cache } = await open()
  await cache.set('key', 'old')
  return (await Promise.all([writes[write](cache), followers[follower](cache)]))[1]
}

/** @type {(remove: (cache: Cache, keys: string[]) => Promise<unknown>) => Scenario} */
const deleteAll = (remove) => async (open) => {
  const { cache } = await open()
  const keys = Array.from({ length: 20_000 }, (_, at) => String(at))
  await cache.mset(keys.map((key) => ({ key, value: 1 })))
  await remove(cache, keys)
  return (await cache.mget(keys)).every((value) => value === undefined)
}

/** @type {Record<string, Scenario>} */
const scenarios = {
  ...Object.fromEntries(histories.map((steps, at) => [`history ${at}`, replay(steps)])),
  'a TTL that ends': expire(100),
  'a short TTL that is a string': expire('100'),
  ...Object.fromEntries(
    [null, 0, '', '0', '60000', '1h', 60_000.5, -1, Infinity].map((ttl) => [
      `the TTL ${inspect(ttl)}`,
      replace('key', 'new', ttl),
    ]),
  ),
  ...Object.fromEntries(
    Object.keys(writes).flatMap((write) =>
      Object.keys(followers).map((follower) => [`${write} and ${follower} in one tick`, inOneTick(write, follower)]),
    ),
  ),
  'a value of 2 MiB': replace('key', 'x'.repeat(2 ** 21)),
  'a Buffer': replace('key', Buffer.from([0, 255])),
  'an undefined value': replace('key', undefined),
  'a value that ends in half an emoji': replace('key', '😀'.slice(0, 1)),
  'a key of 20 kB': replace('k'.repeat(20_000), 'new'),
  'a key that ends in half an emoji': replace('😀'.slice(0, 1), 'new'),
  'deleteMany of a present and an absent key': async (open) => {
    const { keyv } = await open()
    await keyv.set('present', 1)
    return keyv.deleteMany(['present', 'absent'])
  },
  'the result of setMany': async (open) => (await open()).keyv.setMany([{ key: 'key', value: 1 }]),
  'mdel of 20,000 keys deletes them all': deleteAll((cache, keys) => cache.mdel(keys)),
  '20,000 concurrent calls of del delete every key': deleteAll((cache, keys) => Promise.all(keys.map(cache.del))),
  'deleted keys that a memory tier serves with nonBlocking': async (open) => {
    const { cache } = await open({ hasMemoryTier: true })
    let stale = 0
    for (let at = 0; at < 100; at++) {
      await cache.set(`k${at}`, 'old')
      await cache.del(`k${at}`)
      if ((await cache.wrap(`k${at}`, () => 'new')) === 'old') stale++
    }
    return stale
  },
  'a set with nonBlocking just before disconnect': async (open) => {
    const { cache } = await open({ hasMemoryTier: true })
    await cache.set('key', 'new')
    await cache.disconnect()
    return (await open()).cache.get('key')
  },
  'a set after disconnect': async (open) => {
    const { keyv } = await open()
    await keyv.disconnect()
    return keyv.set('key', 'new')
  },
}

const results = { ours: {}, redis: {} }
for (const [at, [name, scenario]] of Object.entries(scenarios).entries()) {
  for (const [side, openStore] of Object.entries(stores)) {
    const opened = []
    const result = await scenario(async ({ hasMemoryTier = false } = {}) => {
      const keyv = new Keyv({ store: openStore(), namespace: `comparison-${at}` })
      opened.push(keyv)
      // The Redis store keeps the order of calls only once it is connected, and has asked for the server's version.
      await keyv.setMany([{ key: 'connect', value: 1 }])
      await keyv.delete('connect')
      const options = hasMemoryTier ? { stores: [new Keyv(), keyv], nonBlocking: true } : { stores: [keyv] }
      return { keyv, cache: createCache(options) }
    })
    results[side][name] = result ?? 'undefined'
    for (const keyv of opened) await keyv.disconnect()
  }
}
console.log(JSON.stringify(results))
