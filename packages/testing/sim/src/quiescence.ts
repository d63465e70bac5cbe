import { realTime } from './process-time.ts'

const CALLBACKS = 100
let callbacksLeft = 0
let waiting: (() => void) | null = null

/**
 * Resolves when no microtask is left. Node drains the microtasks between two immediates, so these are requested in bulk:
 * requesting one at a time would cost an event-loop tick each, with a poll for I/O.
 */
export function quiescence(): Promise<void> {
  return new Promise((resolve) => {
    waiting = resolve
    if (callbacksLeft > 0) return
    callbacksLeft = CALLBACKS
    for (let left = CALLBACKS; left > 0; left--) realTime.soon(onImmediate)
  })
}

function onImmediate(): void {
  callbacksLeft--
  const resolve = waiting
  waiting = null
  resolve?.()
}
