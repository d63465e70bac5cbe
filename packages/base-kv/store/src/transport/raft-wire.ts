/** Converts Raft messages to and from protobuf. Incoming messages are untrusted; an invalid one is dropped. */
import { logIndex, type RangeId, replicaId, term } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import {
  decodeConfig,
  encodeConfig,
  type Entry,
  EntryType,
  type Message,
  MessageType,
  type SnapshotMeta,
} from '@base-kv/raft'
import { ID_BYTES, rangeOf, storeOf, wireRange, wireStore } from './wire-ids.ts'

export { wireRange, wireStore }

/** A message of any protocol on the Raft streams, in its protobuf form. */
export type WireMessage = v1.RaftMessage.$Properties

export interface OutgoingRaft {
  readonly range: RangeId
  readonly message: Message
}

/** A message of the Raft core, or of one of the store's own protocols. */
export type Outgoing = OutgoingRaft | WireMessage

/** Both encodings build it with the same fields in the same order, so that the Raft core sees one hidden class. */
export interface IncomingRaft extends Message {
  readonly range: RangeId
}

export type Incoming = IncomingRaft | v1.RaftMessage

export const isOutgoingRaft = (one: Outgoing): one is OutgoingRaft => typeof one.range === 'string'
export const isIncomingRaft = (one: Incoming): one is IncomingRaft => typeof one.range === 'string'

export const toWire = (one: Outgoing): WireMessage => (isOutgoingRaft(one) ? raftToWire(one) : one)

/** The message in its protobuf form. */
export const toProtobuf = (one: Incoming): v1.RaftMessage =>
  isIncomingRaft(one)
    ? v1.RaftMessage.decode(v1.RaftMessage.encode(raftToWire({ range: one.range, message: one })).finish())
    : one

function raftToWire({ range, message }: OutgoingRaft): WireMessage {
  return {
    range: wireRange(range),
    type: message.type,
    fromStore: wireStore(message.from.store),
    fromReplica: message.from.replica,
    toStore: wireStore(message.to.store),
    toReplica: message.to.replica,
    term: message.term,
    index: message.index,
    logTerm: message.logTerm,
    commit: message.commit,
    entries: message.entries as Entry[],
    reject: message.reject,
    hintIndex: message.hintIndex,
    hintTerm: message.hintTerm,
    round: message.round,
    force: message.force,
    snapshot: message.snapshot ? snapshotToWire(message.snapshot) : null,
  }
}

export const snapshotToWire = ({ delegation, ...snapshot }: SnapshotMeta): v1.RaftSnapshot.$Properties => ({
  index: snapshot.index,
  term: snapshot.term,
  config: encodeConfig(snapshot.config),
  ...(delegation && {
    sources: delegation.sources.map(({ store, replica }) => ({ store: wireStore(store), replica })),
    sourceIndexMin: delegation.indexMin,
  }),
})

export function snapshotFromWire(wire: v1.RaftSnapshot.$Properties): SnapshotMeta | undefined {
  const config = wire.config && decodeConfig(wire.config)
  if (!config) return undefined
  const snapshot = { index: logIndex(wire.index ?? 0), term: term(wire.term ?? 0), config }
  const sources = (wire.sources ?? []).flatMap(({ store, replica }) =>
    store?.length === ID_BYTES ? { store: storeOf(store), replica: replicaId(replica ?? 0) } : [],
  )
  if (sources.length === 0) return snapshot
  return { ...snapshot, delegation: { indexMin: logIndex(wire.sourceIndexMin ?? 0), sources } }
}

const TYPES = new Set<number>(Object.values(MessageType))
const ENTRY_TYPES = new Set<number>(Object.values(EntryType))

export const isMessageType = (type: number): type is MessageType => TYPES.has(type)
export const isEntryType = (type: number): type is EntryType => ENTRY_TYPES.has(type)

/** Returns undefined if this is not a valid Raft message. Entry data are views on the received frame. */
export function fromWire(wire: v1.RaftMessage): IncomingRaft | undefined {
  try {
    return decode(wire)
  } catch {
    // A term, index or replica ID is out of range.
    return undefined
  }
}

function decode(wire: v1.RaftMessage): IncomingRaft | undefined {
  if (!isMessageType(wire.type)) return undefined
  if (wire.range.length !== 16 || wire.fromStore.length !== 16 || wire.toStore.length !== 16) return undefined
  const index = wire.index
  const entries: Entry[] = []
  for (const [i, entry] of (wire.entries ?? []).entries()) {
    if (!isEntryType(entry.type ?? 0)) return undefined
    entries.push({
      index: logIndex(index + 1 + i),
      term: term(entry.term ?? 0),
      type: (entry.type ?? 0) as EntryType,
      data: entry.data ?? new Uint8Array(0),
    })
  }
  const snapshot = wire.snapshot ? snapshotFromWire(wire.snapshot) : null
  if (snapshot === undefined) return undefined
  return {
    range: rangeOf(wire.range),
    type: wire.type,
    from: { store: storeOf(wire.fromStore), replica: replicaId(wire.fromReplica) },
    to: { store: storeOf(wire.toStore), replica: replicaId(wire.toReplica) },
    term: term(wire.term),
    index: logIndex(index),
    logTerm: term(wire.logTerm),
    commit: logIndex(wire.commit),
    entries,
    reject: wire.reject,
    hintIndex: logIndex(wire.hintIndex),
    hintTerm: term(wire.hintTerm),
    round: wire.round,
    force: wire.force,
    snapshot,
  }
}
