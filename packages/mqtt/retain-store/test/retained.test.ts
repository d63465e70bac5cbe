/** retain.store against a map of topics. */
import { expect } from '@jest/globals'
import { prefixEnd } from '@base-kv/base'
import { allPages, Retained } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import type { RangeReader } from '@base-kv/range'
import { test } from '@base-kv/sim/stores'
import { seededRandom } from '@base-kv/test-kit'
import { defaultTopicLimits, entityKey, levelsOf, matches, pathOf, tenantKey } from '@base-kv/topics'
import { startService } from '../../service-common/test/service-cluster.ts'
import { pageSizes } from '../../service-common/test/page-sizes.ts'
import { sweepAll, sweepStep } from '../../service-common/test/sweep.ts'
import { RetainCoprocessor } from '../src/index.ts'

/** The tenants on both sides of a test's keys have messages that it must not see. */
async function start() {
  const service = await startService(
    'retain.store',
    (deps) => new RetainCoprocessor({ topics: defaultTopicLimits }, deps),
  )
  const retained = new Retained(service.caller)
  const messages = [{ topic: 'a', packet: Buffer.from('neighbour') }]
  await Promise.all(['!', '~'].map((tenant) => retained.retain({ tenant, messages })))
  return { service, retained }
}

async function found(retained: Retained, tenant: string, filter: string, limit = 0): Promise<string[]> {
  const topics: string[] = []
  for await (const { messages } of allPages((from) => retained.match({ tenant, filter, from, limit }))) {
    topics.push(...messages!.map(({ topic, packet }) => `${topic}=${Buffer.from(packet!).toString()}`))
  }
  return topics
}

test('a filter finds the last message of each matching topic, in order, across splits', async () => {
  const { service, retained } = await start()
  const random = seededRandom(11)
  const one = <T>(of: readonly T[]): T => of[random.below(of.length)]!
  const topicOf = (): string =>
    Array.from({ length: 1 + random.below(4) }, () => one(['a', 'b', '', '$s', '😀'])).join('/') || 'a'
  const model = new Map<string, string>()
  const filters = [
    '#',
    '+',
    'a/#',
    '+/b',
    'a/+/a',
    '$s/#',
    '+/+/#',
    'a',
    '/+',
    '😀/#',
    '+/a/+',
    '+/b/#',
    '+/+/b',
    'b/+/a/+',
    '$s/+/a',
    '+/+/+',
    '+/+/a/#',
  ]
  const cuts = ['a', 'b/a', 'a/b']
  for (let round = 0; round < 150; round++) {
    const messages = Array.from({ length: 1 + random.below(8) }, (_, i) => {
      return { topic: topicOf(), packet: Buffer.from(random.below(4) === 0 ? '' : `${round}.${i}`) }
    })
    await retained.retain({ tenant: 't', messages })
    for (const { topic, packet } of messages) {
      if (packet.length > 0) model.set(topic, packet.toString())
      else model.delete(topic)
    }
    // A sweep indexes the tails until the next split.
    if (round % 40 === 10) await sweepAll(service)
    if (round % 40 === 30) await service.split(entityKey('t', pathOf(cuts.pop()!)))
    const filter = one(filters)
    const expected = [...model]
      .filter(([topic]) => matches(levelsOf(pathOf(filter)), levelsOf(pathOf(topic))))
      .sort(([a], [b]) => (pathOf(a) < pathOf(b) ? -1 : 1))
      .map(([topic, text]) => `${topic}=${text}`)
    expect(await found(retained, 't', filter, random.below(5))).toEqual(expected)
  }
  expect(service.rangeCount).toBe(4)
})

test('a filter with inner wildcards sees additions and removals since its last match', async () => {
  const { retained } = await start()
  const tenant = 'sites'
  const retain = (topics: readonly string[], text: string) =>
    retained.retain({ tenant, messages: topics.map((topic) => ({ topic, packet: Buffer.from(text) })) })
  const sites = Array.from({ length: 300 }, (_, i) => `s${String(i).padStart(3, '0')}`)
  const of = (names: readonly string[]) => names.map((site) => `${site}/pump/on=1`)
  await retain(
    [...sites.slice(0, 200), '$s'].flatMap((site) => [`${site}/pump/on`, `${site}/pump/of/what`, `${site}/fan/on`]),
    '1',
  )
  for (const filter of ['+/pump/on', '+/+/on', '+/pump/+', '+/pump/of/#']) await found(retained, tenant, filter)
  expect(await found(retained, tenant, '+/pump/on')).toEqual(of(sites.slice(0, 200)))

  await retain(
    sites.slice(200).map((site) => `${site}/pump/on`),
    '1',
  )
  await retain(
    sites.slice(0, 100).map((site) => `${site}/pump/on`),
    '',
  )
  for (const limit of [0, 7]) {
    expect(await found(retained, tenant, '+/pump/on', limit)).toEqual(of(sites.slice(100)))
    expect(await found(retained, tenant, '+/pump/+', limit)).toEqual(of(sites.slice(100)))
    expect(await found(retained, tenant, '+/pump/of/#', limit)).toEqual(
      sites.slice(0, 200).map((site) => `${site}/pump/of/what=1`),
    )
  }
})

