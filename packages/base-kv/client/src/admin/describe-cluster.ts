/** Fetches current descriptors directly from every node, for display and management. */
import { KvError, toKvError } from '@base-kv/base'
import type { Route } from '@base-kv/landscape'
import type { v1 } from '@base-kv/protocol'
import { checkRangeId } from '../arguments/check-arguments.ts'
import { noNodeError } from '../connections/no-node-error.ts'
import type { CallOptions } from '../options.ts'
import type { Router } from '../routing/router.ts'

export interface NodeDescription {
  /** The host:port that was contacted. */
  readonly address: string
  /** Absent when the node did not answer; then `error` says why. */
  readonly store?: v1.StoreDescriptor.$Properties
  readonly peers?: readonly v1.KnownPeer.$Properties[]
  readonly error?: KvError
}

export interface ClusterDescription {
  /** Sorted by node name, with unreachable nodes last. */
  readonly nodes: readonly NodeDescription[]
  /** The most recent route of each range, in key order. */
  readonly ranges: readonly Route[]
}

/** Selects the ranges that have these IDs or contain these keys. */
export interface RangeSelection {
  readonly rangeIds?: readonly string[]
  readonly keys?: readonly Uint8Array[]
}

export interface DescribeOptions extends CallOptions, RangeSelection {
  /** Each node first tests its disk and its links, for at most this long. It must be well below the timeout. */
  readonly probeMs?: number
}

/** Queries the endpoints and every node that they know. Rejects if no node responds. */
export async function describeCluster(
  router: Router,
  timeoutMs: number,
  selection?: RangeSelection,
  probeMs = 0,
): Promise<ClusterDescription> {
  for (const id of selection?.rangeIds ?? []) checkRangeId(id)
  const asked = new Set<string>()
  const descriptions: NodeDescription[] = []
  const untilMs = router.nowMs + timeoutMs
  // Query newly discovered nodes immediately, so that an unresponsive node cannot use up their timeout.
  const askNew = async (): Promise<void> => {
    const addresses = router.book.all().filter((address) => !asked.has(address))
    for (const address of addresses) asked.add(address)
    const leftMs = Math.max(untilMs - router.nowMs, 1)
    const ask = async (address: string): Promise<void> => {
      descriptions.push(await describeNode(router, address, leftMs, selection, probeMs))
      await askNew()
    }
    await Promise.all(addresses.map(ask))
  }
  await askNew()
  const nodes = dedupe(descriptions)
  if (nodes.some(({ store }) => store)) return { nodes, ranges: router.routes }
  throw noNodeError(nodes)
}

async function describeNode(
  router: Router,
  address: string,
  timeoutMs: number,
  selection: RangeSelection | undefined,
  probeMs: number,
): Promise<NodeDescription> {
  try {
    const node = router.nodeAt(address)
    const { store, peers } = selection
      ? await node.describeSome(
          { rangeIds: [...(selection.rangeIds ?? [])], keys: [...(selection.keys ?? [])], probeMs },
          timeoutMs,
        )
      : await node.describeAll(timeoutMs, probeMs)
    if (store) return { address, store, peers }
    throw new KvError('InternalError', 'the node returned no store descriptor')
  } catch (thrown) {
    return { address, error: toKvError(thrown) }
  }
}

/** Keeps one result per store, since an endpoint and an advertised address may be the same node. */
function dedupe(descriptions: readonly NodeDescription[]): NodeDescription[] {
  const seen = new Set<string>()
  const answered = new Set(descriptions.flatMap(({ store }) => store?.id ?? []))
  const peers = descriptions.flatMap((node) => node.peers ?? [])
  const answeredElsewhere = (address: string): boolean => {
    const there = peers.filter((peer) => peer.address === address)
    return there.length > 0 && there.every(({ storeId }) => answered.has(storeId ?? ''))
  }
  const one = descriptions.filter(({ store, address, error }) => {
    if (!store?.id) return error?.reason === 'foreignCluster' || !answeredElsewhere(address)
    const isNew = !seen.has(store.id)
    seen.add(store.id)
    return isNew
  })
  const order = ({ store, address }: NodeDescription): string => (store ? `0${store.node ?? ''}` : `1${address}`)
  return one.sort((a, b) => (order(a) < order(b) ? -1 : order(a) > order(b) ? 1 : 0))
}
