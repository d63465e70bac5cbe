/** inbox.store: MQTT sessions with their subscriptions and queues. Every command except an insert concerns one client. */
import { type Boundary, type Clock, contains, KvError, unknownKind } from '@base-kv/base'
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
} from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import {
  type Coprocessor,
  type RangeReader,
  type RangeWriter,
  type ResetRange,
  unknownCommand,
  whenLoaded,
} from '@base-kv/range'
import {
  callerBehindMs,
  withDefaults,
  moveExpiry,
  outsideRange,
  queryMessage,
  readMessage,
  checkCursor,
  type TwoClocks,
  twoClocks,
} from '@base-kv/service-common'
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
import { Backlogs, RangeBacklogs } from './backlogs.ts'
import { deliver } from './deliver.ts'
import { fetchReply } from './fetch-reply.ts'
import { fetch } from './fetch.ts'
import { clear, findGarbage } from './garbage-collection.ts'
import { ClientKeys } from './inbox-keys.ts'
import { getIncoming, getSession, getWill, listSessions, listWills } from './inbox-queries.ts'
import {
  acknowledge,
  commit,
  type DroppedMessages,
  type DropReports,
  expire,
  insert,
  type InsertDeps,
  update,
} from './message-commands.ts'
import { attach, detach, end, subscribe, unsubscribe } from './owner-commands.ts'
import { deleteIncoming, putIncoming, putWill, takeWill } from './packet-commands.ts'
import { receive } from './receive.ts'
import { type InboxDefaults, inboxDefaults, latestMs, readSession } from './session.ts'

const { itemsMax, insertBytesMax } = stateLimits

const EMPTY_REPLY: Encoder<Record<string, never>> = { encode: () => ({ finish: () => new Uint8Array(0) }) }

/** `nowMs` is the time on the caller's clock. */
type ClientRequest = { readonly tenant: string; readonly client: string; readonly nowMs?: number }

interface Command {
  check(body: Uint8Array, limits: TopicLimits): KvError | null
  mutate(body: Uint8Array, state: RangeWriter, backlogs: RangeBacklogs): Uint8Array | KvError
}

type Query = (body: Uint8Array, state: RangeReader, clock: Clock, backlogs: RangeBacklogs) => Promise<Uint8Array>

/** Commands that drain or remove sessions. `update` is a step of delivering a queued message. */
const FREES_SPACE: ReadonlySet<number> = new Set([
  ...(
    ['detach', 'delete', 'unsubscribe', 'update', 'acknowledge', 'commit', 'deleteIncoming', 'takeWill'] as const
  ).map((name) => inboxCalls[name].kind),
  InboxCommand.clear,
  InboxCommand.expire,
  deliveryCalls.deliver.kind,
])

/** Limits a stored PUBREL and a publisher's name, because one command may write them many times. */
const MARKER_BYTES_MAX = 64

/** The single-client commands. */
const commands = new Map<number, Command>([
  clientCommand(inboxCalls.attach, attach),
  clientCommand(inboxCalls.detach, detach),
  clientCommand(inboxCalls.delete, end),
  clientCommand(inboxCalls.subscribe, subscribe, checkSubscriptions),
  clientCommand(inboxCalls.unsubscribe, unsubscribe, ({ filters }) => checkFilters(filters, passingTopicLimits)),
  clientCommand(inboxCalls.update, update),
  clientCommand(inboxCalls.acknowledge, acknowledge),
  clientCommand(inboxCalls.commit, commit),
  clientCommand(inboxCalls.putIncoming, putIncoming),
  clientCommand(inboxCalls.deleteIncoming, deleteIncoming),
  clientCommand(inboxCalls.putWill, putWill),
  clientCommand(inboxCalls.takeWill, takeWill),
  clientCommand(deliveryCalls.deliver, deliver, checkDeliver),
  clientCommand(deliveryCalls.receive, receive, checkReceive),
  clientCommand({ kind: InboxCommand.clear, request: v1.ClearInboxRequest, reply: EMPTY_REPLY }, clear),
  clientCommand({ kind: InboxCommand.expire, request: v1.ExpireMessagesRequest, reply: EMPTY_REPLY }, expire),
])

