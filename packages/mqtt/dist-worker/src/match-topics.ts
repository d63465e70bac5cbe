/** Finds the routes of topics: in the cache for a repeated single topic, otherwise by reading only matching keys. */
import { type Boundary, compareStarts, contains, prefixEnd } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { type RangeReader, whenLoaded } from '@base-kv/range'
import { viewPages } from '@base-kv/service-common'
import {
  belowLevels,
  beyondRange,
  entityText,
  matchingFilters,
  inOrder,
  levelsOf,
  pathIn,
  pathOf,
  type PathText,
  type Search,
  skipScan,
  type SkipScanOptions,
  stateLimits,
  tenantKey,
  textOfBytes,
  TopicTree,
  type Walk,
} from '@base-kv/topics'
import type { HighFanOutFilters } from './high-fan-out.ts'
import type { FilterShapes } from './filter-shapes.ts'
import type { MatchCache, RecordRoutes } from './match-cache.ts'
import { readFilter, type Route, routesIn } from './route-record.ts'

/** The number of filters that match a seven-level topic. Reading them all takes half a millisecond, and most reads miss. */
const FILTERS_READ = 383
/** Records of one filter per page. */
const RECORDS_READ = 512

type View = ReturnType<RangeReader['readView']>

/** A replica's in-memory indexes. */
export interface Memory {
  readonly cache: MatchCache
  /** Each sweep replaces `known`, so do not keep it across a wait. It is null until the first sweep has finished. */
  readonly shapes: { readonly known: FilterShapes | null }
  readonly highFanOut: HighFanOutFilters
}

/**
 * Returns one page. A record is never divided, so that a group stays together; the page can exceed its limit by one record.
 * @param request `from` must lie in the range
 */
export async function matchTopics(
  request: v1.MatchTopicsRequest,
  state: RangeReader,
  memory: Memory,
): Promise<Uint8Array> {
  const { cache, highFanOut } = memory
  const { tenant, qosMin } = request
  const limit = Math.min(request.limit || stateLimits.itemsMax, stateLimits.itemsMax)
  const places = placesOf(request.topics ?? [])
  const walk = new TopicTree<readonly number[]>()
  for (const [path, at] of places) walk.set(path, at)
  const search = { prefix: tenantKey(tenant), walk }
  const { boundary } = state
  const next = beyondRange(boundary.end, search)
  const [only] = places.size === 1 ? places : []
  if (only && isFirstPage(request.from, search, boundary)) {
    const [path, at] = only
    const known = cache.find(tenant, path) ?? (await load(state, memory, { tenant, path }))
    if (known) highFanOut.recordRoutes(tenant, known)
    const routes = known?.filter(({ qos }) => (qos ?? 0) >= qosMin)
    if (routes && routes.length <= limit)
      return reply(
        routes.map((route) => ({ route, topics: [...at] })),
        next,
      )
  }
  await using view = state.readView()
  const routes: v1.MatchedRoute.$Properties[] = []
  const from = textOfBytes(request.from, search.prefix.length)
  for await (const found of skipScan(viewPages(view), { ...search, from })) {
    for (const { text, path, value } of found) {
      const topics = [...walk.takenBy(path)].flat()
      for (const route of routesIn(text, value)) if ((route.qos ?? 0) >= qosMin) routes.push({ route, topics })
      if (routes.length < limit) continue
      return reply(routes, Buffer.concat([search.prefix, Buffer.from(`${text}\0`, 'latin1')]))
    }
  }
  return reply(routes, next)
}

const reply = (routes: v1.MatchedRoute.$Properties[], next: Uint8Array | null): Uint8Array =>
  v1.MatchTopicsReply.encode({ routes, next }).finish()

/** Maps each topic to its indexes in the request. */
function placesOf(topics: readonly string[]): Map<PathText, number[]> {
  const places = new Map<PathText, number[]>()
  for (const [at, topic] of topics.entries()) {
    const path = pathOf(topic)
    const known = places.get(path)
    if (known) known.push(at)
    else places.set(path, [at])
  }
  return places
}

/** Whether no matching key of this range precedes `from`. */
function isFirstPage(from: Uint8Array, search: SkipScanOptions, { start }: Boundary): boolean {
  const { prefix, walk } = search
  const isTenantsFirst = compareStarts(start, prefix) <= 0
  const first = isTenantsFirst
    ? Buffer.concat([prefix, Buffer.from(walk.start ?? '', 'latin1')])
    : beyondRange(start, search)
  return first === null || compareStarts(from, first) <= 0
}

