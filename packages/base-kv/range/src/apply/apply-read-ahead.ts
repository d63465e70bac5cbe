/**
 * Loads what committed entries will read before they are applied. An entry is applied synchronously, so each of its reads from
 * the disk would block the node. Reading ahead changes no result, and replicas need not agree on it.
 */
import { KvError } from '@base-kv/base'
import { type Entry, EntryType } from '@base-kv/raft'
import type { RangeData, ReadAhead } from '@base-kv/storage'
import { decodeCommands, RangeCommand } from '../log/command-batch.ts'
import type { ReplicaContext } from '../replica-context.ts'
import type { ApplyQueue } from './apply-queue.ts'
import { type Peek, Rehearsal } from './rehearsal.ts'

/**
 * While reads are fast, one command is rehearsed for each this many bytes of commands. That notices an entry with many slow
 * reads after a few of them, and costs little for small commands.
 */
const SAMPLE_BYTES = 512
/** In an entry that names this many keys, a few commands also make their first dependent reads in advance. */
const MANY_KEYS = 128
const DEEP_COMMANDS = 16
const DEEP_READS = 64
/** Later entries are read ahead together with the next one, up to this many commands, so that small entries share the wait. */
const COMMANDS_AT_ONCE = 256
const ENTRIES_AT_ONCE = 256
/** Enough for a chain of four dependent reads, the last of which fans out to a thousand keys. */
const ROUNDS_MAX = 8

export class ApplyReadAhead {
  readonly #context: ReplicaContext
  readonly #queue: ApplyQueue
  /** The values for the entries up to `#lastIndex`. */
  #values: ReadAhead | null = null
  #lastIndex = 0
  /** Yields the keys that remain to be loaded for those entries, round by round. */
  #rounds: Iterator<readonly string[], void> | null = null
  #isLoading = false

  constructor(context: ReplicaContext, queue: ApplyQueue) {
    this.#context = context
    this.#queue = queue
  }

  /** Whether the queue's next entry can be applied now. If not, the replica is scheduled once that may have changed. */
  isReady(entry: Entry): boolean {
    if (this.#isLoading) return false
    if (entry.index > this.#lastIndex) this.#begin(entry)
    for (let round = this.#rounds?.next(); round?.done === false; round = this.#rounds?.next()) {
      const loading = this.#values?.load(round.value)
      if (!loading) continue
      this.#isLoading = true
      void loading.then(() => {
        this.#isLoading = false
        if (!this.#context.closed) this.#context.schedule()
        return undefined
      })
      return false
    }
    this.#rounds = null
    return true
  }

  /** Runs `apply` for an entry that is ready. */
  use<T>(entry: Entry, apply: () => T): T {
    const values = this.#values
    if (entry.index >= this.#lastIndex) this.#values = null
    return values ? values.use(apply) : apply()
  }

  /** A snapshot has replaced the data. */
  reset(): void {
    this.#values = this.#rounds = null
    this.#lastIndex = 0
  }

  #begin(entry: Entry): void {
    const { data } = this.#context.machine
    this.reset()
    if (!data || (!data.areReadsSlow && entry.data.length < SAMPLE_BYTES)) return
    this.#lastIndex = entry.index
    this.#values = data.readAhead()
    this.#rounds = this.#keysToLoad(entry, data, this.#values)
  }

  *#keysToLoad(entry: Entry, data: RangeData, values: ReadAhead): Generator<readonly string[], void> {
    if (!data.areReadsSlow) yield* this.#sample(entry, data, values)
    if (!data.areReadsSlow) return
    let unfinished: Rehearsal[] = []
    for (const next of this.#queue.upcoming(ENTRIES_AT_ONCE)) {
      if (unfinished.length >= COMMANDS_AT_ONCE) break
      unfinished = unfinished.concat(this.#rehearsals(next, 0).rehearsals)
      this.#lastIndex = next.index
    }
    const peek: Peek = (key, mayOmitValue) =>
      values.has(key) ? values.use(() => data.getStored('user', key, mayOmitValue)) : null
    for (let round = 0; round < ROUNDS_MAX && unfinished.length > 0; round++) {
      const missing = unfinished.map((rehearsal) => rehearsal.run(peek))
      unfinished = unfinished.filter((_, at) => missing[at]?.length)
      yield missing.flat()
    }
  }

  /** Makes some of the entry's reads in advance, which shows whether they are slow. */
  *#sample(entry: Entry, data: RangeData, values: ReadAhead): Generator<readonly string[], void> {
    const { rehearsals, skipped } = this.#rehearsals(entry, SAMPLE_BYTES)
    const named = rehearsals.flatMap((rehearsal) => rehearsal.run(() => null))
    if (named.length > 0) yield named
    if (named.length + skipped < MANY_KEYS) return
    // The named keys, such as busy sessions, may be in memory, while the keys that they lead to are not.
    const peek: Peek = (key, mayOmitValue) =>
      data.areReadsSlow ? null : values.use(() => data.getStored('user', key, mayOmitValue))
    const chosen = rehearsals.slice(0, DEEP_COMMANDS)
    for (const rehearsal of chosen) rehearsal.run(peek, DEEP_READS / chosen.length)
  }

  /** Chooses one of the entry's reading commands for each `everyBytes` of them, or with 0 all. */
  #rehearsals(entry: Entry, everyBytes: number): { readonly rehearsals: Rehearsal[]; skipped: number } {
    const { state } = this.#context.machine
    const { coprocessor } = this.#context.host
    const found = { rehearsals: [] as Rehearsal[], skipped: 0 }
    if (entry.type !== EntryType.command || !state) return found
    const deps = { coprocessor, range: { boundary: state.boundary, level: state.level, floor: state.floor } }
    let bytes = 0
    const isChosen = (kind: number, bodyBytes: number): boolean => {
      if (kind >= RangeCommand.confirmEpoch || !coprocessor.mayRead?.(kind)) return false
      bytes += bodyBytes
      const isDue = bytes >= everyBytes
      if (isDue) bytes = 0
      else found.skipped++
      return isDue
    }
    try {
      decodeCommands(entry.data, (kind, body) => found.rehearsals.push(new Rehearsal(kind, body, deps)), isChosen)
    } catch (thrown) {
      // A corrupt entry is reported when it is applied.
      if (!(thrown instanceof KvError)) throw thrown
    }
    return found
  }
}
