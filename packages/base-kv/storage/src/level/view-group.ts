/** The read views of one state of a database, and the undo log that they share. */
import { KvError } from '@base-kv/base'
import { keyText } from '../data/key-text.ts'
import type { EngineSlice } from '../engine.ts'
import { firstFrom } from '../first-from.ts'
import type { UndoLog } from './undo-log.ts'

export class ViewGroup {
  readonly log: UndoLog
  readonly views = new Set<{ readonly slices: readonly EngineSlice[] | undefined }>()
  /** Set once the log is no longer complete. It is set before the write that the log misses. */
  #failure: KvError | null = null
  #ended: Promise<void> | null = null
  readonly #onEnded: () => void
  #onClosed: (() => void) | null = null

  constructor(log: UndoLog, onEnded: () => void) {
    this.log = log
    this.#onEnded = onEnded
  }

  get isActive(): boolean {
    return this.#ended === null
  }

  /** @returns whether any open view may read a key */
  coverage(): (key: string) => boolean {
    const spans: [string, string][] = []
    for (const { slices } of this.views) {
      if (slices === undefined) return () => true
      for (const { start, end } of slices) spans.push([keyText(start), keyText(end)])
    }
    // The union of the spans, as alternating starts and ends.
    const bounds: string[] = []
    for (const [start, end] of spans.sort(([a], [b]) => (a < b ? -1 : Number(a > b)))) {
      const last = bounds.at(-1)
      if (last === undefined || last < start) bounds.push(start, end)
      else if (last < end) bounds[bounds.length - 1] = end
    }
    return (key) => {
      const at = firstFrom(bounds, key)
      return (bounds[at] === key ? at + 1 : at) % 2 === 1
    }
  }

  /** Waits until the group has ended, but at most `timeoutMs`. */
  whenClosed(timeoutMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, timeoutMs)
      this.#onClosed = () => {
        clearTimeout(timer)
        resolve()
      }
    })
  }

  throwIfFailed(): void {
    if (this.#failure !== null) throw this.#failure
  }

  /** Fails all further reads. The error is never Corrupt: a broken undo log says nothing about the replica. */
  abort(cause: unknown): KvError {
    const reason = cause instanceof Error ? cause.message : String(cause)
    const hint = "check the node's disk and its free space, then retry"
    this.#failure ??= new KvError('TryLater', `a long read was aborted: ${reason}`, { hint, cause })
    void this.end(this.#failure)
    return this.#failure
  }

  end(failure: KvError | null): Promise<void> {
    this.#failure ??= failure
    this.#ended ??= this.log.close().then(this.#onEnded)
    this.#onClosed?.()
    return this.#ended
  }
}
