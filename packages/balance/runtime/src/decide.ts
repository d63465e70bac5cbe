/**
 * One evaluation of all balancers of a store. The controller and the plan that operators see share this function.
 *
 * Each balancer plans for the whole cluster. A store issues the moves of the ranges it leads, one per range at a time.
 * Moves that failed before go last, so that a move that always fails cannot starve the others.
 */
import { AssertionError, type RangeId, type StoreId } from '@base-kv/base'
import { type Command, impairmentLimits, rangesOf, type RouteEntry, type StoreDescriptor } from '@base-kv/landscape'
import type { Balancer, Evidence, Move, Outcome, Timestamps, View } from './balancer.ts'
import { checkedOutcome } from './checked-outcome.ts'
import { Conflicts, type Suppression } from './conflicts.ts'
import { admitCopies, type CopyState, type CopyVerdicts } from './copy-admission.ts'
import type { BalancerFactory } from './factory.ts'
import type { MoveRecord } from './move-log.ts'
import { PluginRunner } from './plugin-runner.ts'
import { type Failure, type GuardedRanges, mayCopy } from './range-guards.ts'
import { rangeUsage } from './range-usage.ts'
import type { ListRules } from './rules.ts'
import type { HistoryReport } from './shared-history.ts'

/** One balancer of one store. */
export interface BalancerInstance extends Pick<View, 'rules' | 'defaultedRules' | 'isDefaulted'> {
  readonly factory: BalancerFactory
  readonly balancer: Balancer<unknown>
  /** A disabled built-in balancer is still evaluated, to keep its state current. A disabled custom one never is. */
  readonly isDisabled: boolean
  readonly state: unknown
  /** Absent if no rule takes a list. */
  readonly listRules?: ListRules
}

/**
 * `issue`: this store executes the move now. `idle`: no move. `elsewhere`: another store executes it. `busy`: the range
 * has another command. `stale`: the landscape is out of date. `full`: too many commands are in flight, or a copy has no room. `broken`: the
 * balancer failed. `suppressed`: the move would undo one of a balancer that takes precedence.
 */
export type Verdict =
  'issue' | 'idle' | 'elsewhere' | 'disabled' | 'busy' | 'stale' | 'backingOff' | 'full' | 'broken' | 'suppressed'

export interface Decision extends Pick<Evidence, 'figures'> {
  /** Class name. */
  readonly balancer: string
  readonly verdict: Verdict
  readonly command: Command | null
  /** The reason for the command, or for having none. */
  readonly reason: string
  /** Why the command is not issued; empty if it is. */
  readonly obstacle: string
  /** Present if the verdict is `suppressed`. */
  readonly suppression?: Suppression
}

type Ruling = Pick<Decision, 'verdict' | 'obstacle' | 'suppression'>

export interface Situation extends Pick<
  View,
  | 'landscape'
  | 'route'
  | 'health'
  | 'local'
  | 'nowMs'
  | 'pins'
  | 'nodes'
  | 'splitSizeBytes'
  | 'hasDefaultSplits'
  | 'disabledMoves'
  | 'explain'
  | 'waivedUntilMs'
> {
  readonly guards: GuardedRanges
  /** Absent if it is not set, or `range-leader` is disabled. */
  readonly preferredZones?: View['preferredZones']
  /** Absent if `replica-count` is disabled. */
  readonly replicasPerRange?: View['replicasPerRange']
  /** The history of each live store's controller. */
  readonly reports?: ReadonlyMap<StoreId, HistoryReport>
  /** The back-offs in effect on any store. */
  readonly failures?: readonly Failure[]
  /** The recent moves of all stores. */
  readonly moves?: readonly MoveRecord[]
  /** For ranges that this store has just begun to lead, the time until their previous leader's moves are known. */
  readonly newlyLed?: ReadonlyMap<RangeId, number>
  /** From the previous evaluation. Absent in the first. */
  readonly copies?: CopyState | undefined
  /** How many commands may be issued. */
  readonly places: number
  /** How many leader transfers and splits may be issued besides, so that they never wait for long copies. Absent: none. */
  readonly quickPlaces?: number
}

export interface Evaluation {
  /** The new state of each instance. */
  readonly states: readonly unknown[]
  /** In the order of the instances, then by urgency. */
  readonly decisions: readonly Decision[]
  /** By class name. */
  readonly timestamps: ReadonlyMap<string, Timestamps>
  /** For the next evaluation. */
  readonly copies: CopyState
  /** When to evaluate again if nothing changes; null: never. */
  readonly waitMs: number | null
}

const DISABLED = 'the balancer is disabled'

