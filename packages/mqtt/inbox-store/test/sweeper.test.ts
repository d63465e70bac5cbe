/** Background garbage collection: its pace, its clock, and which node runs it. */
import { expect } from '@jest/globals'
import { KvError, silentLog, type Timers } from '@base-kv/base'
import { Inboxes, Routes, SWEEP } from '@base-kv/state-client'
import { DistCoprocessor, distDefaults } from '@base-kv/dist-worker'
import { v1 } from '@base-kv/protocol'
import type { RangeReader, RangeWriter } from '@base-kv/range'
import type { Gateway } from '@base-kv/server'
import { Sweeper } from '@base-kv/service-common'
import { lead, sleep, type StoreNode, test } from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { defaultTopicLimits } from '@base-kv/topics'
import { type ServiceCluster, startService } from '../../service-common/test/service-cluster.ts'
import { executeSweep, FIRST_KEY, sweepAll, sweepStep } from '../../service-common/test/sweep.ts'
import { clear } from '../src/garbage-collection.ts'
import { ClientKeys } from '../src/inbox-keys.ts'
import { Backlogs, InboxCoprocessor, inboxDefaults } from '../src/index.ts'
import { startInboxes } from './inbox-cluster.ts'

const MINUTE_MS = 60_000
/** A sweeper pauses for up to half an hour, so its monotonic clock runs this much faster than the cluster's. */
const SPEEDUP = 1_000
const { INBOX_DONE, NO_SESSION } = v1.InboxResult

interface SweeperSetup {
  node?: StoreNode
  gateway?: Gateway
  /** Offset of the sweeper's wall clock. */
  aheadMs?: number
  isAwaited?: boolean
}

function startSweeper(
  service: ServiceCluster,
  { node = service.node, gateway = node.gateway, aheadMs = 0, isAwaited = false }: SweeperSetup = {},
) {
  const clock = { monotonicMs: () => performance.now() * SPEEDUP, wallMs: () => service.time.nowMs + aheadMs }
  const pausesMs: number[] = []
  const timers: Timers = {
    after(ms, run) {
      pausesMs.push(ms)
      return service.cluster.timers.after(ms / SPEEDUP, run)
    },
  }
  const sweeper = new Sweeper(
    { store: service.name, isAwaited, ranges: () => node.store.ranges },
    { gateway, clock, timers, log: silentLog },
  )
  return {
    sweeper,
    pausesMs,
    async passes(count: number) {
      const target = sweeper.passes + count
      await until(`${count} more passes`, () => sweeper.passes >= target)
    },
    /** @returns how long it took, on the sweeper's clock */
    async msUntil(what: string, isDone: () => boolean) {
      const startMs = clock.monotonicMs()
      await until(what, isDone)
      return clock.monotonicMs() - startMs
    },
  }
}

/** `onStep` runs before each sweep query. It may delay the query, or throw to fail it. */
async function startObserved(onStep: (from: string, node: StoreNode) => unknown, stores = 1) {
  const service = await startService(
    'inbox.store',
    (deps, node) =>
      new (class extends InboxCoprocessor {
        override query(kind: number, body: Uint8Array, state: RangeReader) {
          const run = () => super.query(kind, body, state)
          if (kind !== SWEEP) return run()
          const delay = onStep(Buffer.from(v1.SweepRequest.decode(body).from).toString(), node)
          return delay instanceof Promise ? delay.then(run) : run()
        }
      })({ topics: defaultTopicLimits, ...inboxDefaults }, { ...deps, backlogs: new Backlogs() }),
    stores,
  )
  return { service, inboxes: new Inboxes(service.caller) }
}

