import type { Placement } from '@base-kv/history'
import type { Projection } from '../api/types.ts'

const toleratesFailure = (voters: readonly string[], live: ReadonlySet<string>): boolean =>
  2 * (voters.filter((voter) => live.has(voter)).length - 1) > voters.length

/** Counts the ranges that keep their quorum if a voter fails now, and would lose it after the projected change. */
export function rangesLosingTolerance(now: Placement, projected: Pick<Projection, 'nodes' | 'ranges'>): number {
  const liveNow = new Set(now.nodes.flatMap(({ name, up }) => (up ? name : [])))
  const liveThen = new Set(projected.nodes.map(({ node }) => node))
  const tolerant = new Set(now.ranges.flatMap(({ id, voters }) => (toleratesFailure(voters, liveNow) ? id : [])))
  return projected.ranges.filter(({ id, voters }) => tolerant.has(id) && !toleratesFailure(voters, liveThen)).length
}
