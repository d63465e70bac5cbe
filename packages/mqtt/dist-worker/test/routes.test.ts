/** dist.worker against a reference list of routes. */
import { describe, expect } from '@jest/globals'
import { prefixEnd } from '@base-kv/base'
import { allPages, Routes } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import type { RangeReader } from '@base-kv/range'
import { test } from '@base-kv/sim/stores'
import { defaultTopicLimits, entityKey, levelsOf, matches, pathOf, tenantKey } from '@base-kv/topics'
import { seededRandom } from '@base-kv/test-kit'
import { startService } from '../../service-common/test/service-cluster.ts'
import { pageSizes } from '../../service-common/test/page-sizes.ts'
import { sweepAll, sweepStep } from '../../service-common/test/sweep.ts'
import { HIGH_FAN_OUT_RECEIVERS } from '../src/high-fan-out.ts'
import { DistCoprocessor, distDefaults } from '../src/index.ts'
import { routeKey } from '../src/route-record.ts'

const { ROUTE_DONE, ROUTE_OUTDATED, ROUTE_ABSENT, ROUTE_GROUP_FULL } = v1.RouteResult

const options = { topics: defaultTopicLimits, ...distDefaults }

/** The tenants on both sides of a test's keys have routes that it must not see. */
async function start(overrides: Partial<typeof options> = {}) {
  const service = await startService('dist.worker', (deps) => new DistCoprocessor({ ...options, ...overrides }, deps))
  const routes = new Routes(service.caller)
  const route = { filter: '#', receiver: 'neighbour', incarnation: 1, qos: 2 }
  await Promise.all(['!', '~'].map((tenant) => routes.add({ tenant, routes: [route] })))
  return { service, routes }
}

const takes = (filter: string, topic: string): boolean => matches(levelsOf(pathOf(filter)), levelsOf(pathOf(topic)))
const named = (route: v1.Route.$Properties): string =>
  `${route.filter} ${route.group ? `${route.ordered ? 'ordered' : 'any'} of ${route.group} ` : ''}${route.receiver}@${route.incarnation}`

async function matched(routes: Routes, tenant: string, topics: string[], limit = 0): Promise<string[]> {
  const found: string[] = []
  for await (const page of allPages((from) => routes.match({ tenant, topics, from, limit }))) {
    for (const { route, topics: places } of page.routes ?? []) {
      found.push(`${named(route!)} ${places!.toSorted((a, b) => a - b).join()}`)
    }
  }
  return found.sort()
}

test('a topic matches exactly its routes after any additions, removals and splits', async () => {
  const { service, routes } = await start()
  const random = seededRandom(7)
  const one = <T>(of: readonly T[]): T => of[random.below(of.length)]!
  const levels = ['a', 'b', '', '$s', 'ü']
  const topicOf = (): string => Array.from({ length: 1 + random.below(3) }, () => one(levels)).join('/') || 'a'
  const filterOf = (): string => {
    const parts = topicOf()
      .split('/')
      .map((level) => (random.below(3) === 0 ? '+' : level))
    return (random.below(3) === 0 ? [...parts, '#'] : parts).join('/') || '#'
  }
  const model = new Map<string, { route: v1.Route.$Properties; removed: boolean }>()
  const asked = [...new Set(Array.from({ length: 8 }, topicOf))]
  for (let round = 0; round < 120; round++) {
    const isRemoval = random.below(3) === 0
    const changes = Array.from({ length: 1 + random.below(5) }, (): v1.Route.$Properties => {
      const group = random.below(4) === 0 ? { group: one(['g', 'h']), ordered: random.below(2) === 0 } : {}
      return { filter: filterOf(), receiver: one(['x', 'y', 'z']), incarnation: 1 + random.below(30), ...group }
    })
    const { results } = await routes[isRemoval ? 'remove' : 'add']({ tenant: 't', routes: changes })
    for (const [i, route] of changes.entries()) {
      const key = `${route.filter} ${route.group} ${route.ordered} ${route.receiver}`
      const before = model.get(key)
      const known = before?.route.incarnation ?? 0
      const isOld =
        before && (known > route.incarnation! || (known === route.incarnation && !isRemoval && before.removed))
      const isThere = before !== undefined && !before.removed
      expect(results![i]).toBe(isOld ? ROUTE_OUTDATED : isRemoval && !isThere ? ROUTE_ABSENT : ROUTE_DONE)
      if (!isOld) model.set(key, { route, removed: isRemoval })
    }
    // A sweep indexes the filter shapes until the next split.
    if (round % 30 === 5) await sweepAll(service)
    if (round % 30 === 20) await service.split(entityKey('t', pathOf(asked[(round - 20) / 30]!)))
    const topic = one(asked)
    const expected = [...model.values()].filter(({ route, removed }) => !removed && takes(route.filter!, topic))
    const wanted = expected.map(({ route }) => `${named(route)} 0`).sort()
    expect(await matched(routes, 't', [topic])).toEqual(wanted)
    expect(await matched(routes, 't', [topic], 2)).toEqual(wanted)
  }
  expect(service.rangeCount).toBeGreaterThan(2)
  const batch = [...asked, asked[0]!]
  const ofBatch = [...model.values()].flatMap(({ route, removed }) => {
    const places = batch.flatMap((topic, i) => (takes(route.filter!, topic) ? [i] : []))
    return removed || places.length === 0 ? [] : [`${named(route)} ${places.join()}`]
  })
  expect(await matched(routes, 't', batch)).toEqual(ofBatch.sort())
  expect(await matched(routes, 't', batch, 3)).toEqual(ofBatch)
  expect(await matched(routes, 'another', asked)).toEqual([])
})