const queries = new Map<number, Query>([
  clientQuery({ ...inboxCalls.fetch, reply: fetchReply }, fetch),
  clientQuery(inboxCalls.getIncoming, getIncoming),
  clientQuery(inboxCalls.getWill, getWill, 'will'),
  clientQuery(inboxCalls.getSession, getSession),
  [InboxQuery.listWills, tenantQuery(v1.ListWillsRequest, v1.ListWillsReply, listWills)],
  [InboxQuery.listSessions, tenantQuery(v1.ListSessionsRequest, v1.ListSessionsReply, listSessions)],
  [
    SWEEP,
    async (body, state, _clock, backlogs) => {
      const request = queryMessage(v1.SweepRequest, body)
      if (!contains(state.boundary, request.from)) throw outsideRange()
      return findGarbage(request, state, backlogs)
    },
  ],
])

/** Commands that need the default limits, because they may create a session or are checked against one. */
const NEEDS_DEFAULTS: ReadonlySet<number> = new Set([
  inboxCalls.attach.kind,
  inboxCalls.subscribe.kind,
  inboxCalls.putIncoming.kind,
  deliveryCalls.receive.kind,
])

/** Commands to which the leader adds its time. */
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

/** Saved by `check` for `complete` and `weight`, so that a large insert is decoded only once before it is proposed. */
interface CheckedInsert {
  readonly callerMs: number
  /** Total size of all copies. */
  readonly bytes: number
  readonly ignoresAbsence: boolean
}

export interface InboxOptions extends InboxDefaults {
  readonly topics: TopicLimits
}

export interface InboxDeps {
  readonly clock: Clock
  /** Counters shared by all ranges that this node leads. */
  readonly dropped?: DroppedMessages
  readonly droppedOldest?: DropReports['droppedOldest']
  /** Shared by all replicas on this node. */
  readonly backlogs: Backlogs
}

export class InboxCoprocessor implements Coprocessor {
  readonly #limits: TopicLimits
  readonly #defaults: Uint8Array
  readonly #clock: Clock
  readonly #backlogs: Backlogs
  readonly #reports: InsertDeps
  /** An operator has changed `queueMax`, which then limits the queues of long absent clients. */
  readonly #limitsLongAbsent: boolean
  #insert: CheckedInsert = { callerMs: 0, bytes: 0, ignoresAbsence: false }

  constructor(
    { topics, queueMax, subscriptionsMax, incomingMax }: InboxOptions,
    { clock, dropped = { oldest: 0, newest: 0 }, droppedOldest = () => {}, backlogs }: InboxDeps,
  ) {
    this.#limits = topics
    // `defaults` has the same field number in every request that carries it.
    this.#defaults = v1.AttachRequest.encode({ defaults: { queueMax, subscriptionsMax, incomingMax } }).finish()
    this.#limitsLongAbsent = queueMax !== inboxDefaults.queueMax
    this.#clock = clock
    this.#backlogs = backlogs
    const { droppedForActive } = backlogs
    this.#reports = { dropped, droppedForActive, droppedOldest, backlogs: new RangeBacklogs(backlogs, clock) }
  }

  reset(boundary: Boundary, { occasion }: ResetRange): void {
    this.#reports.backlogs.keepOnly(occasion === 'snapshot' ? null : boundary)
  }

  close(): void {
    this.#reports.backlogs.keepOnly(null)
  }

  freesSpace(kind: number, body: Uint8Array): boolean {
    if (kind === deliveryCalls.receive.kind) return v1.ReceiveRequest.decode(body).accept.length === 0
    // A client has to reconnect before it can drain its queue, and many clients then subscribe again.
    if (kind === inboxCalls.attach.kind) return v1.AttachRequest.decode(body).rewrites
    if (kind === inboxCalls.subscribe.kind) return v1.SubscribeRequest.decode(body).rewrites
    return FREES_SPACE.has(kind)
  }

