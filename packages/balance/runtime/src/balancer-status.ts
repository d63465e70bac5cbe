/** What a store reports about each of its balancers. */
import type { Suppression } from './conflicts.ts'
import type { BalancerInstance, Decision } from './decide.ts'
import { splitSizeOf } from './instance.ts'
import { PluginRunner } from './plugin-runner.ts'
import type { ListRules, Rules } from './rules.ts'

export interface BalancerStatus {
  readonly disable: boolean
  /** The rules whose values apply while the balancer runs. */
  readonly loadRules: Rules
  /** The other rules. Absent if there are none. */
  readonly inactiveRules?: Readonly<Record<string, InactiveRule>>
  /** The rules that are not set, and that would act differently if they were set to the same value. Absent if there are none. */
  readonly automaticRules?: readonly string[]
  /** The rules with lists that are not empty. Absent if there are none. */
  readonly listRules?: ListRules
  /** Why a custom balancer is suspended. */
  readonly suspended?: string
  /** Present while moves of this balancer are suppressed. */
  readonly conflicts?: readonly BalancerConflict[]
}

export interface InactiveRule {
  /** Absent if the rule is not set. */
  readonly value?: number
  /** Why it does not apply, or what applies instead. */
  readonly reason: string
}

export type BalancerConflict = Pick<Suppression, 'winner' | 'winnerName' | 'aspect'>

/**
 * By class name; without the balancers that are always on.
 * @param conflicts by the class name of the loser
 */
export function statusesOf(
  instances: readonly BalancerInstance[],
  conflicts: ReadonlyMap<string, readonly BalancerConflict[]>,
): Map<string, BalancerStatus> {
  const statuses = new Map<string, BalancerStatus>()
  const splitSizeBytes = splitSizeOf(instances)
  for (const { factory, balancer, isDisabled, rules, listRules = {}, defaultedRules } of instances) {
    if (factory.isBuiltin) continue
    const reasons = factory.inactiveRules?.({ rules, defaultedRules, splitSizeBytes }) ?? {}
    const inactive = Object.entries(rules).flatMap(([key, value]): [string, InactiveRule][] => {
      const reason = Object.hasOwn(reasons, key) ? reasons[key] : undefined
      return reason === undefined ? [] : [[key, defaultedRules?.has(key) ? { reason } : { value, reason }]]
    })
    const automaticRules = factory.specs.flatMap(({ key, automatic }) =>
      automatic && defaultedRules?.has(key) ? key : [],
    )
    const lists = Object.entries(listRules).filter(([, names]) => names.length > 0)
    const suspension = balancer instanceof PluginRunner ? balancer.suspension : null
    const lost = isDisabled ? undefined : conflicts.get(factory.className)
    statuses.set(factory.className, {
      disable: isDisabled,
      loadRules: Object.fromEntries(Object.entries(rules).filter(([key]) => !inactive.some(([one]) => one === key))),
      ...(inactive.length > 0 && { inactiveRules: Object.fromEntries(inactive) }),
      ...(automaticRules.length > 0 && { automaticRules }),
      ...(lists.length > 0 && { listRules: Object.fromEntries(lists) }),
      ...(suspension && { suspended: suspension.reason }),
      ...(lost && { conflicts: lost }),
    })
  }
  return statuses
}

/** The conflicts that suppress moves in one evaluation, by the class name of the loser. */
export function conflictsIn(decisions: readonly Decision[]): Map<string, BalancerConflict[]> {
  const conflicts = new Map<string, BalancerConflict[]>()
  for (const { balancer, suppression } of decisions) {
    if (suppression === undefined) continue
    const { winner, winnerName, aspect } = suppression
    const known = conflicts.get(balancer) ?? []
    if (known.some((one) => one.winner === winner && one.aspect === aspect)) continue
    conflicts.set(balancer, [...known, { winner, winnerName, aspect }])
  }
  return conflicts
}
