/** Leader election: the leader is the holder of a lock, and the lock's value says who that is. */
import { ownBytes, toKvError } from '@base-kv/base'
import { onAbort } from '../abort.ts'
import { checkCallOptions, checkFields, wrongType } from '../arguments/check-arguments.ts'
import type { Entry } from '../keys/entry.ts'
import type { Lock } from './lease.ts'
import type { WaitOptions } from './lock-queue.ts'
import type { Bytes, CallOptions } from '../options.ts'
import { badRequest, checkedKey } from '../keys/request.ts'
import { checkedTtl } from '../transactions/txn.ts'
import { StatusReporter } from '../watch/watch-status.ts'
import { OUTAGE, type OwnWatchOptions, type Watch, type WatchOptions, type WatchSpan } from '../watch/watch.ts'

export interface ElectionOptions {
  /** How long a leader that has crashed stays in office. Default 10,000. */
  readonly ttlMs?: number | undefined
}

/** While `onStatus` reports a disconnection, the last leader may be out of date. */
export type ObserveOptions = Pick<WatchOptions, 'onStatus' | 'signal' | 'timeoutMs'>

export interface Leader {
  readonly value: Uint8Array
  /** The fencing token: greater than that of every earlier leader. */
  readonly token: number
}

export interface Election {
  /**
   * Waits, in order of arrival, until this candidate leads. `value` is what observers see, such as an address.
   * @returns the leader's lock, whose `signal` aborts if leadership may be lost. Campaign again after that.
   */
  campaign(value?: Bytes, options?: Pick<WaitOptions, 'signal' | 'timeoutMs' | 'waitMs'>): Promise<Lock>
  /** Gives up leadership, or ends a pending campaign with `Cancelled`. */
  resign(): Promise<void>
  /** @returns undefined if there is no leader */
  leader(options?: CallOptions): Promise<Leader | undefined>
  /** Yields the present leader and then each change; undefined while there is none. Ends when the client is closed. */
  observe(options?: ObserveOptions): AsyncIterable<Leader | undefined>
  [Symbol.asyncDispose](): Promise<void>
}

export interface ElectionDeps {
  readonly client: {
    lock(key: Bytes, options?: WaitOptions): Promise<Lock>
    getEntry(key: Bytes, options?: CallOptions): Promise<Entry | undefined>
    watch(span: WatchSpan, options?: WatchOptions): Watch
  }
}

const OBSERVER_KEEP_MS = 60_000

/** @throws KvError BadRequest */
export function openElection(name: Bytes, options: ElectionOptions, { client }: ElectionDeps): Election {
  const key = ownBytes(checkedKey(name))
  checkCallOptions(options as CallOptions)
  checkFields(options, 'the options object', ['ttlMs'])
  const ttl = options.ttlMs === undefined ? {} : { ttlMs: checkedTtl(options.ttlMs) }
  let current: { readonly stop: AbortController; readonly won: Promise<Lock>; isOver: boolean } | undefined

  async function resign(): Promise<void> {
    const campaign = current
    if (!campaign) return
    campaign.isOver = true
    campaign.stop.abort()
    await (await campaign.won.catch(() => undefined))?.release()
  }

  return {
    async campaign(value = '', call = {}) {
      checkCallOptions(call)
      checkFields(call, 'the options object', ['waitMs', 'timeoutMs', 'signal'])
      if (current && !current.isOver) throw badRequest('this candidate already leads or campaigns', 'resign first')
      // A leader that gave up in an outage may still hold the key, and would wait for its own expiry.
      void resign().catch(() => {})
      const stop = new AbortController()
      const unsubscribe = onAbort(call.signal, () => stop.abort(call.signal?.reason))
      const campaign = { stop, won: client.lock(key, { ...call, ...ttl, value, signal: stop.signal }), isOver: false }
      current = campaign
      const end = (): void => void (campaign.isOver = true)
      campaign.won.then(({ signal }) => onAbort(signal, end), end)
      return campaign.won.finally(unsubscribe)
    },
    resign,
    async leader(call) {
      const entry = await client.getEntry(key, call)
      return entry && { value: entry.value, token: entry.revision }
    },
    observe: (call = {}) => observe(key, call, client),
    [Symbol.asyncDispose]: resign,
  }
}

async function* observe(
  key: Uint8Array,
  call: ObserveOptions,
  client: ElectionDeps['client'],
): AsyncGenerator<Leader | undefined> {
  checkCallOptions(call)
  checkFields(call, 'the options object', ['onStatus', 'timeoutMs', 'signal'])
  const { onStatus } = call
  if (onStatus !== undefined && typeof onStatus !== 'function')
    throw wrongType('onStatus', 'a function', onStatus, 'pass a callback that takes the status')
  /** 0 for no leader; null until the first is known. */
  let shown: number | null = null
  // It outlives each watch, because a new watch reports neither that it is still opening nor that it has opened.
  const status = new StatusReporter(onStatus)
  const own: OwnWatchOptions = {
    initial: true,
    keepMs: OBSERVER_KEEP_MS,
    onStatus: ({ reason }) => (reason ? status.lost(reason) : status.established()),
    [OUTAGE]: { isUnobserved: !onStatus },
  }
  for (;;) {
    // Once the observer runs, it waits through outages.
    const timeout: CallOptions = shown === null ? {} : { timeoutMs: Infinity }
    const watch = client.watch({ key }, { ...call, ...timeout, ...own })
    let isEmpty = true
    try {
      for await (const { events, caughtUp } of watch.pages()) {
        if (watch.connected !== false) status.established()
        const leaders = events.map(({ value, revision }) => value && { value, token: revision })
        if (isEmpty && caughtUp && leaders.length === 0) leaders.push(undefined)
        isEmpty &&= leaders.length === 0
        for (const leader of leaders) {
          if ((leader?.token ?? 0) === shown) continue
          shown = leader?.token ?? 0
          yield leader
        }
      }
      return
    } catch (thrown) {
      const error = toKvError(thrown)
      if (error.code !== 'HistoryLost') throw thrown
      status.lost(error)
    }
  }
}
