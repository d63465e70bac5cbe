/** Optimistic transactions: run a function, commit its writes if nothing that it read has changed, or else run it again. */
import { contains, isRetryable, KvError, type Random, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { delay } from '../abort.ts'
import { checkCallOptions, checkFields, wrongType } from '../arguments/check-arguments.ts'
import type { KeyAt } from '../keys/entry.ts'
import type { CallOptions } from '../options.ts'
import { badRequest, type Request, type ValueLimit } from '../keys/request.ts'
import type { TurnDeps } from './turn-calls.ts'
import { OUT_OF_TURN, Turn } from './turn.ts'
import { type SourceClient, TxSource } from './tx-source.ts'
import { describeSpan, type ReadSpan } from './tx-spans.ts'
import { Attempt, type Footprint, type SpanTx } from './tx.ts'
import { type AnyTransaction, encodeTxn, type TxnCheck } from './txn.ts'

/** `timeoutMs` applies to each request. */
export interface TransactOptions extends CallOptions {
  /** How often the function may run before the call fails with `TryLater`. Default 100. */
  readonly attemptsMax?: number
  /** A lock's `guard`. If it does not hold, nothing is written and the call fails with `LeaseEnded`. */
  readonly guard?: TxnCheck
}

export interface TransactDeps extends TurnDeps {
  readonly client: SourceClient
  readonly limit: ValueLimit
  readonly random: Random
  send(request: Request, options: CallOptions): Promise<Uint8Array>
}

const ATTEMPTS_DEFAULT = 100
/** After this many conflicts, a caller queues for a turn even if no other has. One that only reads pins its keys. */
const CONFLICTS_BEFORE_TURN = 2
/** Pinning a span pauses its writers, so a caller that has tried this often without success takes turns instead. */
const PINS_MAX = 4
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
  using turn = new Turn(call, deps)
  return await new Transact({ work, attemptsMax, guards, call }, { ...deps, turn }).run()
}

interface Settings<T> {
  readonly work: (tx: SpanTx) => T | Promise<T>
  readonly attemptsMax: number
  readonly guards: readonly TxnCheck[]
  readonly call: CallOptions
}

/** One run of the function. */
interface Run<T> extends Footprint {
  readonly result: PromiseSettledResult<T>
  /** All reads have shown the state of one instant. */
  readonly isOneInstant: boolean
}

type Reply = v1.TxnReply.$Properties

/** A revision never returns, so if such a guard holds after the reads, it has held during them. */
const isLockGuard = (guard: TxnCheck): boolean =>
  Number((guard as Partial<KeyAt> | null)?.revision) > 0 && (guard.relation ?? '=') === '='

class Transact<T> {
  readonly #settings: Settings<T>
  readonly #deps: TransactDeps & { readonly turn: Turn }
  #source: TxSource
  /** What the runs before each pin have asked for. */
  readonly #pins: (readonly ReadSpan[])[] = []
  #mayPin = true
  /** Why the commit of the latest run was refused, if it was. */
  #refusal: KvError | undefined

  constructor(settings: Settings<T>, deps: TransactDeps & { readonly turn: Turn }) {
    this.#settings = settings
    this.#deps = deps
    this.#source = new TxSource(settings.call, deps.client)
  }