test('a deep topic matches all its filters, before and after a sweep', async () => {
  const { service, routes } = await start()
  const random = seededRandom(5)
  const one = <T>(of: readonly T[]): T => of[random.below(of.length)]!
  const levels = ['a', '!', '', '$s', 'ü']
  const topicOf = (): string => Array.from({ length: 6 + random.below(3) }, () => one(levels)).join('/')
  const topics = Array.from({ length: 30 }, topicOf)
  const filters = new Set<string>()
  for (let i = 0; i < 600; i++) {
    const parts = one(topics)
      .split('/')
      .map((level) => (random.below(3) === 0 ? '+' : level))
    filters.add(random.below(2) === 0 ? [...parts.slice(0, random.below(8)), '#'].join('/') : parts.join('/'))
  }
  const added = [...filters].map((filter) => ({ filter, receiver: 'x', incarnation: 1 }))
  await routes.add({ tenant: 'deep', routes: added })
  for (const [i, topic] of topics.entries()) {
    if (i === topics.length / 2) await sweepAll(service)
    const wanted = added.filter(({ filter }) => takes(filter, topic)).map((route) => `${named(route)} 0`)
    expect(await matched(routes, 'deep', [topic])).toEqual(wanted.sort())
  }
})

/** A store that counts what its queries read. */
async function countingStore() {
  const reads = { count: 0 }
  class Counted extends DistCoprocessor {
    override query(kind: number, body: Uint8Array, state: RangeReader): Promise<Uint8Array> {
      const counted = <T>(value: T): T => {
        reads.count++
        return value
      }
      return super.query(kind, body, {
        boundary: state.boundary,
        get: (key) => counted(state.get(key)),
        readView: () => counted(state.readView()),
      })
    }
  }
  const service = await startService('dist.worker', (deps) => new Counted(options, deps))
  return { service, routes: new Routes(service.caller), reads }
}

test('a repeated topic is served from the cache, including later changes', async () => {
  const { routes, reads } = await countingStore()
  const route = (filter: string, receiver: string) => ({ filter, receiver, incarnation: 1 })
  // The first topic has few candidate filters, which are read by key; the second needs a scan.
  const found = async () => {
    const receivers: string[] = []
    for (const topic of ['a', 'a/b/c/d/e/f/g/h/i']) {
      const { routes: some } = await routes.match({ tenant: 't', topics: [topic] })
      receivers.push(some!.map((one) => one.route!.receiver).join())
    }
    return receivers
  }
  await routes.add({ tenant: 't', routes: [route('#', 'stays'), route('#', 'goes')] })
  expect(await found()).toEqual(['stays,goes', 'stays,goes'])
  expect(reads.count).toBeGreaterThan(1)
  reads.count = 0
  await routes.remove({ tenant: 't', routes: [route('#', 'goes')] })
  await routes.add({ tenant: 't', routes: [route('a/#', 'comes')] })
  expect(await found()).toEqual(['stays,comes', 'stays,comes'])
  expect(reads.count).toBe(0)
})

