/** Client for inbox.store: persistent sessions. See proto/basekv/v1/inbox.proto for requests and replies. */
import { compareEnds, prefixEnd } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { entityKey, nameText, stateLimits, tenantKey } from '@base-kv/topics'
import { consistencyOf } from './consistency.ts'
import { deliveryCalls, type InboxCall, inboxCalls, InboxCommand, InboxQuery, type OfClient } from './inbox-calls.ts'
import { inParts } from './in-parts.ts'
import { type Page, pageWithSome } from './pages.ts'
import type { PublishId } from './seen-tokens.ts'
import type { Decoder, Encoder, StateCaller } from './state-caller.ts'

const keyOf = ({ tenant, client }: OfClient): Uint8Array => entityKey(tenant ?? '', nameText(client ?? ''))

/** Bytes that an insert writes for one target, counted against `stateLimits.insertBytesMax`. */
export function insertedBytes(
  messages: readonly Uint8Array[],
  { messages: places }: v1.InsertTarget.$Properties,
): number {
  let bytes = 0
  for (const at of places ?? []) bytes += stateLimits.copyBytes + (messages[at]?.length ?? 0)
  return bytes
}

/** Keeps only the messages that these targets refer to, and renumbers the references. */
function withReferencedMessages(
  messages: readonly Uint8Array[],
  targets: readonly v1.InsertTarget.$Properties[],
): { readonly messages: Uint8Array[]; readonly targets: v1.InsertTarget.$Properties[] } {
  const wanted: Uint8Array[] = []
  const places = new Map<number, number>()
  const placeOf = (at: number): number => {
    const known = places.get(at)
    if (known !== undefined) return known
    const message = messages[at]
    // Keep the reference invalid, so that the service rejects it.
    if (message === undefined) return messages.length
    places.set(at, wanted.length)
    return wanted.push(message) - 1
  }
  return { targets: targets.map((one) => ({ ...one, messages: one.messages?.map(placeOf) ?? [] })), messages: wanted }
}

export interface InsertTarget extends v1.InsertTarget.$Properties {
  readonly id?: PublishId | undefined
}

export interface InsertRequest extends Omit<v1.InsertRequest.$Properties, 'targets'> {
  readonly targets?: InsertTarget[] | null
}

/** What became of one target's messages. */
export interface Inserted {
  readonly result: v1.InboxResult
  /** See `RawInsertReply`. */
  readonly accepted: Readonly<Record<'incarnation' | 'sequence' | 'count', number>>
}

type EncodedInsert = Omit<v1.RawInsertRequest.$Properties, 'messages' | 'targets'> & { readonly messages: Uint8Array[] }

/** Joins the results of two inserts for one target. If both have added messages, their positions need not be consecutive. */
function continuing(first: Inserted['accepted'], second: Inserted): Inserted {
  if (first.count === 0) return second
  const count = first.count + second.accepted.count
  return { result: second.result, accepted: count === first.count ? first : { incarnation: 0, sequence: 0, count } }
}

interface PageCodecs<Request, Reply> {
  readonly codec: Encoder<Request>
  readonly reply: Decoder<Reply>
  isEmpty(reply: Reply): boolean
}

export class Inboxes {
  readonly #caller: StateCaller

  constructor(caller: StateCaller) {
    this.#caller = caller
  }

  readonly attach = this.#method(inboxCalls.attach)
  readonly detach = this.#method(inboxCalls.detach)
  readonly delete = this.#method(inboxCalls.delete)
  readonly subscribe = this.#method(inboxCalls.subscribe)
  readonly unsubscribe = this.#method(inboxCalls.unsubscribe)
  readonly update = this.#method(inboxCalls.update)
  readonly acknowledge = this.#method(inboxCalls.acknowledge)
  readonly putIncoming = this.#method(inboxCalls.putIncoming)
  readonly deleteIncoming = this.#method(inboxCalls.deleteIncoming)
  readonly putWill = this.#method(inboxCalls.putWill)
  readonly takeWill = this.#method(inboxCalls.takeWill)
  readonly fetch = this.#method(inboxCalls.fetch)
  readonly getIncoming = this.#method(inboxCalls.getIncoming)
  readonly getWill = this.#method(inboxCalls.getWill)
  readonly getSession = this.#method(inboxCalls.getSession)
  /** See `DeliverRequest` in raw.proto. */
  readonly deliver = this.#method(deliveryCalls.deliver)
  /** See `ReceiveRequest` in raw.proto. */
  readonly receive = this.#method(deliveryCalls.receive)

