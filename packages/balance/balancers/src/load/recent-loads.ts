/**
 * The load of each store during the last seconds. Nodes report at different moments, so load that changes on all of them
 * at once briefly looks like a gap between them. A real gap is in every one of these samples.
 */
import type { StoreId } from '@base-kv/base'
import { HINT_WINDOW_MS } from '@base-kv/landscape'
import type { Distribution } from '../placement/distribution.ts'

/** Every node reports within this time. */
export const GAP_MIN_MS = 2 * HINT_WINDOW_MS

/** Oldest first. Each sample holds until the next. */
export type RecentLoads = readonly { readonly atMs: number; readonly loads: ReadonlyMap<StoreId, number> }[]

export function withSample(before: RecentLoads, distribution: Distribution, nowMs: number): RecentLoads {
  const loads = new Map(distribution.stores.map((id) => [id, distribution.of(id)]))
  const last = before.at(-1)?.loads
  const isSame = last?.size === loads.size && [...loads].every(([id, load]) => last.get(id) === load)
  const samples = isSame ? before : [...before, { atMs: nowMs, loads }]
  return samples.filter((_, at) => nowMs - (samples[at + 1]?.atMs ?? nowMs) < GAP_MIN_MS)
}

/** The time until `from` will have had over `gap` more than `to` for long enough; 0 if it has. */
export function gapWaitMs(samples: RecentLoads, [from, to]: readonly [StoreId, StoreId], gap: number, nowMs: number) {
  const at = samples.findLastIndex(({ loads }) => (loads.get(from) ?? 0) - (loads.get(to) ?? 0) <= gap)
  return at < 0 ? 0 : Math.max(0, (samples[at + 1]?.atMs ?? nowMs) + GAP_MIN_MS - nowMs)
}
