import { createHook } from 'node:async_hooks'
import { currentSimulation, withTimeStopped } from '@base-kv/sim/stores'

const FILE_REQUESTS = new Set(['FSREQPROMISE', 'FSREQCALLBACK', 'FILEHANDLECLOSEREQ'])

/**
 * Stops simulated time while a call of `node:fs/promises` is pending, for the rest of the test. Backup and restore
 * alternate between real files and simulated stores, so `withTimeStopped` cannot wrap them as a whole.
 */
export function stopTimeDuringFileIo(): void {
  const pending = new Map<number, () => void>()
  const hook = createHook({
    init(id, type) {
      if (FILE_REQUESTS.has(type)) void withTimeStopped(() => new Promise<void>((resolve) => pending.set(id, resolve)))
    },
    after(id) {
      pending.get(id)?.()
      pending.delete(id)
    },
  }).enable()
  currentSimulation().defer(() => hook.disable())
}
