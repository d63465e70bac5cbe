/** Runs two-phase commit for transactions that span ranges, on the node that leads the home range. */
import { type Clock, KvError, type Timers, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { Gateway, GatewayReply, GatewayRequest } from '@base-kv/server'
import { keyBytes } from '@base-kv/storage'
import { Caller, retryLater, sleep } from '../caller.ts'
import { EMPTY, KV_STORE, KvCommand } from '../kv-commands.ts'
import { END, holds, type Span, successor, toSpan } from '../spans.ts'
import {
  type Decision,
  decodeDecision,
  encodeDecision,
  encodeIntent,
  type TxnId,
  txnName,
  uncommitted,
} from './txn-table.ts'
import { branchOf, checkReplySize, decodeTxn, extentOf, partOf, type Txn } from './txn.ts'

/** Other nodes may abort an attempt after this time even though its coordinator is alive. */
const ATTEMPT_TIMEOUT_MS = 20_000
/** Decisions are deleted together after this delay, so that they share a log entry. */
const FORGET_DELAY_MS = 100

interface Attempt {
  id: TxnId
  /** Where it may hold intents. */
  readonly spans: Span[]
}

export interface CoordinatorDeps {
  readonly gateway: Gateway
  readonly clock: Clock
  readonly timers: Timers
}

export class TxnCoordinator {
  readonly #deps: CoordinatorDeps
  readonly #caller: Caller
  /** The start times of this node's attempts. */
  readonly #running = new Map<string, number>()
  #forgetDelay: Promise<void> | null = null

  constructor(deps: CoordinatorDeps) {
    this.#deps = deps
    this.#caller = new Caller(deps.gateway, KV_STORE)
  }

  isRunning(id: TxnId): boolean {
    const startedMs = this.#running.get(txnName(id))
    return startedMs !== undefined && this.#deps.clock.monotonicMs() - startedMs < ATTEMPT_TIMEOUT_MS
  }

  /** `request` is a validated Txn or Batch. */
  async execute(request: GatewayRequest, reply: GatewayReply): Promise<void> {
    const { txn, home } = decodeTxn(request.kind, request.body)
    const attempt: Attempt = { id: { home, attempt: 0 }, spans: [] }
    const prepared = await this.#prepare(request, txn, attempt).catch(toKvError)
    const { id, spans } = attempt
    if (prepared instanceof KvError) {
      this.#running.delete(txnName(id))
      // No decide was sent, so the attempt cannot commit, whatever became of its last prepare.
      if (id.attempt > 0) Promise.all([this.#finish(uncommitted(id), spans), this.resolve(id, [])]).catch(retryLater)
      return reply(prepared.applied === 'no' ? prepared : aborted(prepared))
    }
    const { succeeded, revision, gets } = prepared
    const result = { succeeded, gets, revision: branchOf(txn, succeeded).length > 0 ? revision : 0 }
    const answer = request.kind === KvCommand.txn ? v1.TxnReply.encode(result).finish() : EMPTY
    const body = encodeDecision({ id, revision, succeeded, spans }, answer)
    // Carries the client's request ID: of several attempts, the home range commits one and repeats its answer.
    const decide = { ...request, key: keyBytes(home), kind: KvCommand.decide, body, isInternal: true }
    this.#deps.gateway.execute(decide, (error, response, position) => {
      this.#running.delete(txnName(id))
      // Success does not prove that this attempt committed. Only the stored decision may drive the finish.
      if (error || request.stamp?.isRetry) this.resolve(id, spans).catch(retryLater)
      reply(error, response, position)
    })
  }

  /** Aborts the attempt unless it has committed, and finishes its intents in `spans` accordingly. @throws KvError */
  async resolve(id: TxnId, spans: readonly Span[]): Promise<void> {
    const outcome = await this.#caller.write(id.home, KvCommand.abort, encodeDecision(uncommitted(id)))
    await this.#finish(decodeDecision(outcome), spans)
  }

  /** Applies a committed transaction everywhere, then deletes its decision. @throws KvError */
  async complete(decision: Decision): Promise<void> {
    await this.#finish(decision, decision.spans)
    await (this.#forgetDelay ??= sleep(this.#deps.timers, FORGET_DELAY_MS).then(() => void (this.#forgetDelay = null)))
    await this.#caller.write(decision.id.home, KvCommand.forget, encodeDecision({ ...decision, spans: [] }))
  }

  async #prepare({ store, deadline }: GatewayRequest, txn: Txn, attempt: Attempt) {
    const caller = new Caller(this.#deps.gateway, store, deadline)
    const found = new Map<string, v1.GetReply.$Properties>()
    const gets = () => txn.gets.map((key) => found.get(key) ?? {})
    let succeeded = true
    let revision = 0
    for (let rest = txn, extent = extentOf(rest); extent; extent = extentOf(rest)) {
      const { id, spans } = attempt
      // The first prepare goes to the home range: the pending decision must exist before any intent does.
      const key = id.attempt === 0 ? id.home : extent.start
      spans.push({ start: key, end: successor(key) })
      const reply = v1.TxnPrepared.decode(
        await caller.write(key, KvCommand.prepare, encodeIntent({ id, txn: rest, nowMs: 0 })),
      )
      spans.pop()
      if (id.attempt === 0) {
        attempt.id = { home: id.home, attempt: reply.counter }
        this.#running.set(txnName(attempt.id), this.#deps.clock.monotonicMs())
      }
      succeeded &&= reply.succeeded
      revision = Math.max(revision, reply.counter)
      if (!reply.span) continue
      const span = toSpan(reply.span)
      spans.push(span)
      rest.gets.filter((read) => holds(span, read)).forEach((read, index) => found.set(read, reply.gets[index] ?? {}))
      const tooLarge = checkReplySize(gets())
      if (tooLarge) throw tooLarge
      rest = partOf(rest, { start: span.end, end: END })
    }
    return { succeeded, revision, gets: gets() }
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

const aborted = (cause: KvError) =>
  new KvError('TryLater', `the transaction was aborted: ${cause.message}`, { hint: 'retry', cause })