  check(kind: number, body: Uint8Array): KvError | null {
    if (kind === InboxCommand.insertOnce) {
      const request = readMessage(v1.InsertOnceRequest, body)
      return request instanceof KvError ? request : (checkIds(request) ?? this.#checkInsert(request.insert))
    }
    if (kind === InboxCommand.insert) return this.#checkInsert(body)
    const found = commands.get(kind)
    return found ? found.check(body, this.#limits) : unknownKind('inbox.store', 'command', kind)
  }

  complete(kind: number, body: Uint8Array): Uint8Array {
    if (kind === InboxCommand.insert) return this.#completeInsert(body)
    if (kind === InboxCommand.insertOnce) {
      const request = v1.InsertOnceRequest.decode(body)
      return v1.InsertOnceRequest.encode({
        ids: request.ids,
        insert: this.#completeInsert(request.insert),
      }).finish()
    }
    const codec = timed.get(kind)
    if (!codec) return body
    const always = codec.encode(twoClocks(codec.decode(body).nowMs, this.#clock)).finish()
    return withDefaults(body, NEEDS_DEFAULTS.has(kind) ? { defaults: this.#defaults, always } : { always })
  }

  weight(kind: number): number {
    return kind === InboxCommand.insert || kind === InboxCommand.insertOnce ? this.#insert.bytes : 0
  }

  mutate(kind: number, body: Uint8Array, state: RangeWriter): Uint8Array | KvError {
    return this.#apply(kind, body, state)
  }

  #apply(kind: number, body: Uint8Array, state: RangeWriter): Uint8Array | KvError {
    if (kind === InboxCommand.insert || kind === InboxCommand.insertOnce) {
      const once = kind === InboxCommand.insertOnce ? v1.InsertOnceRequest.decode(body) : null
      const reply = insert(v1.RawInsertRequest.decode(once?.insert ?? body), state, this.#reports, once?.ids)
      return reply instanceof KvError ? reply : v1.RawInsertReply.encode(reply).finish()
    }
    const found = commands.get(kind)
    if (found) return found.mutate(body, state, this.#reports.backlogs)
    throw unknownCommand(kind)
  }

  mayRead(): boolean {
    return true
  }

  /** Commands affect nothing but the state and their hooks, which need not hold for the `mutate` of a subclass. */
  rehearse(kind: number, body: Uint8Array, state: RangeWriter): void {
    this.#apply(kind, body, state)
  }

  async query(kind: number, body: Uint8Array, state: RangeReader): Promise<Uint8Array> {
    const found = queries.get(kind)
    if (!found) throw unknownKind('inbox.store', 'query', kind)
    return found(body, state, this.#clock, this.#reports.backlogs)
  }

  /** Every broker lists the wills and sessions periodically, to find those of dead brokers. */
  isBackground(kind: number): boolean {
    return kind === SWEEP || kind === InboxQuery.listWills || kind === InboxQuery.listSessions
  }

  /** The empty unsubscribe with which a broker renews the session of an idle client. */
  isRenewal(kind: number, body: Uint8Array): boolean {
    if (kind !== inboxCalls.unsubscribe.kind) return false
    const request = readMessage(v1.UnsubscribeRequest, body)
    return !(request instanceof KvError) && request.filters.length === 0
  }

  /** The sweeper's commands, and renewals. */
  isBackgroundCommand(kind: number, body: Uint8Array): boolean {
    if (kind === inboxCalls.delete.kind) return v1.DeleteSessionRequest.decode(body).expiredOnly
    return kind === InboxCommand.clear || kind === InboxCommand.expire || this.isRenewal(kind, body)
  }

  /** Keeps a client's keys in one range. */
  toSplitKey(key: Uint8Array, { start }: Boundary): Uint8Array | null {
    return besideEntity(key, start)
  }

  #checkInsert(body: Uint8Array): KvError | null {
    const request = readMessage(v1.RawInsertRequest, body)
    if (request instanceof KvError) return request
    const { messages, targets, nowMs, ignoresAbsence, create } = request
    const bytes = targets.reduce((sum, target) => sum + insertedBytes(messages, target), 0)
    // A new session needs the real time.
    this.#insert = { callerMs: nowMs, bytes, ignoresAbsence: ignoresAbsence && !create }
    return checkInsert(request) ?? checkCopies(this.#insert)
  }

  #completeInsert(body: Uint8Array): Uint8Array {
    const { callerMs } = this.#insert
    const always = v1.RawInsertRequest.encode(this.#admission()).finish()
    return withDefaults(toLeaderClock(body, callerBehindMs(callerMs, this.#clock)), {
      defaults: this.#defaults,
      always,
    })
  }

  /**
   * The times and allowances from which every replica decides whether a queue has room. At a `nowMs` of 1, no client is long
   * absent. Nothing has expired at that time either, which the caller's preceding insert has checked.
   */
  #admission(): v1.RawInsertRequest.$Properties {
    const clocks = twoClocks(this.#insert.callerMs, this.#clock)
    const { allowances } = this.#backlogs
    if (!this.#insert.ignoresAbsence || this.#limitsLongAbsent) return { ...clocks, ...allowances }
    const absentBacklogBytesMax = Math.min(allowances.absentBacklogBytesMax, this.#backlogs.longAbsentRoomBytes)
    return { nowMs: 1, callerMs: latestMs(clocks), ...allowances, absentBacklogBytesMax }
  }
}

/** The kind and codecs of a command or query. */
interface CallSpec<Request, Reply> {
  readonly kind: number
  readonly request: Decoder<Request>
  readonly reply: Encoder<Reply>
}

function clientCommand<Request extends ClientRequest, Reply>(
  { kind, request: decoder, reply }: CallSpec<Request, Reply>,
  run: (request: Request, keys: ClientKeys, state: RangeWriter) => Reply,
  checkFields: (request: Request, limits: TopicLimits) => KvError | null = () => null,
): [number, Command] {
  const command: Command = {
    check(body, limits) {
      const request = readMessage(decoder, body)
      return request instanceof KvError ? request : (checkClient(request) ?? checkFields(request, limits))
    },
    mutate(body, state, backlogs) {
      const request = decoder.decode(body)
      const keys = ClientKeys.of(request.tenant, request.client)
      if (!contains(state.boundary, keys.entity)) return outsideRange()
      const encoded = reply.encode(run(request, keys, state)).finish()
      if (backlogs.has(keys.session)) backlogs.noteAfterCommit(keys.session, readSession(keys, state), state)
      return encoded
    },
  }
  return [kind, command]
}

function clientQuery<Request extends ClientRequest, Reply>(
  { kind, request: decoder, reply }: CallSpec<Request, Reply>,
  run: (request: Request & TwoClocks, keys: ClientKeys, state: RangeReader) => Reply | Promise<Reply>,
  firstRead: 'session' | 'will' = 'session',
): [number, Query] {
  const query: Query = async (body, state, clock) => {
    const decoded = queryMessage(decoder, body)
    const request = Object.assign(decoded, twoClocks(decoded.nowMs ?? 0, clock))
    const keys = ClientKeys.of(request.tenant, request.client)
    const bad = checkClient(request) ?? (contains(state.boundary, keys.entity) ? null : outsideRange())
    if (bad) throw bad
    return reply.encode(await whenLoaded(state, [keys[firstRead]], () => run(request, keys, state))).finish()
  }
  return [kind, query]
}

function tenantQuery<Request extends { readonly tenant: string; readonly from: Uint8Array }, Reply>(
  decoder: Decoder<Request>,
  reply: Encoder<Reply>,
  run: (request: Request, state: RangeReader, clock: Clock) => Promise<Reply>,
): Query {
  return async (body, state, clock) => {
    const request = queryMessage(decoder, body)
    const bad = checkTenant(request.tenant) ?? checkCursor(request.from, tenantKey(request.tenant), state.boundary)
    if (bad) throw bad
    return reply.encode(await run(request, state, clock)).finish()
  }
}

const checkClient = ({ tenant, client }: ClientRequest): KvError | null =>
  checkTenant(tenant) ?? checkName('client', client)

function checkDeliver({ remove, release, releasePacket, limit }: v1.DeliverRequest): KvError | null {
  const largest = Math.max(remove.length, release.length, limit)
  return largest > itemsMax ? tooMany('messages', largest) : checkMarker('release packet', releasePacket.length)
}

function checkReceive({ release, published, accept }: v1.ReceiveRequest): KvError | null {
  const largest = Math.max(release.length, published.length, accept.length)
  return largest > itemsMax ? tooMany('packets', largest) : null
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

/** Also needed for look-ups, because an invalid filter can encode to the same key as a valid one. */
function checkFilters(filters: readonly string[], limits: TopicLimits): KvError | null {
  for (const filter of filters) {
    const bad = checkFilter(filter, limits)
    if (bad) return bad
  }
  return null
}

/** Converts the messages' expiry times from the caller's clock to the leader's. */
function toLeaderClock(body: Uint8Array, behindMs: number): Uint8Array {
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
  for (const { client, messages: indexes, filter } of targets) {
    const bad =
      checkClient({ tenant, client: client ?? '' }) ?? checkFilters(filter ? [filter] : [], passingTopicLimits)
    if (bad) return bad
    if (indexes?.some((at) => at >= messages.length)) {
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
