/**
 * How full each store's disk is while a plan grows, whatever fills it. The copies in flight count as complete.
 *
 * A disk above `FILL_HIGH` gives replicas to clearly emptier ones. Other moves fill a disk beyond `FILL_SAFE` only from one that
 * is about as full, so they never undo that.
 */
import { limits, type StoreId } from '@base-kv/base'
import { MACHINE_ATTRIBUTE, type StoreDescriptor } from '@base-kv/landscape'
import type { Evidence, View } from './balancer.ts'
import { copiesInFlight } from './copies.ts'
import { percentText } from './quantities.ts'

/** The most that a copy must leave free beyond the share of the disk below which its receiver gives up replicas. */
const MARGIN_SHARE_MAX = 0.05
const FILL_HIGH = 0.75
const FILL_SAFE = 0.7
/** Free space is gossiped roughly, so disks count as equally full within this share of their size. */
const FILL_ERROR = 0.05
/** Moving replicas cannot relieve a disk of which a store's share of the data is less than this. */
const DATA_SHARE_MIN = 0.01

interface Disk {
  readonly totalBytes: number
  readonly freeBytes: number
  readonly spareBytes: number
  /** What the planned moves add. */
  addedBytes: number
}

export class Headroom {
  readonly #disks = new Map<StoreId, Disk>()
  readonly #bytesPerStore: number

  /** @param bytesPerStore the mean; with 0, only `hasSpace` limits moves */
  constructor({ landscape, nodes }: Pick<View, 'landscape' | 'nodes'>, bytesPerStore = 0) {
    this.#bytesPerStore = bytesPerStore
    const byMachine = new Map<string, Disk[]>()
    for (const store of landscape.stores) {
      const { 'disk.total': totalBytes, 'disk.free': freeBytes } = store.statistics
      const machine = store.attributes[MACHINE_ATTRIBUTE] ?? store.id
      const disks = byMachine.get(machine) ?? []
      // The nodes of a machine share a disk if they report the same size and free space.
      const disk = disks.find(
        (one) => one.totalBytes === totalBytes && Math.abs(one.freeBytes - freeBytes) <= FILL_ERROR * totalBytes,
      ) ?? { totalBytes, freeBytes, spareBytes: spareBytes(store), addedBytes: 0 }
      byMachine.set(machine, [...disks, disk])
      this.#disks.set(store.id, disk)
      disk.addedBytes += nodes?.get(store.host)?.incomingBytes ?? 0
    }
    for (const { receivers, bytes } of copiesInFlight(landscape)) for (const store of receivers) this.add(store, bytes)
  }

  add(store: StoreId, bytes: number): void {
    const disk = this.#disks.get(store)
    if (disk) disk.addedBytes += bytes
  }

  /** Whether a store can take this much and stay clear of rejecting writes. */
  hasSpace(store: StoreId, bytes: number): boolean {
    const disk = this.#disks.get(store)
    return disk !== undefined && disk.spareBytes - disk.addedBytes >= bytes
  }

  /** A live store among these that has no space if each takes `bytes`. Several of them may share a disk. */
  lackingSpace(stores: readonly StoreId[], bytes: number): StoreId | undefined {
    const sharing = (store: StoreId): number => stores.filter((other) => this.#shareDisk(store, other)).length
    return stores.find((store) => this.#disks.has(store) && !this.hasSpace(store, bytes * sharing(store)))
  }

  /** The share of the disk that is used once it has `bytes` more; 0 if replicas make no difference to it. */
  fill(store: StoreId, bytes = 0): number {
    const disk = this.#disks.get(store)
    if (!disk?.totalBytes || this.#bytesPerStore < DATA_SHARE_MIN * disk.totalBytes) return 0
    return 1 - (disk.freeBytes - disk.addedBytes - bytes) / disk.totalBytes
  }

  isCrowded(store: StoreId, bytes = 0): boolean {
    return this.fill(store, bytes) > FILL_HIGH
  }

  /** Whether a move for another purpose may add `bytes` to the disk of `to`. */
  allows(from: StoreId, to: StoreId, bytes: number): boolean {
    if (!this.hasSpace(to, bytes)) return false
    return this.#shareDisk(from, to) || this.fill(to, bytes) <= Math.max(FILL_SAFE, this.fill(from) + FILL_ERROR)
  }

  /** Whether a crowded disk should give `bytes` to that of `to`. */
  relieves(from: StoreId, to: StoreId, bytes: number): boolean {
    if (bytes === 0 || !this.isCrowded(from) || this.#shareDisk(from, to)) return false
    return this.fill(to, bytes) <= Math.max(FILL_SAFE, this.fill(from, -bytes) - 2 * FILL_ERROR)
  }

  evidence(store: StoreId, name: string): Evidence {
    const measured = Math.round(100 * this.fill(store))
    return {
      rule: 'diskUsedPercent',
      measured,
      limit: 100 * FILL_HIGH,
      reason: `the disk of ${name} is ${measured}% full (replicas move away above ${percentText(FILL_HIGH)})`,
    }
  }

  #shareDisk(a: StoreId, b: StoreId): boolean {
    return this.#disks.get(a) === this.#disks.get(b)
  }
}

/** Below this share of free disk space, a store rejects writes and gives up its replicas. */
export const freeShareToKeep = ({ statistics }: StoreDescriptor): number =>
  (statistics['disk.freePercentMin'] ?? limits.diskFreePercentMin) / 100

/** No copy may leave less than this share of a store's disk free. */
export function freeShareToTake(store: StoreDescriptor): number {
  const share = freeShareToKeep(store)
  return share + Math.min(share, MARGIN_SHARE_MAX)
}

/** The bytes that a store can take and still be well clear of giving replicas up again. */
export function spareBytes(store: StoreDescriptor): number {
  const { statistics } = store
  const total = statistics['disk.total']
  if (total === 0) return Number.POSITIVE_INFINITY
  return statistics['disk.free'] - Math.max(freeShareToTake(store) * total, 1.5 * (statistics['disk.freeMin'] ?? 0))
}
