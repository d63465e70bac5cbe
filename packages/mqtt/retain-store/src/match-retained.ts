/**
 * Finds the topics that match a filter, in key order. The matches of a trailing wildcard are contiguous. Any other wildcard is
 * expanded to the known names of its level (topic-level-cache.ts). Each expanded filter then costs a point read or one seek.
 */
import { contains } from '@base-kv/base'
import type { RangeReader } from '@base-kv/range'
import { viewPages } from '@base-kv/service-common'
import {
  afterLevels,
  belowLevels,
  type Found,
  inOrder,
  isHidden,
  LEVEL_SEPARATOR,
  levelsOf,
  type PathText,
  pathOfLevels,
  type Search,
  skipScan,
  tenantKey,
  TopicsOfFilter,
  type Walk,
} from '@base-kv/topics'
import type { TopicLevelCache } from './topic-level-cache.ts'
import { ENDS, type TopicTails } from './topic-tails.ts'

/** Expanded filters per batch, and concurrent iterators for them: seeks mostly wait for the database's threads. */
const FILTERS_AT_ONCE = 64
const ITERATORS = 8
/** Point reads before yielding to the event loop: a few milliseconds. */
const LOOKED_UP_AT_ONCE = 1_000
const NO_VALUE = new Uint8Array(0)

type View = ReturnType<RangeReader['readView']>
type Levels = readonly string[]

export interface RetainedSearch {
  readonly tenant: string
  readonly filter: PathText
  /** Inclusive lower bound: a key without the tenant prefix, as Latin-1. */
  readonly from: string
  /** The number of results requested. */
  readonly most: number
  /** Whether the page has used up its time. The search then reports how far it has come after each read. */
  readonly isLate: () => boolean
}

/** A replica's in-memory indexes. */
export interface Memory {
  readonly names: TopicLevelCache
  /** null until the first sweep has finished. */
  readonly tails: TopicTails | null
}

export class MatchRetained {
  readonly #search: RetainedSearch
  readonly #filter: Levels
  readonly #prefix: Uint8Array
  readonly #state: RangeReader
  readonly #memory: Memory
  /** Point reads since the last yield. */
  #lookedUp = 0

  constructor(search: RetainedSearch, state: RangeReader, memory: Memory) {
    this.#search = search
    this.#filter = levelsOf(search.filter)
    this.#prefix = tenantKey(search.tenant)
    this.#state = state
    this.#memory = memory
  }

  /** An entry with an empty value is not a match: it only shows how far the search has come. */
  async *topics(): Search {
    const filters: Levels[] = []
    for await (const more of this.#filters([])) {
      filters.push(...more)
      if (filters.length >= FILTERS_AT_ONCE) yield* this.#followAll(filters.splice(0))
    }
    if (filters.length > 0) yield* this.#followAll(filters)
  }

  /** Not one view for the whole search: it would stay open while names are collected, which can take longer than the caller's timeout. */
  async *#followAll(filters: readonly Levels[]): Search {
    await using view = this.#state.readView()
    for (let at = 0; at < filters.length; at += FILTERS_AT_ONCE) {
      yield* this.#follow(view, filters.slice(at, at + FILTERS_AT_ONCE))
      if (this.#lookedUp < LOOKED_UP_AT_ONCE) continue
      this.#lookedUp = 0
      await new Promise((resolve) => void setImmediate(resolve))
    }
  }