/** A store that counts what its queries read. */
async function countingStore() {
  const reads = { scans: 0, gets: 0, getsInTick: 0, getsInTickMax: 0 }
  class Counted extends RetainCoprocessor {
    override query(kind: number, body: Uint8Array, state: RangeReader): Promise<Uint8Array> {
      const readView = () => {
        const view = state.readView()
        const scan: typeof view.scan = (space, options) => {
          reads.scans++
          return view.scan(space, options)
        }
        const get: typeof view.get = (space, key) => {
          reads.gets++
          if (reads.getsInTick++ === 0) setImmediate(() => (reads.getsInTick = 0))
          reads.getsInTickMax = Math.max(reads.getsInTickMax, reads.getsInTick)
          return view.get(space, key)
        }
        const getMany: typeof view.getMany = (keys) => keys.map((key) => get('user', key))
        const close = () => view.close()
        return { record: view.record, get, getMany, scan, close, [Symbol.asyncDispose]: close }
      }
      return super.query(kind, body, { boundary: state.boundary, get: (key) => state.get(key), readView })
    }
  }
  const service = await startService('retain.store', (deps) => new Counted({ topics: defaultTopicLimits }, deps))
  const retained = new Retained(service.caller)
  const retain = async (topics: readonly string[], expiresMs = 0) => {
    for (let from = 0; from < topics.length; from += 1_000) {
      const some = topics.slice(from, from + 1_000)
      const messages = some.map((topic) => ({ topic, packet: Buffer.from('p'), expiresMs }))
      await retained.retain({ tenant: 't', messages })
    }
  }
  const find = async (filter: string) => {
    Object.assign(reads, { scans: 0, gets: 0 })
    return (await retained.match({ tenant: 't', filter })).messages!.map(({ topic }) => topic)
  }
  return { service, retain, find, reads }
}

test('after a sweep, topics with few tails are read by key instead of scanned', async () => {
  const { service, retain, find, reads } = await countingStore()
  const sites = ['s1', 's2', 's3']
  await retain(sites.flatMap((site) => [`${site}/pump/on`, `${site}/pump/on/since`]))
  await find('+/pump/#')
  const all = sites.flatMap((site) => [`${site}/pump/on`, `${site}/pump/on/since`])
  expect(await find('+/pump/#')).toEqual(all)
  expect(reads.scans).toBeGreaterThan(0)
  await sweepAll(service)
  expect(await find('+/pump/#')).toEqual(all)
  expect(reads.scans).toBe(0)
  await retain(['s2/pump/off', 's3/pump'])
  expect(await find('+/pump/#')).toEqual([
    ...all.slice(0, 2),
    's2/pump/off',
    ...all.slice(2, 4),
    's3/pump',
    ...all.slice(4),
  ])
  expect(await find('+/pump/+')).toEqual(['s1/pump/on', 's2/pump/off', 's2/pump/on', 's3/pump/on'])
  expect(reads.scans).toBe(0)
  // Too many names, so the database is scanned.
  const many = Array.from({ length: 20 }, (_, i) => `s1/pump/n${i + 10}`)
  await retain(many)
  expect(await find('+/pump/#')).toHaveLength(all.length + 2 + many.length)
  expect(reads.scans).toBeGreaterThan(0)
})

test('a long series of point reads yields to the event loop', async () => {
  const { service, retain, find, reads } = await countingStore()
  const things = ['on', 'off', 'load', 'heat']
  await retain(Array.from({ length: 4_000 }, (_, i) => `s${i >> 2}/pump/${things[i % 4]}`))
  await sweepAll(service)
  for (const filter of ['+/fan/#', '+/fan']) {
    expect(await find(filter)).toEqual([])
    expect(reads.gets).toBeGreaterThanOrEqual(1_000)
  }
  expect(reads.getsInTickMax).toBeLessThan(2_500)
})

test('the names of removed messages are eventually no longer searched', async () => {
  const { service, retain, find, reads } = await countingStore()
  await retain(
    Array.from({ length: 10_000 }, (_, i) => `call ${i}/on`),
    service.time.nowMs + 10,
  )
  expect(await find('+/on')).toHaveLength(100)
  service.time.nowMs += 10
  await sweepAll(service)
  expect(await find('+/on')).toEqual([])
  expect(reads.gets).toBe(0)
})

