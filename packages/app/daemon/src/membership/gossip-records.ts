/** What membership stores in gossip: one report per node, and one register per drained or decommissioned node. */
import type { ClusterMember } from '@base-kv/client'

/** What only the reporting node knows. */
export interface NodeReport {
  /** Stores it remembers that gossip does not show as live. A new node learns their names from this. */
  readonly absent: readonly ClusterMember[]
  readonly conflicts: readonly string[]
  readonly bootstrapsAlone: boolean
}

/** A request names stores, so it does not affect a node that reuses the name with an empty disk. */
export interface LifecycleRequest {
  readonly kind: 'drain' | 'decommission'
  readonly stores: readonly string[]
}

const REGISTER_PREFIX = 'n/'
/** These keep a report below the size limit of a gossip entry. */
const ABSENT_MAX = 400
const CONFLICTS_MAX = 10

export const encodeReport = ({ absent, conflicts, bootstrapsAlone }: NodeReport): Uint8Array =>
  Buffer.from(
    JSON.stringify({
      absent: absent.slice(-ABSENT_MAX).map(({ id, service, node, address }) => ({ id, service, node, address })),
      conflicts: conflicts.slice(-CONFLICTS_MAX),
      bootstrapsAlone,
    }),
  )

/** Ignores malformed parts. */
export function decodeReport(bytes: Uint8Array): NodeReport {
  const { absent, conflicts, bootstrapsAlone } = parseObject(bytes)
  return {
    absent: listOf(absent).filter(isMember),
    conflicts: listOf(conflicts).filter(isText),
    bootstrapsAlone: bootstrapsAlone === true,
  }
}

/** @param request null returns the node to service */
export const lifecycleRegister = (node: string, request: LifecycleRequest | null): [string, Uint8Array] => [
  REGISTER_PREFIX + node,
  Buffer.from(request ? JSON.stringify(request) : ''),
]

/** By node name. */
export function lifecycleRequests(registers: ReadonlyMap<string, Uint8Array>): Map<string, LifecycleRequest> {
  const requests = new Map<string, LifecycleRequest>()
  for (const [key, value] of registers) {
    if (!key.startsWith(REGISTER_PREFIX)) continue
    const node = key.slice(REGISTER_PREFIX.length)
    const { kind, stores } = parseObject(value)
    if (kind === 'drain' || kind === 'decommission') requests.set(node, { kind, stores: listOf(stores).filter(isText) })
  }
  return requests
}

function parseObject(bytes: Uint8Array): Record<string, unknown> {
  try {
    return { ...(JSON.parse(Buffer.from(bytes).toString()) as object) }
  } catch {
    return {}
  }
}

const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : [])
const isText = (value: unknown): value is string => typeof value === 'string'

function isMember(value: unknown): value is ClusterMember {
  const { id, service, node, address } = (value ?? {}) as Record<string, unknown>
  return [id, service, node, address].every(isText)
}
