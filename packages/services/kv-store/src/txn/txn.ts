/** A transaction request: decoding, and the part of it that falls into a span. */
import { KvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { keyBytes } from '@base-kv/storage'
import { MONOTONIC_TTL_MAX_MS } from '../expiry/quorum-clock.ts'
import { batches, EMPTY, KvCommand, tryDecode } from '../kv-commands.ts'
import { LastDecoded } from '../last-decoded.ts'
import { clip, END, holds, type Span, successor, toBoundary, toKey, toSpan } from '../spans.ts'
import { LONGEST_INTEGER } from '../state/counter.ts'
import { type KeyAt, keyAtToWire, toKeyAt } from '../state/entry.ts'

/** The keys that a command needs. */
export interface Claim {
  /** The keys that the command writes, which conflict with every lock. */
  readonly writes: readonly string[]
  /** The keys that the command reads, which conflict with exclusive locks. */
  readonly reads: readonly string[]
  /** The spans that the command reads, which conflict with an exclusive lock on any of their keys. */
  readonly spans?: readonly Span[]
}

export interface Check {
  readonly key: string
  readonly relation: v1.TxnCheck.Relation
  readonly revision: number | null
  readonly value: Uint8Array | null
}

/** Holds if the span has exactly these keys. Only the coordinator evaluates it, so the log and intents omit the keys. */
export interface SpanCheck extends Span {
  readonly keys: readonly KeyAt[]
}

export interface Write {
  readonly key: string
  /** Null if the write deletes the key. */
  readonly value: Uint8Array | null
  readonly ttlMs: number | null
  readonly lease: KeyAt | null
  /** Set if the write is an increment. `value` is then a stand-in that is at least as long as the result. */
  readonly delta?: number
  /** Set if the write is a put that keeps the key's TTL or lease. */
  readonly keepsTtl?: true
}

export interface Txn {
  readonly checks: readonly Check[]
  readonly spans: readonly SpanCheck[]
  readonly writes: readonly Write[]
  readonly otherwise: readonly Write[]
  readonly gets: readonly string[]
}

export const NO_TXN: Txn = { checks: [], spans: [], writes: [], otherwise: [], gets: [] }

const SMALLEST_KEY = '\0'

// A span check, an increment or a put that keeps a TTL leaves the key of its message empty, so a release that lacks the field
// refuses it. Such a release logged and ignored the field beside a key, and its entries must be applied in the same way.
const isIncrement = ({ key, increment }: v1.TxnWrite.$Properties): boolean => Boolean(increment) && !key?.length
const isSpanCheck = ({ key, span }: v1.TxnCheck.$Properties): boolean => Boolean(span) && !key?.length

function toWrite(write: v1.TxnWrite.$Properties): Write {
  if (isIncrement(write)) {
    const { key, delta, ttlMs } = write.increment ?? {}
    return { key: toKey(key), value: LONGEST_INTEGER, ttlMs: ttlMs ?? null, lease: null, delta: delta ?? 1 }
  }
  if (write.putKeepTtl && !write.key?.length) {
    const { key, value } = write.putKeepTtl
    return { key: toKey(key), value: value ?? EMPTY, ttlMs: null, lease: null, keepsTtl: true }
  }
  const { key, value = null, ttlMs = null, lease } = write
  return { key: toKey(key), value, ttlMs, lease: lease ? toKeyAt(lease) : null }
}

function writeToWire({ key: name, value, ttlMs, lease, delta, keepsTtl }: Write): v1.TxnWrite.$Properties {
  const key = keyBytes(name)
  if (delta !== undefined) return { increment: { key, delta, ttlMs } }
  return keepsTtl ? { putKeepTtl: { key, value } } : { key, value, ttlMs, lease: lease && keyAtToWire(lease) }
}

function toSpanCheck({ span: check }: v1.TxnCheck.$Properties): SpanCheck {
  const { start, end } = toSpan(check?.span)
  return { start: start || SMALLEST_KEY, end, keys: (check?.keys ?? []).map(toKeyAt) }
}

const toCheck = ({ key, relation, revision = null, value = null }: v1.TxnCheck.$Properties): Check => ({
  key: toKey(key),
  relation: relation ?? v1.TxnCheck.Relation.EQ,
  revision,
  value,
})

export const toTxn = ({ checks, writes, otherwise, gets }: v1.TxnRequest.$Properties): Txn => ({
  checks: (checks ?? []).filter((check) => !isSpanCheck(check)).map(toCheck),
  spans: (checks ?? []).filter(isSpanCheck).map(toSpanCheck),
  writes: (writes ?? []).map(toWrite),
  otherwise: (otherwise ?? []).map(toWrite),
  gets: (gets ?? []).map(toKey),
})

export const txnToWire = ({ checks, spans, writes, otherwise, gets }: Txn): v1.TxnRequest.$Properties => ({
  checks: [
    ...checks.map((check) => ({ ...check, key: keyBytes(check.key) })),
    ...spans.map((span) => ({ span: { span: toBoundary(span) } })),
  ],
  writes: writes.map(writeToWire),
  otherwise: otherwise.map(writeToWire),
  gets: gets.map(keyBytes),
})

/**
 * Decodes a Txn or Batch command. Its home is the key that routes it, and whose range deduplicates its retries.
 * @throws if the bytes are malformed
 */
export const decodeTxn = (kind: number, body: Uint8Array): RoutedTxn =>
  (kind === KvCommand.txn ? fromTxn : fromBatch).decode(body)

export interface RoutedTxn {
  readonly txn: Txn
  readonly home: string
  readonly turn?: v1.TxnTurn.$Properties | null | undefined
  /** Absent for a batch. */
  readonly request?: v1.TxnRequest
  /** The lock whose waiters go first. Only the leader reads this, before it logs the command. */
  readonly yieldsAt?: string | undefined
}

const fromTxn = new LastDecoded((body): RoutedTxn => {
  const request = v1.TxnRequest.decode(body)
  const txn = toTxn(request)
  return {
    txn,
    home: extentOf(txn)?.start ?? '',
    turn: request.turn,
    request,
    yieldsAt: request.yieldToWaiters ? (txn.checks[0]?.key ?? '') : undefined,
  }
})

const fromBatch = new LastDecoded((body): RoutedTxn => {
  const writes = batches
    .decode(body)
    .ops.map((op) =>
      toWrite({ key: (op.put ?? op.delete)?.key ?? EMPTY, value: op.put ? (op.put.value ?? EMPTY) : null }),
    )
  return { txn: { ...NO_TXN, writes }, home: writes[0]?.key ?? '' }
})

export const hasLongTtl = (txn: Txn): boolean =>
  bothBranches(txn).some(({ ttlMs }) => (ttlMs ?? 0) > MONOTONIC_TTL_MAX_MS)

/** Whether every write of the request is a delete. False if the request cannot be decoded. */
export function onlyDeletes(decode: () => { readonly txn: Txn }): boolean {
  const request = tryDecode(decode)
  return !(request instanceof KvError) && bothBranches(request.txn).every(({ value }) => value === null)
}

export const bothBranches = ({ writes, otherwise }: Txn): readonly Write[] =>
  otherwise.length === 0 ? writes : writes.concat(otherwise)

export const isEmpty = ({ checks, spans, writes, otherwise, gets }: Txn): boolean =>
  checks.length + spans.length + writes.length + otherwise.length + gets.length === 0

export const writtenKeys = (txn: Txn): string[] => bothBranches(txn).map(({ key }) => key)

export const readKeys = ({ checks, gets }: Txn): string[] => [...checks.map(({ key }) => key), ...gets]

export const keysOf = (txn: Txn): string[] => writtenKeys(txn).concat(readKeys(txn))

/** The keys that a transaction names, and the first key of each span that it checks. */
export const anchorsOf = (txn: Txn): string[] => keysOf(txn).concat(txn.spans.map(({ start }) => start))

export const claimOf = (txn: Txn): Claim => ({ writes: writtenKeys(txn), reads: readKeys(txn), spans: txn.spans })

/** Whether the result of a write depends on what its key holds. */
export const readsKey = ({ delta, keepsTtl }: Write): boolean => delta !== undefined || keepsTtl === true

export const valuesRead = (txn: Txn): number =>
  bothBranches(txn).reduce((sum, write) => sum + Number(readsKey(write)), txn.checks.length + txn.gets.length)

/** The keys whose stored values it needs: those that it checks, gets or adds to, and those whose TTL it keeps. */
export const evaluatedKeys = (txn: Txn): string[] =>
  readKeys(txn).concat(
    bothBranches(txn)
      .filter(readsKey)
      .map(({ key }) => key),
  )

export const deletedKeys = (txn: Txn): string[] =>
  bothBranches(txn)
    .filter(({ value, ttlMs, lease }) => !value || ttlMs || lease)
    .map(({ key }) => key)

export const hasSpanOrIncrement = (txn: Txn): boolean =>
  txn.spans.length > 0 || bothBranches(txn).some(({ delta }) => delta !== undefined)

export const keepsAnyTtl = (txn: Txn): boolean => bothBranches(txn).some(({ keepsTtl }) => keepsTtl)

/** The smallest span that holds all keys and spans; null if there are none. */
export function extentOf(txn: Txn): Span | null {
  if (isEmpty(txn)) return null
  let first = END
  let last = ''
  const include = (key: string): void => {
    if (key < first) first = key
    if (key > last) last = key
  }
  for (const { key } of bothBranches(txn)) include(key)
  for (const { key } of txn.checks) include(key)
  for (const key of txn.gets) include(key)
  let end = successor(last)
  for (const span of txn.spans) {
    if (span.start < first) first = span.start
    if (span.end > end) end = span.end
  }
  return { start: first, end }
}

export function partOf({ checks, spans, writes, otherwise, gets }: Txn, span: Span): Txn {
  const inside = ({ key }: { readonly key: string }) => holds(span, key)
  return {
    checks: checks.filter(inside),
    spans: clip(spans, span),
    writes: writes.filter(inside),
    otherwise: otherwise.filter(inside),
    gets: gets.filter((key) => holds(span, key)),
  }
}

export const branchOf = (txn: Txn, succeeded: boolean): readonly Write[] => (succeeded ? txn.writes : txn.otherwise)