test('after a sweep, only filters of existing shapes are read', async () => {
  const { service, routes, reads } = await countingStore()
  const filters = ['a/+/c/#', 'b/+/c/#', 'a/b']
  await routes.add({ tenant: 't', routes: filters.map((filter) => ({ filter, receiver: 'r', incarnation: 1 })) })
  const readFor = async (topic: string) => {
    reads.count = 0
    expect((await routes.match({ tenant: 't', topics: [topic] })).routes).toHaveLength(1)
    return reads.count
  }
  expect(await readFor('a/1/c/d/e/f')).toBeGreaterThan(100)
  await sweepAll(service)
  expect(await readFor('a/2/c/d/e/f')).toBe(2)
  await routes.add({ tenant: 't', routes: [{ filter: '+/3/c', receiver: 'r', incarnation: 1 }] })
  expect(await readFor('c/3/c')).toBe(3)
})

test('the routes of one filter are listed in pages, and no split separates them', async () => {
  const { service, routes } = await start()
  const tenant = 'l'
  const receivers = Array.from({ length: 30 }, (_, i) => `r${i + 10}`)
  const route = (receiver: string, filter = 'f/+') => ({ filter, receiver, incarnation: 1 })
  const others = ['f', 'f/#', 'f/+/x', 'f/a', 'g'].map((filter) => route('other', filter))
  await routes.add({ tenant, routes: [...receivers.map((receiver) => route(receiver)), ...others] })
  const listed = async () => {
    const found: string[] = []
    for await (const page of allPages((from) => routes.list({ tenant, filter: 'f/+', from, limit: 7 }))) {
      found.push(...page.routes!.map(({ receiver }) => receiver!))
    }
    return found
  }
  expect(await listed()).toEqual(receivers)
  const entity = entityKey(tenant, pathOf('f/+'))
  const amid = routeKey(tenant, route('r25'))
  for (let cut = 0; cut < 2; cut++) await service.split(amid)
  expect(service.node.rangeAt(amid)!.boundary).toEqual({ start: entity, end: prefixEnd(entity) })
  const gone = route(receivers.pop()!)
  expect((await routes.remove({ tenant, routes: [gone] })).results).toEqual([ROUTE_DONE])
  expect(await listed()).toEqual(receivers)
  expect(await matched(routes, tenant, ['f/a'])).toHaveLength(receivers.length + 2)
})

test('a page exceeds its limit only to complete a group or a filter’s inline receivers', async () => {
  const { routes } = await start()
  const tenant = 'pages'
  const names = (count: number) => Array.from({ length: count }, (_, i) => `r${i + 10}`)
  const members = ['g1', 'g2', 'g3'].flatMap((group) => names(5).map((receiver) => ({ filter: 'g', group, receiver })))
  const receivers = names(30).map((receiver) => ({ filter: 'r', receiver }))
  await routes.add({ tenant, routes: [...members, ...receivers] })
  const matchSizes = (topic: string, limit: number) =>
    pageSizes(
      (from) => routes.match({ tenant, topics: [topic], from, limit }),
      (page) => page.routes,
    )
  const listSizes = (filter: string, limit: number) =>
    pageSizes(
      (from) => routes.list({ tenant, filter, from, limit }),
      (page) => page.routes,
    )
  for (const sizesOf of [matchSizes, listSizes]) {
    expect(await sizesOf('g', 6)).toEqual([10, 5])
    expect(await sizesOf('g', 5)).toEqual([5, 5, 5])
    expect(await sizesOf('r', 5)).toEqual([16, 5, 5, 4])
    expect(await sizesOf('r', 17)).toEqual([17, 13])
  }
})

test('reordered changes give the same result as ordered ones', async () => {
  const { routes } = await start()
  const route = { filter: 'late/+', receiver: 'r', incarnation: 5 }
  expect((await routes.remove({ tenant: 'o', routes: [route] })).results).toEqual([ROUTE_ABSENT])
  expect((await routes.add({ tenant: 'o', routes: [route, { ...route, incarnation: 4 }] })).results).toEqual([
    ROUTE_OUTDATED,
    ROUTE_OUTDATED,
  ])
  expect((await routes.add({ tenant: 'o', routes: [{ ...route, incarnation: 6, qos: 1 }] })).results).toEqual([
    ROUTE_DONE,
  ])
  expect((await routes.remove({ tenant: 'o', routes: [route] })).results).toEqual([ROUTE_OUTDATED])
  expect(await matched(routes, 'o', ['late/x'])).toEqual(['late/+ r@6 0'])
})

