/**
 * The balancer interface. A balancer derives from the landscape the moves that bring the cluster closer to its goal.
 *
 * There is no coordinator. Every node runs every balancer on the same gossiped state, gets the same moves in the same
 * order, and executes those of the ranges it leads. A balancer must therefore be a pure function of its state and its
 * view, and must break ties by ID.
 *
 * Gossip takes time, so two nodes may briefly disagree. That is safe: every command carries the exact version of its
 * range, and of two conflicting commands one is rejected.
 */
import type { HostId, RangeId, StoreId } from '@base-kv/base'
import type { Command, EffectiveRoute, Landscape } from '@base-kv/landscape'
import type { NodeSummary } from './node-summary.ts'
import type { Rules } from './rules.ts'
import type { StoreHealth } from './store-history.ts'

export interface View {
  /** The validated rules: defaults, then configuration, then run-time overrides. */
  readonly rules: Rules
  /** The rules that neither the configuration nor an operator has set. Absent: all count as set. */
  readonly defaultedRules?: ReadonlySet<string> | undefined
  /** True if the balancer runs only because it is on by default. */
  readonly isDefaulted?: boolean | undefined
  readonly landscape: Landscape
  /** The ranges of `landscape` that have a leader, in key order. */
  readonly route: EffectiveRoute
  /** Covers every store in `landscape`, and absent stores. */
  readonly health: ReadonlyMap<StoreId, StoreHealth>
  /** What the stores of other services add to each node. */
  readonly nodes?: ReadonlyMap<HostId, NodeSummary> | undefined
  readonly pins?: Pins | undefined
  /** The size above which ranges are split; absent or 0 if they are not. */
  readonly splitSizeBytes?: number | undefined
  /** True if `range-split` runs without rules that an operator has set, so that it splits only where that pays. */
  readonly hasDefaultSplits?: boolean | undefined
  /** The kinds of move that no enabled balancer makes. Absent: both are made. */
  readonly disabledMoves?: { readonly transfers: boolean; readonly copies: boolean } | undefined
  /** The rule `preferredZones` of `range-leader`. Absent if it is not set, or that balancer is disabled. */
  readonly preferredZones?: readonly string[] | undefined
  /** The voters and learners that `replica-count` gives a range; Infinity if that is one on every store. Absent if it is disabled. */
  readonly replicasPerRange?: number | undefined
  /** The store that evaluates the balancer. The moves must not depend on it. */
  readonly local: StoreId
  /** Monotonic, in milliseconds. */
  readonly nowMs: number
  /** Ranges on which a command of this balancer failed recently. They get no command until the back-off ends. */
  readonly backingOff: ReadonlySet<RangeId>
  /** Stores that recently failed to become voters of a range, the most recent last. */
  readonly failedNewcomers: ReadonlyMap<RangeId, readonly StoreId[]>
  /** The `timestamps` that this balancer returned on other stores, converted to the clock of `nowMs`. */
  readonly timestamps?: ReadonlyMap<StoreId, Timestamps> | undefined
  /**
   * An operator's change takes effect at once: a cool-down or back-off of a range that began no later than this time
   * has ended. Waits that protect data or wait for a measurement must stay.
   */
  readonly waivedUntilMs?: ReadonlyMap<RangeId, number> | undefined
  /** True if the caller needs `findings`. */
  readonly explain?: boolean | undefined
}

export type Timestamps = ReadonlyMap<string, number>

/** Operators' decisions that balancers must not undo. `leftMs` is Infinity for a pin that does not expire. */
export interface Pins {
  /** Keyed by the range that starts at the pinned key. */
  readonly splits: ReadonlyMap<RangeId, { readonly leftMs: number }>
  readonly leaders: ReadonlyMap<RangeId, { readonly store: StoreId; readonly leftMs: number }>
}

/** The comparison that decided something. */
export interface Evidence {
  /** An explanation for operators. The admin API replaces the IDs in it with node names and short range IDs. */
  readonly reason: string
  /** The name of a rule or of a fixed criterion. */
  readonly rule?: string
  readonly measured?: number
  readonly limit?: number
  /** Further inputs of the decision, by name. They appear only in JSON. */
  readonly figures?: Readonly<Record<string, number>> | undefined
}

export interface Move extends Evidence {
  readonly command: Command
}

/** Why a range gets no move: it needs none (`ok`), will get one in time (`waiting`), or cannot get one (`blocked`). */
export interface Finding extends Evidence {
  readonly status: 'ok' | 'waiting' | 'blocked'
  /** Time until the obstacle expires, if it does. */
  readonly waitMs?: number
}

export interface Outcome<State> extends Pick<Evidence, 'figures'> {
  /** Passed to the next evaluation. */
  readonly state: State
  /** For the whole cluster, the most urgent first, at most one per range. */
  readonly moves: readonly Move[]
  /** Evaluate again after this time even if nothing changes; null if time alone changes nothing. */
  readonly waitMs: number | null
  /** Why there are no moves. */
  readonly reason: string
  /** For ranges without a move. Needed only when `view.explain` is set. */
  readonly findings?: ReadonlyMap<RangeId, Finding>
  /** Recent events of the ranges that `view.local` leads. They are gossiped, so that all nodes wait equally long. */
  readonly timestamps?: Timestamps
}

export interface Balancer<State> {
  /** The state of the first evaluation. */
  readonly initial: State
  balance(state: State, view: View): Outcome<State>
}

/** A balancer that runs outside the node's main thread and keeps its state there. */
export interface IsolatedBalancer {
  /** Settles within a deadline. After a rejection, the instance must be closed. */
  evaluate(view: View): Promise<Outcome<unknown>>
  close(): void
}
