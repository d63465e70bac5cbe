/**
 * Restores a range's target number of voters and learners, on stores that work.
 *
 * A voter that is down is replaced only after `replaceDeadAfterMs`, because a restart must not move data, and is never
 * dropped without a replacement. A decommissioned voter is replaced at once, or dropped if no other store exists. No
 * change leaves a range with fewer healthy voters than it has now or than its target, whichever is less.
 */
import { formatDuration, type StoreId } from '@base-kv/base'
import type { RangeDescriptor, RouteEntry } from '@base-kv/landscape'
import { countText, type Evidence, mayHoldVersion } from '@base-kv/runtime/internal'
import { capacityProblem, impairmentOf, isDecommissioning, replacementProblem, SILENT_MAX_MS } from '../eligible.ts'
import type { Members } from './move-targets.ts'
import { COOL_DOWN_MS, COOLING_DOWN, type ReplicaPlan } from './replica-plan.ts'

interface Change {
  readonly ids: readonly StoreId[]
  readonly why: Evidence
}

export function repair(plan: ReplicaPlan, entry: RouteEntry): void {
  const { id, config } = entry.range
  const changing = plan.findings.changing(entry.range)
  if (changing) return plan.findings.add(id, changing)
  // A leader that has lost its quorum has not stepped down yet, but can commit nothing.
  if (2 * config.voters.filter((voter) => plan.live.has(voter)).length <= config.voters.length) return
  // A change that drops a working replica of a diverged range is refused, so the repairs that drop none come first.
  if (entry.range.replicasDiffer) {
    const working = [...config.voters, ...config.learners].filter((member) => {
      const store = plan.live.get(member)
      return store && mayHoldVersion(store, id, plan.view.nodes)
    })
    if (repairMembers(plan, entry, working)) return
  }
  repairMembers(plan, entry, [])
}

/**
 * @param spared the members that stay even if they are surplus, or their stores are leaving or full
 * @returns whether it has planned a change
 */
function repairMembers(plan: ReplicaPlan, entry: RouteEntry, spared: readonly StoreId[]): boolean {
  const { config } = entry.range
  const voterChange = repairVoters(plan, entry, spared) ?? evacuate(plan, entry, spared)
  if (!voterChange && spared.length === 0 && resumeMove(plan, entry)) return true
  const voters = voterChange?.ids ?? config.voters
  const learners = config.learners.filter((learner) => !voters.includes(learner))
  const learnerChange =
    voterChange && spared.length > 0 ? null : repairLearners(plan, entry.range, { voters, learners }, spared)
  const why = voterChange?.why ?? learnerChange?.why
  if (why) plan.change(entry, { voters, learners: learnerChange?.ids ?? learners }, why)
  return why !== undefined
}

/**
 * Completes a move that an election interrupted, unless its stores have had trouble since.
 * @returns whether it does
 */
function resumeMove(plan: ReplicaPlan, entry: RouteEntry): boolean {
  const { view, live, placement, findings } = plan
  const { id, config } = entry.range
  const target = plan.targets.get(id)
  if (target === undefined || target.voters.length !== view.rules.votersPerRange) return false
  const isFit = (voter: StoreId): boolean => {
    const store = live.get(voter)
    if (!store || isRetired(plan, voter) || placement.evacuating.has(voter)) return false
    return (
      config.voters.includes(voter) ||
      !(replacementProblem(store, view) ?? view.failedNewcomers.get(id)?.includes(voter))
    )
  }
  if (!target.voters.every(isFit) || !plan.pinned(entry).every((pin) => target.voters.includes(pin))) return false
  plan.change(entry, target, { rule: 'state', reason: `the move to ${findings.names(target.voters)} was interrupted` })
  return true
}

