/** Leases and locks. Both are a key with a TTL that its creator renews; a lock is one that others wait for. */
import { isRetryableIfIdempotent, KvError, type Random, toKvError } from '@base-kv/base/internal'
import { abortable, cancelled, onAbort } from './abort.ts'
import { coerceCallOptions } from './call-options.ts'
import { checkCallOptions, checkFields, checkFlag } from './check-arguments.ts'
import { Claim, type ClaimDeps, deleteIfUnchanged } from './claim.ts'
import type { KeyAt } from './entry.ts'
import { pendingRemoval, removeLater } from './key-removals.ts'
import type { Bytes, CallOptions } from './options.ts'
import { badRequest, checkedKey, ownBytes } from './request.ts'
import { checkedTtl, type TxnCheck } from './txn.ts'

export interface LockOptions extends CallOptions {
  /** How long the key outlives its holder's last renewal. Default 10,000. */
  readonly ttlMs?: number
  /** Stored in the key, for example the holder's name. */
  readonly value?: Bytes
  /** Default true: renews in the background, three times per TTL. */
  readonly keepAlive?: boolean
}

export interface LeaseOptions extends LockOptions {
  /** Must not exist. Default: `leases/` and a random ID. */
  readonly key?: Bytes
}

export interface Lease extends KeyAt {
  readonly key: Uint8Array
  /**
   * Aborts with `LeaseEnded` on release, or when a renewal finds the key gone. That of a lock, or of a lease without
   * `keepAlive`, also aborts after one TTL without a renewal.
   */
  readonly signal: AbortSignal
  /** How much longer the key is certain to exist, unless a client changes it. 0 while the cluster does not confirm it. */
  readonly validForMs?: number
  /** @throws KvError LeaseEnded */
  renew(): Promise<void>
  /** Stops renewing and deletes the key, unless it has another holder by now. If it fails, it is retried in the background. */
  release(): Promise<void>
  [Symbol.asyncDispose](): Promise<void>
}

export interface Lock extends Lease {
  /** The fencing token: greater than that of every earlier holder. */
  readonly token: number
  /** A transaction check that passes only while this lock is held. */
  readonly guard: TxnCheck
}

export interface LeaseDeps extends ClaimDeps {
  /** The client's default. */
  readonly timeoutMs: number
  readonly random: Random
}

const TTL_DEFAULT_MS = 10_000
const RENEW_RETRY_MS = 100
const ABORT_WAIT_MS = 250
/** setTimeout fires immediately for longer delays. */
const DELAY_MAX_MS = 2 ** 31 - 1

export async function grantLease(options: LeaseOptions, deps: LeaseDeps): Promise<Lease> {
  checkCallOptions(options)
  const randomId = () => Array.from({ length: 24 }, () => deps.random.below(16).toString(16)).join('')
  const { key = `leases/${randomId()}`, ...rest } = options
  const lease = await claim(key, rest, { isLock: false, yieldToWaiters: false }, deps)
  if (!lease) throw badRequest('the lease key already exists', 'choose another key, or wait for it with lock()')
  return lease
}

export const tryLock = (name: Bytes, options: LockOptions, deps: LeaseDeps): Promise<Lock | undefined> =>
  claim(name, options, { isLock: true, yieldToWaiters: false }, deps)

interface ClaimMode {
  /** A lock ends as soon as it may have expired. A lease that is kept alive ends once it is known to have. */
  readonly isLock: boolean
  readonly yieldToWaiters: boolean
  /** Until this aborts, a claim that may have created the key is resolved instead of failing. It must include `signal`. */
  readonly resolveUntil?: AbortSignal | undefined
}

/** Creates the key if it is absent. After a failure, a key that it may have created is removed in the background. */
export async function claim(
  name: Bytes,
  options: LockOptions,
  { isLock, yieldToWaiters, resolveUntil }: ClaimMode,
  deps: LeaseDeps,
): Promise<Lock | undefined> {
  checkCallOptions(options)
  checkFields(options, 'the options object', ['ttlMs', 'value', 'keepAlive', 'timeoutMs', 'signal'])
  const { ttlMs = TTL_DEFAULT_MS, value = '', keepAlive = true, ...call } = options
  const { timeoutMs = deps.timeoutMs, signal } = coerceCallOptions(call)
  checkFlag(keepAlive, 'keepAlive')
  checkedTtl(ttlMs)
  const key = ownBytes(checkedKey(name))
  for (;;) {
    const earlierRemoval = pendingRemoval(key, deps)
    const attempt = new Claim({ key, value, ttlMs, yieldToWaiters, timeoutMs }, deps)
    try {
      const created = await attempt.acquire(signal, resolveUntil)
      if (created === 'expired') continue
      if (created === 'refused') {
        // The obstacle may be this client's own abandoned key. A waiter is notified when that is gone.
        if (resolveUntil || !earlierRemoval || !(await endsWithin(earlierRemoval, timeoutMs, signal, deps))) return
        continue
      }
      if (signal?.aborted) throw cancelled(signal)
      const held = new HeldKey({ ...created, key, ttlMs, keepAlive, outlivesTtl: keepAlive && !isLock }, deps)
      if (!held.signal.aborted) return held
      await attempt.withdraw(signal)
    } catch (thrown) {
      if (!attempt.mayOwnKey) throw thrown
      const removal = removeLater(key, ttlMs, (stop) => attempt.withdraw(stop), deps)
      // The removal gets a moment, in case the caller is about to close the client.
      if (toKvError(thrown).code === 'Cancelled') await endsWithin(removal, ABORT_WAIT_MS, undefined, deps)
      throw thrown
    }
  }
}

