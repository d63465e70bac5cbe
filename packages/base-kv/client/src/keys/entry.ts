import { KvError, ownBytes } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { Bytes } from '../options.ts'

/** A key at one revision. Every `Entry`, `Lease` and `Lock` is one. */
export interface KeyAt {
  readonly key: Bytes
  readonly revision: number
}

export interface KeyMetadata {
  /** Rises with each write of the key, also across deletes. Revisions of different keys are not comparable. */
  readonly revision: number
  /** Approximate time left. */
  readonly ttlMs?: number
  readonly lease?: { readonly key: Uint8Array; readonly revision: number }
}

export interface Entry extends KeyMetadata {
  readonly key: Uint8Array
  readonly value: Uint8Array
}

export function metadataOf({ revision, ttlMs, lease }: v1.GetReply.$Properties): KeyMetadata | undefined {
  if (revision == null) return undefined
  if (lease?.key) return { revision, lease: { key: ownBytes(lease.key), revision: lease.revision ?? 0 } }
  return ttlMs == null ? { revision } : { revision, ttlMs }
}

/**
 * The revision of a key that was read with its metadata.
 * @throws KvError TryLater if it has none: during a rolling upgrade, a range can still answer at feature level 1
 */
export function revisionOf({ revision }: Pick<v1.GetReply.$Properties, 'revision'>): number {
  if (revision == null) throw new KvError('TryLater', 'the range of this key has no revisions yet', { hint: 'retry' })
  return revision
}

export function entryOf(key: Uint8Array, reply: v1.GetReply.$Properties): Entry | undefined {
  if (!reply.value) return undefined
  return { key: ownBytes(key), value: ownBytes(reply.value), ...metadataOf(reply), revision: revisionOf(reply) }
}

export const decodeEntry = (key: Uint8Array, reply: Uint8Array): Entry | undefined =>
  entryOf(key, v1.GetReply.decode(reply))
