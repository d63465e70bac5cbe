/**
 * Moves replicas of healthy ranges for machines, zones, disk space, copysets, load and count. One evaluation plans one kind of move.
 *
 * Load and bytes outrank count by vetoing its moves. Counts are evened out first all the same, because that usually
 * evens out the load too, with the fewest copies. A single voter moves only if no move to a copyset helps.
 * Nothing moves only to even out bytes: while the disks have room, that would gain nothing.
 */
import type { StoreId } from '@base-kv/base'
import { MACHINE_ATTRIBUTE, type RouteEntry } from '@base-kv/landscape'
import type { Finding } from '@base-kv/runtime/internal'
import {
  evenCountsOnCopysets,
  evenLoadOnCopysets,
  gatherStrays,
  isGathering,
  spreadOnCopysets,
} from '../placement/copyset-moves.ts'
import { firstImbalance } from '../placement/criteria.ts'
import { isSteady, rebalanceProblem } from '../eligible.ts'
import { heldBack } from '../load/load-gate.ts'
import type { Swap } from '../placement/placement-types.ts'
import { MOVES_PER_LEADER_MAX, type ReplicaPlan, WEIGHT_MOVES_MAX } from './replica-plan.ts'

export function rebalance(plan: ReplicaPlan): void {
  const before = plan.planned.size
  const { copysets } = plan.placement
  const steps: (() => void)[] = [
    ...(copysets ? [() => spreadOnCopysets(plan, copysets)] : []),
    () => spreadVoters(plan, 'apart'),
    () => relieveDisks(plan),
    ...(copysets ? [() => evenCountsOnCopysets(plan, copysets), () => gatherStrays(plan, copysets)] : []),
    () => spreadVoters(plan, 'evener'),
    () => spreadVoters(plan, 'evenerInZone'),
    () => evenLoad(plan),
  ]
  for (const step of steps) if (plan.planned.size === before) step()
  spreadLearners(plan)
}

/** Moves the largest replicas that fit elsewhere off each crowded disk, the fullest first. */
function relieveDisks(plan: ReplicaPlan): void {
  const { placement, planned, findings } = plan
  const { headroom } = placement
  const crowded = [...plan.live.keys()].filter((id) => headroom.isCrowded(id))
  if (crowded.length === 0) return
  const bytesOf = ({ range }: RouteEntry): number => placement.weightsOf(range.id).bytes
  const ranges = plan.movable().sort((a, b) => bytesOf(b) - bytesOf(a))
  for (const from of crowded.sort((a, b) => headroom.fill(b) - headroom.fill(a))) {
    for (const entry of ranges) {
      if (planned.has(entry.range.id) || !entry.range.config.voters.includes(from)) continue
      const to = !plan.pinned(entry).includes(from) && placement.relief(plan.giver(entry, []), from)
      if (to) swapVoter(plan, entry, { from, to, why: headroom.evidence(from, findings.name(from)) })
    }
  }
}

function spreadVoters(plan: ReplicaPlan, kind: 'apart' | 'evener' | 'evenerInZone'): void {
  if (!plan.placement.needs(kind)) return
  // Ranges that have changed least go first, because they are least likely to be in a cool-down.
  const ranges = plan.movable().sort((a, b) => a.range.ver.low - b.range.ver.low)
  const perLeader = new Map<StoreId, number>()
  // The leader's replica moves only if no other will do, because that pauses the range's writes for an election.
  for (const keepsLeader of [true, false]) {
    for (const entry of ranges) {
      const leader = entry.store.id
      const moves = perLeader.get(leader) ?? 0
      if (moves >= MOVES_PER_LEADER_MAX || plan.planned.has(entry.range.id)) continue
      // A difference in counts is not worth both an election and a range that leaves its copyset.
      if (!keepsLeader && kind !== 'apart' && plan.placement.copysets?.contains(entry.range.config.voters)) continue
      const swap = plan.placement[kind](plan.giver(entry, [...plan.pinned(entry), ...(keepsLeader ? [leader] : [])]))
      if (swap === undefined) continue
      perLeader.set(leader, moves + 1)
      swapVoter(plan, entry, swap)
    }
  }
}

function evenLoad(plan: ReplicaPlan): void {
  const { placement, planned } = plan
  if (placement.load.imbalances().next().done) return
  const before = planned.size
  if (placement.copysets) evenLoadOnCopysets(plan, placement.copysets)
  if (planned.size === before) swapForLoad(plan)
}