function repairVoters(plan: ReplicaPlan, entry: RouteEntry, spared: readonly StoreId[]): Change | null {
  const { range, store } = entry
  const { live, findings, placement, view } = plan
  const target = view.rules.votersPerRange as number
  const { voters } = range.config
  if (voters.length === target && voters.every((id) => live.has(id) && !isRetired(plan, id))) return null
  const living = voters.filter((id) => live.has(id))
  const down = voters.filter((id) => !live.has(id))
  const next = down.length > 0 && placement.forVoterInNeed(range.id, { ...range.config, voters: living }, [])
  const sharesMachine = next ? placement.domains.sharesMachine(next, living) : false
  const dead = down.filter((id) => isDead(plan, range, id, sharesMachine))
  const leaves = (id: StoreId): boolean => isRetired(plan, id) && !spared.includes(id)
  // Live voters come first, because they are the ones to keep if there are too few replacements.
  const replaceable = [...living.filter(leaves), ...dead]
  const kept = voters.filter((id) => !replaceable.includes(id))
  const count = { rule: 'votersPerRange', measured: kept.length, limit: target }
  const causeOf = (id: StoreId): string => `${findings.name(id)} is ${isRetired(plan, id) ? 'being removed' : 'down'}`
  const reason =
    replaceable.map(causeOf).join(' and ') ||
    `the range has ${countText(voters.length, 'voter')} and the target is ${target}`
  if (kept.length < target) {
    const fresh = chooseVoters(plan, range, kept, target - kept.length)
    const stay = replaceable.slice(0, Math.max(0, target - kept.length - fresh.length))
    if (fresh.length > 0) return { ids: [...kept, ...stay, ...fresh], why: { ...count, reason } }
    // A cluster that has all its voters may be small on purpose, which only `status` knows.
    const withoutSpare = down.length + replaceable.length === 0 ? 'every node already has a replica' : undefined
    findings.add(range.id, { ...count, status: 'blocked', ...noStore(plan, range, reason, withoutSpare) })
  } else if (next === undefined && living.length < target) {
    // The end of the wait for these voters would change nothing.
    const need = down.map(causeOf).join(' and ')
    findings.add(range.id, { ...count, measured: living.length, status: 'blocked', ...noStore(plan, range, need) })
  }
  const healthy = living.filter((id) => canCommit(plan, entry, id))
  if (voters.some(leaves)) {
    const rest = voters.filter((id) => !leaves(id))
    const healthyRest = healthy.filter((id) => rest.includes(id)).length
    // A store that cannot take a replica now may do so later, so it counts.
    const stores = [...live.keys()].filter((id) => !isRetired(plan, id))
    if (2 * healthyRest > rest.length && healthyRest >= Math.min(living.length, target, stores.length)) {
      return { ids: rest, why: { ...count, reason } }
    }
  }
  if (voters.length <= target) return null
  let ids = voters.filter((id) => !down.slice(0, voters.length - target).includes(id))
  while (ids.length > target) {
    const dropped = placement.voterToDrop(ids, store.id)
    ids = ids.filter((id) => id !== dropped)
  }
  ids = voters.filter((id) => ids.includes(id) || spared.includes(id))
  if (ids.length === voters.length) return null
  // Shrinking is not urgent, so it waits until the state of every voter is clear.
  const isDroppedAsHung = (id: StoreId) => placement.evacuating.has(id) && !ids.includes(id)
  const unclear = voters.find((id) => !healthy.includes(id) && !dead.includes(id) && !isDroppedAsHung(id))
  const why = { ...count, measured: voters.length, reason }
  if (unclear === undefined) return { ids, why }
  findings.add(range.id, {
    ...why,
    status: 'waiting',
    reason: `${reason}, but ${findings.name(unclear)} does not respond, or lags`,
  })
  return null
}

/** Replaces one voter whose disk is full or hung. */
function evacuate(plan: ReplicaPlan, entry: RouteEntry, spared: readonly StoreId[]): Change | null {
  const { range } = entry
  const { voters } = range.config
  for (const from of plan.placement.evacuating.size > 0 ? voters : []) {
    const why = plan.placement.evacuating.get(from)
    if (why === undefined || spared.includes(from)) continue
    const to = plan.placement.refuge(plan.giver(entry, []), from)
    if (to !== undefined) return { ids: voters.map((id) => (id === from ? to : id)), why }
    plan.findings.add(range.id, { ...why, status: 'blocked', ...noStore(plan, range, why.reason) })
  }
  return null
}

