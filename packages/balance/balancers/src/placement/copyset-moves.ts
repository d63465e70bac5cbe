/** Moves whole ranges to copysets: for machines and zones, for count and load, and to gather strays. */
import type { StoreId } from '@base-kv/base'
import type { RouteEntry } from '@base-kv/landscape'
import type { Evidence } from '@base-kv/runtime/internal'
import type { Copyset } from './copyset-layout.ts'
import { copysetModes, type Copysets } from './copysets.ts'
import { leastOf } from '../least.ts'
import type { Purpose, Relocation } from './placement-types.ts'
import { CHANGE_MAX_MS, MOVES_PER_LEADER_MAX, type ReplicaPlan, WEIGHT_MOVES_MAX } from '../replicas/replica-plan.ts'

/** When a sixth store joins five, about 1.6 strays remain for each voter that it still lacks. */
const STRAYS_PER_MISSING_VOTER = 2

interface Choice {
  readonly relocation: Relocation
  readonly why: Evidence
}

/** Moves the ranges whose voters share a machine or zone to the nearest copyset on which they share less. */
export function spreadOnCopysets(plan: ReplicaPlan, copysets: Copysets): void {
  const { domains } = plan.placement
  if (!domains.isShared) return
  const lowest = Math.min(...copysets.usable.map((set) => domains.totalOverlap(set)))
  const crowded = plan.movable().filter(({ range }) => domains.totalOverlap(range.config.voters) > lowest)
  planEach(plan, crowded, (entry) => {
    const relocation = nearest(plan, copysets, entry)
    return relocation && { relocation, why: domains.evidence(entry.range.config.voters, relocation.voters) }
  })
}

/**
 * Evens out the voter counts. Moves that copy only from stores above their share to stores below it come first. Others
 * cost further copies, so a scattered cluster makes them only if they can take it all the way to copysets.
 */
export function evenCountsOnCopysets(plan: ReplicaPlan, copysets: Copysets): void {
  const { placement, planned } = plan
  if (!placement.needs('evener')) return
  const before = planned.size
  const isDirect = (voters: readonly StoreId[], set: Copyset): boolean =>
    voters.every((id) => set.includes(id) || placement.countSide(id) > 0) &&
    set.every((id) => voters.includes(id) || placement.countSide(id) < 0)
  const ranges = straysFirst(plan, copysets)
  const targets = copysets.usable.filter((set) => set.some((id) => placement.countSide(id) < 0))
  const even = (sets: readonly Copyset[], accepts: (voters: readonly StoreId[], set: Copyset) => boolean): void =>
    planEach(plan, ranges, (entry) => {
      const { voters } = entry.range.config
      const held = placement.votersOn(voters)
      const options = sets
        .filter((set) => accepts(voters, set) && placement.votersOn(set) < held)
        .map((set) => relocationOf(entry, set))
        .filter((one) => countGain(plan, one) > 0 && isAllowed(plan, entry, one, 'count'))
      const relocation = leastOf(options, (one) => [
        one.from.includes(entry.store.id) ? 1 : 0,
        -countGain(plan, one) / one.to.length,
      ])
      if (relocation === undefined) return undefined
      const from = leastOf(relocation.from, (id) => [-placement.votersOn([id])]) as StoreId
      const to = leastOf(relocation.to, (id) => [placement.votersOn([id])]) as StoreId
      return { relocation, why: placement.countEvidence(from, to) }
    })
  even(targets, isDirect)
  if (planned.size > before || !copysets.isWorthCopies) return
  const isWithinReach = copysets.strays <= plan.live.size + STRAYS_PER_MISSING_VOTER * placement.missingVoters()
  if (copysets.isBinding || (isWithinReach && isMoving(plan))) even(copysets.usable, () => true)
}

export function evenLoadOnCopysets(plan: ReplicaPlan, copysets: Copysets): void {
  const { placement, planned, findings } = plan
  const distribution = placement.load
  const held = new Map([...plan.live.keys()].map((id) => [id, [] as { entry: RouteEntry; weight: number }[]]))
  for (const entry of straysFirst(plan, copysets)) {
    const weight = placement.weightsOf(entry.range.id).load
    if (distribution.matters(weight)) for (const id of entry.range.config.voters) held.get(id)?.push({ entry, weight })
  }
  const gainOf = ({ from, to }: Relocation, weight: number): number => {
    const pairs = distribution.pairs(from, to)
    const useful = pairs.filter(([a, b]) => distribution.gain(a, b, weight) > 0)
    // A scattered cluster makes no copy that does not help by itself.
    if (!copysets.isBinding && useful.length < pairs.length) return 0
    // Correcting one store at the expense of another could go round in a circle.
    const correcting = useful.filter(([a, b]) => distribution.side(a) > 0 || distribution.side(b) < 0)
    const corrects = correcting.length >= (copysets.isWorthCopies ? 1 : pairs.length)
    return corrects && distribution.allowsAll(from, to, weight) ? distribution.meanGain(from, to, weight) : 0
  }
  const planOne = (): boolean => {
    for (const [from, to] of distribution.imbalances()) {
      let best: { entry: RouteEntry; relocation: Relocation; gain: number } | undefined
      for (const set of copysets.usableWith(to)) {
        for (const { entry, weight } of set.includes(from) ? [] : (held.get(from) ?? [])) {
          if (distribution.gain(from, to, weight) <= (best?.gain ?? 0)) continue
          if (planned.has(entry.range.id) || entry.range.config.voters.includes(to)) continue
          const relocation = relocationOf(entry, set)
          const gain = gainOf(relocation, weight)
          if (gain <= (best?.gain ?? 0) || !isAllowed(plan, entry, relocation, 'load')) continue
          if (plan.isDue(entry, from, to, relocation.to.length)) best = { entry, relocation, gain }
        }
      }
      if (best === undefined) continue
      const outlier = distribution.side(from) > 0 ? from : to
      relocate(plan, best.entry, { ...best, why: distribution.evidence(outlier, findings.name(outlier)) })
      plan.gate.corrects(best.relocation.from, best.relocation.to)
      distribution.beginCorrection()
      return true
    }
    return false
  }
  for (let moves = 0; moves < WEIGHT_MOVES_MAX; moves++) if (!planOne()) break
}