  async run(): Promise<T> {
    const { attemptsMax, call } = this.#settings
    const { router, timers, random, turn } = this.#deps
    for (let count = 1, run: Run<T> | undefined; ; count++) {
      const startedMs = router.nowMs
      // A function that has read nothing cannot be stale. Its commit has only yielded to another caller.
      if (!run || run.checks.length > 0) run = await this.#runFunction()
      const { result } = run
      if (result.status === 'rejected' && run.isOneInstant) throw result.reason
      const { succeeded, conflict } =
        result.status === 'rejected' ? await this.#throwUnlessStale(run, result.reason) : await this.#commit(run, count)
      if (succeeded && result.status === 'fulfilled') return result.value
      if (count >= attemptsMax) throw this.#gaveUp(run, conflict?.key, count)
      const isContended = conflict?.hasWaiters || count >= CONFLICTS_BEFORE_TURN
      const attemptMs = router.nowMs - startedMs
      const pin = isContended && (await this.#pin(run))
      if (pin === 'pinned' || (pin === 'refused' && (await this.#awaitTurn(run, conflict, attemptMs)))) continue
      turn.leave()
      await delay(timers, random.below(Math.min(BACKOFF_MAX_MS, BACKOFF_MIN_MS * 2 ** count)), call.signal)
    }
  }

  async #runFunction(): Promise<Run<T>> {
    const { work, guards, call } = this.#settings
    const source = this.#source
    this.#refusal = undefined
    this.#source = new TxSource(call, this.#deps.client)
    const attempt = new Attempt(guards.length, { source, limit: this.#deps.limit })
    const [settled] = await Promise.allSettled([(async () => work(attempt))()])
    const footprint = await attempt.end()
    const { checks, refusal } = footprint
    const isOneInstant = source.isOneInstant || (checks.length === 1 && 'key' in (checks[0] as object))
    await source.close()
    return { ...footprint, isOneInstant, result: refusal ? { status: 'rejected', reason: refusal } : settled }
  }

  async #commit(run: Run<T>, count: number): Promise<Reply> {
    const { guards, attemptsMax } = this.#settings
    const { writes } = run
    const checks = run.isOneInstant && writes.length === 0 && guards.every(isLockGuard) ? [] : run.checks
    // The last attempt yields to no other caller.
    const turn = writes.length > 0 && count < attemptsMax ? this.#deps.turn.toWire(checks.length > 0) : OUT_OF_TURN
    const reply = await this.#send({ checks: [...guards, ...checks], writes }, turn).catch((thrown: unknown) => {
      // A commit that may have been applied has made its own reads stale, and must not run again.
      if (toKvError(thrown).applied !== 'no' || writes.length === 0) throw thrown
      // The client has retried such an error until its deadline, and the check would only wait as long again.
      if (isRetryable(thrown)) throw thrown
      this.#refusal = toKvError(thrown)
      return this.#throwUnlessStale(run, thrown)
    })
    if (reply.succeeded || (await this.#send({ checks: guards })).succeeded) return reply
    throw new KvError('LeaseEnded', 'the guard of the transaction no longer holds')
  }

  /**
   * The function may have thrown, or have made a write that is refused, only because it has read outdated keys. If the
   * cluster cannot tell, the call fails with the error of the check instead.
   * @returns the reply to the check, which has failed
   */
  async #throwUnlessStale({ checks }: Run<T>, error: unknown): Promise<Reply> {
    const reply = await this.#send({ checks })
    if (reply.succeeded) throw error
    return reply
  }

  /** Tries to give the next run of a function that has written nothing the keys of one instant. */
  async #pin({ result, writes, requested }: Run<T>): ReturnType<TxSource['pin']> {
    if (!this.#mayPin || requested.length === 0 || (result.status === 'fulfilled' && writes.length > 0))
      return 'refused'
    this.#deps.turn.leave()
    const outcome = await this.#source.pin([...this.#pins.flat(), ...requested], this.#pins.length > 0)
    if (outcome !== 'busy') this.#mayPin = outcome === 'pinned' && this.#pins.push(requested) < PINS_MAX
    return outcome
  }

  async #awaitTurn({ checks, reads }: Run<T>, conflict: Reply['conflict'], attemptMs: number): Promise<boolean> {
    const { key, hasWaiters } = conflict ?? {}
    if (!key || !(await this.#deps.turn.await({ key, hasWaiters: Boolean(hasWaiters), reads, attemptMs }))) return false
    // Commits from before this caller queued may still be in the log. A check is applied after them, but a read is not.
    if (!hasWaiters) await this.#send({ checks }).catch(() => {})
    return true
  }

  /** @param key the key of the last conflict */
  #gaveUp({ reads }: Run<T>, key: Uint8Array | null | undefined, count: number): KvError {
    const changed = key && reads.findLast((span) => contains(span, key))
    const last = changed ? `; the last conflict was on ${describeSpan(changed)}` : ''
    const refused = this.#refusal
      ? `; its commit was also refused with ${this.#refusal.code}: ${this.#refusal.message}`
      : ''
    return new KvError(
      'TryLater',
      `other writers changed the keys of the transaction in all ${count} attempts${last}${refused}`,
      {
        hint: 'raise attemptsMax, or use increment or a lock for keys that many clients write',
      },
    )
  }

  async #send(txn: AnyTransaction, turn = OUT_OF_TURN): Promise<Reply> {
    if (!txn.checks?.length && !txn.writes?.length) return { succeeded: true }
    const { request } = encodeTxn(txn, this.#deps.limit, { turn })
    return v1.TxnReply.decode(await this.#deps.send(request, this.#settings.call))
  }
}
