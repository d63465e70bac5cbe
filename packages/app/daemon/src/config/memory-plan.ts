/** Divides a node's memory limit among its buffers. docs/internals/performance.md has the resulting sizes and measurements. */
import { totalmem } from 'node:os'
import { DEFAULT_MEMORY_BYTES, formatSize, limits, memoryShares } from '@base-kv/base'
import { configError, type Origin, originText } from '@base-kv/config'
import type { NodeConfig } from './node-config.ts'

const MIB = 1024 * 1024
export const LIMIT_BYTES_MIN = 256 * MIB
/** What no setting shrinks: code, the JavaScript heap and a few of the largest requests. */
const FIXED_BYTES = 160 * MIB
/** Of the rest. Copies of requests, garbage and fragmentation take more than storage does. */
const STORAGE_SHARE = 3 / 8
/** With this limit, the buffers for clients have their full size. */
const AMPLE_BYTES = 2048 * MIB

export interface MemoryPlan {
  /** The default of `storage.memoryBytes`. */
  readonly storageBytes: number
  /** Writes in progress, in all ranges together. Each is copied several times on its way to the disks. */
  readonly writeBytes: number
  /** Unacknowledged appends, per range and follower. */
  readonly appendBytes: number
  /** Frames queued for one peer. The largest append must fit. */
  readonly peerQueueBytes: number
  /** Responses that clients have not read. */
  readonly unreadBytes: number
  /** Requests that are being received, for each of gRPC and HTTP. */
  readonly requestBytes: number
  /** The leases that are kept in memory to be polled. */
  readonly polledLeases: number
  /** The write buffers that read snapshots keep. */
  readonly snapshotBytes: number
}

export function memoryPlan(limitBytes: number): MemoryPlan {
  const spareBytes = limitBytes - FIXED_BYTES
  const storageBytes = Math.min(DEFAULT_MEMORY_BYTES, wholeMib(spareBytes * STORAGE_SHARE))
  const writeBytes = wholeMib(spareBytes / 24)
  const unreadBytes = Math.max(
    4 * MIB,
    wholeMib(limits.unreadBytesMax * Math.min(1, spareBytes / (AMPLE_BYTES - FIXED_BYTES))),
  )
  return {
    storageBytes,
    writeBytes,
    appendBytes: Math.min(limits.inflightAppendBytesMax, writeBytes / 8),
    peerQueueBytes: Math.max(8 * MIB, unreadBytes),
    unreadBytes,
    requestBytes: 2 * unreadBytes,
    snapshotBytes: Math.floor((64 * 1024 * 1024 * storageBytes) / DEFAULT_MEMORY_BYTES),
    polledLeases: Math.floor((50_000 * storageBytes) / DEFAULT_MEMORY_BYTES),
  }
}

/** The node's memory limit, or without one its part of the machine's memory. */
export const nodeMemoryBytes = (config: NodeConfig, machineBytes = totalmem()): number =>
  config.limits.memoryBytes ?? machineBytes / (config.node.processes ?? 1)

const wholeMib = (bytes: number): number => Math.floor(bytes / MIB) * MIB

/** @throws KvError BadConfig */
export function refuseSmallLimit(limitBytes: number, origin: Origin): void {
  if (limitBytes >= LIMIT_BYTES_MIN) return
  throw configError(
    origin,
    `the memory limit is ${formatSize(limitBytes)}, and a node needs at least ${formatSize(LIMIT_BYTES_MIN)}`,
    `raise ${origin.kind === 'default' ? "the container's memory limit" : 'limits.memoryBytes'}; see docs/limits.md#memory`,
  )
}

/** A warning if explicit settings ask for more than the limit leaves. Buffers fill as they are used, so light load may still fit. */
export function oversizedBuffers(config: NodeConfig, origin: (key: string) => Origin): string | null {
  const limitBytes = config.limits.memoryBytes
  const { memoryBytes = DEFAULT_MEMORY_BYTES, flushBytes } = config.storage
  const shares = memoryShares(memoryBytes)
  const extraBytes = 2 * Math.max(0, flushBytes - shares.flushBytes)
  const bytes = memoryBytes + config.stores.length * extraBytes
  // A large limit has room for more than the default share, because the other buffers stop growing.
  const neededBytes = Math.min(FIXED_BYTES + bytes / STORAGE_SHARE, 1024 * MIB + bytes)
  if (!limitBytes || neededBytes <= limitBytes) return null
  const given = ['storage.memoryBytes', 'storage.flushBytes'].filter((key) => origin(key).kind !== 'default')
  return (
    `${originText(origin(given[0] ?? ''))}with ${given.join(' and ')} as set, the node needs a memory limit of ` +
    `${Math.ceil(neededBytes / MIB)} MiB, but has ${formatSize(limitBytes)} and may be killed under load; raise the limit, or use the defaults`
  )
}
