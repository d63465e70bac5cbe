/** Runs one controller for each store of the node, and connects it to the gossiped overrides, pins and reports. */
import { KvError, type Random, type StoreId, type Timers } from '@base-kv/base'
import { HybridClock, hlcToBigint } from '@base-kv/hlc'
import { type Command, emptyLandscape, type Landscape } from '@base-kv/landscape'
import {
  allSpecsOf,
  type CommandResult,
  type Configured,
  Controller,
  type Decided,
  type FactoryRegistry,
  type Override,
  explain,
  rulesByKey,
  settingsOf,
  summarizeNodes,
  validRules,
} from '@base-kv/runtime/internal'
import { type Registers, disableKey, overridesOf, problemsOfChange, ruleRegisters } from './override-registers.ts'
import { type Plan, planOf } from './plan.ts'
import { type Reported, reportedStates, stateKey, stateText } from './reported-states.ts'
import type { BalancerState, Change, Changed, Inspector, NamedBalancer, BalancerControl } from './balancer-control.ts'
import { PinBook, type PinBookDeps } from './pin-book.ts'
import { TimeBudget } from './time-budget.ts'
import { usageOf } from './usage.ts'
import type { Scenario } from './scenario.ts'
import { project, WHAT_IF_MAX_MS } from './what-if.ts'

const PROJECTIONS_MAX = 4
const NODE_NAMES_MAX = 4_096

const historyPrefix = (service: string): string => `history/${service}/`

export interface BalancedStore {
  /** Its service, such as kv.store. */
  readonly name: string
  readonly id: StoreId
  /** In evaluation order (`configure`). */
  readonly balancers: readonly Configured[]
  /** Back-off after a balancer's first failure on a range. */
  readonly retryMs?: number
}

export interface NodeBalancersDeps extends PinBookDeps {
  readonly random: Random
  readonly timers: Timers
  /** Executes a command on the node's store of that service. Must answer exactly once, in bounded time. */
  execute(store: string, command: Command, answer: (result: CommandResult) => void): void
  /** Gossips an entry of this node; null removes it. */
  report(key: string, text: string | null): void
  reported(): Iterable<Reported>
  /** A custom balancer was suspended, or has resumed (`reason` is null). */
  onSuspension?(store: string, balancer: string, reason: string | null): void
}

interface Hosted {
  readonly store: BalancedStore
  readonly controller: Controller
  /** The balancer states as last reported. */
  states: ReadonlyMap<string, BalancerState>
}

export class NodeBalancers implements BalancerControl {
  readonly pins: PinBook
  readonly #landscapes = new Map<string, Landscape>()
  /** By store, the oldest first. */
  readonly #nodeNames = new Map<string, string>()
  #projections = 0
  readonly #registry: FactoryRegistry
  readonly #deps: NodeBalancersDeps
  readonly #hlc: HybridClock
  readonly #hosted: ReadonlyMap<string, Hosted>

  constructor(
    options: { registry: FactoryRegistry; stores: readonly BalancedStore[]; node?: string },
    deps: NodeBalancersDeps,
  ) {
    this.#registry = options.registry
    this.#deps = deps
    this.#hlc = new HybridClock({}, { clock: deps.clock })
    this.pins = new PinBook(options.node ?? options.stores[0]?.id ?? '', deps)
    this.#hosted = new Map(options.stores.map((store) => [store.name, this.#host(store)]))
  }

