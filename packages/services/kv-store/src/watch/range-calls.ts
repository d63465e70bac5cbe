/** The requests that a node sends to ranges on behalf of its watches. */
import {
  type Clock,
  isRetryableIfIdempotent,
  KvError,
  limits,
  ownBytes,
  sleep,
  type Timers,
  toKvError,
} from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { Gateway } from '@base-kv/server'
import { type Key, keyBytes } from '@base-kv/storage'
import { Caller } from '../caller.ts'
import { KV_STORE, KvCommand, KvQuery } from '../kv-commands.ts'
import { firstIndex, type Mark, markToWire, ownKeyBytes, type Span, toKey, toMark, toSpan } from '../spans.ts'

/** Long polls share the links between nodes with other requests. Beyond this number, watchers poll periodically. */
const LONG_POLLS_MAX = limits.pipelineInFlightMax / 2
/** Other polls, fences and reports can wait for a lock or a leader too. Beyond this number, they queue on this node. */
const QUERIES_MAX = limits.pipelineInFlightMax / 4
const QUEUED_MAX = 64 * 1024
const SHORT_POLL_INTERVAL_MS = 1_000
const STARTS_VALID_MS = 1_000

export const RETRY_PAUSE_MS = 100
/** After this the call fails, so that the client can try another node. */
export const RETRY_TIMEOUT_MS = 8_000

export const interrupted = (why: string): KvError =>
  new KvError('TryLater', `the watch was interrupted: ${why}`, { hint: 'watch again with the last cursor' })

/**
 * For an idempotent request, which another replica can answer if one is corrupt.
 * @returns the error
 * @throws it, if a retry cannot help
 */
export function retryable(thrown: unknown): KvError {
  const error = toKvError(thrown)
  if (!isRetryableIfIdempotent(error) && error.code !== 'Corrupt') throw error
  return error
}

export class RangeCalls {
  readonly #gateway: Gateway
  readonly #caller: Caller
  readonly #clock: Clock
  readonly #timers: Timers
  readonly #longPolls = new Map<string, Promise<v1.WatchPolled>>()
  /** Those that have not been sent yet. */
  readonly #fences = new Map<string, Promise<v1.WatchPolled>>()
  #queries = 0
  /** Each starts a queued query. */
  readonly #queued = new Set<() => void>()
  /** The first keys of the known ranges, sorted. */
  #starts: { readonly keys: readonly string[]; readonly untilMs: number } = { keys: [], untilMs: -Infinity }

  constructor(gateway: Gateway, clock: Clock, timers: Timers) {
    this.#clock = clock
    this.#gateway = gateway
    this.#caller = new Caller(gateway, KV_STORE)
    this.#timers = timers
  }

  /**
   * Divides `span` where ranges are believed to start. It asks no range, so an unavailable one cannot delay it, and the
   * range after one that has left the landscape is still found.
   */
  divide(span: Span): Span[] {
    const nowMs = this.#clock.monotonicMs()
    if (nowMs >= this.#starts.untilMs) {
      const keys = new Set(this.#gateway.likelyBoundaries(KV_STORE).map(({ start }) => toKey(start)))
      this.#starts = { keys: [...keys].sort(), untilMs: nowMs + STARTS_VALID_MS }
    }
    const { keys } = this.#starts
    const from = firstIndex(keys, (key) => key > span.start)
    const to = firstIndex(keys, (key) => key >= span.end)
    const inside = keys.slice(from, to)
    return [span.start, ...inside].map((start, index) => ({ start, end: inside[index] ?? span.end }))
  }

  /** @returns the watched part of the key's range, with its counter */
  async register(key: string, feed: v1.WatchFeed.$Properties): Promise<Mark> {
    const body = v1.WatchFeed.encode({ ...feed, key: keyBytes(key) }).finish()
    return toMark(v1.SpanCounter.decode(await this.#caller.write(key, KvCommand.registerFeed, body)))
  }

  /**
   * Equal long polls are sent once.
   * @param onShared called if this request is not sent for that reason
   */
  poll(key: string, request: v1.WatchPoll.$Properties, onShared: () => void): Promise<v1.WatchPolled> {
    const body = v1.WatchPoll.encode(request).finish()
    // A watcher that is catching up needs a read that starts after its own call.
    if (!request.wait) return this.#query(key, body)
    const name = toKey(body)
    const shared = this.#longPolls.get(name)
    if (shared) {
      onShared()
      return shared
    }
    if (this.#longPolls.size >= LONG_POLLS_MAX) {
      const short = v1.WatchPoll.encode({ ...request, wait: false }).finish()
      return sleep(this.#timers, SHORT_POLL_INTERVAL_MS).then(() => this.#query(key, short))
    }
    const started = this.#read(ownKeyBytes(key), ownBytes(body)).finally(() => this.#longPolls.delete(name))
    this.#longPolls.set(name, started)
    return started
  }

  /** Equal fences of one event-loop tick are sent once, so each is still read after its call. */
  fence(key: string, request: v1.WatchPoll.$Properties): Promise<v1.WatchPolled> {
    const body = v1.WatchPoll.encode({ ...request, fence: true }).finish()
    const name = toKey(body)
    const reply =
      this.#fences.get(name) ??
      sleep(this.#timers, 0).then(() => {
        this.#fences.delete(name)
        return this.#query(key, body)
      })
    this.#fences.set(name, reply)
    return reply
  }

  /** Sends a report on a holder to each range of `span`. It is not retried: what a leader knows of a holder expires. */
  report(span: Span, request: v1.WatchPoll.$Properties): void {
    const send = async ({ start, end }: Span): Promise<void> => {
      while (start < end) {
        const marks = [markToWire({ start, end, counter: 0 })]
        const reply = await this.#query(start, v1.WatchPoll.encode({ ...request, marks, report: true }).finish())
        start = toSpan(reply.boundary).end
      }
    }
    for (const part of this.divide(span)) send(part).catch(() => {})
  }

  async #query(key: string, body: Uint8Array): Promise<v1.WatchPolled> {
    if (this.#queries < QUERIES_MAX) this.#queries++
    else if (this.#queued.size >= QUEUED_MAX) throw new KvError('TryLater', 'too many watch polls are waiting')
    else await new Promise<void>((resolve) => this.#queued.add(resolve))
    try {
      return await this.#read(key, body)
    } finally {
      const [next] = this.#queued
      if (next && this.#queued.delete(next)) next()
      else this.#queries--
    }
  }

  async #read(key: Key, body: Uint8Array): Promise<v1.WatchPolled> {
    return v1.WatchPolled.decode(await this.#caller.read(key, KvQuery.poll, body))
  }
}
