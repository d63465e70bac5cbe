/** The cross-range transactions in progress at one range: intents on its keys, and decisions whose home key it holds. */
import { PendingMap } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { ServiceRecords } from '@base-kv/range'
import { keyBytes } from '@base-kv/storage'
import { EMPTY } from '../kv-commands.ts'
import { LastDecoded } from '../last-decoded.ts'
import { END, holds, type Span, spanId, toBoundary, toKey, toSpan } from '../spans.ts'
import type { Content } from '../state/counter.ts'
import { lifetimeToWire, toLifetime } from '../state/entry.ts'
import { listedRecord, RecordName } from '../state/records.ts'
import { bothBranches, isEmpty, partOf, readKeys, toTxn, type Txn, txnToWire } from './txn.ts'

export interface TxnId {
  readonly home: string
  readonly attempt: number
}

/** Locks the keys of `txn`: exclusively if either branch writes them, otherwise shared. Its spans are shared. */
export interface Intent {
  readonly id: TxnId
  readonly txn: Txn
  readonly nowMs: number
  /** The existing keys to which its increments add or whose lifetime it keeps, so that finishing it reads nothing. */
  readonly counters?: ReadonlyMap<string, Content> | undefined
  /** Only in a prepare command. */
  readonly turn?: v1.TxnTurn.$Properties | null | undefined
}

export interface Decision {
  readonly id: TxnId
  /** 0 unless committed. */
  readonly revision: number
  readonly succeeded: boolean
  /** Where intents may remain. */
  readonly spans: readonly Span[]
}

// Apply depends on these bounds, so changing them needs a new range level.
const BYTES_MAX = 8 * 1024 * 1024
const RECORDS_MAX = 8192
/** Every write is compared with each of them. */
const SPANS_MAX = 1024

export const txnName = ({ home, attempt }: TxnId): string => `${attempt}:${home}`

export const uncommitted = (id: TxnId): Decision => ({ id, revision: 0, succeeded: false, spans: [] })

const idToWire = ({ home, attempt }: TxnId) => ({ home: keyBytes(home), attempt })

const toId = (id: v1.TxnId.$Properties | null | undefined): TxnId => ({
  home: toKey(id?.home),
  attempt: id?.attempt ?? 0,
})

const prepares = new LastDecoded((bytes): Intent => {
  const { id, txn, nowMs, counters, turn } = v1.TxnPrepare.decode(bytes)
  return { id: toId(id), txn: toTxn(txn ?? {}), nowMs, counters: toCounters(counters), turn }
})

function toCounters(counters: readonly v1.TxnCounter.$Properties[]): Intent['counters'] {
  if (counters.length === 0) return undefined
  return new Map(
    counters.map(({ key, value, lifetime }) => [
      toKey(key),
      { value: value ?? EMPTY, lifetime: lifetime ? toLifetime(lifetime) : null },
    ]),
  )
}

/** The fields that the leader or apply adds to a prepare. */
const addedFields = ({ nowMs, counters, turn = null }: Intent): v1.TxnPrepare.$Properties => ({
  nowMs,
  turn,
  counters: Array.from(counters ?? [], ([key, { value, lifetime }]) => ({
    key: keyBytes(key),
    value,
    lifetime: lifetime && lifetimeToWire(lifetime),
  })),
})

export function encodeIntent(intent: Intent): Uint8Array {
  const bytes = v1.TxnPrepare.encode({
    id: idToWire(intent.id),
    txn: txnToWire(intent.txn),
    ...addedFields(intent),
  }).finish()
  prepares.remember(bytes, intent)
  return bytes
}

export const decodeIntent = (bytes: Uint8Array): Intent => prepares.decode(bytes)

/** Encodes `changed`, which has the same home and `txn` as the intent in `bytes`, by appending the other fields. */
export function amendIntent(bytes: Uint8Array, changed: Intent): Uint8Array {
  const amended = Buffer.concat([
    bytes,
    v1.TxnPrepare.encode({ id: { attempt: changed.id.attempt }, ...addedFields(changed) }).finish(),
  ])
  prepares.remember(amended, changed)
  return amended
}

