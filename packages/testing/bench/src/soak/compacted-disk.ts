/** Measures what the nodes keep on their disks once a compaction has dropped the old values, which would otherwise hide a leak. */
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { openClient } from '@base-kv/client/internal'
import { dataDirOf, diskUsageOf } from './sample.ts'

/** Cleared replicas leave the disk in the background. A table that a read still uses waits for the next compaction. */
const PAUSE_MS = 15_000
const ROUNDS_MAX = 10
const NEGLIGIBLE_BYTES = 1e6

/** By node name: the bytes in its directory, except for the Raft logs' databases, whose size follows the recent writes. */
export type CompactedDisk = Readonly<Record<string, number>>

export interface CompactionPlan {
  /** In which each node has a directory with its name. */
  readonly folder: string
  readonly names: readonly string[]
  readonly endpoint: string
}

/**
 * Compacts until no node shrinks any further.
 * @throws Error if a node fails to compact
 */
export async function compactedDisk(plan: CompactionPlan, signal: AbortSignal): Promise<CompactedDisk> {
  const lowest: Record<string, number> = {}
  for (let round = 0, hasShrunk = true; hasShrunk && round < ROUNDS_MAX; round++) {
    await compactNodes(plan)
    await sleep(PAUSE_MS, undefined, { signal })
    hasShrunk = false
    for (const name of plan.names) {
      const { diskBytes, logBytes } = diskUsageOf(dataDirOf(plan.folder, name))
      const [bytes, before = Infinity] = [diskBytes - logBytes, lowest[name]]
      hasShrunk ||= bytes < before - NEGLIGIBLE_BYTES
      lowest[name] = Math.min(before, bytes)
    }
  }
  return lowest
}

/** @throws Error if a node fails to compact */
export async function compactNodes({ folder, names, endpoint }: CompactionPlan): Promise<void> {
  for (const storeName of readdirSync(join(dataDirOf(folder, names[0] as string), 'stores'))) {
    using client = openClient({ endpoints: [endpoint], storeName })
    const results = await client.compact()
    for (const name of names) {
      const { error } = results.find(({ node }) => node === name) ?? { error: 'it did not answer' }
      if (error !== null) throw new Error(`${name} did not compact ${storeName}: ${error}`)
    }
  }
}
