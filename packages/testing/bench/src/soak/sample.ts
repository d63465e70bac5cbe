/** What a soak records at regular intervals. */
import { existsSync, readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import type { KvClient } from '@base-kv/client/internal'
import type { Child } from '../children.ts'
import { anonymousBytes } from '../process-stat.ts'
import { sum } from '../statistics.ts'
import { LETTERS } from './kv-workloads.ts'
import type { Progress } from './workload.ts'

export interface Usage {
  /** Resident memory without mapped files. */
  readonly memoryBytes: number
  /** Including sockets. */
  readonly openFiles: number
  /** Null for a broker. */
  readonly diskBytes: number | null
}

export interface Sample {
  readonly second: number
  /** The keys and values of kv.store without the large data, or null if the scan failed. */
  readonly liveBytes: number | null
  /** The messages that wait for the slow subscriber, if the run has one. */
  readonly backlog?: number
  readonly processes: Readonly<Record<string, Usage>>
  readonly workloads: Readonly<Record<string, Progress>>
}

const BLOCK_BYTES = 512

/** @param folder of the run, in which each node has a directory with its name */
export const usageOf = ({ name, pid }: Child, folder: string): Usage => ({
  memoryBytes: anonymousBytes(pid),
  openFiles: readdirSync(`/proc/${pid}/fd`).length,
  diskBytes: existsSync(join(folder, name)) ? diskBytes(join(folder, name), new Set()) : null,
})

/** Counts hard links once. The node deletes files meanwhile, which would make `du` fail. */
function diskBytes(path: string, inodes: Set<number>): number {
  try {
    const stat = statSync(path)
    if (stat.isDirectory()) return sum(readdirSync(path).map((name) => diskBytes(join(path, name), inodes)))
    if (inodes.has(stat.ino)) return 0
    inodes.add(stat.ino)
    return stat.blocks * BLOCK_BYTES
  } catch (thrown) {
    if ((thrown as NodeJS.ErrnoException).code === 'ENOENT') return 0
    throw thrown
  }
}

export async function scanLiveBytes(client: KvClient): Promise<number> {
  let bytes = 0
  for (const letter of LETTERS)
    for await (const { key, value } of client.scan({ prefix: `${letter}/` })) bytes += key.length + value.length
  return bytes
}

export const slowestMs = (workloads: Sample['workloads']): number =>
  Math.max(...Object.values(workloads).map((progress) => progress.slowestMs))
