/**
 * Moves replicas of healthy ranges for zones, load, bytes and count. One evaluation plans one kind of move.
 *
 * Load and bytes outrank count by vetoing its moves. Counts are evened out first all the same, because that usually
 * evens out load and bytes too, with the fewest copies.
 */
import type { StoreId } from '@base-kv/base'
import type { RouteEntry } from '@base-kv/landscape'
import { type Finding, rangeUsage } from '@base-kv/runtime'
import { isStable } from './findings.ts'
import { type Swap, type Weighing, weighings } from './placement.ts'
import type { ReplicaPlan } from './replica-plan.ts'

/** A leader executes only a few moves at once, and by then there is a new plan. */
const MOVES_PER_LEADER_MAX = 8
const WEIGHT_MOVES_MAX = 32
/** Time from a split until the sustained load of both halves is in the landscape. */
const MEASURING_MS = 25_000

export function rebalance(plan: ReplicaPlan): void {
  const before = plan.planned.size
  for (const kind of ['apart', 'evener', 'evenerInZone'] as const) {
    if (plan.planned.size === before && plan.placement.needs(kind)) spreadVoters(plan, kind)
  }
  for (const by of weighings) if (plan.planned.size === before) evenWeight(plan, by)
  spreadLearners(plan)
}

function spreadVoters(plan: ReplicaPlan, kind: 'apart' | 'evener' | 'evenerInZone'): void {
  // Ranges that have changed least go first, because they are least likely to be in a cool-down.
  const ranges = movable(plan).sort((a, b) => a.range.ver.low - b.range.ver.low)
  const perLeader = new Map<StoreId, number>()
  // The leader's replica moves only if no other will do, because it has to transfer leadership first.
  for (const keepsLeader of [true, false]) {
    for (const entry of ranges) {
      const leader = entry.store.id
      const moves = perLeader.get(leader) ?? 0
      if (moves >= MOVES_PER_LEADER_MAX || plan.planned.has(entry.range.id)) continue
      const swap = plan.placement[kind](plan.giver(entry, [...pinned(plan, entry), ...(keepsLeader ? [leader] : [])]))
      if (swap === undefined) continue
      perLeader.set(leader, moves + 1)
      swapVoter(plan, entry, swap)
    }
  }
}

/** Moves followers only: a leader's replica moves in two steps, and the second step could undo the first. */
function evenWeight(plan: ReplicaPlan, by: Weighing): void {
  const { placement, planned } = plan
  const distribution = placement[by]
  if (distribution.imbalances().next().done) return
  const unmeasured = unmeasuredStores(plan, by)
  const followers = new Map([...plan.live.keys()].map((id) => [id, [] as { entry: RouteEntry; weight: number }[]]))
  for (const entry of movable(plan)) {
    const weight = placement.weightsOf(entry.range.id)[by]
    for (const id of distribution.matters(weight) ? entry.range.config.voters : []) {
      if (id !== entry.store.id && !pinned(plan, entry).includes(id)) followers.get(id)?.push({ entry, weight })
    }
  }
  const planOne = (): boolean => {
    for (const [from, to] of distribution.imbalances()) {
      if (unmeasured.has(from) || unmeasured.has(to)) continue
      let best: { entry: RouteEntry; gain: number } | undefined
      for (const { entry, weight } of followers.get(from) ?? []) {
        const gain = distribution.gain(from, to, weight)
        if (gain <= (best?.gain ?? 0) || planned.has(entry.range.id) || entry.range.config.learners.includes(to))
          continue
        if (placement.veto(plan.giver(entry, []), from, to, by) === null) best = { entry, gain }
      }
      if (best === undefined) continue
      const outlier = distribution.side(from) > 0 ? from : to
      swapVoter(plan, best.entry, { from, to, why: distribution.evidence(outlier, plan.findings.name(outlier)) })
      distribution.beginCorrection()
      return true
    }
    return false
  }
  for (let moves = 0; moves < WEIGHT_MOVES_MAX; moves++) if (!planOne()) break
}

