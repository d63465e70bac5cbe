/** dist.worker: stores routes from topic filters to receivers, and finds those that match a topic. */
import { type Boundary, type Clock, contains, keyAfter, KvError, prefixEnd, unknownKind } from '@base-kv/base'
import { DistCommand, DistQuery, SWEEP } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import { type Coprocessor, type RangeReader, type RangeWriter, unknownCommand } from '@base-kv/range'
import {
  withDefaults,
  isFirstStep,
  outsideRange,
  queryMessage,
  readMessage,
  checkCursor,
  SweepIndex,
} from '@base-kv/service-common'
import {
  besideEntity,
  checkFilter,
  checkName,
  checkTenant,
  checkTopic,
  entityKey,
  passingTopicLimits,
  pathOf,
  readEntityKey,
  stateLimits,
  tenantKey,
  textOfBytes,
  type TopicLimits,
} from '@base-kv/topics'
import { type ChangedRecord, changeRoutes, GROUP_MEMBERS_MAX } from './change-routes.ts'
import { HIGH_FAN_OUT_RECEIVERS, HighFanOutFilters } from './high-fan-out.ts'
import { FilterShapes } from './filter-shapes.ts'
import { findExpiredTombstones, forgetRemovals } from './forget-removals.ts'
import { MatchCache } from './match-cache.ts'
import { matchTopics } from './match-topics.ts'
import { type Route, routesIn } from './route-record.ts'

const { itemsMax, nameBytesMax, topicsMax } = stateLimits

export interface DistDefaults {
  /** Used if the request gives no limit. */
  readonly groupMembersMax: number
  /** Number of receivers at which a filter qualifies for its own range. */
  readonly crowdReceivers: number
}

export const distDefaults: DistDefaults = { groupMembersMax: GROUP_MEMBERS_MAX, crowdReceivers: HIGH_FAN_OUT_RECEIVERS }

export interface DistOptions extends DistDefaults {
  readonly topics: TopicLimits
}

const KNOWN: ReadonlySet<number> = new Set(Object.values(DistCommand))

export class DistCoprocessor implements Coprocessor {
  readonly #limits: TopicLimits
  readonly #defaults: Uint8Array
  readonly #clock: Clock
  readonly #cache = new MatchCache()
  readonly #shapes = new SweepIndex(() => new FilterShapes())
  readonly #highFanOut: HighFanOutFilters

  constructor({ topics, groupMembersMax, crowdReceivers }: DistOptions, { clock }: { readonly clock: Clock }) {
    this.#limits = topics
    this.#defaults = v1.ChangeRoutesRequest.encode({ groupMembersMax }).finish()
    this.#clock = clock
    this.#highFanOut = new HighFanOutFilters(crowdReceivers)
  }

  reset(): void {
    this.#cache.clear()
    this.#shapes.clear()
    this.#highFanOut.clear()
  }

  get inDemand(): readonly Uint8Array[] {
    return this.#highFanOut.keys
  }

  isFollowerQuery(kind: number): boolean {
    return kind === DistQuery.match
  }

  freesSpace(kind: number, body?: Uint8Array): boolean {
    if (kind === DistCommand.add) return body !== undefined && v1.ChangeRoutesRequest.decode(body).rewrites
    return kind === DistCommand.remove || kind === DistCommand.forget
  }

  check(kind: number, body: Uint8Array): KvError | null {
    switch (kind) {
      case DistCommand.add:
      case DistCommand.remove: {
        const request = readMessage(v1.ChangeRoutesRequest, body)
        return request instanceof KvError ? request : this.#checkRoutes(request)
      }
      case DistCommand.forget: {
        const request = readMessage(v1.ForgetRoutesRequest, body)
        return request instanceof KvError ? request : null
      }
      default:
        return unknownKind('dist.worker', 'command', kind)
    }
  }

