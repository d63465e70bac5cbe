/**
 * Makes a store's calls on one key take effect in the order in which they were made, which the client does not do for concurrent calls.
 * A read waits for the writes of its key, a write for all calls on its key, and a clear counts as a write of every key.
 * A read need not wait for a clear, because its result is known.
 *
 * A write that is still waiting takes over the later calls on its key, and only the last value is sent. A key therefore has at
 * most one waiting write, however fast it is written and however long the cluster is unavailable.
 *
 * One instance orders the calls between two clears, so the calls of an earlier batch precede a clear although they start after it was made.
 */
import { Batches } from './batches.ts'
import type { ClusterEntries, WriteOutcome } from './cluster-entries.ts'
import { liveValue, type StoredValue } from './stored-value.ts'

/** A call is sent only after this has resolved, and fails if this fails. */
type Prerequisite = Promise<unknown> | undefined

interface WaitingWrite {
  /** The result of the last call that has joined it. Undefined is a deletion. */
  latest: { readonly value: StoredValue | undefined }
  readonly outcome: Promise<WriteOutcome>
}

interface KeyCalls {
  readonly unfinished: Set<Promise<unknown>>
  /** The last write, until it has ended. */
  write?: Promise<unknown> | undefined
  /** The last write, until it is sent. */
  waiting?: WaitingWrite | undefined
}

export class CallOrder {
  readonly batches = new Batches()
  readonly #entries: ClusterEntries
  /** The keys that have unfinished calls. */
  readonly #keys = new Map<string, KeyCalls>()
  /** The preceding clear, until it has ended. If it fails, so do the calls that wait for it, or they would pile up during an outage. */
  #clear: Prerequisite

  constructor(entries: ClusterEntries, clear?: Promise<void>) {
    this.#entries = entries
    this.#clear = clear
    if (clear) whenSettled(clear, () => (this.#clear = undefined))
  }

  async read(key: string): Promise<string | undefined> {
    if (this.#clear && !this.#keys.has(key)) return undefined
    const calls = this.#callsOn(key)
    const { waiting, write } = calls
    const send = (): Promise<string | undefined> => this.#entries.read(key)
    if (!waiting) return this.#start(key, calls, this.#turn(write ? [write] : []), send)
    const { latest } = waiting
    const { refusal } = await waiting.outcome
    return refusal && latest === waiting.latest ? undefined : liveValue(latest.value?.text)
  }

  /** @param value undefined deletes the entry */
  async write(key: string, value: StoredValue | undefined): Promise<WriteOutcome> {
    const calls = this.#callsOn(key)
    const own = { value }
    const previous = calls.waiting?.latest
    const write = calls.waiting ?? this.#addWrite(key, calls, own)
    write.latest = own
    const { existed, refusal } = await write.outcome
    return {
      existed: previous ? liveValue(previous.value?.text) !== undefined : existed,
      refusal: write.latest === own ? refusal : undefined,
    }
  }

  /** @returns the clear, and the order of the calls that are made after it */
  clear(prefix: string): { readonly done: Promise<void>; readonly next: CallOrder } {
    const earlierClear = this.#clear
    const send = (): Promise<void> => this.#entries.clear(prefix)
    const turn = (): Prerequisite => this.#turn(this.#unfinished())
    const ready =
      this.batches
        .ended()
        ?.then(turn)
        .then(() => earlierClear) ?? turn()
    const done = ready ? ready.then(send) : send()
    return { done, next: new CallOrder(this.#entries, done) }
  }

  /** Resolves when the calls that have been made so far have ended. */
  async allEnded(): Promise<void> {
    await Promise.allSettled([this.#clear, this.batches.ended(), ...this.#unfinished()])
  }

  /** Resolves when the writes and the batches that have been made so far have ended. */
  async writesEnded(): Promise<void> {
    await Promise.allSettled([
      this.#clear,
      this.batches.ended(),
      ...Array.from(this.#keys.values(), ({ write }) => write),
    ])
  }

  #addWrite(key: string, calls: KeyCalls, first: WaitingWrite['latest']): WaitingWrite {
    const turn = this.#turn([...calls.unfinished])?.finally(() => (calls.waiting = undefined))
    const send = (): Promise<WriteOutcome> =>
      this.#entries.write(key, (turn ? write.latest : first).value, { checksExistence: first.value === undefined })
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
    const call = turn ? turn.then(send) : send()
    calls.unfinished.add(call)
    whenSettled(call, () => {
      calls.unfinished.delete(call)
      if (calls.write === call) calls.write = undefined
      if (calls.unfinished.size === 0) this.#keys.delete(key)
    })
    return call
  }

  #callsOn(key: string): KeyCalls {
    return this.#keys.getOrInsertComputed(key, () => ({ unfinished: new Set() }))
  }

  #unfinished(): Promise<unknown>[] {
    return [...this.#keys.values()].flatMap(({ unfinished }) => [...unfinished])
  }
}

const whenSettled = (call: Promise<unknown>, run: () => void): void => void call.then(run, run)
