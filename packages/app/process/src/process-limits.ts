/** Sizes what clients may use to the limits that this process really has. */
import { readFileSync } from 'node:fs'
import { totalmem } from 'node:os'
import { limits, usableMemoryBytes } from '@base-kv/base'
import type { RpcServerLimits } from '@base-kv/rpc'

const GIB = 1024 ** 3

export interface ProcessLimits {
  readonly openFiles: number
  readonly memoryBytes: number
}

export interface ClientLimits {
  readonly rpc: Partial<RpcServerLimits>
  readonly adminConnectionsMax: number
}

let known: ProcessLimits | undefined

/** Read once, before the node opens sockets: the diagnostic report looks up the host name of each. */
export function processLimits(): ProcessLimits {
  if (known) return known
  const { userLimits } = process.report.getReport() as { userLimits?: { open_files?: { soft: number | 'unlimited' } } }
  const openFiles = Number(userLimits?.open_files?.soft) || Infinity
  known = { openFiles, memoryBytes: usableMemoryBytes({ readFileSync, totalmem }) }
  return known
}

/** Most file descriptors are left to storage, where running out of them stops the node. */
export function clientLimits({ openFiles, memoryBytes }: ProcessLimits): ClientLimits {
  const memoryShare = Math.max(1 / 4, Math.min(1, memoryBytes / (2 * GIB)))
  return {
    rpc: {
      connectionsMax: Math.floor(Math.min(4096 * memoryShare, openFiles / 4)),
      callsMax: Math.floor(16_384 * memoryShare),
      unreadBytesMax: limits.unreadBytesMax * memoryShare,
      bufferedRequestBytesMax: 2 * limits.unreadBytesMax * memoryShare,
    },
    adminConnectionsMax: Math.floor(Math.min(1024, openFiles / 16)),
  }
}
