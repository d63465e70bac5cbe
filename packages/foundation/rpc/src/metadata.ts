/**
 * Call metadata. `store_name`, `client_id` and `idempotency_key` also have hyphenated spellings, because proxies such as
 * nginx drop headers with underscores. Clients send both spellings and servers accept either.
 */
import { KvError, nearest } from '@base-kv/base'
import grpc from '@grpc/grpc-js'
import type { IncomingHttpHeaders } from 'node:http2'

export type Headers = Readonly<Record<string, string | string[] | undefined>>

export const DEFAULT_STORE = 'kv.store'

const hyphenated = new Map([
  ['store_name', 'store-name'],
  ['client_id', 'client-id'],
  ['idempotency_key', 'idempotency-key'],
])
/** Names on nearly every call, which need no spelling check. */
const COMMON_NAME = /^(?::|grpc-|base-kv-|(?:te|content-type|user-agent|accept-encoding|authorization)$)/
const NAME_CHARS_MAX = 32

export function metadataValue(headers: Headers, name: string): string | undefined {
  const value = headers[name] ?? headers[hyphenated.get(name) ?? name]
  return Array.isArray(value) ? value[0] : value
}

/** Refuses metadata that would otherwise be ignored, sending the request to the wrong store or disabling deduplication. */
export function checkMetadata(headers: Headers): KvError | undefined {
  for (const [name, alias] of hyphenated) {
    if (headers[name] !== undefined && headers[alias] !== undefined && headers[name] !== headers[alias]) {
      return new KvError('BadRequest', `the metadata ${name} and ${alias} differ`, { hint: 'send one of them' })
    }
  }
  for (const name in headers) {
    if (name.length > NAME_CHARS_MAX || COMMON_NAME.test(name)) continue
    const intended = intendedName(name)
    if (intended === undefined || metadataValue(headers, intended) !== undefined) continue
    return new KvError('BadRequest', `unknown metadata "${name}"`, {
      hint: `did you mean ${hyphenated.get(intended)}?`,
    })
  }
  return undefined
}

function intendedName(name: string): string | undefined {
  const letters = name.replace(/-bin$|[-_.]/g, '')
  // Match exactly: gateways add `client-ip` and `x-client-id` for their own purposes.
  if (letters === 'clientid') return 'client_id'
  if (letters === 'idempotencykey') return 'idempotency_key'
  const bare = letters.replace(/^x/, '')
  return bare === 'store' || nearest(bare, ['storename'], 2) ? 'store_name' : undefined
}

/**
 * Values of `-bin` names are base64.
 * @throws if a name or value is not valid gRPC metadata
 */
export function toGrpcMetadata(values: Readonly<Record<string, string>> = {}): grpc.Metadata {
  const metadata = new grpc.Metadata()
  const setText = (name: string, value: string): void => {
    // grpc-js validates for ASCII, but nodes also accept Latin-1, as in the name of a tenant.
    metadata.set(name, value.replace(/[\xa0-\xff]/g, '?'))
    metadata.get(name)[0] = value
  }
  for (const [name, value] of Object.entries(values)) {
    if (name.endsWith('-bin')) metadata.set(name, Buffer.from(value, 'base64'))
    else setText(name, value)
    const alias = hyphenated.get(name)
    if (alias !== undefined) setText(alias, value)
  }
  return metadata
}

const PRINTABLE = /^[ -~]*$/
const VALID_NAME = /^[0-9a-z_.-]+$/
const UNIT_MS: Readonly<Record<string, number>> = { H: 3_600_000, M: 60_000, S: 1000, m: 1, u: 1e-3, n: 1e-6 }
export const TIMER_MS_MAX = 2 ** 31 - 1

/**
 * Removes invalid metadata in place, because grpc-js would print it to stderr on every call.
 * @returns the original headers: handlers must still see a Latin-1 tenant or store name
 */
export function hideInvalidHeaders(headers: IncomingHttpHeaders): Headers {
  let original: Headers | undefined
  for (const name in headers) {
    if (name.startsWith(':') || (VALID_NAME.test(name) && PRINTABLE.test(String(headers[name])))) continue
    original ??= { ...headers }
    delete headers[name]
  }
  return original ?? headers
}

/**
 * Removes a timeout of more than 24 days, which grpc-js would overflow into one that has already passed.
 * @returns the call's timeout in milliseconds, or Infinity
 */
export function takeTimeout(headers: IncomingHttpHeaders): number {
  if (headers['grpc-timeout'] === undefined) return Infinity
  const [, digits, unit = ''] = /^(\d{1,8})([HMSmun])$/.exec(String(headers['grpc-timeout'])) ?? []
  const timeoutMs = Number(digits) * (UNIT_MS[unit] ?? Number.NaN)
  if (timeoutMs <= TIMER_MS_MAX) return timeoutMs
  delete headers['grpc-timeout']
  return Infinity
}
