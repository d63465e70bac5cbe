/**
 * The operator's interface to the balancers. Any node answers for the whole cluster. `store` is a service name such
 * as kv.store; `balancer` is any name of a balancer.
 */
import type { StoreId } from '@base-kv/base'
import type {
  BalancerStatus,
  Decided,
  ListRuleSpec,
  Override,
  RangeExplanation,
  RuleProblem,
  RuleSpec,
} from '@base-kv/runtime/internal'
import type { Plan } from './plan.ts'
import type { PinBook } from './pin-book.ts'
import type { Usage } from './usage.ts'
import type { Scenario } from './scenario.ts'
import type { Projection } from './what-if.ts'

export interface BalancerControl {
  /** Services whose stores this node hosts. */
  readonly stores: readonly string[]
  /** In evaluation order, without those that are always on. */
  balancers(store: string): readonly NamedBalancer[]
  /** The last reported state on every live store, by class name and store ID. */
  states(store: string): ReadonlyMap<string, ReadonlyMap<StoreId, BalancerState>>
  /** Null if there is no such balancer or no override. */
  override(store: string, balancer: string): Override | null
  /**
   * Takes effect on every store within two seconds, and survives restarts.
   * @throws KvError if it cannot be written
   */
  change(store: string, balancer: string, change: Change): Promise<Changed>
  /** What the balancers would do now. Null if this node does not host the service. */
  plan(store: string): Plan | null
  /** This node's decision log, oldest first. */
  decided(store: string): readonly Decided[]
  /** The node of a store that this process has seen. Decisions still mention a store after the cluster has forgotten it. */
  nodeOf?(store: string): string | undefined
  readonly pins: PinBook
  /** Null if this node does not host the service. */
  inspect(store: string): Inspector | null
}

/** Read-only questions about the balancing of one service. */
export interface Inspector {
  usage(): Usage
  why(): readonly RangeExplanation[]
  /**
   * @param overrides by class name; they apply on top of the current settings
   * @param timeLimitMs when to return what has been simulated so far; at most, and by default, `WHAT_IF_MAX_MS`
   * @throws KvError NotFound for an unknown node, machine or zone; BadRequest for an invalid new node; TryLater if too
   *   many projections are running
   */
  whatIf(
    scenario: Scenario,
    overrides: ReadonlyMap<string, Override>,
    timeLimitMs?: number,
  ): Promise<Projection | { readonly problems: readonly RuleProblem[] }>
}

export interface NamedBalancer {
  readonly className: string
  readonly shortName: string
  readonly aliases: readonly string[]
  readonly rules: readonly RuleSpec[]
  /** Absent if no rule takes a list. */
  readonly listRules?: readonly ListRuleSpec[]
  /** Whether it runs when neither the configuration nor an override mentions it. */
  readonly isEnabledByDefault: boolean
  /** True for a third-party balancer. */
  readonly isCustom?: boolean
}

export interface BalancerState extends BalancerStatus {
  /** When the store reported it. */
  readonly hlc: bigint
}

export type Change =
  | { readonly disable: boolean }
  /** Merged into the existing overrides; null removes one. */
  | { readonly rules: Readonly<Record<string, unknown>> }
  /** Removes all rule overrides, but does not enable or disable the balancer. */
  | { readonly reset: true }

export type Changed =
  | { readonly kind: 'accepted' }
  /** `meant`: the class name of the closest match. */
  | { readonly kind: 'unknownBalancer'; readonly meant: string | undefined }
  /** Nothing was changed anywhere. */
  | { readonly kind: 'refused'; readonly problems: readonly RuleProblem[] }
  /** A newer concurrent change won. */
  | { readonly kind: 'overtaken' }
  /** No second node acknowledged the change in time. It is in effect here and may reach the others. */
  | { readonly kind: 'notSpread' }
