/** One read view: the current state of the database with its group's undo log applied. */
import { assert, covers, keyAfter, KvError } from '@base-kv/base'
import { keyText } from '../data/key-text.ts'
import type { EngineIterator, EngineSlice, EngineView, IterateOptions } from '../engine.ts'
import type { Gaps } from './gaps.ts'
import type { LevelDatabase, Run, RunRequest } from './level-database.ts'
import { RunIterator, type SizeEstimate } from './run-iterator.ts'
import type { OldValue } from './undo-log.ts'
import type { ViewGroup } from './view-group.ts'

export interface LevelViewDeps {
  readonly group: ViewGroup
  readonly database: LevelDatabase
  readonly gaps: Gaps
  readonly estimate: SizeEstimate
}

export class LevelView implements EngineView {
  readonly slices: readonly EngineSlice[] | undefined
  readonly #deps: LevelViewDeps
  readonly #iterators = new Set<EngineIterator>()
  #closed: Promise<void> | null = null

  constructor(slices: readonly EngineSlice[] | undefined, deps: LevelViewDeps) {
    this.slices = slices
    this.#deps = deps
    deps.group.views.add(this)
  }

  get undoLog(): { readonly bytes: number } {
    return this.#deps.group.log
  }

  get(key: Uint8Array): Uint8Array | undefined {
    const old = this.#oldValue(key)
    return old === undefined ? this.#deps.database.get(key) : (old ?? undefined)
  }

  async load(key: Uint8Array): Promise<Uint8Array | undefined> {
    const current = await this.#deps.database.load(key)
    // A write logs its keys before it starts, so a change that `current` shows is in the log by now.
    const old = this.#oldValue(key)
    return old === undefined ? current : (old ?? undefined)
  }

  iterate(options: IterateOptions): EngineIterator {
    this.#requireReadable(options)
    const iterator: EngineIterator = new RunIterator(options, {
      estimate: this.#deps.estimate,
      readRun: (request) => this.#readRun(request),
      onClose: () => this.#iterators.delete(iterator),
    })
    this.#iterators.add(iterator)
    return iterator
  }

  close(): Promise<void> {
    this.#closed ??= this.#close()
    return this.#closed
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** @returns undefined if the key has not changed since the view opened */
  #oldValue(key: Uint8Array): OldValue | undefined {
    const { group } = this.#deps
    this.#requireReadable({ start: key, end: keyAfter(key) })
    let old: OldValue | undefined
    try {
      old = group.log.get(keyText(key))
    } catch (thrown) {
      throw group.abort(thrown)
    }
    group.throwIfFailed()
    return old
  }

  #requireReadable(keys: EngineSlice): void {
    if (this.#closed !== null) throw new KvError('StorageFailed', 'the read view is closed')
    assert(this.slices?.some((slice) => covers(slice, keys)) ?? true, 'a view reads only the slices that it named')
  }

  async #readRun(request: RunRequest): Promise<Run> {
    const { group, gaps } = this.#deps
    const current = await gaps.readRun(request)
    const run = await group.log.undo(request, current).catch((thrown: unknown) => {
      throw group.abort(thrown)
    })
    group.throwIfFailed()
    return run
  }

  /** The view stays in its group until its reads have ended, because they need the log. */
  async #close(): Promise<void> {
    const { group } = this.#deps
    await Promise.all([...this.#iterators].map((iterator) => iterator.close()))
    group.views.delete(this)
    if (group.views.size === 0) await group.end(null)
  }
}
