import { KvError } from '@base-kv/base'

const DEFAULT_PORT = 7701

/** The items of a comma-separated list. */
export const names = (list: string): string[] => list.split(',').flatMap((part) => part.trim() || [])

/**
 * Converts a comma-separated list to `host:port` form. The client library validates the result.
 * @throws KvError BadRequest
 */
export function parseEndpoints(text: string, { hasTls }: { readonly hasTls: boolean }): string[] {
  const list = names(text)
  if (list.length === 0) throw new KvError('BadRequest', 'no endpoints given', { hint: 'use host:port,host:port' })
  const secure = list.find((endpoint) => /^https:\/\//i.test(endpoint))
  if (secure !== undefined && !hasTls)
    throw new KvError('BadRequest', `${secure} requires TLS`, { hint: 'give --tls-ca, with a certificate or a token' })
  return list.map((endpoint) => withPort(endpoint.replace(/^https?:\/\/([^/]+)\/?$/i, '$1')))
}

/** A bare number is more likely a port than a host, so it is left to be rejected. */
const withPort = (address: string): string =>
  /^(?:\[[^\]]+\]|(?!\d+$)[\w.-]+)$/.test(address) ? `${address}:${DEFAULT_PORT}` : address
