/**
 * The wildcard positions (shapes) of each tenant's filters. 383 filters match a seven-level topic, but real filters have few
 * shapes, such as `+/status` and `site/+/#`. Each shape gives at most one candidate filter for a topic, which is read by key.
 * This is tuple space search (Srinivasan, Suri and Varghese, "Packet Classification using Tuple Space Search", 1999).
 */
import type { SeenKey } from '@base-kv/service-common'
import { isHidden, levelsOf, pathOfLevels, type PathText } from '@base-kv/topics'

/** Across all tenants. Beyond this the index is not used. */
const SHAPES_MAX = 100_000
const NAME = '='

export class FilterShapes {
  readonly #tenants = new Map<string, Set<string>>()
  #count = 0

  add({ tenant, path }: SeenKey): void {
    const shape = shapeOf(path)
    if (shape === null || this.#count > SHAPES_MAX) return
    const shapes = this.#tenants.get(tenant)
    if (shapes?.has(shape)) return
    if (shapes) shapes.add(shape)
    else this.#tenants.set(tenant, new Set([shape]))
    this.#count++
  }

  /** The candidate filters for a topic, or null if the index overflowed or there are more than `most`. */
  candidates(tenant: string, topic: PathText, most: number): PathText[] | null {
    if (this.#count > SHAPES_MAX) return null
    const found = [topic]
    const levels = levelsOf(topic)
    for (const shape of this.#tenants.get(tenant) ?? []) {
      const filter = filterOf(shape, levels)
      if (filter === null) continue
      if (found.length === most) return null
      found.push(filter)
    }
    return found
  }
}

/** One character per level, or null if the filter has no wildcard. */
function shapeOf(filter: PathText): string | null {
  if (!filter.includes('+') && !filter.includes('#')) return null
  const shape = levelsOf(filter).map((level) => (level === '+' || level === '#' ? level : NAME))
  return shape.every((level) => level === NAME) ? null : shape.join('')
}

/** The only filter of this shape that matches the topic, or null. */
function filterOf(shape: string, topic: readonly string[]): PathText | null {
  const isOpen = shape.endsWith('#')
  // A trailing # also matches its parent level.
  if (isOpen ? shape.length > topic.length + 1 : shape.length !== topic.length) return null
  if (shape[0] !== NAME && isHidden(topic[0] ?? '')) return null
  return pathOfLevels(Array.from(shape, (level, at) => (level === NAME ? (topic[at] ?? '') : level)))
}