test('a topic keeps its message when a split is requested inside its key', async () => {
  const { service, retained } = await start()
  const retain = (topic: string, text: string) =>
    retained.retain({ tenant: 'c', messages: [{ topic, packet: Buffer.from(text) }] })
  for (const topic of ['a', 'a/b', 'a/b/c']) await retain(topic, 'old')
  const key = entityKey('c', pathOf('a/b'))
  const within = Buffer.concat([key, Buffer.from('x')])
  for (let cut = 0; cut < 2; cut++) await service.split(within)
  expect(service.node.rangeAt(within)!.boundary).toEqual({ start: key, end: prefixEnd(key) })
  expect(await found(retained, 'c', '#')).toEqual(['a=old', 'a/b=old', 'a/b/c=old'])
  await retain('a/b', 'new')
  expect(await found(retained, 'c', 'a/+')).toEqual(['a/b=new'])
})

// A broker would take the empty page after a cursor for the removal of the message.
test('one topic is one page, also after a split at a key that is not a topic', async () => {
  const { service, retained } = await start()
  await retained.retain({ tenant: 'c', messages: [{ topic: 'dev/1', packet: Buffer.from('p') }] })
  await service.split(Buffer.concat([tenantKey('c'), Buffer.from('e')]))
  const pages = await Array.fromAsync(allPages((from) => retained.match({ tenant: 'c', filter: 'dev/1', from })))
  expect(pages.map(({ messages }) => messages!.length)).toEqual([1])
})

test('a page has no more messages than were asked for', async () => {
  const { retained } = await start()
  const tenant = 'pages'
  const messages = Array.from({ length: 10 }, (_, i) => ({ topic: `${i}`, packet: Buffer.from('p') }))
  await retained.retain({ tenant, messages })
  const sizes = await pageSizes(
    (from) => retained.match({ tenant, filter: '#', from, limit: 4 }),
    (page) => page.messages,
  )
  expect(sizes).toEqual([4, 4, 2])
})

test('an expired message is hidden, then deleted', async () => {
  const { service, retained } = await start()
  const expiresMs = service.time.nowMs + 10
  const packet = Buffer.from('p')
  await retained.retain({
    tenant: 'e',
    messages: [
      { topic: 'short', packet, expiresMs },
      { topic: 'stays', packet },
    ],
  })
  expect(await found(retained, 'e', '#')).toHaveLength(2)
  service.time.nowMs += 10
  expect(await found(retained, 'e', '#')).toEqual(['stays=p'])
  const keys = async () => (await service.keys()).filter((key) => key.startsWith('e\0'))
  expect(await keys()).toHaveLength(2)
  await sweepAll(service)
  expect(await keys()).toHaveLength(1)
})

test('a sweep step returns at most 1,000 topics and a cursor', async () => {
  const { service, retained } = await start()
  const tenant = 'steps'
  const messages = Array.from({ length: 1_001 }, (_, i) => ({ topic: `${i}`, packet: Buffer.from('p'), expiresMs: 1 }))
  await retained.retain({ tenant, messages })
  const { commands, next } = await sweepStep(service, tenantKey(tenant))
  expect(commands.map(({ body }) => v1.ExpireRetainedRequest.decode(body!).keys.length)).toEqual([1_000])
  expect(Buffer.from(next).toString()).toMatch(/^steps\0/)
})

test.each([-3_600_000, 3_600_000])('a message keeps its lifetime if the broker’s clock is %s ms off', async (offMs) => {
  const { service, retained } = await start()
  const tenant = `off${offMs}`
  const nowMs = service.time.nowMs + offMs
  const messages = [{ topic: 'a', packet: Buffer.from('p'), expiresMs: nowMs + 60_000 }]
  await retained.retain({ tenant, nowMs, messages })
  const page = await retained.match({ tenant, filter: '#', nowMs })
  expect(page.messages![0]!.expiresMs! - page.nowMs!).toBe(60_000)
  service.time.nowMs += 60_000
  expect(await found(retained, tenant, '#')).toEqual([])
})

test('a topic with a wildcard and an invalid filter are rejected', async () => {
  const { retained } = await start()
  const refused = { code: 'BadRequest' }
  await expect(retained.retain({ tenant: 'n', messages: [{ topic: 'a/+' }] })).rejects.toMatchObject(refused)
  await expect(retained.match({ tenant: 'n', filter: 'a/#/b' })).rejects.toMatchObject(refused)
})
