/** Measures the MQTT services through the brokers' library: searches among many entries, and queue throughput. */
import { assert } from '@base-kv/base'
import type { BrokerState } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import { fewOf, filterOf, packetOf, routeOf, scattered, type Shape, topicOf } from './services-entries.ts'
import { median, percentile } from './statistics.ts'

/** Concurrent calls that write and read entries. */
const CALLS = 16
const PER_CALL = 1_000
/** Concurrent calls under load. With fewer, the nodes idle and each call needs its own round to the other nodes. */
const LOAD_CALLS = 64
/** Unmeasured time for JIT compilation, in this process and, under load, in the nodes. */
const WARM_UP_MS = 1_000
const LOAD_WARM_UP_MS = 5_000
const TENANT = 'bench'
/** Distinct packets for one full call, because the databases compress repeated ones. */
const PACKETS = Array.from({ length: PER_CALL }, (_, i) => packetOf(i))
const INBOXES = 2_000
const MESSAGES_PER_CALL = 250
/** The page limit, which exceeds the queues' length. */
const FETCHED = 1_000

const packetFor = (i: number): Uint8Array => PACKETS[i % PACKETS.length] as Uint8Array

/** An interval of entries. */
export interface Part {
  readonly from: number
  readonly to: number
}

export interface Search {
  readonly entries: number
  readonly seconds: number
}

export interface Latency {
  readonly medianMs: number
  readonly p99Ms: number
  /** The median number of results per search. */
  readonly found: number
}

export async function addRoutes({ routes }: BrokerState, part: Part, entries: number): Promise<void> {
  await inCalls(part, async (numbers) => {
    const wanted = numbers.map((i) => ({ filter: routeOf(i, entries), receiver: `r${i}`, incarnation: 1, qos: 1 }))
    const { results } = await routes.add({ tenant: TENANT, routes: wanted })
    assert(
      results?.every((result) => result === v1.RouteResult.ROUTE_DONE),
      'each route is there',
    )
  })
}

/** Retains one message per topic. */
export async function retain({ retained }: BrokerState, part: Part, isDeep: boolean): Promise<void> {
  await inCalls(part, async (numbers) => {
    const messages = numbers.map((i) => ({ topic: topicOf(i, isDeep), packet: packetFor(i) }))
    const { results } = await retained.retain({ tenant: TENANT, messages })
    assert(
      results?.every((result) => result === v1.RetainResult.RETAIN_DONE),
      'each message is there',
    )
  })
}

/** Adds disconnected clients with one queued message each. */
export async function addQueues({ inboxes }: BrokerState, part: Part): Promise<void> {
  await inCalls(part, async (numbers) => {
    const messages = numbers.map((i) => ({ topic: 'a/b', qos: 1, packet: packetFor(i) }))
    const targets = numbers.map((i, at) => ({ client: `q${i}`, messages: [at] }))
    const { results } = await inboxes.insert({ tenant: TENANT, messages, targets, create: true })
    assert(
      results?.every((result) => result === v1.InboxResult.INBOX_DONE),
      'each queue is there',
    )
  })
}

/** Matches each topic only once, because a repeated topic is served from the cache. */
export function matchTopics({ routes }: BrokerState, isDeep: boolean, { entries, seconds }: Search): Promise<Latency> {
  const most = isDeep ? fewOf(entries) : entries
  return searches({ seconds, most }, async (i) => {
    const reply = await routes.match({ tenant: TENANT, topics: [topicOf(scattered(i, most), isDeep)] })
    return reply.routes?.length ?? 0
  })
}

/** Matches one topic with many receivers. */
export async function matchFanOut({ routes }: BrokerState, receivers: number, seconds: number): Promise<Latency> {
  const wanted = Array.from({ length: receivers }, (_, i) => ({ filter: 'fan/out', receiver: `r${i}`, incarnation: 1 }))
  await routes.add({ tenant: TENANT, routes: wanted })
  return searches({ seconds }, async () => {
    const reply = await routes.match({ tenant: TENANT, topics: ['fan/out'], limit: receivers })
    return reply.routes?.length ?? 0
  })
}

/** Fetches all matches of a different filter of this shape each time. */
export const matchRetained = (
  { retained }: BrokerState,
  shape: Shape,
  { entries, seconds }: Search,
): Promise<Latency> =>
  searches({ seconds }, async (i) => {
    const filter = filterOf(scattered(i, shape.isDeep ? fewOf(entries) : entries), shape)
    const reply = await retained.match({ tenant: TENANT, filter, limit: 100 })
    return reply.messages?.length ?? 0
  })

/** Messages per second inserted into many clients' queues, in batches. */
export async function insertMessages({ inboxes }: BrokerState, seconds: number): Promise<number> {
  let counter = 0
  return perSecond(seconds, async () => {
    const first = counter
    counter += MESSAGES_PER_CALL
    const messages = Array.from({ length: MESSAGES_PER_CALL }, (_, i) => {
      return { topic: 'a/b', qos: 1, packet: packetFor(first + i), broker: 'bench', brokerCounter: first + i + 1 }
    })
    const targets = messages.map((_, i) => ({ client: `c${(first + i) % INBOXES}`, messages: [i] }))
    const { results } = await inboxes.insert({ tenant: TENANT, messages, targets, create: true, queueMax: 100_000 })
    assert(
      results?.every((result) => result === v1.InboxResult.INBOX_DONE),
      'each message is in its queue',
    )
    return MESSAGES_PER_CALL
  })
}

/** Messages per second fetched from the start of the queues, in pages. */
export async function fetchMessages({ inboxes }: BrokerState, seconds: number): Promise<number> {
  let inbox = 0
  return perSecond(seconds, async () => {
    const reply = await inboxes.fetch({ tenant: TENANT, client: `c${inbox++ % INBOXES}`, limit: FETCHED })
    assert(reply.messages?.length, 'the queue has messages')
    return reply.messages.length
  })
}

async function inCalls({ from, to }: Part, call: (numbers: number[]) => Promise<void>): Promise<void> {
  let next = from
  const one = async (): Promise<void> => {
    while (next < to) {
      const first = next
      next = Math.min(first + PER_CALL, to)
      await call(Array.from({ length: next - first }, (_, i) => first + i))
    }
  }
  await Promise.all(Array.from({ length: CALLS }, one))
}

/** @param most the number of distinct searches available */
async function searches(
  { seconds, most = Infinity }: { readonly seconds: number; readonly most?: number },
  search: (count: number) => Promise<number>,
): Promise<Latency> {
  const took: number[] = []
  const found: number[] = []
  const beganMs = performance.now() + WARM_UP_MS
  for (let count = 0; count < most && performance.now() < beganMs + seconds * 1_000; count++) {
    const sinceMs = performance.now()
    const results = await search(count)
    if (sinceMs < beganMs && count < most / 2) continue
    took.push(performance.now() - sinceMs)
    found.push(results)
  }
  return { medianMs: median(took), p99Ms: percentile(took, 0.99), found: median(found) }
}

async function perSecond(seconds: number, call: () => Promise<number>): Promise<number> {
  const during = async (ms: number): Promise<number> => {
    let done = 0
    const beganMs = performance.now()
    const one = async (): Promise<void> => {
      while (performance.now() < beganMs + ms) {
        const more = await call()
        done += more
      }
    }
    await Promise.all(Array.from({ length: LOAD_CALLS }, one))
    return done / ((performance.now() - beganMs) / 1_000)
  }
  await during(LOAD_WARM_UP_MS)
  return during(seconds * 1_000)
}
