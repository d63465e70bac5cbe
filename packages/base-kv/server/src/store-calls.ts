/** Shared by the handlers of basekv.v1.BaseKVStore: argument parsing, forwarding and replies. */
import { KvError, parseRangeId, parseStoreId, type RangeId, shortRangeId, type StoreId, toKvError } from '@base-kv/base'
import { storeLabel } from '@base-kv/landscape'
import { v1 } from '@base-kv/protocol'
import type { Range } from '@base-kv/range'
import type { CallContext, UnaryReply } from '@base-kv/rpc'
import type { Storage } from '@base-kv/storage'
import type { Recreation, Store } from '@base-kv/store'
import { rangeToWire } from './descriptor-wire.ts'
import type { Directory } from './directory.ts'
import type { NodePeers } from './node-peers.ts'

export interface StoreServiceDeps {
  readonly stores: ReadonlyMap<string, Store>
  readonly storages: ReadonlyMap<string, Storage>
  readonly peers: NodePeers
  readonly directory: Directory
  /**
   * Keeps balancers from undoing a manual change.
   * @param durationMs absent: the default; 0: unpin; negative: until unpinned
   * @returns why the pin may not have been stored; empty if it was
   */
  pin?(
    service: string,
    target: { kind: 'split'; key: Uint8Array } | { kind: 'leader'; range: RangeId; store: StoreId },
    durationMs?: number,
  ): Promise<string>
  /** Stores the record durably and spreads it to all nodes. */
  readonly publishRecreation: (service: string, record: Recreation) => Promise<void>
}

/**
 * The metadata key that counts how often an administrative call was forwarded: first to any node, then to the leader.
 */
const HOPS = 'base-kv-hops'
const HOPS_MAX = 2

export const path = (method: string): string => `/basekv.v1.BaseKVStore/${method}`

/**
 * Decodes an untrusted request.
 * @throws KvError BadRequest
 */
export function readRequest<T>(decode: () => T): T {
  try {
    return decode()
  } catch (cause) {
    throw new KvError('BadRequest', `cannot decode the request: ${(cause as Error).message}`, { cause })
  }
}

export async function answer(reply: UnaryReply, make: () => Promise<Uint8Array>): Promise<void> {
  try {
    reply(null, await make())
  } catch (thrown) {
    reply(toKvError(thrown))
  }
}

export function storeOf(deps: StoreServiceDeps, call: CallContext): Store {
  const store = deps.stores.get(call.storeName())
  if (store) return store
  throw new KvError('NotFound', `this node hosts no store ${call.storeName()}`, {
    reason: 'serviceNotHosted',
    hint: `stores here: ${[...deps.stores.keys()].join(', ')}`,
  })
}

/** How a message refers to the store `id`, which may be this node's own. */
export const labelOf = (peers: NodePeers, own: Store, id: StoreId): string =>
  storeLabel(id, id === own.id ? own.options.node : peers.nodeOf(id))

export const rangeOf = (store: Store, id: string): Range | undefined => store.range(asRange(id))

export function asRange(id: string): RangeId {
  if (parseRangeId(id)) return id as RangeId
  throw new KvError('BadRequest', `"${id}" is not a valid range ID`, {
    hint: '`base-kv range list -o wide` shows the full IDs',
  })
}

export function asStore(id: string): StoreId {
  const store = parseStoreId(id)
  if (store) return store
  throw new KvError('BadRequest', `"${id}" is not a valid store ID`, { hint: '`base-kv landscape` shows the stores' })
}

export async function forwardCall(
  deps: StoreServiceDeps,
  call: CallContext,
  body: Buffer,
  leader: StoreId | null,
  id: string,
): Promise<Uint8Array> {
  const target = leader ?? deps.peers.reachable(call.storeName())[0] ?? null
  const hops = Number(call.get(HOPS) ?? 0)
  const channel = target && hops < HOPS_MAX ? deps.peers.channelOf(target) : null
  if (!channel) {
    throw new KvError('TryLater', `range ${shortRangeId(id)} has no leader that this node can reach`, {
      hint: 'see `base-kv status`, then retry',
    })
  }
  const metadata = { store_name: call.storeName(), [HOPS]: String(hops + 1) }
  const remaining = call.remainingMs()
  return channel.unary(call.path, body, Number.isFinite(remaining) ? { metadata, deadlineMs: remaining } : { metadata })
}

/** @param refusal null on success */
export function management(
  refusal: KvError | null,
  range: Range,
  more: v1.ManagementReply.$Properties = {},
): Uint8Array {
  const { code, message, hint } = refusal ?? { code: 'Ok', message: '', hint: '' }
  return v1.ManagementReply.encode({ code, message, hint, range: rangeToWire(range.describe()), ...more }).finish()
}
