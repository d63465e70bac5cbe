import { isIP } from 'node:net'

/**
 * Names that public DNS cannot point at a server: single labels, reserved and cluster-internal suffixes, and a last label
 * with an underscore, as in the networks of Compose.
 */
const PRIVATE_NAME = /^[^.]*$|\.(localhost|internal|svc|svc\.cluster\.local|[^.]*_[^.]*)$/

/**
 * Whether a `Host` header has a name that someone else may control. With DNS rebinding, a web page points its own name at
 * the server, and then no other header distinguishes the page from curl.
 */
export function isForeignHost(host: string | undefined, ownNames: readonly string[]): boolean {
  const name = normalize((host ?? '').replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1'))
  return isIP(name) === 0 && !PRIVATE_NAME.test(name) && !ownNames.some((own) => normalize(own) === name)
}

const normalize = (name: string): string => name.toLowerCase().replace(/\.$/, '')
