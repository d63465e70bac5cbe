/**
 * An LRU cache of the routes of recently matched topics. Each route change patches the topics that its filter matches, so
 * entries are never invalidated. Not replicated: each replica has its own.
 *
 * A route can change while a topic is being read from an older view. Such changes are queued and replayed after the read. A
 * change replaces a whole record, so replaying one that the view already contains is harmless.
 */
import { type PathText, pathIn, TopicTree } from '@base-kv/topics'
import type { Route } from './route-record.ts'

/** Across all topics. */
const ROUTES_MAX = 200_000
/** A topic with more routes is not cached. */
const TOPIC_ROUTES_MAX = 10_000

export interface RecordRoutes {
  /** The record's key without the tenant prefix. */
  readonly text: string
  readonly routes: readonly Route[]
}

class CachedTopic {
  readonly tenant: string
  readonly path: PathText
  readonly records = new Map<string, readonly Route[]>()
  /** Changes that arrived during the read; null once the read has finished. */
  late: RecordRoutes[] | null = []
  weight = 1

  constructor(tenant: string, path: PathText) {
    this.tenant = tenant
    this.path = path
  }

  /** @returns the change in weight */
  set({ text, routes }: RecordRoutes): number {
    if (this.late !== null) {
      this.late.push({ text, routes })
      return 0
    }
    const more = routes.length - (this.records.get(text)?.length ?? 0)
    if (routes.length > 0) this.records.set(text, routes)
    else this.records.delete(text)
    this.weight += more
    return more
  }
}

export class MatchCache {
  readonly #tenants = new Map<string, TopicTree<CachedTopic>>()
  /** Least recently used first. */
  readonly #topics = new Map<string, CachedTopic>()
  #weight = 0

  clear(): void {
    this.#tenants.clear()
    this.#topics.clear()
    this.#weight = 0
  }

  /** Returns the routes in no particular order, or undefined if the topic is not cached. */
  find(tenant: string, path: PathText): readonly Route[] | undefined {
    const name = nameOf(tenant, path)
    const topic = this.#topics.get(name)
    if (topic === undefined || topic.late !== null) return undefined
    this.#topics.delete(name)
    this.#topics.set(name, topic)
    return [...topic.records.values()].flat()
  }

  /**
   * Caches records that were read in this event-loop tick.
   * @returns their routes
   */
  keep(tenant: string, path: PathText, records: readonly RecordRoutes[]): readonly Route[] {
    const topic = this.#begin(tenant, path)
    topic.late = null
    for (const record of records) this.#weight += topic.set(record)
    this.#makeRoom()
    return records.flatMap(({ routes }) => routes)
  }

  /**
   * Caches what `read` yields. Its view must have been opened in this event-loop tick.
   * @returns null if there are too many
   * routes
   */
  async fill(
    tenant: string,
    path: PathText,
    read: AsyncIterable<readonly RecordRoutes[]>,
  ): Promise<readonly Route[] | null> {
    const name = nameOf(tenant, path)
    const topic = this.#begin(tenant, path)
    const found: RecordRoutes[] = []
    let count = 0
    try {
      for await (const records of read) {
        found.push(...records)
        count += records.reduce((sum, { routes }) => sum + routes.length, 0)
        if (count > TOPIC_ROUTES_MAX) return null
      }
      const late = topic.late ?? []
      topic.late = null
      const more = [...found, ...late].reduce((sum, record) => sum + topic.set(record), 0)
      if (this.#topics.get(name) === topic) this.#weight += more
      return [...topic.records.values()].flat()
    } finally {
      if (topic.late !== null && this.#topics.get(name) === topic) this.#forget(name)
      this.#makeRoom()
    }
  }

  changed(tenant: string, record: RecordRoutes): void {
    const tree = this.#tenants.get(tenant)
    if (tree === undefined) return
    for (const topic of tree.takenBy(pathIn(record.text))) this.#weight += topic.set(record)
    this.#makeRoom()
  }

  #begin(tenant: string, path: PathText): CachedTopic {
    const name = nameOf(tenant, path)
    const topic = new CachedTopic(tenant, path)
    // Of two concurrent reads, the later one is cached.
    this.#forget(name)
    this.#topics.set(name, topic)
    this.#weight += topic.weight
    let tree = this.#tenants.get(tenant)
    if (tree === undefined) this.#tenants.set(tenant, (tree = new TopicTree()))
    tree.set(path, topic)
    return topic
  }

  #makeRoom(): void {
    for (const name of this.#topics.keys()) {
      if (this.#weight <= ROUTES_MAX) return
      this.#forget(name)
    }
  }

  #forget(name: string): void {
    const topic = this.#topics.get(name)
    if (topic === undefined) return
    this.#topics.delete(name)
    this.#weight -= topic.weight
    const tree = this.#tenants.get(topic.tenant)
    tree?.delete(topic.path)
    if (tree?.size === 0) this.#tenants.delete(topic.tenant)
  }
}

const nameOf = (tenant: string, path: PathText): string => `${tenant}\0${path}`
