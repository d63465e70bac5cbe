import { contains, KvError, showBytesShort } from '@base-kv/base'
import type { Route } from '@base-kv/landscape'

/**
 * Every key belongs to a range, so a key without a route is an outage, not a wrong argument.
 * @throws KvError Unreachable
 */
export function routeAt(ranges: readonly Route[], key: Uint8Array): Route {
  const route = ranges.find(({ boundary }) => contains(boundary, key))
  if (route) return route
  throw unserved(`the key "${showBytesShort(key)}"`)
}

export const unserved = (what: string): KvError =>
  new KvError('Unreachable', `no reachable node holds ${what}`, { hint: 'see `base-kv status`' })
