/** inbox.store: sessions, their subscriptions and queues. Each command is about one client but `insert`. */
import { type Boundary, type Clock, contains, KvError, needsUpgrade } from '@base-kv/base'
import {
  type Codec,
  type Decoder,
  deliveryCalls,
  type Encoder,
  inboxCalls,
  InboxCommand,
  InboxQuery,
  insertedBytes,
  SWEEP,
} from '@base-kv/broker-state'
import { v1 } from '@base-kv/protocol'
import { type Coprocessor, type RangeReader, type RangeWriter, unknownCommand } from '@base-kv/range'
import {
  callerBehindMs,
  filledIn,
  moveExpiry,
  outsideRange,
  queryMessage,
  readMessage,
  refusePlace,
  type TwoClocks,
  twoClocks,
} from '@base-kv/serving'
import {
  besideEntity,
  checkFilter,
  checkName,
  checkTenant,
  passingTopicLimits,
  stateLimits,
  tenantKey,
  type TopicLimits,
} from '@base-kv/topics'
import { clear, findLeftovers } from './clear-away.ts'
import { deliver } from './deliver.ts'
import { fetchReply } from './fetch-reply.ts'
import { fetch } from './fetch.ts'
import { ClientKeys } from './inbox-keys.ts'
import { getIncoming, getSession, getWill, listSessions, listWills } from './inbox-queries.ts'
import { acknowledge, commit, type DroppedMessages, expire, insert, update } from './message-commands.ts'
import { attach, detach, end, subscribe, unsubscribe } from './owner-commands.ts'
import { deleteIncoming, putIncoming, putWill, takeWill } from './packet-commands.ts'
import { receive } from './receive.ts'
import type { InboxDefaults } from './session.ts'

const { itemsMax, insertBytesMax } = stateLimits

/** Nothing but what it did is said. */
const NOTHING: Encoder<Record<string, never>> = { encode: () => ({ finish: () => new Uint8Array(0) }) }

/** Of which client's inbox it is; and when, by the clock of the caller. */
type OfClient = { readonly tenant: string; readonly client: string; readonly nowMs?: number }

interface Command {
  check(body: Uint8Array, limits: TopicLimits): KvError | null
  mutate(body: Uint8Array, state: RangeWriter): Uint8Array | KvError
}

type Query = (body: Uint8Array, state: RangeReader, clock: Clock) => Promise<Uint8Array>

/** Commands that drain or remove sessions. `update` is a step of delivering a queued message. */
const FREES_SPACE: ReadonlySet<number> = new Set([
  ...(
    ['detach', 'delete', 'unsubscribe', 'update', 'acknowledge', 'commit', 'deleteIncoming', 'takeWill'] as const
  ).map((name) => inboxCalls[name].kind),
  InboxCommand.clear,
  InboxCommand.expire,
  deliveryCalls.deliver.kind,
])

const LEVEL_2: ReadonlySet<number> = new Set([
  InboxCommand.insertOnce,
  deliveryCalls.deliver.kind,
  deliveryCalls.receive.kind,
])

/** Of a stored PUBREL and of a publisher's name, which one command may write many times. */
const MARKER_BYTES_MAX = 64

/** All but `insert`, which may be about many clients. */
const commands = new Map<number, Command>([
  ofClient(inboxCalls.attach, attach),
  ofClient(inboxCalls.detach, detach),
  ofClient(inboxCalls.delete, end),
  ofClient(inboxCalls.subscribe, subscribe, checkSubscriptions),
  ofClient(inboxCalls.unsubscribe, unsubscribe, ({ filters }) => checkFilters(filters, passingTopicLimits)),
  ofClient(inboxCalls.update, update),
  ofClient(inboxCalls.acknowledge, acknowledge),
  ofClient(inboxCalls.commit, commit),
  ofClient(inboxCalls.putIncoming, putIncoming),
  ofClient(inboxCalls.deleteIncoming, deleteIncoming),
  ofClient(inboxCalls.putWill, putWill),
  ofClient(inboxCalls.takeWill, takeWill),
  ofClient(deliveryCalls.deliver, deliver, checkDeliver),
  ofClient(deliveryCalls.receive, receive, checkReceive),
  ofClient({ kind: InboxCommand.clear, request: v1.ClearInboxRequest, reply: NOTHING }, clear),
  ofClient({ kind: InboxCommand.expire, request: v1.ExpireMessagesRequest, reply: NOTHING }, expire),
])

