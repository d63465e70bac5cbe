/** Runs the real balancers on a modified copy of the landscape, in simulated time, until they have nothing left to do. */
import type { Clock, RangeId, Timers } from '@base-kv/base'
import { effectiveRoute, type RangeDescriptor, rangesOf } from '@base-kv/landscape'
import {
  type BalancerInstance,
  Conflicts,
  type ControllerSnapshot,
  evaluate,
  explain,
  sharedRulesOf,
  healthOf,
  instantiate,
  observeStores,
  type Move,
  MoveLog,
  type MoveRecord,
  PluginRunner,
  RangeGuards,
  type Situation,
  viewOf,
} from '@base-kv/runtime/internal'
import { caveatsOf } from './caveats.ts'
import type { PlannedCommand } from './plan.ts'
import { ProjectedCluster } from './projected-cluster.ts'
import { newStores, type Scenario, survivingStores } from './scenario.ts'
import { type Throughput, throughputOf } from './throughput.ts'
import { TimeBudget } from './time-budget.ts'
import { type Usage, usageOf } from './usage.ts'

export interface Projection {
  /** False if the balancers were still moving when the round, range or time limit was reached. */
  readonly converged: boolean
  readonly lostQuorums: readonly RangeDescriptor[]
  readonly moves: readonly (PlannedCommand & { readonly bytes: number })[]
  /** What is still wrong at the end. */
  readonly blocked: readonly { readonly balancer: string; readonly range: RangeId; readonly reason: string }[]
  /** Why the result may be inaccurate. */
  readonly caveats?: readonly string[]
  readonly throughput?: Throughput
  /** Whether a key in `moves` or `after` only stands in for one that a future range would choose. Do not show those. */
  readonly isInvented?: (key: Uint8Array) => boolean
  readonly before: Usage
  readonly after: Usage
}

export interface ProjectionOptions {
  readonly budget?: TimeBudget
  /** True if the instances have settings that an operator is about to apply, which ends cool-downs and suppressions. */
  readonly isChange?: boolean
}

/** The longest that a projection runs. Every time-out between a client and the projection must be longer. */
export const WHAT_IF_MAX_MS = 20_000
const ROUNDS_MAX = 500
/** A tiny size limit would double the ranges in every round. They may grow to this multiple, plus `RANGES_ADDED_MAX`. */
const RANGES_FACTOR_MAX = 4
const RANGES_ADDED_MAX = 2_000
/** Simulated time for one round of moves. */
const ROUND_MS = 10_000