/** The stores whose total is not reliable at the moment. */
function unmeasuredStores({ view, live, coolDowns, findings }: ReplicaPlan, by: Weighing): Set<StoreId> {
  if (by === 'bytes') {
    return new Set(
      [...rangeUsage(view.landscape).values()].flatMap(({ bytes, range }) =>
        bytes === null ? range.config.voters : [],
      ),
    )
  }
  const stores = [...live.keys()].filter((id) => coolDowns.unmeasuredMs(id, MEASURING_MS) > 0)
  for (const id of stores) findings.wakeIn(coolDowns.unmeasuredMs(id, MEASURING_MS))
  return new Set(stores)
}

function swapVoter(plan: ReplicaPlan, entry: RouteEntry, { from, to, why }: Swap): void {
  const { voters, learners } = entry.range.config
  // If a learner is promoted, the outgoing voter takes its place.
  const rest = learners.filter((id) => id !== to)
  const staysAsLearner = plan.view.rules.learnersPerRange === -1 || rest.length < learners.length
  plan.changeAfterCoolDown(
    entry,
    { voters: voters.map((id) => (id === from ? to : id)), learners: staysAsLearner ? [...rest, from] : rest },
    why,
  )
}

function spreadLearners(plan: ReplicaPlan): void {
  if ((plan.view.rules.learnersPerRange as number) <= 0) return
  for (const entry of movable(plan)) {
    const { voters, learners } = entry.range.config
    const swap = plan.placement.betterLearner(entry.range)
    if (swap)
      plan.changeAfterCoolDown(
        entry,
        { voters, learners: learners.map((id) => (id === swap.from ? swap.to : id)) },
        swap.why,
      )
  }
}

/** Records, for each healthy range without a move, whether it is balanced and what holds it in place if not. */
export function explainBalance(plan: ReplicaPlan): void {
  const { placement, findings, view } = plan
  const unmeasured = { load: unmeasuredStores(plan, 'load'), bytes: unmeasuredStores(plan, 'bytes'), count: new Set() }
  const isComplete = placement.isComplete()
  for (const entry of movable(plan)) {
    const { id, config } = entry.range
    const giver = plan.giver(entry, [])
    const imbalance = placement.imbalance(giver)
    if (imbalance === undefined) {
      findings.add(id, {
        status: 'ok',
        rule: 'votersPerRange',
        measured: config.voters.length,
        limit: view.rules.votersPerRange as number,
        reason: `voters are on ${config.voters
          .map((voter) => findings.name(voter))
          .sort()
          .join(', ')}`,
      })
      continue
    }
    const { from, to, purpose, why } = imbalance
    const add = (status: Finding['status'], obstacle: string) =>
      findings.add(id, { ...why, status, reason: `${why.reason}, but ${obstacle}` })
    const veto = placement.veto(giver, from, to, purpose)
    if (plan.growing !== null) add('waiting', `range ${plan.growing} is adding a replica`)
    else if (!isComplete) add('blocked', 'part of the key space has no live replica')
    else if (veto !== null) add('blocked', `${findings.name(to)} cannot take the replica: ${veto}`)
    else if (pinned(plan, entry).includes(from)) add('blocked', 'the leader is pinned there')
    else if (plan.planned.size > 0) add('waiting', 'other ranges move first')
    else if (unmeasured[purpose].has(from) || unmeasured[purpose].has(to))
      add('waiting', 'some ranges are still being measured')
    else
      add(
        'ok',
        purpose !== 'count' && from === entry.store.id
          ? 'it leads this range'
          : 'moving this range brings no clear gain',
      )
  }
}

/** Stable ranges whose members are all live, and that have no move yet. */
const movable = ({ view, planned, live }: ReplicaPlan): RouteEntry[] =>
  view.route.filter(
    ({ range }) =>
      isStable(range) &&
      !planned.has(range.id) &&
      range.config.voters.every((id) => live.has(id)) &&
      range.config.learners.every((id) => live.has(id)),
  )

function pinned({ view }: ReplicaPlan, { range }: RouteEntry): StoreId[] {
  const pin = view.pins?.leaders.get(range.id)
  return pin ? [pin.store] : []
}