  /**
   * Expands all wildcards but a trailing one, in key order.
   * @param passed the levels already expanded
   */
  async *#filters(passed: Levels): AsyncGenerator<readonly Levels[], void, undefined> {
    const rest = this.#filter.slice(passed.length)
    const wild = rest.findIndex(isWild)
    const levels = [...passed, ...rest.slice(0, wild < 0 ? undefined : wild)]
    const names = wild < 0 || wild === rest.length - 1 ? null : await this.#namesBelow(levels)
    if (names === null) {
      yield [[...passed, ...rest]]
      return
    }
    const { from } = this.#search
    const named = names
      .filter((name) => levels.length > 0 || !isHidden(name))
      .map((name) => [...levels, name])
      .filter((each) => afterLevels(each) > from)
    const suffix = rest.slice(wild + 1)
    const next = suffix.findIndex(isWild)
    if (next < 0 || next === suffix.length - 1) yield named.map((each) => [...each, ...suffix])
    else for (const each of named) yield* this.#filters(each)
  }

  async *#follow(view: View, filters: readonly Levels[]): Search {
    const topics = this.#named(filters)
    if (topics !== null) {
      yield await this.#lookUp(view, topics)
      return
    }
    const each = Math.ceil(filters.length / ITERATORS)
    const parts = Array.from({ length: Math.ceil(filters.length / each) }, (_, i) =>
      this.#scan(view, filters.slice(i * each, (i + 1) * each)),
    )
    yield* inOrder(parts)
  }

  /** All candidate topics of the filters in key order, or null if a scan is needed. */
  #named(filters: readonly Levels[]): readonly PathText[] | null {
    if (!filters.some((filter) => filter.some(isWild))) return filters.map(pathOfLevels)
    const { length } = this.#filter
    // The matches of a single filter are contiguous, so a scan is cheap.
    if (filters.length === 1 || filters.some((filter) => filter.findIndex(isWild) < length - 1)) return null
    const tails = this.#memory.tails?.below(this.#search.tenant, length - 1)
    if (!tails) return null
    const isOpen = this.#filter[length - 1] === '#'
    const taken = isOpen ? tails : tails.filter((tail) => tail !== ENDS && !tail.includes(LEVEL_SEPARATOR))
    return filters.flatMap((filter) => {
      const levels = filter.slice(0, -1)
      return taken.map((tail) => (tail === ENDS ? pathOfLevels(levels) : belowLevels(levels, tail)))
    })
  }

  async #lookUp(view: View, topics: readonly PathText[]): Promise<Found[]> {
    const { boundary } = this.#state
    const candidates = topics
      .filter((path) => path >= this.#search.from)
      .map((path) => ({ path, key: Buffer.concat([this.#prefix, Buffer.from(path, 'latin1')]) }))
      .filter(({ key }) => contains(boundary, key))
    this.#lookedUp += candidates.length
    const values = await view.getMany(candidates.map(({ key }) => key))
    return candidates.map(({ path }, at) => ({ text: path, path, value: values[at] ?? NO_VALUE }))
  }

  async *#scan(view: View, filters: readonly Levels[]): Search {
    const { from, most, isLate } = this.#search
    const walk = new OneAfterAnother(filters.map((filter) => new TopicsOfFilter(pathOfLevels(filter))))
    if (walk.end !== null && from >= walk.end) return
    const start = from > walk.start ? from : walk.start
    // Read two pairs per seek: a filter's match, and the next key, which shows that there are no more.
    const first = filters.length > 1 ? { first: 2 } : {}
    yield* skipScan(viewPages(view), { prefix: this.#prefix, walk, from: start, most, isLate, ...first })
  }

  #namesBelow(levels: Levels): Promise<readonly string[] | null> {
    const state = this.#state
    const prefix = this.#prefix
    return this.#memory.names.below(this.#search.tenant, levels, async function* () {
      await using view = state.readView()
      for await (const found of skipScan(viewPages(view), { prefix, walk: new OnePerName(levels), first: 2 })) {
        yield found.map(({ path }) => levelsOf(path)[levels.length] as string)
      }
    })
  }
}

export const isWild = (level: string): boolean => level === '+' || level === '#'

/** Concatenates the walks of filters whose matches are in ascending order. */
class OneAfterAnother implements Walk {
  readonly start: string
  readonly end: string | null
  readonly isDense: boolean
  readonly #walks: readonly TopicsOfFilter[]
  #at = 0

  constructor(walks: readonly TopicsOfFilter[]) {
    this.#walks = walks
    this.start = walks[0]?.start ?? ''
    this.end = walks.at(-1)?.end ?? null
    this.isDense = walks.length === 1 && walks[0]?.isDense === true
  }

  next(from: PathText): string | null {
    for (let walk = this.#walks[this.#at]; walk !== undefined; walk = this.#walks[++this.#at]) {
      if (from < walk.start) return walk.start
      const next = walk.next(from)
      if (next !== null && (walk.end === null || next < walk.end)) return next
    }
    return null
  }
}

/** Visits one topic for each name of the level below `levels`. */
class OnePerName implements Walk {
  readonly start: string
  readonly end: string | null
  readonly isDense = false
  readonly #levels: Levels
  #name: string | undefined

  constructor(levels: Levels) {
    this.#levels = levels
    this.start = levels.length === 0 ? '' : belowLevels(levels, '')
    this.end = levels.length === 0 ? null : afterLevels(levels)
  }

  next(from: PathText): string | null {
    const name = levelsOf(from)[this.#levels.length] as string
    if (name === this.#name) return afterLevels([...this.#levels, name])
    this.#name = name
    return from
  }
}
