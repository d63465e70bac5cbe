/** The topics that a list of permissions allows one client to use. */
import { isHidden, matches } from '@base-kv/topics/internal'

type Levels = readonly string[]

export interface ClientNames {
  /** Undefined for an anonymous client. */
  readonly user: string | undefined
  readonly clientId: string
}

/** Text that cannot widen a filter when it replaces one level. */
const PLAIN_LEVEL = /^(?!\$)[^/+#]+$/

export class TopicSet {
  readonly #filters: readonly Levels[]

  /** The levels `%u` and `%c` stand for the user name and the client ID. A filter is void if its name is no plain level. */
  constructor(filters: readonly string[], { user = '', clientId }: ClientNames) {
    const plain = (name: string): string | null => (PLAIN_LEVEL.test(name) ? name : null)
    const expand = (level: string): string | null =>
      level === '%u' ? plain(user) : level === '%c' ? plain(clientId) : level
    this.#filters = filters
      .map((filter) => filter.split('/').map(expand))
      .filter((levels): levels is string[] => !levels.includes(null))
  }

  hasTopic(topic: string): boolean {
    const levels = topic.split('/')
    return this.#filters.some((filter) => matches(filter, levels))
  }

  /** Whether one permission matches every topic that the filter does. */
  hasFilter(filter: string): boolean {
    return this.#covers(filter.split('/'))
  }

  includes(other: TopicSet): boolean {
    return other.#filters.every((filter) => this.#covers(filter))
  }

  #covers(filter: Levels): boolean {
    return this.#filters.some((permission) => covers(permission, filter))
  }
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
