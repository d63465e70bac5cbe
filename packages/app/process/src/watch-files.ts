import { createHash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import type { Timers } from '@base-kv/base'

const POLL_MS = 1000

export interface FollowedFiles {
  /** Loads the files without waiting for a poll. */
  reload(): void
  stop(): void
}

/**
 * Calls `load` once after starting, and again whenever the files have changed and then stayed the same for a poll, so
 * that a half-written file is not loaded. Polling also follows the symbolic links that Kubernetes swaps.
 * @param load resolves to whether it succeeded. If not, it is repeated at every poll, because it may depend on other files
 * or on the time. Calls never overlap.
 */
export function followFiles(paths: readonly string[], timers: Timers, load: () => Promise<boolean>): FollowedFiles {
  let loaded = ''
  let previous = ''
  let isStopped = false
  let isPolling = false
  let isRequested = false
  const poll = async (): Promise<void> => {
    isPolling = true
    const hash = createHash('sha256')
    for (const path of paths) hash.update(await readFile(path).catch(String))
    const current = hash.digest('hex')
    if (!isStopped && (isRequested || (current === previous && current !== loaded))) {
      isRequested = false
      loaded = (await load()) && current === previous ? current : ''
    }
    previous = current
    isPolling = false
    if (!isStopped) cancel = timers.after(isRequested ? 0 : POLL_MS, () => void poll())
  }
  let cancel = timers.after(POLL_MS, () => void poll())
  return {
    reload() {
      isRequested = true
      if (isPolling) return
      cancel()
      void poll()
    },
    stop() {
      isStopped = true
      cancel()
    },
  }
}

/** Repeats the last result or error while the text stays the same, so that retrying a large file costs little. */
export function parseOnChange<T>(parse: (text: string) => T): (text: string) => Promise<T> {
  let last: { readonly text: string; readonly result: Promise<T> } | undefined
  return (text) => {
    if (last?.text !== text) last = { text, result: Promise.resolve(text).then(parse) }
    return last.result
  }
}