/** @param instances in order of priority */
export function decide(instances: readonly BalancerInstance[], situation: Situation): Evaluation {
  const results = instances.map((instance) => ({ instance, ...evaluate(instance, situation) }))
  const conflicts = new Conflicts(instances, situation)
  const copies = judgeCopies(results, situation, conflicts)
  const admission = new Admission(situation, conflicts, copies)
  const proposals = results.flatMap(({ instance, outcome }) => outcome.moves.map((move) => ({ instance, move })))
  const hasFailed = ({ instance, move }: Proposal) =>
    situation.guards.hasFailed(instance.factory.className, move.command.range)
  const ordered = [...proposals.filter((proposal) => !hasFailed(proposal)), ...proposals.filter(hasFailed)]
  const verdicts = new Map(ordered.map((proposal) => [proposal.move, admission.verdictOn(proposal)]))
  const decisions = results.flatMap(({ instance, outcome: { moves, reason, figures }, isBroken }): Decision[] => {
    const balancer = instance.factory.className
    if (moves.length === 0) {
      const verdict = isBroken ? 'broken' : instance.isDisabled ? 'disabled' : 'idle'
      return [{ balancer, verdict, command: null, reason, figures, obstacle: verdict === 'disabled' ? DISABLED : '' }]
    }
    return moves.map((move) => {
      return {
        balancer,
        command: move.command,
        reason: move.reason,
        figures: move.figures,
        ...(verdicts.get(move) as Ruling),
      }
    })
  })
  const enabled = results.filter(({ instance }) => !instance.isDisabled)
  const waits = [
    ...enabled.map(({ outcome }) => outcome.waitMs),
    ...[...situation.health.values()].map(({ settlesInMs }) => settlesInMs),
    admission.waitMs,
    copies.waitMs,
    situation.guards.waitMs(situation.nowMs),
  ].filter((ms) => ms !== null)
  return {
    states: results.map(({ outcome }) => outcome.state),
    decisions,
    copies: copies.state,
    timestamps: new Map(
      enabled.flatMap(({ instance, outcome }) =>
        outcome.timestamps ? [[instance.factory.className, outcome.timestamps]] : [],
      ),
    ),
    waitMs: waits.length > 0 ? Math.min(...waits) : null,
  }
}

/** Passes the moves to the admission of copies, except those that every node knows will not be issued. */
export function judgeCopies(
  results: readonly { readonly instance: BalancerInstance; readonly outcome: Outcome<unknown> }[],
  situation: Situation,
  conflicts: Conflicts,
): CopyVerdicts {
  const moves = results.flatMap(({ instance: { factory, isDisabled }, outcome }) => {
    const isHeld = (command: Command): boolean =>
      conflicts.suppression(factory.className, command) !== null ||
      (situation.reports?.get(command.store)?.failures ?? []).some(
        ({ balancer, range, untilMs }) =>
          balancer === factory.className && range === command.range && situation.nowMs < untilMs,
      ) ||
      losesVersion(command, situation)
    return isDisabled ? [] : outcome.moves.filter(({ command }) => mayCopy(command) && !isHeld(command))
  })
  return admitCopies(moves, situation, () => conflicts.fitness())
}

export function viewOf(
  { factory: { className }, rules, defaultedRules, isDefaulted }: BalancerInstance,
  situation: Situation,
): View {
  const {
    guards,
    reports,
    failures = [],
    places: _places,
    quickPlaces: _quickPlaces,
    moves: _moves,
    copies: _copies,
    newlyLed: _newlyLed,
    ...shared
  } = situation
  const backingOff = new Set(guards.backingOff(className, shared.nowMs))
  for (const { balancer, range } of failures) if (balancer === className) backingOff.add(range)
  const failedNewcomers = new Map(reports ? [] : guards.newcomers.at(shared.nowMs))
  const timestamps = new Map<StoreId, Timestamps>()
  for (const [store, report] of reports ?? []) {
    const times = report.timestamps.get(className)
    if (times !== undefined) timestamps.set(store, times)
    // A store reports only the ranges it hosts, but may no longer lead them. The current leader's attempts count.
    if (report.failedNewcomers.size === 0) continue
    for (const entry of shared.route) {
      const failed = entry.store.id === store && report.failedNewcomers.get(entry.range.id)
      if (failed) failedNewcomers.set(entry.range.id, failed)
    }
  }
  return { ...shared, rules, defaultedRules, isDefaulted, backingOff, failedNewcomers, timestamps }
}

/** Evaluates one balancer. A failure becomes an outcome without moves, so that the other balancers still run. */
export function evaluate(
  instance: BalancerInstance,
  situation: Situation,
): { readonly outcome: Outcome<unknown>; readonly isBroken: boolean } {
  const { factory, balancer, state, isDisabled } = instance
  const nothing = (reason: string, waitMs: number | null = null) => ({ state, moves: [], waitMs, reason })
  if (isDisabled && factory.isCustom) return { outcome: nothing('not evaluated'), isBroken: false }
  if (balancer instanceof PluginRunner && balancer.suspension !== null) {
    const { reason, untilMs } = balancer.suspension
    return { outcome: nothing(`suspended: ${reason}`, Math.max(0, untilMs - situation.nowMs)), isBroken: true }
  }
  try {
    return { outcome: checkedOutcome(balancer.balance(state, viewOf(instance, situation))), isBroken: false }
  } catch (thrown) {
    if (thrown instanceof AssertionError && !factory.isCustom) throw thrown
    return { outcome: nothing(String(thrown)), isBroken: true }
  }
}

