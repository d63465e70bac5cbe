/**
 * Makes a store's calls on one key take effect in the order in which they were made, which the client does not do for concurrent calls.
 * A read waits for the writes of its key, a write for all calls on its key, and a clear counts as a write of every key.
 * A read need not wait for a clear, because its result is known.
 *
 * A write that is still waiting takes over the later calls on its key, and only the last value is sent. A key therefore has at
 * most one waiting write, however fast it is written and however long the cluster is unavailable.
 *
 * Every key of a call with many keys enters the order at once, and its request then waits for room in that call's `Batch`.
 * A single call on the key ends that wait, so that it does not wait for the other keys.
 */
import type { Batch } from './batch.ts'
import type { ClusterEntries, WriteOutcome } from './cluster-entries.ts'
import { liveValue, type StoredValue } from './stored-value.ts'

/** A call is sent only after this has resolved, and fails if this fails. */
type Prerequisite = Promise<unknown> | undefined

interface WaitingWrite {
  /** The result of the last call that has joined it. Undefined is a deletion. */
  latest: { readonly value: StoredValue | undefined; readonly batch: Batch | undefined }
  readonly outcome: Promise<WriteOutcome>
}

interface KeyCalls {
  readonly unfinished: Set<Promise<unknown>>
  /** Each makes a request that is waiting for room in its batch. Null since the key has had a single call. */
  queued: Set<() => void> | null
  /** The last write, until it has ended. */
  write?: Promise<unknown> | undefined
  /** The last write, until it is sent. */
  waiting?: WaitingWrite | undefined
}

export class CallOrder {
  readonly #entries: ClusterEntries
  /** The keys that have unfinished calls since the last clear. */
  #keys = new Map<string, KeyCalls>()
  /** The last clear, until it has ended. If it fails, so do the calls that wait for it, or they would pile up during an outage. */
  #clear: Prerequisite

  constructor(entries: ClusterEntries) {
    this.#entries = entries
  }

  async read(key: string, batch: Batch | undefined): Promise<string | undefined> {
    if (this.#clear && !this.#keys.has(key)) return undefined
    const calls = this.#callsOn(key, batch)
    const { waiting, write } = calls
    const send = (): Promise<string | undefined> => withRoom(calls, batch, 0, () => this.#entries.read(key))
    if (!waiting) return this.#start(key, calls, this.#turn(write ? [write] : []), send)
    const { latest } = waiting
    const { refusal } = await waiting.outcome
    return refusal && latest === waiting.latest ? undefined : liveValue(latest.value?.text)
  }

  /** @param value undefined deletes the entry */
  async write(key: string, value: StoredValue | undefined, batch: Batch | undefined): Promise<WriteOutcome> {
    const calls = this.#callsOn(key, batch)
    const own = { value, batch }
    const previous = calls.waiting?.latest
    const write = calls.waiting ?? this.#addWrite(key, calls, own)
    write.latest = own
    const { existed, refusal } = await write.outcome
    return {
      existed: previous ? liveValue(previous.value?.text) !== undefined : existed,
      refusal: write.latest === own ? refusal : undefined,
    }
  }

  clear(prefix: string): Promise<void> {
    const clear = this.#turn(this.#unfinished())?.then(() => this.#entries.clear(prefix))
    const done = (this.#clear = clear ?? this.#entries.clear(prefix))
    this.#keys = new Map()
    whenSettled(done, () => {
      if (this.#clear === done) this.#clear = undefined
    })
    return done
  }

  /** Resolves when the calls that have been made so far have ended. */
  async allEnded(): Promise<void> {
    await Promise.allSettled([this.#clear, ...this.#unfinished()])
  }

  /** Resolves when the writes that have been made so far have ended. */
  async writesEnded(): Promise<void> {
    await Promise.allSettled([this.#clear, ...Array.from(this.#keys.values(), ({ write }) => write)])
  }

  #addWrite(key: string, calls: KeyCalls, first: WaitingWrite['latest']): WaitingWrite {
    const turn = this.#turn([...calls.unfinished])?.finally(() => (calls.waiting = undefined))
    const send = (): Promise<WriteOutcome> => {
      const { value, batch } = turn ? write.latest : first
      const checksExistence = first.value === undefined
      return withRoom(calls, batch, value?.text.length ?? 0, () => this.#entries.write(key, value, { checksExistence }))
    }
    const write: WaitingWrite = { latest: first, outcome: this.#start(key, calls, turn, send) }
    calls.write = write.outcome
    if (turn) calls.waiting = write
    return write
  }

  /** @returns undefined if the call has nothing to wait for */
  #turn(earlier: readonly Promise<unknown>[]): Prerequisite {
    const clear = this.#clear
    if (earlier.length === 0 && !clear) return undefined
    return Promise.allSettled(earlier).then(() => clear)
  }

  #start<Result>(key: string, calls: KeyCalls, turn: Prerequisite, send: () => Promise<Result>): Promise<Result> {
    const keys = this.#keys
    const call = turn ? turn.then(send) : send()
    calls.unfinished.add(call)
    whenSettled(call, () => {
      calls.unfinished.delete(call)
      if (calls.write === call) calls.write = undefined
      if (calls.unfinished.size === 0) keys.delete(key)
    })
    return call
  }

  /** @param batch that of the new call, if it has one */
  #callsOn(key: string, batch: Batch | undefined): KeyCalls {
    const calls = this.#keys.getOrInsertComputed(key, () => ({
      unfinished: new Set(),
      queued: batch ? new Set() : null,
    }))
    if (!batch) {
      for (const sendNow of calls.queued ?? []) sendNow()
      calls.queued = null
    }
    return calls
  }

  #unfinished(): Promise<unknown>[] {
    return [...this.#keys.values()].flatMap(({ unfinished }) => [...unfinished])
  }
}

const withRoom = <Result>(
  { queued }: KeyCalls,
  batch: Batch | undefined,
  characters: number,
  request: () => Promise<Result>,
): Promise<Result> => (batch && queued ? batch.send(request, characters, queued) : request())

const whenSettled = (call: Promise<unknown>, run: () => void): void => void call.then(run, run)
