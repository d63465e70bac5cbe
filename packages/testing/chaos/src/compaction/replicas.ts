/** Reads from one particular replica, whether or not it is the leader. */
import { contains } from '@base-kv/base'
import type { SnapshotClient } from '@base-kv/client/internal'
import { clusterView, type RangeView } from '@base-kv/health'
import { v1 } from '@base-kv/protocol'
import { openChannel } from '@base-kv/rpc'
import type { KeyState } from './model.ts'
import { decodeValue } from './values.ts'

const DESCRIBE_TIMEOUT_MS = 2_000
const GET_TIMEOUT_MS = 10_000

export interface Replica {
  readonly node: string
  readonly address: string
  readonly range: RangeView
  /**
   * Changes when the node restarts or the range changes its boundary or members. A node forwards reads for a replica
   * that it lacks, so reads are known to come from this replica only if the identity is the same before and after them.
   */
  readonly identity: string
}

/**
 * The healthy voters that respond and have applied their range's current version.
 * @throws KvError
 */
export async function listReplicas(client: SnapshotClient): Promise<Replica[]> {
  const picture = await client.describe({ timeoutMs: DESCRIBE_TIMEOUT_MS })
  return clusterView(picture).ranges.flatMap((range) =>
    picture.nodes.flatMap(({ address, store }): Replica[] => {
      const own = store?.ranges?.find(({ id }) => id === range.id)
      if (!store || !own || own.damage || !range.voters.some((voter) => voter.store === store.id)) return []
      if ((own.verHigh ?? 0) !== range.ver.high || (own.verLow ?? 0) !== range.ver.low) return []
      const identity = [store.id, store.pid, range.id, range.ver.high, range.ver.low].join(' ')
      return [{ node: store.node ?? address, address, range, identity }]
    }),
  )
}

export const keysOfRange = ({ startKey, endKey }: RangeView, keys: readonly string[]): string[] =>
  keys.filter((key) => contains({ start: startKey, end: endKey }, Buffer.from(key)))

/**
 * Reads the keys one at a time, in order. A get stops at the first table that has the key, whereas a scan merges all
 * tables, so only a get shows versions that are in the wrong order across levels.
 * @throws KvError
 */
export async function getFromReplica({ address }: Replica, keys: Iterable<string>): Promise<Map<string, KeyState>> {
  const channel = openChannel(address)
  try {
    const states = new Map<string, KeyState>()
    for (const key of keys) {
      const request = v1.GetRequest.encode({ key: Buffer.from(key), consistency: v1.Consistency.STALE }).finish()
      const reply = await channel.unary('/basekv.v1.KV/Get', request, { deadlineMs: GET_TIMEOUT_MS })
      states.set(key, decodeValue(v1.GetReply.decode(reply).value))
    }
    return states
  } finally {
    channel.close()
  }
}
