/** Indexes a server's service tables by path, so that dispatching a call takes one lookup. */
import { KvError } from '@base-kv/base'
import type { BidiHandler, ServerStreamHandler, ServiceTable, UnaryHandler } from './service-table.ts'

const INTERNAL_PATH = /^\/basekv\.v1\.(?:Peer|Gossip)\//

export type Method = {
  readonly path: string
  readonly requestBytesMax: number
  /** Called by other nodes, and therefore exempt from the limits that clients can exhaust. */
  readonly isInternal: boolean
} & (
  | { readonly kind: 'unary'; readonly handler: UnaryHandler }
  | { readonly kind: 'serverStream'; readonly handler: ServerStreamHandler }
  | { readonly kind: 'bidi'; readonly handler: BidiHandler }
)

export type MethodTable = ReadonlyMap<string, Method>

/** @throws KvError BadConfig if two tables have the same path */
export function methodTable(services: readonly ServiceTable[], requestBytesMaxDefault: number): MethodTable {
  const methods = new Map<string, Method>()
  const add = (method: Method): void => {
    if (methods.has(method.path)) throw new KvError('BadConfig', `two services offer ${method.path}`)
    methods.set(method.path, method)
  }
  for (const service of services) {
    const requestBytesMax = service.requestBytesMax ?? requestBytesMaxDefault
    for (const [path, handler] of Object.entries(service.unary ?? {})) {
      add({ path, requestBytesMax, isInternal: INTERNAL_PATH.test(path), kind: 'unary', handler })
    }
    for (const [path, handler] of Object.entries(service.serverStream ?? {})) {
      add({ path, requestBytesMax, isInternal: INTERNAL_PATH.test(path), kind: 'serverStream', handler })
    }
    for (const [path, handler] of Object.entries(service.bidi ?? {})) {
      add({ path, requestBytesMax, isInternal: INTERNAL_PATH.test(path), kind: 'bidi', handler })
    }
  }
  return methods
}
