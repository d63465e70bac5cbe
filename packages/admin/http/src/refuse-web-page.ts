import type { IncomingHttpHeaders } from 'node:http'
import { isIP } from 'node:net'
import type { KvError } from '@base-kv/base'
import { HttpError } from './problem.ts'

/**
 * Protects against DNS rebinding, where a web page points its own host name at this node to become same-origin with it. A
 * browser may make changes only through an IP address or localhost. Other clients send no `origin` and are not affected.
 */
export function refuseWebPage(method: string, { origin, host = '' }: IncomingHttpHeaders): KvError | undefined {
  if (origin === undefined || method === 'GET' || method === 'HEAD') return undefined
  const name = host.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1')
  if (isIP(name) !== 0 || name === 'localhost') return undefined
  return new HttpError(403, 'BadRequest', `changes from a browser are not allowed through the host name "${name}"`, {
    hint: 'use the IP address of the node or localhost, or a client other than a browser',
  })
}
