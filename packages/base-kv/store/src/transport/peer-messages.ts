/**
 * The messages that stores exchange beside those of the Raft core. To add one, add a row here and a handler in
 * peer-handlers.ts. During a rolling upgrade, a peer drops a new type, so its sender must cope without a reply.
 *
 * On the wire each is a `RaftMessage`. A row says which of its fields carries each value, and may only gain a value
 * whose 0 means the behaviour without it.
 */
import type { LogIndex, RangeId, ReplicaId, StoreId } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import type { WireMessage } from './raft-wire.ts'
import { ID_BYTES, rangeOf, storeOf, wireRange, wireStore } from './wire-ids.ts'

interface Field<Value> {
  write(wire: WireMessage, value: Value): void
  /** Undefined if the value is invalid. */
  read(wire: v1.RaftMessage): Value | undefined
}

const integer = <Value extends number = number>(
  slot: 'fromReplica' | 'toReplica' | 'index' | 'hintIndex' | 'commit' | 'round',
): Field<Value> => ({
  write: (wire, value) => void (wire[slot] = value),
  read: (wire) => (Number.isSafeInteger(wire[slot]) && wire[slot] >= 0 ? (wire[slot] as Value) : undefined),
})

/** The receiver gets a view of the frame, and must copy what it keeps. */
const body: Field<Uint8Array> = { write: (wire, value) => void (wire.body = value), read: (wire) => wire.body }

const range: Field<RangeId> = {
  write: (wire, value) => void (wire.range = wireRange(value)),
  read: (wire) => (wire.range.length === ID_BYTES ? rangeOf(wire.range) : undefined),
}

const fromReplica = integer<ReplicaId>('fromReplica')
const toReplica = integer<ReplicaId>('toReplica')
const requestId = integer('round')
const NO_RANGE = { range: new Uint8Array(ID_BYTES) }

interface Row {
  readonly type: number
  readonly fields: Readonly<Record<string, Field<unknown>>>
  /** Constants that are sent too, although no receiver reads them. */
  readonly unread?: WireMessage
}

const table = {
  // Replica GC and fencing. `startKey` is empty if it is unknown or unbounded; key-owner.ts has the format of `owner`.
  removalQuery: { type: 100, fields: { range, fromReplica, toReplica, startKey: body } },
  removalNotice: { type: 101, fields: { range, fromReplica, toReplica } },
  fencingNotice: { type: 102, fields: { range, fromReplica, toReplica } },
  absorbedNotice: { type: 103, fields: { range, fromReplica, toReplica, owner: body } },
  // Between the two ranges of a merge.
  merge: { type: 110, fields: { range, payload: body } },
  // A consistency check. Empty digests report that the replica has started its scan. replica-checks.ts has their format.
  checkReport: {
    type: 120,
    fields: { range, fromReplica, index: integer<LogIndex>('index'), digests: body, hasProvenance: integer('round') },
  },
  // Feature levels. Each carries the sender's.
  levelRequest: { type: 130, fields: { level: integer('index') }, unread: NO_RANGE },
  levelReply: { type: 131, fields: { level: integer('index') }, unread: NO_RANGE },
  // Linearizable reads on a leader.
  leaderCheck: { type: 140, fields: { requestId, claims: body } },
  leaderCheckReply: { type: 141, fields: { requestId, claims: body } },
  // Linearizable reads on a follower. The claim is followed by the follower's process ID. A read index of 0 refuses.
  readIndexRequest: { type: 142, fields: { requestId, claim: body } },
  readIndexReply: { type: 143, fields: { requestId, readIndex: integer<LogIndex>('index'), claim: body } },
  spaceNotice: { type: 144, fields: { space: integer('index') } },
  // The heartbeats of all ranges that the sender leads.
  heartbeats: { type: 146, fields: { records: body } },
  heartbeatsReply: {
    type: 147,
    fields: { records: body, syncMs: integer('hintIndex'), writeLimit: integer('index'), writers: integer('round') },
  },
  // Between a replica that sends snapshots and its leader. An index of 0 means none, and a flag is 0 or 1.
  sendReport: {
    type: 150,
    fields: {
      range,
      oldestIndex: integer('index'),
      oldestSentIndex: integer('hintIndex'),
      begun: integer('round'),
      stalledMs: integer('commit'),
    },
  },
  sendAdvice: { type: 151, fields: { range, isUrgent: integer('index'), mayBeResumed: integer('round') } },
} as const satisfies Record<string, Row>

export type PeerMessageName = keyof typeof table
type FieldsOf<Name extends PeerMessageName> = (typeof table)[Name]['fields']

export type PeerMessage<Name extends PeerMessageName> = {
  readonly [Key in keyof FieldsOf<Name>]: FieldsOf<Name>[Key] extends Field<infer Value> ? Value : never
}

export type PeerHandlers = { readonly [Name in PeerMessageName]: (from: StoreId, message: PeerMessage<Name>) => void }

export const peerMessageType = (name: PeerMessageName): number => table[name].type

type AnyMessage = Record<string, unknown>

const rows = Object.entries<Row>(table).map(([name, row]) => ({
  ...row,
  name: name as PeerMessageName,
  fields: Object.entries(row.fields),
}))
const byName = new Map(rows.map((row) => [row.name, row]))
const byType = new Map(rows.map((row) => [row.type, row]))

export function encodePeerMessage<Name extends PeerMessageName>(
  from: StoreId,
  to: StoreId,
  name: Name,
  message: PeerMessage<Name>,
): WireMessage {
  const { type, fields, unread } = byName.get(name) as (typeof rows)[number]
  const wire: WireMessage = { type, fromStore: wireStore(from), toStore: wireStore(to), ...unread }
  for (const [key, field] of fields) field.write(wire, (message as AnyMessage)[key])
  return wire
}

/** @returns false, without calling a handler, if the message is malformed or of an unknown type */
export function dispatchPeerMessage(wire: v1.RaftMessage, handlers: PeerHandlers): boolean {
  const row = byType.get(wire.type)
  if (!row || wire.fromStore.length !== ID_BYTES) return false
  const message: AnyMessage = {}
  for (const [key, field] of row.fields) if ((message[key] = field.read(wire)) === undefined) return false
  handlers[row.name](storeOf(wire.fromStore), message as never)
  return true
}