function swapForLoad(plan: ReplicaPlan): void {
  const { placement, planned } = plan
  const distribution = placement.load
  const replicas = new Map([...plan.live.keys()].map((id) => [id, [] as { entry: RouteEntry; weight: number }[]]))
  for (const entry of plan.movable()) {
    const weight = placement.weightsOf(entry.range.id).load
    for (const id of distribution.matters(weight) ? entry.range.config.voters : []) {
      // Of equally useful moves the first is made, so followers come before leaders.
      if (!plan.pinned(entry).includes(id))
        replicas.get(id)?.[id === entry.store.id ? 'push' : 'unshift']({ entry, weight })
    }
  }
  const planOne = (): boolean => {
    for (const [from, to] of distribution.imbalances()) {
      let best: { entry: RouteEntry; gain: number } | undefined
      for (const { entry, weight } of replicas.get(from) ?? []) {
        const gain = distribution.gain(from, to, weight)
        if (gain <= (best?.gain ?? 0) || planned.has(entry.range.id) || entry.range.config.learners.includes(to))
          continue
        if (placement.copysets?.allowsSwap(entry.range.config.voters, to) === false) continue
        if (placement.veto(plan.giver(entry, []), from, to, 'load') !== null) continue
        if (plan.isDue(entry, from, to)) best = { entry, gain }
      }
      if (best === undefined) continue
      const outlier = distribution.side(from) > 0 ? from : to
      swapVoter(plan, best.entry, { from, to, why: distribution.evidence(outlier, plan.findings.name(outlier)) })
      plan.gate.corrects([from], [to])
      distribution.beginCorrection()
      return true
    }
    return false
  }
  for (let moves = 0; moves < WEIGHT_MOVES_MAX; moves++) if (!planOne()) break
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
  for (const entry of plan.movable()) {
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
  const { placement, findings } = plan
  for (const { range } of plan.view.route) {
    if (!range.replicasDiffer) continue
    const reason = 'the replicas have diverged, so the range is not rebalanced'
    findings.add(range.id, { status: 'ok', rule: 'state', reason })
  }
  for (const entry of plan.movable()) {
    const { id, config } = entry.range
    if (plan.heldBack.has(id)) continue
    const giver = plan.giver(entry, [])
    const imbalance = firstImbalance(placement, giver)
    if (imbalance === undefined) {
      findings.add(id, placed(plan, entry))
      continue
    }
    const { from, to, purpose, why } = imbalance
    const add = (status: Finding['status'], obstacle: string, waitMs?: number) =>
      findings.add(id, { ...why, status, reason: `${why.reason}, but ${obstacle}`, ...(waitMs && { waitMs }) })
    const veto = placement.veto(giver, from, to, purpose)
    const weights = placement.weightsOf(id)
    const isUseless = purpose === 'load' && placement.load.gain(from, to, weights.load) === 0
    const gate = purpose === 'load' ? plan.gate.obstacle(from, to, weights) : null
    const source = plan.live.get(from)
    const unsteady =
      purpose === 'count' && source && !isSteady(source, plan.view) ? rebalanceProblem(source, plan.view) : null
    if (plan.uncertainty !== null) add('waiting', plan.uncertainty)
    else if (veto !== null) {
      const problem = placement.problems.get(to)
      const waitMs = problem?.reason === veto ? problem.waitMs : undefined
      add(waitMs ? 'waiting' : 'blocked', `${findings.name(to)} cannot take the replica: ${veto}`, waitMs)
    } else if (plan.pinned(entry).includes(from)) add('ok', 'the leader is pinned there')
    else if (unsteady)
      add('waiting', `${findings.name(from)} keeps its replicas for now: ${unsteady.reason}`, unsteady.waitMs)
    else if (isUseless) add('ok', 'moving this range would not clearly reduce the difference')
    else if (gate) findings.add(id, heldBack(why, gate))
    else if (plan.planned.size > 0) add('waiting', 'other ranges move first')
    else if (placement.copysets?.isWaiting(to))
      add('waiting', `a node in the same group as ${findings.name(to)} is restarting`)
    else if (placement.copysets?.allowsSwap(config.voters, to) === false)
      add('ok', 'moving this range to another node group would not clearly reduce the difference')
    else add('ok', 'moving this range would not clearly reduce the difference')
  }
}

/** Where the voters of a balanced range are, and how that relates to the copysets. */
function placed(plan: ReplicaPlan, { range: { config } }: RouteEntry): Finding {
  const { copysets } = plan.placement
  const reason = `voters are on ${plan.findings.names(config.voters)}`
  const limit = plan.view.rules.votersPerRange as number
  const finding: Finding = { status: 'ok', rule: 'votersPerRange', measured: config.voters.length, limit, reason }
  const { domains } = plan.placement
  const crowded = config.voters.filter((id) => domains.sharesMachine(id, config.voters))
  if (crowded.length > 0) {
    const machine = plan.live.get(crowded[0] as StoreId)?.attributes[MACHINE_ATTRIBUTE]
    const shared = `voters share machine ${machine}, and spreading them needs a node on another machine`
    return { status: 'blocked', rule: 'votersPerMachine', reason: `${shared}; ${reason}` }
  }
  if (copysets === null) return finding
  if (copysets.contains(config.voters))
    return { ...finding, reason: `${reason}, which are one of the node groups (copysets)` }
  const stray = (status: Finding['status'], outlook: string): Finding => ({
    status,
    rule: 'copysets',
    reason: `${reason}, which are not one of the node groups (copysets); ${outlook}`,
  })
  if (!copysets.isComplete) return stray('ok', 'it stays while some nodes have no group that can take ranges')
  if (!isGathering(plan, copysets)) return stray('ok', 'the rule copysets=2 would move it')
  return plan.planned.size > 0 || plan.uncertainty !== null
    ? stray('waiting', 'other ranges move first')
    : stray('blocked', 'a pin or a failed move keeps it there')
}
