/** Leases and locks. Both are a key with a TTL that its creator renews; a lock is one that others wait for. */
import { type Clock, KvError, type Random, type Timers, toKvError } from '@base-kv/base'
import { cancelled, onAbort } from './abort.ts'
import { checkCallOptions, checkFields, checkFlag } from './check-arguments.ts'
import type { KeyAt } from './entry.ts'
import type { Bytes, CallOptions } from './options.ts'
import { badRequest, checkedKey, ownBytes } from './request.ts'
import type { Transaction, TxnCheck, TxnResult } from './txn.ts'
import type { Watch, WatchOptions, WatchSpan } from './watch.ts'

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
  /** Aborts with `LeaseEnded` on release, when a renewal finds the key gone, or after one TTL without a renewal. */
  readonly signal: AbortSignal
  /** @throws KvError LeaseEnded */
  renew(): Promise<void>
  /** Stops renewing and deletes the key, unless it has another holder by now. */
  release(): Promise<void>
  [Symbol.asyncDispose](): Promise<void>
}

export interface Lock extends Lease {
  /** The fencing token: greater than that of every earlier holder. */
  readonly token: number
  /** A transaction check that passes only while this lock is held. */
  readonly guard: TxnCheck
}

export interface LeaseDeps {
  readonly client: {
    txn(transaction: Transaction, options?: CallOptions): Promise<TxnResult>
    renew(key: KeyAt): Promise<boolean>
    watch(span: WatchSpan, options?: WatchOptions): Watch
  }
  readonly clock: Clock
  readonly timers: Timers
  readonly random: Random
  /** Aborts when the client is closed. */
  readonly closed: AbortSignal
}

const TTL_DEFAULT_MS = 10_000
const WAITER_KEEP_MS = 10_000
const RENEW_RETRY_MS = 100
/** setTimeout fires immediately for longer delays. */
const DELAY_MAX_MS = 2 ** 31 - 1

export async function grantLease(options: LeaseOptions, deps: LeaseDeps): Promise<Lease> {
  checkCallOptions(options)
  const randomId = () => Array.from({ length: 24 }, () => deps.random.below(16).toString(16)).join('')
  const { key = `leases/${randomId()}`, ...rest } = options
  const lease = await tryLock(key, rest, deps)
  if (!lease) throw badRequest('the lease key already exists', 'choose another key, or wait for it with lock()')
  return lease
}

export async function tryLock(name: Bytes, options: LockOptions, deps: LeaseDeps): Promise<Lock | undefined> {
  checkCallOptions(options)
  checkFields(options, 'the options object', ['ttlMs', 'value', 'keepAlive', 'timeoutMs', 'signal'])
  const { ttlMs = TTL_DEFAULT_MS, value = '', keepAlive = true, signal, ...call } = options
  checkFlag(keepAlive, 'keepAlive')
  const key = ownBytes(checkedKey(name))
  for (;;) {
    if (signal?.aborted) throw cancelled(signal)
    let sentMs = deps.clock.monotonicMs()
    // Not abortable: abandoning the request could leave the lock held for a whole TTL.
    const { succeeded, revision } = await deps.client.txn(
      { checks: [{ key, revision: 0 }], writes: [{ put: { key, value, ttlMs } }] },
      call,
    )
    if (!succeeded) return undefined
    if (deps.clock.monotonicMs() - sentMs > ttlMs / 2) {
      sentMs = deps.clock.monotonicMs()
      if (!(await deps.client.renew({ key, revision }))) continue
    }
    const held = new HeldKey({ key, revision, ttlMs, keepAlive, sentMs }, deps)
    if (!signal?.aborted && !held.signal.aborted) return held
    await held.release()
  }
}

export async function lock(name: Bytes, options: LockOptions, deps: LeaseDeps): Promise<Lock> {
  const key = ownBytes(checkedKey(name))
  for (;;) {
    const held = await tryLock(key, options, deps)
    if (held) return held
    const watch = deps.client.watch({ key }, { initial: true, keepMs: WAITER_KEEP_MS, signal: options.signal })
    let isHeld = false
    try {
      for await (const { events, caughtUp } of watch.pages()) {
        for (const { type } of events) isHeld = type === 'put'
        if (caughtUp && !isHeld) break
      }
    } catch (thrown) {
      const error = toKvError(thrown)
      if (error.code !== 'HistoryLost' && !error.retry) throw error
    }
  }
}

interface Grant {
  readonly key: Uint8Array
  readonly revision: number
  readonly ttlMs: number
  readonly keepAlive: boolean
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
    this.#watchExpiry()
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
    await this.#deps.client.txn({ checks: [this.guard], writes: [{ delete: { key: this.key } }] })
    this.#isReleased = true
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.release()
  }

  get #leftMs(): number {
    return this.#validUntilMs - this.#deps.clock.monotonicMs()
  }

  #watchExpiry(): void {
    if (this.#leftMs < 1) this.#end('it was not renewed in time')
    else this.#cancelExpiry = this.#deps.timers.after(Math.min(this.#leftMs, DELAY_MAX_MS), () => this.#watchExpiry())
  }

  #keepAlive(): void {
    if (this.signal.aborted) return
    const delayMs = Math.max(RENEW_RETRY_MS, this.#leftMs - (2 / 3) * this.#grant.ttlMs)
    // A failed renewal is repeated until the expiry timer ends the lease.
    const next = () => this.#keepAlive()
    this.#cancelRenewal = this.#deps.timers.after(
      Math.min(delayMs, DELAY_MAX_MS),
      () => void this.renew().then(next, next),
    )
  }

  #end(why: string): void {
    this.#cancelExpiry()
    this.#cancelRenewal()
    this.#ended.abort(new KvError('LeaseEnded', `the lease or lock has ended: ${why}`))
  }
}
