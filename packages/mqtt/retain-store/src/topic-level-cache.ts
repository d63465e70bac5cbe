/**
 * Caches the child names of topic levels that searches have expanded, such as all sites for `+/pump/pressure`. Finding them
 * again would cost one seek per name.
 *
 * New messages add their names. A removed message leaves its names, which is safe: a search for them finds nothing. Not
 * replicated: each replica has its own.
 */
import { belowLevels, levelsOf, type PathText } from '@base-kv/topics'

/** Across all levels. */
const NAMES_MAX = 200_000
/** The fixed cost of a cached level, in names. */
const LEVEL_NAMES = 8
/** Expanding a level with more names is no faster than a scan. */
const LEVEL_NAMES_MAX = 10_000
/** A level is evicted after this many removals below it, to discard stale names. */
const REMOVED_MAX = 10_000

interface Level {
  /** null if there are too many. */
  names: Set<string> | null
  /** `names` in key order; null after a change. */
  sorted: readonly string[] | null
  /** Resolves when the names are loaded or found to be too many. */
  known: Promise<void>
  removed: number
}

const weightOf = ({ names }: Level): number => LEVEL_NAMES + (names?.size ?? 0)

export class TopicLevelCache {
  /** Least recently used first. */
  readonly #levels = new Map<string, Level>()
  /** Invariant: the sum of their weights. */
  #weight = 0

  clear(): void {
    this.#levels.clear()
    this.#weight = 0
  }

  /** Records that the topic has a message. */
  add(tenant: string, path: PathText): void {
    this.#each(tenant, path, (level, name, key) => this.#take(key, level, name))
    this.#makeRoom()
  }

  /** Records that the topic's message was removed. */
  remove(tenant: string, path: PathText): void {
    this.#each(tenant, path, (level, _name, key) => {
      if (++level.removed >= REMOVED_MAX) this.#forget(key, level)
    })
  }

  /**
   * The names below `levels` in key order, or null if there are too many. On a miss, `read` loads them. It must open its view
   * in the same event-loop tick, so that every later write reaches `add`.
   */
  async below(
    tenant: string,
    levels: readonly string[],
    read: () => AsyncIterable<readonly string[]>,
  ): Promise<readonly string[] | null> {
    const key = keyOf(tenant, levels)
    const level = this.#levels.get(key) ?? this.#begin(key, read)
    this.#levels.delete(key)
    this.#levels.set(key, level)
    try {
      await level.known
    } catch (thrown) {
      this.#forget(key, level)
      throw thrown
    }
    const { names } = level
    return names && (level.sorted ??= [...names].sort((a, b) => (a < b ? -1 : 1)))
  }

  #begin(key: string, read: () => AsyncIterable<readonly string[]>): Level {
    const level: Level = { names: new Set(), sorted: null, known: Promise.resolve(), removed: 0 }
    this.#levels.set(key, level)
    this.#weight += weightOf(level)
    const collect = async (): Promise<void> => {
      for await (const found of read()) {
        for (const name of found) this.#take(key, level, name)
        this.#makeRoom()
        if (level.names === null) return
      }
    }
    level.known = collect()
    return level
  }

  #take(key: string, level: Level, name: string): void {
    if (level.names === null || level.names.has(name)) return
    const before = weightOf(level)
    level.names.add(name)
    level.sorted = null
    if (level.names.size > LEVEL_NAMES_MAX) level.names = null
    if (this.#levels.get(key) === level) this.#weight += weightOf(level) - before
  }

  #makeRoom(): void {
    for (const [key, level] of this.#levels) {
      if (this.#weight <= NAMES_MAX) return
      this.#forget(key, level)
    }
  }

  #forget(key: string, level: Level): void {
    if (this.#levels.get(key) !== level) return
    this.#levels.delete(key)
    this.#weight -= weightOf(level)
  }

  #each(tenant: string, path: PathText, change: (level: Level, name: string, key: string) => void): void {
    if (this.#levels.size === 0) return
    const levels = levelsOf(path)
    for (const [at, name] of levels.entries()) {
      const key = keyOf(tenant, levels.slice(0, at))
      const level = this.#levels.get(key)
      if (level) change(level, name, key)
    }
  }
}

const keyOf = (tenant: string, levels: readonly string[]): string => `${tenant}\0${belowLevels(levels, '')}`
