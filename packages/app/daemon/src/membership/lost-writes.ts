/**
 * Keeps the report of a node that has served a second cluster. That node exits, so the member that receives its report stores
 * it in a register, which reaches every node and survives their restarts.
 */
import { type ClusterMember, type HealthProblem, healthProblem } from '@base-kv/health'
import { type LostWrites, lostWritesRecords } from './gossip-records.ts'

/** Ends a report that no change of the membership ends, such as that of a node that had been removed before. */
const REPORTED_MS = 7 * 24 * 3_600_000

const HINT =
  'do not delete its data directory, which has the only copy of those writes: move it away, and start the node again; ' +
  "leave any subdirectory `nodes` in place, unless the machine's other nodes report `joined a second cluster` too; " +
  'docs/operations.md#identity-errors says how to read them'

export const storesAt = (address: string, members: readonly ClusterMember[]): string[] =>
  members.flatMap((member) => (member.address === address ? member.id : []))

/** One for each reporting node that has neither rejoined nor been removed since. */
export function lostWriteProblems(
  registers: ReadonlyMap<string, Uint8Array>,
  members: () => readonly ClusterMember[],
  nowMs: number,
): HealthProblem[] {
  const isOpen = ({ address, stores, atMs }: LostWrites): boolean => {
    const present = storesAt(address, members())
    const hasRejoined = present.some((id) => !stores.includes(id))
    const isRemoved = present.length === 0 && stores.length > 0
    return !hasRejoined && !isRemoved && nowMs - atMs < REPORTED_MS
  }
  return lostWritesRecords(registers)
    .filter(isOpen)
    .map(({ node, report }) => healthProblem('IdentityConflict', report, { node, hint: HINT }))
}