/** @throws KvError Cancelled */
function endsWithin(
  work: Promise<unknown>,
  timeoutMs: number,
  signal: AbortSignal | undefined,
  { timers }: LeaseDeps,
): Promise<boolean> {
  let cancelTimer: () => void
  const ended = new Promise<boolean>((resolve) => {
    cancelTimer = timers.after(Math.min(timeoutMs, DELAY_MAX_MS), () => resolve(false))
    void work.then(() => resolve(true))
  })
  return abortable(ended, signal).finally(() => cancelTimer())
}

interface Grant {
  readonly key: Uint8Array
  readonly revision: number
  readonly ttlMs: number
  readonly keepAlive: boolean
  /** Renewals continue after the TTL, because a new leader gives holders time to renew. */
  readonly outlivesTtl: boolean
  /** When the request was first sent. The cluster's TTL cannot have started earlier. */
  readonly sentMs: number
}

class HeldKey implements Lock {
  readonly key: Uint8Array
  readonly revision: number
  readonly token: number
  readonly guard: TxnCheck
  readonly #grant: Grant
  readonly #deps: LeaseDeps
  readonly #ended = new AbortController()
  readonly signal = this.#ended.signal
  #validUntilMs: number
  #isReleased = false
  #cancelExpiry = (): void => {}
  #cancelRenewal = (): void => {}

  constructor(grant: Grant, deps: LeaseDeps) {
    const { key, revision } = grant
    this.key = key
    this.revision = revision
    this.token = revision
    this.guard = { key, revision }
    this.#grant = grant
    this.#deps = deps
    this.#validUntilMs = grant.sentMs + grant.ttlMs
    if (!grant.outlivesTtl) this.#watchExpiry()
    if (grant.keepAlive) this.#keepAlive()
    onAbort(
      this.signal,
      onAbort(deps.closed, () => this.#end('the client was closed')),
    )
  }

  async renew(): Promise<void> {
    this.signal.throwIfAborted()
    const sentMs = this.#deps.clock.monotonicMs()
    if (!(await this.#deps.client.renew(this))) this.#end('its key has expired or was changed')
    this.signal.throwIfAborted()
    this.#validUntilMs = Math.max(this.#validUntilMs, sentMs + this.#grant.ttlMs)
  }

  async release(): Promise<void> {
    this.#end('it was released')
    if (this.#isReleased || this.#deps.closed.aborted) return
    const remove = async (signal?: AbortSignal): Promise<void> => {
      await deleteIfUnchanged(this, { signal }, this.#deps)
      this.#isReleased = true
    }
    try {
      await remove()
    } catch (thrown) {
      void removeLater(this.key, this.#grant.ttlMs, remove, this.#deps)
      throw thrown
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release()
  }

  get validForMs(): number {
    return this.signal.aborted ? 0 : Math.max(0, this.#leftMs)
  }

  get #leftMs(): number {
    return this.#validUntilMs - this.#deps.clock.monotonicMs()
  }

  #watchExpiry(): void {
    if (this.#leftMs < 1) this.#end('it was not renewed in time; on a slow cluster, use a longer TTL')
    else this.#cancelExpiry = this.#deps.timers.after(Math.min(this.#leftMs, DELAY_MAX_MS), () => this.#watchExpiry())
  }

  #keepAlive(): void {
    if (this.signal.aborted) return
    const delayMs = Math.max(RENEW_RETRY_MS, this.#leftMs - (2 / 3) * this.#grant.ttlMs)
    const next = (): void => this.#keepAlive()
    const failed = (thrown: unknown): void => {
      const error = toKvError(thrown)
      // Only an outage stops the key's expiry too. Another replica takes over from a corrupt one.
      const isOutage = isRetryableIfIdempotent(error) || error.code === 'Corrupt'
      const refusal = isOutage ? this.#deps.router.replacement : error
      if (refusal && this.#leftMs < 1) this.#end(`its renewal is refused: ${refusal.message}`)
      else next()
    }
    this.#cancelRenewal = this.#deps.timers.after(
      Math.min(delayMs, DELAY_MAX_MS),
      () => void this.renew().then(next, failed),
    )
  }

  #end(why: string): void {
    this.#cancelExpiry()
    this.#cancelRenewal()
    this.#ended.abort(new KvError('LeaseEnded', `the lease or lock has ended: ${why}`))
  }
}
