/** The rule `preferredZones` of `range-leader`: the zones that should hold the leaders, the best first. */
import type { StoreId } from '@base-kv/base'
import { type Finding, type ListRuleSpec, type View, ZONES_RULE } from '@base-kv/runtime/internal'

/** The list is gossiped as one value, and in the balancer state of every store. */
const ZONES_MAX = 8
/** The same as for the setting `node.zone`. */
const ZONE_NAME = /^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,62}[A-Za-z0-9])?$/

export const preferredZonesRule: ListRuleSpec = {
  key: ZONES_RULE,
  allowsList: (zones) =>
    zones.length <= ZONES_MAX && new Set(zones).size === zones.length && zones.every((zone) => ZONE_NAME.test(zone)),
  allowed: `a list of up to ${ZONES_MAX} different zone names, such as east,west`,
  about:
    'Zones that should hold the leaders, the best first. Each range is led from the first of them in which it has a healthy voter. Health, drains and pins take precedence, and no replica moves for this rule.',
}

export class PreferredZones {
  /** Empty if the rule is not set. */
  readonly names: readonly string[]
  /** The zones of `names` that have no live store. */
  readonly absent: readonly string[]
  /** Why the rule, or a part of it, has no effect. Null if there is no such reason. */
  readonly caveat: string | null = null
  readonly #zoneOf: ReadonlyMap<StoreId, string | undefined>

  constructor({ landscape: { stores }, preferredZones = [] }: Pick<View, 'landscape' | 'preferredZones'>) {
    this.names = preferredZones
    this.#zoneOf = new Map(this.names.length > 0 ? stores.map(({ id, attributes }) => [id, attributes.zone]) : [])
    const live = [...new Set(this.#zoneOf.values())].flatMap((zone) => zone ?? []).sort()
    this.absent = this.names.filter((zone) => !live.includes(zone))
    if (this.absent.length > 0) this.caveat = absentZonesText(this.absent, live)
  }

  /** The status of a leader that stays on this store. Null if the rule is not set. */
  verdictOn(store: StoreId): Pick<Finding, 'status' | 'rule'> | null {
    if (this.names.length === 0) return null
    const better = this.names.slice(0, this.tierOf(store))
    const isBlocked = better.some((zone) => this.absent.includes(zone))
    return { status: isBlocked ? 'blocked' : 'ok', rule: preferredZonesRule.key }
  }

  /** The position of a store's zone in the list. All other stores share the tier after the last zone. */
  tierOf(store: StoreId): number {
    const at = this.names.indexOf(this.#zoneOf.get(store) ?? '')
    return at < 0 ? this.names.length : at
  }

  /** The lowest tier of these stores. */
  bestTier(stores: readonly StoreId[]): number {
    return stores.reduce((best, store) => Math.min(best, this.tierOf(store)), this.names.length)
  }
}

/** A misspelt zone cannot be told from one that is down, so the text lists the zones that do exist. */
function absentZonesText(absent: readonly string[], live: readonly string[]): string {
  const known = live.length > 0 ? `the live nodes are in ${live.join(', ')}` : 'no live node sets node.zone'
  return `no live node is in the preferred ${absent.length === 1 ? 'zone' : 'zones'} ${absent.join(', ')} (${known})`
}