/**
 * Moves the ranges that are on no copyset to the nearest one. By default this only finishes a rebalancing. It waits
 * while a store has no usable set, because that store gets its share by taking ranges off the sets.
 */
export function gatherStrays(plan: ReplicaPlan, copysets: Copysets): void {
  if (copysets.strays === 0 || !copysets.isComplete || !isGathering(plan, copysets)) return
  const why = {
    rule: 'copysets',
    measured: copysets.strays,
    limit: 0,
    reason: 'the voters are not on one of the node groups that the rule copysets keeps ranges on',
  }
  const strays = plan.movable().filter(({ range }) => !copysets.contains(range.config.voters))
  planEach(plan, strays, (entry) => {
    const relocation = nearest(plan, copysets, entry)
    return relocation && { relocation, why }
  })
}

export const isGathering = (plan: ReplicaPlan, copysets: Copysets): boolean =>
  plan.view.rules.copysets === copysetModes.consolidate || (copysets.isBinding && isMoving(plan))

/** The move with the fewest copies, and of those the best for the voter counts. */
function nearest(plan: ReplicaPlan, copysets: Copysets, entry: RouteEntry): Relocation | undefined {
  const options = copysets.usable
    .map((set) => relocationOf(entry, set))
    .filter((one) => isAllowed(plan, entry, one, 'copyset'))
  return leastOf(options, (one) => [one.to.length, -countGain(plan, one)])
}

function planEach(
  plan: ReplicaPlan,
  ranges: readonly RouteEntry[],
  choose: (entry: RouteEntry) => Choice | undefined,
): void {
  const perLeader = new Map<StoreId, number>()
  for (const entry of ranges) {
    const moves = perLeader.get(entry.store.id) ?? 0
    const choice = moves < MOVES_PER_LEADER_MAX && choose(entry)
    if (!choice) continue
    perLeader.set(entry.store.id, moves + 1)
    relocate(plan, entry, choice)
  }
}

function relocate(plan: ReplicaPlan, entry: RouteEntry, { relocation: { voters }, why }: Choice): void {
  const reason = `${why.reason}; the range moves to the node group ${plan.findings.names(voters)}`
  // Of equally current voters, a departing leader chooses the first. Rotating them saves leader transfers.
  const first = plan.planned.size % voters.length
  plan.changeAfterCoolDown(
    entry,
    { voters: [...voters.slice(first), ...voters.slice(0, first)], learners: [] },
    { ...why, reason },
  )
}

/** Then the ranges that have changed least, which are least likely to be in a cool-down. */
function straysFirst(plan: ReplicaPlan, copysets: Copysets): RouteEntry[] {
  const size = plan.view.rules.votersPerRange
  return plan
    .movable()
    .filter(({ range: { config } }) => config.voters.length === size && config.learners.length === 0)
    .map((entry) => ({ entry, isOnSet: copysets.contains(entry.range.config.voters) ? 1 : 0 }))
    .sort((a, b) => a.isOnSet - b.isOnSet || a.entry.range.ver.low - b.entry.range.ver.low)
    .map(({ entry }) => entry)
}

const relocationOf = ({ range: { config } }: RouteEntry, voters: Copyset): Relocation => ({
  voters,
  from: config.voters.filter((id) => !voters.includes(id)),
  to: voters.filter((id) => !config.voters.includes(id)),
})

/** Positive if the move reduces the variance of the voter counts. */
const countGain = ({ placement }: ReplicaPlan, { from, to }: Relocation): number =>
  placement.votersOn(from) - placement.votersOn(to) - to.length

const isAllowed = (plan: ReplicaPlan, entry: RouteEntry, relocation: Relocation, purpose: Purpose): boolean =>
  relocation.from.length === relocation.to.length &&
  plan.placement.allows(plan.giver(entry, plan.pinned(entry)), relocation, purpose)

/** Whether replicas are being moved anyway. */
const isMoving = ({ coolDowns }: ReplicaPlan): boolean => coolDowns.hasMovedWithin(CHANGE_MAX_MS)
