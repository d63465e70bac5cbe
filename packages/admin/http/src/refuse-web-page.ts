import type { IncomingHttpHeaders } from 'node:http'
import { isIP } from 'node:net'
import type { KvError } from '@base-kv/base/internal'
import { HttpError } from './problem.ts'

/**
 * Refuses changes from other sites' pages. That includes DNS rebinding, where a page points its own host name at this node
 * to become same-origin with it. Clients other than browsers send no `origin` and are not affected.
 */
export function refuseWebPage(
  method: string,
  headers: IncomingHttpHeaders,
  allowsHostNames = false,
): KvError | undefined {
  const { origin, host = '', 'sec-fetch-site': site } = headers
  if (origin === undefined || method === 'GET' || method === 'HEAD') return undefined
  // The browser's own verdict also holds behind a proxy that rewrites `host`.
  if (site ? site !== 'same-origin' : origin.replace(/^https?:\/\//, '') !== host) {
    return new HttpError(403, 'BadRequest', `cross-origin requests from "${origin}" are not allowed`, {
      hint: 'use the dashboard of this node, or a client other than a browser',
    })
  }
  const name = host.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1')
  // POST is a read with a body.
  if (allowsHostNames || method === 'POST' || isIP(name) !== 0 || name === 'localhost') return undefined
  return new HttpError(403, 'BadRequest', `changes from a browser are not allowed through the host name "${name}"`, {
    hint: 'use the IP address of the node or localhost, or enable TLS',
  })
}
