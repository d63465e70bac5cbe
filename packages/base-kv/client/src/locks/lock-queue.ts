/** Waiting for a lock in the queue that its range's leader keeps. */
import { isRetryableIfIdempotent, KvError, ownBytes, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { abortable, cancelled, notStarted, onAbort } from '../abort.ts'
import { checkCallOptions } from '../arguments/check-arguments.ts'
import { claim, type LeaseDeps, type Lock, type LockOptions } from './lease.ts'
import type { Bytes } from '../options.ts'
import { badRequest, checkedKey } from '../keys/request.ts'
import { StreamNodes } from '../connections/stream-nodes.ts'

export interface WaitOptions extends LockOptions {
  /**
   * Fails with `TryLater` after this time. Default: no limit, but if no request of the client has succeeded yet, the
   * first one must succeed within `timeoutMs`.
   */
  readonly waitMs?: number | undefined
}

/** A node answers every two seconds. */
const SILENCE_TIMEOUT_MS = 12_000
/** A node that has missed an answer may be cut off. */
const LATE_MS = 3_000
const REQUEST_MIN_MS = 1_000
const WAIT_MAX_MS = 2 ** 31 - 1

export async function lock(name: Bytes, options: WaitOptions, deps: LeaseDeps): Promise<Lock> {
  checkCallOptions(options)
  const { waitMs, ...given } = options
  if (waitMs !== undefined && !(typeof waitMs === 'number' && waitMs >= 0))
    throw badRequest(`invalid waitMs ${String(waitMs)}`, 'pass a time in milliseconds')
  const key = ownBytes(checkedKey(name))
  if (options.signal?.aborted) throw notStarted(options.signal)
  // A request in flight must not outlast a short wait by much.
  const claimed = { timeoutMs: Math.min(deps.timeoutMs, Math.max(waitMs ?? Infinity, REQUEST_MIN_MS)), ...given }
  const stop = new AbortController()
  for (const source of [options.signal, deps.closed])
    onAbort(
      stop.signal,
      onAbort(source, () => stop.abort()),
    )
  if (waitMs !== undefined && waitMs <= WAIT_MAX_MS)
    onAbort(
      stop.signal,
      deps.timers.after(waitMs, () => stop.abort()),
    )
  const waiter = new Waiter(key, stop.signal, deps)
  try {
    // A client that the cluster has never served may be misconfigured, so it reports a failure instead of waiting.
    const { wasServed } = deps.router
    const isPatient = wasServed || waitMs !== undefined
    const first = { isLock: true, yieldToWaiters: true, resolveUntil: isPatient ? stop.signal : undefined }
    const next = { isLock: true, yieldToWaiters: false, resolveUntil: stop.signal }
    let held = await claim(key, claimed, first, deps).catch((thrown: unknown) => {
      const { code, reason } = toKvError(thrown)
      const hasNoConnection = code === 'Unreachable' || reason === 'issuerUnavailable'
      if (!isPatient || (hasNoConnection && !wasServed)) throw thrown
      return ignoreTransient(thrown)
    })
    // Watches may keep all the room permanently, so this wait has a limit even without `waitMs`.
    const roomTimeoutMs = waitMs ?? given.timeoutMs ?? deps.timeoutMs
    if (!held) onAbort(stop.signal, await deps.router.queues.longStreams.enter(roomTimeoutMs, stop.signal))
    while (!held) {
      await waiter.untilNext()
      // The client has waited through any outage so far, so one that begins now should not end the wait either.
      held = await claim(key, claimed, next, deps).catch(ignoreTransient)
    }
    return held
  } catch (thrown) {
    if (options.signal?.aborted) throw cancelled(options.signal)
    if (toKvError(thrown).code !== 'Cancelled') throw thrown
    if (deps.closed.aborted) throw new KvError('Unreachable', 'the client was closed', { hint: 'open a new client' })
    throw new KvError('TryLater', `the lock was not acquired within ${waitMs} ms`, {
      hint: 'its value may name its holder',
    })
  } finally {
    stop.abort()
  }
}

function ignoreTransient(thrown: unknown): undefined {
  if (!isRetryableIfIdempotent(thrown)) throw thrown
  return undefined
}

class Waiter {
  readonly #key: Uint8Array
  readonly #stop: AbortSignal
  readonly #deps: LeaseDeps
  readonly #nodes: StreamNodes
  #ticket = 0
  /** Stays open while the lock is claimed, so that the next waiter is not notified yet. */
  #call = new AbortController()
  /** The call before a move. Ending it gives up the waiter's place, so it stays open until the next one is answered. */
  #left = new AbortController()

  constructor(key: Uint8Array, stop: AbortSignal, deps: LeaseDeps) {
    this.#key = key
    this.#stop = stop
    this.#deps = deps
    this.#nodes = new StreamNodes(key, deps)
    onAbort(stop, () => {
      this.#call.abort()
      this.#left.abort()
    })
  }

  /**
   * Resolves when the lock is worth claiming.
   * @throws KvError Cancelled if `stop` aborts
   */
  async untilNext(): Promise<void> {
    const { router } = this.#deps
    for (const sinceMs = router.nowMs; ;) {
      try {
        return await this.#queue()
      } catch (thrown) {
        this.#call.abort()
        if (this.#stop.aborted) throw cancelled(this.#stop)
        const { replacement } = router
        if (replacement) throw replacement
        const error = toKvError(thrown)
        const isSilent = error.code === 'Cancelled' || error.code === 'DeadlineExceeded'
        const reason = isSilent ? new KvError('TryLater', 'the node did not respond in time') : error
        // A new leader waits only briefly for the earlier waiters, so the pause must not grow with the time queued.
        await abortable(router.pauseAfter(reason, Math.max(sinceMs, router.nowMs - 1_000), Infinity), this.#stop)
      }
    }
  }

  async #queue(): Promise<void> {
    const { router, timers } = this.#deps
    this.#call.abort()
    const preferred = await abortable(router.reach(this.#key, false, SILENCE_TIMEOUT_MS), this.#stop)
    this.#stop.throwIfAborted()
    const call = (this.#call = new AbortController())
    const move = new AbortController()
    onAbort(call.signal, () => move.abort())
    onAbort(move.signal, () => call.signal.aborted || this.#keepOpen(call))
    const node = this.#nodes.choose(preferred, move)
    // Until it answers. A node that has answered ends the call to make the waiter rejoin, which is no fault.
    this.#nodes.failed(node)
    const encode = (): Uint8Array => v1.AwaitLockRequest.encode({ key: this.#key, ticket: this.#ticket }).finish()
    const stream = node.longStream('/basekv.v1.KV/AwaitLock', encode, call.signal)[Symbol.asyncIterator]()
    for (;;) {
      const next = await abortable(stream.next(), move.signal)
        .finally(timers.after(LATE_MS, () => this.#nodes.leaveForLeader(node, move)))
        .finally(timers.after(SILENCE_TIMEOUT_MS, () => call.abort()))
      if (next.done) throw new KvError('TryLater', 'the node ended the call')
      this.#nodes.served()
      this.#left.abort()
      const { ticket, isNext } = v1.AwaitLockReply.decode(next.value)
      this.#ticket = ticket
      if (isNext) return
    }
  }

  #keepOpen(call: AbortController): void {
    this.#left.abort()
    this.#left = call
    this.#call = new AbortController()
  }
}
