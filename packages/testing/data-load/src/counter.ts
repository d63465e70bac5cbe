/** Increments of one key: each is applied once, and none is lost. */
import { KvError } from '@base-kv/base'
import type { Workload } from './workload.ts'

/** @returns a step that several workers run concurrently */
export function sharedCounter({ client, key, check }: Workload): () => Promise<void> {
  const name = key('counter')
  const seen = new Set<number>()
  let started = 0
  let highest = 0
  return async () => {
    const earlier = highest
    started++
    const value = await client.increment(name).catch((thrown: unknown) => {
      if (thrown instanceof KvError && thrown.applied === 'no') started--
      throw thrown
    })
    check(value > earlier && !seen.has(value), `an increment was lost: the counter is ${value} again`)
    check(value <= started, `the counter is ${value} after at most ${started} increments`)
    seen.add(value)
    highest = Math.max(highest, value)
  }
}
