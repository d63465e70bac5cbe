/** The reader that a coprocessor gets for one query, and the point reads that it shares with the writer. */
import type { Boundary } from '@base-kv/base'
import { isPlain, type Key, type RangeData, type RangeView, type StoredValue } from '@base-kv/storage'
import { changedMeanwhile } from '../refusals.ts'
import type { RangeReader } from './coprocessor.ts'
import type { LoadWindow } from '../load/load-window.ts'
import { meteredView } from '../load/metered-view.ts'
import { RequestUsage } from '../load/request-usage.ts'

/** Accessors for the replica's current state, which splits, merges and snapshots replace. */
export interface StateAccess {
  boundary(): Boundary
  level(): number
  floor(): number
  data(): RangeData
}

/** What the queries between two resets share. */
export interface QuerySource {
  readonly state: StateAccess
  readonly window: LoadWindow
  isCurrent(): boolean
  notified(usage: RequestUsage): void
}

/**
 * Fails with BadVersion after the next reset. A query that continued across a split or merge could miss keys or return them
 * twice, so it is retried instead.
 */
export class QueryReader implements Required<RangeReader> {
  readonly #source: QuerySource
  readonly #usage: RequestUsage | null

  /** @param usage null for a background query, whose reads are not load */
  constructor(source: QuerySource, usage: RequestUsage | null) {
    this.#source = source
    this.#usage = usage
  }

  get boundary(): Boundary {
    return this.#current().boundary()
  }

  get level(): number {
    return this.#source.state.level()
  }

  get floor(): number {
    return this.#source.state.floor()
  }

  get(key: Key): Uint8Array | undefined {
    return meteredGet(this.#current().data(), key, this.#source.window, this.#usage)
  }

  getStored(key: Key, mayOmitValue?: boolean): StoredValue | undefined {
    return meteredGetStored(this.#current().data(), key, this.#source.window, this.#usage, mayOmitValue)
  }

  get areReadsSlow(): boolean {
    return this.#source.state.data().areReadsSlow
  }

  whenLoaded<T>(keys: readonly Key[], read: () => T | Promise<T>): T | Promise<T> {
    const data = this.#current().data()
    // Many keys may turn out to be slow on the way.
    const values = keys.length > 1 || data.areReadsSlow ? data.readAhead() : undefined
    if (!values) return read()
    const loading = values.load(keys)
    if (!loading) return values.use(read)
    return loading.then(() => {
      this.#current()
      return values.use(read)
    })
  }

  readView(span?: Boundary): RangeView {
    const view = this.#current().data().readView(span)
    return this.#usage ? meteredView(view, this.#source.window, this.#usage) : view
  }

  needs(span: Boundary): void {
    if (this.#usage) this.#usage.span = span
  }

  notified(span: Boundary, bytes: number): void {
    if (!this.#source.isCurrent()) return
    const usage = new RequestUsage()
    usage.got(0, bytes)
    usage.span = span
    this.#source.notified(usage)
  }

  #current(): StateAccess {
    if (!this.#source.isCurrent()) throw changedMeanwhile()
    return this.#source.state
  }
}

/** @param usage null if the read is not load */
export function meteredGet(
  data: RangeData,
  key: Key,
  window: LoadWindow,
  usage: RequestUsage | null,
): Uint8Array | undefined {
  if (usage === null) return data.get('user', key)
  const isSampled = window.reads()
  const value = data.get('user', key)
  if (isSampled) window.accessed(key)
  const bytes = key.length + (value?.length ?? 0)
  window.got(bytes)
  usage.read(key, bytes)
  return value
}

/** @param usage null if the read is not load */
export function meteredGetStored(
  data: RangeData,
  key: Key,
  window: LoadWindow,
  usage: RequestUsage | null,
  mayOmitValue?: boolean,
): StoredValue | undefined {
  if (usage === null) return data.getStored('user', key, mayOmitValue)
  const isSampled = window.reads()
  const stored = data.getStored('user', key, mayOmitValue)
  if (isSampled) window.accessed(key)
  const bytes = key.length + (stored ? (isPlain(stored) ? stored : stored.value).length : 0)
  window.got(bytes)
  usage.read(key, bytes)
  return stored
}
