/** Creates the instance of a balancer for one store, and resolves its settings. */
import type { Clock } from '@base-kv/base'
import type { Balancer, View } from './balancer.ts'
import type { BalancerInstance } from './decide.ts'
import { allSpecsOf, type BalancerFactory, type BalancingStep } from './factory.ts'
import { PluginRunner } from './plugin-runner.ts'
import { effectiveRules, type ListRules, type Rules, validRules } from './rules.ts'

/** A balancer as the configuration describes it. */
export interface Configured {
  readonly factory: BalancerFactory
  readonly isDisabled: boolean
  /** True if the configuration names no balancers, so `isDisabled` is the factory's default. */
  readonly isDefaulted?: boolean
  /** Valid; need not name every rule. */
  readonly rules: Rules
  /** Absent if the configuration sets no rule that takes a list. */
  readonly listRules?: ListRules
}

/** Run-time settings that take precedence over the configuration. */
export interface Override {
  /** Absent: as configured. */
  readonly disable?: boolean
  /** May come from another release. Invalid rules are ignored. */
  readonly rules: Readonly<Record<string, unknown>>
}

export function settingsOf(
  { factory, isDisabled, isDefaulted, rules, listRules }: Configured,
  override?: Override,
): Omit<BalancerInstance, 'balancer' | 'state'> {
  const { specs } = factory
  const valid = validRules(allSpecsOf(factory), override?.rules ?? {})
  const set = { ...rules, ...valid.rules }
  return {
    factory,
    isDisabled: override?.disable ?? isDisabled,
    isDefaulted: isDefaulted === true && override?.disable === undefined,
    rules: effectiveRules(specs, set),
    listRules: { ...listRules, ...valid.listRules },
    defaultedRules: new Set(specs.map(({ key }) => key).filter((key) => !Object.hasOwn(set, key))),
  }
}

/** Runs no code of a custom balancer: that waits for its first evaluation. */
export function instantiate(factory: BalancerFactory, clock: Clock): Pick<BalancerInstance, 'balancer' | 'state'> {
  if (factory.isolate) return { balancer: new PluginRunner(factory.isolate, clock), state: null }
  const balancer = factory.isCustom ? deferred(factory) : factory.make()
  return { balancer, state: balancer.initial }
}

function deferred(factory: BalancerFactory): Balancer<unknown> {
  const initial = Symbol('not created')
  let balancer: Balancer<unknown> | undefined
  return {
    initial,
    balance(state, view) {
      balancer ??= factory.make()
      return balancer.balance(state === initial ? balancer.initial : state, view)
    },
  }
}

/** What each balancer must know about the others and their rules. */
export const sharedRulesOf = (
  instances: readonly BalancerInstance[],
): Pick<View, 'splitSizeBytes' | 'hasDefaultSplits' | 'disabledMoves' | 'preferredZones' | 'replicasPerRange'> => ({
  splitSizeBytes: splitSizeOf(instances),
  hasDefaultSplits: hasDefaultSplits(instances),
  disabledMoves: disabledMovesOf(instances),
  preferredZones: enabledFor('leaders', instances)?.listRules?.preferredZones,
  replicasPerRange: replicasPerRangeOf(instances),
})

const enabledFor = (step: BalancingStep, instances: readonly BalancerInstance[]): BalancerInstance | undefined =>
  instances.find(({ factory, isDisabled }) => factory.step === step && !isDisabled)

export const splitSizeOf = (instances: readonly BalancerInstance[]): number | undefined =>
  enabledFor('split', instances)?.rules.maxSizePerRange

function replicasPerRangeOf(instances: readonly BalancerInstance[]): View['replicasPerRange'] {
  const { votersPerRange, learnersPerRange = 0 } = enabledFor('replicas', instances)?.rules ?? {}
  return learnersPerRange < 0 ? Number.POSITIVE_INFINITY : votersPerRange && votersPerRange + learnersPerRange
}

const hasDefaultSplits = (instances: readonly BalancerInstance[]): boolean =>
  instances.some(
    ({ factory, isDisabled, defaultedRules }) =>
      factory.step === 'split' && !factory.isCustom && !isDisabled && defaultedRules?.size === factory.specs.length,
  )

/** A custom balancer may make any move. */
function disabledMovesOf(instances: readonly BalancerInstance[]): View['disabledMoves'] {
  const lacks = (step: BalancingStep): boolean =>
    !instances.some(({ factory, isDisabled }) => !isDisabled && [step, 'other'].includes(factory.step))
  return { transfers: lacks('leaders'), copies: lacks('replicas') }
}
