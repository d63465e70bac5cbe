/** Sweeps, splits, merges and leadership transfers between and during the calls of a test. */
import type { RangeId } from '@base-kv/base'
import { bytes, lead, mergeAt, retry, startKeys, text } from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import type { ServiceCluster } from './service-cluster.ts'
import { executeSweep, FIRST_KEY, sweepStep } from './sweep.ts'

const RANGES_MAX = 4
const ROUNDS_PER_CHANGE = 6

/** @param splitKeys must be valid UTF-8 */
export function backgroundWork(service: ServiceCluster, splitKeys: readonly Uint8Array[]) {
  const { cluster, node } = service
  const { random } = cluster
  const count = { steps: 0, passes: 0, splits: 0, merges: 0, transfers: 0 }
  const sweeps: Promise<void>[] = []
  const nextKeys = new Map<RangeId, Uint8Array>()
  let round = 0

  async function sweep(): Promise<void> {
    const { id, boundary } = random.pick([...node.store.ranges])
    const from = nextKeys.get(id) ?? boundary?.start ?? FIRST_KEY
    nextKeys.delete(id)
    const reply = await sweepStep(service, from)
    count.steps++
    if (reply.next.length > 0) nextKeys.set(id, reply.next)
    else count.passes++
    await executeSweep(service, reply)
  }

  async function splitOrMerge(): Promise<void> {
    const starts = startKeys(node).slice(1)
    if (random.below(RANGES_MAX - 1) < starts.length) {
      const start = random.pick(starts)
      await mergeAt(cluster, start)
      await until('the first store has merged', () => !startKeys(node).includes(start))
      count.merges++
    } else {
      await service.split(random.pick(splitKeys.filter((key) => !starts.includes(text(key)!))))
      count.splits++
    }
  }

  async function transfer(): Promise<void> {
    const key = bytes(random.pick(startKeys(node)))
    await lead(cluster, key, random.pick(cluster.others((await cluster.leaderOf(key)).node)))
    count.transfers++
  }

  return {
    count,
    /** Resolves when boundaries and leaders are stable. The sweeps that it starts run on. */
    async nextRound(): Promise<void> {
      if (++round % ROUNDS_PER_CHANGE === 0) await (round % (2 * ROUNDS_PER_CHANGE) ? splitOrMerge() : transfer())
      for (let left = random.below(4); left > 0; left--) sweeps.push(retry('a sweep', sweep))
    },
    async finish(): Promise<void> {
      await Promise.all(sweeps)
    },
  }
}
