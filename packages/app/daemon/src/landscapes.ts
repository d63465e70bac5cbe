/** The cluster as gossip has drawn it, in the words that balancers and the admin API share. */
import { type Landscape, landscapeOf, type StoreDescriptor } from '@base-kv/landscape'
import type { LandscapeView } from '@base-kv/overlay'
import { storeFromWire } from '@base-kv/server'

/** A picture is drawn anew when something changed, and may be asked for a thousand times before that. */
const known = new WeakMap<LandscapeView, ReadonlyMap<string, Landscape>>()

/** By service, sorted; the stores whose hosts live. */
export function landscapesOf(picture: LandscapeView): ReadonlyMap<string, Landscape> {
  const landscapes = known.get(picture) ?? draw(picture)
  known.set(picture, landscapes)
  return landscapes
}

function draw({ stores, retired }: LandscapeView): Map<string, Landscape> {
  const byService = new Map<string, StoreDescriptor[]>()
  for (const { live, descriptor } of stores) {
    const store = live ? storeFromWire(descriptor) : undefined
    if (store) byService.set(store.name, [...(byService.get(store.name) ?? []), store])
  }
  return new Map(
    [...byService]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, all]) => [name, { ...landscapeOf(all), ...(retired && { retired }) }]),
  )
}