  /** Call when the landscape of any service changes, whether or not this node hosts it. */
  landscape(store: string, landscape: Landscape): void {
    this.#landscapes.set(store, landscape)
    for (const { id, node } of landscape.stores) this.#nodeNames.set(id, node)
    for (const id of this.#nodeNames.keys()) {
      if (this.#nodeNames.size <= NODE_NAMES_MAX) break
      this.#nodeNames.delete(id)
    }
    this.#hosted.get(store)?.controller.landscape(landscape)
  }

  /** Call when the entries that other nodes report may have changed. */
  reportsChanged(): void {
    const reported = [...this.#deps.reported()].filter(({ live }) => live)
    for (const [name, { controller }] of this.#hosted) {
      const prefix = historyPrefix(name)
      const reports = reported.filter(({ key }) => key.startsWith(prefix))
      controller.history(new Map(reports.map(({ key, text }) => [key.slice(prefix.length) as StoreId, text])))
    }
  }

  /** Call when a register changes, and once at start. */
  choicesChanged(): void {
    const choices = this.#deps.choices()
    for (const [name, hosted] of this.#hosted) {
      hosted.controller.overrides(overridesOf(name, choices))
      if (this.pins.takeUnpinned(name)) hosted.controller.operatorChanged()
      this.#report(hosted)
    }
  }

  /** Call when an operator drains or decommissions a node, or returns one to service. */
  lifecycleChanged(): void {
    for (const { controller } of this.#hosted.values()) controller.operatorChanged()
  }

  /** Commands in flight are not cancelled. */
  stop(): void {
    for (const { controller } of this.#hosted.values()) controller.stop()
  }

  get stores(): readonly string[] {
    return [...this.#hosted.keys()]
  }

  balancers(store: string): NamedBalancer[] {
    return this.#registry
      .of(store)
      .filter(({ isBuiltin }) => !isBuiltin)
      .map(({ className, shortName, aliases, specs: rules, listSpecs, isEnabledByDefault, isCustom }) => {
        return {
          className,
          shortName,
          aliases,
          rules,
          isEnabledByDefault,
          ...(listSpecs && { listRules: listSpecs }),
          ...(isCustom && { isCustom }),
        }
      })
  }

  states(store: string): ReadonlyMap<string, ReadonlyMap<StoreId, BalancerState>> {
    return reportedStates(store, this.#deps.reported())
  }

  override(store: string, balancer: string): Override | null {
    const found = this.#registry.find(store, balancer)
    if (!found.found) return null
    return overridesOf(store, this.#deps.choices()).get(found.factory.className) ?? null
  }

  async change(store: string, balancer: string, change: Change): Promise<Changed> {
    const found = this.#registry.find(store, balancer)
    if (!found.found) return { kind: 'unknownBalancer', meant: found.meant }
    const { className } = found.factory
    const specs = allSpecsOf(found.factory)
    let choices: Registers
    if ('disable' in change) choices = new Map([[disableKey(store, className), String(change.disable)]])
    else {
      const chosen = this.override(store, className)?.rules ?? {}
      const rules =
        'rules' in change ? change.rules : Object.fromEntries(Object.keys(chosen).map((rule) => [rule, null]))
      if (found.factory.prepareRules) await found.factory.prepareRules(rules)
      const problems = problemsOfChange(specs, chosen, rules)
      if (problems.length > 0) return { kind: 'refused', problems }
      const byKey = rulesByKey(specs, rules)
      // A list may have been given as text.
      choices = ruleRegisters(store, className, { ...byKey, ...validRules(specs, byKey).listRules })
    }
    return { kind: choices.size === 0 ? 'accepted' : await this.#deps.choose(choices) }
  }

  plan(store: string): Plan | null {
    const hosted = this.#hosted.get(store)
    return hosted === undefined ? null : planOf(this.#landscapes.get(store) ?? emptyLandscape, hosted.controller.plan())
  }

  decided(store: string): readonly Decided[] {
    return this.#hosted.get(store)?.controller.decided() ?? []
  }

  nodeOf(store: string): string | undefined {
    return this.#nodeNames.get(store)
  }

  inspect(store: string): Inspector | null {
    const hosted = this.#hosted.get(store)
    if (hosted === undefined) return null
    return {
      usage: () => usageOf(hosted.controller.snapshot().situation),
      why() {
        const { instances, situation } = hosted.controller.snapshot()
        return explain(instances, situation)
      },
      whatIf: async (scenario, overrides, timeLimitMs = WHAT_IF_MAX_MS) => {
        if (this.#projections >= PROJECTIONS_MAX)
          throw new KvError('TryLater', 'too many what-if requests are running on this node')
        this.#projections++
        const budget = new TimeBudget(Math.min(timeLimitMs, WHAT_IF_MAX_MS), this.#deps)
        return this.#whatIf(hosted, scenario, overrides, budget).finally(() => this.#projections--)
      },
    }
  }

  async #whatIf(
    { store, controller }: Hosted,
    scenario: Scenario,
    overrides: ReadonlyMap<string, Override>,
    budget: TimeBudget,
  ) {
    const merged = overridesOf(store.name, this.#deps.choices())
    for (const { factory } of store.balancers) {
      const change = overrides.get(factory.className)
      if (change === undefined) continue
      const current = merged.get(factory.className) ?? { rules: {} }
      // What-if is a read, so it must not be a way to run code that an administrator has left disabled.
      if (factory.isCustom && controller.states().get(factory.className)?.disable) {
        throw new KvError('BadRequest', `what-if does not run the disabled custom balancer ${factory.className}`, {
          hint: 'enable it first',
        })
      }
      // If the time runs out here, the projection ends before it uses a rule.
      if (factory.prepareRules) await budget.waitFor(factory.prepareRules(change.rules))
      const problems = problemsOfChange(allSpecsOf(factory), current.rules, change.rules)
      if (problems.length > 0) return { problems }
      merged.set(factory.className, {
        ...current,
        ...change,
        rules: { ...current.rules, ...rulesByKey(factory.specs, change.rules) },
      })
    }
    const snapshot = controller.snapshot()
    const instances = snapshot.instances.map((instance, i) => ({
      ...instance,
      ...settingsOf(store.balancers[i] as Configured, merged.get(instance.factory.className)),
    }))
    const isChange = overrides.size > 0
    const projection = await project({ ...snapshot, instances }, scenario, this.#deps, { budget, isChange })
    const unused = instances
      .filter(
        ({ factory, isDisabled }) =>
          isDisabled && Object.keys(overrides.get(factory.className)?.rules ?? {}).length > 0,
      )
      .map(({ factory }) => `the rules given for ${factory.shortName} have no effect, because it is disabled`)
    return { ...projection, caveats: [...unused, ...(projection.caveats ?? [])] }
  }

  #host(store: BalancedStore): Hosted {
    const deps = this.#deps
    const { name, id } = store
    const controller = new Controller(
      { ...store, local: id },
      {
        clock: deps.clock,
        random: deps.random,
        timers: deps.timers,
        execute: (command, answer) => deps.execute(name, command, answer),
        publish: (report) => deps.report(historyPrefix(name) + id, report),
        context: (landscape) => ({
          pins: this.pins.forBalancers(name, landscape),
          nodes: summarizeNodes(name, this.#landscapes),
        }),
        onConflicts: () => this.#report(hosted),
        onSuspension: (balancer, reason) => {
          this.#report(hosted)
          deps.onSuspension?.(name, balancer, reason)
        },
      },
    )
    const hosted: Hosted = { store, controller, states: new Map() }
    return hosted
  }

  /** A balancer's state keeps its timestamp until it changes. */
  #report(hosted: Hosted): void {
    const { store, controller, states: before } = hosted
    const states = new Map<string, BalancerState>()
    for (const [className, status] of controller.states()) {
      const known = before.get(className)
      const isSame = known !== undefined && JSON.stringify({ ...known, hlc: undefined }) === JSON.stringify(status)
      states.set(className, isSame ? known : { ...status, hlc: hlcToBigint(this.#hlc.now()) })
    }
    hosted.states = states
    this.#deps.report(stateKey(store.name, store.id), stateText(states))
  }
}
