/** retain.store: the last message of each topic. A key is a tenant's topic; a filter finds its topics without reading others. */
import { type Boundary, type Clock, contains, KvError, prefixEnd, unknownKind } from '@base-kv/base'
import { RetainCommand, RetainQuery, SWEEP } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import { type Coprocessor, type RangeReader, type RangeWriter, unknownCommand } from '@base-kv/range'
import {
  callerBehindMs,
  type EndStep,
  findGarbage,
  moveExpiry,
  outsideRange,
  queryMessage,
  readMessage,
  checkCursor,
  startPage,
  SweepIndex,
} from '@base-kv/service-common'
import {
  besideEntity,
  beyondRange,
  checkFilter,
  checkTenant,
  checkTopic,
  entityKey,
  levelsOf,
  pathOf,
  readEntityKey,
  stateLimits,
  tenantKey,
  textOfBytes,
  type TopicLimits,
  topicOf,
  TopicsOfFilter,
} from '@base-kv/topics'
import { isWild, MatchRetained, type Memory } from './match-retained.ts'
import { TopicLevelCache } from './topic-level-cache.ts'
import { checkReplace, completeReplace, replace, type TopicIndex } from './replace.ts'
import { TopicTails } from './topic-tails.ts'

const { itemsMax } = stateLimits
const PAGE_MESSAGES = 100
/** A page ends once it reaches this size. A single message may be larger. */
const PAGE_BYTES = 1024 * 1024

const NO_INDEX: TopicIndex = { added() {}, removed() {} }

export class RetainCoprocessor implements Coprocessor {
  readonly #limits: TopicLimits
  readonly #clock: Clock
  readonly #names = new TopicLevelCache()
  readonly #tails = new SweepIndex(() => new TopicTails())