  /** Executes a per-client operation. */
  async call<Request extends OfClient, Decoded extends Request, Reply>(
    { kind, write, request, reply }: InboxCall<Request, Decoded, Reply>,
    message: Request,
  ): Promise<Reply> {
    const body = request.encode({ ...message, nowMs: message.nowMs || this.#caller.wallMs() }).finish()
    const consistency = consistencyOf(message)
    return reply.decode(await this.#caller.call({ key: keyOf(message), kind, write, consistency, body }))
  }

  /** Removes messages in bounded steps. If interrupted, the next commit removes the rest. */
  async commit(request: v1.CommitRequest.$Properties): Promise<v1.CommitReply.$Properties> {
    for (;;) {
      const reply = await this.call(inboxCalls.commit, request)
      if (!reply.hasMore) return reply
    }
  }

  /** Enqueues messages. Targets with an `id` are deduplicated. */
  async insert(request: InsertRequest): Promise<v1.InsertReply.$Properties> {
    return { results: (await this.enqueue(request)).map(({ result }) => result) }
  }

  /**
   * Like `insert`, with the positions of the messages.
   *
   * An insert has one time for all its targets, which decides both what has expired and which clients are long absent. With
   * `ignoresAbsence`, the messages that queues refuse are therefore sent again, in an insert for which the leader logs a time
   * at which no client is long absent. Only that second refusal counts as a dropped message.
   * @param ignoresAbsence the backlogs of long absent clients grow too. All messages must have QoS 1 or 2.
   */
  async enqueue({ targets, ...request }: InsertRequest, { ignoresAbsence = false } = {}): Promise<Inserted[]> {
    const messages = (request.messages ?? []).map((message) => v1.QueuedMessage.encode(message).finish())
    const insert = { ...request, messages, nowMs: request.nowMs || this.#caller.wallMs() }
    return this.#inParts(insert, targets ?? [], (key, part) =>
      ignoresAbsence ? this.#sendTwice(key, insert, part) : this.#send(key, insert, part),
    )
  }

  #inParts(
    { tenant, messages }: EncodedInsert,
    targets: readonly InsertTarget[],
    send: (key: Uint8Array, part: InsertTarget[]) => Promise<Inserted[]>,
  ): Promise<Inserted[]> {
    return inParts(targets, {
      keyOf: ({ client }) => entityKey(tenant ?? '', nameText(client ?? '')),
      boundaryOf: (key) => this.#caller.boundaryOf(key),
      send,
      isElsewhere: ({ result }) => result === v1.InboxResult.INBOX_ELSEWHERE,
      bytesOf: (target) => insertedBytes(messages, target),
    })
  }

  /** Both inserts end before the next part begins, so that no later message overtakes a refused one. */
  async #sendTwice(key: Uint8Array, insert: EncodedInsert, targets: readonly InsertTarget[]): Promise<Inserted[]> {
    const results = await this.#send(
      key,
      insert,
      targets.map((one) => ({ ...one, hasAlternative: true })),
    )
    const refused = targets.flatMap((target, at) => {
      const { result, accepted } = results[at] as Inserted
      if (result !== v1.InboxResult.LIMIT_REACHED) return []
      return { at, accepted, rest: { ...target, messages: target.messages?.slice(accepted.count) ?? [] } }
    })
    if (refused.length === 0) return results
    const second = { ...insert, ignoresAbsence: true }
    const retried = await this.#inParts(
      second,
      refused.map(({ rest }) => rest),
      (partKey, part) => this.#send(partKey, second, part),
    )
    for (const [index, { at, accepted }] of refused.entries())
      results[at] = continuing(accepted, retried[index] as Inserted)
    return results
  }

  async #send(key: Uint8Array, insert: EncodedInsert, targets: readonly InsertTarget[]): Promise<Inserted[]> {
    const body = v1.RawInsertRequest.encode({ ...insert, ...withReferencedMessages(insert.messages, targets) }).finish()
    const { results, incarnations, sequences, counts } = v1.RawInsertReply.decode(
      await this.#insertPart(key, body, targets),
    )
    return results.map((result, at) => ({
      result,
      accepted: { incarnation: incarnations[at] ?? 0, sequence: sequences[at] ?? 0, count: counts[at] ?? 0 },
    }))
  }

  #insertPart(key: Uint8Array, insert: Uint8Array, targets: readonly InsertTarget[]): Promise<Uint8Array> {
    if (!targets.some(({ id }) => id))
      return this.#caller.call({ key, kind: InboxCommand.insert, write: true, body: insert })
    const body = v1.InsertOnceRequest.encode({ insert, ids: targets.map(({ id }) => id ?? {}) }).finish()
    return this.#caller.call({ key, kind: InboxCommand.insertOnce, write: true, body })
  }

  /**
   * Returns one page of wills.
   * @param passOver if given, receives the error of an unavailable range, which is skipped if its end key is known
   */
  listWills(
    request: v1.ListWillsRequest.$Properties,
    passOver?: (thrown: unknown) => void,
  ): Promise<v1.ListWillsReply.$Properties> {
    const isEmpty = ({ wills }: v1.ListWillsReply.$Properties) => !wills?.length
    const codecs = { codec: v1.ListWillsRequest, reply: v1.ListWillsReply, isEmpty }
    return this.#page(InboxQuery.listWills, request, codecs, passOver)
  }

  /**
   * Returns one page. Pass its `next` as `from` to continue.
   * @param passOver as for `listWills`
   */
  listSessions(
    request: v1.ListSessionsRequest.$Properties,
    passOver?: (thrown: unknown) => void,
  ): Promise<v1.ListSessionsReply.$Properties> {
    const isEmpty = ({ sessions }: v1.ListSessionsReply.$Properties) => !sessions?.length
    const codecs = { codec: v1.ListSessionsRequest, reply: v1.ListSessionsReply, isEmpty }
    return this.#page(InboxQuery.listSessions, request, codecs, passOver)
  }

  #page<Request extends { readonly tenant?: string | null; readonly from?: Uint8Array | null }, Reply extends Page>(
    kind: number,
    request: Request,
    { codec, reply, isEmpty }: PageCodecs<Request, Reply>,
    passOver?: (thrown: unknown) => void,
  ): Promise<Reply> {
    const start = tenantKey(request.tenant ?? '')
    const ask = async (from: Uint8Array): Promise<Reply> => {
      const body = codec.encode({ ...request, from }).finish()
      try {
        return reply.decode(await this.#caller.call({ key: from, kind, write: false, body }))
      } catch (thrown) {
        const boundary = this.#caller.boundaryOf(from)
        if (!passOver || !boundary) throw thrown
        passOver(thrown)
        const isLast = compareEnds(boundary.end, prefixEnd(start)) >= 0
        return { ...reply.decode(new Uint8Array(0)), next: isLast ? null : boundary.end }
      }
    }
    return pageWithSome(request.from?.length ? request.from : start, ask, isEmpty)
  }

  #method<Request extends OfClient, Decoded extends Request, Reply>(
    call: InboxCall<Request, Decoded, Reply>,
  ): (message: Request) => Promise<Reply> {
    return (message) => this.call(call, message)
  }
}
