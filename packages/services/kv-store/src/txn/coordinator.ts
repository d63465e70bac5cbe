/** Runs two-phase commit for transactions that span ranges or check spans, on the node that leads the home range. */
import { type Clock, KvError, type Timers, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { Blocked, type Gateway, type GatewayReply, type GatewayRequest } from '@base-kv/server'
import { keyBytes } from '@base-kv/storage'
import { Caller, retryLater } from '../caller.ts'
import { EMPTY, KV_STORE, KvCommand } from '../kv-commands.ts'
import { type Span, toSpan } from '../spans.ts'
import { Attempt, type AttemptDeps, Conflict, type Prepared } from './attempt.ts'
import { Contention } from './contention.ts'
import { type Decision, decodeDecision, encodeDecision, type TxnId, txnName, uncommitted } from './txn-table.ts'
import { branchOf, decodeTxn, type RoutedTxn } from './txn.ts'
import { Unavailable, UnavailableRanges } from './unavailable-ranges.ts'

/** Other nodes may abort an attempt after this time even though its coordinator is alive. */
const ATTEMPT_TIMEOUT_MS = 20_000
/** After this many conflicts, a transaction prepares one range at a time, which cannot conflict. */
const PARALLEL_ATTEMPTS_MAX = 2
const UNAVAILABLE_ATTEMPTS_MAX = 3

/** By reason: a locked key, a range that did not answer, or anything else. */
export interface AbortCounts {
  conflict: number
  unavailable: number
  other: number
}

export interface CoordinatorDeps {
  readonly gateway: Gateway
  readonly clock: Clock
  readonly timers: Timers
}

export class TxnCoordinator {
  /** Attempts since the node started. */
  committed = 0
  readonly aborted: AbortCounts = { conflict: 0, unavailable: 0, other: 0 }
  readonly #deps: CoordinatorDeps
  readonly #caller: Caller
  readonly #contention: Contention
  readonly #unavailable: UnavailableRanges
  /** The start times of this node's attempts. */
  readonly #running = new Map<string, number>()
  /** By request ID, the replies that a transaction in progress owes. */
  readonly #replies = new Map<string, GatewayReply[]>()

  constructor(deps: CoordinatorDeps) {
    this.#deps = deps
    this.#caller = new Caller(deps.gateway, KV_STORE)
    this.#contention = new Contention(deps.clock)
    this.#unavailable = new UnavailableRanges({
      ...deps,
      caller: this.#caller,
      slowMs: () => this.#contention.shortWaitMs,
    })
  }

  isRunning(id: TxnId): boolean {
    const startedMs = this.#running.get(txnName(id))
    return startedMs !== undefined && this.#deps.clock.monotonicMs() - startedMs < ATTEMPT_TIMEOUT_MS
  }

  /**
   * `request` is a validated Txn or Batch. The retry of one that is still in progress shares its result, because a second
   * attempt would only wait for the first one's locks, and then take them from other transactions.
   */
  async execute(request: GatewayRequest, reply: GatewayReply): Promise<void> {
    if (!request.requestId) return this.#execute(request, reply)
    const id = `${request.requestId.client}${request.requestId.sequence}`
    const replies = this.#replies.get(id)
    if (replies) return void replies.push(reply)
    const own = [reply]
    this.#replies.set(id, own)
    return this.#execute(request, (...result) => {
      this.#replies.delete(id)
      for (const one of own) one(...result)
    })
  }

  async #execute(request: GatewayRequest, reply: GatewayReply): Promise<void> {
    const { txn, home, turn } = decodeTxn(request.kind, request.body)
    const prepared = await this.#prepare(request, { txn, home, turn }).catch(toKvError)
    if (prepared instanceof KvError) return reply(prepared.applied === 'no' ? prepared : aborted(prepared))
    const { id, spans, succeeded, revision, gets, conflict } = prepared
    const result = { succeeded, gets, conflict, revision: branchOf(txn, succeeded).length > 0 ? revision : 0 }
    const answer = request.kind === KvCommand.txn ? v1.TxnReply.encode(result).finish() : EMPTY
    const body = encodeDecision({ id, revision, succeeded, spans }, answer)
    // Carries the client's request ID: of several attempts, the home range commits one and repeats its answer.
    const decide = { ...request, key: keyBytes(home), kind: KvCommand.decide, body, isInternal: true }
    const sentMs = this.#deps.clock.monotonicMs()
    this.#deps.gateway.execute(decide, (error, response, position) => {
      if (!error) this.#contention.recordRound(this.#deps.clock.monotonicMs() - sentMs)
      if (!error) this.committed++
      else if (error.applied === 'no') this.aborted.other++
      this.#running.delete(txnName(id))
      // Success does not prove that this attempt committed. Only the stored decision may drive the finish.
      if (error || request.requestId?.isRetry) this.resolve(id, spans).catch(retryLater)
      reply(error, response, position)
    })
  }

  /**
   * Aborts the attempt unless it has committed, and finishes its intents in `spans` accordingly.
   * @throws KvError
   */
  async resolve(id: TxnId, spans: readonly Span[]): Promise<void> {
    const outcome = await this.#caller.write(id.home, KvCommand.abort, encodeDecision(uncommitted(id)))
    await this.#finish(decodeDecision(outcome), spans)
  }

  /**
   * Applies a committed transaction everywhere, then deletes its decision.
   * @throws KvError
   */
  async complete(decision: Decision): Promise<void> {
    await this.#finish(decision, decision.spans)
    await this.#caller.write(decision.id.home, KvCommand.forget, encodeDecision({ ...decision, spans: [] }))
  }

  /**
   * Runs attempts until one holds all its locks.
   * @throws KvError
   */
  async #prepare({ store, deadline, sinceMs }: GatewayRequest, routed: RoutedTxn): Promise<Prepared> {
    const { gateway, clock } = this.#deps
    const unavailable = this.#unavailable
    let failures = 0
    let startedMs = 0
    const deps: AttemptDeps = {
      // Every prepare of every attempt queues with the age of the transaction.
      caller: new Caller(gateway, store, deadline, sinceMs ?? clock.monotonicMs()),
      contention: this.#contention,
      rangeEnd: (key) => toSpan(gateway.likelyBoundaryOf(store, keyBytes(key))).end,
      supervised: (key, reply) => unavailable.supervise(key, reply, failures),
      checkAvailable: (part) => {
        if (unavailable.hasFailed(part, startedMs)) throw new Unavailable()
      },
      started: (id) => this.#running.set(txnName(id), clock.monotonicMs()),
      release: (id, spans) => void this.#finish(uncommitted(id), spans).catch(retryLater),
    }
    for (let conflicts = 0; ;) {
      await unavailable.awaitSuspects(deps.caller, routed.txn)
      startedMs = clock.monotonicMs()
      const isSequential = conflicts >= PARALLEL_ATTEMPTS_MAX
      // A new ID each time: a delayed finish releases every intent with its ID, including those prepared since.
      const attempt = new Attempt({ ...routed, isSequential }, deps)
      try {
        return await attempt.prepare()
      } catch (thrown) {
        // No decide was sent, so the attempt cannot commit, whatever becomes of its prepares.
        this.#running.delete(txnName(attempt.id))
        attempt.abandon()
        if (attempt.id.attempt > 0) this.resolve(attempt.id, []).catch(retryLater)
        this.aborted[reasonOf(thrown)]++
        if (thrown instanceof Unavailable && ++failures < UNAVAILABLE_ATTEMPTS_MAX) continue
        if (isSequential || !(thrown instanceof Conflict)) throw thrown
        conflicts++
      }
    }
  }

  async #finish(outcome: Decision, spans: readonly Span[]): Promise<void> {
    const finishSpan = async ({ start, end }: Span): Promise<void> => {
      const body = encodeDecision({ ...outcome, spans: [{ start, end }] })
      const covered = toSpan(v1.KeySpan.decode(await this.#caller.write(start, KvCommand.finish, body)))
      // The range has split since the prepare.
      if (covered.end < end) await finishSpan({ start: covered.end, end })
    }
    await Promise.all(spans.map(finishSpan))
  }
}

const reasonOf = (thrown: unknown): keyof AbortCounts =>
  thrown instanceof Unavailable
    ? 'unavailable'
    : thrown instanceof Conflict || thrown instanceof Blocked
      ? 'conflict'
      : 'other'

const aborted = (cause: KvError) =>
  new KvError('TryLater', `the transaction was aborted: ${cause.message}`, { hint: 'retry', cause })