test('a group admits members in request order up to its limit, and a removal makes room', async () => {
  const { routes } = await start()
  const member = (receiver: string, incarnation = 1) => ({ filter: 'jobs', group: 'g', receiver, incarnation })
  const request = { tenant: 'g', groupMembersMax: 2 }
  const first = await routes.add({ ...request, routes: ['c', 'a', 'b'].map((name) => member(name)) })
  expect(first.results).toEqual([ROUTE_DONE, ROUTE_DONE, ROUTE_GROUP_FULL])
  await routes.remove({ ...request, routes: [member('c', 2)] })
  expect((await routes.add({ ...request, routes: [member('b')] })).results).toEqual([ROUTE_DONE])
  const { routes: found } = await routes.list({ tenant: 'g', filter: 'jobs' })
  expect(found!.map(({ receiver }) => receiver)).toEqual(['a', 'b'])
})

test('the group limit defaults to the leader’s setting', async () => {
  const { routes } = await start({ groupMembersMax: 2 })
  const given = (groupMembersMax?: number) => ({
    tenant: 'g',
    ...(groupMembersMax ? { groupMembersMax } : {}),
    routes: ['a', 'b', 'c', 'd'].map((receiver) => ({ filter: 'jobs', group: 'g', receiver, incarnation: 1 })),
  })
  const done = async (groupMembersMax?: number) =>
    (await routes.add(given(groupMembersMax))).results!.filter((one) => one === ROUTE_DONE).length
  expect(await done()).toBe(2)
  expect(await done(3)).toBe(3)
})

test('a group keeps its newest 200 tombstones', async () => {
  const { routes } = await start()
  const names = Array.from({ length: 201 }, (_, i) => `client ${i}`)
  const member = (receiver: string, incarnation: number) => ({ filter: 'crowd', group: 'g', receiver, incarnation })
  const request = { tenant: 'g', groupMembersMax: 300 }
  await routes.add({ ...request, routes: names.map((name) => member(name, 1)) })
  await routes.remove({ ...request, routes: names.map((name) => member(name, 3)) })
  const late = await routes.add({ ...request, routes: [member(names.at(-1)!, 2), member(names[0]!, 2)] })
  expect(late.results).toEqual([ROUTE_OUTDATED, ROUTE_DONE])
})

test('routes keep their options, and can be filtered by QoS', async () => {
  const { routes } = await start()
  const options = Buffer.from('any bytes')
  await routes.add({
    tenant: 'q',
    routes: [
      { filter: 'x', receiver: 'low', incarnation: 1 },
      { filter: 'x', receiver: 'high', incarnation: 1, qos: 2, options },
    ],
  })
  const { routes: found } = await routes.match({ tenant: 'q', topics: ['x'], qosMin: 1 })
  expect(found!.map(({ route }) => route)).toMatchObject([{ receiver: 'high', qos: 2 }])
  expect(Buffer.from(found![0]!.route!.options!).toString()).toBe('any bytes')
})

test('tombstones expire after an hour, and live routes do not', async () => {
  const { service, routes } = await start()
  const tenant = 'z'
  const many = Array.from({ length: 20 }, (_, i) => ({ filter: 'f', receiver: `r${i}`, incarnation: 1 }))
  const member = { filter: 'f', group: 'g', receiver: 'm', incarnation: 1 }
  const remove = (of: v1.Route.$Properties[]) =>
    routes.remove({ tenant, routes: of.map((route) => ({ ...route, incarnation: 2 })) })
  const count = async () => (await service.keys()).filter((key) => key.startsWith('z\0')).length
  const hourLater = async () => {
    service.time.nowMs += 3_600_001
    await sweepAll(service)
  }
  await routes.add({ tenant, routes: [...many, member] })
  await remove([...many.slice(0, 5), ...many.slice(6, 15), member])
  const before = await count()
  await hourLater()
  expect(await count()).toBeLessThan(before)
  const left = ['r5', 'r15', 'r16', 'r17', 'r18', 'r19'].map((receiver) => `f ${receiver}@1 0`)
  expect(await matched(routes, tenant, ['f'])).toEqual(left.sort())
  await remove(many)
  expect(await matched(routes, tenant, ['f'])).toEqual([])
  await hourLater()
  expect(await count()).toBe(0)
})

test('a sweep step returns at most 1,000 filters and a cursor', async () => {
  const { service, routes } = await start()
  const tenant = 'steps'
  const gone = Array.from({ length: 1_001 }, (_, i) => ({ filter: `${i}`, receiver: 'r', incarnation: 1 }))
  await routes.remove({ tenant, routes: gone })
  service.time.nowMs += 3_600_001
  const { commands, next } = await sweepStep(service, tenantKey(tenant))
  expect(commands.map(({ body }) => v1.ForgetRoutesRequest.decode(body!).keys.length)).toEqual([1_000])
  expect(Buffer.from(next).toString()).toMatch(/^steps\0/)
})

