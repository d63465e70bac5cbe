/** Purges expired sessions and messages and the data of ended sessions. The leader finds them; all replicas delete them. */
import { type Boundary, compareKeys, contains, prefixEnd } from '@base-kv/base'
import { inboxCalls, InboxCommand } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import type { RangeReader, RangeWriter } from '@base-kv/range'
import type { Pair, RangeView } from '@base-kv/storage'
import { nameOf, readEntityKey, stateLimits, textOfBytes } from '@base-kv/topics'
import type { RangeBacklogs } from './backlogs.ts'
import { ClientKeys, numberAtEnd } from './inbox-keys.ts'
import { bytesOf, clientsFrom, type FoundClient, recordsOf, STEP_BYTES } from './inbox-queries.ts'
import { isPastExpiry } from './message-queue.ts'
import { hasExpired, readSession, type Session } from './session.ts'

/** Clients examined in one step of a sweep. */
const STEP_CLIENTS = 200
/** The keys that one command removes. A step ends once it has examined as many, because every replica applies its commands at once. */
const PAGE_KEYS = 1_000

/** Reads the pages of one step, and counts them. */
class StepReader {
  keys = 0
  bytes = 0
  readonly #view: RangeView

  constructor(view: RangeView) {
    this.#view = view
  }

  async firstPage(boundary: Boundary): Promise<FirstPage> {
    await using pages = this.#view.scan('user', { ...boundary, pagePairs: PAGE_KEYS })
    const page = await pages.next()
    const following = page.length > 0 ? await pages.next({ pairs: 1 }) : []
    this.keys += page.length
    this.bytes += bytesOf(page) + bytesOf(following)
    return { page, hasMore: following.length > 0 }
  }
}

export async function findGarbage(
  { from, nowMs }: v1.SweepRequest,
  state: RangeReader,
  backlogs: RangeBacklogs,
): Promise<Uint8Array> {
  const commands: v1.SweepCommand.$Properties[] = []
  const routes: v1.ChangeRoutesRequest.$Properties[] = []
  let next: Uint8Array | null = null
  let unfinished: Uint8Array | undefined
  let examined = 0
  await using view = state.readView()
  const reader = new StepReader(view)
  for await (const found of clientsFrom(view, from, null)) {
    const { entity } = found
    const garbage = await garbageOf(found, reader, nowMs, backlogs)
    if (garbage) commands.push({ key: entity, kind: garbage.kind, body: garbage.body })
    if (garbage?.routes) routes.push(garbage.routes)
    if (garbage?.hasMore) unfinished ??= entity
    if (++examined < STEP_CLIENTS && reader.keys < PAGE_KEYS && found.scannedBytes + reader.bytes < STEP_BYTES) continue
    next = prefixEnd(entity)
    break
  }
  return v1.SweepReply.encode({ commands, next: unfinished ?? next, routes }).finish()
}

interface Garbage {
  readonly kind: number
  readonly body: Uint8Array
  readonly routes?: v1.ChangeRoutesRequest.$Properties | null
  /** The next step begins with the first such client. With one page for each pass, a backlog would stay on the disk for hours. */
  readonly hasMore?: boolean
}

