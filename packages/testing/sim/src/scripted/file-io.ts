import { createHook } from 'node:async_hooks'
import { currentSimulation, withTimeStopped } from './simulation.ts'

const FILE_REQUESTS = new Set(['FSREQPROMISE', 'FSREQCALLBACK', 'FILEHANDLECLOSEREQ'])

/**
 * Stops simulated time while a call of `node:fs/promises` is pending, until the result is disposed or the test ends.
 * Backup and restore alternate between real files and simulated stores, so `withTimeStopped` cannot wrap them as a whole.
 */
export function stopTimeDuringFileIo(): Disposable {
  const pending = new Map<number, () => void>()
  let isDisposed = false
  const hook = createHook({
    init(id, type) {
      if (!isDisposed && FILE_REQUESTS.has(type))
        void withTimeStopped(() => new Promise<void>((resolve) => pending.set(id, resolve)))
    },
    after(id) {
      pending.get(id)?.()
      pending.delete(id)
      if (isDisposed && pending.size === 0) hook.disable()
    },
  }).enable()
  currentSimulation().defer(() => hook.disable())
  return {
    [Symbol.dispose]() {
      isDisposed = true
      if (pending.size === 0) hook.disable()
    },
  }
}
