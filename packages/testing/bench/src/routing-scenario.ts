/** How evenly the nodes share the work of matching MQTT topics against subscriptions. */
import { assert } from '@base-kv/base'
import { Routes } from '@base-kv/state-client'
import { openClient } from '@base-kv/client/internal'
import { uniform } from './load/data-set.ts'
import type { OurSystem } from './our-cluster.ts'
import { cpuSeconds } from './process-stat.ts'

const TENANT = 'bench'
const FILTERS = 1_000
const RECEIVERS_PER_FILTER = 10
const IN_FLIGHT = 64
const SUBSCRIBE_EVERY_MATCHES = 500
const WARM_UP_MS = 10_000
const MEASURE_MS = 20_000

/**
 * Matches random topics while subscriptions change.
 * @param isSpread false sends every match to the leader
 * @returns the busiest node's CPU time, relative to the mean
 */
export async function measureRouting({ endpoints, nodes }: OurSystem, isSpread: boolean): Promise<number> {
  using client = openClient({ endpoints, storeName: 'dist.worker', timeoutMs: 30_000 })
  const routes = new Routes({
    call: (call) => client.call(isSpread ? call : { ...call, anyReplica: false }),
    boundaryOf: (key) => client.boundaryOf(key),
    wallMs: Date.now,
  })
  let incarnation = 0
  const subscribe = (site: number): Promise<unknown> =>
    routes.add({
      tenant: TENANT,
      routes: Array.from({ length: RECEIVERS_PER_FILTER }, (_, receiver) => ({
        filter: `site/${site}/+`,
        receiver: `r${receiver}`,
        incarnation: ++incarnation,
      })),
    })
  await Promise.all(Array.from({ length: FILTERS }, (_, site) => subscribe(site)))

  let matches = 0
  const matchUntil = async (endMs: number): Promise<void> => {
    while (performance.now() < endMs) {
      if (++matches % SUBSCRIBE_EVERY_MATCHES === 0) await subscribe(uniform(FILTERS))
      const reply = await routes.match({ tenant: TENANT, topics: [`site/${uniform(FILTERS)}/status`] })
      assert(reply.routes?.length === RECEIVERS_PER_FILTER, 'a topic has all its receivers')
    }
  }
  const run = (forMs: number): Promise<unknown> =>
    Promise.all(Array.from({ length: IN_FLIGHT }, () => matchUntil(performance.now() + forMs)))
  await run(WARM_UP_MS)
  const before = nodes.map(({ pid }) => cpuSeconds(pid))
  await run(MEASURE_MS)
  const used = nodes.map(({ pid }, at) => cpuSeconds(pid) - (before[at] as number))
  return (Math.max(...used) * used.length) / used.reduce((sum, seconds) => sum + seconds)
}
