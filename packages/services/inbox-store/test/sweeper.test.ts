/** What is cleared away in the background, and by whose clock. */
import { expect, test } from '@jest/globals'
import { KvError, silentLog, type Timers } from '@base-kv/base'
import { Inboxes, Routes, SWEEP } from '@base-kv/broker-state'
import { DistCoprocessor, distDefaults } from '@base-kv/dist-worker'
import { v1 } from '@base-kv/protocol'
import { gatewayCaller, Sweeper } from '@base-kv/serving'
import { defaultTopicLimits } from '@base-kv/topics'
import { until } from '@base-kv/test-kit'
import { startServing } from '../../../base-kv/store/test/cluster.ts'
import { gatewayTo, oneStore } from '../../serving/test/one-store.ts'
import { sweepStep } from '../../serving/test/sweep-all.ts'
import type { RangeWriter } from '@base-kv/range'
import { clear } from '../src/clear-away.ts'
import { InboxCoprocessor, inboxDefaults } from '../src/index.ts'
import { ClientKeys } from '../src/inbox-keys.ts'

const MINUTE_MS = 60_000

const options = { topics: defaultTopicLimits, ...inboxDefaults }
const { INBOX_DONE, NO_SESSION } = v1.InboxResult

type SweptStore = Pick<Awaited<ReturnType<typeof oneStore>>, 'name' | 'store' | 'gateway' | 'time'>

/** A sweeper whose pauses are over at once, on a node whose clock is `aheadMs` ahead. */
function sweeping(at: SweptStore, aheadMs: number, isAwaited = false) {
  const passing = { nowMs: 0, stepMs: 60 * MINUTE_MS }
  const clock = { monotonicMs: () => (passing.nowMs += passing.stepMs), wallMs: () => at.time.nowMs + aheadMs }
  const pauses = { count: 0, reached: 0, done: () => {} }
  const pausesMs: number[] = []
  const timers: Timers = {
    after(ms, run) {
      pausesMs.push(ms)
      if (++pauses.count === pauses.reached) pauses.done()
      const soon = setImmediate(run)
      return () => clearImmediate(soon)
    },
  }
  const sweeper = new Sweeper(
    { store: at.name, isAwaited, ranges: () => at.store.ranges },
    { gateway: at.gateway, clock, timers, log: silentLog },
  )
  return {
    sweeper,
    /** How time passes, each time that somebody looks. */
    passing,
    pausesMs,
    someLooks: () =>
      new Promise<void>((resolve) => Object.assign(pauses, { reached: pauses.count + 4, done: resolve })),
    [Symbol.dispose]: () => sweeper.stop(),
  }
}

test('whoever goes through much that has nothing to clear pauses for longer than that takes', async () => {
  await using at = await oneStore((deps) => new InboxCoprocessor(options, deps))
  const inboxes = new Inboxes(at.caller)
  const clients = Array.from({ length: 201 }, (_, i) => `phone ${i}`)
  await Promise.all(clients.map((client) => inboxes.attach({ tenant: 't', client, expirySeconds: 60 })))
  using looking = sweeping(at, 0)
  await looking.someLooks()
  const [beforeFirstLook, betweenSteps] = looking.pausesMs
  expect(beforeFirstLook).toBe(5_000)
  expect(betweenSteps).toBe(1_000)

  // Searches that wait for it to know more do so once.
  using awaited = sweeping(at, 0, true)
  while (awaited.sweeper.passes < 3) await awaited.someLooks()
  expect(awaited.pausesMs.filter((ms) => ms !== beforeFirstLook).slice(0, 3)).toEqual([50, 1_000, 1_000])
})

test('a node whose clock is almost an hour ahead ends no session that has time left', async () => {
  await using at = await oneStore((deps) => new InboxCoprocessor(options, deps))
  const inboxes = new Inboxes(at.caller)
  const who = { tenant: 't', client: 'phone' }
  await inboxes.attach({ ...who, expirySeconds: 60 })
  await inboxes.detach(who)

  using looking = sweeping(at, 59 * MINUTE_MS)
  await looking.someLooks()
  expect(looking.sweeper.swept).toBe(0)
  expect((await inboxes.getSession(who)).result).toBe(INBOX_DONE)
  at.time.nowMs += 3 * MINUTE_MS
  await looking.someLooks()
  expect(looking.sweeper.swept).toBeGreaterThan(0)
  expect(looking.sweeper.passes).toBeGreaterThan(0)
})

test('a range that was cut, or not gone through to its end, is gone through soon, however long nothing was found in it', async () => {
  const begun: string[] = []
  let refuse = (): void => {}
  await using at = await oneStore((deps) => {
    const service = new InboxCoprocessor(options, deps)
    const query: typeof service.query = (kind, body, state) => {
      if (kind === SWEEP) begun.push(Buffer.from(v1.SweepRequest.decode(body).from).toString())
      refuse()
      return InboxCoprocessor.prototype.query.call(service, kind, body, state)
    }
    return Object.assign(service, { query })
  })
  using looking = sweeping(at, 0)
  const { sweeper, passing } = looking
  while (sweeper.passes < 8) await looking.someLooks()
  const timeUntil = async (isDone: () => boolean) => {
    const fromMs = passing.nowMs
    while (!isDone()) await looking.someLooks()
    return passing.nowMs - fromMs
  }
  refuse = () => {
    refuse = () => {}
    begun.length = 0
    passing.stepMs = 100
    throw new KvError('TryLater', 'it has too much to do')
  }
  await timeUntil(() => passing.stepMs === 100)
  expect(await timeUntil(() => begun.length > 0)).toBeLessThan(2 * MINUTE_MS)

  passing.stepMs = 60 * MINUTE_MS
  const before = sweeper.passes
  await timeUntil(() => sweeper.passes > before + 8)
  // The clock advances each time the sweeper reads it. Stop it, or a slow split would last several passes.
  passing.stepMs = 0
  await looking.someLooks()
  await at.split(Buffer.from('m'))
  begun.length = 0
  passing.stepMs = 100
  expect(await timeUntil(() => new Set(begun).size === 2)).toBeLessThan(2 * MINUTE_MS)
})

