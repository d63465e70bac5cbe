import type { KeyRoutesOptions } from '@base-kv/http/internal'
import { isWildcard, parseAddress } from '@base-kv/rpc/internal'
import type { NodeConfig } from './config/index.ts'

/**
 * Who may use keys on the admin port. Firewalls and published ports can make that port reachable more widely than gRPC,
 * so by default remote callers are served only if they must authenticate and gRPC listens wherever the admin API does.
 */
export function keyExposure({ admin, rpc, tls }: Pick<NodeConfig, 'admin' | 'rpc' | 'tls'>): KeyRoutesOptions {
  const names = { hostName: parseAddress(rpc.advertise ?? rpc.bind).host, hostNames: admin.hostNames ?? [] }
  if (typeof admin.keys === 'boolean') return { callers: admin.keys ? 'all' : 'none', ...names }
  const adminHost = parseAddress(admin.bind).host
  const rpcHost = parseAddress(rpc.bind).host
  // 0.0.0.0 does not include IPv6.
  const isAsWide = rpcHost === adminHost || (isWildcard(rpcHost) && (rpcHost.includes(':') || !adminHost.includes(':')))
  return { callers: tls && isAsWide ? 'all' : 'local', ...names }
}
