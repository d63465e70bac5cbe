/** Whom the admin port serves, as it follows from the node's settings. */
import { hostname } from 'node:os'
import type { KeyRoutesOptions } from '@base-kv/http'
import { isWildcard, parseAddress } from '@base-kv/rpc'
import type { NodeConfig } from './config/index.ts'

/**
 * Who may use keys on the admin port. Firewalls and published ports can make that port reachable more widely than gRPC,
 * so by default remote callers are served only if they must authenticate and gRPC listens wherever the admin API does.
 */
export function keyCallers({
  admin,
  rpc,
  tls,
}: Pick<NodeConfig, 'admin' | 'rpc' | 'tls'>): KeyRoutesOptions['callers'] {
  if (typeof admin.keys === 'boolean') return admin.keys ? 'all' : 'none'
  const adminHost = parseAddress(admin.bind).host
  const rpcHost = parseAddress(rpc.bind).host
  // 0.0.0.0 does not include IPv6.
  const isAsWide = rpcHost === adminHost || (isWildcard(rpcHost) && (rpcHost.includes(':') || !adminHost.includes(':')))
  return tls && isAsWide ? 'all' : 'local'
}

/** The names of this node and its machine, and the other host names that its settings entrust with the cluster. */
export function ownHostNames({
  node,
  admin,
  rpc,
  cluster,
}: Pick<NodeConfig, 'node' | 'admin' | 'rpc' | 'cluster'>): string[] {
  const addresses = [admin.bind, rpc.bind, rpc.advertise ?? rpc.bind, ...cluster.seeds]
  return [hostname(), node.name, ...addresses.map((address) => parseAddress(address).host), ...(admin.hostNames ?? [])]
}
