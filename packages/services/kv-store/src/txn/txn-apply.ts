/** Applies transaction commands. docs/internals/transactions.md describes the two-phase commit. */
import { assert, compareKeys, KvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { SpansRanges } from '@base-kv/server'
import { keyBytes, type VersionedValue } from '@base-kv/storage'
import { replayLevels } from '@base-kv/range'
import type { Applying } from '../commands/command.ts'
import { EMPTY, locked, outside } from '../kv-commands.ts'
import { holds, type Span, toBoundary } from '../spans.ts'
import { describeMeta, readEntry, readMeta } from '../state/entry.ts'
import type { KvState, PairWriter } from '../state/kv-state.ts'
import { checkReplySize } from './check-txn.ts'
import { contentsAfter, readContents } from './outcomes.ts'
import { type Decision, decodeIntent, encodeDecision, type Intent, type TxnId, uncommitted } from './txn-table.ts'
import { branchOf, type Check, extentOf, NO_TXN, partOf, type RoutedTxn, type Txn } from './txn.ts'

/** Shared, because every cross-range transaction begins with this refusal. */
const SPANS_RANGES = new SpansRanges()
/** Each range's encoded span, copied out of the encoder's shared buffer. */
const finishReplies = new WeakMap<Span, Uint8Array>()

/** Why a range cannot apply the transaction by itself. Apply cannot read a span, so span checks always need a coordinator. */
export function refuseSpan(span: Span, txn: Txn, home: string): KvError | null {
  const extent = extentOf(txn)
  if (!extent || !holds(span, home)) return outside()
  return txn.spans.length > 0 || extent.start < span.start || extent.end > span.end ? SPANS_RANGES : null
}

/** A transaction whose keys are all in this range. */
export function applyTxn(
  range: Applying,
  { txn, home, turn }: RoutedTxn,
  nowMs: number,
): v1.TxnReply.$Properties | KvError {
  const { state, pairs, span } = range
  const result =
    refuseSpan(span, txn, home) ?? (state.txns.blocks(txn) ? locked() : evaluate(range, { txn, turn, nowMs }))
  if (result instanceof KvError) return result
  // The keys of the branch that is not taken must be in the range too.
  const extent = !result.succeeded || txn.otherwise.length > 0 ? extentOf(txn) : null
  if (extent) pairs.needs?.(toBoundary(extent))
  const { gets, succeeded, conflict, counters } = result
  const revision = branchOf(txn, succeeded).length > 0 ? state.advance() : 0
  applyWrites(state, pairs, { txn, nowMs, counters }, { revision, succeeded })
  return { gets, succeeded, revision, conflict }
}

/** The keys that a range prepares: none unless it holds the smallest, so that the rest always follows the reply's span. */
export function preparedPart(txn: Txn, span: Span): Txn {
  const extent = extentOf(txn)
  if (!extent || !holds(span, extent.start)) return NO_TXN
  return extent.end <= span.end ? txn : partOf(txn, span)
}

export function prepare(range: Applying, body: Uint8Array): Uint8Array | KvError {
  const request = decodeIntent(body)
  const { state, span } = range
  const txn = preparedPart(request.txn, span)
  const extent = extentOf(txn)
  const isFirst = request.id.attempt === 0
  if (isFirst ? !holds(span, request.id.home) : !extent) return outside()
  if (state.txns.isFull || state.txns.blocks(txn)) return locked()
  const result = evaluate(range, { ...request, txn })
  if (result instanceof KvError) return result
  const counter = state.advance()
  const id = isFirst ? { home: request.id.home, attempt: counter } : request.id
  if (isFirst) state.txns.setDecision(uncommitted(id))
  state.txns.lock({ id, txn, nowMs: request.nowMs, counters: result.counters }, txn === request.txn ? body : undefined)
  return v1.TxnPrepared.encode({
    gets: result.gets,
    succeeded: result.succeeded,
    conflict: result.conflict,
    counter,
    span: extent && toBoundary(extent),
  }).finish()
}

/** The commit point. */
export function decide(range: Applying, decision: Decision): KvError | null {
  const { state, span } = range
  if (!holds(span, decision.id.home)) return outside()
  const isPending = state.txns.decision(decision.id)?.revision === 0
  if (!isPending)
    return new KvError('TryLater', 'the transaction was aborted before it could commit', {
      hint: 'retry',
      reason: 'transactionAborted',
    })
  finishIntents(range, decision)
  const spans = decision.spans.filter(({ start, end }) => start < span.start || end > span.end)
  state.txns.setDecision({ ...decision, spans })
  return null
}

/**
 * Aborts a pending transaction.
 * @returns its final outcome; without a stored decision, it is aborted
 */
export function abort(range: Applying, id: TxnId): Uint8Array | KvError {
  if (!holds(range.span, id.home)) return outside()
  const decision = range.state.txns.decision(id)
  if (decision && decision.revision > 0) return encodeDecision(decision)
  range.state.txns.deleteDecision(id)
  finishIntents(range, uncommitted(id))
  return encodeDecision(uncommitted(id))
}

/** @returns the span in which the transaction now has no intents */
export function finish(range: Applying, outcome: Decision): Uint8Array | KvError {
  if (!holds(range.span, outcome.spans[0]?.start ?? '')) return outside()
  finishIntents(range, outcome)
  const reply = finishReplies.get(range.span) ?? Uint8Array.from(v1.KeySpan.encode(toBoundary(range.span)).finish())
  finishReplies.set(range.span, reply)
  return reply
}

/** Deletes the decision of a transaction that is finished everywhere. */
export function forget({ state, span }: Applying, id: TxnId): Uint8Array | KvError {
  if (!holds(span, id.home)) return outside()
  state.txns.deleteDecision(id)
  return EMPTY
}

export function applyIntent(state: KvState, pairs: PairWriter, intent: Intent, outcome: Decision): void {
  if (outcome.revision === 0) return
  state.advance(outcome.revision)
  applyWrites(state, pairs, intent, outcome)
}

function finishIntents({ state, pairs }: Applying, outcome: Decision): void {
  for (const intent of state.txns.release(outcome.id)) applyIntent(state, pairs, intent, outcome)
}

function applyWrites(
  state: KvState,
  pairs: PairWriter,
  { txn, counters, nowMs }: Omit<Intent, 'id'>,
  { revision, succeeded }: Pick<Decision, 'revision' | 'succeeded'>,
): void {
  const contents = contentsAfter(branchOf(txn, succeeded), (key) => counters?.get(key) ?? null, nowMs)
  assert(!(contents instanceof KvError), 'the increments were evaluated before')
  for (const [key, content] of contents) {
    if (content) state.put(pairs, key, content.value, revision, content.lifetime)
    else state.delete(pairs, key, revision)
  }
}

function evaluate({ pairs, state }: Applying, { txn, turn, nowMs }: Omit<Intent, 'id'>) {
  const gets: v1.GetReply.$Properties[] = []
  let bytes = 0
  for (const key of txn.gets) {
    const entry = readEntry(pairs, key)
    gets.push(entry ? { value: entry.value, ...describeMeta(entry, ({ deadlineMs }) => deadlineMs - nowMs) } : {})
    const tooLarge = checkReplySize((bytes += entry?.value.length ?? 0))
    if (tooLarge) return tooLarge
  }
  const counters = readContents(pairs, txn)
  if (counters instanceof KvError) return counters
  const takesTurns = turn && state.level >= replayLevels.extendedTransactions
  if (takesTurns && turn.yieldsAt?.length)
    return { gets, counters, succeeded: false, conflict: { key: turn.yieldsAt, hasWaiters: true } }
  const failed = txn.checks.find((check) => !passes(check, (check.value ? readEntry : readMeta)(pairs, check.key)))
  return { gets, counters, succeeded: !failed, conflict: takesTurns && failed ? { key: keyBytes(failed.key) } : null }
}

function passes({ relation, revision, value }: Check, entry: VersionedValue | undefined): boolean {
  const { EQ, NE, LT } = v1.TxnCheck.Relation
  if (value && !entry) return relation === NE
  const order = value && entry ? compareKeys(entry.value, value) : (entry?.revision ?? 0) - (revision ?? 0)
  if (relation === EQ) return order === 0
  if (relation === NE) return order !== 0
  return relation === LT ? order < 0 : order > 0
}
