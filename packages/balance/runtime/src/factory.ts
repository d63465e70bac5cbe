/** A kind of balancer: its names, its rules and the services it applies to. */
import type { StoreId } from '@base-kv/base'
import type { Balancer, IsolatedBalancer, View } from './balancer.ts'
import type { AnyRuleSpec, ListRuleSpec, RuleSpec } from './rules.ts'

/** Evaluation order. If two balancers move the same range, the earlier one wins. */
export const balancingSteps = ['repair', 'replicas', 'leaders', 'split', 'merge', 'other'] as const
export type BalancingStep = (typeof balancingSteps)[number]

export type StoreView = Pick<View, 'landscape' | 'health' | 'nodes'>
export type RuleView = Pick<View, 'rules' | 'defaultedRules' | 'splitSizeBytes'>

/** Live stores that must give up their leaders, or their replicas. */
export interface UnfitStores {
  readonly toLead?: ReadonlySet<StoreId>
  readonly toHost?: ReadonlySet<StoreId>
}

export interface BalancerFactory {
  /** The full name in the configuration and the HTTP API. */
  readonly className: string
  /** Alternative full names. */
  readonly aliases: readonly string[]
  /** For the command line; unique within a service. */
  readonly shortName: string
  /** The services that it applies to; null: all. */
  readonly services: readonly string[] | null
  readonly step: BalancingStep
  /** The rules that it accepts. */
  readonly specs: readonly RuleSpec[]
  /** The rules that it accepts besides, whose values are lists. Absent if there are none. */
  readonly listSpecs?: readonly ListRuleSpec[]
  /** Always on: it cannot be named, disabled or overridden. */
  readonly isBuiltin: boolean
  /** Whether it runs when the configuration names no balancers. */
  readonly isEnabledByDefault: boolean
  /** Called once for each store. */
  make(): Balancer<unknown>
  /** Third-party code, which must not run while the balancer is disabled. */
  readonly isCustom?: boolean
  /** If present, used instead of `make`. */
  readonly isolate?: () => IsolatedBalancer
  /** If present, must be awaited before `specs` can validate these values, because the validators are isolated too. */
  readonly prepareRules?: (rules: Readonly<Record<string, unknown>>) => Promise<void>
  /** By rule name, why the value in `rules` does not apply. Such rules are not reported as effective. */
  readonly inactiveRules?: (view: RuleView) => Readonly<Record<string, string | undefined>>
  /** The stores that it considers unhealthy. No balancer's move away from them is suppressed in a conflict. */
  readonly unfitStores?: (view: StoreView) => UnfitStores
}

export const allSpecsOf = ({ specs, listSpecs = [] }: BalancerFactory): AnyRuleSpec[] => [...specs, ...listSpecs]