test('after a slow step that finds nothing, the sweeper pauses for longer than the step took', async () => {
  const { service, inboxes } = await startObserved(() => sleep(100 / SPEEDUP))
  const clients = Array.from({ length: 201 }, (_, i) => `phone ${i}`)
  await Promise.all(clients.map((client) => inboxes.attach({ tenant: 't', client, expirySeconds: 60 })))
  const pausesBetweenSteps = async (isAwaited: boolean) => {
    const { passes, pausesMs } = startSweeper(service, { isAwaited })
    await passes(3)
    expect(pausesMs[0]).toBe(5_000)
    return pausesMs.filter((ms) => ms !== 5_000)
  }
  expect(await pausesBetweenSteps(false)).toEqual([1_000, 1_000, 1_000])
  // If searches wait for the index that a pass builds, only the first pass hurries.
  expect(await pausesBetweenSteps(true)).toEqual([50, 1_000, 1_000])
})

test('a node whose clock is almost an hour ahead ends no session that has time left', async () => {
  const { service, inboxes } = await startInboxes()
  const who = { tenant: 't', client: 'phone' }
  await inboxes.attach({ ...who, expirySeconds: 60 })
  await inboxes.detach(who)

  const { sweeper, passes } = startSweeper(service, { aheadMs: 59 * MINUTE_MS })
  await passes(2)
  expect(sweeper.swept).toBe(0)
  expect((await inboxes.getSession(who)).result).toBe(INBOX_DONE)
  service.time.nowMs += 3 * MINUTE_MS
  await passes(1)
  expect(sweeper.swept).toBeGreaterThan(0)
})

test('after an interrupted pass or a split, an idle range is swept again soon', async () => {
  const starts = new Set<string>()
  let failsOnce = false
  const { service } = await startObserved((from) => {
    starts.add(from)
    if (!failsOnce) return
    failsOnce = false
    starts.clear()
    throw new KvError('TryLater', 'overloaded')
  })
  const { passes, msUntil } = startSweeper(service)
  await passes(6)
  failsOnce = true
  expect(await msUntil('a pass fails', () => !failsOnce)).toBeGreaterThan(20 * MINUTE_MS)
  expect(await msUntil('the next pass starts', () => starts.size > 0)).toBeLessThan(2 * MINUTE_MS)

  await passes(6)
  await service.split(Buffer.from('m'))
  starts.clear()
  expect(await msUntil('both halves are swept', () => starts.size === 2)).toBeLessThan(2 * MINUTE_MS)
})

test('the routes of an expired session are removed with it, and no others', async () => {
  const { service, inboxes } = await startInboxes()
  const dist = await startService(
    'dist.worker',
    (deps) => new DistCoprocessor({ topics: defaultTopicLimits, ...distDefaults }, deps),
  )
  const routes = new Routes(dist.caller)
  const tenant = 't'
  const subscribe = async (client: string, filter: string, expirySeconds: number) => {
    const request = { tenant, client, create: true, expirySeconds, subscriptions: [{ filter }] }
    const { stamp } = await inboxes.subscribe(request)
    await routes.add({ tenant, routes: [{ filter, receiver: client, incarnation: stamp! }] })
  }
  await subscribe('gone', 'a/+', 60)
  await subscribe('gone', 'b', 60)
  await subscribe('stays', 'b', 0)
  const left = async () =>
    (await routes.list({ tenant })).routes!.map(({ filter, receiver }) => `${filter} ${receiver}`)
  expect(await left()).toEqual(['a/+ gone', 'b gone', 'b stays'])

  const gatewayOf = (store: string) => (store === dist.name ? dist : service).node.gateway
  const gateway = {
    boundaryOf: (store, key) => gatewayOf(store).boundaryOf(store, key),
    execute: (request, reply) => gatewayOf(request.store).execute(request, reply),
  } as Gateway
  service.time.nowMs += 62 * MINUTE_MS
  await startSweeper(service, { gateway }).passes(3)
  expect(await left()).toEqual(['b stays'])
})

