/**
 * One request to create the key of a lease or lock, followed until its outcome is known.
 *
 * The key does not say who created it: claimants can share a value and a client. The request ID does. A claim in doubt is
 * therefore resolved by sending its request ID again, with a transaction that always fails. If the claim was applied, the
 * range returns the claim's result. Otherwise it records the failure, and a delayed copy of the claim has no effect.
 */
import { type Clock, isRetryableIfIdempotent, retry, type Timers } from '@base-kv/base'
import { delay } from '../abort.ts'
import type { KeyAt } from '../keys/entry.ts'
import type { Operation } from '../routing/operation.ts'
import type { Bytes, CallOptions } from '../options.ts'
import type { Router } from '../routing/router.ts'
import { encodeTxn, type AnyTransaction, type TxnEncoding, type TxnResult } from '../transactions/txn.ts'

export interface ClaimOptions {
  readonly key: Uint8Array
  readonly value: Bytes
  readonly ttlMs: number
  readonly yieldToWaiters: boolean
  /** For the claim itself. Later requests use the client's default. */
  readonly timeoutMs: number
}

export interface ClaimDeps {
  readonly client: { renew(key: KeyAt, options?: CallOptions): Promise<boolean> }
  txn(transaction: AnyTransaction, options: CallOptions, encoding: TxnEncoding): Promise<TxnResult>
  readonly router: Router
  readonly clock: Clock
  readonly timers: Timers
  /** Aborts when the client is closed. */
  readonly closed: AbortSignal
}

/** The key was created, and its TTL did not start before `sentMs`; or it was not created; or it is gone again. */
export type ClaimOutcome = { readonly revision: number; readonly sentMs: number } | 'refused' | 'expired'

const RETRY_PAUSE_MS = 100

export class Claim {
  readonly #options: ClaimOptions
  readonly #deps: ClaimDeps
  readonly #firstSentMs: number
  /** The latest operation with the claim's request ID. */
  #operation: Operation | undefined
  /** Of the key that this claim created; 0 if it is not known to have one. */
  #revision = 0

  constructor(options: ClaimOptions, deps: ClaimDeps) {
    this.#options = options
    this.#deps = deps
    this.#firstSentMs = deps.clock.monotonicMs()
  }

  /** Whether `withdraw` has anything to do. */
  get mayOwnKey(): boolean {
    return this.#revision > 0 || this.#operation?.isInDoubt === true
  }

  /**
   * Call it once. While it may own the key, it waits through outages until `resolveUntil` aborts.
   * @throws KvError
   */
  async acquire(signal: AbortSignal | undefined, resolveUntil: AbortSignal | undefined): Promise<ClaimOutcome> {
    const { key, value, ttlMs, yieldToWaiters, timeoutMs } = this.#options
    const create = { checks: [{ key, revision: 0 }], writes: [{ put: { key, value, ttlMs } }] }
    let attempts = 0
    const attempt = async (): Promise<ClaimOutcome> => {
      const isFirst = attempts++ === 0
      await (isFirst ? this.#send(create, { yieldToWaiters }, timeoutMs, signal) : this.#resolve(resolveUntil))
      return this.#confirm(isFirst ? signal : resolveUntil)
    }
    return retry(attempt, {
      shouldRetry: (thrown) =>
        resolveUntil !== undefined &&
        this.mayOwnKey &&
        isRetryableIfIdempotent(thrown) &&
        !this.#deps.router.replacement,
      pause: () => delay(this.#deps.timers, RETRY_PAUSE_MS, resolveUntil),
    })
  }

  /**
   * Deletes the key if this claim created it. It can be repeated after a failure.
   * @throws KvError
   */
  async withdraw(signal: AbortSignal | undefined): Promise<void> {
    await this.#resolve(signal)
    if (this.#revision === 0) return
    await deleteIfUnchanged({ key: this.#options.key, revision: this.#revision }, { signal }, this.#deps)
    this.#revision = 0
  }

  async #resolve(signal: AbortSignal | undefined): Promise<void> {
    if (!this.#operation?.isInDoubt) return
    const { key } = this.#options
    // The write is never applied. It only makes the range consult and extend its request table.
    const failing: AnyTransaction = { checks: [{ key, relation: '<', revision: 0 }], writes: [{ delete: { key } }] }
    await this.#send(failing, {}, this.#deps.router.settings.timeoutMs, signal)
  }

  /** A result can be of any age, so one that took long counts only after a renewal. */
  async #confirm(signal: AbortSignal | undefined): Promise<ClaimOutcome> {
    const { key, ttlMs } = this.#options
    const revision = this.#revision
    if (revision === 0) return 'refused'
    const nowMs = this.#deps.clock.monotonicMs()
    if (nowMs - this.#firstSentMs <= ttlMs / 2) return { revision, sentMs: this.#firstSentMs }
    return (await this.#deps.client.renew({ key, revision }, { signal })) ? { revision, sentMs: nowMs } : 'expired'
  }

  async #send(
    transaction: AnyTransaction,
    encoding: TxnEncoding,
    timeoutMs: number,
    signal: AbortSignal | undefined,
  ): Promise<void> {
    const { router } = this.#deps
    const { request, decode } = encodeTxn(transaction, router.settings, encoding)
    const { succeeded, revision } = await new Promise<TxnResult>((resolve, reject) => {
      const earlier = this.#operation
      const answered = (reply: Uint8Array): void => resolve(decode(reply))
      this.#operation = router.begin(request, timeoutMs, answered, reject, signal, earlier) ?? earlier
    })
    if (succeeded) this.#revision = revision
  }
}

export async function deleteIfUnchanged({ key, revision }: KeyAt, call: CallOptions, deps: ClaimDeps): Promise<void> {
  await deps.txn({ checks: [{ key, revision }], writes: [{ delete: { key } }] }, call, {})
}
