/** What a soak records at regular intervals. */
import { existsSync, globSync, readdirSync, readlinkSync, statSync } from 'node:fs'
import { join } from 'node:path'
import type { SnapshotClient } from '@base-kv/client/internal'
import type { Child } from '../children.ts'
import { anonymousBytes } from '../process-stat.ts'
import { sum } from '../statistics.ts'
import { LETTERS } from './kv-workloads.ts'
import type { Progress } from './workload.ts'

export interface Usage {
  /** Resident memory without mapped files. */
  readonly memoryBytes: number
  /** Including sockets, and without the current tables and value files. */
  readonly openFiles: number
  /** Null for a broker. */
  readonly diskBytes: number | null
  /** The part of `diskBytes` that the Raft logs take. */
  readonly logBytes: number | null
}

export interface Sample {
  readonly second: number
  /** The keys and values of kv.store without the large data, or null if the scan failed. */
  readonly liveBytes: number | null
  /** The messages that wait for the slow subscriber, if the run has one. */
  readonly backlog?: number
  /** The CPU time of a fixed computation. It shows whether latencies have changed because the machine's speed has. */
  readonly referenceMs: number
  readonly processes: Readonly<Record<string, Usage>>
  readonly workloads: Readonly<Record<string, Progress>>
}

const BLOCK_BYTES = 512
const REFERENCE_ENTRIES = 10_000

export function measureReferenceMs(): number {
  const before = process.threadCpuUsage()
  const entries = new Map<string, string>()
  for (let index = 0; index < REFERENCE_ENTRIES; index++) entries.set(`key ${index}`, JSON.stringify({ index }))
  const { user, system } = process.threadCpuUsage(before)
  return (user + system) / 1_000
}

/** @param folder of the run, in which each node has a directory with its name */
export const usageOf = ({ name, pid }: Child, folder: string): Usage => ({
  memoryBytes: anonymousBytes(pid),
  openFiles: openFilesOf(pid),
  ...(existsSync(join(folder, name)) ? diskUsageOf(dataDirOf(folder, name)) : { diskBytes: null, logBytes: null }),
})

/**
 * Old values add tables and value files for hours, which would look like a leak. A second descriptor of such a file does count,
 * and so does one of a deleted file, whose path ends in " (deleted)".
 */
function openFilesOf(pid: number): number {
  const paths = readdirSync(`/proc/${pid}/fd`).flatMap((descriptor) => {
    try {
      return readlinkSync(`/proc/${pid}/fd/${descriptor}`)
    } catch (thrown) {
      if ((thrown as NodeJS.ErrnoException).code === 'ENOENT') return []
      throw thrown
    }
  })
  return paths.length - new Set(paths.filter((path) => /\.(ldb|val)$/.test(path))).size
}

export const dataDirOf = (folder: string, node: string): string => join(folder, node, 'data')

export function diskUsageOf(dataDir: string): { readonly diskBytes: number; readonly logBytes: number } {
  const inodes = new Set<number>()
  const logs = globSync('stores/*/{log,log-mirror}', { cwd: dataDir }).map((path) => join(dataDir, path))
  const logBytes = sum(logs.map((path) => diskBytes(path, inodes)))
  return { logBytes, diskBytes: logBytes + diskBytes(dataDir, inodes, logs) }
}

/** Counts hard links once. The node deletes files meanwhile, which would make `du` fail. */
function diskBytes(path: string, inodes: Set<number>, except: readonly string[] = []): number {
  if (except.includes(path)) return 0
  try {
    const stat = statSync(path)
    if (stat.isDirectory()) return sum(readdirSync(path).map((name) => diskBytes(join(path, name), inodes, except)))
    if (inodes.has(stat.ino)) return 0
    inodes.add(stat.ino)
    return stat.blocks * BLOCK_BYTES
  } catch (thrown) {
    if ((thrown as NodeJS.ErrnoException).code === 'ENOENT') return 0
    throw thrown
  }
}

export async function scanLiveBytes(client: SnapshotClient): Promise<number> {
  let bytes = 0
  for (const letter of LETTERS)
    for await (const { key, value } of client.scan({ prefix: `${letter}/` })) bytes += key.length + value.length
  return bytes
}

export const slowestMs = (workloads: Sample['workloads']): number =>
  Math.max(...Object.values(workloads).map((progress) => progress.slowestMs))
