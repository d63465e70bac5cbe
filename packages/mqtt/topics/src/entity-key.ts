/** Key layout. An entity is a topic, filter or client of a tenant. Its key is a prefix of all its records, and of no others. */
import { compareKeys, KvError, prefixEnd } from '@base-kv/base'
import { byteText, type PathText, textOf } from './path-text.ts'
import { stateLimits } from './state-limits.ts'

const END = '\x00'

/** @param path the path of a topic or filter, or a result of `nameText` */
export const entityKey = (tenant: string, path: PathText): Buffer => Buffer.from(entityText(tenant, path), 'latin1')

/** `entityKey` as Latin-1. */
export const entityText = (tenant: string, path: PathText): string => byteText(tenant) + END + path

/** The prefix of all keys of a tenant. */
export const tenantKey = (tenant: string): Buffer => entityKey(tenant, '')

/** Encodes a name that is not a topic, such as a client ID, as a path. */
export const nameText = (name: string): PathText => byteText(name) + END

/** The inverse of `nameText`. */
export const nameOf = (text: PathText): string => textOf(text.slice(0, -END.length))

/** Parses a key. `rest` is whatever follows the entity's key. */
export function readEntityKey(text: string): {
  readonly tenant: string
  readonly path: PathText
  readonly rest: string
} {
  const tenantEnd = text.indexOf(END)
  const pathEnd = text.indexOf(END, tenantEnd + 1)
  return {
    tenant: textOf(text.slice(0, tenantEnd)),
    path: text.slice(tenantEnd + 1, pathEnd + 1),
    rest: text.slice(pathEnd + 1),
  }
}

export function checkTenant(tenant: string): KvError | null {
  return checkName('tenant', tenant, stateLimits.tenantBytesMax)
}

/** @param what the kind of name, for the error message */
export function checkName(what: string, name: string, bytesMax: number = stateLimits.nameBytesMax): KvError | null {
  if (name === '') return new KvError('BadRequest', `the ${what} is empty`, { hint: `name a ${what}` })
  if (!name.isWellFormed() || name.includes('\0')) {
    return new KvError('BadRequest', `the ${what} contains invalid Unicode or a NUL character`)
  }
  const bytes = Buffer.byteLength(name)
  if (bytes <= bytesMax) return null
  return new KvError('BadRequest', `the ${what} has ${bytes} bytes, the limit is ${bytesMax}`)
}

/** The key of the entity that `key` belongs to, or null. */
export function entityOf(key: Uint8Array): Uint8Array | null {
  const tenantEnd = key.indexOf(0)
  const pathEnd = tenantEnd < 0 ? -1 : key.indexOf(0, tenantEnd + 1)
  return pathEnd < 0 ? null : Uint8Array.prototype.slice.call(key, 0, pathEnd + 1)
}

/**
 * A split key near `key` that keeps its entity in one range: the entity's start, or its end if the range, which begins at
 * `start`, has nothing before it.
 */
export function besideEntity(key: Uint8Array, start: Uint8Array | null): Uint8Array | null {
  const entity = entityOf(key)
  if (entity === null) return key
  return start === null || compareKeys(start, entity) < 0 ? entity : prefixEnd(entity)
}
