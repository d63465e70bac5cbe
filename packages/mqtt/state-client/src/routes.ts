/** Client for dist.worker: subscription routes. See proto/basekv/v1/dist.proto for requests and replies. */
import { compareKeys } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import {
  beyondRange,
  entityKey,
  pathOf,
  type SkipScanOptions,
  stateLimits,
  tenantKey,
  TopicTree,
} from '@base-kv/topics'
import { inParts } from './in-parts.ts'
import { pageWithSome } from './pages.ts'
import { DistCommand, DistQuery } from './service-kinds.ts'
import { Incarnations } from './shared-topic.ts'
import type { StateCaller } from './state-caller.ts'
import { consistencyOf } from './consistency.ts'

const RANGES_AT_ONCE = 8

/** Joins the replies from consecutive start keys into one page, stopping at the first gap. */
function joined(
  places: readonly Uint8Array[],
  replies: readonly v1.MatchTopicsReply.$Properties[],
  limit: number,
): v1.MatchTopicsReply.$Properties {
  const routes: v1.MatchedRoute.$Properties[] = []
  let next: Uint8Array | null | undefined
  for (const [at, reply] of replies.entries()) {
    const more = reply.routes ?? []
    const follows = at === 0 || (next?.length && compareKeys(next, places[at] as Uint8Array) === 0)
    if (!follows || (routes.length > 0 && routes.length + more.length > limit)) break
    routes.push(...more)
    next = reply.next
  }
  return { routes, next: next ?? null }
}

export class Routes {
  /** For this caller's changes to shared subscriptions. */
  readonly incarnations = new Incarnations()
  readonly #caller: StateCaller

  constructor(caller: StateCaller) {
    this.#caller = caller
  }

  add(request: v1.ChangeRoutesRequest.$Properties): Promise<v1.ChangeRoutesReply.$Properties> {
    return this.#change(DistCommand.add, request)
  }

  remove(request: v1.ChangeRoutesRequest.$Properties): Promise<v1.ChangeRoutesReply.$Properties> {
    return this.#change(DistCommand.remove, request)
  }

  /** Returns one page. Pass its `next` as `from` to continue. */
  match(request: v1.MatchTopicsRequest.$Properties): Promise<v1.MatchTopicsReply.$Properties> {
    const tenant = request.tenant ?? ''
    const walk = new TopicTree<null>()
    for (const topic of request.topics ?? []) walk.set(pathOf(topic), null)
    const search = { prefix: tenantKey(tenant), walk }
    const ask = async (from: Uint8Array): Promise<v1.MatchTopicsReply.$Properties> =>
      v1.MatchTopicsReply.decode(await this.#query(DistQuery.match, from, v1.MatchTopicsRequest, request))
    return pageWithSome(
      request.from?.length ? request.from : entityKey(tenant, walk.start ?? ''),
      async (from) => {
        const places = [from, ...this.#laterStartKeys(from, search)]
        return joined(places, await Promise.all(places.map(ask)), request.limit || stateLimits.itemsMax)
      },
      ({ routes }) => !routes?.length,
    )
  }

  /** The start keys of the search in later ranges. Few of them have matches, and querying them concurrently adds no latency. */
  #laterStartKeys(from: Uint8Array, search: SkipScanOptions): Uint8Array[] {
    const places: Uint8Array[] = []
    for (let place: Uint8Array | null = from; place !== null && places.length < RANGES_AT_ONCE;) {
      const boundary = this.#caller.boundaryOf(place)
      place = boundary && beyondRange(boundary.end, search)
      if (place !== null) places.push(place)
    }
    return places
  }

  /** Returns one page. Pass its `next` as `from` to continue. */
  list(request: v1.ListRoutesRequest.$Properties): Promise<v1.ListRoutesReply.$Properties> {
    const { tenant, filter, from: begun } = request
    const start = filter ? entityKey(tenant ?? '', pathOf(filter)) : tenantKey(tenant ?? '')
    return pageWithSome(
      begun?.length ? begun : start,
      async (from) => v1.ListRoutesReply.decode(await this.#query(DistQuery.list, from, v1.ListRoutesRequest, request)),
      ({ routes }) => !routes?.length,
    )
  }

  #query<Request extends { consistency?: v1.Consistency | null }>(
    kind: number,
    from: Uint8Array,
    codec: { encode(message: Request & { from: Uint8Array }): { finish(): Uint8Array } },
    request: Request,
  ): Promise<Uint8Array> {
    const body = codec.encode({ ...request, from }).finish()
    const anyReplica = kind === DistQuery.match
    return this.#caller.call({ key: from, kind, write: false, consistency: consistencyOf(request), anyReplica, body })
  }

  async #change(
    kind: number,
    { routes, ...request }: v1.ChangeRoutesRequest.$Properties,
  ): Promise<v1.ChangeRoutesReply.$Properties> {
    const nowMs = request.nowMs || this.#caller.wallMs()
    const results = await inParts(routes ?? [], {
      keyOf: ({ filter }) => entityKey(request.tenant ?? '', pathOf(filter ?? '')),
      boundaryOf: (key) => this.#caller.boundaryOf(key),
      send: async (key, part) => {
        const body = v1.ChangeRoutesRequest.encode({ ...request, nowMs, routes: part }).finish()
        return v1.ChangeRoutesReply.decode(await this.#caller.call({ key, kind, write: true, body })).results
      },
      isElsewhere: (result) => result === v1.RouteResult.ROUTE_ELSEWHERE,
    })
    return { results }
  }
}
