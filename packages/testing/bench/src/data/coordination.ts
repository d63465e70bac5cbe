/** Lock handovers and a shared counter. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { SnapshotClient } from '@base-kv/client/internal'

/** Lets all waiters join the queue before the measurement begins. */
const QUEUEING_MS = 1_000

/** The mean time from one holder to the next, while `waiters` others stay queued: each holder queues again at once. */
export async function handoverMs(client: SnapshotClient, waiters: number, seconds: number): Promise<number> {
  const key = `lock-${waiters}`
  const first = await client.lock(key)
  const state = { handovers: 0, isRunning: true }
  const contenders = Array.from({ length: waiters + 1 }, async () => {
    while (state.isRunning) {
      await (await client.lock(key)).release()
      state.handovers++
    }
  })
  await sleep(QUEUEING_MS)
  await first.release()
  const startMs = performance.now()
  await sleep(seconds * 1_000)
  const meanMs = (performance.now() - startMs) / state.handovers
  state.isRunning = false
  await Promise.all(contenders)
  return meanMs
}

/** The inverse of the throughput, in microseconds, with one call in flight per client. */
export async function microsPerCall<T>(
  clients: readonly T[],
  seconds: number,
  call: (client: T) => Promise<unknown>,
): Promise<number> {
  const startMs = performance.now()
  let calls = 0
  await Promise.all(
    clients.map(async (client) => {
      for (; performance.now() - startMs < seconds * 1_000; calls++) await call(client)
    }),
  )
  return (1_000 * (performance.now() - startMs)) / calls
}
