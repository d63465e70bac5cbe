/**
 * When a projection agrees with what then happened. Real nodes act one by one on gossip of different ages, so they reach
 * another of the placements at which the balancers stop. The tolerances are the distances between such placements.
 */
import type { Trial } from './what-if-trial.ts'

/** `replica-count` leaves a node this far from the mean: in bytes, or in load, which takes precedence. */
const BAND = { idle: 0.08, loaded: 0.25 }
/** Moves that start before a node knows all of a change are detours. They may add this share, and one more range. */
const DETOUR_SHARE = 0.25
/** Under load, the order of the moves decides which splits pay. The ranges may differ by this share of the higher count, and one more. */
const LOAD_SPLIT_SHARE = 0.25
const VOTERS = 3
/** With the caveat that says so, moves between one split, loss or join and the next may add this share of the stored bytes. */
const UNEVEN_SHARE = 0.25

/** What differs by more than its tolerance, although no caveat of the projection announces it. */
export function disagreementsOf({ about, load, largestMib, projection, projected, actual }: Trial): string[] {
  const warns = (text: string): boolean => projection.caveats!.some((caveat) => caveat.includes(text))
  const found: string[] = projection.converged || warns('again and again') ? [] : ['the projection did not converge']
  const compare = (what: string, said: number, was: number, tolerance: number): void => {
    if (Math.abs(said - was) > tolerance) found.push(`${what}: projected ${said}, actual ${was}`)
  }
  const band = load === 'idle' ? BAND.idle : BAND.loaded
  // A caveat excuses only what it is about. The one about even load is no excuse if the load is even.
  const isSkewed = load === 'skewed' && warns('spread evenly')
  const merges = warns('which neighbours merge')
  const isFrozen = warns('lost quorum')

  compare('nodes', projected.mib.length, actual.mib.length, 0)
  compare('lost quorums', projected.lostQuorums, actual.lostQuorums, 0)
  // Large idle neighbours merge only if they are on the same nodes, which a move can bring about.
  const chanceMerges = actual.copiedMib > 0 && actual.ranges < projected.ranges ? 1 : 0
  const loadSplits = 1 + LOAD_SPLIT_SHARE * Math.max(projected.ranges, actual.ranges)
  if (!isSkewed && !merges && !warns('close to the size limit'))
    compare('ranges', projected.ranges, actual.ranges, load === 'idle' ? chanceMerges : loadSplits)
  for (const [i, mib] of isFrozen ? [] : actual.mib.entries()) {
    compare(`MiB of node ${i}`, projected.mib[i]!, mib, largestMib + band * mean(actual.mib))
    // Each range more or less accounts for one replica.
    const slack = 1 + Math.abs(projected.ranges - actual.ranges) + band * mean(actual.replicas)
    compare(`replicas of node ${i}`, projected.replicas[i]!, actual.replicas[i]!, slack)
  }
  const detours = DETOUR_SHARE * projected.copiedMib + VOTERS * largestMib
  const mayCopyMore = actual.copiedMib > projected.copiedMib && warns('more may be copied')
  const uneven = mayCopyMore ? UNEVEN_SHARE * mean(actual.mib) * actual.mib.length : 0
  if (!isSkewed && !merges && !isFrozen) compare('MiB copied', projected.copiedMib, actual.copiedMib, detours + uneven)
  return found.map((text) => `${text} in ${about}`)
}

const mean = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0) / values.length