export const encodeDecision = ({ id, revision, succeeded, spans }: Decision, reply: Uint8Array = EMPTY): Uint8Array =>
  v1.TxnDecision.encode({ id: idToWire(id), revision, succeeded, spans: spans.map(toBoundary), reply }).finish()

const decisions = new LastDecoded((bytes): Decision => {
  const { id, revision, succeeded, spans } = v1.TxnDecision.decode(bytes)
  return { id: toId(id), revision, succeeded, spans: spans.map(toSpan) }
})

export const decodeDecision = (bytes: Uint8Array): Decision => decisions.decode(bytes)

/** `number` names the record. It is the lowest free one at or above the count, so a reload chooses the same. */
type Stored<T> = T & { readonly number: number; readonly bytes: number }

export class TxnTable {
  readonly #records: ServiceRecords
  /** By transaction. A merge can bring several intents of one transaction together. */
  readonly #intents = new PendingMap<string, Stored<Intent>[]>()
  readonly #decisions = new Map<string, Stored<Decision>>()
  readonly #numbers = new Set<number>()
  readonly #exclusive = new Set<string>()
  readonly #shared = new Map<string, number>()
  readonly #sharedSpans = new Map<string, Span & { readonly readers: number }>()
  #bytes = 0
  /** Counts released intents; not replicated. */
  releases = 0
  /** Told of each released intent. It must not change replicated state. */
  onRelease: (txn: Txn) => void = () => {}
  readonly #index = {
    bytes: 64,
    encode: () =>
      v1.TxnIndex.encode({
        intents: [...this.#intents].flatMap(([, intents]) => intents).map(({ number }) => number),
        decisions: Array.from(this.#decisions.values(), ({ number }) => number),
      }).finish(),
  }

  constructor(records: ServiceRecords) {
    this.#records = records
    const { intents, decisions } = v1.TxnIndex.decode(records.get(RecordName.txns) ?? EMPTY)
    for (const number of intents) this.#loadIntent(number, listedRecord(records, RecordName.intent + number))
    for (const number of decisions) this.#loadDecision(number, listedRecord(records, RecordName.decision + number))
  }

  get intents(): Intent[] {
    return [...this.#intents].flatMap(([, intents]) => intents)
  }

  get decisions(): Decision[] {
    return [...this.#decisions.values()]
  }

  get hasLocks(): boolean {
    return this.#intents.size > 0
  }

  /** Of the intents and decisions. It is full at 0. */
  get freeBytes(): number {
    return BYTES_MAX - this.#bytes
  }

  get isFull(): boolean {
    return this.#bytes >= BYTES_MAX || this.#numbers.size >= RECORDS_MAX || this.#sharedSpans.size >= SPANS_MAX
  }

  blocksRead(key: string): boolean {
    return this.#exclusive.has(key)
  }

  blocksWrite(key: string): boolean {
    return this.hasLocks && (this.#exclusive.has(key) || this.#shared.has(key) || this.#isInSharedSpan(key))
  }

  blocksScan(span: Span): boolean {
    for (const key of this.#exclusive) if (holds(span, key)) return true
    return false
  }

  blocks(txn: Txn): boolean {
    if (!this.hasLocks) return false
    return (
      bothBranches(txn).some(({ key }) => this.blocksWrite(key)) ||
      readKeys(txn).some((key) => this.blocksRead(key)) ||
      txn.spans.some((span) => this.blocksScan(span))
    )
  }

  intentsOf(id: TxnId): readonly Intent[] {
    return this.#intents.get(txnName(id)) ?? []
  }

  decision(id: TxnId): Decision | undefined {
    return this.#decisions.get(txnName(id))
  }

  setDecision(decision: Decision): void {
    this.deleteDecision(decision.id)
    const bytes = encodeDecision(decision)
    this.#loadDecision(this.#write(RecordName.decision, bytes), bytes, decision)
  }

  deleteDecision(id: TxnId): void {
    const stored = this.#decisions.get(txnName(id))
    if (!stored) return
    this.#decisions.delete(txnName(id))
    this.#erase(RecordName.decision, stored)
  }

  /** `request` is an encoded prepare with the same home and `txn`, if there is one. */
  lock(intent: Intent, request?: Uint8Array): void {
    if (isEmpty(intent.txn)) return
    const bytes = request ? amendIntent(request, intent) : encodeIntent(intent)
    this.#loadIntent(this.#write(RecordName.intent, bytes), bytes, intent)
  }

  /** Removes and returns the transaction's intents. */
  release(id: TxnId): Intent[] {
    const intents = this.#intents.take(txnName(id)) ?? []
    for (const intent of intents) {
      this.#erase(RecordName.intent, intent)
      for (const { key } of bothBranches(intent.txn)) this.#exclusive.delete(key)
      this.#shareReadKeys(intent.txn, -1)
      this.releases++
      this.onRelease(intent.txn)
    }
    return intents
  }

  divide(key: string, right: TxnTable): void {
    for (const intent of this.intents.flatMap(({ id }) => this.release(id))) {
      this.lock({ ...intent, txn: partOf(intent.txn, { start: '', end: key }) })
      right.lock({ ...intent, txn: partOf(intent.txn, { start: key, end: END }) })
    }
    for (const decision of this.decisions.filter(({ id }) => id.home >= key)) {
      this.deleteDecision(decision.id)
      right.setDecision(decision)
    }
  }

  absorb(right: TxnTable): void {
    for (const intent of right.intents) this.lock(intent)
    for (const decision of right.decisions) this.setDecision(decision)
  }

  #loadIntent(number: number, bytes: Uint8Array, content = decodeIntent(bytes)): void {
    const { id, txn, nowMs, counters } = content
    const intent = { id, txn, nowMs, counters, number, bytes: bytes.length }
    this.#count(intent)
    const name = txnName(id)
    this.#intents.set(name, this.#intents.get(name)?.concat(intent) ?? [intent])
    for (const { key } of bothBranches(txn)) this.#exclusive.add(key)
    this.#shareReadKeys(txn, 1)
  }

  #loadDecision(number: number, bytes: Uint8Array, content = decodeDecision(bytes)): void {
    const { id, revision, succeeded, spans } = content
    const decision = { id, revision, succeeded, spans, number, bytes: bytes.length }
    this.#count(decision)
    this.#decisions.set(txnName(id), decision)
  }

  #isInSharedSpan(key: string): boolean {
    for (const span of this.#sharedSpans.values()) if (holds(span, key)) return true
    return false
  }

  #shareReadKeys({ checks, spans, gets }: Txn, change: number): void {
    for (const { key } of checks) this.#share(key, change)
    for (const key of gets) this.#share(key, change)
    for (const { start, end } of spans) {
      const id = spanId({ start, end })
      const readers = (this.#sharedSpans.get(id)?.readers ?? 0) + change
      if (readers === 0) this.#sharedSpans.delete(id)
      else this.#sharedSpans.set(id, { start, end, readers })
    }
  }

  #share(key: string, change: number): void {
    const readers = (this.#shared.get(key) ?? 0) + change
    if (readers === 0) this.#shared.delete(key)
    else this.#shared.set(key, readers)
  }

  #count({ number, bytes }: Stored<object>): void {
    this.#numbers.add(number)
    this.#bytes += bytes
  }

  #write(prefix: string, bytes: Uint8Array): number {
    let number = this.#numbers.size
    while (this.#numbers.has(number)) number++
    this.#records.put(prefix + number, bytes)
    this.#records.putLate(RecordName.txns, this.#index)
    return number
  }

  #erase(prefix: string, { number, bytes }: Stored<object>): void {
    this.#numbers.delete(number)
    this.#bytes -= bytes
    this.#records.delete(prefix + number)
    this.#records.putLate(RecordName.txns, this.#index)
  }
}
