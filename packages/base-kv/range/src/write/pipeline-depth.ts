/**
 * How many entries a leader keeps in flight. Each entry costs every member a sync and two messages, however few commands it
 * holds. On a LAN, commands therefore wait for the previous entry and share the next. On a long link that wait would add up to a
 * round trip to every write.
 */
import type { StoreId } from '@base-kv/base'
import type { Member } from '@base-kv/raft'

/** Each such part of the round trip allows one more entry. */
const ROUND_TRIP_PER_ENTRY_MS = 5
/** With this many, a command waits for at most a sixteenth of a round trip. */
const EXTRA_ENTRIES_MAX = 16

/**
 * The number of entries that may follow an uncommitted one, given the round trip to the farthest voter that a quorum needs.
 * @param roundTripMs 0 for the leader itself, and null for a store that is not connected
 */
export function extraEntries(voters: readonly Member[], roundTripMs: (store: StoreId) => number | null): number {
  const nearestFirst = voters.flatMap(({ store }) => roundTripMs(store) ?? []).sort((a, b) => a - b)
  const quorumMs = nearestFirst[Math.floor(voters.length / 2)] ?? 0
  return Math.min(EXTRA_ENTRIES_MAX, Math.floor(quorumMs / ROUND_TRIP_PER_ENTRY_MS))
}