const queries = new Map<number, Query>([
  asked({ ...inboxCalls.fetch, reply: fetchReply }, fetch),
  asked(inboxCalls.getIncoming, getIncoming),
  asked(inboxCalls.getWill, getWill),
  asked(inboxCalls.getSession, getSession),
  [InboxQuery.listWills, ofTenant(v1.ListWillsRequest, v1.ListWillsReply, listWills)],
  [InboxQuery.listSessions, ofTenant(v1.ListSessionsRequest, v1.ListSessionsReply, listSessions)],
  [
    SWEEP,
    async (body, state) => {
      const request = queryMessage(v1.SweepRequest, body)
      if (!contains(state.boundary, request.from)) throw outsideRange()
      return findLeftovers(request, state)
    },
  ],
])

/** Commands that may begin a session, or are held against a limit of it. */
const LIMITED: ReadonlySet<number> = new Set([
  inboxCalls.attach.kind,
  inboxCalls.subscribe.kind,
  inboxCalls.putIncoming.kind,
  deliveryCalls.receive.kind,
])

/** Commands that say when they happen. */
const timed = new Map<number, Codec<Partial<TwoClocks>, TwoClocks>>([
  [inboxCalls.attach.kind, v1.AttachRequest],
  [inboxCalls.detach.kind, v1.DetachRequest],
  [inboxCalls.delete.kind, v1.DeleteSessionRequest],
  [inboxCalls.subscribe.kind, v1.SubscribeRequest],
  [inboxCalls.unsubscribe.kind, v1.UnsubscribeRequest],
  [inboxCalls.putIncoming.kind, v1.IncomingRequest],
  [deliveryCalls.deliver.kind, v1.DeliverRequest],
  [deliveryCalls.receive.kind, v1.ReceiveRequest],
])

/** What is asked of an insert before it is written to the log. It may be long, and is read once for all of that. */
interface CheckedInsert {
  readonly callerMs: number
  /** Of all copies. */
  readonly bytes: number
}

export interface InboxOptions extends InboxDefaults {
  readonly topics: TopicLimits
}

export interface InboxDeps {
  readonly clock: Clock
  /** Of all ranges that are led here. */
  readonly dropped?: DroppedMessages
}

export class InboxCoprocessor implements Coprocessor {
  readonly #limits: TopicLimits
  readonly #defaults: Uint8Array
  readonly #clock: Clock
  readonly #dropped: DroppedMessages
  #insert: CheckedInsert = { callerMs: 0, bytes: 0 }

  constructor(
    { topics, queueMax, subscriptionsMax, incomingMax }: InboxOptions,
    { clock, dropped = { oldest: 0, newest: 0 } }: InboxDeps,
  ) {
    this.#limits = topics
    // The field has the same number in all of them.
    this.#defaults = v1.AttachRequest.encode({ defaults: { queueMax, subscriptionsMax, incomingMax } }).finish()
    this.#clock = clock
    this.#dropped = dropped
  }

  freesSpace(kind: number, body: Uint8Array): boolean {
    if (kind === deliveryCalls.receive.kind) return v1.ReceiveRequest.decode(body).accept.length === 0
    // A client has to reconnect before it can drain its queue.
    if (kind === inboxCalls.attach.kind) return v1.AttachRequest.decode(body).resumes
    return FREES_SPACE.has(kind)
  }

