/** Snapshots beside plain scans and writers, and two groups of writers on one hot key. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { SnapshotClient } from '@base-kv/client/internal'

export const SNAPSHOT_KEYS = 100_000
export const SNAPSHOT_RANGES = 8
export const SNAPSHOTS_PER_SECOND = 10
const GROUP_WORKERS = 24

/** The mean time to read every key. */
export async function fullScanMs(client: SnapshotClient, snapshot: boolean, seconds: number): Promise<number> {
  const startMs = performance.now()
  let scans = 0
  for (; performance.now() - startMs < seconds * 1_000; scans++) {
    let keys = 0
    for await (const page of client.scanPages({}, { snapshot })) keys += page.length
    if (keys < SNAPSHOT_KEYS) throw new Error(`a scan returned ${keys} keys`)
  }
  return (performance.now() - startMs) / scans
}

/** Runs `work` while snapshots of all keys are opened at a fixed rate. Each reads 100 keys and is closed. */
export async function besideSnapshots<T>(client: SnapshotClient, work: () => Promise<T>): Promise<T> {
  const read = async (): Promise<void> => {
    await using snapshot = await client.snapshot()
    for await (const _ of snapshot.scanPages({ limit: 100 }));
  }
  const reads: Promise<void>[] = []
  const timer = setInterval(() => {
    const reading = read()
    // Reported below.
    reading.catch(() => {})
    reads.push(reading)
  }, 1_000 / SNAPSHOTS_PER_SECOND)
  const result = await work().finally(() => clearInterval(timer))
  await Promise.all(reads)
  return result
}

/**
 * Each group writes batches of a key under its prefix and the hot key, so the leader of that prefix coordinates them.
 * @returns the batches per second of each group
 */
export async function hotKeyRates(
  groups: readonly { readonly client: SnapshotClient; readonly prefix: string }[],
  hotKey: string,
  seconds: number,
): Promise<number[]> {
  const state = { isRunning: true, serial: 0 }
  const counts = groups.map(() => 0)
  const workers = groups.flatMap(({ client, prefix }, group) =>
    Array.from({ length: GROUP_WORKERS }, async () => {
      while (state.isRunning) {
        const ops = [`${prefix}${state.serial++}`, hotKey].map((key) => ({ put: { key, value: 'v' } }))
        const isCommitted = await client.batch(ops).then(
          () => true,
          () => false,
        )
        if (isCommitted && state.isRunning) counts[group] = (counts[group] ?? 0) + 1
      }
    }),
  )
  await sleep(seconds * 1_000)
  state.isRunning = false
  await Promise.all(workers)
  return counts.map((count) => count / seconds)
}
