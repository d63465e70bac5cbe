/** The state of a store's balancers, gossiped as one JSON entry per store. */
import { parseStoreId, type StoreId } from '@base-kv/base'
import { aspects, type BalancerStatus } from '@base-kv/runtime/internal'
import type { BalancerState } from './balancer-control.ts'

/** One gossiped entry of a host. */
export interface Reported {
  readonly live: boolean
  readonly key: string
  readonly text: string
}

export const stateKey = (name: string, store: StoreId): string => `${name}/${store}`

export const stateText = (states: ReadonlyMap<string, BalancerState>): string =>
  JSON.stringify(Object.fromEntries([...states].map(([name, state]) => [name, { ...state, hlc: String(state.hlc) }])))

/** By class name, then by store. If two hosts report one store, the later report wins. */
export function reportedStates(name: string, reported: Iterable<Reported>): Map<string, Map<StoreId, BalancerState>> {
  const states = new Map<string, Map<StoreId, BalancerState>>()
  for (const { live, key, text } of reported) {
    const slash = key.lastIndexOf('/')
    const store = parseStoreId(key.slice(slash + 1))
    if (!live || store === undefined || key.slice(0, slash) !== name) continue
    for (const [className, state] of parse(text)) {
      const ofClass = states.getOrInsertComputed(className, () => new Map())
      const known = ofClass.get(store)
      if (known === undefined || state.hlc > known.hlc) ofClass.set(store, state)
    }
  }
  return states
}

/** A malformed entry is ignored. */
function parse(text: string): [className: string, state: BalancerState][] {
  try {
    const entry = JSON.parse(text) as Record<string, BalancerStatus & { hlc: string }>
    return Object.entries(entry).map(
      ([className, { disable, loadRules, inactiveRules, automaticRules, listRules, hlc, suspended, conflicts }]) => [
        className,
        {
          disable: Boolean(disable),
          loadRules: { ...loadRules },
          hlc: BigInt(hlc),
          ...(typeof suspended === 'string' && { suspended }),
          ...(inactiveRules && { inactiveRules: { ...inactiveRules } }),
          ...(automaticRules && { automaticRules: [...automaticRules] }),
          ...(listRules && { listRules: { ...listRules } }),
          ...(conflicts && { conflicts: conflicts.filter(({ aspect }) => aspects.includes(aspect)) }),
        },
      ],
    )
  } catch {
    return []
  }
}