/** Whether the command would delete a live replica of a diverged range. Only an operator may choose among its versions. */
export function losesVersion(command: Command, { landscape, nodes }: Situation): boolean {
  const range = rangeUsage(landscape).get(command.range)?.range
  if (command.kind !== 'changeReplicas' || !range?.replicasDiffer) return false
  const kept = [...command.voters, ...command.learners]
  const members = [...range.config.voters, ...range.config.learners]
  return landscape.stores.some(
    (store) => members.includes(store.id) && !kept.includes(store.id) && mayHoldVersion(store, range.id, nodes),
  )
}

/**
 * Whether a member's replica may be the correct version of a diverged range. An empty replica is not, and a store with a hung
 * disk counts as dead. Neither completes a check, so keeping them would leave the range diverged even after a repair.
 */
export function mayHoldVersion(store: StoreDescriptor, range: RangeId, nodes: Situation['nodes']): boolean {
  const replica = store.ranges.find(({ id }) => id === range)
  // An empty replica knows no voters.
  if (replica?.config.voters.length === 0 && !replica.damage) return false
  return Math.max(store.statistics['disk.stalledMs'], nodes?.get(store.host)?.stalledMs ?? 0) < impairmentLimits.hungMs
}

interface Proposal {
  readonly instance: BalancerInstance
  readonly move: Move
}

/** Decides which moves are issued, in the order in which they are offered. */
class Admission {
  /** Time until the next obstacle expires. */
  waitMs: number | null = null
  readonly #situation: Situation
  readonly #conflicts: Conflicts
  readonly #copies: CopyVerdicts
  readonly #entries: ReadonlyMap<RangeId, RouteEntry>
  readonly #taken = new Set<RangeId>()
  #places: number
  #quickPlaces: number

  constructor(situation: Situation, conflicts: Conflicts, copies: CopyVerdicts) {
    this.#copies = copies
    this.#conflicts = conflicts
    this.#situation = situation
    this.#places = situation.places
    this.#quickPlaces = situation.quickPlaces ?? 0
    this.#entries = new Map(situation.route.map((entry) => [entry.range.id, entry]))
  }

  verdictOn({ instance, move }: Proposal): Ruling {
    const { command } = move
    const { className } = instance.factory
    const { local, guards, nowMs, newlyLed } = this.#situation
    if (instance.isDisabled) return { verdict: 'disabled', obstacle: DISABLED }
    const suppression = this.#conflicts.suppression(className, command)
    if (suppression !== null) {
      this.#wakeIn(suppression.leftMs)
      return { verdict: 'suppressed', obstacle: suppression.reason, suppression }
    }
    if (command.store !== local) return { verdict: 'elsewhere', obstacle: `store ${command.store} executes it` }
    const entry = this.#entries.get(command.range)
    if (entry?.store.id !== local) return { verdict: 'stale', obstacle: 'this node no longer leads the range' }
    if (losesVersion(command, this.#situation))
      return { verdict: 'busy', obstacle: 'the replicas have diverged, and this one may be the correct one' }
    const obstacle = guards.obstacle(className, command, entry, nowMs)
    if (obstacle !== null) {
      const { verdict, why, leftMs } = obstacle
      if (leftMs !== null) this.#wakeIn(leftMs)
      return { verdict, obstacle: why }
    }
    const uninformedMs = newlyLed?.get(command.range)
    if (uninformedMs !== undefined && this.#conflicts.dependsOnRecords(className, command)) {
      this.#wakeIn(uninformedMs)
      return { verdict: 'stale', obstacle: 'the new leader waits to learn of recent moves by other nodes' }
    }
    const taken = rangesOf(command).find((id) => this.#taken.has(id))
    if (taken !== undefined) return { verdict: 'busy', obstacle: `another move of range ${taken} goes first` }
    const noRoom = this.#copies.obstacles.get(move)
    if (noRoom) return { verdict: 'full', obstacle: noRoom.reason }
    if (this.#places > 0) this.#places--
    else if (this.#quickPlaces > 0 && !mayCopy(command)) this.#quickPlaces--
    else return { verdict: 'full', obstacle: 'it starts when one of the other moves of this node has ended' }
    for (const id of rangesOf(command)) this.#taken.add(id)
    return { verdict: 'issue', obstacle: '' }
  }

  #wakeIn(ms: number): void {
    this.waitMs = Math.min(this.waitMs ?? Number.POSITIVE_INFINITY, ms)
  }
}
