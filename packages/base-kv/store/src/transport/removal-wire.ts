/** Wire format of the messages that ask about or announce the removal of a replica. */
import { type RangeId, rangeIdFromBytes, replicaId, storeIdFromBytes } from '@base-kv/base/internal'
import type { v1 } from '@base-kv/protocol/internal'
import type { Member } from '@base-kv/raft/internal'
import { wireRange, wireStore } from './raft-wire.ts'

/** Message types on the Raft streams, outside the range that the Raft core uses. */
export const RemovalType = { ask: 100, removed: 101, fenced: 102, absorbed: 103 } as const
export type RemovalType = (typeof RemovalType)[keyof typeof RemovalType]

export interface RemovalMessage {
  readonly range: RangeId
  readonly type: RemovalType
  readonly from: Member
  readonly to: Member
  /** In a query: the range's start key, or empty if it is unknown or unbounded. In `absorbed`: see key-owner.ts. */
  readonly start?: Uint8Array
}

export const removalToWire = ({ range, type, from, to, start }: RemovalMessage): v1.RaftMessage.$Properties => ({
  range: wireRange(range),
  type,
  fromStore: wireStore(from.store),
  fromReplica: from.replica,
  toStore: wireStore(to.store),
  toReplica: to.replica,
  ...(start ? { body: start } : {}),
})

const TYPES: ReadonlySet<number> = new Set(Object.values(RemovalType))

/** Returns undefined if the message is malformed or of another protocol. */
export function removalFromWire(wire: v1.RaftMessage): RemovalMessage | undefined {
  const { type } = wire
  if (!TYPES.has(type)) return undefined
  if (wire.range.length !== 16 || wire.fromStore.length !== 16 || wire.toStore.length !== 16) return undefined
  if (!Number.isSafeInteger(wire.fromReplica) || !Number.isSafeInteger(wire.toReplica)) return undefined
  return {
    range: rangeIdFromBytes(wire.range),
    type: type as RemovalType,
    from: { store: storeIdFromBytes(wire.fromStore), replica: replicaId(wire.fromReplica) },
    to: { store: storeIdFromBytes(wire.toStore), replica: replicaId(wire.toReplica) },
    start: wire.body,
  }
}