test('only the leader sweeps, also after a leadership transfer', async () => {
  const queriedAt: StoreNode[] = []
  const { service, inboxes } = await startObserved((_from, node) => {
    if (queriedAt.at(-1) !== node) queriedAt.push(node)
  }, 3)
  const { cluster, time } = service
  const sweepers = new Map(cluster.nodes.map((node) => [node, startSweeper(service, { node }).sweeper]))
  const sweptBy = (node: StoreNode) => sweepers.get(node)!.swept
  for (const [client, expirySeconds] of [
    ['soon', 60],
    ['later', 7_200],
  ] as const) {
    await inboxes.attach({ tenant: 't', client, expirySeconds })
    await inboxes.detach({ tenant: 't', client })
  }

  const first = await cluster.leader()
  time.nowMs += 62 * MINUTE_MS
  await until('the leader purges', () => sweptBy(first) > 0)
  expect(cluster.others(first).map(sweptBy)).toEqual([0, 0])
  expect(queriedAt.map(({ name }) => name)).toEqual([first.name])

  const second = cluster.follower(first)
  await lead(cluster, '', second)
  const before = sweptBy(first)
  time.nowMs += 120 * MINUTE_MS
  await until('the next leader purges', () => sweptBy(second) > 0)
  expect(sweptBy(first)).toBe(before)
  expect(queriedAt.map(({ name }) => name)).toEqual([first.name, second.name])
  expect((await inboxes.getSession({ tenant: 't', client: 'later' })).result).toBe(NO_SESSION)
})

test('a sweep step is bounded in clients and in keys, and returns a cursor', async () => {
  const { service, inboxes } = await startInboxes({ queueMax: 2_000 })
  const tenant = 't'
  const messages = Array.from({ length: 1_000 }, () => ({ topic: 'x', packet: Buffer.from('p') }))
  const targets = [{ client: '0', messages: messages.map((_, i) => i) }]
  for (let time = 0; time < 2; time++) await inboxes.insert({ tenant, create: true, messages, targets })
  await inboxes.delete({ tenant, client: '0' })
  const others = Array.from({ length: 200 }, (_, i) => ({ client: `1 ${i}`, messages: [0] }))
  await inboxes.insert({ tenant, create: true, expirySeconds: 60, messages: messages.slice(0, 1), targets: others })
  service.time.nowMs += 2 * MINUTE_MS
  const first = await sweepStep(service, new Uint8Array(0))
  // The long queue uses up two steps. The sessions after it have expired, so they can wait.
  expect(first.commands).toHaveLength(1)
  expect(v1.ClearInboxRequest.decode(first.commands[0]!.body!).keys).toHaveLength(1_000)
  await executeSweep(service, first)
  const second = await sweepStep(service, first.next)
  expect(second.commands[0]!.key).toEqual(first.commands[0]!.key)
  await executeSweep(service, second)
  expect((await sweepStep(service, second.next)).commands).toHaveLength(200)
})

test.each([
  ['ended', 300, 10, 2_000],
  ['expired', 300, 10, 2_000],
  ['ended', 1, 1 << 20, 12],
  ['expired', 1, 1 << 20, 12],
])(
  'the steps for a fleet of %s queues of %i messages of %i bytes remove at most %i keys',
  async (kind, length, bytes, keysMax) => {
    const { service, inboxes } = await startInboxes()
    const expiresMs = kind === 'expired' ? service.time.nowMs + 1 : 0
    const messages = Array.from({ length }, () => ({ qos: 1, packet: Buffer.alloc(bytes), expiresMs }))
    const targets = Array.from({ length: 20 }, (_, at) => ({ client: `c${at}`, messages: [...messages.keys()] }))
    await inboxes.insert({ tenant: 't', create: true, messages, targets })
    if (kind === 'ended') for (const { client } of targets) await inboxes.delete({ tenant: 't', client })
    service.time.nowMs += MINUTE_MS
    let [from, keys] = [FIRST_KEY, (await service.keys()).length]
    do {
      const step = await sweepStep(service, from)
      await executeSweep(service, step)
      const before = keys
      keys = (await service.keys()).length
      expect(before - keys).toBeLessThanOrEqual(keysMax)
      from = step.next
    } while (from.length > 0)
    expect(keys).toBe(targets.length)
  },
)