  check(kind: number, body: Uint8Array, level = 1): KvError | null {
    if (level < 2 && LEVEL_2.has(kind)) return needsUpgrade('batched MQTT delivery')
    if (kind === InboxCommand.insertOnce) {
      const request = readMessage(v1.InsertOnceRequest, body)
      return request instanceof KvError ? request : (checkIds(request) ?? this.#checkInsert(request.insert))
    }
    if (kind === InboxCommand.insert) return this.#checkInsert(body)
    const found = commands.get(kind)
    return found ? found.check(body, this.#limits) : new KvError('BadRequest', `inbox.store has no command ${kind}`)
  }

  complete(kind: number, body: Uint8Array): Uint8Array {
    if (kind === InboxCommand.insert) return this.#completeInsert(body)
    if (kind === InboxCommand.insertOnce) {
      const request = v1.InsertOnceRequest.decode(body)
      return v1.InsertOnceRequest.encode({ ids: request.ids, insert: this.#completeInsert(request.insert) }).finish()
    }
    const codec = timed.get(kind)
    if (!codec) return body
    const always = codec.encode(twoClocks(codec.decode(body).nowMs, this.#clock)).finish()
    return filledIn(body, LIMITED.has(kind) ? { defaults: this.#defaults, always } : { always })
  }

  weight(kind: number): number {
    return kind === InboxCommand.insert || kind === InboxCommand.insertOnce ? this.#insert.bytes : 0
  }

  mutate(kind: number, body: Uint8Array, state: RangeWriter): Uint8Array | KvError {
    if (kind === InboxCommand.insert || kind === InboxCommand.insertOnce) {
      const once = kind === InboxCommand.insertOnce ? v1.InsertOnceRequest.decode(body) : null
      const reply = insert(v1.RawInsertRequest.decode(once?.insert ?? body), state, this.#dropped, once?.ids)
      return reply instanceof KvError ? reply : v1.InsertReply.encode(reply).finish()
    }
    const found = commands.get(kind)
    if (found) return found.mutate(body, state)
    throw unknownCommand(kind)
  }

  async query(kind: number, body: Uint8Array, state: RangeReader): Promise<Uint8Array> {
    const found = queries.get(kind)
    if (!found) throw new KvError('BadRequest', `inbox.store has no query ${kind}`)
    return found(body, state, this.#clock)
  }

  /** Every broker lists the wills periodically, to find those of dead brokers. */
  isBackground(kind: number): boolean {
    return kind === SWEEP || kind === InboxQuery.listWills
  }

  /** What the sweeper removes, and the empty unsubscribe with which a broker renews the session of an idle client. */
  isBackgroundCommand(kind: number, body: Uint8Array): boolean {
    if (kind === inboxCalls.delete.kind) return v1.DeleteSessionRequest.decode(body).expiredOnly
    if (kind === inboxCalls.unsubscribe.kind) return v1.UnsubscribeRequest.decode(body).filters.length === 0
    return kind === InboxCommand.clear || kind === InboxCommand.expire
  }

  /** All of one client stays together. */
  toSplitKey(key: Uint8Array, { start }: Boundary): Uint8Array | null {
    return besideEntity(key, start)
  }

  #checkInsert(body: Uint8Array): KvError | null {
    const request = readMessage(v1.RawInsertRequest, body)
    if (request instanceof KvError) return request
    const { messages, targets, nowMs } = request
    this.#insert = { callerMs: nowMs, bytes: targets.reduce((sum, target) => sum + insertedBytes(messages, target), 0) }
    return checkInsert(request) ?? checkCopies(this.#insert)
  }

  #completeInsert(body: Uint8Array): Uint8Array {
    const { callerMs } = this.#insert
    const always = v1.RawInsertRequest.encode(twoClocks(callerMs, this.#clock)).finish()
    return filledIn(inOwnTime(body, callerBehindMs(callerMs, this.#clock)), { defaults: this.#defaults, always })
  }
}

/** What one call is in a range. */
interface Spoken<Request, Reply> {
  readonly kind: number
  readonly request: Decoder<Request>
  readonly reply: Encoder<Reply>
}

function ofClient<Request extends OfClient, Reply>(
  { kind, request: decoder, reply }: Spoken<Request, Reply>,
  run: (request: Request, keys: ClientKeys, state: RangeWriter) => Reply,
  more: (request: Request, limits: TopicLimits) => KvError | null = () => null,
): [number, Command] {
  const command: Command = {
    check(body, limits) {
      const request = readMessage(decoder, body)
      return request instanceof KvError ? request : (checkClient(request) ?? more(request, limits))
    },
    mutate(body, state) {
      const request = decoder.decode(body)
      const keys = ClientKeys.of(request.tenant, request.client)
      if (!contains(state.boundary, keys.entity)) return outsideRange()
      return reply.encode(run(request, keys, state)).finish()
    },
  }
  return [kind, command]
}

function asked<Request extends OfClient, Reply>(
  { kind, request: decoder, reply }: Spoken<Request, Reply>,
  run: (request: Request & TwoClocks, keys: ClientKeys, state: RangeReader) => Reply | Promise<Reply>,
): [number, Query] {
  const query: Query = async (body, state, clock) => {
    const asked = queryMessage(decoder, body)
    const request = Object.assign(asked, twoClocks(asked.nowMs ?? 0, clock))
    const keys = ClientKeys.of(request.tenant, request.client)
    const bad = checkClient(request) ?? (contains(state.boundary, keys.entity) ? null : outsideRange())
    if (bad) throw bad
    return reply.encode(await run(request, keys, state)).finish()
  }
  return [kind, query]
}

function ofTenant<Request extends { readonly tenant: string; readonly from: Uint8Array }, Reply>(
  decoder: Decoder<Request>,
  reply: Encoder<Reply>,
  run: (request: Request, state: RangeReader) => Promise<Reply>,
): Query {
  return async (body, state) => {
    const request = queryMessage(decoder, body)
    const bad = checkTenant(request.tenant) ?? refusePlace(request.from, tenantKey(request.tenant), state.boundary)
    if (bad) throw bad
    return reply.encode(await run(request, state)).finish()
  }
}

const checkClient = ({ tenant, client }: OfClient): KvError | null => checkTenant(tenant) ?? checkName('client', client)

function checkDeliver({ remove, release, releasePacket, limit }: v1.DeliverRequest): KvError | null {
  const most = Math.max(remove.length, release.length, limit)
  return most > itemsMax ? tooMany('messages', most) : checkMarker('release packet', releasePacket.length)
}

function checkReceive({ release, published, accept }: v1.ReceiveRequest): KvError | null {
  const most = Math.max(release.length, published.length, accept.length)
  return most > itemsMax ? tooMany('packets', most) : null
}

function checkIds({ ids }: v1.InsertOnceRequest): KvError | null {
  if (ids.length > itemsMax) return tooMany('publish IDs', ids.length)
  return checkMarker('publisher', Math.max(0, ...ids.map(({ publisher }) => Buffer.byteLength(publisher ?? ''))))
}

const checkMarker = (what: string, bytes: number): KvError | null =>
  bytes > MARKER_BYTES_MAX
    ? new KvError('BadRequest', `the ${what} has ${bytes} bytes, the limit is ${MARKER_BYTES_MAX}`)
    : null

function checkSubscriptions({ subscriptions }: v1.SubscribeRequest, limits: TopicLimits): KvError | null {
  if (subscriptions.length > itemsMax) return tooMany('subscriptions', subscriptions.length)
  return checkFilters(
    subscriptions.map(({ filter }) => filter ?? ''),
    limits,
  )
}

/** Also where they only name a subscription: the key of a text that is no filter may be that of one that is. */
function checkFilters(filters: readonly string[], limits: TopicLimits): KvError | null {
  for (const filter of filters) {
    const bad = checkFilter(filter, limits)
    if (bad) return bad
  }
  return null
}

/** How long its messages live. */
function inOwnTime(body: Uint8Array, behindMs: number): Uint8Array {
  if (behindMs === 0) return body
  const request = v1.InsertRequest.decode(body)
  return moveExpiry(request.messages, behindMs) ? v1.InsertRequest.encode(request).finish() : body
}

function checkInsert({ tenant, targets, messages }: v1.RawInsertRequest): KvError | null {
  if (targets.length === 0) return new KvError('BadRequest', 'the request has no clients')
  if (targets.length > itemsMax) return tooMany('clients', targets.length)
  if (messages.length > itemsMax) return tooMany('messages', messages.length)
  for (const message of messages) {
    const read = readMessage(v1.QueuedMessage, message)
    if (read instanceof KvError) return read
  }
  for (const { client, messages: places, filter } of targets) {
    const bad =
      checkClient({ tenant, client: client ?? '' }) ?? checkFilters(filter ? [filter] : [], passingTopicLimits)
    if (bad) return bad
    if (places?.some((at) => at >= messages.length)) {
      return new KvError('BadRequest', `the message index for client ${client} is out of range`)
    }
  }
  return null
}

function checkCopies({ bytes }: CheckedInsert): KvError | null {
  if (bytes <= insertBytesMax) return null
  return new KvError('BadRequest', `all copies of these messages take ${bytes} bytes, the limit is ${insertBytesMax}`, {
    hint: 'send to fewer clients per request, and list each message once per client',
  })
}

const tooMany = (what: string, count: number): KvError =>
  new KvError('BadRequest', `${count} ${what} at once, the limit is ${itemsMax}`, { hint: 'send them in parts' })
