/**
 * The bystanders of `--suite fleet`. They have a thread of their own, so that the devices' sockets do not delay them.
 * It sends a report once they run, and another for each message from its parent.
 */
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { parentPort, workerData } from 'node:worker_threads'
import { openClient } from '@base-kv/client/internal'
import { connect } from '../mqtt/mqtt-load.ts'

const PAUSE_MS = 50
const TIMEOUT_MS = 30_000

export interface BystanderOptions {
  readonly endpoints: readonly string[]
  readonly brokerPort: number
}

/** Since the previous report. A call in flight counts with its time so far. */
export interface BystanderFigures {
  readonly slowestMs: number
  readonly failed: number
}

export type BystanderReport = Readonly<Record<'puts' | 'messages', BystanderFigures>>

/** @returns a function that reports and resets the figures */
function repeat(call: () => Promise<unknown>): () => BystanderFigures {
  let [slowestMs, failed] = [0, 0]
  let startMs: number | null = null
  const noteTime = (): void =>
    void (slowestMs = Math.max(slowestMs, startMs === null ? 0 : performance.now() - startMs))
  const loop = async (): Promise<never> => {
    for (; ; await sleep(PAUSE_MS)) {
      startMs = performance.now()
      await call().catch(() => failed++)
      noteTime()
      startMs = null
    }
  }
  void loop()
  return () => {
    noteTime()
    const figures = { slowestMs, failed }
    slowestMs = failed = 0
    return figures
  }
}

const { endpoints, brokerPort } = workerData as BystanderOptions
const store = openClient({ endpoints, timeoutMs: TIMEOUT_MS })
await store.put('bystander', 'value')
const arrivals = new EventTarget()
const subscriber = await connect(brokerPort, 'monitor', () => {})
subscriber.on('message', (_topic, payload) => arrivals.dispatchEvent(new Event(String(payload))))
await subscriber.subscribeAsync('clock', { qos: 1 })
const publisher = await connect(brokerPort, 'clock')
let sent = 0

const puts = repeat(() => store.put('bystander', 'value'))
const messages = repeat(() => {
  const payload = String(sent++)
  publisher.publish('clock', payload, { qos: 1 })
  return once(arrivals, payload, { signal: AbortSignal.timeout(TIMEOUT_MS) })
})
const report = (): void => parentPort?.postMessage({ puts: puts(), messages: messages() } satisfies BystanderReport)
parentPort?.on('message', report)
report()
