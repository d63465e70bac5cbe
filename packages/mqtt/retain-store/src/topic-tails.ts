/**
 * Indexes the suffixes (tails) of topics by depth. There may be thousands of prefixes like `site/pump/7`, but they share a few
 * tails: `state`, `state/since`. If a depth has few tails, the matches of a `#` are read by key, because one seek costs as
 * much as thirty point reads.
 */
import type { SeenKey } from '@base-kv/service-common'
import { LEVEL_SEPARATOR, type PathText } from '@base-kv/topics'

/** The tail of a topic that has no further levels. */
export const ENDS: PathText = ''
/** Per depth. */
const TAILS_MAX = 16
/** Across all tenants. Beyond this the index is not used. */
const ALL_TAILS_MAX = 100_000

export class TopicTails {
  /** Tails by depth; null if a depth has too many. */
  readonly #tenants = new Map<string, (Set<PathText> | null)[]>()
  /** Total tails. A depth with too many counts as one. */
  #count = 0

  add({ tenant, path }: SeenKey): void {
    if (this.#count > ALL_TAILS_MAX) return
    let levels = this.#tenants.get(tenant)
    if (!levels) this.#tenants.set(tenant, (levels = []))
    let depth = 0
    for (let at = path.indexOf(LEVEL_SEPARATOR); at >= 0; at = path.indexOf(LEVEL_SEPARATOR, at + 1)) {
      this.#note(levels, depth++, path.slice(at + 1))
    }
    this.#note(levels, depth, ENDS)
  }

  #note(levels: (Set<PathText> | null)[], depth: number, tail: PathText): void {
    const tails = depth < levels.length ? levels[depth] : (levels[depth] = new Set())
    if (tails) levels[depth] = this.#with(tails, tail)
  }

  #with(tails: Set<PathText>, tail: PathText): Set<PathText> | null {
    const before = tails.size
    const isFull = tails.add(tail).size > TAILS_MAX
    this.#count += isFull ? 1 - before : tails.size - before
    return isFull ? null : tails
  }

  /** All tails after the first `levels` levels in key order, including `ENDS`; null if unknown or too many. */
  below(tenant: string, levels: number): readonly PathText[] | null {
    if (this.#count > ALL_TAILS_MAX) return null
    const tails = this.#tenants.get(tenant)?.[levels - 1]
    return tails === null ? null : [...(tails ?? [])].sort()
  }
}
