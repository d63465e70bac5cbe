/** Leases and locks. Both are a key with a TTL that its creator renews; a lock is one that others wait for. */
import { isRetryableIfIdempotent, KvError, ownBytes, type Random, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { abortable, cancelled, notStarted, onAbort } from '../abort.ts'
import { coerceCallOptions, RENEW_OPTIONS } from '../arguments/call-options.ts'
import { checkCallOptions, checkFields, checkFlag } from '../arguments/check-arguments.ts'
import { Claim, type ClaimDeps, deleteIfUnchanged } from './claim.ts'
import type { KeyAt } from '../keys/entry.ts'
import { pendingRemoval, removeLater } from './key-removals.ts'
import type { Bytes, CallOptions } from '../options.ts'
import { badRequest, checkedKey, type Request } from '../keys/request.ts'
import { checkedTtl, encodeRenew, type RenewOptions, type TxnCheck } from '../transactions/txn.ts'
import { Validity } from './validity.ts'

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
  /**
   * Restarts the TTL, or changes it to `options.ttlMs`.
   * @throws KvError LeaseEnded
   */
  renew(options?: RenewOptions): Promise<void>
  /** This signature lets a bound `renew` serve as a callback of any type. */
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
  send(request: Request, options: CallOptions): Promise<Uint8Array>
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

/** By the `closed` signal of a client, the leases and locks that it holds. */
const heldByClient = new WeakMap<AbortSignal, Map<string, HeldKey>>()

const heldId = (key: Uint8Array, revision: number): string => `${revision}:${Buffer.from(key).toString('latin1')}`

/**
 * Renews any key. If it is that of a lease or lock of this client, or is given as such an object, that object follows.
 * @returns false if the key no longer has the revision, or has no TTL
 */
export async function renew(keyAt: KeyAt, options: RenewOptions | undefined, deps: LeaseDeps): Promise<boolean> {
  const ttlMs = options?.ttlMs ?? undefined
  const { request, decode } = encodeRenew(keyAt, ttlMs)
  const { timeoutMs = deps.timeoutMs, signal } = coerceCallOptions(options, RENEW_OPTIONS)
  if (signal?.aborted) throw notStarted(signal)
  const held =
    keyAt instanceof HeldKey ? keyAt : heldByClient.get(deps.closed)?.get(heldId(request.key, keyAt.revision))
  const send = (): Promise<Uint8Array> => deps.send(request, { timeoutMs, signal })
  return decode(await (held ? HeldKey.follow(held, ttlMs, send) : send()))
}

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
  readonly #validity: Validity
  #isRenewing = false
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
    this.#validity = new Validity(grant.sentMs, grant.ttlMs)
    const held = heldByClient.get(deps.closed) ?? new Map<string, HeldKey>()
    const id = heldId(key, revision)
    heldByClient.set(deps.closed, held.set(id, this))
    onAbort(this.signal, () => held.delete(id))
    this.#setTimers()
    onAbort(
      this.signal,
      onAbort(deps.closed, () => this.#end('the client was closed')),
    )
  }

  /** Sends a renewal of the key, and adjusts the validity before and after. */
  static async follow(
    held: HeldKey,
    newTtlMs: number | undefined,
    send: () => Promise<Uint8Array>,
  ): Promise<Uint8Array> {
    const validity = held.#validity
    const renewal = validity.sending(held.#deps.clock.monotonicMs(), newTtlMs)
    if (newTtlMs) held.#setTimers()
    try {
      const reply = await send()
      const { alive, ttlMs } = v1.RenewReply.decode(reply)
      if (alive) validity.confirmed(renewal, ttlMs)
      else held.#end('its key has expired or was changed')
      return reply
    } catch (thrown) {
      validity.failed(renewal, toKvError(thrown).applied !== 'no')
      throw thrown
    } finally {
      held.#setTimers()
    }
  }

  async renew(options?: RenewOptions): Promise<void> {
    this.signal.throwIfAborted()
    await this.#deps.client.renew(this, options)
    this.signal.throwIfAborted()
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
      void removeLater(this.key, this.#validity.ttlMs, remove, this.#deps)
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
    return this.#validity.untilMs - this.#deps.clock.monotonicMs()
  }

  #setTimers(): void {
    if (this.signal.aborted) return
    this.#cancelExpiry()
    if (!this.#grant.outlivesTtl) this.#watchExpiry()
    if (this.#grant.keepAlive && !this.#isRenewing) this.#keepAlive()
  }

  #watchExpiry(): void {
    if (this.#leftMs < 1) this.#end('it was not renewed in time; on a slow cluster, use a longer TTL')
    else this.#cancelExpiry = this.#deps.timers.after(Math.min(this.#leftMs, DELAY_MAX_MS), () => this.#watchExpiry())
  }

  #keepAlive(): void {
    this.#isRenewing = false
    this.#cancelRenewal()
    if (this.signal.aborted) return
    const delayMs = Math.max(RENEW_RETRY_MS, this.#leftMs - (2 / 3) * this.#validity.ttlMs)
    const next = (): void => this.#keepAlive()
    const failed = (thrown: unknown): void => {
      const error = toKvError(thrown)
      // Only an outage stops the key's expiry too. Another replica takes over from a corrupt one.
      const isOutage = isRetryableIfIdempotent(error) || error.code === 'Corrupt'
      const refusal = isOutage ? this.#deps.router.replacement : error
      if (refusal && this.#leftMs < 1) this.#end(`its renewal is refused: ${refusal.message}`)
      else next()
    }
    this.#cancelRenewal = this.#deps.timers.after(Math.min(delayMs, DELAY_MAX_MS), () => {
      this.#isRenewing = true
      void this.renew().then(next, failed)
    })
  }

  #end(why: string): void {
    this.#cancelExpiry()
    this.#cancelRenewal()
    this.#ended.abort(new KvError('LeaseEnded', `the lease or lock has ended: ${why}`))
  }
}
