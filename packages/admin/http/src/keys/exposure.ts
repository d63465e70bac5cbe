/** Who may reach the key routes at all. They must never be less protected than gRPC, or usable by another site's page. */
import type { IncomingHttpHeaders } from 'node:http'
import { isIP } from 'node:net'
import type { TLSSocket } from 'node:tls'
import { KvError } from '@base-kv/base/internal'
import { isLoopback } from '@base-kv/rpc/internal'
import { HttpError } from '../problem.ts'

export interface KeyRoutesOptions {
  /** `local`: only callers on this machine, and not through a proxy. */
  readonly callers: 'none' | 'local' | 'all'
  /** The node's own host name, which is not an attacker's. */
  readonly hostName?: string
  /** Further names that the operator controls, such as that of a proxy. */
  readonly hostNames?: readonly string[]
  /** Total size of the large request and response bodies in progress. Default 128 MiB. */
  readonly bodyBytesMax?: number
}

export interface Protection extends KeyRoutesOptions {
  readonly hasTls: boolean
  readonly hasAccessControl: boolean
}

interface Caller {
  readonly headers: IncomingHttpHeaders
  readonly socket: { readonly remoteAddress?: string | undefined } & Partial<Pick<TLSSocket, 'authorized'>>
}

const PROXY_HEADERS = ['forwarded', 'via', 'x-forwarded-for', 'x-forwarded-host', 'x-real-ip']
/** Names that public DNS cannot point at this node: single labels, and reserved or cluster-internal suffixes. */
const PRIVATE_NAME = /^[^.]+$|\.(localhost|internal|svc|svc\.cluster\.local)$/
const SETTING_HINT =
  'set admin.keys to true if every caller of the admin port may use the keys; see docs/http-keys.md#who-can-reach-the-keys'

export function refuseCaller({ headers, socket }: Caller, protection: Protection): KvError | undefined {
  const { callers, hasTls, hasAccessControl } = protection
  if (callers === 'none') return denied('this node does not serve keys over HTTP', SETTING_HINT)
  const isLocal = isLoopback(socket.remoteAddress ?? '') && !PROXY_HEADERS.some((name) => name in headers)
  if (callers === 'local' && !isLocal)
    return denied('this node serves keys only to callers on its own machine', SETTING_HINT)
  if (hasTls && !hasAccessControl && !socket.authorized) {
    return new KvError('Unauthenticated', 'a client certificate is required for keys', {
      hint: 'present a certificate signed by the CA in tls.ca (curl: --cert and --key)',
    })
  }
  return refuseOtherSite(headers) ?? (hasTls || hasAccessControl ? undefined : refuseHostName(headers, protection))
}

/** Rejects cross-site requests, including reads: their success alone reveals to a page that a key exists. */
function refuseOtherSite({ origin, host, 'sec-fetch-site': site }: IncomingHttpHeaders): KvError | undefined {
  const isOwn = site
    ? site === 'same-origin' || site === 'none'
    : !origin || origin.replace(/^https?:\/\//, '') === host
  return isOwn ? undefined : denied('pages of other sites cannot use keys', 'use a client other than a browser')
}

/** After DNS rebinding has pointed a page's own name at this node, no header distinguishes the page from curl. */
function refuseHostName(
  { host = '' }: IncomingHttpHeaders,
  { hostName, hostNames = [] }: Protection,
): KvError | undefined {
  const name = host
    .toLowerCase()
    .replace(/:\d+$/, '')
    .replace(/^\[(.*)\]$/, '$1')
  if (name === '' || isIP(name) !== 0 || PRIVATE_NAME.test(name)) return undefined
  if ([hostName, ...hostNames].some((own) => own?.toLowerCase() === name)) return undefined
  return denied(
    `keys are not served under the host name "${name}" without TLS`,
    'use the IP address of the node or localhost, add the name to admin.hostNames, or enable TLS',
  )
}

const denied = (message: string, hint: string): KvError => new HttpError(403, 'PermissionDenied', message, { hint })
