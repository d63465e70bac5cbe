/** Wire format of the messages that ask about or announce the removal of a replica. */
import { type RangeId, rangeIdFromBytes, replicaId, storeIdFromBytes } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import type { Member } from '@base-kv/raft'
import { wireRange, wireStore } from './raft-wire.ts'

/** Beside the Raft core's own numbers, on the same streams. */
export const DismissalType = { ask: 100, dismissed: 101, overruled: 102, absorbed: 103 } as const
export type DismissalType = (typeof DismissalType)[keyof typeof DismissalType]

export interface DismissalMessage {
  readonly range: RangeId
  readonly type: DismissalType
  readonly from: Member
  readonly to: Member
  /** First key of the range, of a question; empty: not known, or there is none. */
  readonly start?: Uint8Array
}

export const dismissalToWire = ({ range, type, from, to, start }: DismissalMessage): v1.RaftMessage.$Properties => ({
  range: wireRange(range),
  type,
  fromStore: wireStore(from.store),
  fromReplica: from.replica,
  toStore: wireStore(to.store),
  toReplica: to.replica,
  ...(start ? { body: start } : {}),
})

const TYPES: ReadonlySet<number> = new Set(Object.values(DismissalType))

/** undefined: some other message. */
export function dismissalFromWire(wire: v1.RaftMessage): DismissalMessage | undefined {
  const { type } = wire
  if (!TYPES.has(type)) return undefined
  if (wire.range.length !== 16 || wire.fromStore.length !== 16 || wire.toStore.length !== 16) return undefined
  if (!Number.isSafeInteger(wire.fromReplica) || !Number.isSafeInteger(wire.toReplica)) return undefined
  return {
    range: rangeIdFromBytes(wire.range),
    type: type as DismissalType,
    from: { store: storeIdFromBytes(wire.fromStore), replica: replicaId(wire.fromReplica) },
    to: { store: storeIdFromBytes(wire.toStore), replica: replicaId(wire.toReplica) },
    start: wire.body,
  }
}
