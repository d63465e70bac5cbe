/**
 * The values that keys had before they were first changed after some moment. The log is in memory until its owner spills
 * it to a temporary LevelDB database, which is never synced and never reopened.
 */
import { rm } from 'node:fs/promises'
import { compareKeys, contains, covers } from '@base-kv/base'
import { keyBytes, keyText } from '../data/key-text.ts'
import type { EngineSlice, Pair } from '../engine.ts'
import { firstFrom } from '../first-from.ts'
import type { PointReads } from '../point-reads.ts'
import {
  type DatabaseOptions,
  LevelDatabase,
  NO_VALUE,
  restAfter,
  type Run,
  type RunRequest,
} from './level-database.ts'

/** null if the key did not exist. */
export type OldValue = Uint8Array | null

/** Estimated memory of an entry besides its key and value. */
const ENTRY_OVERHEAD = 200
/** A spilled value begins with one of these. */
const ABSENT = Uint8Array.of(0)
const PRESENT = Uint8Array.of(1)

type Entry = readonly [key: Uint8Array, value: OldValue, ...unknown[]]

interface Entries {
  readonly pairs: readonly Entry[]
  readonly rest: EngineSlice | null
}

export class UndoLog {
  /** The estimated size of all entries, also the spilled ones. */
  bytes = 0
  memoryBytes = 0
  readonly #spillOptions: DatabaseOptions
  #values = new Map<string, OldValue>()
  #keys: string[] = []
  #isSorted = true
  #spilled: LevelDatabase | null = null
  #spilling: Promise<void> | null = null

  constructor(spillOptions: DatabaseOptions) {
    this.#spillOptions = spillOptions
  }

  writeLimit(): number {
    return this.#spilled?.writeLimit() ?? Infinity
  }

  /** @returns undefined if the key has not changed */
  get(key: string): OldValue | undefined {
    const value = this.#values.get(key)
    if (value !== undefined) return value
    const spilled = this.#spilled?.get(keyBytes(key))
    return spilled && decode(spilled)
  }

  /** Those of `keys` that `get` does not know. Not during a spill. */
  async unknown(keys: readonly string[], reads: PointReads): Promise<readonly string[]> {
    const notInMemory = keys.filter((key) => !this.#values.has(key))
    if (this.#spilled === null) return notInMemory
    const unknown: string[] = []
    await reads.each(this.#spilled, notInMemory.map(keyBytes), (value, key) => {
      if (value === undefined) unknown.push(keyText(key))
    })
    return unknown
  }

  /** Adds a key that `get` does not know. Not during a spill. */
  add(key: string, value: OldValue): void {
    this.#values.set(key, value)
    this.#keys.push(key)
    this.#isSorted = false
    const bytes = key.length + (value?.length ?? 0) + ENTRY_OVERHEAD
    this.bytes += bytes
    this.memoryBytes += bytes
  }

  /** Moves the entries in memory to disk. */
  spill(): Promise<void> {
    this.#spilling = this.#spill()
    return this.#spilling
  }

  /**
   * Turns a run of the current state into a run of the earlier state, which may be shorter or empty. Call it after `current`
   * was read: a write logs its keys before it starts, so every change that `current` shows is in the log by then.
   */
  async undo(request: RunRequest, current: Run): Promise<Run> {
    // Memory is read first, because a spill removes entries from it only after they are on disk.
    const sources: Entries[] = [current, this.#readMemory(request)]
    if (this.#spilled !== null) {
      const { pairs, rest } = await this.#spilled.readRun({ ...request, keysOnly: false, fillCache: false })
      sources.push({ pairs: pairs.map(([key, value]) => [key, decode(value)]), rest })
    }
    if (sources.slice(1).every(({ pairs }) => pairs.length === 0)) return current
    const { pairs, rest } = sources.reduce((under, over) => overlay(request.reverse, under, over))
    const existing = pairs.flatMap(([key, value]): Pair[] =>
      value ? [[key, request.keysOnly ? NO_VALUE : value]] : [],
    )
    return { pairs: existing, rest }
  }

  /** Frees the memory and deletes the files. Any that remain are deleted when the engine next opens. */
  async close(): Promise<void> {
    if (this.#spilling === null) return this.#clearMemory()
    await this.#spilling.catch(() => {})
    this.#clearMemory()
    await this.#spilled?.close().catch(() => {})
    await rm(this.#spillOptions.directory, { recursive: true, force: true }).catch(() => {})
  }

  async #spill(): Promise<void> {
    this.#spilled ??= await LevelDatabase.open(this.#spillOptions)
    const batch = this.#spilled.batch()
    for (const [key, value] of this.#values)
      batch.put(keyBytes(key), value === null ? ABSENT : Buffer.concat([PRESENT, value]))
    await batch.write({ sync: false })
    this.#clearMemory()
  }

  #clearMemory(): void {
    this.#values = new Map()
    this.#keys = []
    this.memoryBytes = 0
  }

  #readMemory(request: RunRequest): Entries {
    const { start, end, limit, reverse } = request
    if (!this.#isSorted) this.#keys.sort()
    this.#isSorted = true
    const from = firstFrom(this.#keys, keyText(start))
    const to = firstFrom(this.#keys, keyText(end))
    const keys = reverse
      ? this.#keys.slice(Math.max(from, to - limit), to).reverse()
      : this.#keys.slice(from, Math.min(to, from + limit))
    const pairs = keys.map((key): Entry => [keyBytes(key), this.#values.get(key) ?? null])
    const last = pairs.at(-1)
    return { pairs, rest: last !== undefined && to - from > limit ? restAfter(request, last[0]) : null }
  }
}

const decode = (spilled: Uint8Array): OldValue => (spilled[0] === ABSENT[0] ? null : spilled.subarray(1))

/** Merges two runs of one request, as far as both were read. `over` wins where both have a key. */
function overlay(reverse: boolean, under: Entries, over: Entries): Entries {
  const order = (a: Entry, b: Entry): number => (reverse ? compareKeys(b[0], a[0]) : compareKeys(a[0], b[0]))
  const pairs: Entry[] = []
  let at = 0
  for (const entry of over.pairs) {
    for (let next = under.pairs[at]; next && order(next, entry) <= 0; next = under.pairs[++at])
      if (order(next, entry) < 0) pairs.push(next)
    pairs.push(entry)
  }
  pairs.push(...under.pairs.slice(at))
  const rest = larger(under.rest, over.rest)
  return { pairs: rest === null ? pairs : pairs.filter(([key]) => !contains(rest, key)), rest }
}

/** Of two remainders of one request, one contains the other. */
const larger = (a: EngineSlice | null, b: EngineSlice | null): EngineSlice | null =>
  a === null || (b !== null && covers(b, a)) ? b : a
