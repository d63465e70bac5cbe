/** The `AwaitTurn` calls of one turn: one for each place, and one more for each further range of a span. */
import { setMaxListeners } from 'node:events'
import { contains, keyAfter, type Timers, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { abortable, onAbort } from '../abort.ts'
import type { CallOptions } from '../options.ts'
import type { Router } from '../routing/router.ts'
import { idOf, type ReadSpan } from './tx-spans.ts'

export interface TurnDeps {
  readonly router: Router
  readonly timers: Timers
  readonly timeoutMs: number
}

export interface TurnCallsOptions extends CallOptions {
  /** 0 joins the queues at the end. */
  readonly ticket: number
  readonly holdMs: number
}

export interface Place {
  readonly key: Uint8Array
  /** The keys from `key` on that the caller reads. Null if it only writes `key`, or another place has the span. */
  readonly span: ReadSpan | null
  /** The caller does not read `key`. */
  readonly onlyWrites?: boolean
}

/** The most calls that a turn makes for the parts of its spans that lie beyond their first range. */
const REST_CALLS_MAX = 64
/** A node answers every two seconds. */
const SILENCE_TIMEOUT_MS = 5_000

export class TurnCalls {
  ticket: number
  readonly #options: TurnCallsOptions
  readonly #deps: TurnDeps
  readonly #ended = new AbortController()
  /** The key of each call. A second call at one key would replace the first. */
  readonly #keys = new Set<string>()
  #restCalls = 0

  constructor(options: TurnCallsOptions, deps: TurnDeps) {
    this.ticket = options.ticket
    this.#options = options
    this.#deps = deps
    // Every call listens to this signal, and Node.js would take more than ten for a leak.
    setMaxListeners(Infinity, this.#ended.signal)
    onAbort(
      this.#ended.signal,
      onAbort(options.signal, () => this.end()),
    )
  }

  /** Also true after the caller's signal has aborted, or a node has stopped answering. */
  get isEnded(): boolean {
    return this.#ended.signal.aborted
  }

  /**
   * Resolves when the caller has been first at every place.
   * @param places have different keys. Except for the first, those that the caller may not write are skipped.
   * @throws KvError
   */
  async untilFirst(places: readonly Place[]): Promise<void> {
    for (const { key } of places) this.#keys.add(idOf(key))
    const [first, ...others] = places as [Place, ...Place[]]
    await (this.ticket === 0 ? this.#queue(first, others) : Promise.all([this.#queue(first), this.#queueAll(others)]))
  }

  end(): void {
    this.#ended.abort()
  }

  #queueAll(places: readonly Place[]): Promise<unknown> {
    return Promise.all(places.map((place) => this.#queue(place).catch(ignoreDenied)))
  }

  /** @param later places that need the ticket from this call's first reply */
  async #queue(place: Place, later: readonly Place[] = []): Promise<void> {
    const { key, span } = place
    const next = await this.#call(place)
    const first = await next().catch((thrown: unknown) => (span ? ignoreDenied(thrown) : Promise.reject(thrown)))
    if (!first) return this.#queue({ key, span: null }, later)
    this.ticket ||= first.ticket ?? 0
    const untilNext = async (): Promise<void> => {
      for (let reply = first; !reply.isNext;) reply = await next()
    }
    const rest = span && first.rest ? this.#restOf(span, first.rest) : []
    await Promise.all([untilNext(), this.#queueAll([...later, ...rest])])
  }

  #restOf(span: ReadSpan, start: Uint8Array): Place[] {
    let key = start
    while (this.#keys.has(idOf(key))) key = keyAfter(key)
    if (!contains(span, key) || ++this.#restCalls > REST_CALLS_MAX) return []
    this.#keys.add(idOf(key))
    return [{ key, span: { start: key, end: span.end } }]
  }

  /** @returns a function that reads the next reply */
  async #call(place: Place): Promise<() => Promise<v1.AwaitLockReply.$Properties>> {
    const { router, timers } = this.#deps
    const { holdMs, timeoutMs = this.#deps.timeoutMs } = this.#options
    const { signal } = this.#ended
    // The caller can do without a turn, and must not hold its other places while it waits for room.
    onAbort(signal, await router.queues.longStreams.enter(0, signal))
    const node = await abortable(router.reach(place.key, false, timeoutMs), signal)
    const encode = (): Uint8Array => v1.AwaitLockRequest.encode({ ...place, ticket: this.ticket, holdMs }).finish()
    const stream = node.longStream('/basekv.v1.KV/AwaitTurn', encode, signal)[Symbol.asyncIterator]()
    return async () => {
      const next = await stream.next().finally(timers.after(SILENCE_TIMEOUT_MS, () => this.end()))
      return next.done ? { isNext: true } : v1.AwaitLockReply.decode(next.value)
    }
  }
}

function ignoreDenied(thrown: unknown): undefined {
  if (toKvError(thrown).code !== 'PermissionDenied') throw thrown
  return undefined
}
