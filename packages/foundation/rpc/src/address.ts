import { KvError } from '@base-kv/base'
import { isIPv6 } from 'node:net'

export interface Address {
  /** A name, an IPv4 address, or an IPv6 address without brackets. */
  readonly host: string
  /** 0 to 65535, where 0 requests a free port. */
  readonly port: number
}

/**
 * Reads `host:port` and `[ipv6]:port`.
 * @throws KvError BadConfig
 */
export function parseAddress(text: string): Address {
  const match = /^(?:\[([^\]]+)\]|([^:[\]\s/]+)):(\d{1,5})$/.exec(text)
  const host = match?.[1] ?? match?.[2]
  const port = Number(match?.[3])
  if (host === undefined || port > 65_535) {
    throw new KvError('BadConfig', `"${text}" is not a valid address`, {
      hint: 'write host:port, or [host]:port for IPv6',
    })
  }
  return { host, port }
}

export function formatAddress({ host, port }: Address): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
}

/**
 * One spelling for each IPv6 address: lower case, compressed, hexadecimal throughout, and without the zone, which only has
 * a meaning on one machine. Any other host is returned unchanged.
 */
export function canonicalHost(host: string): string {
  return isIPv6(host) ? new URL(`http://[${host.replace(/%.*/, '')}]`).hostname.slice(1, -1) : host
}

/** Whether only this machine can reach it. A name other than localhost counts as reachable by others. */
export function isLoopback(host: string): boolean {
  if (host === 'localhost' || /^127\.\d{1,3}\.\d{1,3}\.\d{1,3}$/.test(host)) return true
  return /^::(?:1|ffff:7f[\da-f]{2}:[\da-f]{1,4})$/.test(canonicalHost(host))
}

/** Whether it is a wildcard address, which matches every interface. */
export function isWildcard(host: string): boolean {
  return ['0.0.0.0', '::', '::ffff:0:0'].includes(canonicalHost(host))
}
