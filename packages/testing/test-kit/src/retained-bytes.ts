import { getHeapStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

/**
 * Passes 2,000 values of 8 kB to `use`, 16 MB in all, and returns how many bytes survive a young-generation collection.
 * Whatever exists before the call is first moved to the old generation, as in a process that has run for a while.
 */
export function retainedBytes(use: (value: number[], index: number) => void): number {
  setFlagsFromString('--expose-gc')
  const collect = runInNewContext('gc') as (options?: { type: 'minor' }) => void
  const value = Array.from({ length: 1_000 }, () => 0.5)
  collect()
  collect()
  const before = getHeapStatistics().used_heap_size
  for (let index = 0; index < 2_000; index++) use(value.slice(), index)
  collect({ type: 'minor' })
  return getHeapStatistics().used_heap_size - before
}
