/**
 * A replica ID is generation × 2^42 + the index of the configuration entry that added the replica.
 *
 * Recovery from permanent quorum loss continues from one survivor, whose log may be shorter than those of the lost
 * replicas, so log indexes can be reused. Each recovery starts a new generation to keep replica IDs unique. Every
 * member of a configuration belongs to the latest generation or to the one that a recovery just ended.
 */
import { assert, type ReplicaId } from '@base-kv/base'
import type { Config } from './types.ts'

const GENERATION = 2 ** 42
const GENERATIONS_MAX = Math.floor(Number.MAX_SAFE_INTEGER / GENERATION)

/** The number of recoveries before this replica was added. */
export const generationOf = (replica: ReplicaId): number => Math.floor(replica / GENERATION)

/** Index of the configuration entry that added the replica. */
export const addedAt = (replica: ReplicaId): number => replica % GENERATION

/** Whether the ID space has room for another generation. */
export const canRenew = (replica: ReplicaId): boolean => generationOf(replica) + 1 < GENERATIONS_MAX

/** The ID of a replica added by the entry at `index`, in the voters' latest generation. */
export function newReplicaId({ voters }: Config, index: number): ReplicaId {
  const generation = Math.max(0, ...voters.map(({ replica }) => generationOf(replica)))
  return replicaIdOf(generation, index)
}

export function replicaIdOf(generation: number, index: number): ReplicaId {
  assert(index < GENERATION && generation < GENERATIONS_MAX, 'replica ids are not used up')
  return (generation * GENERATION + index) as ReplicaId
}
