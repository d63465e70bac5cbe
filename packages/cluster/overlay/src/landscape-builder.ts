/**
 * Builds an immutable landscape from the CRDT maps. After a restart, two hosts may describe one store: a live host
 * wins, then the newer map. Only changed entries are decoded, because there may be tens of thousands of ranges.
 */
import type { HostId, StoreId } from '@base-kv/base'
import type { OwnedMap, OwnedMaps } from '@base-kv/crdt'
import { v1 } from '@base-kv/protocol'
import { type DescribedRange, type DescribedStore, parseEntryKey } from './landscape-entries.ts'

export interface LandscapeStore {
  readonly host: HostId
  /** Whether its host is alive, or at most suspect. */
  readonly live: boolean
  /** Includes ranges and statistics. */
  readonly descriptor: Readonly<DescribedStore>
}

export interface LandscapeView {
  /** Sorted by store id. */
  readonly stores: readonly LandscapeStore[]
  /** Stores of any service that were decommissioned or replaced. */
  readonly retired?: readonly StoreId[]
}

/** One host's decoded descriptors at a version of its map. */
interface HostStores {
  readonly version: bigint
  readonly stores: ReadonlyMap<string, Readonly<DescribedStore>>
}

export class LandscapeBuilder {
  readonly #byHost = new Map<HostId, HostStores>()

  build(maps: OwnedMaps, isLive: (host: HostId) => boolean): LandscapeView {
    const chosen = new Map<string, LandscapeStore & { readonly version: bigint }>()
    for (const host of this.#byHost.keys()) if (!maps.get(host)) this.#byHost.delete(host)
    for (const host of maps.owners) {
      const live = isLive(host)
      const { version, stores } = this.#storesOf(host, maps.get(host))
      for (const [id, descriptor] of stores) {
        const other = chosen.get(id)
        const wins = !other || (other.live === live ? version > other.version : live)
        if (wins) chosen.set(id, { host, live, descriptor, version })
      }
    }
    const stores = [...chosen]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([, { host, live, descriptor }]) => Object.freeze({ host, live, descriptor }))
    return Object.freeze({ stores: Object.freeze(stores) })
  }

  #storesOf(host: HostId, map: OwnedMap | undefined): HostStores {
    const version = map?.version ?? 0n
    const known = this.#byHost.get(host)
    if (known?.version === version) return known
    const decoded = { version, stores: gather(map?.values() ?? []) }
    this.#byHost.set(host, decoded)
    return decoded
  }
}

interface Gathered {
  store?: DescribedStore
  numbers?: DescribedStore
  readonly ranges: Map<string, DescribedRange>
  readonly rangeNumbers: Map<string, DescribedRange>
}

function gather(entries: Iterable<readonly [key: string, value: Uint8Array]>): HostStores['stores'] {
  const stores = new Map<string, Gathered>()
  for (const [key, value] of entries) {
    const parsed = parseEntryKey(key)
    if (!parsed) continue
    const { kind, store, range } = parsed
    const gathered: Gathered = stores.get(store) ?? { ranges: new Map(), rangeNumbers: new Map() }
    stores.set(store, gathered)
    if (kind === 's') gathered.store = readStore(value)
    else if (kind === 't') gathered.numbers = readStore(value)
    else (kind === 'r' ? gathered.ranges : gathered.rangeNumbers).set(range, readRange(value))
  }
  return new Map(
    [...stores.values()].flatMap(({ store, numbers, ranges, rangeNumbers }) => {
      if (!store?.id) return []
      const all = [...ranges].map(([id, range]) =>
        withNumbers({ id, store: store.id ?? '' }, range, rangeNumbers.get(id)),
      )
      return [[store.id, Object.freeze({ ...store, ...numbers, ranges: all })] as const]
    }),
  )
}

/** Caches each range descriptor merged with its statistics. */
const rangesWhole = new WeakMap<DescribedRange, { readonly numbers: unknown; readonly whole: DescribedRange }>()

function withNumbers(
  { id, store }: { readonly id: string; readonly store: string },
  range: DescribedRange,
  numbers: DescribedRange | undefined,
): DescribedRange {
  const before = rangesWhole.get(range)
  if (before && before.numbers === numbers) return before.whole
  const whole = { id, ...(range.role === 'Leader' ? { leader: store } : {}), ...range, ...numbers }
  rangesWhole.set(range, { numbers, whole })
  return whole
}

// Decode caches. Entry values are immutable, so each is decoded once.
const storesRead = new WeakMap<Uint8Array, DescribedStore>()
const rangesRead = new WeakMap<Uint8Array, DescribedRange>()

const readStore = (value: Uint8Array): DescribedStore =>
  read(value, storesRead, (bytes) => v1.StoreDescriptor.decode(bytes))
const readRange = (value: Uint8Array): DescribedRange =>
  read(value, rangesRead, (bytes) => v1.RangeDescriptor.decode(bytes))

/** Decodes a peer's entry, treating a malformed one as empty. */
function read<T extends object>(value: Uint8Array, known: WeakMap<Uint8Array, T>, decode: (bytes: Uint8Array) => T): T {
  const before = known.get(value)
  if (before) return before
  let message: T
  try {
    message = present(decode(value))
  } catch {
    message = {} as T
  }
  known.set(value, message)
  return message
}

/** Drops empty default fields, so that merging two partial descriptors does not overwrite real values. */
function present<T extends object>(message: T): T {
  return Object.fromEntries(
    Object.entries(message).filter(([, value]) => {
      if (Array.isArray(value)) return value.length > 0
      return typeof value !== 'object' || value === null || Object.keys(value).length > 0
    }),
  ) as T
}
