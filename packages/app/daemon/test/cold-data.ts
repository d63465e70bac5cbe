/** Complete nodes with data that has left their caches. */
import { expect, jest } from '@jest/globals'
import { noBalancers, type NodeCluster, sleep, startNodes } from '@base-kv/sim/nodes'

const MISS_MS = 2
/** Reading `COUNT` keys on the event loop takes five times as long. */
const BLOCKED_MS_MAX = 100
export const COUNT = 250

export const times = <T>(make: (at: number) => T): T[] => Array.from({ length: COUNT }, (_, at) => make(at))
export const keys = times((at) => `key/${1_000 + at}`)

export const start = (...stores: string[]) =>
  startNodes(3, { isSteady: true, settings: { ...noBalancers, stores: ['kv.store', ...stores] } })

/** Runs `work` once the written data has left every cache. */
export async function onColdData<T>({ nodes }: NodeCluster, work: () => Promise<T>, coolingMs = 3_000): Promise<T> {
  await sleep(coolingMs)
  let blockedMs = 0
  for (const { disk, machine } of nodes) {
    disk.slowReads(MISS_MS, 0)
    const block = machine.block.bind(machine)
    jest.spyOn(machine, 'block').mockImplementation((durationMs) => {
      block(durationMs)
      blockedMs = Math.max(blockedMs, machine.aheadMs)
    })
  }
  const startMs = performance.now()
  const result = await work()
  const tookMs = performance.now() - startMs
  // The followers apply with the next heartbeat.
  await sleep(500)
  expect(blockedMs).toBeGreaterThan(0)
  expect(blockedMs).toBeLessThan(BLOCKED_MS_MAX)
  expect(tookMs).toBeLessThan((COUNT * MISS_MS) / 2)
  return result
}

export async function startFilled(lifetime = {}) {
  const c = await start()
  const { revision } = await c.client.txn({ writes: keys.map((key) => ({ put: { key, value: '1', ...lifetime } })) })
  return { c, client: c.client, revision }
}