/** @throws KvError NotFound for an unknown node, machine or zone; BadRequest for an invalid new node */
export async function project(
  snapshot: ControllerSnapshot,
  scenario: Scenario,
  { clock, timers }: { clock: Clock; timers: Timers },
  { budget = new TimeBudget(WHAT_IF_MAX_MS, { clock, timers }), isChange = false }: ProjectionOptions = {},
): Promise<Projection> {
  const { local, nodes, pins, landscape: original } = snapshot.situation
  const survivors = survivingStores(original, scenario)
  const added = newStores(original, survivors, scenario)
  const cluster = new ProjectedCluster(original, [...survivors, ...added])
  const rangesMax = RANGES_FACTOR_MAX * cluster.rangeCount + RANGES_ADDED_MAX
  // Custom balancers get instances of their own, so that the live ones keep their state.
  const instances = snapshot.instances
    .filter(({ isDisabled }) => !isDisabled)
    .map((instance) => ({ ...instance, ...(instance.factory.isCustom && instantiate(instance.factory, clock)) }))
  const fixed = {
    local,
    nodes,
    pins: pins && { splits: lasting(pins.splits), leaders: lasting(pins.leaders) },
    ...sharedRulesOf(instances),
    waivedUntilMs: isChange
      ? new Map(snapshot.situation.route.map(({ range }) => [range.id, snapshot.situation.nowMs]))
      : snapshot.situation.waivedUntilMs,
    guards: new RangeGuards(0),
    places: 0,
  }
  const moves: Projection['moves'][number][] = []
  const applied: Move[] = []
  let { history } = snapshot
  let { nowMs } = snapshot.situation
  const log = new MoveLog()
  const remember = (records: readonly MoveRecord[]): void =>
    log.add(
      records.map((record) => withoutExpiry(record, nowMs)),
      nowMs,
    )
  if (!isChange) remember(snapshot.situation.moves ?? [])
  const observe = (): Situation => {
    const landscape = cluster.landscape()
    history = observeStores(history, landscape, nowMs)
    return {
      ...fixed,
      landscape,
      route: effectiveRoute(landscape),
      health: healthOf(history, nowMs),
      nowMs,
      moves: log.at(nowMs),
    }
  }
  try {
    let converged = false
    for (
      let round = 0;
      !converged && round < ROUNDS_MAX && cluster.rangeCount < rangesMax && !budget.isSpent;
      round++
    ) {
      const situation = observe()
      const conflicts = new Conflicts(snapshot.instances, situation)
      const taken = new Set<RangeId>()
      const records: MoveRecord[] = []
      const waits = [...situation.health.values()].flatMap(({ settlesInMs }) => settlesInMs ?? [])
      let evaluated = 0
      for (const instance of instances) {
        await budget.pause()
        if (instance.balancer instanceof PluginRunner && !budget.isSpent)
          await budget.waitFor(instance.balancer.refresh(viewOf(instance, situation)))
        if (budget.isSpent) break
        evaluated++
        const balancer = instance.factory.className
        const { outcome } = evaluate(instance, situation)
        instance.state = outcome.state
        // Do not wait for a custom balancer, which may poll forever.
        if (outcome.waitMs !== null && !instance.factory.isCustom) waits.push(outcome.waitMs)
        for (const move of outcome.moves) {
          const { command, reason, figures } = move
          if (rangesOf(command).some((id) => taken.has(id)) || conflicts.suppression(balancer, command)) continue
          const bytes = cluster.apply(command)
          if (bytes === null) continue
          for (const id of rangesOf(command)) taken.add(id)
          moves.push({ balancer, command, reason, bytes, ...(figures && { figures }) })
          applied.push(move)
          const record = conflicts.recordOf(balancer, command)
          if (record !== null) records.push(record)
        }
      }
      remember(records)
      converged = evaluated === instances.length && taken.size === 0 && waits.length === 0
      nowMs += taken.size > 0 || converged ? ROUND_MS : Math.max(ROUND_MS, Math.min(...waits))
    }
    const end = observe()
    const after = usageOf(end)
    const lostQuorums = cluster.withoutQuorum()
    return {
      converged,
      lostQuorums,
      moves,
      blocked: await blockedIn(instances, end, new Conflicts(snapshot.instances, end), budget),
      caveats: caveatsOf(snapshot.situation, {
        moves: applied,
        hasLostQuorum: lostQuorums.length > 0,
        after,
        changedNodes: added.length + original.stores.length - survivors.length,
      }),
      throughput: throughputOf(snapshot.situation, end, lostQuorums.length > 0),
      isInvented: (key) => cluster.inventedKeys.has(key),
      before: usageOf(snapshot.situation),
      after,
    }
  } finally {
    for (const { balancer } of instances) if (balancer instanceof PluginRunner) balancer.reset()
  }
}

/** Pins do not expire during a projection. */
const lasting = <Pin>(pins: ReadonlyMap<RangeId, Pin>) =>
  new Map([...pins].map(([id, pin]) => [id, { ...pin, leftMs: Number.POSITIVE_INFINITY }]))

/** Neither do suppressions, or a fight would resume whenever the simulation waits. */
const withoutExpiry = (record: MoveRecord, nowMs: number): MoveRecord =>
  record.reversal && record.reversal.untilMs > nowMs
    ? { ...record, reversal: { ...record.reversal, untilMs: Number.POSITIVE_INFINITY } }
    : record

/** Placement problems, conflicts and failed plugins. Lost quorums are reported separately. */
async function blockedIn(
  instances: readonly BalancerInstance[],
  situation: Situation,
  conflicts: Conflicts,
  budget: TimeBudget,
): Promise<Projection['blocked']> {
  const byRange = new Map<RangeId, Projection['blocked'][number][]>()
  for (const instance of instances) {
    const isPlacing = instance.factory.step !== 'split' && instance.factory.step !== 'merge'
    await budget.pause()
    for (const { range, balancers } of explain([instance], situation, conflicts)) {
      const blocked = balancers
        .filter(({ status, rule }) => status === 'suspended' || (status === 'blocked' && rule !== 'quorum'))
        .filter(({ rule }) => isPlacing || rule === 'conflict')
        .map(({ balancer, reason }) => ({ balancer, range: range.id, reason }))
      byRange.set(range.id, [...(byRange.get(range.id) ?? []), ...blocked])
    }
  }
  return [...byRange.values()].flat()
}
