/**
 * Finds the leaders of ranges without a local replica in the gossiped landscape. The routes are rebuilt on demand and
 * rate-limited, because in a large cluster some range is always changing.
 */
import { type Clock, type RangeId, type StoreId, WorkThrottle } from '@base-kv/base'
import { effectiveRoute, pieceOf, type Pieces, type RangeDescriptor, type RouteEntry } from '@base-kv/landscape'
import type { LandscapeView } from '@base-kv/overlay'
import type { Directory } from '@base-kv/server'
import { landscapesOf } from './landscapes.ts'

const REBUILD_PAUSE_MIN_MS = 50
/** The pause after a rebuild is this multiple of its duration. */
const REBUILD_PAUSE_FACTOR = 50

interface Routes {
  readonly byKey: Pieces<RouteEntry>
  readonly byRange: ReadonlyMap<RangeId, RouteEntry>
}

export class LandscapeDirectory implements Directory {
  readonly #view: () => LandscapeView | null
  readonly #clock: Clock
  readonly #throttle = new WorkThrottle({ factor: REBUILD_PAUSE_FACTOR, minMs: REBUILD_PAUSE_MIN_MS })
  #from: LandscapeView | null = null
  #rebuildAtMs = Number.NEGATIVE_INFINITY
  #services: ReadonlyMap<string, Routes> = new Map()

  /** @param view returns null while the node starts */
  constructor(view: () => LandscapeView | null, clock: Clock) {
    this.#view = view
    this.#clock = clock
  }

  leaderOfKey(service: string, key: Uint8Array): StoreId | null {
    return pieceOf(this.#routes(service).byKey, key)?.claim.store.id ?? null
  }

  leaderOfRange(service: string, range: RangeId): StoreId | null {
    return this.#routes(service).byRange.get(range)?.store.id ?? null
  }

  ranges(service: string, keys: readonly Uint8Array[]): readonly RangeDescriptor[] {
    const { byKey } = this.#routes(service)
    const found = keys.length === 0 ? byKey : keys.flatMap((key) => pieceOf(byKey, key) ?? [])
    return found.map(({ claim }) => claim.range)
  }

  #routes(service: string): Routes {
    const nowMs = this.#clock.monotonicMs()
    if (nowMs >= this.#rebuildAtMs) {
      const view = this.#view()
      if (view && view !== this.#from) this.#rebuild(view)
      this.#rebuildAtMs = nowMs + this.#throttle.pauseAfter(this.#clock.monotonicMs() - nowMs)
    }
    return this.#services.get(service) ?? noRoutes
  }

  #rebuild(view: LandscapeView): void {
    this.#from = view
    this.#services = new Map(
      [...landscapesOf(view)].map(([service, landscape]) => {
        const route = effectiveRoute(landscape)
        const byKey = route.map((entry) => ({ boundary: entry.boundary, claim: entry }))
        return [service, { byKey, byRange: new Map(route.map((entry) => [entry.range.id, entry])) }]
      }),
    )
  }
}

const noRoutes: Routes = { byKey: [], byRange: new Map() }
