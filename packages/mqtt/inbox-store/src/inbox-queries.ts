/** The queries of inbox.store, except for fetching and sweeping. */
import { type Boundary, type Clock, compareEnds, compareKeys, prefixEnd } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { RangeReader } from '@base-kv/range'
import { startPage } from '@base-kv/service-common'
import type { Pair, RangeView } from '@base-kv/storage'
import { entityOf, nameOf, readEntityKey, stateLimits, tenantKey, textOfBytes, topicOf } from '@base-kv/topics'
import { ClientKeys } from './inbox-keys.ts'
import { hasExpired, isStale, liveSession, type RequestTime, readSession, type State } from './session.ts'

const SUBSCRIPTIONS_PAGE = 4_096
const { itemsMax } = stateLimits

const { INBOX_DONE, NO_SESSION, CONFLICT, ABSENT } = v1.InboxResult

export function getIncoming(
  { messageId, version }: v1.IncomingRequest,
  keys: ClientKeys,
  state: RangeReader,
): v1.IncomingReply.$Properties {
  const session = liveSession(keys, state)
  if (session === null) return { result: NO_SESSION }
  if (isStale(session, version)) return { result: CONFLICT }
  const packet = state.get(keys.contentsOf(session.version.incarnation).incomingPacket(messageId ?? 0))
  return packet ? { result: INBOX_DONE, packet } : { result: ABSENT }
}

export function getWill(_request: v1.TakeWillRequest, keys: ClientKeys, state: RangeReader): v1.WillReply.$Properties {
  const value = state.get(keys.will)
  return value === undefined ? { result: ABSENT } : { result: INBOX_DONE, will: v1.Will.decode(value) }
}

export async function getSession(
  at: v1.GetSessionRequest & RequestTime,
  keys: ClientKeys,
  state: RangeReader,
): Promise<v1.GetSessionReply.$Properties> {
  const session = liveSession(keys, state, at.withExpired ? undefined : at)
  if (session === null) return { result: NO_SESSION }
  const start = keys.contentsOf(session.version.incarnation).subscriptions
  await using view = state.readView()
  await using pages = view.scan('user', { start, end: prefixEnd(start), pagePairs: SUBSCRIPTIONS_PAGE })
  const subscriptions: v1.Subscription.$Properties[] = []
  for (let page = await pages.next(); page.length > 0; page = await pages.next()) {
    for (const [key, value] of page) {
      const filter = topicOf(textOfBytes(key, start.length))
      subscriptions.push(Object.assign(v1.Subscription.decode(value), { filter }))
    }
  }
  const found = { result: INBOX_DONE, session, subscriptions }
  return hasExpired(session, at) ? { result: NO_SESSION, expired: found } : found
}

/** Enough for a client's will, its session record and one more pair. */
const FIRST_PAIRS = 3
/** The page size grows to this while clients have few keys. */
const PAGE_PAIRS_MAX = 384
/** Ends a page of a listing or a step of a sweep. The first pairs of each client can include a large message. */
export const STEP_BYTES = 4 * 1024 * 1024

export const bytesOf = (pairs: readonly Pair[]): number =>
  pairs.reduce((sum, [key, value]) => sum + key.length + value.length, 0)

export interface FoundClient {
  readonly entity: Uint8Array
  /** The client's first pairs, possibly followed by those of later clients. */
  readonly pairs: readonly Pair[]
  /** The size of all pairs that the scan has read so far. */
  readonly scannedBytes: number
}

/** Yields each client from `from` on, seeking past the rest of its keys. */
export async function* clientsFrom(
  view: RangeView,
  from: Uint8Array,
  end: Uint8Array | null,
): AsyncGenerator<FoundClient, void, undefined> {
  await using pages = view.scan('user', { start: from, end })
  let pairs: readonly Pair[] = []
  let pageSize = FIRST_PAIRS
  let seekTo: Uint8Array | undefined
  let scannedBytes = 0
  for (let isEnd = false; ;) {
    while (pairs.length < FIRST_PAIRS && !isEnd) {
      const page = await pages.next({ from: seekTo, pairs: pageSize })
      seekTo = undefined
      isEnd = page.length === 0
      pairs = [...pairs, ...page]
      scannedBytes += bytesOf(page)
    }
    const entity = pairs[0] && entityOf(pairs[0][0])
    if (!entity) return
    const next = prefixEnd(entity)
    const nextAt = next === null ? -1 : pairs.findIndex(([key]) => compareKeys(key, next) >= 0)
    yield { entity, pairs, scannedBytes }
    if (nextAt < 0 && (isEnd || next === null)) return
    // A client whose keys fill the page may have many more, so seek past them and start with a small page.
    pageSize = nextAt < 0 ? FIRST_PAIRS : Math.min(2 * pageSize, PAGE_PAIRS_MAX)
    seekTo = nextAt < 0 && next ? next : undefined
    pairs = nextAt < 0 ? [] : pairs.slice(nextAt)
  }
}

/** Reads a found client's will or session record, which sort before its other keys. */
export const recordsOf =
  ({ pairs }: FoundClient): State['get'] =>
  (key) =>
    pairs.slice(0, 2).find(([found]) => textOfBytes(found) === key)?.[1]

export async function listWills(
  request: v1.ListWillsRequest,
  state: RangeReader,
  clock: Clock,
): Promise<v1.ListWillsReply.$Properties> {
  const brokers = new Set(request.brokers)
  const { found: wills, next } = await scanClients(request, state, clock, (get, keys) => {
    const value = get(keys.will)
    const will = value && v1.Will.decode(value)
    return will && !brokers.has(will.broker) ? will : null
  })
  return { wills, next }
}

export async function listSessions(
  request: v1.ListSessionsRequest,
  state: RangeReader,
  clock: Clock,
): Promise<v1.ListSessionsReply.$Properties> {
  const { found: sessions, next } = await scanClients(request, state, clock, (get, keys, client) => {
    const session = readSession(keys, { get })
    return session === null || session.endedMs > 0 ? null : { client, session }
  })
  return { sessions, next }
}

/** One page of the non-null results of `pick`. The clients examined, the time and the bytes read are bounded too. */
async function scanClients<Item>(
  { tenant, from, limit }: { readonly tenant: string; readonly from: Uint8Array; readonly limit: number },
  state: RangeReader,
  clock: Clock,
  pick: (get: State['get'], keys: ClientKeys, client: string) => Item | null,
): Promise<{ readonly found: Item[]; readonly next: Uint8Array | null }> {
  const pageSize = Math.min(limit || itemsMax, itemsMax)
  const end = prefixEnd(tenantKey(tenant))
  const found: Item[] = []
  const isLate = startPage(clock)
  let examined = 0
  await using view = state.readView()
  for await (const client of clientsFrom(view, from, end)) {
    const { entity } = client
    const text = textOfBytes(entity)
    const item = pick(recordsOf(client), new ClientKeys(text), nameOf(readEntityKey(text).path))
    if (item !== null) found.push(item)
    const isFull = found.length >= pageSize || ++examined >= itemsMax || client.scannedBytes >= STEP_BYTES
    if (isFull || isLate()) return { found, next: prefixEnd(entity) }
  }
  return { found, next: nextRangeStart(state.boundary, end) }
}

/** The end of the range, or null if the tenant's keys do not continue in the next range. */
const nextRangeStart = ({ end }: Boundary, tenantEnd: Uint8Array | null): Uint8Array | null =>
  end !== null && compareEnds(end, tenantEnd) < 0 && compareKeys(end, new Uint8Array(0)) > 0 ? end : null
