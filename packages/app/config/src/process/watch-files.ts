import { createHash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import type { Timers } from '@base-kv/base/internal'

const POLL_MS = 1000

/**
 * Calls `reload` once after starting, and again whenever the files have changed and then stayed the same for a poll, so
 * that a half-written file is not loaded. Polling also follows the symbolic links that Kubernetes swaps.
 * @returns stops watching
 */
export function watchFiles(paths: readonly string[], timers: Timers, reload: () => Promise<void>): () => void {
  let [loaded, previous] = ['', '']
  let isStopped = false
  const poll = async (): Promise<void> => {
    const hash = createHash('sha256')
    for (const path of paths) hash.update(await readFile(path).catch(String))
    const current = hash.digest('hex')
    if (!isStopped && current === previous && current !== loaded) {
      loaded = current
      await reload()
    }
    previous = current
    if (!isStopped) cancel = timers.after(POLL_MS, () => void poll())
  }
  let cancel = timers.after(POLL_MS, () => void poll())
  return () => {
    isStopped = true
    cancel()
  }
}
