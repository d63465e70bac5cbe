/**
 * Runs the balancers of one store. It evaluates them when the landscape, the rules or the shared history change, when a
 * command ends, and when a balancer's wait is over. Evaluations are at least `pauseMs` apart, with jitter between nodes,
 * and further apart if they take long. A new event never postpones an evaluation that is already scheduled.
 */
import {
  assert,
  type Clock,
  formatDuration,
  type KvErrorCode,
  limits,
  type Random,
  type StoreId,
  type Timers,
  WorkThrottle,
} from '@base-kv/base'
import { type Command, effectiveRoute, emptyLandscape, type Landscape, type RangeVersion } from '@base-kv/landscape'
import type { Timestamps, View } from './balancer.ts'
import { type BalancerConflict, type BalancerStatus, conflictsIn, statusesOf } from './balancer-status.ts'
import { Conflicts } from './conflicts.ts'
import type { CopyState } from './copy-admission.ts'
import { type BalancerInstance, type Decision, decide, type Situation, viewOf } from './decide.ts'
import { type Decided, DecisionLog } from './decision-log.ts'
import { allSpecsOf } from './factory.ts'
import { HistoryExchange } from './history-exchange.ts'
import { type Configured, instantiate, type Override, sharedRulesOf, settingsOf } from './instance.ts'
import { MoveLog, type MoveRecord } from './move-log.ts'
import { NewLeaderships } from './new-leaderships.ts'
import { PluginRunner } from './plugin-runner.ts'
import { RangeGuards } from './range-guards.ts'
import { problemsOf } from './rules.ts'
import { agreedHistory, type HistoryReport } from './shared-history.ts'
import { healthOf, notableRecords, observeStores, type StoreHistory } from './store-history.ts'
import { Waivers, waiversByRange } from './waivers.ts'

export type CommandResult =
  /** `ver`: the range's version after the command. */
  | { readonly done: true; readonly ver?: RangeVersion }
  /** `newcomerFailed`: a new member did not respond, or could not store the data. */
  | { readonly done: false; readonly why: string; readonly newcomerFailed?: boolean; readonly code?: KvErrorCode }

export interface ControllerDeps {
  readonly clock: Clock
  readonly random: Random
  readonly timers: Timers
  /** Executes a command on the local store. Must answer exactly once, in bounded time. */
  readonly execute: (command: Command, answer: (result: CommandResult) => void) => void
  /** Gossips this controller's history. The other controllers receive it through `history`. */
  readonly publish?: (report: string) => void
  readonly context?: (landscape: Landscape) => Pick<View, 'pins' | 'nodes'>
  /** A custom balancer was suspended, or has resumed (`reason` is null). */
  readonly onSuspension?: (balancer: string, reason: string | null) => void
  /** The `conflicts` in `states()` have changed. */
  readonly onConflicts?: () => void
}

export interface ControllerOptions {
  readonly local: StoreId
  /** In evaluation order (`FactoryRegistry.of`). */
  readonly balancers: readonly Configured[]
  readonly commandsMax?: number
  readonly pauseMs?: number
  readonly jitterMs?: number
  /** Back-off after a balancer's first failure on a range. */
  readonly retryMs?: number
}

/** The inputs of one evaluation. */
export interface ControllerSnapshot {
  readonly instances: readonly BalancerInstance[]
  readonly situation: Situation
  readonly history: StoreHistory
}

const PAUSE_MS = 200
const JITTER_MS = 300
/** The pause after an evaluation is this multiple of its duration, which bounds its share of a busy node's time. */
const PAUSE_FACTOR = 20
const RETRY_MS = 1_000
/** Keeps timers from overflowing. */
const WAIT_MAX_MS = 3_600_000

