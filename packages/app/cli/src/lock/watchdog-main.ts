/**
 * A process that ends the command of `base-kv lock` before the lock can expire, if `base-kv` is killed or stopped and
 * cannot do so itself. It has a session of its own, and `base-kv` kills it once the command has ended.
 */
import { createInterface } from 'node:readline'
import { ProcessTree } from './process-tree.ts'
import { KILL_AFTER_MS, systemMs, type WatchdogMessage } from './watchdog-protocol.ts'

const CHECK_MS = 25

let latest: WatchdogMessage | undefined
let isOrphan = false

// Service managers signal every process of a unit.
for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP', 'SIGQUIT'] as const) process.on(signal, () => {})
createInterface({ input: process.stdin })
  .on('line', (line) => (latest = JSON.parse(line) as WatchdogMessage))
  .on('close', () => (isOrphan = true))

const timer = setInterval(() => {
  // Waiting messages are read first, in case this process was the one that stalled.
  setImmediate(check)
}, CHECK_MS)

function check(): void {
  if (!isOrphan && systemMs() < (latest?.terminateAtMs ?? Infinity)) return
  clearInterval(timer)
  if (!latest) process.exit(0)
  const killAtMs = Math.min(latest.killAtMs, systemMs() + KILL_AFTER_MS)
  void new ProcessTree(latest.root).end(() => systemMs() >= killAtMs).then(() => process.exit(0))
}
