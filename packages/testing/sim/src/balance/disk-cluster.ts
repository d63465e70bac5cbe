/** A model cluster whose replicas fill disks. Like real stores, they report their free space some seconds late. */
import type { Random } from '@base-kv/base'
import type { Command } from '@base-kv/landscape'
import { ModelCluster } from '@base-kv/test-kit'
import { keyAt, positionOf } from './positions.ts'

export interface DiskSetting {
  readonly stores: number
  readonly ranges: number
  /** Of the whole key space. */
  readonly bytes: number
}

interface Disk {
  readonly totalBytes: number
  /** What other programs use. */
  readonly otherBytes: number
}

export class DiskCluster extends ModelCluster {
  readonly #bytes: number
  readonly #random: Random
  readonly #disks = new Map<number, Disk>()

  /** The first three stores begin with all the data. */
  constructor({ stores, ranges, bytes }: DiskSetting, random: Random) {
    super(0)
    this.#bytes = bytes
    this.#random = random
    this.addRanges(ranges, (i) => [0, 1, 2].map((n) => 1 + ((i + n) % 3)))
    for (const [i, range] of this.ranges.entries())
      Object.assign(range, { start: keyAt(i / ranges), end: keyAt((i + 1) / ranges) })
    this.#measureRanges()
    for (let n = 1; n <= stores; n++) this.addStore(n)
  }

  override addStore(n: number): void {
    super.addStore(n)
    const disk = this.#disks.get(n) ?? this.#drawDisk(n)
    this.#disks.set(n, disk)
    Object.assign(this.stores.get(n) ?? {}, { diskBytes: disk.totalBytes, free: 1 - this.fill(n) })
  }

  override carryOut(command: Command): boolean {
    const isDone = super.carryOut(command)
    this.#measureRanges()
    return isDone
  }

  /** The share of the store's disk that is in use once it has `addedBytes` more. */
  fill(n: number, addedBytes = 0): number {
    const { totalBytes, otherBytes } = this.#disks.get(n) as Disk
    return (otherBytes + this.#heldBytes(n) + addedBytes) / totalBytes
  }

  /** @returns the stores whose free space has changed */
  measureDisks(): number[] {
    const changed = [...this.stores].filter(([n, { free }]) => free !== 1 - this.fill(n))
    for (const [n, store] of changed) store.free = 1 - this.fill(n)
    return changed.map(([n]) => n)
  }

  #heldBytes(n: number): number {
    const held = this.ranges.filter(
      ({ voters, learners, copying }) => [...voters, ...learners].includes(n) && !copying?.includes(n),
    )
    return held.reduce((sum, { size }) => sum + size, 0)
  }

  #drawDisk(n: number): Disk {
    const totalBytes = this.#bytes * 2 ** (1 + this.#random.below(4))
    const usedBytes = (totalBytes * (this.#random.below(2) === 0 ? 0 : 60 + this.#random.below(30))) / 100
    return { totalBytes, otherBytes: Math.max(0, usedBytes - this.#heldBytes(n)) }
  }

  #measureRanges(): void {
    for (const range of this.ranges) {
      const from = positionOf(range.start, 0)
      const to = positionOf(range.end, 1)
      Object.assign(range, { size: this.#bytes * (to - from), middleKey: keyAt((from + to) / 2) })
    }
  }
}
