/** Writes whose request ID is given, so that any process can repeat them. It retries them through a failover. */
import { isRetryableIfIdempotent, isSearch, KvError, sleep, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { needsPlainSearch, type RpcChannel, type WriteId, writeOnce } from '@base-kv/rpc'
import { backOffMs, operationBackoff } from '../back-off.ts'
import type { KeyAt } from './entry.ts'
import { decodeIncrement, incrementRequest } from './increment.ts'
import type { Bytes, ClientDeps, Lifetime } from '../options.ts'
import { errorOf } from '../reply-error.ts'
import { deleteRequest, type Request, type ValueLimit } from './request.ts'
import { decodeDelete, type DeleteResult } from './write-results.ts'
import { type AnyTransaction, encodeRenew, encodeTxn, type TxnResult } from '../transactions/txn.ts'

/** A subset of `SnapshotClient`. */
export interface KeyWriter {
  txn(transaction: AnyTransaction): Promise<TxnResult>
  delete(key: Bytes): Promise<DeleteResult>
  increment(key: Bytes, delta?: number, options?: Pick<Lifetime, 'ttlMs'>): Promise<number>
  renew(key: KeyAt, options?: Pick<Lifetime, 'ttlMs'>): Promise<boolean>
}

export interface IdempotentWriterOptions extends ValueLimit {
  readonly id: WriteId
  readonly timeoutMs: number
}

export interface IdempotentWriterDeps extends Pick<ClientDeps, 'clock' | 'timers' | 'random'> {
  /**
   * To any node that hosts kv.store. Called for each attempt.
   * @throws KvError
   */
  channel(): RpcChannel
}

const REPEAT_HINT = 'repeat the request with the same idempotency key'

/** Executes one write. Its methods throw as those of `SnapshotClient` do, but `applied` says nothing about other repeats. */
export class IdempotentWriter implements KeyWriter {
  readonly #options: IdempotentWriterOptions
  readonly #deps: IdempotentWriterDeps
  readonly #sinceMs: number
  /** Some attempt got no definite answer. */
  #isTainted = false

  constructor(options: IdempotentWriterOptions, deps: IdempotentWriterDeps) {
    this.#options = options
    this.#deps = deps
    this.#sinceMs = deps.clock.monotonicMs()
  }

  async txn(transaction: AnyTransaction): Promise<TxnResult> {
    const { request, decode } = encodeTxn(transaction, this.#options)
    return decode(await this.#write(request))
  }

  async delete(key: Bytes): Promise<DeleteResult> {
    return decodeDelete(await this.#write(deleteRequest(key)))
  }

  async increment(key: Bytes, delta = 1, options?: Pick<Lifetime, 'ttlMs'>): Promise<number> {
    return decodeIncrement(await this.#write(incrementRequest(key, delta, options)))
  }

  async renew(key: KeyAt, options?: Pick<Lifetime, 'ttlMs'>): Promise<boolean> {
    const { request, decode } = encodeRenew(key, options?.ttlMs)
    return decode(await this.#write(request))
  }

  #write(request: Request): Promise<Uint8Array> {
    return writeOnce((seen) => this.#send(request, seen))
  }

  /**
   * Retries with one `seen`.
   * @returns the reply, or the range's position if `seen` is too old and the ID not recorded
   */
  async #send(request: Request, seen: number): Promise<Uint8Array | number> {
    const { clock, timers, random } = this.#deps
    for (let mayBeApplied = false; ;) {
      const result = await this.#attempt(request, seen).catch(toKvError)
      if (!(result instanceof KvError) && !result.code) return result.reply ?? new Uint8Array()
      const error = result instanceof KvError ? result : errorOf(result)
      const position = result instanceof KvError ? null : result.position
      if (needsPlainSearch(seen, error, position)) return this.#send(request, 0)
      if (error.code === 'OutcomeUnknown' && position != null) {
        // With a `seen` that was valid, the table may have evicted this very write.
        if (error.reason === 'belowHorizon' && (!mayBeApplied || isSearch(seen))) return position
        throw error
      }
      mayBeApplied ||= error.applied === 'unknown'
      this.#isTainted ||= mayBeApplied
      const delayMs = backOffMs(clock.monotonicMs() - this.#sinceMs, random)
      if (!isRetryableIfIdempotent(error) || this.#leftMs() < delayMs + operationBackoff.lastAttemptMs) {
        if (!this.#isTainted) throw error
        throw new KvError('OutcomeUnknown', `the write may have been applied: ${error.message}`, {
          hint: REPEAT_HINT,
          cause: error,
        })
      }
      await sleep(timers, delayMs)
    }
  }

  /** A pipeline of one operation, because the client ID belongs to the stream. */
  async #attempt({ kind, body }: Request, seen: number): Promise<v1.PipelineResult.$Properties> {
    const { client, sequence } = this.#options.id
    const timeoutMs = Math.floor(this.#leftMs())
    if (timeoutMs < 1) throw new KvError('TryLater', `timed out after ${this.#options.timeoutMs} ms`)
    const op = { id: 1, [kind]: body, sequence, seen, retry: true, timeoutMs }
    const frame = await this.#deps
      .channel()
      .unary('/basekv.v1.KV/Pipeline', v1.RawPipelineRequest.encode({ ops: [op] }).finish(), {
        metadata: { client_id: client },
        deadlineMs: timeoutMs,
      })
    const [result] = v1.PipelineReply.decode(frame).results
    if (result) return result
    throw new KvError('OutcomeUnknown', 'the node sent no result')
  }

  #leftMs(): number {
    return this.#sinceMs + this.#options.timeoutMs - this.#deps.clock.monotonicMs()
  }
}
