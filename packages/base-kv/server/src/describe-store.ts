/** Builds store and range descriptors for the paginated `Describe` RPC and for gossip. */
import { v1 } from '@base-kv/protocol'
import type { RangeDescriptor, StoreDescriptor } from '@base-kv/landscape'
import type { CallContext } from '@base-kv/rpc'
import type { Storage } from '@base-kv/storage'
import type { RangePlace, Store } from '@base-kv/store'
import { describedToWire, routeToWire } from './descriptor-wire.ts'
import { asRange, readRequest, storeOf, type StoreServiceDeps } from './store-calls.ts'

export interface StoreServiceOptions {
  readonly version: string
  readonly adminAddress: string
  readonly pid: number
  uptimeMs(): number
  /** The IDs of the service's other stores to which this node has no connection. */
  disconnected?(service: string): string[]
  /** Whether the other nodes may still be connecting to this one. */
  isStarting?(): boolean
}

/** How long `Describe` waits for fresh size estimates. */
const SIZES_TIMEOUT_MS = 100
/** One page: default gRPC clients refuse replies over 4 MiB. */
const PAGE_RANGES_MAX = 2_000
const PAGE_BYTES_MAX = 2 * 1024 * 1024
/** Estimated size of a range descriptor, excluding keys. */
const RANGE_BYTES = 600

export async function describeStore(
  options: StoreServiceOptions,
  deps: StoreServiceDeps,
  call: CallContext,
  body: Buffer,
): Promise<Uint8Array> {
  const request = readRequest(() => v1.DescribeRequest.decode(body))
  const { routes, keys, rangeIds } = request
  const store = storeOf(deps, call)
  const name = call.storeName()
  const storage = deps.storages.get(name)
  // Refresh sizes only for the first page of a full listing, so that lookups of single ranges stay cheap.
  const isList = !routes && keys.length === 0 && rangeIds.length === 0
  if (isList && request.after.length === 0) await store.measure(SIZES_TIMEOUT_MS)
  if (request.probeMs > 0) await store.probe(request.probeMs)
  const described = store.describe({
    keys,
    ids: rangeIds.map(asRange),
    after: placeFromBytes(request.after),
    limit: Math.min(request.limit || PAGE_RANGES_MAX, PAGE_RANGES_MAX),
  })
  const ranges = fitting(described.ranges)
  const last = ranges.at(-1)
  const hasMore = last !== undefined && (described.more || ranges.length < described.ranges.length)
  const elsewhere = routes ? deps.directory.ranges(name, keys).filter(({ id }) => !store.range(id)) : []
  const page = elsewhere.slice(0, request.limit || PAGE_RANGES_MAX)
  const peers = deps.peers.known().filter((peer) => peer.service === name)
  return v1.DescribeReply.encode({
    store: {
      ...storeToWire(options, { store, storage, described }),
      ranges: (call.permit?.hidesKeys ? ranges.map(withoutKeys) : ranges).map(routes ? routeToWire : describedToWire),
    },
    peers: peers.map((peer) => ({
      storeId: peer.store,
      hostId: peer.host,
      node: peer.node,
      address: peer.address,
      connected: peer.connected,
    })),
    elsewhere: page.map(routeToWire),
    moreElsewhere: page.length < elsewhere.length,
    next: hasMore ? placeToBytes({ start: last.boundary.start, id: last.id }) : new Uint8Array(0),
  }).finish()
}

/**
 * Removes the user keys from a descriptor, except for its boundary, by which clients route. The description of damage
 * is replaced, because it may quote a key.
 */
function withoutKeys({ middleKey: _middleKey, ...range }: RangeDescriptor): RangeDescriptor {
  const hints = range.hints.map(({ type, load }) => ({ type, load, splitKey: null }))
  return { ...range, hints, fact: new Uint8Array(0), damage: range.damage && 'the replica is damaged' }
}

/** Describes all stores and ranges of this node, for gossip. */
export function describeStores(
  options: StoreServiceOptions,
  deps: Pick<StoreServiceDeps, 'stores' | 'storages'>,
): v1.StoreDescriptor.$Properties[] {
  return [...deps.stores].map(([name, store]) => {
    const described = store.describe()
    return {
      ...storeToWire(options, { store, storage: deps.storages.get(name), described }),
      ranges: described.ranges.map(describedToWire),
    }
  })
}

function storeToWire(
  options: StoreServiceOptions,
  from: { readonly store: Store; readonly storage: Storage | undefined; readonly described: StoreDescriptor },
): v1.StoreDescriptor.$Properties {
  const { store, storage, described } = from
  return {
    id: described.id,
    hostId: described.host,
    name: described.name,
    node: described.node,
    address: described.address,
    adminAddress: options.adminAddress,
    pid: options.pid,
    version: options.version,
    epoch: store.epoch?.epoch ?? '',
    epochConfirmed: store.epoch?.confirmed ?? false,
    attributes: { ...described.attributes },
    leaving: described.leaving,
    statistics: { ...described.statistics },
    hlc: String(described.hlc),
    diskFreeBytes: storage?.space.freeBytes ?? 0,
    lowSpace: described.lowSpace,
    slowLinks: [...(described.slowLinks ?? [])],
    level: store.level,
    supportedLevel: store.supportedLevel,
    uptimeMs: options.uptimeMs(),
    disconnected: options.disconnected?.(described.name) ?? [],
    ...(options.isStarting?.() && { starting: true }),
  }
}

/** Returns the leading ranges that fit in one page, and always at least one. */
function fitting(ranges: readonly RangeDescriptor[]): readonly RangeDescriptor[] {
  let bytes = 0
  const end = ranges.findIndex(({ boundary, fact, hints, middleKey }, at) => {
    const keys = (boundary.start?.length ?? 0) + (boundary.end?.length ?? 0) + (middleKey?.length ?? 0)
    const loads = hints.reduce(
      (sum, hint) => sum + 200 + (hint.splitKey?.length ?? 0) + (hint.thirdKey?.length ?? 0),
      0,
    )
    bytes += RANGE_BYTES + keys + fact.length + loads
    return at > 0 && bytes > PAGE_BYTES_MAX
  })
  return end < 0 ? ranges : ranges.slice(0, end)
}

/** Encodes a page cursor: range ID, a zero byte, a flag for the start key, and the start key. */
const placeToBytes = ({ start, id }: RangePlace): Uint8Array =>
  Buffer.concat([Buffer.from(id), Buffer.from([0, start ? 1 : 0]), start ?? new Uint8Array(0)])

/** @throws KvError BadRequest */
function placeFromBytes(bytes: Uint8Array): RangePlace | null {
  if (bytes.length === 0) return null
  const zero = bytes.indexOf(0)
  const id = asRange(Buffer.from(bytes.subarray(0, Math.max(zero, 0))).toString())
  return { id, start: bytes[zero + 1] === 1 ? Uint8Array.from(bytes.subarray(zero + 2)) : null }
}
