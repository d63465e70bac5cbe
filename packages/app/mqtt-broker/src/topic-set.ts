/** The topics that a list of permissions allows one client to use. */
import { isHidden, matches } from '@base-kv/topics'

type Levels = readonly string[]

export interface ClientNames {
  /** Undefined for an anonymous client. */
  readonly user: string | undefined
  readonly clientId: string
}

/** Text that cannot widen a filter when it replaces one level. */
const PLAIN_LEVEL = /^(?!\$)[^/+#]+$/

export class TopicSet {
  readonly #allowed: readonly Levels[]
  readonly #denied: readonly Levels[]

  /**
   * The levels `%u` and `%c` stand for the user name and the client ID. If the name is no plain level, an allowing filter is
   * void, and a denying one covers everything from that level on.
   */
  constructor(allowed: readonly string[], { user = '', clientId }: ClientNames, denied: readonly string[] = []) {
    const plain = (name: string): string | null => (PLAIN_LEVEL.test(name) ? name : null)
    const expand = (filter: string): (string | null)[] =>
      filter.split('/').map((level) => (level === '%u' ? plain(user) : level === '%c' ? plain(clientId) : level))
    this.#allowed = allowed.map(expand).filter((levels): levels is string[] => !levels.includes(null))
    this.#denied = denied
      .map(expand)
      .map((levels) => (levels.includes(null) ? [...levels.slice(0, levels.indexOf(null)), '#'] : levels) as string[])
  }

  hasTopic(topic: string): boolean {
    const levels = topic.split('/')
    const isMatch = (filter: Levels): boolean => matches(filter, levels)
    return this.#allowed.some(isMatch) && !this.#denied.some(isMatch)
  }

  /** Whether one permission matches every topic that the filter does, and no denial does. */
  hasFilter(filter: string): boolean {
    const levels = filter.split('/')
    return someCovers(this.#allowed, levels) && !someCovers(this.#denied, levels)
  }

  deniesPartOf(filter: string): boolean {
    const levels = filter.split('/')
    return this.#denied.some((denial) => overlap(denial, levels))
  }

  includes(other: TopicSet): boolean {
    const isHarmless = (denial: Levels): boolean =>
      someCovers(other.#denied, denial) || !other.#allowed.some((filter) => overlap(filter, denial))
    return other.#allowed.every((filter) => someCovers(this.#allowed, filter)) && this.#denied.every(isHarmless)
  }
}

const someCovers = (permissions: readonly Levels[], filter: Levels): boolean =>
  permissions.some((permission) => covers(permission, filter))

/** Whether some topic matches both filters. */
function overlap(a: Levels, b: Levels): boolean {
  if (a[0] !== b[0] && (isHidden(a[0] ?? '') || isHidden(b[0] ?? ''))) return false
  for (let at = 0; at < Math.max(a.length, b.length); at++) {
    const one = a[at]
    const other = b[at]
    if (one === '#' || other === '#') return true
    if (one === undefined || other === undefined || (one !== other && one !== '+' && other !== '+')) return false
  }
  return true
}

function covers(permission: Levels, filter: Levels): boolean {
  const [first = ''] = filter
  if (isHidden(first) && permission[0] !== first) return false
  for (const [at, level] of permission.entries()) {
    if (level === '#') return true
    const asked = filter[at]
    if (asked === undefined || asked === '#' || (level !== '+' && level !== asked)) return false
  }
  return permission.length === filter.length
}
