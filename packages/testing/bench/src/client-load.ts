/** A separate process that writes or reads through a system's Node client library, and prints the result as one line of JSON. */
import { keyAt } from './call-body.ts'
import { openLibrary } from './library.ts'
import { isValueFor, keyOf, uniform, valueFor } from './load/data-set.ts'
import { summarizeLatency, type LoadResult } from './load/generator.ts'
import type { Side } from './options.ts'

export interface ClientLoadOptions {
  /** base-kv by default. */
  readonly side?: Side
  readonly endpoints: readonly string[]
  readonly inFlight: number
  readonly warmUpSeconds: number
  readonly seconds: number
  /** The number of keys to choose among at random, or `new` for a new key with each put. */
  readonly keys: number | 'new'
  /** Separates the new keys of different measurements. */
  readonly mark?: string
  /** Gets the keys, which must exist, instead of putting them. */
  readonly reads?: boolean
}

export interface ClientLoadResult extends LoadResult {
  readonly firstFailure: string
  /** CPU time of this process after the warm-up. */
  readonly cpuSeconds: number
  /** All calls, including the warm-up's. The script of a baseline checkout prints the same name. */
  readonly puts: number
}

const READ_BACK_INTERVAL = 1_024
const FAILURES_MAX = 100

async function run(options: ClientLoadOptions): Promise<ClientLoadResult> {
  const { keys, mark = '' } = options
  const client = await openLibrary(options.side, options.endpoints)
  const latenciesMs: number[] = []
  const failures: string[] = []
  const toReadBack: Buffer[] = []
  let puts = 0
  const startMs = performance.now()
  const measureMs = startMs + options.warmUpSeconds * 1_000
  const endMs = measureMs + options.seconds * 1_000

  const worker = async (): Promise<void> => {
    while (performance.now() < endMs && failures.length < FAILURES_MAX) {
      const put = puts++
      const key = keys === 'new' ? keyAt(mark, put) : keyOf(uniform(keys))
      const sentMs = performance.now()
      try {
        if (!options.reads) await client.put(key, valueFor(key))
        else if (!(await client.get(key))) throw new Error(`key ${key.toString()} is missing`)
        const doneMs = performance.now()
        if (doneMs >= measureMs) latenciesMs.push(doneMs - sentMs)
        if (put % READ_BACK_INTERVAL === 0) toReadBack.push(key)
      } catch (thrown) {
        failures.push(String(thrown))
      }
    }
  }

  let cpu = process.cpuUsage()
  setTimeout(() => (cpu = process.cpuUsage()), measureMs - startMs)
  await Promise.all(Array.from({ length: options.inFlight }, worker))
  const seconds = (performance.now() - measureMs) / 1_000
  const { user, system } = process.cpuUsage(cpu)

  for (const key of toReadBack) {
    if (!isValueFor(key, await client.get(key))) failures.push(`acknowledged key ${key.toString()} cannot be read back`)
  }
  client.close()
  return {
    acknowledged: latenciesMs.length,
    failed: failures.length,
    firstFailure: failures[0] ?? '',
    seconds,
    ...summarizeLatency(latenciesMs),
    cpuSeconds: (user + system) / 1e6,
    puts,
  }
}

process.stdout.write(`${JSON.stringify(await run(JSON.parse(process.argv[2] ?? '') as ClientLoadOptions))}\n`)