  complete(kind: number, body: Uint8Array): Uint8Array {
    if (kind === DistCommand.forget) return body
    const always = v1.ChangeRoutesRequest.encode({ nowMs: this.#clock.wallMs() }).finish()
    return withDefaults(body, { defaults: this.#defaults, always })
  }

  mutate(kind: number, body: Uint8Array, state: RangeWriter): Uint8Array | KvError {
    return this.#apply(kind, body, state)
  }

  #apply(kind: number, body: Uint8Array, state: RangeWriter): Uint8Array | KvError {
    if (!KNOWN.has(kind)) throw unknownCommand(kind)
    const records: ChangedRecord[] = []
    const changed = (record: ChangedRecord): void => void records.push(record)
    const answer =
      kind === DistCommand.forget
        ? forgetRemovals(v1.ForgetRoutesRequest.decode(body), state)
        : changeRoutes(v1.ChangeRoutesRequest.decode(body), kind === DistCommand.remove, { state, changed })
    if (records.length > 0) state.afterCommit(() => records.forEach((record) => this.#patch(record)))
    return answer
  }

  mayRead(): boolean {
    return true
  }

  /** Commands affect nothing but the state and their hooks, which need not hold for the `mutate` of a subclass. */
  rehearse(kind: number, body: Uint8Array, state: RangeWriter): void {
    this.#apply(kind, body, state)
  }

  async query(kind: number, body: Uint8Array, state: RangeReader): Promise<Uint8Array> {
    switch (kind) {
      case DistQuery.match: {
        const request = queryMessage(v1.MatchTopicsRequest, body)
        const bad = this.#checkMatch(request) ?? checkCursor(request.from, tenantKey(request.tenant), state.boundary)
        if (bad) throw bad
        return matchTopics(request, state, {
          cache: this.#cache,
          shapes: this.#shapes,
          highFanOut: this.#highFanOut,
        })
      }
      case DistQuery.list: {
        const request = queryMessage(v1.ListRoutesRequest, body)
        const { tenant, filter, from } = request
        const bad =
          checkTenant(tenant) ??
          (filter ? checkFilter(filter, passingTopicLimits) : null) ??
          checkCursor(from, listedKey(request), state.boundary)
        if (bad) throw bad
        return listRoutes(request, state)
      }
      case SWEEP: {
        const request = queryMessage(v1.SweepRequest, body)
        if (!contains(state.boundary, request.from)) throw outsideRange()
        if (isFirstStep(request.from, state.boundary)) this.#highFanOut.rotate()
        return findExpiredTombstones(request, state, this.#shapes.step(request.from, state.boundary))
      }
      default:
        throw unknownKind('dist.worker', 'query', kind)
    }
  }

  isBackground(kind: number): boolean {
    return kind === SWEEP
  }

  isBackgroundCommand(kind: number): boolean {
    return kind === DistCommand.forget
  }

  /** The routes of one filter stay together. */
  toSplitKey(key: Uint8Array, { start }: Boundary): Uint8Array | null {
    return besideEntity(key, start)
  }

  #patch({ key, value }: ChangedRecord): void {
    const { tenant, path, rest } = readEntityKey(textOfBytes(key))
    const text = path + rest
    if (value) this.#shapes.add({ tenant, path })
    this.#cache.changed(tenant, { text, routes: value ? routesIn(text, value) : [] })
  }

  #checkRoutes({ tenant, routes }: v1.ChangeRoutesRequest): KvError | null {
    const bad = checkTenant(tenant)
    if (bad) return bad
    if (!routes?.length) return new KvError('BadRequest', 'the request has no routes')
    if (routes.length > itemsMax) {
      return new KvError('BadRequest', `${routes.length} routes at once, the limit is ${itemsMax}`)
    }
    for (const route of routes) {
      const wrong = this.#checkRoute(route)
      if (wrong) return wrong
    }
    return null
  }

  #checkRoute({ filter, receiver, group, options }: Route): KvError | null {
    const bad =
      checkFilter(filter ?? '', this.#limits) ??
      checkName('receiver', receiver ?? '') ??
      (group ? checkName('group', group) : null)
    if (bad) return bad
    if ((options?.length ?? 0) <= nameBytesMax) return null
    return new KvError('BadRequest', `options of ${options?.length} bytes, the limit is ${nameBytesMax}`)
  }

  #checkMatch({ tenant, topics }: v1.MatchTopicsRequest): KvError | null {
    const bad = checkTenant(tenant)
    if (bad) return bad
    if (!topics?.length) return new KvError('BadRequest', 'the request has no topics')
    if (topics.length > topicsMax) {
      return new KvError('BadRequest', `${topics.length} topics at once, the limit is ${topicsMax}`)
    }
    for (const topic of topics) {
      const wrong = checkTopic(topic, this.#limits)
      if (wrong) return wrong
    }
    return null
  }
}

/** The key prefix of all routes to list. */
const listedKey = ({ tenant, filter }: v1.ListRoutesRequest): Uint8Array =>
  filter ? entityKey(tenant, pathOf(filter)) : tenantKey(tenant)

/** Returns one page, with the same limit as `matchTopics`. */
async function listRoutes(request: v1.ListRoutesRequest, state: RangeReader): Promise<Uint8Array> {
  const { tenant, from, limit } = request
  const most = Math.min(limit || itemsMax, itemsMax)
  const end = prefixEnd(listedKey(request))
  const { length } = tenantKey(tenant)
  await using view = state.readView()
  await using pages = view.scan('user', { start: from, end, pagePairs: most })
  const routes: Route[] = []
  let last: Uint8Array | null = null
  for (const [key, value] of await pages.next()) {
    routes.push(...routesIn(textOfBytes(key, length), value))
    last = key
    if (routes.length >= most) break
  }
  const beyond = state.boundary.end
  const isPast = beyond === null || !contains({ start: null, end }, beyond)
  const next = last ? keyAfter(last) : isPast ? null : beyond
  return v1.ListRoutesReply.encode({ routes, next }).finish()
}
