/** Converts the gossiped cluster view to the landscapes that balancers and the admin API use. */
import { type Landscape, landscapeOf, type StoreDescriptor } from '@base-kv/landscape'
import type { LandscapeView } from '@base-kv/overlay'
import { storeFromWire } from '@base-kv/server'

/** Gossip replaces the view object on every change, and one view may be requested thousands of times. */
const known = new WeakMap<LandscapeView, ReadonlyMap<string, Landscape>>()

/** Sorted by service name. Includes only the stores of live nodes. */
export function landscapesOf(view: LandscapeView): ReadonlyMap<string, Landscape> {
  const landscapes = known.get(view) ?? build(view)
  known.set(view, landscapes)
  return landscapes
}

function build({ stores, retired }: LandscapeView): Map<string, Landscape> {
  const byService = new Map<string, StoreDescriptor[]>()
  for (const { live, descriptor } of stores) {
    const store = live ? storeFromWire(descriptor) : undefined
    if (store) byService.getOrInsertComputed(store.name, () => []).push(store)
  }
  return new Map(
    [...byService]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, all]) => [name, { ...landscapeOf(all), ...(retired && { retired }) }]),
  )
}
