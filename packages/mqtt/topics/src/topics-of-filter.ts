/** The walk over sorted topics for one filter: skips from a topic that does not match to the next possible match. */
import { isHidden } from './matches.ts'
import { afterLevels, belowLevels, levelsOf, pathOfLevels, type PathText } from './path-text.ts'
import type { Walk } from './skip-scan.ts'

/** The first level after all that begin with `$`. */
const AFTER_HIDDEN = '%'

export class TopicsOfFilter implements Walk {
  readonly start: string
  readonly end: string | null
  readonly isDense: boolean
  readonly #filter: readonly string[]

  constructor(filter: PathText) {
    this.#filter = levelsOf(filter)
    const wildcard = this.#filter.findIndex((level) => level === '+' || level === '#')
    this.end = wildcard === 0 ? null : afterLevels(this.#filter.slice(0, wildcard < 0 ? undefined : wildcard))
    this.isDense = wildcard === this.#filter.length - 1
    this.start = wildcard < 0 ? filter : pathOfLevels(this.#filter.slice(0, wildcard)).slice(0, -1)
  }

  next(from: PathText): string | null {
    const topic = levelsOf(from)
    const filter = this.#filter
    for (const [at, level] of filter.entries()) {
      const name = topic[at]
      const isWild = level === '+' || level === '#'
      if (isWild && at === 0 && name !== undefined && isHidden(name)) return AFTER_HIDDEN
      if (level === '#') return from
      // Any match has more levels than this topic, and lies below it.
      if (name === undefined) return belowLevels(topic, isWild ? '' : level)
      if (isWild || name === level) continue
      return name < level ? belowLevels(topic.slice(0, at), level) : this.#skipPast(topic, at)
    }
    return topic.length === filter.length ? from : this.#skipPast(topic, filter.length)
  }

  /** No further topic with these first `count` levels matches: skips to the next name at the closest `+`. */
  #skipPast(topic: readonly string[], count: number): string | null {
    const wild = this.#filter.lastIndexOf('+', count - 1)
    return count === 0 || wild < 0 ? null : afterLevels(topic.slice(0, wild + 1))
  }
}
