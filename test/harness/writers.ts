/** Continuous writers, each with its own keys, and a check of what a reader must find afterwards. */
import { setTimeout as sleep } from 'node:timers/promises'
import { toKvError } from '@base-kv/base'
import type { SnapshotClient } from '@base-kv/client/internal'

export interface Writers {
  /** Key → the newest value that was acknowledged. */
  readonly acknowledged: ReadonlyMap<string, string>
  readonly unknownCount: number
  /** The errors of all failed writes, whether their outcome is known or not. */
  readonly failures: readonly string[]
  stop(): Promise<void>
  /** Describes each acknowledged write that a linearizable scan lacks. */
  missing(client: SnapshotClient): Promise<string[]>
}

const KEYS_EACH = 50

/** `pauseMs` is each writer's pause after a write. */
export function startWriters(client: SnapshotClient, { count = 16, pauseMs = 0 } = {}): Writers {
  const acknowledged = new Map<string, string>()
  // A write with unknown outcome may show up, until a later one of the same key is acknowledged.
  const possible = new Map<string, Set<string>>()
  const failures: string[] = []
  let unknownCount = 0
  let running = true

  const write = async (number: number): Promise<void> => {
    for (let sequence = 0; running; sequence++) {
      const key = `writers/${number}/${sequence % KEYS_EACH}`
      const value = `${number}:${sequence}`
      if (pauseMs > 0) await sleep(pauseMs)
      try {
        await client.put(key, value)
        acknowledged.set(key, value)
        possible.delete(key)
      } catch (thrown) {
        failures.push(String(thrown))
        if (toKvError(thrown).applied === 'no') continue
        unknownCount++
        possible.set(key, (possible.get(key) ?? new Set()).add(value))
      }
    }
  }
  const all = Array.from({ length: count }, (_, number) => write(number))

  return {
    acknowledged,
    failures,
    get unknownCount() {
      return unknownCount
    },
    async stop() {
      running = false
      await Promise.all(all)
    },
    async missing(reader) {
      const found = new Map<string, string>()
      for await (const { key, value } of reader.scan({ prefix: 'writers/' })) {
        found.set(Buffer.from(key).toString(), Buffer.from(value).toString())
      }
      return [...acknowledged].flatMap(([key, value]) => {
        const there = found.get(key)
        const fine = there === value || (there !== undefined && possible.get(key)?.has(there))
        return fine ? [] : [`${key}: acknowledged ${value}, found ${there ?? 'nothing'}`]
      })
    },
  }
}