test.each(['ended', 'expired'])('one pass removes a long queue that has %s', async (kind) => {
  const { service, inboxes } = await startInboxes()
  const expiresMs = kind === 'expired' ? service.time.nowMs + 1 : 0
  const messages = Array.from({ length: 30 }, () => ({ qos: 1, packet: Buffer.alloc(50_000), expiresMs }))
  const targets = [{ client: 'c', messages: messages.map((_, i) => i) }]
  await inboxes.insert({ tenant: 't', create: true, messages, targets })
  if (kind === 'ended') await inboxes.delete({ tenant: 't', client: 'c' })
  service.time.nowMs += MINUTE_MS
  await sweepAll(service)
  expect(await service.keys()).toHaveLength(1)
})

test('one pass removes the expired messages behind one that does not expire', async () => {
  const { service, inboxes } = await startInboxes()
  const messages = Array.from({ length: 30 }, (_, at) => ({
    qos: 1,
    packet: Buffer.alloc(50_000),
    expiresMs: at === 0 ? 0 : service.time.nowMs + 1,
  }))
  const targets = [{ client: 'c', messages: messages.map((_, i) => i) }]
  await inboxes.insert({ tenant: 't', create: true, messages, targets })
  service.time.nowMs += MINUTE_MS
  await sweepAll(service)
  expect((await inboxes.getSession({ tenant: 't', client: 'c' })).session?.qos12?.count).toBe(1)
})

test('a step returns to a long queue although another session has routes to remove', async () => {
  const { service, inboxes } = await startInboxes()
  const messages = Array.from({ length: 30 }, () => ({ qos: 1, packet: Buffer.alloc(50_000) }))
  const targets = [{ client: 'long', messages: messages.map((_, i) => i) }]
  await inboxes.insert({ tenant: 't', create: true, messages, targets })
  await inboxes.subscribe({ tenant: 't', client: 'routed', create: true, subscriptions: [{ filter: 'a' }] })
  for (const client of ['long', 'routed']) await inboxes.delete({ tenant: 't', client })
  service.time.nowMs += MINUTE_MS
  const { commands, routes, next } = await sweepStep(service, new Uint8Array(0))
  expect([routes.length, next]).toEqual([1, commands[0]!.key])
})

test('a clear command deletes only keys that exist', () => {
  const keys = ClientKeys.of('t', 'phone')
  const [existing, long] = [
    Buffer.concat([keys.contents, Buffer.from('x')]),
    Buffer.concat([keys.contents, Buffer.alloc(20_000)]),
  ]
  const deleted: Uint8Array[] = []
  const state = {
    get: (key: Uint8Array) => (key === existing ? Buffer.from('value') : undefined),
    delete: (key: Uint8Array) => void deleted.push(key),
  } as unknown as RangeWriter
  clear({ keys: [long, existing] } as unknown as v1.ClearInboxRequest, keys, state)
  expect(deleted).toEqual([existing])
})

test('a listing returns each client once, however many keys it has', async () => {
  const { inboxes } = await startInboxes()
  const clients = Array.from({ length: 120 }, (_, i) => `c${String(i).padStart(3, '0')}`)
  const messages = Array.from({ length: 450 }, () => ({ topic: 'a', qos: 1, packet: Buffer.from('m') }))
  const targets = clients.map((client, i) => ({
    client,
    messages: messages.map((_, at) => at).slice(0, i % 20 === 19 ? 450 : i % 4),
  }))
  await inboxes.insert({ tenant: 't', messages, targets, create: true })
  const { sessions } = await inboxes.listSessions({ tenant: 't' })
  expect(sessions?.map(({ client }) => client)).toEqual(clients)
})
