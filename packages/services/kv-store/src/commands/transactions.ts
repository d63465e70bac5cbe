/** The commands that write several keys atomically. If the keys span ranges, the leader's node runs two-phase commit. */
import { KvError, limits, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { GatewayReply, GatewayRequest } from '@base-kv/server'
import { keyBytes } from '@base-kv/storage'
import { byRange, Caller } from '../caller.ts'
import { endedLeases } from '../expiry/leases.ts'
import { batches, checkKey, checkValue, EMPTY, KvCommand, type KvLimits, overLimit } from '../kv-commands.ts'
import { preferringRecorded } from '../recorded-reply.ts'
import { readTimedPut, refuseLongRequest, type TimedPut } from '../request-readers.ts'
import { toKey } from '../spans.ts'
import { startLifetime } from '../state/entry.ts'
import { checkTxn, keepTtlUnavailable, refuseLevel } from '../txn/check-txn.ts'
import { mayRunAsRead, runAsRead } from '../txn/read-only.ts'
import { correctingTtls } from '../txn/reply-ttls.ts'
import { applyTxn, refuseSpan } from '../txn/txn-apply.ts'
import {
  bothBranches,
  claimOf,
  decodeTxn,
  deletedKeys,
  evaluatedKeys,
  hasLongTtl,
  keepsAnyTtl,
  keysOf,
  valuesRead,
  onlyDeletes,
  type RoutedTxn,
} from '../txn/txn.ts'
import {
  type Applying,
  type Command,
  leaderTime,
  NO_KEYS,
  refuseWrite,
  type RequestDeps,
  withTime,
  yieldedTurn,
} from './command.ts'

const batchOf = (body: Uint8Array): RoutedTxn => decodeTxn(KvCommand.batch, body)
const txnOf = (body: Uint8Array): RoutedTxn => decodeTxn(KvCommand.txn, body)

const atomic = (
  decode: typeof txnOf,
): Pick<Command, 'traits' | 'freesSpace' | 'admit' | 'claim' | 'writes' | 'deletedKeys'> => ({
  traits: ['atomic'],
  freesSpace: (body) => onlyDeletes(() => decode(body)),
  admit(body, leader) {
    const { txn, home } = decode(body)
    return refuseLevel(txn, leader.level()) ?? refuseSpan(leader.span, txn, home) ?? leader.awaitClock(hasLongTtl(txn))
  },
  claim: (body) => claimOf(decode(body).txn),
  writes: (body) => bothBranches(decode(body).txn),
  deletedKeys: (body) => deletedKeys(decode(body).txn),
})

export const transactionCommands: readonly Command[] = [
  {
    ...atomic(batchOf),
    kind: KvCommand.batch,
    request: {
      operation: 'batch',
      routingKey: (body) => refuseLongRequest(body) ?? firstOfBatch(body),
      execute: executeBatch,
    },
    check: checkBatch,
    reads: () => 0,
    complete: (body) => body,
    apply(body, range) {
      const reply = applyTxn(range, batchOf(body), 0)
      return reply instanceof KvError ? reply : EMPTY
    },
  },
  {
    ...atomic(txnOf),
    kind: KvCommand.txn,
    request: { operation: 'txn', routingKey: homeOfTxn, execute: executeTxn },
    check(body, kvLimits) {
      leaderTime(body)
      return checkTxn(txnOf(body), body.length, kvLimits)
    },
    reads: (body) => valuesRead(txnOf(body).txn),
    readKeys: (body) => (readTimedPut(body) ? NO_KEYS : evaluatedKeys(txnOf(body).txn)),
    deletedKeys(body) {
      const put = readTimedPut(body)
      return put ? [toKey(put.key)] : deletedKeys(txnOf(body).txn)
    },
    // Also fails a transaction that would skip the queue for a lock or a turn.
    complete(body, leader) {
      const { txn, yieldsAt, turn } = txnOf(body)
      const parts = [body]
      if (yieldsAt !== undefined && leader.hasLockWaiters(yieldsAt)) parts.push(failingCheck(yieldsAt))
      const logged = yieldedTurn(txn, turn, leader)
      if (logged?.yieldsAt?.length) parts.push(v1.TxnRequest.encode({ turn: logged }).finish())
      return withTime(parts.length > 1 ? Buffer.concat(parts) : body, leader.timeMs(hasLongTtl(txn)))
    },
    apply(body, range) {
      const put = readTimedPut(body)
      const reply = put ? applyTimedPut(range, put) : applyTxn(range, txnOf(body), leaderTime(body))
      return reply instanceof KvError ? reply : v1.TxnReply.encode(reply).finish()
    },
  },
]

/** A shortcut for the way in which clients send a put with a TTL. It has exactly the effect of `applyTxn`. */
function applyTimedPut(range: Applying, put: TimedPut): v1.TxnReply.$Properties | KvError {
  const { state, pairs } = range
  const key = toKey(put.key)
  const refusal = refuseWrite(range, key)
  if (refusal) return refusal
  const revision = state.advance()
  state.put(pairs, key, put.value, revision, startLifetime({ ttlMs: put.ttlMs, lease: null }, put.nowMs))
  return { succeeded: true, revision }
}

const emptyBatch = (): KvError =>
  new KvError('BadRequest', 'the batch is empty', { hint: 'give at least one put or delete' })

function firstOfBatch(body: Uint8Array): Uint8Array | KvError {
  const [first] = batches.decode(body).ops
  return first?.put?.key ?? first?.delete?.key ?? first?.increment?.key ?? emptyBatch()
}

/** An increment can need the leader's time, so a batch with one runs as a transaction. */
function executeBatch(request: GatewayRequest, reply: GatewayReply, deps: RequestDeps): void {
  const { gateway } = deps
  const { ops } = batches.decode(request.body)
  if (!ops.some(({ increment }) => increment))
    return gateway.execute(request, preferringRecorded(gateway, request, reply))
  const writes = ops.map(({ put, delete: remove, increment = null }) => ({
    key: (put ?? remove)?.key ?? null,
    value: put ? (put.value ?? EMPTY) : null,
    increment,
  }))
  const body = v1.TxnRequest.encode({ writes }).finish()
  const key = homeOfTxn(body)
  if (key instanceof KvError) return reply(key)
  executeTxn(
    { ...request, kind: KvCommand.txn, key, body },
    (error, response, position) => reply(error, response && EMPTY, position),
    deps,
  )
}

function checkBatch(body: Uint8Array, kvLimits: KvLimits): KvError | null {
  const { ops } = batches.decode(body)
  let error = ops.length === 0 ? emptyBatch() : overLimit('the batch', ops.length, 'operations', limits.batchOpsMax)
  for (const op of ops) {
    const write = op.put ?? op.delete
    error ??= write ? checkKey(write.key ?? EMPTY) : new KvError('BadRequest', 'a batch operation is empty')
    error ??= checkValue(op.put?.value ?? EMPTY, kvLimits)
  }
  return error
}

function homeOfTxn(body: Uint8Array): Uint8Array | KvError {
  const routed = txnOf(body)
  const { txn, home, yieldsAt } = routed
  if (yieldsAt !== undefined && (txn.spans.length > 0 || keysOf(txn).some((key) => key !== yieldsAt)))
    return new KvError('BadRequest', 'with yield_to_waiters, a transaction must check the lock and name no other key')
  // The leader applies its configured value limit.
  return checkTxn(routed, body.length, { valueBytesMax: Number.POSITIVE_INFINITY }) ?? keyBytes(home)
}

/** First verifies the leases that the transaction names. If one ends afterwards, its keys expire as usual. */
function executeTxn(request: GatewayRequest, reply: GatewayReply, { gateway, timers }: RequestDeps): void {
  const routed = txnOf(request.body)
  const { txn } = routed
  const answer = preferringRecorded(gateway, request, keepsAnyTtl(txn) ? explainingOldLeader(reply) : reply)
  const execute = (): void => gateway.execute(request, correctingTtls(gateway, timers, request, answer))
  if (mayRunAsRead(gateway, request, routed)) return runAsRead(gateway, request, answer, execute)
  const leases = bothBranches(txn)
    .map(({ lease }) => lease)
    .filter((lease) => lease !== null)
  // Synchronous where possible, to keep the order of a pipeline's operations.
  if (leases.length === 0) return execute()
  const verify = async (): Promise<void> => {
    const caller = new Caller(gateway, request.store, request.deadline)
    const groups = byRange(caller, leases, (lease) => lease.key)
    const [ended] = (await Promise.all(groups.map((group) => endedLeases(caller, group)))).flat()
    if (!ended) return
    throw new KvError('LeaseEnded', `the lease with revision ${ended.revision} has ended, or is not a key with a TTL`)
  }
  verify().then(execute, (thrown: unknown) => answer(toKvError(thrown)))
}

/** This node has checked the keys. A leader of release 0.8.0 takes a put that keeps a TTL for a write without a key. */
const explainingOldLeader =
  (reply: GatewayReply): GatewayReply =>
  (error, response, position) => {
    const isUnknown = error?.reason === 'unknownKind' || error?.message === 'the key is empty'
    reply(isUnknown ? keepTtlUnavailable() : error, response, position)
  }

/** No revision is below 0. Every replica evaluates this check, so the queue itself need not be replicated. */
const failingCheck = (key: string): Uint8Array =>
  v1.TxnRequest.encode({ checks: [{ key: keyBytes(key), relation: v1.TxnCheck.Relation.LT, revision: 0 }] }).finish()
