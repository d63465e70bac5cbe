/** Prints balancer commands for tests and simulators: in `1 transferLeader 3 to 2`, store 1 transfers range 3 to store 2. */
import { parseRangeId, type StoreId } from '@base-kv/base'
import type { Command } from '@base-kv/landscape'
import { modelStoreNumber } from './model-cluster.ts'

export function commandText(command: Command): string {
  const range = (id: Command['range']) => String(parseRangeId(id)?.id)
  const text = `${modelStoreNumber(command.store)} ${command.kind} ${range(command.range)}`
  switch (command.kind) {
    case 'transferLeader':
      return `${text} to ${modelStoreNumber(command.target)}`
    case 'changeReplicas':
      return `${text} to ${membersText(command.voters.map(modelStoreNumber), command.learners.map(modelStoreNumber))}`
    case 'split':
      return `${text} at ${new TextDecoder().decode(command.key)}`
    case 'merge':
      return `${text} with ${range(command.right.range)}`
  }
}

/** `1,2,3+4`: voters, then learners. The order is not significant. */
export const membersText = (voters: readonly number[], learners: readonly number[]): string =>
  [voters, learners]
    .filter((members) => members.length > 0)
    .map((members) => members.toSorted((a, b) => a - b).join())
    .join('+')

/** A balancer's reason, with store IDs replaced by numbers. */
export const reasonText = (reason: string): string =>
  reason.replaceAll(/[0-9a-f]{8}-[0-9a-f-]{27}/g, (id) => String(modelStoreNumber(id as StoreId)))
