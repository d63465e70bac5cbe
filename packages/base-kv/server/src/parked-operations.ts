/**
 * The operations that wait at a gateway, bounded in number and bytes. They are grouped by their obstacle, such as a range
 * without a leader or a locked key. When there is no room, the largest group gives up its newest operations, so a flood of
 * requests for one obstacle cannot displace those that wait for another.
 */

export interface ParkingLimits {
  readonly countMax: number
  readonly bytesMax: number
}

export interface Parkable {
  /** Compared by identity. */
  readonly obstacle: unknown
  readonly bytes: number
}

interface Group<T> {
  readonly members: Set<T>
  bytes: number
}

export class ParkedOperations<T extends Parkable> {
  readonly #limits: ParkingLimits
  readonly #evict: (one: T) => void
  /** Oldest first. */
  readonly #all = new Set<T>()
  readonly #groups = new Map<unknown, Group<T>>()
  #bytes = 0

  /** @param evict answers an operation that was removed to make room */
  constructor(limits: ParkingLimits, evict: (one: T) => void) {
    this.#limits = limits
    this.#evict = evict
  }

  get size(): number {
    return this.#all.size
  }

  /** A copy, oldest first. */
  list(): T[] {
    return [...this.#all]
  }

  countAt(obstacle: unknown): number {
    return this.#groups.get(obstacle)?.members.size ?? 0
  }

  /** @returns false if there is no room for it */
  add(one: T): boolean {
    const { countMax, bytesMax } = this.#limits
    while (this.#all.size >= countMax) if (!this.#makeRoom(one, ({ members }) => members.size, 1)) return false
    while (this.#bytes + one.bytes > bytesMax) if (!this.#makeRoom(one, ({ bytes }) => bytes, one.bytes)) return false
    const group = this.#groups.getOrInsertComputed(one.obstacle, () => ({ members: new Set(), bytes: 0 }))
    group.members.add(one)
    group.bytes += one.bytes
    this.#all.add(one)
    this.#bytes += one.bytes
    return true
  }

  /** @returns whether it was parked */
  delete(one: T): boolean {
    const group = this.#groups.get(one.obstacle)
    if (!group?.members.delete(one)) return false
    group.bytes -= one.bytes
    if (group.members.size === 0) this.#groups.delete(one.obstacle)
    this.#all.delete(one)
    this.#bytes -= one.bytes
    return true
  }

  /** Evicts one operation if a group is larger than that of `one` would become. */
  #makeRoom(one: T, sizeOf: (group: Group<T>) => number, added: number): boolean {
    const own = this.#groups.get(one.obstacle)
    let largest: Group<T> | undefined
    let size = (own ? sizeOf(own) : 0) + added
    for (const group of this.#groups.values()) {
      if (sizeOf(group) <= size) continue
      largest = group
      size = sizeOf(group)
    }
    const newest = largest && [...largest.members].at(-1)
    if (!newest) return false
    this.delete(newest)
    this.#evict(newest)
    return true
  }
}