function repairLearners(
  plan: ReplicaPlan,
  range: RangeDescriptor,
  { voters, learners: before }: Members,
  spared: readonly StoreId[],
): Change | null {
  const { placement, coolDowns, findings } = plan
  const target = plan.view.rules.learnersPerRange as number
  let ids = before.filter((id) =>
    plan.live.has(id)
      ? spared.includes(id) || (!isRetired(plan, id) && !placement.evacuating.has(id))
      : !isDead(plan, range, id),
  )
  if (ids.length === target && ids.length === before.length) return null
  const reason = `the range has ${countText(ids.length, 'usable learner')} and the target is ${target === -1 ? 'one on every other node' : target}`
  const why = { rule: 'learnersPerRange', measured: ids.length, limit: target, reason }
  if (target !== -1 && ids.length > target) {
    const waitMs = coolDowns.leftMs(range.id, COOL_DOWN_MS)
    if (waitMs > 0) {
      findings.add(range.id, {
        ...why,
        status: 'waiting',
        waitMs,
        reason: `${reason}, but ${COOLING_DOWN}`,
      })
      return null
    }
  }
  // A learner that only restarts may hold the correct version of a diverged range.
  const kept = ids.filter((id) => spared.includes(id) || (range.replicasDiffer && !plan.live.has(id)))
  while (target === -1 || ids.length < target) {
    const added = placement.forLearner(range.id, [...voters, ...ids])
    if (added === undefined) break
    ids = [...ids, added]
  }
  while (target !== -1 && ids.length > target) {
    const dropped = placement.learnerToDrop(ids)
    ids = ids.filter((id) => id !== dropped)
  }
  ids = [...ids, ...kept.filter((id) => !ids.includes(id))]
  if (ids.length < target) findings.add(range.id, { ...why, status: 'blocked', ...noStore(plan, range, reason) })
  return ids.length === before.length && ids.every((id) => before.includes(id)) ? null : { ids, why }
}

/** After a failed attempt, voters are added one at a time, so that one bad store cannot hold up another. */
function chooseVoters(
  { placement, view, live }: ReplicaPlan,
  range: RangeDescriptor,
  kept: readonly StoreId[],
  count: number,
): StoreId[] {
  const { voters, learners } = range.config
  // A flapping store is better than a dead voter or none, but no better than a live one that is leaving.
  const working = voters.filter((id) => live.has(id) && !view.landscape.retired?.includes(id))
  const isInNeed = working.length < kept.length + count
  const avoided = view.failedNewcomers.get(range.id) ?? []
  const chosen: StoreId[] = []
  while (chosen.length < (avoided.length > 0 ? 1 : count)) {
    const members = { voters: [...kept, ...chosen], learners }
    const best = isInNeed
      ? placement.forVoterInNeed(range.id, members, avoided)
      : placement.forVoter(range.id, members, avoided)
    if (best === undefined) break
    chosen.push(best)
  }
  return chosen
}

/** Completes `need` with the reasons why the other stores cannot take a replica. */
function noStore(
  { view, placement }: ReplicaPlan,
  { id, config }: RangeDescriptor,
  need: string,
  withoutSpare = 'there is no spare node; start or add one',
): { reason: string; waitMs?: number } {
  const problems = view.landscape.stores
    .filter((store) => !config.voters.includes(store.id) && !config.learners.includes(store.id))
    .slice(0, 3)
    .map((store) => {
      const domain = placement.domains.sharesMachine(store.id, config.voters) ? 'on a machine' : 'in a zone'
      return placement.hasRoom(id, store.id, config)
        ? (replacementProblem(store, view) ?? { reason: `${store.node} is ${domain} that has a voter` })
        : (capacityProblem(store, view) ?? { reason: `${store.node} has too little disk space` })
    })
  const waits = problems.flatMap(({ waitMs }) => waitMs ?? [])
  const reason = `${need}, but ${problems.map((problem) => problem.reason).join(' and ') || withoutSpare}`
  return waits.length > 0 ? { reason, waitMs: Math.min(...waits) } : { reason }
}

function isRetired({ live, view }: ReplicaPlan, id: StoreId): boolean {
  const store = live.get(id)
  return store ? isDecommissioning(store, view) : view.landscape.retired?.includes(id) === true
}

/** Whether an absent member may be replaced. If not, records the wait. */
function isDead(plan: ReplicaPlan, range: RangeDescriptor, id: StoreId, sharesMachine = false): boolean {
  const measured = plan.view.health.get(id)?.forMs ?? Number.POSITIVE_INFINITY
  const { limit, reason } = plan.placement.outageWaits.of(id, sharesMachine)
  if (measured >= limit || isRetired(plan, id)) return true
  plan.findings.add(range.id, {
    status: 'waiting',
    rule: 'replaceDeadAfterMs',
    measured,
    limit,
    waitMs: limit - measured,
    reason: `store ${id} is down ${reason}; it can be replaced once it has been down for ${formatDuration(limit)}`,
  })
  return false
}

/** A silent voter may be dead before gossip says so. A slow disk does commit. */
function canCommit({ live }: ReplicaPlan, entry: RouteEntry, id: StoreId): boolean {
  const store = live.get(id)
  if (!store || entry.range.progress.some((one) => one.store === id && one.silentMs > SILENT_MAX_MS)) return false
  if (entry.store.slowLinks?.includes(id)) return false
  const impairment = impairmentOf(entry.range, store)
  return impairment === null || impairment.kind === 'slowDisk'
}