export class Controller {
  readonly #options: Required<ControllerOptions>
  readonly #deps: ControllerDeps
  readonly #guards: RangeGuards
  readonly #log = new DecisionLog()
  readonly #exchange: HistoryExchange
  readonly #moves = new MoveLog()
  readonly #waivers = new Waivers()
  readonly #leaderships = new NewLeaderships()
  readonly #startedMs: number
  readonly #startedWallMs: number
  /** The conflicts of the last evaluation, keyed by the class name of the losing balancer. */
  #conflicts: ReadonlyMap<string, readonly BalancerConflict[]> = new Map()
  #instances: readonly BalancerInstance[]
  #copies: CopyState | undefined
  #landscape: Landscape = emptyLandscape
  /** Null until the first landscape. */
  #history: StoreHistory | null = null
  #next: { readonly dueMs: number; readonly cancel: () => void } | null = null
  /** Invalid overrides that have been logged. */
  #refused: ReadonlySet<string> = new Set()
  readonly #throttle: WorkThrottle
  #pauseMs: number
  #awaitsPlugins = false
  #isStopped = false

  constructor(options: ControllerOptions, deps: ControllerDeps) {
    this.#options = {
      commandsMax: limits.balancingCommandsMax,
      pauseMs: PAUSE_MS,
      jitterMs: JITTER_MS,
      retryMs: RETRY_MS,
      ...options,
    }
    this.#guards = new RangeGuards(this.#options.retryMs)
    this.#deps = deps
    this.#pauseMs = this.#options.pauseMs
    this.#throttle = new WorkThrottle({ factor: PAUSE_FACTOR, minMs: this.#pauseMs })
    this.#exchange = new HistoryExchange(deps)
    this.#startedMs = deps.clock.monotonicMs()
    this.#startedWallMs = deps.clock.wallMs()
    this.#instances = options.balancers.map((configured) => ({
      ...settingsOf(configured),
      ...instantiate(configured.factory, deps.clock),
    }))
  }

  /** Call whenever the landscape changes. */
  landscape(landscape: Landscape): void {
    const nowMs = this.#deps.clock.monotonicMs()
    this.#landscape = landscape
    this.#history = observeStores(this.#history, landscape, nowMs)
    this.#guards.prune(landscape, this.#options.local, nowMs)
    this.#leaderships.observe(landscape, this.#options.local, nowMs)
    this.#scheduleSoon()
  }

  /** @param reports the latest report that each live store has published */
  history(reports: ReadonlyMap<StoreId, string>): void {
    // A suppression must outlive the store that recorded it, so the other stores take over its records.
    const inherit = (store: StoreId, { moves }: HistoryReport): void => {
      const valid = moves.filter(({ atMs }) => atMs > this.#waivers.changedMs)
      if (store !== this.#options.local) this.#moves.inherit(valid, this.#deps.clock.monotonicMs())
    }
    if (this.#exchange.receive(reports, inherit)) this.#scheduleSoon()
  }

  /**
   * Call when an operator unpins, drains or decommissions; `overrides` detects its own changes. Ends the cool-downs,
   * back-offs and suppressions that began earlier.
   */
  operatorChanged(): void {
    this.#endWaits()
    this.#scheduleSoon()
  }

  /** @param overrides all current overrides, by class name */
  overrides(overrides: ReadonlyMap<string, Override>): void {
    const refused = new Set<string>()
    const before = settingsText(this.#instances)
    this.#instances = this.#instances.map((instance, i) => {
      const { className, isBuiltin } = instance.factory
      const override = isBuiltin ? undefined : overrides.get(className)
      for (const { key, given, allowed } of problemsOf(allSpecsOf(instance.factory), override?.rules ?? {})) {
        const reason = `${key} is ${given}; expected ${allowed}`
        refused.add(`${className} ${reason}`)
        if (!this.#refused.has(`${className} ${reason}`)) this.#record(className, 'refused', null, reason)
      }
      const settings = settingsOf(this.#options.balancers[i] as Configured, override)
      const plugin = pluginOf(instance)
      const hasNewRules = JSON.stringify(settings.rules) !== JSON.stringify(instance.rules)
      if (settings.isDisabled || (plugin?.suspension && hasNewRules)) plugin?.reset()
      return { ...instance, ...settings }
    })
    this.#refused = refused
    if (settingsText(this.#instances) !== before) this.#endWaits()
    this.#scheduleSoon()
  }

  /** By class name; without the balancers that are always on. */
  states(): ReadonlyMap<string, BalancerStatus> {
    return statusesOf(this.#instances, this.#conflicts)
  }

  /** What an evaluation would decide now. Has no side effects. */
  plan(): readonly Decision[] {
    return decide(this.#instances, this.snapshot().situation).decisions
  }

  snapshot(): ControllerSnapshot {
    const { local, commandsMax } = this.#options
    const { underWay, copying } = this.#guards
    const landscape = this.#landscape
    const nowMs = this.#deps.clock.monotonicMs()
    const own = this.#ownReport(new Map(), nowMs)
    const reports = this.#exchange.reports(landscape, local, own)
    const history = agreedHistory(this.#history ?? new Map(), reports, nowMs, this.#startedMs)
    const route = effectiveRoute(landscape)
    const situation = {
      ...this.#deps.context?.(landscape),
      landscape,
      route,
      health: healthOf(history, nowMs),
      local,
      nowMs,
      ...sharedRulesOf(this.#instances),
      reports,
      failures: [...reports.values()].flatMap(({ failures }) => failures.filter(({ untilMs }) => nowMs < untilMs)),
      moves: [...reports.values()].flatMap(({ moves }) => moves),
      newlyLed: this.#leaderships.at(nowMs),
      waivedUntilMs: waiversByRange(route, reports),
      guards: this.#guards,
      copies: this.#copies,
      places: Math.max(0, commandsMax - underWay),
      quickPlaces: Math.min(copying, commandsMax + copying - underWay),
    }
    return { instances: this.#instances, situation, history }
  }

  /** The decision log, oldest first. */
  decided(): readonly Decided[] {
    return this.#log.decided
  }

  /** Commands in flight are not cancelled. */
  stop(): void {
    this.#isStopped = true
    this.#next?.cancel()
    this.#next = null
    for (const instance of this.#instances) pluginOf(instance)?.reset()
  }

  #endWaits(): void {
    if (this.#history === null) return
    this.#waivers.operatorChanged(this.#deps.clock.monotonicMs())
    this.#guards.endBackOffs()
    this.#moves.clear()
  }

  #scheduleSoon(): void {
    this.#schedule(this.#options.pauseMs + this.#deps.random.below(this.#options.jitterMs + 1))
  }

  /** Does nothing if an earlier evaluation is scheduled. */
  #schedule(afterMs: number): void {
    if (this.#isStopped || this.#history === null) return
    const delayMs = Math.min(WAIT_MAX_MS, Math.max(this.#pauseMs, afterMs))
    const dueMs = this.#deps.clock.monotonicMs() + delayMs
    if (this.#next !== null && this.#next.dueMs <= dueMs) return
    this.#next?.cancel()
    this.#next = { dueMs, cancel: this.#deps.timers.after(delayMs, () => this.#onDue()) }
  }

  #onDue(): void {
    this.#next = null
    const plugins = this.#instances.filter((instance) => !instance.isDisabled && pluginOf(instance))
    if (this.#awaitsPlugins) this.#scheduleSoon()
    else if (plugins.length === 0) this.#evaluate()
    else void this.#evaluateAfter(plugins)
  }

  async #evaluateAfter(plugins: readonly BalancerInstance[]): Promise<void> {
    const { situation } = this.snapshot()
    this.#awaitsPlugins = true
    await Promise.all(
      plugins.map(async (instance) => {
        const plugin = instance.balancer as PluginRunner
        const before = plugin.suspension
        await plugin.refresh(viewOf(instance, situation))
        if (plugin.suspension === before || this.#isStopped) return
        this.#deps.onSuspension?.(instance.factory.className, plugin.suspension?.reason ?? null)
      }),
    )
    this.#awaitsPlugins = false
    if (!this.#isStopped) this.#evaluate()
  }

  #evaluate(): void {
    const { situation } = this.snapshot()
    const { states, decisions, timestamps, copies, waitMs } = decide(this.#instances, situation)
    this.#copies = copies
    this.#pauseMs = this.#throttle.pauseAfter(this.#deps.clock.monotonicMs() - situation.nowMs)
    this.#instances = this.#instances.map((instance, i) => ({ ...instance, state: states[i] }))
    this.#log.addLook(decisions, this.#deps.clock.wallMs())
    this.#waivers.evaluated(situation.nowMs)
    const conflicts = new Conflicts(this.#instances, situation)
    for (const { balancer, verdict, command } of decisions) {
      if (verdict === 'issue' && command !== null)
        this.#issue(balancer, command, situation, conflicts.recordOf(balancer, command))
    }
    this.#noteConflicts(conflictsIn(decisions))
    const publishInMs = this.#exchange.publish(
      this.#ownReport(timestamps, this.#deps.clock.monotonicMs()),
      situation.landscape,
    )
    if (publishInMs !== null) this.#schedule(publishInMs)
    if (waitMs !== null) this.#schedule(waitMs)
  }

  #noteConflicts(conflicts: ReadonlyMap<string, readonly BalancerConflict[]>): void {
    if (JSON.stringify([...conflicts]) === JSON.stringify([...this.#conflicts])) return
    this.#conflicts = conflicts
    this.#deps.onConflicts?.()
  }

  #ownReport(timestamps: ReadonlyMap<string, Timestamps>, nowMs: number): HistoryReport {
    const isWitness = this.#exchange.isWitness(this.#landscape, this.#options.local, this.#startedWallMs)
    return {
      startedMs: this.#startedMs,
      stores: isWitness && this.#history ? notableRecords(this.#history, nowMs) : new Map(),
      ...(!isWitness && { omitsStores: true }),
      timestamps,
      failures: this.#guards.failures(nowMs),
      failedNewcomers: this.#guards.newcomers.at(nowMs),
      run: this.#startedWallMs,
      moves: this.#moves.at(nowMs),
      waivers: this.#waivers.at(nowMs),
    }
  }

  /** @param situation the one in which the command was decided; the landscape may change while commands are issued */
  #issue(balancer: string, command: Command, situation: Situation, move: MoveRecord | null): void {
    const range = situation.route.find((entry) => entry.range.id === command.range)?.range
    assert(range !== undefined, 'only ranges that are led here are moved')
    this.#guards.begin(command)
    this.#waivers.issued(command, situation.nowMs)
    // Recorded before it is executed, so that the record reaches the next leader about as soon as the leadership does.
    if (move !== null) this.#moves.add([move], situation.nowMs)
    let isAnswered = false
    this.#deps.execute(command, (result) => {
      assert(!isAnswered, 'a command ends once')
      isAnswered = true
      const nowMs = this.#deps.clock.monotonicMs()
      this.#waivers.ended(command, nowMs)
      if (move !== null && !result.done) this.#moves.remove(move)
      if (result.done) {
        this.#guards.accepted(balancer, command, { term: range.term, reached: result.ver, nowMs })
        this.#record(balancer, 'done', command, 'completed')
      } else {
        const pauseMs = this.#guards.failed(balancer, command, nowMs, result.why)
        if (result.newcomerFailed && command.kind === 'changeReplicas') {
          const added = command.voters.filter((store) => !range.config.voters.includes(store))
          this.#guards.newcomers.failed(command.range, added, nowMs)
        }
        this.#record(
          balancer,
          'failed',
          command,
          `${result.why}; retrying in ${formatDuration(pauseMs)} at the earliest`,
          result.code,
        )
      }
      this.#scheduleSoon()
    })
  }

  #record(balancer: string, what: Decided['what'], command: Command | null, reason: string, code?: KvErrorCode): void {
    this.#log.add({ atWallMs: this.#deps.clock.wallMs(), balancer, what, command, reason, ...(code && { code }) })
  }
}

/** Setting a rule to its default is a change too, because some rules then apply more strictly. */
const settingsText = (instances: readonly BalancerInstance[]): string =>
  JSON.stringify(
    instances.map(({ isDisabled, isDefaulted, rules, listRules, defaultedRules = [] }) => [
      isDisabled,
      isDefaulted,
      rules,
      listRules,
      [...defaultedRules],
    ]),
  )

const pluginOf = ({ balancer }: BalancerInstance): PluginRunner | null =>
  balancer instanceof PluginRunner ? balancer : null
