/** Says why the leaders that a plan does not move stay where they are. */
import type { RouteEntry } from '@base-kv/landscape'
import { countText, type Finding, percentText } from '@base-kv/runtime/internal'
import { leastOf } from '../least.ts'
import { FLUCTUATING } from '../load/fluctuation.ts'
import { type Candidate, GAP_SHARE_MIN, type LeaderPlan } from './leader-plan.ts'

/** The leaders of each node, and why the other nodes may not lead. */
export function summaryOf({ counts, findings, problems, zones }: LeaderPlan): string {
  const led = [...counts].map(([id, count]) => `${findings.name(id)} leads ${countText(count, 'range')}`)
  return [
    led.sort().join(', ') || 'no node may lead',
    ...[...problems.values()].map(({ reason }) => reason),
    ...(zones.caveat ? [zones.caveat] : []),
  ].join('; ')
}

export function explainRest(plan: LeaderPlan): void {
  const fewest = new Map<number, number>()
  for (const [id, count] of plan.counts) {
    const tier = plan.zones.tierOf(id)
    fewest.set(tier, Math.min(count, fewest.get(tier) ?? count))
  }
  for (const candidate of plan.candidates) {
    const { store, range, load } = candidate
    if (plan.problems.has(store.id) || plan.view.pins?.leaders.get(range.id)?.store === store.id) continue
    if (plan.heldBack.has(candidate)) continue
    const measured = plan.count(store.id)
    const limit = (fewest.get(plan.zones.tierOf(store.id)) ?? measured) + 1
    const isOverloaded = plan.load.side(store.id) > 0 && plan.load.matters(load) && !mustBeUneven(plan, candidate)
    const leads = `${store.node} leads ${countText(measured, 'range')}`
    const isAlone = isAloneInZone(plan, candidate)
    if (isAlone || (!isOverloaded && measured <= limit)) {
      if (!plan.view.explain) continue
      const share = isAlone
        ? 'it is the only live voter of the range there'
        : `${leads}, which is no more than its share`
      const excluded = range.config.voters.flatMap((id) => plan.problems.get(id)?.reason ?? [])
      const reason = [...new Set([...zoneReasons(plan, candidate, share), ...excluded])].join('; ')
      const verdict = plan.zones.verdictOn(store.id) ?? { status: 'ok', rule: 'leaderCount', measured, limit }
      plan.findings.add(range.id, { ...verdict, reason })
      continue
    }
    const excess = isOverloaded
      ? plan.load.evidence(store.id, store.node)
      : { rule: 'leaderCount', measured, limit, reason: `${leads} and another node leads ${limit - 1}` }
    const obstacle = obstacleTo(plan, candidate, isOverloaded)
    plan.findings.add(range.id, {
      ...(!obstacle.rule && excess),
      ...obstacle,
      reason: zoneReasons(plan, candidate, `${excess.reason}, but ${obstacle.reason}`).join('; '),
    })
  }
}

/** With fewer ranges than stores, the leader of a single range exceeds the mean load wherever it is. */
function mustBeUneven(plan: LeaderPlan, candidate: Candidate): boolean {
  const hasFewRanges = plan.view.route.length < plan.counts.size && plan.count(candidate.store.id) === 1
  return hasFewRanges && obstacleTo(plan, candidate, true).status === 'blocked'
}

function isAloneInZone(plan: LeaderPlan, entry: RouteEntry): boolean {
  const tier = plan.zones.tierOf(entry.store.id)
  return tier < plan.zones.names.length && plan.otherVoters(entry).every((id) => plan.zones.tierOf(id) !== tier)
}

/** Surrounds the reason why a leader stays in its zone with the reasons why it is in that zone. */
function zoneReasons(plan: LeaderPlan, candidate: Candidate, withinZone: string): string[] {
  const { names, absent, caveat } = plan.zones
  const { id, node } = candidate.store
  const tier = plan.zones.tierOf(id)
  const place = tier < names.length ? `the preferred zone ${names[tier]}` : 'no preferred zone'
  const passedOver = names.slice(0, tier).flatMap((zone, at) => {
    const voters = plan.otherVoters(candidate).filter((voter) => plan.zones.tierOf(voter) === at)
    if (voters.length === 0) return absent.includes(zone) ? [] : `the range has no live voter in zone ${zone}`
    return voters.flatMap((voter) => plan.targetProblem(candidate, voter)?.reason ?? [])
  })
  return [
    ...(names.length > 0 ? [`${node} is in ${place}`] : []),
    withinZone,
    ...passedOver,
    ...(caveat ? [caveat] : []),
  ]
}

/** Why a range stays on a store that has too much. A wait is named only if the transfer could follow it. */
function obstacleTo(plan: LeaderPlan, candidate: Candidate, isForLoad: boolean): Finding {
  const from = candidate.store.id
  const targets = plan.targets(candidate)
  if (targets.length === 0) return { status: 'blocked', reason: plan.noTarget(candidate) }
  const emptier = targets.filter((id) => plan.count(from) - plan.count(id) > 1)
  const lighter = targets.filter(
    (id) => plan.load.gain(from, id, candidate.load) > 0 && !plan.overshoots(from, id, candidate.latestLoad),
  )
  const useful = isForLoad
    ? lighter.filter((id) => !candidate.isDormant && plan.isWorthwhile(from, id))
    : plan.countTargets(candidate).filter((id) => emptier.includes(id))
  if (useful.length === 0) {
    if (isForLoad && lighter.length > 0 && candidate.isDormant)
      return {
        status: 'blocked',
        reason: 'this range was much busier a while ago, so it stays until its load is steady',
      }
    if (isForLoad && lighter.length > 0)
      return {
        status: 'blocked',
        reason: `the ranges that could move carry less than the required ${percentText(GAP_SHARE_MIN)} of the difference`,
      }
    if (isForLoad)
      return {
        status: 'blocked',
        reason: 'a transfer would only move the excess to another node, unless the range is split first',
      }
    if (emptier.some((id) => plan.staysForNow(candidate, id))) return { status: 'blocked', reason: FLUCTUATING }
    const reason =
      emptier.length > 0
        ? 'a transfer would unbalance the load'
        : 'no voter that could take over leads at least two fewer'
    return { status: 'blocked', reason }
  }
  if (plan.keepsLast(from)) return { status: 'waiting', reason: 'its other ranges are moving to other nodes' }
  const coolDown = plan.coolDown(candidate)
  const gates = isForLoad ? useful.map((to) => plan.gate.obstacle(from, to, { load: plan.roomFor(candidate) })) : []
  const gate = gates.includes(null) ? null : leastOf(gates, (one) => [one?.waitMs ?? Number.MAX_VALUE])
  if (gate && (gate.waitMs ?? Number.POSITIVE_INFINITY) >= (coolDown?.waitMs ?? 0))
    return { ...gate, status: 'waiting' }
  if (coolDown) return { status: 'waiting', reason: coolDown.reason, waitMs: coolDown.waitMs ?? 0 }
  return { status: 'waiting', reason: 'other transfers go first' }
}