async function garbageOf(
  found: FoundClient,
  reader: StepReader,
  nowMs: number,
  backlogs: RangeBacklogs,
): Promise<Garbage | null> {
  const { entity, pairs } = found
  const get = recordsOf(found)
  const text = textOfBytes(entity)
  const keys = new ClientKeys(text)
  const { tenant, path } = readEntityKey(text)
  const client = nameOf(path)
  const session = readSession(keys, { get })
  backlogs.note(keys.session, session)
  // A client with a will is connected, even if the session for its incoming packets has expired. Ending that session
  // would delete the will.
  const hasWill = () => get(keys.will) !== undefined
  if (session && session.endedMs === 0 && hasExpired(session, { nowMs }) && !hasWill()) {
    const request = { tenant, client, version: session.version, nowMs, expiredOnly: true }
    return { kind: inboxCalls.delete.kind, body: v1.DeleteSessionRequest.encode(request).finish() }
  }
  if (session && session.endedMs === 0) {
    for (const isQos0 of [true, false]) {
      const { sequences, hasMore } = await expiredMessages(session, isQos0, { keys, reader, nowMs })
      if (sequences.length === 0) continue
      const request = { tenant, client, qos0: isQos0, sequences, nowMs }
      return { kind: InboxCommand.expire, body: v1.ExpireMessagesRequest.encode(request).finish(), hasMore }
    }
  }
  const obsolete = { start: keys.contents, end: obsoleteEnd(keys, session) }
  const first = pairs.find(([key]) => compareKeys(key, keys.contents) >= 0)
  const { page, hasMore } = first && !contains(obsolete, first[0]) ? NO_PAGE : await reader.firstPage(obsolete)
  const forget = page.length === 0 && !!session?.endedMs && session.endedMs + stateLimits.rememberedMs < nowMs
  if (page.length === 0 && !forget) return null
  const request = { tenant, client, keys: page.map(([key]) => key), forget }
  const routes = session?.endedMs
    ? routesTo(
        client,
        session,
        request.keys.flatMap((key) => keys.filterOf(key) ?? []),
      )
    : []
  return {
    kind: InboxCommand.clear,
    body: v1.ClearInboxRequest.encode(request).finish(),
    routes: routes.length > 0 ? { tenant, routes } : null,
    hasMore,
  }
}

/** The routes of an ended session. Its broker has already removed them, unless it died or the session expired. */
function routesTo(client: string, { stamp }: Session, filters: readonly string[]): v1.Route.$Properties[] {
  // Skips `$` filters, which include those of group members. A member also has a route in its group, and the broker
  // that next chooses it removes both.
  const ordinary = filters.filter((filter) => !filter.startsWith('$'))
  return ordinary.map((filter) => ({ filter, receiver: client, incarnation: stamp }))
}

interface FirstPage {
  readonly page: readonly Pair[]
  readonly hasMore: boolean
}

const NO_PAGE: FirstPage = { page: [], hasMore: false }

/** Examines only the oldest page of the queue, which usually expires first. If half of it has expired, the next step continues. */
async function expiredMessages(
  session: Session,
  isQos0: boolean,
  { keys, reader, nowMs }: { readonly keys: ClientKeys; readonly reader: StepReader; readonly nowMs: number },
): Promise<{ readonly sequences: number[]; readonly hasMore: boolean }> {
  const { start, expiresMs } = isQos0 ? session.qos0 : session.qos12
  if (!isPastExpiry(expiresMs, nowMs)) return { sequences: [], hasMore: false }
  const contents = keys.contentsOf(session.version.incarnation)
  const unsent = contents.messagesFrom(isQos0, isQos0 ? start : Math.max(start, session.sentEnd))
  const { page, hasMore } = await reader.firstPage(unsent)
  const sequences = page.flatMap(([key, value]) =>
    isPastExpiry(v1.MessageHead.decode(value).expiresMs, nowMs) ? [numberAtEnd(key)] : [],
  )
  return { sequences, hasMore: hasMore && 2 * sequences.length >= page.length }
}

/** Keys of earlier incarnations sort before those of the live session. */
function obsoleteEnd(keys: ClientKeys, session: Session | null): Uint8Array | null {
  const hasEnded = session === null || session.endedMs > 0
  return hasEnded ? prefixEnd(keys.contents) : keys.contentsOf(session.version.incarnation).start
}

/** Checks each key again, because a new session may have started since the sweep. */
export function clear(request: v1.ClearInboxRequest, keys: ClientKeys, state: RangeWriter): Record<string, never> {
  const session = readSession(keys, state)
  const obsolete = { start: keys.contents, end: obsoleteEnd(keys, session) }
  for (const key of request.keys) if (contains(obsolete, key) && state.get(key) !== undefined) state.delete(key)
  if (request.forget && session && session.endedMs > 0) state.delete(keys.session)
  return {}
}
