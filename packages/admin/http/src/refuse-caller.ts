/** Who may use the admin port at all. Access control, if it is on, then decides what each user may do. */
import type { IncomingHttpHeaders } from 'node:http'
import type { TLSSocket } from 'node:tls'
import { isForeignHost } from '@base-kv/access'
import { KvError } from '@base-kv/base'
import { isLoopback } from '@base-kv/rpc'
import { HttpError } from './problem.ts'

/** Who may use the key routes. `local` means callers on this machine that come through no proxy. */
export type KeyCallers = 'none' | 'local' | 'all'

export interface Protection {
  readonly hasTls: boolean
  readonly hasAccessControl: boolean
  /** The host names that the operator controls. */
  readonly hostNames: readonly string[]
  readonly keyCallers: KeyCallers
}

interface Request {
  readonly method?: string | undefined
  readonly headers: IncomingHttpHeaders
  readonly socket: { readonly remoteAddress?: string | undefined } & Partial<Pick<TLSSocket, 'authorized'>>
}

const PROXY_HEADERS = ['forwarded', 'via', 'x-forwarded-for', 'x-forwarded-host', 'x-real-ip']
const KEYS_HINT =
  'set admin.keys to true if every caller of the admin port may use the keys; see docs/http-keys.md#who-can-reach-the-keys'

/** @param usesKeys whether it is a key route, which must never be less protected than gRPC */
export function refuseCaller(
  { method, headers, socket }: Request,
  { hasTls, hasAccessControl, hostNames, keyCallers }: Protection,
  usesKeys: boolean,
): KvError | undefined {
  const isLocal = isLoopback(socket.remoteAddress ?? '') && !PROXY_HEADERS.some((name) => name in headers)
  if (usesKeys && keyCallers === 'none') return denied('this node does not serve keys over HTTP', KEYS_HINT)
  if (usesKeys && keyCallers === 'local' && !isLocal)
    return denied('this node serves keys only to callers on its own machine', KEYS_HINT)

  // Other sites may link to the node, because they cannot read the response. Its status alone reveals that a key exists.
  const mayBeLinked = !usesKeys && (method === 'GET' || method === 'HEAD')
  if (!mayBeLinked && isFromOtherSite(headers)) {
    return denied(
      'pages of other sites cannot make this request',
      'use the dashboard of this node, or a client other than a browser',
    )
  }

  // A page that uses DNS rebinding has neither a token nor a certificate for its own name.
  if (hasAccessControl || socket.authorized) return undefined
  if (hasTls && (usesKeys || !isLocal)) {
    return new KvError(
      'Unauthenticated',
      `a client certificate is required for ${usesKeys ? 'keys' : 'remote callers'}`,
      {
        hint: 'present a certificate signed by the CA in tls.ca (curl: --cert and --key)',
      },
    )
  }
  if (!isForeignHost(headers.host, hostNames)) return undefined
  return denied(
    `this node does not answer to the host name "${headers.host}"`,
    'use the IP address of the node or localhost, or add the name to admin.hostNames',
  )
}

/** The browser's own verdict also holds behind a proxy that rewrites `host`. Other clients send neither header. */
function isFromOtherSite({ origin, host, 'sec-fetch-site': site }: IncomingHttpHeaders): boolean {
  if (site) return site !== 'same-origin' && site !== 'none'
  return origin !== undefined && origin.replace(/^https?:\/\//, '') !== host
}

const denied = (message: string, hint: string): KvError => new HttpError(403, 'PermissionDenied', message, { hint })
