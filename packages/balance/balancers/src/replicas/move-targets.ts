/**
 * Where the ranges that are moving will end up. A leader publishes the target of its change. If an election interrupts the
 * change, the target is remembered here, so that the next leader completes the move and its copies are not wasted.
 */
import type { RangeId, StoreId } from '@base-kv/base'
import type { RangeDescriptor } from '@base-kv/landscape'
import { rangeUsage, type View } from '@base-kv/runtime/internal'

export interface Members {
  readonly voters: readonly StoreId[]
  readonly learners: readonly StoreId[]
}

export type MoveTargets = ReadonlyMap<RangeId, Members>

/** A change in progress counts as completed. */
export const futureMembers = ({ target, config }: RangeDescriptor): Members =>
  target ?? (config.nextVoters.length > 0 ? { voters: config.nextVoters, learners: config.nextLearners } : config)

/** The targets of the changes in progress, and of interrupted ones whose new voters are still learners. */
export function moveTargets(before: MoveTargets | undefined, { landscape }: View): MoveTargets {
  const targets = new Map<RangeId, Members>()
  for (const { range } of rangeUsage(landscape).values()) {
    const earlier = before?.get(range.id)
    const added = earlier?.voters.filter((id) => !range.config.voters.includes(id)) ?? []
    const isInterrupted = added.length > 0 && added.every((id) => range.config.learners.includes(id))
    const target = range.target ?? (isInterrupted ? earlier : undefined)
    if (target) targets.set(range.id, target)
  }
  return targets
}
