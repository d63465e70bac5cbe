/** The JSON form of a replica, compatible with Apache BifroMQ. */
import type { Boundary } from '@base-kv/base'
import { type RangeDescriptor, versionNumber } from '@base-kv/landscape'
import { flag, integer, listOf, named, orNull, record, text } from './schema.ts'

const stores = listOf(text('Store ID'))
const key = orNull(text('For display: printable ASCII as is, other bytes as 0xNN. Null if unbounded.'))
const exactKey = orNull(text('The exact key in base64'))

export const boundarySchema = named(
  'Boundary',
  record({ startKey: key, startKeyBase64: exactKey, endKey: key, endKeyBase64: exactKey }),
)

export const rangeSchema = named(
  'RangeReplica',
  record(
    {
      id: text('Range ID, in the form EPOCH_ID'),
      ver: integer('Increases with every change; the high 32 bits count boundary changes'),
      boundary: boundarySchema,
      state: text('Normal, ConfigChanging, PreparedMerging, WaitingForMerge, Removed or ToBePurged'),
      role: text('Leader, Follower or Candidate'),
      clusterConfig: named(
        'ReplicaConfig',
        record({ voters: stores, learners: stores, nextVoters: stores, nextLearners: stores }),
      ),
    },
    { replicasDiffer: flag('True if a consistency check found that the replicas diverged') },
  ),
)

export const rangeJson = ({ id, ver, boundary, state, role, config, replicasDiffer: differ }: RangeDescriptor) => ({
  id,
  ver: versionNumber(ver),
  boundary: boundaryJson(boundary),
  state,
  role,
  clusterConfig: config,
  ...(differ ? { replicasDiffer: true } : {}),
})

export const boundaryJson = ({ start, end }: Boundary) => ({
  startKey: keyText(start),
  startKeyBase64: base64(start),
  endKey: keyText(end),
  endKeyBase64: base64(end),
})

/** For display only: different keys may look the same. */
export const keyText = (key: Uint8Array | null): string | null =>
  key && Array.from(key, (byte) => (byte >= 32 && byte <= 126 ? String.fromCharCode(byte) : hex(byte))).join('')

const hex = (byte: number): string => `0x${byte.toString(16).toUpperCase().padStart(2, '0')}`

export const base64 = (bytes: Uint8Array | null): string | null => bytes && Buffer.from(bytes).toString('base64')
