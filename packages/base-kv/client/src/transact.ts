/** Optimistic transactions: run a function, commit its writes if nothing that it read has changed, or else run it again. */
import { KvError, type Random } from '@base-kv/base/internal'
import { v1 } from '@base-kv/protocol/internal'
import { delay } from './abort.ts'
import { checkCallOptions, checkFields, wrongType } from './check-arguments.ts'
import type { CallOptions } from './options.ts'
import { badRequest, type Request } from './request.ts'
import { Turn, type TurnDeps } from './turn.ts'
import { Attempt, type AttemptDeps, type SpanTx } from './tx.ts'
import { type AnyTransaction, encodeTxn, type TxnCheck } from './txn.ts'

/** `timeoutMs` applies to each request. */
export interface TransactOptions extends CallOptions {
  /** How often the function may run before the call fails with `TryLater`. Default 100. */
  readonly attemptsMax?: number
  /** A lock's `guard`. If it does not hold, nothing is written and the call fails with `LeaseEnded`. */
  readonly guard?: TxnCheck
}

export interface TransactDeps extends AttemptDeps, TurnDeps {
  readonly random: Random
  send(request: Request, options: CallOptions): Promise<Uint8Array>
}

const ATTEMPTS_DEFAULT = 100
/** After this many conflicts, a caller queues for its turn even if no other has. */
const CONFLICTS_BEFORE_TURN = 2
const BACKOFF_MIN_MS = 4
const BACKOFF_MAX_MS = 1_000

export async function transact<T>(
  work: (tx: SpanTx) => T | Promise<T>,
  options: TransactOptions,
  deps: TransactDeps,
): Promise<T> {
  if (typeof work !== 'function')
    throw wrongType('the transaction', 'a function', work, 'pass an object to txn instead')
  checkCallOptions(options)
  checkFields(options, 'the options object', ['attemptsMax', 'guard', 'timeoutMs', 'signal'])
  const { attemptsMax = ATTEMPTS_DEFAULT, guard, ...call } = options
  if (!(typeof attemptsMax === 'number' && attemptsMax >= 1))
    throw badRequest(`invalid attemptsMax ${String(attemptsMax)}`, 'use a number from 1')
  const guards = guard === undefined ? [] : [guard]
  const commit = async (txn: AnyTransaction, turn?: v1.TxnTurn.$Properties): Promise<v1.TxnReply.$Properties> => {
    if (!txn.checks?.length && !txn.writes?.length) return { succeeded: true }
    return v1.TxnReply.decode(await deps.send(encodeTxn(txn, deps.limit, { turn }).request, call))
  }
  using turn = new Turn(call, deps)
  for (let count = 1; ; count++) {
    const startedMs = deps.router.nowMs
    const attempt = new Attempt(call, guards.length, deps)
    const [result] = await Promise.allSettled([(async () => work(attempt))()])
    const { checks, writes } = await attempt.end()
    const isOneGet = checks.length === 1 && 'key' in (checks[0] as object)
    let conflict: v1.TxnConflict.$Properties | null | undefined
    if (result.status === 'rejected') {
      // Separate reads are not a snapshot, so the function may have failed on a state that never existed. If
      // the reads cannot be validated, the call fails with that error instead.
      if (isOneGet || attempt.isOverLimit(result.reason) || (await commit({ checks })).succeeded) throw result.reason
    } else {
      if (isOneGet && writes.length + guards.length === 0) return result.value
      // The last attempt gives way to no other caller.
      const takesTurns = writes.length > 0 && checks.length > 0 && count < attemptsMax
      const reply = await commit({ checks: [...guards, ...checks], writes }, takesTurns ? turn.toWire() : undefined)
      if (reply.succeeded) return result.value
      conflict = reply.conflict
      if (!(await commit({ checks: guards })).succeeded)
        throw new KvError('LeaseEnded', 'the guard of the transaction no longer holds')
    }
    if (count >= attemptsMax) {
      throw new KvError('TryLater', `other writers changed the keys of the transaction in all ${count} attempts`, {
        hint: 'raise attemptsMax, or use increment or a lock for keys that many clients write',
      })
    }
    const attemptMs = deps.router.nowMs - startedMs
    // A caller that had its turn has lost to a write that takes no turns. It must not hold up the others.
    if (!conflict?.key || (!conflict.hasWaiters && turn.isHeldAt(conflict.key))) turn.giveUp()
    else if (conflict.hasWaiters || count >= CONFLICTS_BEFORE_TURN) {
      if (await turn.await(conflict.key, attemptMs)) continue
    }
    const boundMs = Math.min(BACKOFF_MAX_MS, BACKOFF_MIN_MS * 2 ** count)
    await delay(deps.timers, deps.random.below(boundMs), call.signal)
  }
}
