/** Where the things of a tenant lie: all keys of one thing begin with its key, and no other's do. */
import { compareKeys, KvError, prefixEnd } from '@base-kv/base'
import { byteText, type PathText, textOf } from './path-text.ts'
import { stateLimits } from './state-limits.ts'

const END = '\x00'

/** @param path of a topic or filter, or `nameText` */
export const entityKey = (tenant: string, path: PathText): Buffer => Buffer.from(entityText(tenant, path), 'latin1')

/** The same, one character a byte. */
export const entityText = (tenant: string, path: PathText): string => byteText(tenant) + END + path

/** With which all keys of a tenant begin. */
export const tenantKey = (tenant: string): Buffer => entityKey(tenant, '')

/** A name that is no topic, such as a client's, in the form of a path. */
export const nameText = (name: string): PathText => byteText(name) + END

/** The name of which `nameText` was made. */
export const nameOf = (text: PathText): string => textOf(text.slice(0, -END.length))

/** Takes a key apart. `rest`: what stands behind the name or path. */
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

/** @param what it names, for the error */
export function checkName(what: string, name: string, bytesMax: number = stateLimits.nameBytesMax): KvError | null {
  if (name === '') return new KvError('BadRequest', `the ${what} is empty`, { hint: `name a ${what}` })
  if (!name.isWellFormed() || name.includes('\0')) {
    return new KvError('BadRequest', `the ${what} contains invalid Unicode or a NUL character`)
  }
  const bytes = Buffer.byteLength(name)
  if (bytes <= bytesMax) return null
  return new KvError('BadRequest', `the ${what} has ${bytes} bytes, the limit is ${bytesMax}`)
}

/** The key of the thing that a key belongs to; null when it belongs to none. */
export function entityOf(key: Uint8Array): Uint8Array | null {
  const tenantEnd = key.indexOf(0)
  const pathEnd = tenantEnd < 0 ? -1 : key.indexOf(0, tenantEnd + 1)
  return pathEnd < 0 ? null : Uint8Array.prototype.slice.call(key, 0, pathEnd + 1)
}

/**
 * Where a range that begins at `start` may be cut near `key`, so that nothing of one thing is parted: before it, or behind it
 * when the range begins there.
 */
export function besideEntity(key: Uint8Array, start: Uint8Array | null): Uint8Array | null {
  const entity = entityOf(key)
  if (entity === null) return key
  return start === null || compareKeys(start, entity) < 0 ? entity : prefixEnd(entity)
}
