/** Measures what the nodes keep on their disks once a compaction has dropped the old values, which would otherwise hide a leak. */
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { openClient } from '@base-kv/client/internal'
import { dataDirOf, diskUsageOf } from './sample.ts'

/** Consumed tables and cleared replicas leave the disk in the background. */
const SETTLED_MS = 15_000
const SETTLE_MS_MAX = 300_000
const POLL_MS = 1_000
const NEGLIGIBLE_BYTES = 1e6

/** By node name: the bytes in its directory, except for the Raft logs, whose size follows the recent writes. */
export type CompactedDisk = Readonly<Record<string, number>>

export interface CompactionPlan {
  /** In which each node has a directory with its name. */
  readonly folder: string
  readonly names: readonly string[]
  readonly endpoint: string
}

/** @throws Error if a node fails to compact */
export async function compactedDisk(
  { folder, names, endpoint }: CompactionPlan,
  signal: AbortSignal,
): Promise<CompactedDisk> {
  for (const storeName of readdirSync(join(dataDirOf(folder, names[0] as string), 'stores'))) {
    using client = openClient({ endpoints: [endpoint], storeName })
    const results = await client.compact()
    for (const name of names) {
      const { error } = results.find(({ node }) => node === name) ?? { error: 'it did not answer' }
      if (error !== null) throw new Error(`${name} did not compact ${storeName}: ${error}`)
    }
  }
  const lowest: Record<string, number> = {}
  const startMs = performance.now()
  for (let fellMs = startMs; performance.now() < Math.min(fellMs + SETTLED_MS, startMs + SETTLE_MS_MAX);) {
    for (const name of names) {
      const { diskBytes, logBytes } = diskUsageOf(dataDirOf(folder, name))
      const [bytes, before = Infinity] = [diskBytes - logBytes, lowest[name]]
      if (bytes < before - NEGLIGIBLE_BYTES) fellMs = performance.now()
      lowest[name] = Math.min(before, bytes)
    }
    await sleep(POLL_MS, undefined, { signal })
  }
  return lowest
}
