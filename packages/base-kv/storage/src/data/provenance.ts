/**
 * A replica's provenance lists the stores that have held its data since the range's replicas last agreed, its own store
 * first. Damage on any of them may have been copied into the replica, so two replicas are independent witnesses only if they
 * have no store in common. It is local to the replica and is never replicated.
 */
import { type StoreId, storeIdFromBytes, storeIdToBytes } from '@base-kv/base'

export type Provenance = readonly StoreId[]

/** The replica may be a copy of any other. A record that a release up to 0.4.0 wrote has no provenance. */
export const unknownProvenance: Provenance = []

/** Keeps the range record small if no consistency check passes for a long time. */
const STORES_MAX = 32
const ID_BYTES = 16

/** The provenance of data that has passed through the stores of both lists. `own` supplies the first store. */
export function joinProvenance(own: Provenance, other: Provenance): Provenance {
  const stores = [...new Set([...own, ...other])]
  return own.length === 0 || other.length === 0 || stores.length > STORES_MAX ? unknownProvenance : stores
}

export const encodeProvenance = (provenance: Provenance): Uint8Array => Buffer.concat(provenance.map(storeIdToBytes))

/** Malformed bytes give an unknown provenance. */
export function decodeProvenance(bytes: Uint8Array): Provenance {
  if (bytes.length % ID_BYTES !== 0 || bytes.length > STORES_MAX * ID_BYTES) return unknownProvenance
  return Array.from({ length: bytes.length / ID_BYTES }, (_, at) =>
    storeIdFromBytes(bytes.subarray(at * ID_BYTES, (at + 1) * ID_BYTES)),
  )
}
