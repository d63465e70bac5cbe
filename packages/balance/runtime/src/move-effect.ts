/** What a command changes, in a form that is short enough to gossip and shows whether one move undoes another. */
import type { StoreId } from '@base-kv/base'
import type { ClusterConfig, Command } from '@base-kv/landscape'

/** Only moves of the same aspect of a range can undo each other. */
export const aspects = ['leader', 'replicas', 'boundary'] as const
export type Aspect = (typeof aspects)[number]

export interface Effect {
  readonly aspect: Aspect
  /** Each is `+` or `-`, followed by what is added or removed: a store in a role, any store in a role, or a split. */
  readonly changes: readonly string[]
}

/** @param config the members of the range before the command */
export function effectOf(command: Command, config: ClusterConfig): Effect {
  switch (command.kind) {
    case 'transferLeader':
      return { aspect: 'leader', changes: [`-${short(command.store)}`, `+${short(command.target)}`] }
    case 'changeReplicas':
      return {
        aspect: 'replicas',
        changes: [
          ...differences('v', config.voters, command.voters),
          ...differences('l', config.learners, command.learners),
        ],
      }
    // The left half keeps the range's ID. The key is ignored, because each split of a fight may choose another.
    case 'split':
      return { aspect: 'boundary', changes: ['+split'] }
    case 'merge':
      return { aspect: 'boundary', changes: ['-split'] }
  }
}

/** Whether one effect removes something that the other adds. */
export const areOpposed = (a: Effect, b: Effect): boolean =>
  a.aspect === b.aspect &&
  a.changes.some((change) => b.changes.includes((change.startsWith('+') ? '-' : '+') + change.slice(1)))

/** The count matters too: removing any voter undoes the addition of a fourth. */
function differences(role: string, before: readonly StoreId[], after: readonly StoreId[]): string[] {
  return [
    ...after.filter((id) => !before.includes(id)).map((id) => `+${role}${short(id)}`),
    ...before.filter((id) => !after.includes(id)).map((id) => `-${role}${short(id)}`),
    ...(after.length === before.length ? [] : [`${after.length > before.length ? '+' : '-'}${role}`]),
  ]
}

const short = (store: StoreId): string => store.slice(-8)
