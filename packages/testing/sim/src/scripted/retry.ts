import { KvError } from '@base-kv/base'
import { sleep } from './simulation.ts'

/** What a request can meet while leaders and boundaries change. */
const TRANSIENT: ReadonlySet<string> = new Set(['TryLater', 'BadVersion', 'OutcomeUnknown', 'Unreachable'])
const TIMEOUT_MS = 60_000
const PAUSE_MS = 5

/** Repeats an idempotent request after a transient error. Any other error fails the script. */
export async function retry<T>(what: string, attempt: () => Promise<T>): Promise<T> {
  for (const startMs = performance.now(); ; await sleep(PAUSE_MS)) {
    try {
      return await attempt()
    } catch (thrown) {
      if (!(thrown instanceof KvError && TRANSIENT.has(thrown.code))) throw thrown
      if (performance.now() - startMs > TIMEOUT_MS) throw new Error(`timed out: ${what}; last error: ${thrown.message}`)
    }
  }
}