test('with a session that expired go the routes that lead to it, and no others', async () => {
  await using at = await oneStore((deps) => new InboxCoprocessor(options, deps))
  await using routing = await oneStore(
    (deps) => new DistCoprocessor({ topics: defaultTopicLimits, ...distDefaults }, deps),
  )
  const [inboxes, routes] = [new Inboxes(at.caller), new Routes(routing.caller)]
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

  const stores = new Map([
    [at.name, at.store],
    ['dist.worker', routing.store],
  ])
  using looking = sweeping({ ...at, gateway: gatewayTo(stores) }, 0)
  at.time.nowMs += 62 * MINUTE_MS
  while ((await left()).length > 1) await looking.someLooks()
  expect(await left()).toEqual(['b stays'])
})

test('of three nodes the one that leads clears away, and after it the next one', async () => {
  const time = { nowMs: 1_800_000_000_000 }
  const clock = { monotonicMs: () => 0, wallMs: () => time.nowMs }
  const askedAt: string[] = []
  await using cluster = await startServing(3, {
    makeCoprocessor: ({ name }) => {
      const service = new InboxCoprocessor(options, { clock })
      const query: typeof service.query = (kind, ...rest) => {
        if (kind === SWEEP && askedAt.at(-1) !== name) askedAt.push(name)
        return InboxCoprocessor.prototype.query.call(service, kind, ...rest)
      }
      return Object.assign(service, { query })
    },
  })
  const name = 'inbox.store'
  using stack = new DisposableStack()
  const nodes = cluster.nodes.map((node) => {
    const gateway = gatewayTo(new Map([[name, node.store]]))
    const { sweeper } = stack.use(sweeping({ name, store: node.store, gateway, time }, 0))
    return { node, sweeper, inboxes: new Inboxes(gatewayCaller(gateway, { store: name, clock, deadline: null })) }
  })
  const leading = async () => {
    const leader = await cluster.leader()
    return nodes.find(({ node }) => node === leader)!
  }
  const sweptBy = () => nodes.map(({ sweeper }) => sweeper.swept)

  const first = await leading()
  for (const [client, expirySeconds] of [
    ['soon', 60],
    ['later', 7_200],
  ] as const) {
    await first.inboxes.attach({ tenant: 't', client, expirySeconds })
    await first.inboxes.detach({ tenant: 't', client })
  }
  time.nowMs += 62 * MINUTE_MS
  await until('the leader purges', () => first.sweeper.swept > 0)
  expect(sweptBy().filter((count) => count > 0)).toHaveLength(1)
  expect(askedAt).toEqual([first.node.name])

  first.node.range.transferLeader(cluster.follower(first.node).id)
  await until('another one leads', () => !first.node.range.isLeader)
  const second = await leading()
  const before = first.sweeper.swept
  time.nowMs += 120 * MINUTE_MS
  await until('the next leader purges', () => second.sweeper.swept > 0)
  expect(first.sweeper.swept).toBe(before)
  expect(askedAt).toEqual([first.node.name, second.node.name])
  expect((await second.inboxes.getSession({ tenant: 't', client: 'later' })).result).toBe(NO_SESSION)
})

test('one step names so many clients, and of one client so many keys, and where the next one begins', async () => {
  await using at = await oneStore((deps) => new InboxCoprocessor({ ...options, queueMax: 2_000 }, deps))
  const inboxes = new Inboxes(at.caller)
  const tenant = 't'
  const messages = Array.from({ length: 1_000 }, () => ({ topic: 'x', packet: Buffer.from('p') }))
  const targets = [{ client: '0', messages: messages.map((_, i) => i) }]
  for (let time = 0; time < 2; time++) await inboxes.insert({ tenant, create: true, messages, targets })
  await inboxes.delete({ tenant, client: '0' })
  const others = Array.from({ length: 200 }, (_, i) => ({ client: `1 ${i}`, messages: [0] }))
  await inboxes.insert({ tenant, create: true, expirySeconds: 60, messages: messages.slice(0, 1), targets: others })
  at.time.nowMs += 2 * MINUTE_MS
  const { commands, next } = await sweepStep(at, new Uint8Array(0))
  expect(commands).toHaveLength(200)
  expect(v1.ClearInboxRequest.decode(commands[0]!.body!).keys).toHaveLength(1_000)
  expect((await sweepStep(at, next)).commands).toHaveLength(1)
})

test('only what is there is cleared away, whatever a command names', () => {
  const keys = ClientKeys.of('t', 'phone')
  const [there, long] = [
    Buffer.concat([keys.contents, Buffer.from('x')]),
    Buffer.concat([keys.contents, Buffer.alloc(20_000)]),
  ]
  const deleted: Uint8Array[] = []
  const state = {
    get: (key: Uint8Array) => (key === there ? Buffer.from('value') : undefined),
    delete: (key: Uint8Array) => void deleted.push(key),
  } as unknown as RangeWriter
  clear({ keys: [long, there] } as unknown as v1.ClearInboxRequest, keys, state)
  expect(deleted).toEqual([there])
})

test('each client is met once, whether it has next to nothing or much', async () => {
  await using at = await oneStore((deps) => new InboxCoprocessor(options, deps))
  const inboxes = new Inboxes(at.caller)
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
