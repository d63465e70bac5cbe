/** Assigns each topic to one of several overlapping filters, without remembering the topics. */
import { matches } from '@base-kv/topics'

export class FilterList {
  /** The filters, deduplicated. */
  readonly filters: ReadonlySet<string>
  readonly #wildcards: readonly (readonly [filter: string, levels: readonly string[]])[]

  constructor(filters: readonly string[]) {
    this.filters = new Set(filters)
    this.#wildcards = [...this.filters].filter((one) => /[+#]/.test(one)).map((one) => [one, one.split('/')])
  }

  /** The filter that equals the topic, or else the first that matches it. */
  firstMatch(topic: string): string | undefined {
    if (this.filters.has(topic)) return topic
    const levels = topic.split('/')
    return this.#wildcards.find(([, pattern]) => matches(pattern, levels))?.[0]
  }
}
