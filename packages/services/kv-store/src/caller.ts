/** Commands and queries that a node sends through its own gateway. */
import { KvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { Deadline, Gateway } from '@base-kv/server'
import { type Key, keyBytes } from '@base-kv/storage'
import { EMPTY } from './kv-commands.ts'
import { compareText, type Span, toSpan } from './spans.ts'

export class Caller {
  readonly #gateway: Gateway
  readonly #store: string
  readonly #deadline: Deadline | null
  readonly #sinceMs: number | undefined

  /** `deadline` and `sinceMs` are as in `GatewayRequest`. */
  constructor(gateway: Gateway, store: string, deadline: Deadline | null = null, sinceMs?: number) {
    this.#gateway = gateway
    this.#store = store
    this.#deadline = deadline
    this.#sinceMs = sinceMs
  }

  /**
   * Applied at most once. `maxWaitMs` is as in `GatewayRequest`.
   * @throws KvError
   */
  write(key: Key, kind: number, body: Uint8Array, maxWaitMs = 0): Promise<Uint8Array> {
    return this.#execute(key, true, kind, body, maxWaitMs)
  }

  /** @throws KvError */
  read(
    key: Key,
    kind: number,
    body: Uint8Array,
    maxWaitMs = 0,
    consistency = v1.Consistency.LINEARIZABLE,
  ): Promise<Uint8Array> {
    return this.#execute(key, false, kind, body, maxWaitMs, consistency)
  }

  /** The key's range as this node believes it to be; null if it has no replica of it and knows no leader. */
  likelySpan(key: string): Span | null {
    const boundary = this.#gateway.likelyBoundaryOf(this.#store, keyBytes(key))
    return boundary && toSpan(boundary)
  }

  #execute(
    key: Key,
    write: boolean,
    kind: number,
    body: Uint8Array,
    maxWaitMs: number,
    consistency = v1.Consistency.LINEARIZABLE,
  ): Promise<Uint8Array> {
    const request = {
      store: this.#store,
      key: keyBytes(key),
      write,
      kind,
      consistency,
      body,
      deadline: this.#deadline,
      maxWaitMs,
      sinceMs: this.#sinceMs,
      isInternal: true,
    }
    return new Promise((resolve, reject) => {
      this.#gateway.execute(request, (error, reply = EMPTY) => (error ? reject(error) : resolve(reply)))
    })
  }
}

/**
 * Sorts items by key and groups them by likely range, so that a range without a quorum delays only its own group.
 * Consecutive keys whose range is unknown form one group.
 */
export function byRange<T>(caller: Caller, items: readonly T[], keyOf: (item: T) => string): T[][] {
  const groups: T[][] = []
  let span: Span | null | undefined
  for (const item of items.toSorted((a, b) => compareText(keyOf(a), keyOf(b)))) {
    if (!span || keyOf(item) >= span.end) {
      const next = caller.likelySpan(keyOf(item))
      if (next !== null || span !== null) groups.push([])
      span = next
    }
    groups.at(-1)?.push(item)
  }
  return groups
}

/** For background work that a later pass repeats. Anything but a KvError is a bug, and is rethrown. */
export function retryLater(thrown: unknown): void {
  if (!(thrown instanceof KvError)) throw thrown
}
