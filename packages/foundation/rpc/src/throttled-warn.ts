import type { Log, LogFields } from '@base-kv/base'

const WINDOW_MS = 60_000
const LINES_PER_WINDOW_MAX = 50

/** For warnings that a remote party can cause at will: each distinct line once a minute, and at most 50 lines a minute. */
export function throttledWarn(log: Log): (message: string, fields: LogFields) => void {
  const logged = new Set<string>()
  let windowEnd = 0
  return (message, fields) => {
    if (performance.now() >= windowEnd) {
      logged.clear()
      windowEnd = performance.now() + WINDOW_MS
    }
    if (logged.size >= LINES_PER_WINDOW_MAX) return
    const line = message + JSON.stringify(fields)
    if (logged.has(line)) return
    logged.add(line)
    log.warn(message, fields)
  }
}