  readonly #index: TopicIndex = {
    added: (tenant, path) => {
      this.#names.add(tenant, path)
      this.#tails.add({ tenant, path })
    },
    removed: (tenant, path) => this.#names.remove(tenant, path),
  }

  constructor({ topics }: { readonly topics: TopicLimits }, { clock }: { readonly clock: Clock }) {
    this.#limits = topics
    this.#clock = clock
  }

  reset(): void {
    this.#names.clear()
    this.#tails.clear()
  }

  freesSpace(kind: number, body: Uint8Array): boolean {
    if (kind === RetainCommand.replace) return !v1.ReplaceRetainedRequest.decode(body).message?.packet?.length
    if (kind !== RetainCommand.retain) return kind === RetainCommand.expire
    return v1.RetainRequest.decode(body).messages.every(({ packet }) => !packet?.length)
  }

  check(kind: number, body: Uint8Array): KvError | null {
    if (kind === RetainCommand.replace) return checkReplace(body, this.#limits)
    if (kind === RetainCommand.expire) {
      const request = readMessage(v1.ExpireRetainedRequest, body)
      return request instanceof KvError ? request : null
    }
    if (kind !== RetainCommand.retain) return unknownKind('retain.store', 'command', kind)
    const request = readMessage(v1.RetainRequest, body)
    if (request instanceof KvError) return request
    const { tenant, messages } = request
    if (messages.length === 0) return new KvError('BadRequest', 'the request has no messages')
    if (messages.length > itemsMax) {
      return new KvError('BadRequest', `${messages.length} messages at once, the limit is ${itemsMax}`)
    }
    for (const { topic } of messages) {
      const bad = checkTenant(tenant) ?? checkTopic(topic ?? '', this.#limits)
      if (bad) return bad
    }
    return null
  }

  /** Converts the caller's times to this node's clock. */
  complete(kind: number, body: Uint8Array): Uint8Array {
    if (kind === RetainCommand.replace) return completeReplace(body, this.#clock)
    if (kind !== RetainCommand.retain) return body
    const request = v1.RetainRequest.decode(body)
    const behindMs = callerBehindMs(request.nowMs, this.#clock)
    return behindMs && moveExpiry(request.messages, behindMs) ? v1.RetainRequest.encode(request).finish() : body
  }

  mutate(kind: number, body: Uint8Array, state: RangeWriter): Uint8Array | KvError {
    switch (kind) {
      case RetainCommand.expire:
        return expire(v1.ExpireRetainedRequest.decode(body), state, this.#index)
      case RetainCommand.replace:
        return replace(v1.ReplaceRetainedRequest.decode(body), state, this.#index)
      case RetainCommand.retain:
        return retain(v1.RetainRequest.decode(body), state, this.#index)
      default:
        throw unknownCommand(kind)
    }
  }

  mayRead(kind: number): boolean {
    return kind === RetainCommand.expire || kind === RetainCommand.replace
  }

  rehearse(kind: number, body: Uint8Array, state: RangeWriter): void {
    if (kind === RetainCommand.replace) replace(v1.ReplaceRetainedRequest.decode(body), state, NO_INDEX)
    else expire(v1.ExpireRetainedRequest.decode(body), state, NO_INDEX)
  }

  async query(kind: number, body: Uint8Array, state: RangeReader): Promise<Uint8Array> {
    if (kind === SWEEP) {
      const request = queryMessage(v1.SweepRequest, body)
      if (!contains(state.boundary, request.from)) throw outsideRange()
      return findExpired(request, state, this.#tails.step(request.from, state.boundary))
    }
    if (kind !== RetainQuery.match) throw unknownKind('retain.store', 'query', kind)
    const request = queryMessage(v1.MatchRetainedRequest, body)
    const { tenant, filter, from } = request
    const bad =
      checkTenant(tenant) ?? checkFilter(filter, this.#limits) ?? checkCursor(from, tenantKey(tenant), state.boundary)
    if (bad) throw bad
    request.nowMs = this.#clock.wallMs()
    return match(request, state, { names: this.#names, tails: this.#tails.known }, startPage(this.#clock))
  }

  isBackground(kind: number): boolean {
    return kind === SWEEP
  }

  isBackgroundCommand(kind: number): boolean {
    return kind === RetainCommand.expire
  }

  /** Topics are independent, so a range can split between any two, but not inside a key. */
  toSplitKey(key: Uint8Array, { start }: Boundary): Uint8Array | null {
    return besideEntity(key, start)
  }
}

function retain({ tenant, messages }: v1.RetainRequest, state: RangeWriter, index: TopicIndex): Uint8Array | KvError {
  const entries = messages.map((message) => {
    const path = pathOf(message.topic ?? '')
    return { message, path, key: entityKey(tenant, path) }
  })
  if (entries[0] && !contains(state.boundary, entries[0].key)) return outsideRange()
  const results = entries.map(({ message: { packet, expiresMs }, path, key }) => {
    if (!contains(state.boundary, key)) return v1.RetainResult.RETAIN_ELSEWHERE
    if (packet?.length) {
      state.put(key, v1.StoredRetained.encode({ packet, expiresMs: expiresMs ?? 0 }).finish())
      index.added(tenant, path)
    } else {
      state.delete(key)
      index.removed(tenant, path)
    }
    return v1.RetainResult.RETAIN_DONE
  })
  return v1.RetainReply.encode({ results }).finish()
}

async function match(
  request: v1.MatchRetainedRequest,
  state: RangeReader,
  memory: Memory,
  isLate: () => boolean,
): Promise<Uint8Array> {
  const { tenant, filter, from, nowMs } = request
  const limit = Math.min(request.limit || PAGE_MESSAGES, itemsMax)
  const path = pathOf(filter)
  const search = { prefix: tenantKey(tenant), walk: new TopicsOfFilter(path) }
  const { start, end } = search.walk
  // The caller follows the pages through every range that could hold a matching topic.
  state.needs?.({
    start: entityKey(tenant, start),
    end: end === null ? prefixEnd(search.prefix) : entityKey(tenant, end),
  })
  const messages: v1.RetainedMessage.$Properties[] = []
  let bytes = 0
  // One topic gets no cursor, because a broker would take the empty page after it for the removal of the message.
  const page = (next: Uint8Array | null): Uint8Array =>
    v1.MatchRetainedReply.encode({ messages, next: levelsOf(path).some(isWild) ? next : null, nowMs }).finish()
  const pageUpTo = (text: string): Uint8Array =>
    page(Buffer.concat([search.prefix, Buffer.from(`${text}\0`, 'latin1')]))
  const cursor = from.length > search.prefix.length ? textOfBytes(from, search.prefix.length) : ''
  const found = new MatchRetained({ tenant, filter: path, from: cursor, most: limit, isLate }, state, memory)
  for await (const some of found.topics()) {
    for (const { text, path, value } of some) {
      if (value.length === 0) continue
      const { packet, expiresMs, version } = v1.StoredRetained.decode(value)
      if (packet.length === 0) continue
      if (isOver(expiresMs, nowMs)) continue
      messages.push({ topic: topicOf(path), packet, expiresMs, version })
      bytes += value.length
      if (messages.length >= limit || bytes >= PAGE_BYTES) return pageUpTo(text)
    }
    const last = some.at(-1)
    if (last && isLate()) return pageUpTo(last.text)
  }
  return page(beyondRange(state.boundary.end, search))
}

const isOver = (expiresMs: number, nowMs: number): boolean => expiresMs > 0 && expiresMs <= nowMs

function findExpired({ from, nowMs }: v1.SweepRequest, state: RangeReader, endStep: EndStep): Promise<Uint8Array> {
  return findGarbage(state, from, endStep, {
    isGarbage: (_key, value) => isOver(v1.StoredRetained.decode(value).expiresMs, nowMs),
    command: (keys) => ({
      kind: RetainCommand.expire,
      body: v1.ExpireRetainedRequest.encode({ keys, nowMs }).finish(),
    }),
  })
}

/** Rechecks each expiry, because a newer message may have been written since the scan. */
function expire({ keys, nowMs }: v1.ExpireRetainedRequest, state: RangeWriter, index: TopicIndex): Uint8Array {
  for (const key of keys) {
    const value = contains(state.boundary, key) ? state.get(key) : undefined
    if (value === undefined || !isOver(v1.StoredRetained.decode(value).expiresMs, nowMs)) continue
    state.delete(key)
    const { tenant, path } = readEntityKey(textOfBytes(key))
    index.removed(tenant, path)
  }
  return new Uint8Array(0)
}
