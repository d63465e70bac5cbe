/** Measures how long the event loop of a server stalls. The product has no metric for that, so the server preloads a probe. */
import { connect } from 'node:net'
import { text } from 'node:stream/consumers'

/** An abstract socket of Linux, which ends with its process. The PID follows. */
const SOCKET_PREFIX = '\0base-kv-bench-stalls-'
/** The interval of the probe's timer, and therefore the shortest stall that it reports. */
const RESOLUTION_MS = 10

/** JavaScript, because loading TypeScript would add a compiler to the server's memory. */
const PROBE = `
import { createServer } from 'node:net'
import { monitorEventLoopDelay } from 'node:perf_hooks'
import { isMainThread } from 'node:worker_threads'
if (isMainThread) {
  const delays = monitorEventLoopDelay({ resolution: ${RESOLUTION_MS} })
  delays.enable()
  const reply = (socket) => {
    socket.on('error', () => {}).end(String(delays.max / 1e6))
    delays.reset()
  }
  createServer(reply).listen(${JSON.stringify(SOCKET_PREFIX)} + process.pid).unref()
}`

/** The environment of a server that `takeLongestStallMs` can ask. */
export const withStallProbe = { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(PROBE)}` } as const

/** @returns the longest interval between two ticks of the probe's timer since the previous call */
export async function takeLongestStallMs(pid: number): Promise<number> {
  return Number(await text(connect(`${SOCKET_PREFIX}${pid}`)))
}