test('a high-fan-out filter gets its own range once a topic matches it', async () => {
  const { service, routes } = await start()
  const tenant = 'crowd'
  const receivers = Array.from({ length: HIGH_FAN_OUT_RECEIVERS }, (_, i) => ({
    filter: 'c/+',
    receiver: `r${i}`,
    incarnation: 1,
  }))
  const others = ['c/#', 'c/x', 'd'].map((filter) => ({ filter, receiver: 'r', incarnation: 1 }))
  await routes.add({ tenant, routes: [...receivers, ...others] })
  const entity = entityKey(tenant, pathOf('c/+'))
  const cuts = () => service.hints(entity).map(({ splitKey }) => splitKey && Buffer.from(splitKey).toString('latin1'))
  expect(cuts()).toEqual([])
  for (const cut of [entity, prefixEnd(entity)!]) {
    expect(await matched(routes, tenant, ['c/x'])).toHaveLength(HIGH_FAN_OUT_RECEIVERS + 2)
    expect(cuts()).toEqual([Buffer.from(cut).toString('latin1')])
    await service.split(cut)
  }
  expect(await matched(routes, tenant, ['c/x'])).toHaveLength(HIGH_FAN_OUT_RECEIVERS + 2)
  expect(cuts()).toEqual([null])
  // No further matches.
  for (let pass = 0; pass < 2; pass++) await sweepAll(service)
  expect(cuts()).toEqual([])
})

test('a filter with too many receivers to cache also gets its own range', async () => {
  const { service, routes } = await start({ crowdReceivers: 11_000 })
  const receivers = Array.from({ length: 11_000 }, (_, i) => ({ filter: 'c/+', receiver: `r${i}`, incarnation: 1 }))
  for (let from = 0; from < receivers.length; from += 1_000) {
    await routes.add({ tenant: 't', routes: receivers.slice(from, from + 1_000) })
  }
  await routes.match({ tenant: 't', topics: ['c/x'] })
  expect(service.hints(entityKey('t', pathOf('c/+')))).toHaveLength(1)
})

describe('a rejected request changes nothing', () => {
  const route = { filter: 'a', receiver: 'r', incarnation: 1 }
  test.each<[string, v1.ChangeRoutesRequest.$Properties, RegExp]>([
    [
      'a filter with a wildcard inside a level',
      { tenant: 'n', routes: [route, { ...route, filter: 'a#' }] },
      /within level/,
    ],
    [
      'a filter of too many levels',
      { tenant: 'n', routes: [route, { ...route, filter: '/'.repeat(40) }] },
      /41 levels/,
    ],
    ['an empty receiver', { tenant: 'n', routes: [route, { ...route, receiver: '' }] }, /receiver is empty/],
    ['no tenant', { tenant: '', routes: [route] }, /tenant is empty/],
  ])('%s', async (_what, request, why) => {
    const { routes } = await start()
    await expect(routes.add(request)).rejects.toMatchObject({ code: 'BadRequest', message: expect.stringMatching(why) })
    expect((await routes.list({ tenant: 'n' })).routes).toEqual([])
  })

  const refused = { code: 'BadRequest' }

  test('a topic with a wildcard, and a cursor of another tenant', async () => {
    const { routes } = await start()
    await expect(routes.match({ tenant: 'n', topics: ['a/#'] })).rejects.toMatchObject(refused)
    const from = Buffer.from('other\0')
    await expect(routes.match({ tenant: 'n', topics: ['a'], from })).rejects.toMatchObject(refused)
  })

  test('listing an invalid filter, or from a cursor of another filter', async () => {
    const { routes } = await start()
    const tenant = 'listed'
    const add = ['a', 'a/b'].map((filter) => ({ ...route, filter }))
    await routes.add({ tenant, routes: add })
    await expect(routes.list({ tenant, filter: 'a\u0001b' })).rejects.toMatchObject(refused)
    const from = entityKey(tenant, pathOf('a'))
    await expect(routes.list({ tenant, filter: 'a/b', from })).rejects.toMatchObject(refused)
    expect((await routes.list({ tenant, filter: 'a/b' })).routes).toHaveLength(1)
  })
})
