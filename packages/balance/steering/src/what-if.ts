/** Runs the real balancers on a modified copy of the landscape, in simulated time, until they have nothing left to do. */
import { type Clock, KvError, type RangeId, type StoreId, type Timers } from '@base-kv/base/internal'
import {
  effectiveRoute,
  type Landscape,
  MACHINE_ATTRIBUTE,
  type RangeDescriptor,
  rangesOf,
} from '@base-kv/landscape/internal'
import {
  type BalancerInstance,
  Conflicts,
  type ControllerSnapshot,
  evaluate,
  explain,
  healthOf,
  instantiate,
  observeStores,
  MoveLog,
  type MoveRecord,
  leaderWorkOf,
  PluginRunner,
  RangeGuards,
  rangeUsage,
  type RangeUsage,
  type Situation,
  splitSizeOf,
  viewOf,
} from '@base-kv/runtime/internal'
import type { PlannedCommand } from './plan.ts'
import { ProjectedCluster } from './projected-cluster.ts'
import { TimeBudget } from './time-budget.ts'
import { type Usage, usageOf } from './usage.ts'

export interface Scenario {
  readonly loseNodes?: readonly string[]
  readonly loseMachines?: readonly string[]
  readonly loseZones?: readonly string[]
  readonly addNodes?: number
}

export interface Projection {
  /** False if the balancers were still moving when the round or time limit was reached. */
  readonly converged: boolean
  readonly lostQuorums: readonly RangeDescriptor[]
  readonly moves: readonly (PlannedCommand & { readonly bytes: number })[]
  /** What is still wrong at the end. */
  readonly blocked: readonly { readonly balancer: string; readonly range: RangeId; readonly reason: string }[]
  /** Why the result may be inaccurate. */
  readonly caveats?: readonly string[]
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
/** Less load than this changes no plan. */
const RECENT_LOAD_MIN = 50
const ROUNDS_MAX = 500
/** Simulated time for one round of moves. */
const ROUND_MS = 10_000

/** @throws KvError NotFound for an unknown node, machine or zone */
export async function project(
  snapshot: ControllerSnapshot,
  scenario: Scenario,
  { clock, timers }: { clock: Clock; timers: Timers },
  { budget = new TimeBudget(WHAT_IF_MAX_MS, { clock, timers }), isChange = false }: ProjectionOptions = {},
): Promise<Projection> {
  const { local, nodes, pins, landscape: original } = snapshot.situation
  const cluster = new ProjectedCluster(original, lostStores(original, scenario))
  for (let n = 1; n <= (scenario.addNodes ?? 0); n++) cluster.addNode(`new-${n}`)
  // Custom balancers get instances of their own, so that the live ones keep their state.
  const instances = snapshot.instances
    .filter(({ isDisabled }) => !isDisabled)
    .map((instance) => ({ ...instance, ...(instance.factory.isCustom && instantiate(instance.factory, clock)) }))
  const fixed = {
    local,
    nodes,
    pins: pins && { splits: lasting(pins.splits), leaders: lasting(pins.leaders) },
    splitSizeBytes: splitSizeOf(instances),
    waivedUntilMs: isChange
      ? new Map(snapshot.situation.route.map(({ range }) => [range.id, snapshot.situation.nowMs]))
      : snapshot.situation.waivedUntilMs,
    guards: new RangeGuards(0),
    places: 0,
  }
  const moves: Projection['moves'][number][] = []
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
    for (let round = 0; !converged && round < ROUNDS_MAX && !budget.isSpent; round++) {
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
        // Do not wait for ranges to go cold, or for a custom balancer, which may poll forever.
        if (outcome.waitMs !== null && instance.factory.step !== 'merge' && !instance.factory.isCustom)
          waits.push(outcome.waitMs)
        for (const { command, reason } of outcome.moves) {
          if (rangesOf(command).some((id) => taken.has(id)) || conflicts.suppression(balancer, command)) continue
          const bytes = cluster.apply(command)
          if (bytes === null) continue
          for (const id of rangesOf(command)) taken.add(id)
          moves.push({ balancer, command, reason, bytes })
          const record = conflicts.recordOf(balancer, command)
          if (record !== null) records.push(record)
        }
      }
      remember(records)
      converged = evaluated === instances.length && taken.size === 0 && waits.length === 0
      nowMs += taken.size > 0 || converged ? ROUND_MS : Math.max(ROUND_MS, Math.min(...waits))
    }
    const end = observe()
    return {
      converged,
      lostQuorums: cluster.withoutQuorum(),
      moves,
      blocked: await blockedIn(instances, end, new Conflicts(snapshot.instances, end), budget),
      caveats: caveatsOf(original),
      before: usageOf(snapshot.situation),
      after: usageOf(end),
    }
  } finally {
    for (const { balancer } of instances) if (balancer instanceof PluginRunner) balancer.reset()
  }
}

function caveatsOf(landscape: Landscape): string[] {
  const ranges = [...rangeUsage(landscape).values()]
  const caveat = (text: string, applies: (usage: RangeUsage) => boolean): string[] => {
    const count = ranges.filter(applies).length
    return count === 0 ? [] : [`${count} of ${ranges.length} ranges ${text}`]
  }
  return [
    ...caveat('have no measured size yet, so the bytes may be too low', ({ bytes }) => bytes === null),
    ...caveat(
      'had load a moment ago and report none now, as just after a split',
      (usage) => leaderWorkOf(usage, 'current') === 0 && leaderWorkOf(usage, 0) >= RECENT_LOAD_MIN,
    ),
    ...caveat(
      'are being moved; the simulation does not know where to, and may undo that',
      ({ range }) => range.state === 'ConfigChanging',
    ),
  ]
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

function lostStores(
  { stores }: Landscape,
  { loseNodes = [], loseMachines = [], loseZones = [] }: Scenario,
): Set<StoreId> {
  const matching = (kind: 'node' | 'machine' | 'zone', name: string): StoreId[] => {
    const names = stores.map(
      ({ node, attributes }) => ({ node, machine: attributes[MACHINE_ATTRIBUTE], zone: attributes.zone })[kind],
    )
    if (names.includes(name)) return stores.filter((_, i) => names[i] === name).map(({ id }) => id)
    const known = [...new Set(names.flatMap((one) => one ?? []))].sort().join(', ')
    throw new KvError('NotFound', `no live ${kind} is named "${name}"`, {
      hint: known ? `live ${kind}s: ${known}` : `set node.${kind} on each node`,
    })
  }
  return new Set([
    ...loseNodes.flatMap((name) => matching('node', name)),
    ...loseMachines.flatMap((name) => matching('machine', name)),
    ...loseZones.flatMap((name) => matching('zone', name)),
  ])
}