interface Asked {
  readonly tenant: string
  readonly path: PathText
}

type Routes = readonly Route[] | null

const candidatesOf = ({ shapes }: Memory, { tenant, path }: Asked): readonly PathText[] | null =>
  shapes.known?.candidates(tenant, path, FILTERS_READ) ?? matchingFilters(path, FILTERS_READ)

/** `read`, after any wait for the disk. */
function load(state: RangeReader, memory: Memory, asked: Asked): Routes | Promise<Routes> {
  if (!state.areReadsSlow) return read(state, memory, asked)
  const keys = (candidatesOf(memory, asked) ?? []).map((filter) => entityText(asked.tenant, filter))
  return whenLoaded<Routes>(state, keys, () => read(state, memory, asked))
}

/**
 * If a topic has few candidate filters, reads each by key, which is faster than any scan. A filter with overflow or group
 * records is then scanned; those records follow its own.
 * @returns null if the topic has too many routes to cache
 */
function read(state: RangeReader, memory: Memory, asked: Asked): Routes | Promise<Routes> {
  const { tenant, path } = asked
  const filters = candidatesOf(memory, asked)
  if (filters === null) {
    const walk = new TopicTree<null>()
    walk.set(path, null)
    const searches = (view: View) =>
      partsOf(walk, path).map((part) => skipScan(viewPages(view), { prefix: tenantKey(tenant), walk: part }))
    return fill(state, memory, asked, { records: [], searches })
  }
  const { boundary } = state
  const before = entityText(tenant, '')
  const records: RecordRoutes[] = []
  const overflowing: Uint8Array[] = []
  for (const filter of filters) {
    const key = Buffer.from(before + filter, 'latin1')
    const value = contains(boundary, key) ? state.get(key) : undefined
    if (value === undefined) continue
    if (readFilter(value).more > 0) overflowing.push(key)
    else records.push({ text: filter, routes: routesIn(filter, value) })
  }
  if (overflowing.length === 0) return memory.cache.keep(tenant, path, records)
  const searches = (view: View) => overflowing.map((key) => recordsOf(key, before.length, view))
  return fill(state, memory, asked, { records, searches })
}

interface Findings {
  /** Read in this event-loop tick. */
  readonly records: readonly RecordRoutes[]
  /** Scans for the remaining records. */
  searches(view: View): Search[]
}

function fill(
  state: RangeReader,
  { cache, highFanOut }: Memory,
  { tenant, path }: Asked,
  { records, searches }: Findings,
): Promise<readonly Route[] | null> {
  const view = state.readView()
  const findAll = async function* (): AsyncGenerator<readonly RecordRoutes[], void, undefined> {
    await using open = view
    yield records
    for await (const found of inOrder(searches(open))) {
      for (const { text, path: filter, value } of found) {
        // Count from the filter's own record, because the scan may stop before its last overflow record.
        if (text !== filter) continue
        const { receivers, more } = readFilter(value)
        highFanOut.record(tenant, filter, receivers.length + more)
      }
      yield found.map(({ text, value }) => ({ text, routes: routesIn(text, value) }))
    }
  }
  return cache.fill(tenant, path, findAll())
}

/** Scans all records of one filter. */
async function* recordsOf(filter: Uint8Array, prefixBytes: number, view: View): Search {
  await using pages = view.scan('user', { start: filter, end: prefixEnd(filter), pagePairs: RECORDS_READ, jumps: true })
  for (let page = await pages.next(); page.length > 0; page = await pages.next()) {
    yield page.map(([key, value]) => {
      const text = textOfBytes(key, prefixBytes)
      return { text, path: pathIn(text), value }
    })
  }
}

/**
 * Divides the search for a topic's filters into four concurrent parts, because it mostly waits for seeks in the database's
 * threads. Any bounds would be correct; these divide the filters by their first two levels.
 */
function partsOf(walk: Walk, path: PathText): Walk[] {
  const [first = '', second = ''] = levelsOf(path)
  const bounds = [first, belowLevels(['+'], second), belowLevels([first], second)].sort()
  return [walk.start, ...bounds].map((start, i) => new Part(walk, start, bounds[i] ?? null))
}

class Part implements Walk {
  readonly start: string | null
  readonly end: string | null
  readonly isDense = false
  readonly #whole: Walk

  constructor(whole: Walk, start: string | null, end: string | null) {
    this.start = start
    this.end = end
    this.#whole = whole
  }

  next(from: PathText): string | null {
    const next = this.#whole.next(from)
    return next !== null && this.end !== null && next >= this.end ? null : next
  }
}
